#include "agents/vm/judge.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

namespace twinsite::vm {

namespace {

using hypervisor::DomainState;
using hypervisor::DomainView;
using hypervisor::Job;
using hypervisor::Memory;
using hypervisor::PauseReason;

constexpr const char* post_copy_broke =
    "post-copy migration failed: the guest's memory is split between two hosts";

Judgement judge_paused(const DomainView& domain) {
    if (domain.unconfirmed) {
        return {Verdict::failed,
                "paused after an incoming live migration that was never confirmed"};
    }
    if (domain.unstarted) {
        return {Verdict::failed, "created by an aborted start; the guest never ran"};
    }
    switch (domain.pause) {
    case PauseReason::io_error:
        return {Verdict::degraded, "paused by an I/O error, waiting for storage", true};
    case PauseReason::user:
        return {Verdict::degraded,
                fmt::format("paused by an administrator; run \"virsh resume {}\" to continue",
                            domain.identity.name)};
    case PauseReason::migration:
    case PauseReason::post_copy:
        if (domain.job == Job::migration_in || domain.job == Job::silent) {
            return {Verdict::settling, "a live migration to this node has not finished"};
        }
        if (domain.job == Job::migration_out) {
            return {Verdict::settling, "a live migration to another node has not finished"};
        }
        return {Verdict::settling, "paused by an abandoned live migration"};
    case PauseReason::saving:
        if (domain.job == Job::saving) {
            return {Verdict::degraded, "paused for a save, dump or snapshot"};
        }
        [[fallthrough]];
    case PauseReason::starting:
        return {Verdict::settling,
                fmt::format("paused for {}", hypervisor::to_string(domain.pause))};
    case PauseReason::post_copy_failed:
        return {Verdict::failed, post_copy_broke};
    case PauseReason::guest_panicked:
        return {Verdict::failed, "the guest's kernel panicked"};
    case PauseReason::watchdog:
        return {Verdict::failed, "paused by the guest's watchdog"};
    case PauseReason::none:
    case PauseReason::other:
        return {Verdict::degraded,
                fmt::format("paused for {}", hypervisor::to_string(domain.pause))};
    }
    return {Verdict::unknown, "paused for an unknown reason"};
}

Judgement judge_not_active(const Observation& seen, const std::string& how) {
    if (seen.process == Answer::present) {
        return {Verdict::failed,
                fmt::format(
                    "libvirt does not list the domain as active, but its process {} still exists",
                    seen.guest_process.pid)};
    }
    if (seen.process == Answer::silent && !seen.process_error.empty()) {
        return {
            Verdict::unknown,
            fmt::format(
                "libvirt does not list the domain as active, and its process cannot be checked: {}",
                seen.process_error)};
    }
    return {Verdict::stopped, how};
}

Judgement judge_memory(const DomainView& domain) {
    switch (domain.memory) {
    case Memory::here:
        return {Verdict::healthy, {}};
    case Memory::arriving:
        return {Verdict::degraded,
                "part of the guest's memory is still on the source host (post-copy)"};
    case Memory::lost:
        return {Verdict::failed, post_copy_broke};
    }
    return {};
}

Judgement judge_domain(const Observation& seen) {
    const DomainView& domain = seen.domain;
    switch (domain.state) {
    case DomainState::running:
        if (seen.process == Answer::present && seen.guest_process.stopped()) {
            return {Verdict::failed, fmt::format("guest process {} was stopped by a signal",
                                                 seen.guest_process.pid)};
        }
        return judge_memory(domain);
    case DomainState::paused:
        return judge_paused(domain);
    case DomainState::shutting_down:
        return {Verdict::settling, "the guest is shutting down"};
    case DomainState::shut_off:
        return judge_not_active(seen, domain.detail);
    case DomainState::crashed:
        return {Verdict::failed, "the guest crashed, and libvirt preserved its state"};
    case DomainState::suspended:
        return {Verdict::degraded, "the guest suspended itself"};
    case DomainState::unknown:
        return {Verdict::unknown, "libvirt reports an unrecognized domain state"};
    }
    return {};
}

Judgement judge_process(const Observation& seen) {
    switch (seen.process) {
    case Answer::present:
        if (seen.guest_process.stopped()) {
            return {Verdict::failed, fmt::format("guest process {} was stopped by a signal, and {}",
                                                 seen.guest_process.pid, seen.daemon_error)};
        }
        return {Verdict::degraded, fmt::format("guest process {} is running, but {}",
                                               seen.guest_process.pid, seen.daemon_error)};
    case Answer::absent:
        return {Verdict::stopped, {}};
    case Answer::silent:
        return {Verdict::unknown,
                fmt::format("the domain state is unknown: {}", seen.daemon_error)};
    }
    return {};
}

Judgement judge_xen_domain(const Observation& seen) {
    const hypervisor::GuestProcess& guest = seen.guest_process;
    const bool managed = seen.daemon == Answer::present && seen.domain.active();
    if (managed && (seen.domain.state != DomainState::running || guest.state == 'R')) {
        return judge_domain(seen);
    }
    const std::string name = fmt::format("Xen domain {}", guest.xen_id);
    if (guest.state != 'R' && !guest.stopped()) {
        return {Verdict::settling, name + " has shut down or crashed, but still exists"};
    }
    if (managed) {
        return {
            Verdict::degraded,
            fmt::format("paused outside libvirt; run \"xl unpause {}\" to continue", guest.xen_id)};
    }
    if (seen.daemon == Answer::silent) {
        return {Verdict::degraded,
                fmt::format("{} is {}, but {}", name, guest.stopped() ? "paused" : "running",
                            seen.daemon_error)};
    }
    // libvirt may have completed a reboot between the two queries.
    return {seen.daemon == Answer::present ? Verdict::settling : Verdict::failed,
            "libvirt does not list the guest as active, but it exists as " + name};
}

} // namespace

Judgement judge(const Observation& seen) {
    if (seen.process == Answer::present && seen.guest_process.is_xen_domain()) {
        return judge_xen_domain(seen);
    }
    switch (seen.daemon) {
    case Answer::present:
        return judge_domain(seen);
    case Answer::absent:
        return judge_not_active(seen,
                                seen.copied_from.empty()
                                    ? std::string()
                                    : fmt::format("config has the UUID of domain {}, which belongs "
                                                  "to another resource: use a unique UUID",
                                                  printable(seen.copied_from, 32)));
    case Answer::silent:
        return judge_process(seen);
    }
    return {};
}

bool is_active(const Observation& seen) {
    return (seen.daemon == Answer::present && seen.domain.active()) ||
           seen.process == Answer::present;
}

bool is_gone(const Observation& seen) {
    return judge(seen).verdict == Verdict::stopped;
}

ocf::Outcome outcome_of(const Judgement& judgement) {
    using ocf::ExitCode;
    switch (judgement.verdict) {
    case Verdict::healthy:
        return ocf::Outcome::ok();
    case Verdict::degraded:
        return ocf::Outcome::of(ExitCode::degraded, judgement.reason);
    case Verdict::stopped:
        return ocf::Outcome::of(ExitCode::not_running, judgement.reason);
    case Verdict::settling:
    case Verdict::failed:
    case Verdict::unknown:
        return ocf::Outcome::of(ExitCode::error, judgement.reason);
    }
    return ocf::Outcome::of(ExitCode::error);
}

} // namespace twinsite::vm
