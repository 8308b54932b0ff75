#include "agents/vm/around_start.hpp"
#include "agents/vm/context.hpp"
#include "agents/vm/handover.hpp"
#include "agents/vm/host_disks.hpp"
#include "agents/vm/identification.hpp"
#include "agents/vm/planned_migration.hpp"
#include "agents/vm/saving.hpp"
#include "agents/vm/source_stop.hpp"
#include "agents/vm/storage_watch.hpp"
#include "agents/vm/vm_agent.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/base/vm_conventions.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::vm {

namespace {

using hypervisor::TargetView;

constexpr Milliseconds poll_interval{300};
constexpr Milliseconds target_timeout{15000};
constexpr Milliseconds look_timeout{5000};
constexpr Milliseconds stuck_disk_timeout{2000};
/// libiscsi tries to reconnect at least every 30 s.
constexpr Milliseconds reconnection_wait{45000};
constexpr Milliseconds earlier_transfer_wait{180000};
constexpr Milliseconds earlier_transfer_interval{1000};

/// libvirt names what failed, a disk's path say, at the end of its messages.
std::string keep_end(const std::string& text, std::size_t limit) {
    return text.size() <= limit ? text : "..." + text.substr(text.size() - limit + 3);
}

/// One clear reason why a target cannot take a guest; pure.
Status judge_target(const hypervisor::Definition& definition, const TargetView& target,
                    const std::string& node, bool check_memory) {
    if (target.already_active) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} already runs a domain {}", node, target.active_name));
    }
    if (check_memory && !definition.huge_pages && target.free_memory_kib != 0 &&
        target.free_memory_kib < definition.memory_kib) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} has {} MiB of memory free, the guest needs {}", node,
                                target.free_memory_kib / 1024, definition.memory_kib / 1024));
    }
    if (!target.missing_networks.empty()) {
        return fail(ErrorKind::conflict, fmt::format("{} has no active network {}", node,
                                                     target.missing_networks.front()));
    }
    if (!target.missing_bridges.empty()) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} has no bridge {}", node, target.missing_bridges.front()));
    }
    if (target.cpu == hypervisor::Fit::no) {
        return fail(ErrorKind::conflict,
                    fmt::format("the CPU of {} lacks features that the guest uses", node));
    }
    return {};
}

Result<TargetView> look_at_target(const Context& context, const Definition& definition,
                                  const std::string& node, const std::string& daemon_uri) {
    const Deadline& deadline = context.request.deadline;
    auto target = context.migrator.inspect_target(
        daemon_uri, definition,
        deadline.within(context.clock, std::min(target_timeout, deadline.left(context.clock) / 3)));
    if (!target) {
        return fail(target.error().kind,
                    fmt::format("{} cannot host the guest: {}", node, target.error().message));
    }
    return target;
}

/// An interrupted transfer keeps its job here, and its paused domain on the target, until the data
/// that was in transit has arrived. Either of them makes the next migration fail.
void await_earlier_transfer(const Context& context, const Definition& definition,
                            PlannedMigration& plan, const std::string& daemon_uri) {
    const Deadline end = plan.deadline();
    const Deadline patience =
        end.within(context.clock, std::min(earlier_transfer_wait, end.left(context.clock) / 2));
    const auto remains = [&] {
        const auto job = context.hypervisor.job(definition.identity, soon(context, patience))
                             .value_or(hypervisor::Job::silent);
        if (job == hypervisor::Job::migration_out || job == hypervisor::Job::silent) {
            return true;
        }
        if (!plan.is_retry()) {
            return false;
        }
        const auto target = context.migrator.inspect_target(
            daemon_uri, definition, patience.within(context.clock, target_timeout));
        return !target || target->already_active;
    };
    if (remains()) {
        log::notice("waiting for the previous migration of domain {} to end",
                    definition.identity.name);
        poll_until(context.clock, patience, earlier_transfer_interval,
                   [&] { return plan.must_yield() || !remains(); });
    }
}

