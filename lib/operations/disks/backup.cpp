// The plans of "twinsite backup": one backup, a raw stream, pruning, or the schedule.
#include "lib/operations/disks/backup_job.hpp"
#include "lib/operations/disks/image_files.hpp"
#include "lib/operations/disks/offsite_copy.hpp"
#include "lib/operations/disks/scheduled_results.hpp"
#include "lib/operations/disks/storage.hpp"
#include "lib/operations/disks/store_ownership.hpp"
#include "lib/operations/disks/stored_backups.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/backup_schedule.hpp>

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

/// A backup from further in the future does not postpone the next one.
constexpr std::int64_t backup_clock_skew_s = 600;
/// An off-site copy gets this long even if the next backup is due earlier.
constexpr std::int64_t shortest_offsite_time_s = 1800;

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
        TRY(store.retain(request.retention()));
        const auto after = TRY(store.numbers());
        env.reporter.note(fmt::format("Kept {} of {} backups.", after.size(), before.size()));
        return {};
    };
    return Plan{{{.name = "prune " + location.directory_of(key),
                  .effect = Effect::destructive,
                  .run = prune}}};
}

/// VM is "" for the destination as a whole.
void note_backup_result(Environment& env, const std::string& vm, const Status& result) {
    note_scheduled_result(env, site::backup_failure_fact(vm),
                          vm.empty() ? "scheduled backup" : "scheduled backup of " + vm, result);
}

/// The schedule continues after a failure.
Status continue_after(Environment& env, const std::string& what, const Status& result) {
    if (!result) {
        env.reporter.warning(fmt::format("error: {}: {}", what, result.error().message));
        env.findings_remain = true;
    }
    return {};
}

/// What is due is decided when the backups are done. One test for each run of the timer lets
/// backups and copies go first.
Plan plan_safeguards(Environment& env, const site::Topology& topology, const Live& live,
                     const BackupRequest& request, std::int64_t due, bool after_backups) {
    const site::BackupSchedule& schedule = topology.backup;
    const site::Values facts = site::backup_facts(live.cib);
    const auto now = [&env] { return env.unix_time_ms() / 1000; };
    Plan steps;
    if (!site::may_record_backup(topology, live.state)) {
        return steps;
    }
    if (!schedule.offsite.repository_file.empty() &&
        (after_backups || facts.contains(site::offsite_failure_fact) ||
         !vms_to_copy_offsite(topology, live.cib).empty())) {
        const auto copy = [&env, topology, now, next = due + schedule.every_hours * 3600] {
            const std::chrono::seconds time(std::max(next - now(), shortest_offsite_time_s));
            const Status copied = copy_offsite(env, topology, env.deadline(time));
            note_scheduled_result(env, site::offsite_failure_fact, "off-site copy", copied);
            return continue_after(env, "off-site copy", copied);
        };
        steps.add({.name = "copy the new backups off-site with restic", .run = copy});
    }
    if (schedule.test.every_days > 0 &&
        (after_backups || !site::next_restore_test(topology, facts, now()).empty())) {
        const auto test = [&env, topology, now, mount = request.mount]() -> Status {
            const site::Values latest = site::backup_facts(TRY(read_cluster(env)).cib);
            const std::string vm = site::next_restore_test(topology, latest, now());
            return vm.empty()
                       ? Status()
                       : continue_after(env, "test restore of " + vm,
                                        run_scheduled_restore_test(env, topology, vm, mount));
        };
        steps.add({.node = env.node, .name = "run a test restore if one is due", .run = test});
    }
    return steps;
}

Step backup_step(Environment& env, const BackupRequest& request) {
    Step step{.name = fmt::format("back up {} to {}", request.subject, request.to),
              .run = [&env, request]() -> Status {
                  Status made =
                      request.to == "-" ? stream_backup(env, request) : make_backup(env, request);
                  if (!request.scheduled) {
                      return made;
                  }
                  note_backup_result(env, request.subject.substr(3), made);
                  return continue_after(env, request.subject, made);
              }};
    if (!request.retention().keeps_all()) {
        step.name += " and delete all but " + backup::describe(request.retention());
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
    steps.append(plan_safeguards(env, topology, live, request, due, !steps.steps.empty()));
    // The causes may have been removed by a manual backup or a repair.
    const site::Values facts = site::backup_facts(live.cib);
    by_age.emplace(now, "");
    for (const auto& [time, vm] : by_age) {
        if (time >= due && facts.contains(site::backup_failure_fact(vm))) {
            steps.steps.insert(steps.steps.begin(), {.name = "forget the last failure",
                                                     .run =
                                                         [&env, name = vm] {
                                                             note_backup_result(env, name, {});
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
    request.keep_daily = topology.backup.keep_daily;
    request.keep_weekly = topology.backup.keep_weekly;
    request.keep_monthly = topology.backup.keep_monthly;
    request.bandwidth_mib = topology.backup.bandwidth_mib;
    return plan_due_backups(env, topology, live, request).or_else([&env](const Error& error) {
        const auto report = [&env, error]() -> Status {
            note_backup_result(env, "", fail(error));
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
