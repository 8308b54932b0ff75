// `sync`: replaces the files that differ on each node, and reloads DRBD and Corosync.
#include "lib/operations/networks/network_hosts.hpp"
#include "lib/operations/provision/stages.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/deploy/sync.hpp>
#include <twinsite/deploy/volumes.hpp>
#include <twinsite/site/lun_size.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

Status plan_drbd_reloads(Machines& machines, const std::string& node, bool volumes_change,
                         std::vector<deploy::Step>& steps) {
    deploy::Step installed = deploy::ask_for_differences(node);
    const bool drifted = !trim(TRY(machines.run(installed)).out).empty();
    const auto wanted = [&](const std::string& path) { return machines.file(node, path); };
    deploy::NodeReport report = machines.reports().at(node);
    const auto order = site::resync_order(machines.topology());
    std::ranges::stable_sort(report.mirrors, {}, [&](const deploy::MirrorReport& mirror) {
        return std::ranges::find(order, mirror.name, &site::Lun::name) - order.begin();
    });
    for (const auto& each : deploy::rehearsals(report, node, drifted, wanted)) {
        // In isolation a file always differs: drbdadm drops a resync-after that names another one.
        installed.program.argv.back() = each.look.program.argv.back();
        const auto output = TRY(machines.run(each.is_new ? each.look : installed));
        const auto volumes = deploy::volume_changes(output.out);
        if (!volumes_change || (volumes.joining.empty() && volumes.leaving.empty())) {
            TRY(deploy::judge_rehearsal(each, output, steps));
        }
    }
    return {};
}

/// Whether Corosync runs anywhere with another file than WANTED, or with other values.
Result<bool> corosync_is_outdated(Machines& machines, const std::string& wanted) {
    for (const auto& [node, report] : machines.reports()) {
        if (!report.cluster_runs) {
            continue;
        }
        const auto in_force = TRY(machines.env().remote.run(node, {{"corosync-cmapctl"}, {}}));
        if (machines.differs(node, deploy::corosync_file) ||
            (in_force.ok() && !deploy::is_in_force(in_force.out, wanted))) {
            return true;
        }
    }
    return false;
}

Status plan_corosync_reload(Machines& machines, std::vector<deploy::Step>& steps) {
    const Environment& env = machines.env();
    const std::string& wanted = machines.file(env.node, deploy::corosync_file)->content;
    if (!TRY(corosync_is_outdated(machines, wanted))) {
        return {};
    }
    if (const auto all = machines.all_reachable(); !all) {
        return fail(all.error().in("corosync.conf has changed, so all nodes must be reachable"));
    }
    // It could not rejoin with the old file, and a reload would undo the votes of a "go-live".
    if (!machines.absent().empty()) {
        return fail(ErrorKind::conflict,
                    fmt::format("corosync.conf has changed, so {} must be repaired, replaced or "
                                "removed first",
                                *machines.absent().begin()));
    }
    const auto old = machines.reports().at(env.node).sample_cluster
                         ? ""
                         : read_file(env.path(deploy::corosync_file)).value_or("");
    if (const std::string reason = deploy::why_not_reloadable(old, wanted); !reason.empty()) {
        return fail(ErrorKind::conflict, reason);
    }
    // An arbiter reads the hosts and Corosync's times only when it starts. Before the reload, so
    // that an interrupted run repeats this.
    for (const auto& [node, report] : machines.reports()) {
        if (report.cluster_runs &&
            machines.topology().policy.isolation == site::Isolation::arbitrated) {
            steps.push_back({node,
                             "restart the arbiter",
                             {{"systemctl", "try-restart", "twinsite-arbiter"}, {}}});
        }
    }
    const auto member = std::ranges::find_if(
        machines.reports(), [](const auto& each) { return each.second.cluster_runs; });
    steps.push_back(
        {member->first, "reload Corosync's configuration", {{"corosync-cfgtool", "-R"}, {}}});
    return {};
}

std::vector<std::string> file_writes(const Machines& machines) {
    std::vector<std::string> writes;
    for (const auto& [node, report] : machines.reports()) {
        for (const std::string& path : report.differing) {
            writes.push_back(fmt::format("{}$ write {}", node, path));
        }
    }
    return writes;
}

Step distribution_step(Environment& env, std::vector<std::string> details) {
    return {.node = env.node,
            .name = "synchronize the configuration files",
            .details = std::move(details),
            .run = [&env] { return sync_files(env); }};
}

/// VOLUMES_CHANGE: earlier steps will add or remove volumes.
Result<std::vector<deploy::Step>> plan_reloads(Machines& machines, bool volumes_change = false) {
    TRY(deploy::check_third_copies(machines.topology(), machines.reports()));
    std::vector<deploy::Step> steps;
    for (const auto& [node, report] : machines.reports()) {
        TRY(report.mirrors.empty() ? Status()
                                   : plan_drbd_reloads(machines, node, volumes_change, steps));
    }
    TRY(plan_corosync_reload(machines, steps));
    return steps;
}

} // namespace

