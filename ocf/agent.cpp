#include "ocf/agent.hpp"

#include "ocf/last_parameters.hpp"
#include "ocf/node_daemon.hpp"
#include "ocf/stale_state.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>
#include <sys/stat.h>

#include <algorithm>
#include <cstdio>
#include <exception>

namespace twinsite::ocf {

namespace {

std::string usage(const Description& description) {
    std::string names = "meta-data";
    std::vector<std::string> seen;
    for (const ActionSpec& action : description.actions) {
        if (std::find(seen.begin(), seen.end(), action.name) == seen.end()) {
            seen.push_back(action.name);
            names += "|" + action.name;
        }
    }
    return fmt::format(
        "usage: {} {{{}}}\n"
        "An OCF resource agent: Pacemaker calls it with parameters in OCF_RESKEY_*.\n",
        description.name, names);
}

bool offers(const Description& description, std::string_view action) {
    return std::any_of(description.actions.begin(), description.actions.end(),
                       [&](const ActionSpec& spec) { return spec.name == action; });
}

/// Shortens the value that a long REASON quotes, so that Pacemaker does not cut the explanation.
std::string with_short_value(std::string reason) {
    constexpr std::size_t shortest_value = 16;
    const std::size_t open = reason.find('"');
    const std::size_t close = open == std::string::npos ? open : reason.find("\" ", open + 1);
    if (reason.size() <= reason_limit || close == std::string::npos) {
        return reason;
    }
    const std::size_t length = close - open - 1;
    const std::size_t room = reason_limit - std::min(reason_limit, reason.size() - length);
    return reason.replace(
        open + 1, length,
        one_line(reason.substr(open + 1, length), std::max(room, shortest_value)));
}

int finish(const Outcome& outcome, const Environment& environment) {
    if (!outcome.reason.empty()) {
        log::notice("{}", outcome.reason);
    }
    return exit_code_with_reason(outcome, environment);
}

/// Never at the cost of bad news.
void call_the_roll(const Request& request, const Outcome& outcome, const Clock& clock) {
    constexpr Milliseconds longest{10000};
    if (request.action != "monitor" || request.probe || request.unrecorded ||
        !request.is_from_pacemaker()) {
        return;
    }
    process::SystemCommandRunner runner;
    const RollCall call{request.node(), "/run/twinsite/roll-call", runner, clock};
    call.answer(request.resource());
    // Pacemaker's sockets cannot be reached from there.
    if (!value_in(request.environment, "OCF_RESKEY_network_namespace").empty()) {
        return;
    }
    const auto has_time = [&] {
        return is_running(outcome.code) &&
               request.deadline.left(clock) > std::max(look_timeout, request.timeout / 2);
    };
    const auto limit = [&] {
        return Deadline::after(clock,
                               std::clamp(request.deadline.left(clock) / 2, look_timeout, longest));
    };
    // What fails is due again soon.
    if (has_time()) {
        static_cast<void>(call.take(limit()));
    }
    if (has_time()) {
        const CibComparison comparison{call.node, call.folder, runner, clock};
        static_cast<void>(comparison.make(limit()));
    }
}

Outcome perform(const Description& description, std::string_view action,
                const Environment& environment, const AgentFactory& factory) {
    const SystemClock clock;
    const auto request = parse_request(description, action, environment, clock);
    if (!request) {
        return Outcome::of(request.error());
    }
    const Announcement announcement(description.name, *request, clock);
    const ActionTable table = factory(*request);
    const auto row = std::ranges::find(table, action, &ActionTable::value_type::first);
    Outcome outcome = row != table.end()
                          ? row->second()
                          : Outcome::of(ExitCode::unimplemented,
                                        fmt::format("action {} is not implemented", action));
    announcement.end(outcome);
    call_the_roll(*request, outcome, clock);
    return outcome;
}

log::Options log_options(const Description& description, const Environment& environment) {
    const auto instance = environment.find("OCF_RESOURCE_INSTANCE");
    log::Options options{.name = instance == environment.end()
                                     ? description.name
                                     : fmt::format("{}({})", description.name, instance->second)};
    const auto debug = environment.find("HA_debug");
    if (debug != environment.end() && debug->second != "0") {
        options.level = log::Level::debug;
    }
    return options;
}

} // namespace

Outcome outcome_of(const Status& status) {
    return status ? Outcome::ok() : Outcome::of(status.error());
}

int exit_code_with_reason(const Outcome& outcome, const Environment& environment) {
    if (!outcome.reason.empty()) {
        const auto prefix = environment.find("OCF_EXIT_REASON_PREFIX");
        fmt::print(
            stderr, "{}{}\n", prefix == environment.end() ? "ocf-exit-reason:" : prefix->second,
            one_line(outcome.code == ExitCode::not_configured ? with_short_value(outcome.reason)
                                                              : outcome.reason,
                     reason_limit));
    }
    return static_cast<int>(outcome.code);
}

int run(const Description& description, int argc, const char* const* argv,
        const AgentFactory& factory) {
    const std::string_view action = argc > 1 ? argv[1] : "";
    const Environment given = process_environment();
    if (action == "meta-data") {
        fmt::print("{}", metadata(description, is_from_pacemaker(given)));
        return static_cast<int>(ExitCode::success);
    }
    if (action == "usage" || action == "help" || action == "--help" || action == "-h") {
        fmt::print("{}", usage(description));
        return static_cast<int>(ExitCode::success);
    }
    if (const auto failure = failure_to_report(action, given)) {
        return exit_code_with_reason(*failure, given);
    }
    if (!offers(description, action)) {
        fmt::print(stderr, "{}", usage(description));
        return static_cast<int>(ExitCode::unimplemented);
    }
    ::umask(S_IWGRP | S_IWOTH); // what an agent keeps, nobody else may write
    const log::Session session(log_options(description, given));
    const LastParameters last(description, given);
    const Environment environment = last.completed(action, given);
    try {
        const int code = finish(perform(description, action, environment, factory), environment);
        last.note(action, code, given);
        return code;
    } catch (const std::exception& bug) {
        return finish(Outcome::of(ExitCode::error, fmt::format("internal error in {}: {}",
                                                               description.name, bug.what())),
                      environment);
    }
}

} // namespace twinsite::ocf
