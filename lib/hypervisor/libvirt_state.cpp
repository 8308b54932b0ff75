#include "lib/hypervisor/libvirt_connection.hpp"
#include "lib/hypervisor/libvirt_implementation.hpp"
#include "lib/hypervisor/typed_parameters.hpp"

#include <twinsite/base/text.hpp>

#include <libvirt/virterror.h>

#include <algorithm>

namespace twinsite::hypervisor {

DomainState state_of(int state) {
    switch (state) {
    case VIR_DOMAIN_RUNNING:
    case VIR_DOMAIN_BLOCKED:
        return DomainState::running;
    case VIR_DOMAIN_PAUSED:
        return DomainState::paused;
    case VIR_DOMAIN_SHUTDOWN:
        return DomainState::shutting_down;
    case VIR_DOMAIN_SHUTOFF:
        return DomainState::shut_off;
    case VIR_DOMAIN_CRASHED:
        return DomainState::crashed;
    case VIR_DOMAIN_PMSUSPENDED:
        return DomainState::suspended;
    default:
        return DomainState::unknown;
    }
}

PauseReason pause_reason_of(int reason) {
    switch (reason) {
    case VIR_DOMAIN_PAUSED_USER:
        return PauseReason::user;
    case VIR_DOMAIN_PAUSED_IOERROR:
        return PauseReason::io_error;
    case VIR_DOMAIN_PAUSED_MIGRATION:
        return PauseReason::migration;
    case VIR_DOMAIN_PAUSED_POSTCOPY:
        return PauseReason::post_copy;
    case VIR_DOMAIN_PAUSED_POSTCOPY_FAILED:
        return PauseReason::post_copy_failed;
    case VIR_DOMAIN_PAUSED_STARTING_UP:
        return PauseReason::starting;
    case VIR_DOMAIN_PAUSED_SAVE:
    case VIR_DOMAIN_PAUSED_DUMP:
    case VIR_DOMAIN_PAUSED_SNAPSHOT:
    case VIR_DOMAIN_PAUSED_FROM_SNAPSHOT:
        return PauseReason::saving;
    case VIR_DOMAIN_PAUSED_CRASHED:
        return PauseReason::guest_panicked;
    case VIR_DOMAIN_PAUSED_WATCHDOG:
        return PauseReason::watchdog;
    default:
        return PauseReason::other;
    }
}

std::string shut_off_detail(int reason) {
    switch (reason) {
    case VIR_DOMAIN_SHUTOFF_SHUTDOWN:
        return "the guest shut itself down";
    case VIR_DOMAIN_SHUTOFF_DESTROYED:
        return "it was destroyed";
    case VIR_DOMAIN_SHUTOFF_CRASHED:
        return "it crashed";
    case VIR_DOMAIN_SHUTOFF_MIGRATED:
        return "it migrated away";
    case VIR_DOMAIN_SHUTOFF_SAVED:
        return "it was saved";
    case VIR_DOMAIN_SHUTOFF_FAILED:
        return "it failed to start";
    default:
        return "";
    }
}

std::uint64_t available_kib(std::string_view meminfo) {
    for (const std::string_view line : lines(meminfo)) {
        const auto words = split(line);
        if (words.size() > 1 && words[0] == "MemAvailable:") {
            return static_cast<std::uint64_t>(parse_integer(words[1], 0, INT64_MAX).value_or(0));
        }
    }
    return 0;
}

std::uint64_t reclaimable_kib(std::string_view arcstats) {
    std::int64_t size = 0;
    std::int64_t least = 0; // it does not shrink below
    for (const std::string_view line : lines(arcstats)) {
        const auto words = split(line); // NAME TYPE BYTES
        if (words.size() == 3 && (words[0] == "size" || words[0] == "c_min")) {
            (words[0] == "size" ? size : least) = parse_integer(words[2], 0, INT64_MAX).value_or(0);
        }
    }
    return static_cast<std::uint64_t>(std::max<std::int64_t>(size - least, 0)) / 1024;
}

Result<Job> job_of(virDomainPtr domain) {
    int type = VIR_DOMAIN_JOB_NONE;
    TypedParameters statistics;
    if (virDomainGetJobStats(domain, &type, statistics.out(), statistics.count(), 0) != 0) {
        // "migration statistics are available only on the source host" (qemu_driver.c,
        // qemuDomainGetJobStatsInternal): the receiving end of a migration refuses to tell.
        if (last_error_code() == VIR_ERR_OPERATION_INVALID) {
            return Job::migration_in;
        }
        return fail(last_error("domain job"));
    }
    if (type == VIR_DOMAIN_JOB_NONE) {
        return Job::none;
    }
    switch (statistics.integer(VIR_DOMAIN_JOB_OPERATION).value_or(-1)) {
    case VIR_DOMAIN_JOB_OPERATION_MIGRATION_IN:
        return Job::migration_in;
    case VIR_DOMAIN_JOB_OPERATION_MIGRATION_OUT:
        return Job::migration_out;
    case VIR_DOMAIN_JOB_OPERATION_SAVE:
    case VIR_DOMAIN_JOB_OPERATION_RESTORE:
    case VIR_DOMAIN_JOB_OPERATION_SNAPSHOT:
    case VIR_DOMAIN_JOB_OPERATION_DUMP:
        return Job::saving;
    case VIR_DOMAIN_JOB_OPERATION_BACKUP:
        return Job::backup;
    default:
        return Job::other;
    }
}

} // namespace twinsite::hypervisor