/// Hold the migration and mark the guest as being in it.
Result<FileDescriptor> begin_marked_migration(const Context& context,
                                              const DomainIdentity& identity) {
    auto held = hold_migration(context);
    if (!held) {
        return held;
    }
    const auto marked = context.hypervisor.mark(
        identity, context.request.resource(), hypervisor::Mark::in_migration,
        context.request.deadline.within(context.clock, look_timeout));
    if (!marked && context.hypervisor.job(identity, soon(context, context.request.deadline))
                           .value_or(hypervisor::Job::none) == hypervisor::Job::migration_out) {
        return fail(ErrorKind::conflict, "an earlier migration of the guest has not ended");
    }
    return marked ? std::move(held) : fail(marked.error());
}

/// The migration would fail, Pacemaker restart the guest on the other host, and the backup end with
/// it.
void end_backup(const Context& context, const DomainIdentity& identity) {
    const auto backed_up = [&] {
        const auto job = context.hypervisor.job(identity, soon(context, context.request.deadline));
        return job && *job == hypervisor::Job::backup;
    };
    if (!backed_up()) {
        return;
    }
    const auto ended =
        context.hypervisor.abort_job(identity, soon(context, context.request.deadline));
    log::warning("the backup of domain {} was aborted for migration and must be repeated{}",
                 identity.name, ended ? "" : " (" + ended.error().message + ")");
    poll_until(context.clock, context.request.deadline.within(context.clock, look_timeout),
               poll_interval, [&] { return !backed_up(); });
}

bool is_running_here(const Observation& seen) {
    const Verdict verdict = judge(seen).verdict;
    return verdict == Verdict::healthy || verdict == Verdict::degraded;
}

/// What became of a transfer that has failed.
struct Aftermath {
    std::string where;
    bool only_here = false; ///< the guest is running here, and cannot be running on the target
};

/// The guest is resumed here only when the target proves not to have it.
Aftermath find_guest(const Context& context, const Definition& definition, const std::string& node,
                     const hypervisor::MigrationRequest& request) {
    const Deadline& deadline = context.request.deadline;
    Observation seen;
    // qemu can block until it has reconnected to a LUN that has just moved. A LUN that is still
    // down may be waiting for this action to end.
    poll_until(context.clock, deadline.within(context.clock, reconnection_wait), poll_interval,
               [&] {
                   seen = observe_settled(context, definition.identity,
                                          deadline.within(context.clock, look_timeout), true);
                   return seen.daemon != Answer::silent ||
                          !probe_disks(context, definition, deadline, look_timeout);
               });
    if (seen.daemon == Answer::silent) {
        return {"the guest's location is unknown"};
    }
    const Judgement judgement = judge(seen);
    const std::string where = judgement.verdict == Verdict::healthy
                                  ? "the guest is still running here"
                                  : judgement.reason;
    if (is_running_here(seen) && request.arrive_paused) {
        return {where, true};
    }
    const auto target = context.migrator.inspect_target(
        request.daemon_uri, definition, deadline.within(context.clock, target_timeout));
    if (judgement.verdict == Verdict::stopped) {
        return {target && target->already_active ? fmt::format("the guest is on {}", node)
                                                 : "the guest is no longer here"};
    }
    const bool only_here = target && !target->already_active;
    if (seen.domain.pause != hypervisor::PauseReason::migration) {
        return {where, only_here && is_running_here(seen)};
    }
    if (only_here && context.hypervisor.resume(definition.identity, deadline)) {
        return {"the guest is still running here after a pause", true};
    }
    return {"the guest is paused here, and libvirt has not finished the migration"};
}

/// With the remedy.
std::string too_slow(const Context& context, const hypervisor::MigrationProgress& last) {
    const bool converges = last.iteration <= 2;
    return fmt::format("{} MiB were left in pass {} at the timeout of {} s: {}",
                       last.remaining_bytes >> 20U, last.iteration,
                       context.request.timeout.count() / 1000,
                       converges                                  ? "raise the migration timeout"
                       : context.settings.migration.auto_converge ? "permit more downtime"
                                                                  : "enable auto-converge");
}

ocf::Outcome after_failed_migration(const Context& context, const Definition& definition,
                                    PlannedMigration& plan, const Aftermath& aftermath,
                                    const std::string& cause) {
    if (aftermath.only_here && plan.has_yielded()) {
        return plan.yield(); // libvirt may still wait for a dead target; a monitor clears the mark
    }
    const std::string& where = aftermath.where;
    const std::size_t room = ocf::reason_limit - std::min<std::size_t>(where.size() + 2, 100);
    auto failure = ocf::Outcome::of(
        ocf::ExitCode::error, fmt::format("{}; {}", where, keep_end(printable(cause, 400), room)));
    if (!aftermath.only_here) {
        return plan.give_up(std::move(failure));
    }
    note_and_mark(context, definition.identity,
                  context.request.deadline.within(context.clock, look_timeout));
    return plan.stay(std::move(failure), cause);
}

