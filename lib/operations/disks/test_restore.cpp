// "twinsite restore --test": verifies a backup, boots it, and records the result.
#include "lib/operations/disks/scheduled_results.hpp"
#include "lib/operations/disks/store_ownership.hpp"
#include "lib/operations/disks/trial_guest.hpp"

#include <twinsite/operations/live.hpp>
#include <twinsite/site/backup_schedule.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

constexpr Milliseconds trial_poll_interval{3000};

/// 0 on a host that is in no running cluster.
std::ptrdiff_t online_nodes(Environment& env) {
    const auto live = read_cluster(env);
    return live ? std::ranges::count_if(
                      live->state.nodes,
                      [](const auto& node) { return node.online && !node.unclean; })
                : 0;
}

/// Pacemaker does not know of the test guest's memory, so it gives way when a node is lost.
Status await_trial(Environment& env, RunningTrial& trial, const site::RestoreTest& test,
                   const std::vector<std::string>& guest_check) {
    const std::ptrdiff_t nodes = online_nodes(env);
    Status seen;
    const bool ended = poll_until(
        env.clock, env.deadline(std::chrono::seconds(test.timeout)), trial_poll_interval, [&] {
            seen = nodes > 0 && online_nodes(env) < nodes
                       ? fail(ErrorKind::protocol, "a node was lost, so the test was abandoned")
                       : trial.check(test.check, guest_check);
            return seen || seen.error().kind == ErrorKind::protocol;
        });
    return ended ? seen
                 : fail(ErrorKind::timeout,
                        fmt::format("{} after {} s", seen.error().message, test.timeout));
}

Status boot_backup(Environment& env, RestoreWork& work, const RestoreRequest& request) {
    const std::string vm = vm_of_key(work.key);
    const site::Topology saved = TRY(saved_topology(work));
    const site::Vm entry = *TRY(find_vm(saved, vm));
    TRY(work.store.verify(work.manifest));
    RunningTrial trial(env, TRY(env.remote.open_session(env.node)));
    TRY(trial.start(work, vm, request));
    TRY(await_trial(env, trial, request.trial, entry.guest_check));
    return trial.end();
}

/// Not for a namesake's backup, and not where no cluster has that VM.
bool counts_for_cluster(Environment& env, RestoreWork& work) {
    const auto subject = find_subject(work.topology, work.key);
    const auto live = subject ? read_cluster(env) : fail(subject.error());
    return live && site::may_record_backup(work.topology, live->state) &&
           !are_namesakes(saved_uuid(work.store, work.manifest, work.key), uuid_of(*subject));
}

Status record_restore_test(Environment& env, const std::string& vm, const Status& result) {
    const std::int64_t now = env.unix_time_ms() / 1000;
    note_scheduled_result(env, site::restore_failure_fact(vm), "test restore of " + vm, result);
    TRY(record_time(env, site::restore_attempt_fact(vm), now));
    return result ? record_time(env, site::proven_restore_fact(vm), now) : Status();
}

RestoreRequest with_test_defaults(RestoreRequest request, const site::RestoreTest& defaults) {
    site::RestoreTest& test = request.trial;
    test.timeout = test.timeout > 0 ? test.timeout : defaults.timeout;
    test.memory_mib = test.memory_mib > 0 ? test.memory_mib : defaults.memory_mib;
    test.check = test.check.empty() ? defaults.check : test.check;
    return request;
}

} // namespace

Result<Plan> plan_restore_test(Environment& env, const RestoreRequest& request) {
    const auto work = TRY(open_backups(env, request, false));
    if (!work->key.starts_with("vm:")) {
        return bad_request("only the backup of a VM can be booted; for others, use --verify");
    }
    const std::int64_t number = TRY(select_backup(env, *work, request)).number;
    const auto run = [&env, work,
                      complete = with_test_defaults(request, work->topology.backup.test)] {
        const Status result = boot_backup(env, *work, complete);
        const Status recorded = counts_for_cluster(env, *work)
                                    ? record_restore_test(env, vm_of_key(work->key), result)
                                    : Status();
        return result ? recorded : fail(result.error().in("the test restore has failed"));
    };
    return Plan{
        {{.node = env.node,
          .name = fmt::format("verify backup {} and boot it in isolation", number),
          .run = run}},
        fmt::format("Backup {} of {} is intact and has booted.", number, vm_of_key(work->key))};
}

Status run_scheduled_restore_test(Environment& env, const site::Topology& topology,
                                  const std::string& vm, const MountImages& mount) {
    const RestoreRequest request = with_test_defaults(
        {.subject = "vm:" + vm, .from = topology.backup.to, .mount = mount}, topology.backup.test);
    const Status result = open_backups(env, request, true).and_then([&](const auto& work) {
        return work->select(0).and_then([&](const BackupSummary& chosen) {
            env.reporter.note(fmt::format("Testing backup {} of {}.", chosen.number, vm));
            return boot_backup(env, *work, request);
        });
    });
    const Status recorded = record_restore_test(env, vm, result);
    return result ? recorded : result;
}

} // namespace twinsite::operations
