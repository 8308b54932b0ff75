#include "agents/vm/around_start.hpp"
#include "agents/vm/checks.hpp"
#include "agents/vm/context.hpp"
#include "agents/vm/grants.hpp"
#include "agents/vm/handover.hpp"
#include "agents/vm/host_disks.hpp"
#include "agents/vm/identification.hpp"
#include "agents/vm/lost_storage_host.hpp"
#include "agents/vm/precedence.hpp"
#include "agents/vm/saving.hpp"
#include "agents/vm/storage_watch.hpp"
#include "agents/vm/vm_agent.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <system_error>

namespace twinsite::vm {

namespace {

constexpr Milliseconds poll_interval{500};
constexpr Milliseconds launch_interval{2000};
constexpr Milliseconds disk_timeout{3000};
constexpr Milliseconds storage_host_interval{5000};
/// For memory that others are giving back, and bridges of a host that boots.
constexpr Milliseconds host_timeout{10000};
constexpr Milliseconds create_reserve{15000};
constexpr Milliseconds timeout{5000};

/// A file that is wrong here may be right on another node.
ocf::Outcome file_outcome(const Error& error) {
    if (error.kind == ErrorKind::invalid_config) {
        return ocf::Outcome::of(ocf::ExitCode::invalid_argument, error.message);
    }
    return ocf::Outcome::of(error);
}

void warn_of_balloon(const hypervisor::Definition& definition) {
    const bool networked =
        std::any_of(definition.disks.begin(), definition.disks.end(),
                    [](const auto& disk) { return disk.kind == hypervisor::DiskKind::iscsi; });
    if (definition.balloon && networked) {
        log::warning("domain {} has a memory balloon: a ballooned guest swaps to its LUN, which "
                     "adds replication traffic; consider <memballoon model='none'/>",
                     definition.identity.name);
    }
}

/// Until when a start may wait for others; the rest is for bringing the guest up.
Deadline waiting_limit(const Context& context) {
    return context.request.deadline.before(
        std::min(create_reserve, context.request.deadline.left(context.clock) / 2));
}

/// The file that was restored. XML replaces the saved one unless it is "". If it is an error, the
/// state is only put aside.
Result<std::filesystem::path> restore(const Context& context, const StateFile& state,
                                      const Result<std::string>& xml, const Deadline& deadline) {
    const auto taken = TRY(state.take());
    if (!xml) {
        return fail(xml.error());
    }
    log::notice("restoring the guest from {}", taken.string());
    return (xml->empty() ? context.maintenance.restore(taken, deadline)
                         : context.maintenance.restore_as(taken, *xml, deadline))
        .map([&] { return taken; });
}

/// The time of the call that brings it, or lets it go; the rest is for taking it back.
Deadline launch_deadline(const Context& context) {
    return context.request.deadline.before(
        std::min(timeout, context.request.deadline.left(context.clock) / 4));
}

/// Bring it here, paused: what the daemon does after this action has ended must run nothing.
/// The file of the saved state that it comes from, if any.
Result<std::optional<std::filesystem::path>> bring(const Context& context,
                                                   const Definition& definition) {
    const Deadline deadline = launch_deadline(context);
    const auto cold = [](const Status& done) {
        return done.map([] { return std::optional<std::filesystem::path>(); });
    };
    if (!context.settings.state_folder.empty()) {
        const StateFile state = state_file(context, definition.identity);
        TRY(state.usable());
        const auto exists = TRY(state.exists());
        if (exists) {
            Result<std::string> xml;
            if (!context.settings.grant_targets.empty()) {
                xml = context.maintenance.saved_description(state.path(), deadline);
                if (xml) { // without a grant, the state is kept for the next attempt
                    xml = TRY(with_new_grants(context, *xml, waiting_limit(context)));
                }
            }
            auto restored = restore(context, state, xml, deadline);
            if (restored || restored.error().kind == ErrorKind::timeout) {
                return restored.map([](const auto& taken) { return std::optional(taken); });
            }
            log::error("{}; booting the guest instead", restored.error().message);
        }
    }
    if (!context.settings.revert_to.empty()) {
        if (needs_grants(context, definition)) {
            return fail(ErrorKind::invalid_config,
                        "revert_to cannot be used with disks that need a grant");
        }
        return cold(
            context.maintenance.revert(definition.identity, context.settings.revert_to, deadline));
    }
    const std::string xml = TRY(with_new_grants(context, definition.xml, waiting_limit(context)));
    log::info("starting domain {}", hypervisor::to_string(definition.identity));
    return cold(context.hypervisor.create(xml, context.request.resource(), deadline));
}

Status let_go(const Context& context, const DomainIdentity& identity) {
    auto resumed = context.hypervisor.resume(identity, launch_deadline(context));
    if (resumed || resumed.error().kind == ErrorKind::timeout) {
        return resumed;
    }
    // A driver that cannot hold it back has started it already; each has its own error for that.
    const Observation seen = observe(context, identity, launch_deadline(context));
    const bool runs =
        seen.daemon == Answer::present && seen.domain.state == hypervisor::DomainState::running;
    return runs ? Status() : resumed;
}

/// Nobody knows whether the daemon will still start it: what was begun is taken back.
void undo_launch(const Context& context, const DomainIdentity& identity) {
    const auto destroyed = context.hypervisor.destroy(identity, hypervisor::DestroyMode::firmly,
                                                      context.request.deadline);
    const auto killed = context.processes.signal(identity, hypervisor::KillMode::kill);
    if (!destroyed || !killed) {
        log::warning("the unfinished start may still be in progress: {}",
                     (!destroyed ? destroyed : killed).error().message);
    }
}

/// Bring it here and let it go, or take back what was begun.
Status launch(const Context& context, const Definition& definition) {
    const auto brought = bring(context, definition);
    Status up = brought ? let_go(context, definition.identity) : Status(fail(brought.error()));
    if (brought && up && *brought) {
        StateFile::forget(**brought);
    }
    // What is here and was not let go, a lock manager's refusal say, must not stay.
    if (!up && (brought || up.error().kind == ErrorKind::timeout)) {
        undo_launch(context, definition.identity);
    }
    return up;
}

/// Launch it, again while another host's lock or the like keeps it from that.
Status launch_when_free(const Context& context, const Definition& definition) {
    Status up;
    bool told = false;
    const Deadline deadline =
        waiting_limit(context).within(context.clock, context.settings.storage_wait);
    // On a datastore, every failover may have to wait for the failed host's locks to expire.
    const Milliseconds interval =
        has_expiring_locks(context, definition) ? poll_interval : launch_interval;
    poll_until(context.clock, deadline, interval, [&] {
        up = launch(context, definition);
        const bool again = !up && hypervisor::may_pass(up.error());
        if (again && !told) {
            told = true;
            log::notice("retrying: {}", up.error().message);
        }
        return !again;
    });
    return up;
}

Status check_host(const Context& context, const Definition& definition, const Deadline& deadline) {
    for (const hypervisor::Interface& interface : definition.interfaces) {
        std::error_code error;
        const auto bridge = context.network_folder / interface.source / "bridge";
        if (interface.kind == "bridge" && !interface.source.empty() && !interface.virtual_port &&
            !std::filesystem::exists(bridge, error)) {
            return fail(ErrorKind::not_installed,
                        fmt::format("this node has no bridge {}", interface.source));
        }
    }
    if (!context.settings.check_memory || definition.huge_pages) {
        return {};
    }
    const auto resources = context.hypervisor.resources(deadline.within(context.clock, timeout));
    if (!resources) {
        log::info("cannot determine free memory: {}", resources.error().message);
        return {};
    }
    if (definition.memory_kib > resources->free_memory_kib) {
        return fail(ErrorKind::conflict,
                    fmt::format("the guest needs {} MiB of memory, this node has {} MiB free",
                                definition.memory_kib / 1024, resources->free_memory_kib / 1024));
    }
    return {};
}

Status wait_for_disks(const Context& context, const Definition& definition) {
    const Deadline limit = waiting_limit(context);
    const Deadline deadline = limit.within(context.clock, context.settings.storage_wait);
    const Milliseconds per_disk =
        std::min(disk_timeout, context.request.deadline.left(context.clock) / 4);
    Status answered;
    bool told = false;
    Deadline next_query = Deadline::after(context.clock, storage_host_interval);
    const Deadline patience = next_query;
    std::optional<Precedence> cluster;
    poll_until(context.clock, deadline, poll_interval, [&] {
        // Each disk has its own time, and the last look has as much of it as the first.
        const Deadline round =
            std::max(limit, Deadline::after(context.clock, per_disk),
                     [](const Deadline& a, const Deadline& b) { return a.at() < b.at(); });
        answered = probe_disks(context, definition, round, per_disk, true);
        if (!answered && !told) {
            told = true;
            log::notice("waiting for storage: {}", answered.error().message);
            if (!context.program.empty() && context.request.is_from_pacemaker()) {
                cluster.emplace(context);
            }
        }
        if (!answered && cluster && patience.passed(context.clock)) {
            if (const std::string work = cluster->held_up_by_start(); !work.empty()) {
                answered = fail(answered.error().in("Pacemaker has to " + printable(work, 48)));
                return true;
            }
        }
        if (!answered && next_query.passed(context.clock)) {
            if (storage_host_is_lost(context, definition, deadline)) {
                answered = fail(answered.error().in("its host has left the cluster"));
                return true;
            }
            next_query = Deadline::after(context.clock, storage_host_interval);
        }
        return answered.has_value();
    });
    if (!answered) {
        return fail(ErrorKind::unreachable,
                    fmt::format("storage is unavailable: {}", answered.error().message));
    }
    return {};
}

ocf::Outcome verify_started(const Context& context, const Definition& definition) {
    Judgement judgement;
    bool resumed = false;
    const bool up = poll_until(context.clock, context.request.deadline, poll_interval, [&] {
        const Observation seen = observe(context, definition.identity, context.request.deadline);
        judgement = judge(seen);
        if (judgement.resumable) {
            judgement =
                resume_if_disks_answer(context, definition, judgement, context.request.deadline);
        } else if (judgement.verdict == Verdict::degraded && !resumed &&
                   seen.domain.state == hypervisor::DomainState::paused &&
                   seen.domain.pause != hypervisor::PauseReason::saving) {
            resumed = context.hypervisor.resume(definition.identity, context.request.deadline)
                          .has_value();
        }
        return judgement.verdict == Verdict::healthy || judgement.verdict == Verdict::failed ||
               judgement.verdict == Verdict::stopped;
    });
    if (up && judgement.verdict == Verdict::healthy) {
        return ocf::Outcome::ok();
    }
    return ocf::Outcome::of(
        ocf::ExitCode::error,
        judgement.verdict == Verdict::stopped
            ? fmt::format("the guest stopped right after starting {}", judgement.reason)
            : judgement.reason);
}

ocf::Outcome start_stopped(const Context& context, const Definition& definition) {
    Status ready;
    poll_until(context.clock, waiting_limit(context).within(context.clock, host_timeout),
               poll_interval, [&] {
                   ready = check_host(context, definition, context.request.deadline);
                   return ready.has_value();
               });
    if (!ready) {
        return ocf::Outcome::of(ready.error());
    }
    if (is_given_up(context, definition, context.request.deadline)) {
        return ocf::Outcome::of(
            ocf::ExitCode::error,
            "storage is reachable only from other hosts: the guest must start elsewhere");
    }
    if (auto waited = wait_for_disks(context, definition); !waited) {
        return ocf::Outcome::of(waited.error());
    }
    if (auto newest = check_newest_data(context, definition); !newest) {
        return ocf::Outcome::of(ocf::ExitCode::error, newest.error().message);
    }
    if (context.settings.start_resources) {
        if (auto active = start_networks_and_pools(context, definition, context.request.deadline);
            !active) {
            return ocf::Outcome::of(ocf::ExitCode::error, active.error().message);
        }
    }
    if (auto attached = attach_volumes(context, definition, waiting_limit(context)); !attached) {
        return ocf::Outcome::of(attached.error());
    }
    warn_of_balloon(definition);
    remove_transient_overlays(definition);
    // Noted before it runs: whatever happens to this process, a stop will know what to look for.
    context.note.write(definition.identity);
    context.health.forget();
    // It comes with a mark: until that is taken away, a monitor may find it left behind.
    const auto held = hold_migration(context);
    if (!held) {
        log::warning("the migration marker may remain until the next migration: {}",
                     held.error().message);
    }
    const NewestData newest = still_used(known_newest_data(context), definition.disks);
    const bool outdated = parse_newest_data(context.request.meta(newest_data_attribute)) != newest;
    context.newest.set_untold(outdated); // whoever ends this action: a monitor tells it then
    if (auto launched = launch_when_free(context, definition); !launched) {
        return ocf::Outcome::of(launched.error());
    }
    note_and_mark(context, definition.identity,
                  context.request.deadline.within(context.clock, timeout));
    context.newest.settle(definition.disks);
    context.newest.write(newest);
    if (outdated) {
        tell_cluster(context, newest); // of the rest nothing is left: merged, or given up
    }
    const ocf::Outcome up = verify_started(context, definition);
    return up.code == ocf::ExitCode::success ? finish_start(context, definition) : up;
}

} // namespace

ocf::Outcome VmAgent::start() {
    const auto definition = read_definition(context_.settings.config);
    if (!definition) {
        return file_outcome(definition.error());
    }
    if (auto alone =
            settle_handover_before_start(context_, definition->identity, waiting_limit(context_));
        !alone) {
        return ocf::Outcome::of(alone.error());
    }
    // A daemon that is just starting too is worth waiting for: without it nothing starts.
    const Observation seen =
        observe_settled(context_, definition->identity, waiting_limit(context_), true);
    const Judgement judgement = judge(seen);
    if (!seen.copied_from.empty()) {
        return ocf::Outcome::of(ocf::ExitCode::error, judgement.reason);
    }
    const auto other =
        other_self(context_, definition->identity, &*definition, seen, context_.request.deadline);
    if (!other || *other) {
        return ocf::Outcome::of(ocf::ExitCode::error,
                                other ? runs_as(**other).message : other.error().message);
    }
    if (is_active(seen)) {
        if (const auto grants = grant_verdict(context_, definition->identity);
            grants.standing == grant::Standing::revoked) {
            return ocf::Outcome::of(ocf::ExitCode::error, grants.reason);
        }
    }
    switch (judgement.verdict) {
    case Verdict::healthy:
        if (context_.migration.exists()) {
            remember(context_, seen, context_.request.deadline); // libvirt may still be at it
        } else {
            note_and_mark(context_, definition->identity, context_.request.deadline);
        }
        return finish_start(context_, *definition);
    case Verdict::stopped:
        if (seen.daemon == Answer::silent) {
            return ocf::Outcome::of(ocf::ExitCode::error, seen.daemon_error);
        }
        return start_stopped(context_, *definition);
    case Verdict::degraded:
        if (seen.domain.state == hypervisor::DomainState::paused) {
            ocf::Outcome up = verify_started(context_, *definition);
            if (up.code == ocf::ExitCode::success) {
                set_stale_state_aside(context_, definition->identity);
            }
            return up;
        }
        return ocf::Outcome::of(ocf::ExitCode::error, judgement.reason);
    case Verdict::settling:
    case Verdict::failed:
    case Verdict::unknown:
        return ocf::Outcome::of(ocf::ExitCode::error, judgement.reason);
    }
    return ocf::Outcome::of(ocf::ExitCode::error, judgement.reason);
}

} // namespace twinsite::vm
