#include "agents/alert/sentence.hpp"

#include <twinsite/alerts/recipients.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/storage.hpp>
#include <twinsite/xml/document.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <climits>
#include <string_view>

namespace twinsite::alert {

namespace {

EventKind kind_of(std::string_view name) {
    for (const auto& [known, kind] : {std::pair{"node", EventKind::node},
                                      {"fencing", EventKind::fencing},
                                      {"resource", EventKind::resource},
                                      {alerts::instance_kind, EventKind::instance}}) {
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

// ocf/exit_code.hpp: works, and should be looked at.
constexpr int degraded = 190;
constexpr int degraded_promoted = 191;

/// Pacemaker cancels the recurring monitors before every stop, migration and role change, and
/// raises an alert for each. Its exit code is left over from an earlier run.
bool has_result(const Event& event) {
    constexpr int pending = -1;
    constexpr int cancelled = 1;
    return event.execution != pending && event.execution != cancelled;
}

bool is_degraded(const Event& event) {
    return event.execution == 0 &&
           (event.exit_code == degraded || event.exit_code == degraded_promoted);
}

bool is_failure(const Event& event) {
    return event.execution != 0 || event.exit_code != event.expected;
}

/// What follows PREFIX in TEXT, or "".
std::string after(std::string_view text, std::string_view prefix) {
    return std::string(text.starts_with(prefix) ? text.substr(prefix.size()) : "");
}

/// The resource as people call it.
std::string called(const std::string& id) {
    const auto named = [&](std::string_view words, std::string (*id_of)(std::string_view)) {
        const std::string name = after(id, id_of(""));
        return name.empty() ? name : fmt::format("{} {}", words, name);
    };
    for (const std::string& name :
         {named("VM", site::vm_id), named("the mirror of LUN", site::mirror_id),
          named("the address of LUN", site::address_id),
          named("the target of LUN", site::target_id),
          named("the standby target of LUN", site::portals_id),
          named("the initiator of LUN", site::initiator_id)}) {
        if (!name.empty()) {
            return name;
        }
    }
    return id;
}

std::string capitalised(std::string text) {
    if (!text.empty() && text[0] >= 'a' && text[0] <= 'z') {
        text[0] = static_cast<char>(text[0] - 'a' + 'A');
    }
    return text;
}

std::optional<std::string> about_node(const Event& event) {
    if (event.description == "member") {
        return fmt::format("{} rejoined the cluster", event.node);
    }
    return event.description == "lost"
               ? std::optional(fmt::format("{} left the cluster", event.node))
               : std::nullopt;
}

std::optional<std::string> about_fencing(const Event& event, const site::Topology* topology) {
    if (event.task == "on" && event.exit_code == 0) {
        return {};
    }
    if (event.task != "off" && event.task != "reboot" && event.task != "on") {
        return {}; // a fence device was registered
    }
    if (event.exit_code == 0 && topology != nullptr &&
        topology->policy.isolation == site::Isolation::arbitrated) {
        // Pacemaker does not say which fencing level succeeded.
        return fmt::format(
            "{} was fenced ({}), or is contained in the other partition; see twinsite status",
            event.node, event.task);
    }
    if (event.exit_code == 0) {
        return fmt::format("{} was fenced ({}): its resources will be recovered on other nodes",
                           event.node, event.task);
    }
    return fmt::format("{} could not be fenced, and its resources stay down until it is confirmed "
                       "to be off: {}; see twinsite status",
                       event.node, event.description);
}

/// The home of what EVENT has just brought up in another site.
std::string home_left(const Event& event, const site::Topology& topology) {
    const site::Node* node = topology.node(event.node);
    if (node == nullptr) {
        return {};
    }
    const auto away = [&](const auto& all, std::string (*id_of)(std::string_view)) {
        const auto found = std::find_if(all.begin(), all.end(), [&](const auto& one) {
            return id_of(one.name) == event.resource;
        });
        return found != all.end() && found->home != node->site ? found->home : std::string();
    };
    if (event.task == "promote") {
        // A converged LUN is normally promoted in both sites.
        const bool converged = std::ranges::any_of(topology.luns, [&](const site::Lun& lun) {
            return !site::capabilities_of(lun).fails_over &&
                   site::mirror_id(lun.name) == event.resource;
        });
        return converged ? "" : away(topology.luns, site::mirror_id);
    }
    return event.task == "start" || event.task == "migrate_from" ? away(topology.vms, site::vm_id)
                                                                 : std::string();
}

std::optional<std::string> about_resource(const Event& event, const site::Topology* topology,
                                          const std::string& reason) {
    const std::string name = capitalised(called(event.resource));
    const std::string& why = reason.empty() ? event.description : reason;
    if (is_degraded(event)) {
        return fmt::format("{} is running on {}, but needs attention: {}", name, event.node, why);
    }
    if (is_failure(event)) {
        return event.task == "monitor" && !event.recurring
                   ? std::nullopt // it was looked for where it should not run
                   : std::optional(fmt::format("{} failed on {} ({}): {}", name, event.node,
                                               event.task == "asyncmon" ? "monitor" : event.task,
                                               why));
    }
    const std::string home = topology == nullptr ? "" : home_left(event, *topology);
    if (home.empty()) {
        return {};
    }
    return event.task == "promote"
               ? fmt::format("LUN {} is now promoted on {}, outside its home site {}",
                             after(event.resource, site::mirror_id("")), event.node, home)
               : fmt::format("{} is now running on {}, outside its home site {}", name, event.node,
                             home);
}

} // namespace

Result<Event> read_event(const Environment& environment) {
    const std::string kind_name = environment("CRM_alert_kind");
    if (kind_name.empty()) {
        return fail(ErrorKind::invalid_config,
                    "this alert agent must be run by Pacemaker (pcs alert create path=...)");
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
    return fail(ErrorKind::not_found, "the failure is not yet recorded in the cluster status");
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

bool has_reason(const Event& event) {
    return event.kind == EventKind::resource && has_result(event) && is_failure(event);
}

bool speaks(const std::string& local, const std::vector<std::string>& members) {
    const bool member = std::find(members.begin(), members.end(), local) != members.end();
    return !member || local == *std::min_element(members.begin(), members.end());
}

std::optional<std::string> sentence(const Event& event, const site::Topology* topology,
                                    const std::string& reason) {
    switch (event.kind) {
    case EventKind::node:
        return about_node(event);
    case EventKind::fencing:
        return about_fencing(event, topology);
    case EventKind::resource:
        return has_result(event) ? about_resource(event, topology, reason) : std::nullopt;
    case EventKind::instance:
        if (const std::string text =
                alerts::describe_instance(event.task, called(event.resource), event.node);
            !text.empty()) {
            return text + "; see twinsite status";
        }
        break;
    case EventKind::other:
        break;
    }
    return {};
}

} // namespace twinsite::alert
