#include "agents/vm/checks.hpp"
#include "agents/vm/context.hpp"
#include "agents/vm/grants.hpp"
#include "agents/vm/handover.hpp"
#include "agents/vm/host_disks.hpp"
#include "agents/vm/identification.hpp"
#include "agents/vm/saving.hpp"
#include "agents/vm/stop_ladder.hpp"
#include "agents/vm/storage_watch.hpp"
#include "agents/vm/vm_agent.hpp"

#include <twinsite/log/log.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::vm {

namespace {

constexpr Milliseconds poll_interval{250};
/// A guest that is ended by force is mostly gone at once.
constexpr Milliseconds first_look_after_force{20};
constexpr Milliseconds call_timeout{5000};

std::string what_holds(const Observation& seen) {
    if (seen.guest_process.is_xen_domain()) {
        return fmt::format("Xen domain {} cannot be destroyed", seen.guest_process.xen_id);
    }
    if (seen.process == Answer::present) {
        return fmt::format("guest process {} is in state {} and cannot be killed",
                           seen.guest_process.pid, seen.guest_process.state);
    }
    if (!seen.process_error.empty() && !is_active(seen)) {
        return fmt::format("cannot verify that the guest process has exited: {}",
                           seen.process_error);
    }
    if (seen.daemon == Answer::silent) {
        return fmt::format("cannot verify that the guest has stopped: {}", seen.daemon_error);
    }
    return fmt::format("libvirt failed to stop the domain: it is {}",
                       hypervisor::to_string(seen.domain.state));
}

/// False when libvirt can run nothing by the parameter hypervisor.
bool has_driver(const Context& context) {
    if (!names_driver(context.settings.hypervisor)) {
        return false;
    }
    const auto any = context.processes.any(context.request.resource());
    if (any || any.error().kind != ErrorKind::not_installed) {
        return true; // its guests are processes, and these are looked for whatever libvirt says
    }
    const auto asked = context.hypervisor.find_marked(context.request.resource(),
                                                      soon(context, context.request.deadline));
    return asked || asked.error().kind != ErrorKind::not_installed;
}

/// Whether the request was delivered.
bool ask(const Context& context, const DomainIdentity& identity, hypervisor::ShutdownMode mode,
         StopProgress& progress, const Deadline& deadline) {
    const auto asked =
        mode == hypervisor::ShutdownMode::automatic && context.processes.ask_to_shut_down(identity)
            ? Status()
            : context.hypervisor.request_shutdown(identity, mode, deadline);
    progress.asked |= asked.has_value();
    log::info("domain {} {} to shut down by {}{}", identity.name,
              asked ? "was asked" : "could not be asked", hypervisor::to_string(mode),
              asked ? "" : ": " + asked.error().message);
    return asked.has_value();
}

bool is_forced(StopStep step) {
    return step == StopStep::destroy_gently || step == StopStep::destroy_firmly ||
           step == StopStep::terminate_process || step == StopStep::kill_process;
}

/// One of the harder ways.
Status force(const Context& context, StopStep step, const DomainIdentity& identity,
             const Deadline& deadline) {
    const auto told = [&](const Status& status, const char* what) {
        log::notice("{} of domain {}{}", what, identity.name,
                    status ? "" : ": " + status.error().message);
        return status;
    };
    using hypervisor::DestroyMode;
    using hypervisor::KillMode;
    switch (step) {
    case StopStep::destroy_gently:
        return told(context.hypervisor.destroy(identity, DestroyMode::gently, deadline), "destroy");
    case StopStep::destroy_firmly:
        return told(context.hypervisor.destroy(identity, DestroyMode::firmly, deadline),
                    "forced destroy");
    case StopStep::terminate_process:
        return told(context.processes.signal(identity, KillMode::terminate), "SIGTERM");
    default:
        return told(context.processes.signal(identity, KillMode::kill),
                    context.settings.hypervisor.starts_with("xen") ? "xl destroy" : "SIGKILL");
    }
}

void take_by_force(const Context& context, StopStep step, const DomainIdentity& identity,
                   const StopSchedule& schedule, StopProgress& progress, const Deadline& end) {
    const bool first = !progress.destroying_since;
    progress.destroying_since = progress.destroying_since.value_or(progress.elapsed);
    progress.killed |= step == StopStep::kill_process;
    // Never the last of the time: the next way must have its turn.
    const Deadline rung =
        end.within(context.clock, std::min(std::max(schedule.reserve / 3, call_timeout),
                                           end.left(context.clock) / 2));
    const Status forced = force(context, step, identity, rung);
    const bool refused = !forced && forced.error().kind != ErrorKind::timeout &&
                         forced.error().kind != ErrorKind::unreachable;
    progress.ways_refused += refused ? 1 : 0;
    context.clock.pause(first ? first_look_after_force : poll_interval);
}

void take(const Context& context, StopStep step, const DomainIdentity& identity,
          const Definition* definition, const StopSchedule& schedule, StopProgress& progress,
          const Deadline& end) {
    hypervisor::Hypervisor& hypervisor = context.hypervisor;
    const Deadline soon = end.within(context.clock, call_timeout);
    switch (step) {
    case StopStep::done:
    case StopStep::give_up:
        return;
    case StopStep::wait:
        break;
    case StopStep::abort_job:
        progress.job_aborted = true;
        if (hypervisor.abort_job(identity, soon)) {
            log::notice("domain {}: aborted the active libvirt job in order to stop it",
                        identity.name);
        }
        return;
    case StopStep::resume:
        progress.resumed = true;
        if (definition == nullptr || probe_disks(context, *definition, soon, call_timeout)) {
            static_cast<void>(hypervisor.resume(identity, soon));
        }
        break;
    case StopStep::wake_up:
        progress.woken = true;
        static_cast<void>(hypervisor.wake_up(identity, soon));
        break;
    case StopStep::ask:
        if (!ask(context, identity, schedule.modes[progress.modes_tried++], progress, soon)) {
            return;
        }
        break;
    case StopStep::ask_automatically:
        progress.asked_automatically = true;
        if (!ask(context, identity, hypervisor::ShutdownMode::automatic, progress, soon)) {
            return;
        }
        break;
    case StopStep::destroy_gently:
    case StopStep::destroy_firmly:
    case StopStep::terminate_process:
    case StopStep::kill_process:
        take_by_force(context, step, identity, schedule, progress, end);
        return;
    }
    context.clock.pause(poll_interval);
}

/// The ladder alone.
ocf::Outcome end_domain(const Context& context, const DomainIdentity& identity,
                        const Definition* definition, const Deadline& deadline,
                        bool locked_out = false) {
    const TimePoint began = context.clock.now();
    const StopSchedule schedule =
        schedule_stop({.modes = context.settings.shutdown_modes,
                       .force = context.settings.force_stop,
                       .kill = locked_out || (definition != nullptr &&
                                              is_given_up(context, *definition, deadline)),
                       .reserve = context.settings.shutdown_reserve,
                       .timeout = context.settings.shutdown_timeout},
                      deadline.left(context.clock));
    StopProgress progress;
    std::optional<DiskOutage> outage;
    DiskRelease disks(context, identity, definition);
    for (;;) {
        const Observation seen = observe(context, identity, deadline);
        disks.take(seen);
        progress.elapsed = std::chrono::duration_cast<Milliseconds>(context.clock.now() - began);
        const StopStep step = next_stop_step(schedule, progress, seen);
        if (step == StopStep::done) {
            if (auto released = disks.finish(progress.asked && !progress.destroying_since);
                !released) {
                return ocf::Outcome::of(ocf::ExitCode::error, released.error().message);
            }
            context.note.remove();
            context.migration.remove();
            context.health.forget();
            return ocf::Outcome::ok();
        }
        if (step == StopStep::give_up) {
            return ocf::Outcome::of(ocf::ExitCode::error, what_holds(seen));
        }
        if (step == StopStep::wait && definition != nullptr && !progress.disks_gone) {
            progress.disks_gone =
                (outage ? *outage : outage.emplace(context, *definition, seen)).look();
            if (progress.disks_gone) {
                log::warning("domain {} cannot shut down: {}", identity.name,
                             DiskOutage::sentence());
            }
        }
        if (is_forced(step)) {
            disks.unblock(progress.killed);
        }
        take(context, step, identity, definition, schedule, progress,
             Deadline(began + schedule.end));
    }
}

/// Stop the domain, for good or by saving it.
ocf::Outcome stop_domain(const Context& context, const DomainIdentity& identity,
                         const Definition* definition) {
    if (!copied_from(context, identity).empty()) {
        return end_domain(context, identity, nullptr,
                          context.request.deadline); // nothing of that one is ours
    }
    if (const auto grants = grant_verdict(context, identity);
        grants.standing == grant::Standing::revoked) {
        // It cannot shut down, and its memory and configuration are older than its disks.
        log::warning("{}", grants.reason);
        return end_domain(context, identity, definition, context.request.deadline, true);
    }
    std::string left_behind;
    if (definition != nullptr) {
        // Against the file as it was: other nodes may keep that.
        const auto drift = look_at_disks(context, *definition, context.request.deadline);
        left_behind = drift.empty() ? std::string() : sentence(drift.front(), identity.name);
    }
    if (context.settings.save_config && definition != nullptr &&
        save_configuration(context, identity)) {
        left_behind.clear();
    }
    if (!context.settings.state_folder.empty()) {
        if (save_state(context, identity)) {
            log::notice("domain {} was saved", identity.name);
        } else if (is_active(observe(context, identity, context.request.deadline))) {
            set_stale_state_aside(context, identity);
        }
    }
    ocf::Outcome end = end_domain(context, identity, definition, context.request.deadline);
    if (end.code == ocf::ExitCode::success) {
        end.reason = left_behind;
    }
    return end;
}

/// Nothing to do is a success.
ocf::Outcome end_self(const Context& context, const Result<std::optional<DomainIdentity>>& other,
                      const Deadline& deadline) {
    if (!other) {
        return ocf::Outcome::of(ocf::ExitCode::error, other.error().message);
    }
    if (!*other) {
        return ocf::Outcome::ok();
    }
    log::notice("{}", runs_as(**other).message);
    return end_domain(context, **other, nullptr, deadline);
}

/// Stop the guest, also under another identity than its file's.
ocf::Outcome stop_every_self(const Context& context, const DomainIdentity& identity,
                             const Definition* definition) {
    const auto noted = context.note.read();
    const auto former = former_self(context, identity, context.request.deadline);
    const bool both =
        former && *former && is_active(observe(context, identity, context.request.deadline));
    const Milliseconds left = context.request.deadline.left(context.clock);
    ocf::Outcome former_end = end_self(
        context, former, context.request.deadline.within(context.clock, both ? left / 2 : left));
    ocf::Outcome own_end = stop_domain(context, identity, definition);
    if (former_end.code != ocf::ExitCode::success) {
        context.note.write(*noted); // it is still the only one who knows
        return former_end;
    }
    if (own_end.code != ocf::ExitCode::success) {
        return own_end;
    }
    ocf::Outcome rest =
        end_self(context, namesake(context, identity, definition, context.request.deadline),
                 context.request.deadline);
    if (rest.code != ocf::ExitCode::success) {
        return rest;
    }
    settle_handover_after_stop(context, identity);
    return own_end;
}

} // namespace

ocf::Outcome VmAgent::stop() {
    if (!context_.note.read() && !has_driver(context_)) {
        log::warning("libvirt has no driver for {}, and the guest has not been started on this "
                     "host since boot: correct the parameter hypervisor",
                     context_.settings.hypervisor);
        return ocf::Outcome::ok();
    }
    const auto definition = read_definition(context_.settings.config);
    if (definition) {
        return stop_every_self(context_, definition->identity, &*definition);
    }
    log::warning("{}", definition.error().message);
    const auto identity = identity_without_definition(context_, context_.request.deadline);
    if (!identity) {
        return ocf::Outcome::of(ocf::ExitCode::error, identity.error().message);
    }
    // Without one, nothing here carries this resource's name, and nothing was started for it.
    return *identity ? stop_every_self(context_, **identity, nullptr) : ocf::Outcome::ok();
}

} // namespace twinsite::vm