/// libvirt migrates no guest whose disk is being copied, and Pacemaker would restart it instead.
/// Only the copy of `twinsite move disk` is ours to end; that command tells of it.
void end_block_copy(const Context& context, const DomainIdentity& identity) {
    const std::string device(context.request.meta(vm_attribute::block_copy));
    if (device.empty()) {
        return;
    }
    const auto ended = context.commands.run_ok(
        {{"virsh", "blockjob", "--abort", "--", identity.name, device}, {}, {}}, briefly(context));
    log::notice("aborting the copy of disk {} to allow migration: {}", device,
                ended ? "cancelled" : ended.error().message);
}

/// A guest follows its LUN immediately, when the host's kernel may not have reconnected yet.
Status await_source_disks(const Context& context, const Definition& definition,
                          PlannedMigration& plan) {
    const Deadline& deadline = context.request.deadline;
    if (host_disk_paths(definition).empty()) {
        return probe_disks(context, definition, deadline, look_timeout);
    }
    const Deadline patience = deadline.within(
        context.clock, std::min(longest_lun_move, deadline.left(context.clock) / 2));
    Status answered;
    poll_until(context.clock, patience, poll_interval, [&] {
        restore_paths(context, definition, patience);
        answered = probe_disks(context, definition, deadline, look_timeout);
        return answered.has_value() || plan.must_yield();
    });
    return answered;
}

/// Why the guest cannot leave this host. One that an I/O error has paused is resumed first, and
/// SEEN is then what it has become.
std::optional<ocf::Outcome> refuse_departure(const Context& context, const Definition& definition,
                                             PlannedMigration& plan, Observation& seen) {
    Judgement judgement = judge(seen);
    const auto other =
        other_self(context, definition.identity, &definition, seen, context.request.deadline);
    if (!other || *other) {
        return ocf::Outcome::of(
            ocf::ExitCode::error,
            fmt::format("not migrated: {}", (other ? runs_as(**other) : other.error()).message));
    }
    if (judgement.resumable) {
        // qemu refuses to migrate it, and no monitor need have run since its storage came back.
        judgement =
            resume_if_disks_answer(context, definition, judgement, context.request.deadline);
        if (judgement.verdict != Verdict::healthy) {
            return ocf::Outcome::of(ocf::ExitCode::error,
                                    fmt::format("not migrated: {}", judgement.reason));
        }
        seen = observe(context, definition.identity, context.request.deadline);
    }
    if (judgement.verdict != Verdict::healthy && judgement.verdict != Verdict::degraded) {
        return ocf::Outcome::of(judgement.verdict == Verdict::stopped ? ocf::ExitCode::not_running
                                                                      : ocf::ExitCode::error,
                                "nothing to migrate: " + judgement.reason);
    }
    if (seen.daemon == Answer::silent) { // after an attempt, its location would be unknown
        return ocf::Outcome::of(ocf::ExitCode::error, "not migrated: " + seen.daemon_error);
    }
    if (seen.domain.pause == hypervisor::PauseReason::saving) {
        return ocf::Outcome::of(ocf::ExitCode::error,
                                "not migrated: the guest is " + judgement.reason);
    }
    // qemu would wait for its disks until the timeout.
    if (context.loss.read()) {
        if (auto answered = await_source_disks(context, definition, plan); !answered) {
            return ocf::Outcome::of(
                ocf::ExitCode::error,
                fmt::format("not migrated: storage is unreachable from this host: {}",
                            answered.error().message));
        }
    }
    return std::nullopt;
}

hypervisor::MigrationRequest request_for(const Settings& settings, const std::string& node,
                                         const std::string& daemon_uri, bool arrive_paused) {
    const auto& wishes = settings.migration;
    return {.daemon_uri = daemon_uri,
            .migration_uri = memory_uri_for(settings, node),
            .downtime_ms = wishes.downtime_ms,
            .bandwidth_mib = wishes.bandwidth_mib,
            .connections = wishes.connections,
            .compression = wishes.compression,
            .tls = wishes.tls,
            .auto_converge = wishes.auto_converge,
            .post_copy = wishes.post_copy,
            .unsafe = wishes.unsafe,
            .arrive_paused = arrive_paused,
            .max_downtime_ms = wishes.max_downtime_ms,
            .separate_stream = wishes.separate_stream};
}

