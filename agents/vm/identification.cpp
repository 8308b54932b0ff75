#include "agents/vm/identification.hpp"

#include "agents/vm/context.hpp"

#include <twinsite/log/log.hpp>

#include <fmt/format.h>

namespace twinsite::vm {

namespace {

constexpr Milliseconds hold_timeout{5000};
constexpr Milliseconds poll_interval{300};

bool mark_settled(const Context& context, const DomainIdentity& identity,
                  const Deadline& deadline) {
    const auto marked = context.hypervisor.mark(identity, context.request.resource(),
                                                hypervisor::Mark::settled, deadline);
    if (!marked) {
        log::info("cannot mark the domain as owned by this resource: {}", marked.error().message);
    }
    return marked.has_value();
}

} // namespace

Result<std::optional<hypervisor::DomainIdentity>>
identity_without_definition(const Context& context, const Deadline& deadline) {
    if (auto named = read_identity(context.settings.config); named) {
        return *named;
    }
    if (auto noted = context.note.read(); noted) {
        return noted;
    }
    const auto marked =
        context.hypervisor.find_marked(context.request.resource(), soon(context, deadline));
    if (marked) {
        return *marked ? std::optional((*marked)->identity) : std::nullopt;
    }
    if (auto filed = context.processes.find_marked(context.request.resource()); filed) {
        return filed;
    }
    const auto any = context.processes.any(context.request.resource());
    if (any && !*any) {
        return std::nullopt;
    }
    return fail(ErrorKind::unreachable,
                fmt::format("config does not identify the domain and libvirt is not responding: "
                            "repair one of them ({})",
                            marked.error().message));
}

Result<std::optional<hypervisor::DomainIdentity>>
other_self(const Context& context, const DomainIdentity& identity, const Definition* definition,
           const Observation& seen, const Deadline& deadline) {
    auto former = former_self(context, identity, deadline);
    if (!former || *former) {
        return former;
    }
    // One name is one active domain to libvirt: when that is the guest, there is no namesake.
    return is_gone(seen) ? namesake(context, identity, definition, deadline) : std::nullopt;
}

Result<std::optional<hypervisor::DomainIdentity>>
former_self(const Context& context, const DomainIdentity& identity, const Deadline& deadline) {
    auto noted = context.note.read();
    if (!noted || hypervisor::same_domain(*noted, identity)) {
        return std::nullopt;
    }
    const Observation seen = observe(context, *noted, deadline);
    const Judgement judgement = judge(seen);
    if (judgement.verdict == Verdict::unknown) {
        return fail(ErrorKind::unreachable,
                    fmt::format("cannot determine whether the guest is running as {}: {}",
                                hypervisor::to_string(*noted), judgement.reason));
    }
    // A note without a UUID may name the very domain.
    const bool runs =
        judgement.verdict != Verdict::stopped && seen.domain.identity.uuid != identity.uuid;
    return runs ? noted : std::nullopt;
}

Result<std::optional<hypervisor::DomainIdentity>> namesake(const Context& context,
                                                           const DomainIdentity& identity,
                                                           const Definition* definition,
                                                           const Deadline& deadline) {
    const DomainIdentity by_name{.name = identity.name, .uuid = ""};
    const auto process = context.processes.find(by_name);
    if (process && !*process) {
        return std::nullopt; // it costs libvirt no question
    }
    const auto found = context.hypervisor.find(by_name, soon(context, deadline));
    if (!found) {
        return fail(found.error().in("cannot check for this guest under another UUID"));
    }
    if (!*found || !(*found)->active() || hypervisor::same_domain((*found)->identity, identity)) {
        return std::nullopt;
    }
    const DomainIdentity& other = (*found)->identity;
    const auto marked =
        context.hypervisor.find_marked(context.request.resource(), soon(context, deadline));
    if (marked && *marked && (*marked)->identity == other) {
        return other;
    }
    // Not started for this resource: somebody else's, unless it lives on the same disks.
    const auto live = running_definition(context, other, soon(context, deadline));
    if (!live || definition == nullptr) {
        return fail(ErrorKind::conflict,
                    fmt::format("another domain {} is running and may be this guest",
                                hypervisor::to_string(other)));
    }
    if (hypervisor::share_storage(*definition, *live)) {
        return other;
    }
    log::warning("another domain {} is running with different disks: leaving it running; this "
                 "resource cannot start here",
                 hypervisor::to_string(other));
    return std::nullopt;
}

Error runs_as(const DomainIdentity& other) {
    return {
        ErrorKind::conflict,
        fmt::format("running as {}, which differs from config: stop it before changing its UUID",
                    hypervisor::to_string(other))};
}

void note_and_mark(const Context& context, const DomainIdentity& identity,
                   const Deadline& deadline) {
    context.note.write(identity);
    if (mark_settled(context, identity, deadline)) {
        context.migration.remove();
    }
}

void remember(const Context& context, const Observation& seen, const Deadline& deadline) {
    if (seen.daemon != Answer::present || !seen.domain.active()) {
        return;
    }
    const DomainIdentity& identity = seen.domain.identity;
    const bool noted = context.note.read() == identity;
    context.note.write(identity);
    const bool left_behind = context.migration.exists();
    if ((noted && !left_behind) || judge(seen).verdict != Verdict::healthy) {
        return;
    }
    // The mark of a migration stays as long as anybody is at it: its agent, or libvirt.
    const auto held = context.migration.hold();
    if (!held) {
        return;
    }
    const auto job = context.hypervisor.job(identity, soon(context, deadline));
    const bool busy = job && *job != hypervisor::Job::none;
    const bool settled = job && !busy && mark_settled(context, identity, soon(context, deadline));
    // What stays is found by the next monitor.
    if (settled || (!busy && !left_behind)) {
        context.migration.remove();
    }
}

Result<FileDescriptor> hold_migration(const Context& context) {
    auto held = context.migration.hold();
    poll_until(context.clock, context.request.deadline.within(context.clock, hold_timeout),
               poll_interval, [&] {
                   if (!held) {
                       held = context.migration.hold();
                   }
                   return held || held.error().kind != ErrorKind::conflict;
               });
    return held;
}

} // namespace twinsite::vm