void report_absence(const Machines& machines) {
    Environment& env = machines.env();
    if (machines.absent().empty() || std::exchange(env.absence_reported, true)) {
        return;
    }
    env.reporter.result("absent_nodes", machines.absent());
    env.reporter.warning(
        fmt::format("notice: these nodes are down, and catch up when they return: {}",
                    fmt::join(machines.absent(), ", ")));
}

Result<std::vector<std::string>> preview_distribution(Machines& machines) {
    TRY(machines.check_files().map([](const deploy::Succession&) {}));
    TRY(check_not_partitioned(machines.env()));
    TRY(machines.all_reachable());
    report_absence(machines);
    auto details = file_writes(machines);
    if (machines.cluster_runs()) {
        const auto reloads = TRY(plan_reloads(machines, true));
        std::ranges::move(command_lines(reloads), std::back_inserter(details));
    }
    return details;
}

Plan plan_distribution(Environment& env, const EditedTopology& target, PendingFiles pending) {
    pending[env.topology_file] = target.text;
    Machines machines(env, target.topology);
    const auto details = machines.collect_files(pending).and_then([&] {
        machines.look(Machines::Scope::storage);
        return preview_distribution(machines);
    });
    Plan result{{distribution_step(env, details.value_or(std::vector<std::string>()))}};
    if (!details) {
        result.refusal = details.error();
    }
    return result;
}

Plan finish_removal(Environment& env) {
    return {{distribution_step(env, {})}};
}

Status sync_files(Environment& env) {
    const site::Topology topology = TRY(load_topology(env));
    Machines machines(env, topology);
    TRY(machines.collect_files());
    machines.look(Machines::Scope::storage);
    TRY(machines.check_files().map([](const deploy::Succession&) {}));
    const auto reloads = TRY(plan_reloads(machines));
    TRY(machines.write_files());
    TRY(machines.take(reloads));
    return machines.all_reachable();
}

Status distribute_topology(Environment& env) {
    const site::Topology topology = TRY(load_topology(env));
    Machines machines(env, topology);
    TRY(machines.collect_topology());
    machines.look(Machines::Scope::files);
    TRY(machines.write_files());
    return machines.all_reachable();
}

/// It may run during a restore, which can take hours.
Result<Locks> locks(Environment& /*env*/, const SyncRequest& /*request*/) {
    return Locks{Locks::Mode::shared, {"topology"}};
}

Result<Plan> plan(Environment& env, const SyncRequest& request) {
    const auto topology = std::make_shared<site::Topology>(TRY(load_topology(env)));
    const auto machines = std::make_shared<Machines>(env, *topology);
    await_reachable_nodes(env, *topology);
    TRY(or_bad_request(machines->collect_files()));
    machines->look(Machines::Scope::storage);
    report_absence(*machines);
    for (const auto& [node, why] : machines->silent()) {
        env.reporter.warning(fmt::format("{}: {}", node, why));
        env.findings_remain = true;
    }
    const deploy::Succession succession = TRY(machines->check_files(request.force));
    const auto& conflicts = succession.conflicts;
    for (const std::string& conflict : conflicts) {
        env.reporter.warning("warning: " + conflict);
    }
    Plan result;
    if (auto writes = file_writes(*machines); !writes.empty()) {
        result.add({.node = env.node,
                    .name = "copy the configuration files",
                    .effect = conflicts.empty() ? Effect::change : Effect::destructive,
                    .details = std::move(writes),
                    .run = [topology, machines, request] {
                        return machines->write_files(request.force);
                    }});
    }
    add_commands(result, env, TRY(plan_reloads(*machines)));
    const HostSetup networks = TRY(plan_network_hosts(*machines));
    if (!networks.checks.empty()) {
        env.reporter.checks(networks.checks);
        env.findings_remain = true;
    }
    add_network_step(result, env, networks);
    if (result.steps.empty() && !succession.edited.empty() && !machines->absent().empty()) {
        result.add({.name = "record the edits for the nodes that are down",
                    .run = [topology, machines] { return machines->write_files(); }});
    }
    result.append(plan_catch_up(env, *machines));
    if (result.steps.empty()) {
        env.reporter.note("All reachable nodes have the same files.");
        result.add(
            {.name = "record the generations",
             .effect = Effect::none,
             .run = [&env, topology,
                     machines] { return env.options.yes ? machines->write_files() : Status(); },
             .quiet = true});
    }
    return result;
}

} // namespace twinsite::operations
