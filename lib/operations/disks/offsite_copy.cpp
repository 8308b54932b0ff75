#include "lib/operations/disks/offsite_copy.hpp"

#include "lib/operations/disks/backup_job.hpp"
#include "lib/operations/disks/scheduled_results.hpp"
#include "lib/operations/disks/store_ownership.hpp"

#include <twinsite/operations/live.hpp>
#include <twinsite/site/backup_schedule.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

constexpr std::chrono::minutes repository_timeout{5};

Session::Words restic(const site::Topology& topology, Session::Words more) {
    const site::OffsiteCopy& copy = topology.backup.offsite;
    more.insert(more.begin(), {"restic", "--quiet", "--repository-file", copy.repository_file,
                               "--password-file", copy.password_file});
    if (!copy.credentials_file.empty()) {
        more.insert(more.begin(), {"env", "AWS_SHARED_CREDENTIALS_FILE=" + copy.credentials_file});
    }
    return more;
}

/// restic finds and groups a directory's snapshots by host, and any node may make the next one.
Session::Words restic_for_cluster(const site::Topology& topology, const char* verb) {
    return restic(topology, {verb, "--host", topology.cluster, "--tag", "twinsite"});
}

Status copy_vm_offsite(Environment& env, const site::Topology& topology, const Live& live,
                       const std::string& vm, const Deadline& deadline) {
    const BackupLocation location = TRY(BackupLocation::parse(topology.backup.to));
    Session session = TRY(location.open(env));
    const std::string key = "vm:" + vm;
    backup::Store store(session, location.directory_of(key));
    const Destination destination(env, topology, location, session, &live);
    // An empty or foreign directory must not displace good snapshots.
    if (destination.newest_own_time(store, key, "") == 0) {
        return fail(ErrorKind::conflict, store.directory() + " has no backup of this cluster");
    }
    TRY(store.open_to_read());
    const std::int64_t time = TRY(store.newest_time(topology.cluster));
    Session::Words argv = restic_for_cluster(topology, "backup");
    argv.insert(argv.end(), {"--ignore-inode", "--", store.directory()});
    env.reporter.activity(session.name(), fmt::format("copy {} off-site", store.directory()));
    TRY(session.execute(argv, {}, deadline.left(env.clock)));
    return record_time(env, site::offsite_fact(vm), time);
}

Status forget_offsite(Environment& env, const site::Topology& topology, Session& session,
                      const Deadline& deadline) {
    const site::BackupSchedule& schedule = topology.backup;
    Session::Words argv = restic_for_cluster(topology, "forget");
    argv.insert(argv.end(), {"--prune", fmt::format("--keep-last={}", schedule.keep),
                             fmt::format("--keep-daily={}", schedule.keep_daily),
                             fmt::format("--keep-weekly={}", schedule.keep_weekly),
                             fmt::format("--keep-monthly={}", schedule.keep_monthly)});
    // This removes only the locks of processes that have died.
    TRY(session.execute(restic(topology, {"unlock"}), {}, repository_timeout));
    return session.execute(argv, {}, deadline.left(env.clock));
}

} // namespace

std::vector<std::string> vms_to_copy_offsite(const site::Topology& topology, const site::Xml& cib) {
    const site::Values facts = site::backup_facts(cib);
    auto backups = site::last_backups(cib);
    const auto copied = [&](const std::string& vm) {
        return site::time_in(facts, site::offsite_fact(vm));
    };
    std::vector<std::string> vms;
    for (const site::Vm& vm : topology.vms) {
        if (site::is_copied_offsite(topology, vm) && copied(vm.name) < backups[vm.name]) {
            vms.push_back(vm.name);
        }
    }
    std::ranges::stable_sort(vms, {}, copied);
    return vms;
}

Status copy_offsite(Environment& env, const site::Topology& topology, const Deadline& deadline) {
    const Live live = TRY(read_cluster(env));
    const BackupLocation location = TRY(BackupLocation::parse(topology.backup.to));
    Session session = TRY(location.open(env));
    TRY(session.execute(restic(topology, {"cat", "config"}), {}, repository_timeout)
            .map_error([](Error error) {
                error.message += "; check that restic is installed, and that the repository is "
                                 "reachable and has been created with \"restic init\"";
                return error;
            }));
    Status first;
    for (const std::string& vm : vms_to_copy_offsite(topology, live.cib)) {
        const Status copied = deadline.passed(env.clock)
                                  ? fail(ErrorKind::timeout, "the next backup is due")
                                  : copy_vm_offsite(env, topology, live, vm, deadline);
        if (first && !copied) {
            first = fail(copied.error().in(vm));
        }
    }
    return first && !topology.backup.offsite.append_only
               ? forget_offsite(env, topology, session, deadline)
               : first;
}

} // namespace twinsite::operations
