#include "agents/alert/event.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/xml/document.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <climits>

namespace twinsite::alert {

namespace {

EventKind kind_of(std::string_view name) {
    for (const auto& [known, kind] : {std::pair{"node", EventKind::node},
                                      {"fencing", EventKind::fencing},
                                      {"resource", EventKind::resource}}) {
        if (name == known) {
            return kind;
        }
    }
    return EventKind::other;
}

/// Fencing events name the action in the task or, where that says "st_notify_fence", at the
/// beginning of the description: "Operation off of rz1-a by ...".
std::string fencing_action(std::string task, std::string_view description) {
    if (task == "off" || task == "reboot" || task == "on") {
        return task;
    }
    const auto words = split(description.substr(0, 64));
    return words.size() > 1 && words[0] == "Operation" ? words[1] : "";
}

} // namespace

Result<Event> read_event(const Environment& environment) {
    const std::string kind_name = environment("CRM_alert_kind");
    if (kind_name.empty()) {
        return fail(ErrorKind::invalid_config,
                    "this is an alert agent: Pacemaker starts it (pcs alert create path=...)");
    }
    const auto number = [&](const char* name, std::int64_t otherwise) {
        return parse_integer(environment(name), INT_MIN, INT64_MAX).value_or(otherwise);
    };
    Event event;
    event.kind = kind_of(kind_name);
    event.node = environment("CRM_alert_node");
    event.description = environment("CRM_alert_desc");
    event.task = environment("CRM_alert_task");
    if (event.kind == EventKind::fencing) {
        event.task = fencing_action(std::move(event.task), event.description);
    }
    event.resource = environment("CRM_alert_rsc");
    event.exit_code = static_cast<int>(number("CRM_alert_rc", 0));
    event.expected = static_cast<int>(number("CRM_alert_target_rc", 0));
    event.execution = static_cast<int>(number("CRM_alert_status", 0));
    const std::string interval = environment("CRM_alert_interval"); // "10s", "0s"
    event.recurring = !interval.empty() && !interval.starts_with('0');
    event.timestamp = number("CRM_alert_timestamp_epoch", 0);
    return event;
}

namespace {

constexpr Milliseconds between_looks{200};
/// The event is told a moment after its result was noted.
constexpr std::int64_t most_older = 5;

/// XPath has no way to quote a quote.
bool is_plain(std::string_view text) {
    return !text.empty() && text.find_first_of("'\"<>&") == std::string_view::npos;
}

} // namespace

Result<std::string> reason_in(const Event& event, std::string_view status) {
    const xml::Document document = TRY(xml::parse(status));
    for (const xml::Element& action : xml::root_of(document).children("lrm_rsc_op")) {
        const auto changed = parse_integer(action.attribute("last-rc-change"), 0, INT64_MAX);
        if (action.attribute("operation") == event.task &&
            action.attribute("rc-code") == std::to_string(event.exit_code) && changed &&
            *changed + most_older >= event.timestamp) {
            return action.attribute("exit-reason");
        }
    }
    return fail(ErrorKind::not_found, "the failure is not in the status yet");
}

std::string failure_reason(const Event& event, process::CommandRunner& runner, Clock& clock,
                           const Deadline& deadline) {
    if (!is_plain(event.node) || !is_plain(event.resource)) {
        return {};
    }
    const process::Command query{{"cibadmin", "--query", "--xpath",
                                  fmt::format("//node_state[@uname='{}']//lrm_resource[@id='{}']",
                                              event.node, event.resource)},
                                 {},
                                 {}};
    std::string reason;
    poll_until(clock, deadline, between_looks, [&] {
        const auto status = runner.run_ok(query, deadline);
        const auto found = status ? reason_in(event, *status) : fail(status.error());
        reason = found.value_or("");
        return found.has_value();
    });
    return reason;
}

} // namespace twinsite::alert
