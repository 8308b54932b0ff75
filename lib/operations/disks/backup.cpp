// The plans of "twinsite backup": one backup, a raw stream, pruning, or the schedule.
#include "lib/operations/alerts/delivery.hpp"
#include "lib/operations/disks/backup_job.hpp"
#include "lib/operations/disks/image_files.hpp"
#include "lib/operations/disks/storage.hpp"
#include "lib/operations/disks/store_ownership.hpp"
#include "lib/operations/vms/resource.hpp"

#include <twinsite/base/text.hpp>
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
    const auto prune = [&env, location, key, request, topology]() -> Status {
        Session session = TRY(location.open(env));
        backup::Store store(session, location.directory_of(key));
        const auto before = TRY(store.numbers());
        const auto live = read_cluster(env); // it may run on the backup host
        TRY(Destination(env, topology, location, session, live ? &*live : nullptr)
                .open(store, key, "", request.take_over));
        TRY(store.prune(static_cast<std::size_t>(request.keep)));
        const auto after = TRY(store.numbers());
        env.reporter.note(fmt::format("Kept {} of {} backups.", after.size(), before.size()));
        return {};
    };
    return Plan{{{.name = "prune " + location.directory_of(key),
                  .effect = Effect::destructive,
                  .run = prune}}};
}

/// Keeps the RESULT of VM's scheduled backup in the CIB, and sends one alert when it begins to
/// fail. VM is "" for the destination as a whole.
void note_scheduled_result(Environment& env, const std::string& vm, const Status& result) {
    const std::string name = site::backup_failure_fact(vm);
    bool failed_before = false;
    const Status noted = edit_cib(env, [&](site::Xml& cib) {
        failed_before = site::backup_facts(cib).contains(name);
        site::set_backup_fact(cib, name, result ? "" : printable(result.error().message, 600));
        return Status();
    });
    const Status sent =
        result || failed_before
            ? Status()
            : send_alert(env, fmt::format("The scheduled backup{}{} has failed: {}",
                                          vm.empty() ? "" : " of ", vm, result.error().message));
    for (const Status& each : {noted, sent}) {
        if (!each) {
            env.reporter.warning("warning: " + each.error().message);
        }
    }
}

Step backup_step(Environment& env, const BackupRequest& request) {
    Step step{.name = fmt::format("back up {} to {}", request.subject, request.to),
              .run = [&env, request]() -> Status {
                  Status made =
                      request.to == "-" ? stream_backup(env, request) : make_backup(env, request);
                  if (request.scheduled) {
                      note_scheduled_result(env, request.subject.substr(3), made);
                  }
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
    const Destination destination(env, topology, location, session, &live);
    TRY(request.take_over ? Status() : destination.check_present());
    const std::int64_t now = env.unix_time_ms() / 1000;
    const std::int64_t due =
        site::last_due_time(topology.backup, now, fmt::localtime(now).tm_gmtoff);
    auto recorded = site::last_backups(live.cib);
    std::multimap<std::int64_t, std::string> by_age;
    for (const site::Vm& vm : topology.vms) {
        if (site::is_scheduled(topology, vm)) { // the backup itself reports an unreadable directory
            const Subject subject{
                "vm:" + vm.name, {}, {{&vm, read_domain(vm).value_or(site::Xml())}}};
            backup::Store store(session, location.directory_of(subject.key));
            by_age.emplace(destination.newest_own_time(store, subject.key, uuid_of(subject)),
                           vm.name);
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
    // The causes may have been removed by a manual backup or a repair.
    const site::Values facts = site::backup_facts(live.cib);
    by_age.emplace(now, "");
    for (const auto& [time, vm] : by_age) {
        if (time >= due && facts.contains(site::backup_failure_fact(vm))) {
            steps.steps.insert(steps.steps.begin(), {.name = "forget the last failure",
                                                     .run =
                                                         [&env, name = vm] {
                                                             note_scheduled_result(env, name, {});
                                                             return Status();
                                                         },
                                                     .quiet = true});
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
    return plan_due_backups(env, topology, live, request).or_else([&env](const Error& error) {
        const auto report = [&env, error]() -> Status {
            note_scheduled_result(env, "", fail(error));
            env.findings_remain = true;
            return fail(error);
        };
        return Result<Plan>(Plan{{{.name = "report the failure", .run = report, .quiet = true}}});
    });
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
