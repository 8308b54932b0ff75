// The plans of "twinsite backup": one backup, a raw stream, pruning, or the schedule.
#include "lib/operations/disks/backup_job.hpp"
#include "lib/operations/disks/image_files.hpp"
#include "lib/operations/disks/storage.hpp"

#include <twinsite/site/backup_schedule.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

/// A backup from further in the future does not postpone the next one.
constexpr std::int64_t backup_clock_skew_s = 600;

Status stream_backup(Environment& env, const BackupRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    const Subject subject = TRY(find_subject(topology, request.subject));
    Storage storage(env, topology);
    const Snapshots taken = TRY(storage.take(subject, backup::temporary, request.freeze));
    const backup::Image disk = TRY(storage.images(subject, taken)).front();
    const auto read = [&, began = env.clock.now()](std::int64_t block) {
        limit_rate(env.clock, began, block * backup::block_size, request.bandwidth_mib);
        return disk.read(block);
    };
    TRY(export_image(env, {.name = disk.name, .bytes = disk.bytes, .read = read}, "-"));
    return storage.discard();
}

Result<Plan> plan_pruning(Environment& env, const site::Topology& topology,
                          const BackupRequest& request) {
    const BackupLocation location = TRY(BackupLocation::parse(request.to));
    const std::string key = TRY(subject_key(topology, request.subject));
    const auto prune = [&env, location, key, keep = request.keep,
                        name = topology.cluster]() -> Status {
        Session session = TRY(location.open(env));
        backup::Store store(session, location.directory_of(key));
        const auto before = TRY(store.numbers());
        TRY(store.open_for(name));
        TRY(store.prune(static_cast<std::size_t>(keep)));
        const auto after = TRY(store.numbers());
        env.reporter.note(fmt::format("Kept {} of {} backups.", after.size(), before.size()));
        return {};
    };
    return Plan{{{.name = "prune " + location.directory_of(key),
                  .effect = Effect::destructive,
                  .run = prune}}};
}

Step backup_step(Environment& env, const BackupRequest& request) {
    Step step{.name = fmt::format("back up {} to {}", request.subject, request.to),
              .run = [&env, request]() -> Status {
                  Status made =
                      request.to == "-" ? stream_backup(env, request) : make_backup(env, request);
                  if (made || !request.scheduled) {
                      return made;
                  }
                  // The other VMs are still backed up.
                  env.reporter.warning(
                      fmt::format("error: {}: {}", request.subject, made.error().message));
                  env.findings_remain = true;
                  return {};
              }};
    if (request.keep > 0) {
        step.name += fmt::format(" and delete all but the newest {}", request.keep);
        step.effect = Effect::destructive;
    }
    return step;
}

/// The destination says what is due, so any node can take over. The oldest backups come first.
Result<Plan> plan_due_backups(Environment& env, const site::Topology& topology, const Live& live,
                              BackupRequest request) {
    const BackupLocation location = TRY(BackupLocation::parse(request.to));
    Session session = TRY(location.open(env));
    const std::int64_t now = env.unix_time_ms() / 1000;
    const std::int64_t due =
        site::last_due_time(topology.backup, now, fmt::localtime(now).tm_gmtoff);
    auto recorded = site::last_backups(live.cib);
    std::multimap<std::int64_t, std::string> by_age;
    for (const site::Vm& vm : topology.vms) {
        if (site::is_scheduled(topology, vm)) { // the backup itself reports an unreadable directory
            backup::Store store(session, location.directory_of("vm:" + vm.name));
            by_age.emplace(store.newest_time(topology.cluster).value_or(0), vm.name);
        }
    }
    Plan steps;
    for (const auto& [time, vm] : by_age) {
        if (time < due || time > now + backup_clock_skew_s) {
            request.subject = "vm:" + vm;
            steps.add(backup_step(env, request));
        } else if (recorded[vm] < time && site::may_record_backup(topology, live.state)) {
            steps.add(
                {.name = "record the last backup of " + vm,
                 .run = [&env, name = vm, at = time] { return record_backup(env, name, at); }});
        }
    }
    steps.summary = steps.steps.empty() ? "No backup is due." : "";
    return steps;
}

Result<Plan> plan_schedule(Environment& env, const site::Topology& topology,
                           BackupRequest request) {
    if (topology.backup.to.empty()) {
        return Plan{.summary = "The topology has no backup schedule."};
    }
    const Live live = TRY(read_cluster(env));
    const std::string node = site::backup_node(topology, live.state);
    if (node.empty()) {
        return fail(ErrorKind::conflict, "no backup node is online and has quorum");
    }
    if (node != env.node) {
        return Plan{.summary = fmt::format("Scheduled backups run on {}.", node)};
    }
    request.to = topology.backup.to;
    request.keep = topology.backup.keep;
    request.bandwidth_mib = topology.backup.bandwidth_mib;
    return plan_due_backups(env, topology, live, request);
}

} // namespace

/// A backup locks its directory, and its subject on the storage nodes.
Result<Locks> locks(Environment& /*env*/, const BackupRequest& /*request*/) {
    return Locks{Locks::Mode::none};
}

Result<Plan> plan(Environment& env, const BackupRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    if (request.scheduled) {
        return plan_schedule(env, topology, request);
    }
    if (request.prune_only) {
        return plan_pruning(env, topology, request);
    }
    const Subject subject = TRY(find_subject(topology, request.subject));
    TRY(BackupLocation::parse(request.to).map([](const BackupLocation&) {}));
    if (request.to == "-" && subject.disks.size() != 1) {
        return bad_request(fmt::format("--to - writes a single disk, but {} has {}",
                                       request.subject, subject.disks.size()));
    }
    return Plan{{backup_step(env, request)}};
}

} // namespace twinsite::operations