ocf::Outcome not_migrated(const Error& error) {
    return ocf::Outcome::of(ocf::ExitCode::error, fmt::format("not migrated: {}", error.message));
}

ocf::Outcome transfer(const Context& context, const Definition& definition, const Observation& seen,
                      PlannedMigration& plan, const std::string& daemon_uri) {
    const std::string node(context.request.meta("migrate_target"));
    // In post-copy it runs on the target while its memory is still here.
    const bool arrive_paused = seen.domain.state == hypervisor::DomainState::running &&
                               !context.settings.migration.post_copy;
    // Held until the end: what finds the mark without that holder may take it away.
    const auto begun = arrive_paused ? begin_marked_migration(context, definition.identity)
                                     : Result<FileDescriptor>(FileDescriptor());
    if (!begun) {
        return plan.stay(not_migrated(begun.error()));
    }
    log::notice("migrating domain {} to {}", definition.identity.name, daemon_uri);
    plan.begin();
    DiskOutage outage(context, definition, seen);
    auto request = request_for(context.settings, node, daemon_uri, arrive_paused);
    request.in_vain = [&] {
        return plan.must_abort() || outage.look() || plan.deadline().passed(context.clock);
    };
    // qemu flushes the disks before the last pages, and takes no abort until they respond. They
    // may not before Pacemaker has failed them over, which waits for this action.
    bool stuck = false;
    request.cannot_wait = [&] {
        stuck = stuck || (arrive_paused && plan.has_yielded() && plan.can_abort() &&
                          !probe_disks(context, definition, plan.deadline(), stuck_disk_timeout));
        return stuck;
    };
    hypervisor::MigrationProgress last;
    const auto migrated = context.migrator.migrate(
        definition.identity, request,
        [&](const hypervisor::MigrationProgress& progress) {
            if (std::exchange(last, progress).iteration != progress.iteration) {
                log::info("migration to {}: {} of {} MiB remaining, iteration {}", node,
                          progress.remaining_bytes >> 20U, progress.total_bytes >> 20U,
                          progress.iteration);
            }
            plan.report(progress);
        },
        plan.deadline());
    if (migrated) {
        context.note.remove();
        context.migration.remove();
        context.newest.forget(); // from now on its new host knows
        context.health.forget();
        return plan.arrive();
    }
    if (stuck) {
        log::notice("the guest's storage is unreachable, so the migration may end later");
        return plan.yield_unfinished();
    }
    std::string cause = outage.found() ? DiskOutage::sentence() : migrated.error().message;
    if (!plan.has_yielded()) {
        log::error("migration to {}: {}", node, cause);
    }
    if (plan.deadline().passed(context.clock) && last.bytes_per_second > 0) {
        cause += "; " + too_slow(context, last);
    }
    return after_failed_migration(context, definition, plan,
                                  find_guest(context, definition, node, request), cause);
}

