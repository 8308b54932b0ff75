#include "agents/vm/context.hpp"

#include <algorithm>

namespace twinsite::vm {

namespace {

constexpr Milliseconds daemon_timeout{5000};
constexpr Milliseconds side_timeout{10000};

} // namespace

Deadline briefly(const Context& context) {
    const Deadline& deadline = context.request.deadline;
    return deadline.within(context.clock, std::min(side_timeout, deadline.left(context.clock) / 4));
}

Deadline soon(const Context& context, const Deadline& deadline) {
    return deadline.within(context.clock,
                           std::min(daemon_timeout, deadline.left(context.clock) / 2));
}

std::string tool(const Context& context, const char* name) {
    const auto folder = context.request.environment.find("HA_SBIN_DIR");
    return folder == context.request.environment.end() ? name : folder->second + "/" + name;
}

Status change_resource(const Context& context, std::vector<std::string> arguments) {
    arguments.insert(arguments.begin(), {tool(context, "crm_resource"), "--resource",
                                         std::string(context.request.resource())});
    return context.commands
        .run_ok({.argv = std::move(arguments), .input = {}, .environment = {}}, briefly(context))
        .map([](const std::string&) {});
}

namespace {

constexpr Milliseconds poll_interval{300};
constexpr Milliseconds exit_timeout{3000};
constexpr Milliseconds exit_poll_interval{50};

/// The domain with this UUID, whoever's it is.
Observation look(const Context& context, const DomainIdentity& identity, const Deadline& deadline) {
    Observation seen;
    const auto answer = context.hypervisor.find(identity, soon(context, deadline));
    if (!answer) {
        seen.daemon_error = answer.error().message;
    } else if (*answer) {
        seen.daemon = Answer::present;
        seen.domain = **answer;
    } else {
        seen.daemon = Answer::absent;
    }
    if (seen.daemon == Answer::present && seen.domain.active()) {
        if (const auto process = context.processes.glance(identity); process) {
            seen.process = Answer::present;
            seen.guest_process = *process;
            return seen;
        }
    }
    const auto process = context.processes.find(identity);
    if (process) {
        seen.process = *process ? Answer::present : Answer::absent;
        seen.guest_process = process->value_or(hypervisor::GuestProcess{});
    } else if (process.error().kind != ErrorKind::not_installed) {
        seen.process_error = process.error().message;
    }
    return seen;
}

/// libvirt lists a domain as active until it has cleaned up after its process. If it does so for
/// longer, it is trusted: the process may be in a PID namespace that is not visible from here.
Observation look_after_exit(const Context& context, const DomainIdentity& identity,
                            const Deadline& deadline) {
    Clock& clock = context.clock;
    Observation seen;
    poll_until(clock, deadline.within(clock, std::min(exit_timeout, deadline.left(clock) / 4)),
               exit_poll_interval, [&] {
                   seen = look(context, identity, deadline);
                   return seen.process != Answer::absent || !is_active(seen);
               });
    return seen;
}

} // namespace

Observation observe(const Context& context, const DomainIdentity& identity,
                    const Deadline& deadline) {
    Observation seen = look_after_exit(context, identity, deadline);
    const bool same_name =
        seen.daemon == Answer::present && seen.domain.identity.name == identity.name;
    if (is_active(seen) && !same_name) {
        if (std::string other = copied_from(context, identity); !other.empty()) {
            return {.daemon = Answer::absent,
                    .process = Answer::absent,
                    .copied_from = std::move(other)};
        }
    }
    return seen;
}

Result<Definition> running_definition(const Context& context, const DomainIdentity& identity,
                                      const Deadline& deadline) {
    return hypervisor::parse_definition(
        TRY(context.maintenance.live_description(identity, deadline)));
}

std::string copied_from(const Context& context, const DomainIdentity& identity) {
    const auto other = context.processes.copied_from(identity, context.request.resource());
    const auto own =
        other ? read_definition(context.settings.config) : fail(ErrorKind::not_found, "");
    // Guest and resource may both have new names: the disks decide.
    return own && !hypervisor::share_storage(*own, *other) ? other->identity.name : "";
}

Observation observe_settled(const Context& context, const DomainIdentity& identity,
                            const Deadline& deadline, bool daemon_too) {
    Observation seen;
    poll_until(context.clock, deadline, poll_interval, [&] {
        // DEADLINE ends the looking again; each look has the time it needs to be answered.
        seen = observe(context, identity, context.request.deadline);
        const bool settled = judge(seen).verdict != Verdict::settling;
        return settled && !(daemon_too && seen.daemon == Answer::silent);
    });
    return seen;
}

} // namespace twinsite::vm
