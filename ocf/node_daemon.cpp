#include "ocf/node_daemon.hpp"

#include <twinsite/base/text.hpp>

#include <cstdlib>

namespace twinsite::ocf {

namespace {

using daemon::Message;

constexpr std::string_view prefix = "OCF_RESKEY_";
/// An agent that starts itself again for a part of its work announces nothing more.
constexpr const char* announced = "TWINSITE_ANNOUNCED";

std::string_view parameter(const Environment& environment, std::string_view name) {
    return value_in(environment, std::string(prefix).append(name));
}

Message message_of(Message::Kind kind, std::string_view agent, std::string_view action,
                   const Environment& environment) {
    Message message{.kind = kind,
                    .sent = SystemClock().now(),
                    .agent = std::string(agent),
                    .resource = value_in(environment, "OCF_RESOURCE_INSTANCE"),
                    .action = std::string(action)};
    if (is_watched_monitor(action, environment)) {
        for (const auto& [name, value] : environment) {
            if (name.starts_with(prefix)) {
                message.parameters.emplace(name.substr(prefix.size()), value);
            }
        }
    }
    return message;
}

} // namespace

bool is_watched_monitor(std::string_view action, const Environment& environment) {
    const auto is_zero = [](std::string_view text) { return text.empty() || text == "0"; };
    return action == "monitor" && is_from_pacemaker(environment) &&
           !is_zero(parameter(environment, "CRM_meta_interval")) &&
           is_zero(value_in(environment, "OCF_CHECK_LEVEL")) &&
           parameter(environment, daemon::check_parameter).empty();
}

bool daemon_vouches(std::string_view agent, std::string_view action,
                    const Environment& environment) {
    return is_watched_monitor(action, environment) &&
           !daemon::ask(message_of(Message::Kind::question, agent, action, environment),
                        daemon::answer_timeout)
                .value_or("")
                .empty();
}

std::optional<Outcome> failure_to_report(std::string_view action, const Environment& environment) {
    const auto code = parse_integer(parameter(environment, daemon::exit_code_parameter), 1,
                                    static_cast<int>(ExitCode::failed_promoted));
    if (action != daemon::failure_action || !code) {
        return std::nullopt;
    }
    return Outcome::of(static_cast<ExitCode>(*code),
                       std::string(parameter(environment, daemon::reason_parameter)));
}

Announcement::Announcement(std::string agent, const Request& request, const Clock& clock)
    : agent_(std::move(agent))
    , request_(request)
    , clock_(clock)
    , began_(clock.now())
    , silent_(request.unrecorded || value_in(request.environment, announced) == request.instance) {
    if (silent_ || !daemon::changes_resource(request.action)) {
        return;
    }
    Message message = message_of(Message::Kind::begin, agent_, request.action, request.environment);
    message.time = request.timeout;
    if (daemon::tell(message, daemon::answer_timeout)) {
        ::setenv(announced, request.instance.c_str(), 1);
    }
}

void Announcement::end(const Outcome& outcome) const {
    if (silent_) {
        return;
    }
    Message message = message_of(Message::Kind::end, agent_, request_.action, request_.environment);
    message.time = std::chrono::duration_cast<Milliseconds>(clock_.now() - began_);
    message.exit_code = static_cast<int>(outcome.code);
    message.guest = outcome.guest;
    // A success that it misses comes again soon.
    const bool news = daemon::changes_resource(request_.action) || !is_running(outcome.code);
    static_cast<void>(daemon::tell(message, news ? daemon::answer_timeout : Milliseconds(0)));
}

} // namespace twinsite::ocf