ocf::Outcome confirm_arrival(const Context& context) {
    const auto definition = read_definition(context.settings.config);
    const auto known = definition ? Result<std::optional<DomainIdentity>>(definition->identity)
                                  : identity_without_definition(context, context.request.deadline);
    if (!known || !*known) {
        return ocf::Outcome::of(ocf::ExitCode::error, definition.error().message);
    }
    const DomainIdentity identity = **known;
    context.note.write(identity);
    // The guest arrives with the mark: until it is taken away, a monitor may find it left behind.
    const auto held = hold_migration(context);
    if (!held) {
        log::warning("the migration marker may remain until the next migration: {}",
                     held.error().message);
    }
    Judgement judgement;
    Observation seen;
    poll_until(context.clock, context.request.deadline, poll_interval, [&] {
        seen = observe(context, identity, context.request.deadline);
        judgement = judge(seen);
        if (seen.domain.unconfirmed) {
            // Pacemaker comes here only when the source has let go of it, and could not resume it.
            static_cast<void>(context.hypervisor.resume(
                identity, context.request.deadline.within(context.clock, look_timeout)));
            return false;
        }
        // A process alone may stand paused and unconfirmed: only the daemon tells.
        return seen.daemon != Answer::silent && judgement.verdict != Verdict::settling &&
               judgement.verdict != Verdict::unknown;
    });
    close_handover(context); // also after a failure: Pacemaker stops it here then
    if (seen.daemon == Answer::silent) {
        return ocf::Outcome::of(
            ocf::ExitCode::error,
            fmt::format("cannot verify that the guest is running after migration: {}",
                        seen.daemon_error));
    }
    switch (judgement.verdict) {
    case Verdict::healthy:
    case Verdict::degraded: // it arrived; the monitor says what is wrong with it
        note_and_mark(context, identity, context.request.deadline);
        set_stale_state_aside(context, identity);
        context.health.forget();
        context.newest.forget(); // of when it ran here before
        context.newest.write(parse_newest_data(context.request.meta(newest_data_attribute)));
        return definition && judgement.verdict == Verdict::healthy
                   ? finish_start(context, *definition)
                   : ocf::Outcome::ok();
    case Verdict::stopped:
        context.migration.remove();
        return ocf::Outcome::of(ocf::ExitCode::error, "the guest did not arrive on this node");
    case Verdict::settling:
    case Verdict::failed:
    case Verdict::unknown:
        return ocf::Outcome::of(ocf::ExitCode::error, judgement.reason);
    }
    return ocf::Outcome::of(ocf::ExitCode::error, judgement.reason);
}

} // namespace

ocf::Outcome VmAgent::migrate_to() {
    const std::string node(context_.request.meta("migrate_target"));
    if (node.empty()) {
        return ocf::Outcome::of(ocf::ExitCode::invalid_argument,
                                "migrate_to was called without a target node");
    }
    PlannedMigration plan(context_, node);
    const auto definition = read_definition(context_.settings.config);
    if (!definition) {
        return plan.stay(ocf::Outcome::of(ocf::ExitCode::error, definition.error().message));
    }
    const auto daemon_uri = daemon_uri_for(context_.settings, node);
    if (!daemon_uri) {
        return ocf::Outcome::of(daemon_uri.error());
    }
    const auto look = [&] {
        return observe_settled(context_, definition->identity,
                               context_.request.deadline.within(context_.clock, look_timeout),
                               true);
    };
    Observation seen = look();
    if (is_gone(seen) && plan.has_just_succeeded()) {
        return plan.arrive();
    }
    if (auto later = is_running_here(seen) ? plan.postpone() : std::nullopt) {
        return std::move(*later);
    }
    if (is_running_here(seen) && plan.is_last_retry()) {
        await_earlier_transfer(context_, *definition, plan, *daemon_uri);
        seen = look();
        if (plan.has_yielded() && is_running_here(seen)) {
            return plan.yield();
        }
    }
    if (auto refusal = refuse_departure(context_, *definition, plan, seen)) {
        if (!is_running_here(seen)) {
            return plan.give_up(std::move(*refusal));
        }
        return plan.has_yielded() ? plan.yield() : plan.stay(std::move(*refusal));
    }
    const auto target = look_at_target(context_, *definition, node, *daemon_uri);
    if (auto fits =
            target
                .and_then([&](const TargetView& view) {
                    return judge_target(*definition, view, node, context_.settings.check_memory);
                })
                .and_then([&] { return share_volumes_with(context_, definition->identity, node); })
                .and_then([&] { return announce_handover(context_, node); });
        !fits) {
        // What is active there may be a second instance, or the remains of the last attempt.
        return target && target->already_active && !plan.is_retry()
                   ? plan.give_up(not_migrated(fits.error()))
                   : plan.stay(not_migrated(fits.error()));
    }
    end_backup(context_, definition->identity);
    end_block_copy(context_, definition->identity);
    return transfer(context_, *definition, seen, plan, *daemon_uri);
}

ocf::Outcome VmAgent::migrate_from() {
    if (context_.program.empty() || !context_.request.is_from_pacemaker()) {
        return confirm_arrival(context_);
    }
    Precedence cluster(context_);
    ocf::Outcome outcome = confirm_arrival(context_);
    if (outcome.code == ocf::ExitCode::success) {
        secure_source_stop(context_, cluster);
    }
    return outcome;
}

} // namespace twinsite::vm
