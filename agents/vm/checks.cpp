#include "agents/vm/checks.hpp"

#include "agents/vm/context.hpp"

#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::vm {

namespace {

constexpr unsigned agent_level = 10;
constexpr unsigned application_level = 20;
constexpr Milliseconds ping_timeout{5000};
constexpr Milliseconds script_interval{2000};

/// What only the guest itself can tell: the exit code of its own check.
Result<int> ask_inside(const Context& context, const Definition& definition, unsigned level,
                       const Deadline& deadline) {
    if (definition.guest_agent) {
        const auto answered = context.guest_agent.ping(
            definition.identity, deadline.within(context.clock, ping_timeout));
        if (!answered) {
            return fail(answered.error().in("the guest does not answer"));
        }
    }
    if (level < application_level || context.settings.guest_check.empty()) {
        return 0;
    }
    return context.guest_agent.run(definition.identity, context.settings.guest_check, deadline)
        .map_error([](const Error& error) { return error.in("guest_check"); });
}

/// Whether the guest does not run its agent now. Not known: false.
bool agent_is_away(const Context& context, const DomainIdentity& identity,
                   const Deadline& deadline) {
    const auto live = running_definition(context, identity, soon(context, deadline));
    return live && live->agent_away;
}

/// The same as an answer of a monitor: silence is a failure only when it has lasted.
ocf::Outcome check_inside(const Context& context, const Definition& definition, unsigned level,
                          const Deadline& deadline) {
    const Result<int> code = ask_inside(context, definition, level, deadline);
    if (code && *code == 0) {
        context.health.passed();
        return ocf::Outcome::ok();
    }
    if (definition.guest_agent && agent_is_away(context, definition.identity, deadline)) {
        context.health.forget(); // it boots, or will
        return ocf::Outcome::of(ocf::ExitCode::degraded,
                                "its guest agent does not run: it boots, installs updates, or has "
                                "none");
    }
    const TimePoint now = context.clock.now();
    const FailingChecks failing = context.health.failed(now);
    const bool refuted = code && !failing.starting; // an answer, not silence
    return ocf::Outcome::of(refuted || is_overdue(failing, now) ? ocf::ExitCode::error
                                                                : ocf::ExitCode::degraded,
                            code ? fmt::format("guest_check: {} in the guest ended with {}",
                                               context.settings.guest_check.front(), *code)
                                 : code.error().message);
}

Status run_monitor_scripts(const Context& context, const Deadline& deadline) {
    for (const std::string& script : context.settings.monitor_scripts) {
        const auto output =
            context.commands.run({.argv = {script}, .input = {}, .environment = {}}, deadline);
        if (!output) {
            return fail(output.error().in("monitor script"));
        }
        if (!output->ok()) {
            return fail(ErrorKind::internal,
                        fmt::format("monitor script {} ended with {}: {}", script,
                                    output->exit_code, output->error_text()));
        }
    }
    return {};
}

} // namespace

ocf::Outcome check_health(const Context& context, const Definition& definition, unsigned level,
                          const Deadline& deadline) {
    ocf::Outcome inside = level >= agent_level ? check_inside(context, definition, level, deadline)
                                               : ocf::Outcome::ok();
    if (inside.code == ocf::ExitCode::error) {
        return inside;
    }
    if (auto ran = run_monitor_scripts(context, deadline); !ran) {
        return ocf::Outcome::of(ocf::ExitCode::error, ran.error().message);
    }
    return inside;
}

ocf::Outcome wait_for_health(const Context& context, const Definition& definition) {
    if (context.settings.monitor_scripts.empty()) {
        return ocf::Outcome::ok();
    }
    ocf::Outcome outcome;
    poll_until(context.clock, context.request.deadline, script_interval, [&] {
        outcome = check_health(context, definition, 0, context.request.deadline);
        return outcome.code == ocf::ExitCode::success;
    });
    return outcome;
}

} // namespace twinsite::vm
