#include "lib/operations/core/takeover.hpp"
#include "lib/operations/fencing/test_results.hpp"
#include "lib/operations/status/backup_times.hpp"
#include "lib/operations/status/survey.hpp"
#include "lib/operations/vms/lease.hpp"
#include "lib/operations/vms/migration_states.hpp"

#include <twinsite/arbiter/client.hpp>
#include <twinsite/arbiter/self_fencing.hpp>
#include <twinsite/base/readiness.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/inspection.hpp>
#include <twinsite/operations/json.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/operations/local_checks.hpp>
#include <twinsite/operations/machines.hpp>
#include <twinsite/operations/path_states.hpp>
#include <twinsite/operations/runner.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/present.hpp>
#include <twinsite/site/reboot_stay.hpp>
#include <twinsite/site/self_fencing.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

Json map_nodes_json(const site::SiteMap& map) {
    Json nodes = Json::array();
    for (const auto& node : map.nodes) {
        nodes.push_back({{"name", node.node->name},
                         {"site", node.node->site},
                         {"state", node.state},
                         {"used_mib", node.used_mib},
                         {"usable_mib", node.node->usable_mib()}});
    }
    return nodes;
}

Json map_paths_json(const site::LunEntry& lun) {
    Json paths = Json::array();
    for (const site::PathEntry& path : lun.paths) {
        paths.push_back({{"host", path.host},
                         {"node", path.portal.node},
                         {"ip", path.portal.ip},
                         {"fabric", path.portal.fabric + 1},
                         {"state", site::to_string(path.state)}});
    }
    return paths;
}

Json map_luns_json(const site::SiteMap& map) {
    Json luns = Json::array();
    for (const auto& lun : map.luns) {
        Json copies = Json::array();
        for (const auto& copy : lun.copies) {
            copies.push_back({{"node", copy.node},
                              {"state", std::string(site::to_string(copy.state))},
                              {"running", copy.running}});
            if (copy.pool_percent) {
                copies.back()["pool_used_percent"] = *copy.pool_percent;
            }
        }
        luns.push_back({{"name", lun.lun->name},
                        {"home", lun.lun->home},
                        {"place", std::string(site::to_string(lun.place))},
                        {"promoted_on", lun.promoted_on},
                        {"served_on", lun.served_on},
                        {"site", lun.site},
                        {"copies", std::move(copies)},
                        {"trouble", lun.fault},
                        {"disabled", lun.disabled},
                        {"degraded", lun.degraded},
                        {"outage", lun.outage}});
        if (const std::string& node = lun.lun->mirror.tiebreaker; !node.empty()) {
            luns.back()["tiebreaker"] = {{"node", node}, {"running", !lun.tiebreaker_missing}};
        }
        if (site::capabilities_of(*lun.lun).several_paths) {
            luns.back()["paths"] = map_paths_json(lun);
        }
        if (lun.datastore_percent) {
            luns.back()["datastore_used_percent"] = *lun.datastore_percent;
        }
        if (lun.resync_percent) {
            luns.back()["resync_percent"] = *lun.resync_percent;
        }
        if (lun.resync_seconds_left) {
            luns.back()["resync_seconds_left"] = *lun.resync_seconds_left;
        }
        if (lun.behind_kib) {
            luns.back()["behind_kib"] = *lun.behind_kib;
        }
        if (lun.verified) {
            luns.back()["verified"] = *lun.verified;
        }
    }
    return luns;
}

Json map_vms_json(const site::SiteMap& map) {
    Json vms = Json::array();
    for (const auto& vm : map.vms) {
        vms.push_back({{"name", vm.vm->name},
                       {"home", vm.vm->home},
                       {"place", std::string(site::to_string(vm.place))},
                       {"node", vm.node},
                       {"site", vm.site},
                       {"apart_from_lun", vm.apart},
                       {"trouble", vm.fault},
                       {"disabled", vm.disabled},
                       {"degraded", vm.degraded},
                       {"outage", vm.outage}});
        add_backup_times(vms.back(), vm);
    }
    return vms;
}

Json arbiter_json(const site::Arbiter& arbiter) {
    Json hosts = Json::object();
    for (const auto& [name, host] : arbiter.hosts) {
        hosts[name] = {{"lease", host.lease}, {"lead", host.lead}, {"dead", host.dead}};
    }
    return {{"answers", arbiter.answers},
            {"witness", arbiter.witness},
            {"votes", arbiter.votes},
            {"reason", arbiter.reason},
            {"written_alone", arbiter.written_alone},
            {"beyond_cut", arbiter.beyond},
            {"unproven", arbiter.unproven},
            {"hosts", std::move(hosts)}};
}

Json quorum_json(const site::Quorum& quorum) {
    Json links = Json::array();
    for (const site::Link& link : quorum.links) {
        links.push_back(
            {{"node_id", link.node_id}, {"link", link.number}, {"connected", link.connected}});
    }
    Json voters = Json::array();
    for (const site::Voter& voter : quorum.voters) {
        voters.push_back({{"node_id", voter.node_id},
                          {"qdevice", voter.client_runs},
                          {"witness_vote", voter.has_vote}});
    }
    return {{"quorate", quorum.quorate},
            {"votes", quorum.total_votes},
            {"expected_votes", quorum.expected_votes},
            {"needed_votes", quorum.needed_votes},
            {"witness", quorum.witness},
            {"two_node", quorum.options.two_node},
            {"links", std::move(links)},
            {"voters", std::move(voters)}};
}

site::Finding unfinished_finding(const UnfinishedOperation& operation, const std::string& node) {
    const std::string command = "twinsite " + printable(operation.request, 1000);
    const std::string step =
        operation.step.empty() ? ""
                               : fmt::format(" at the step \"{}\"", printable(operation.step, 200));
    if (operation.running) {
        return {"operation-unfinished", site::Severity::notice, node,
                fmt::format("\"{}\" is running{}", command, step), ""};
    }
    return {"operation-unfinished", site::Severity::warning, node,
            fmt::format("\"{}\" is unfinished: it stopped{}{}", command, step,
                        operation.error.empty() ? "" : ": " + printable(operation.error, 300)),
            fmt::format(
                "On {}, run \"{} --yes\" to continue it, or \"twinsite history --dismiss --yes\" "
                "to abandon it.",
                node, command)};
}

void add_unfinished_findings(Environment& env, const site::Topology& topology,
                             StatusReport& report) {
    for (const UnfinishedOperation& each : orphaned_operations(env)) {
        report.findings.push_back(unfinished_finding(each, env.node));
        report.findings.back().problem += fmt::format(", when {} went down", each.node);
    }
    const auto operations = report.all_nodes && topology.node(env.node) != nullptr
                                ? unfinished_operations(env, topology)
                                : unfinished_operations(env);
    if (!operations) {
        report.not_compared.push_back("unfinished operations not checked: " +
                                      operations.error().message);
        return;
    }
    for (const UnfinishedOperation& each : *operations) {
        report.findings.push_back(
            unfinished_finding(each, each.node.empty() ? env.node : each.node));
    }
}

/// For a node on which Corosync is running.
void add_watchdog_findings(Environment& env, const site::Topology& topology, StatusReport& report) {
    if (topology.node(env.node) == nullptr ||
        topology.policy.isolation == site::Isolation::keep_home) {
        return;
    }
    const auto sbd_timeout = sbd_timeout_here(env);
    const auto state = arbiter::read_watchdog_state(env.path(arbiter::watchdog_state_file));
    if (!sbd_timeout || (!state && state.error().kind == ErrorKind::permission)) {
        report.not_compared.push_back("watchdog not checked: " +
                                      (sbd_timeout ? state.error() : sbd_timeout.error()).message);
        return;
    }
    auto holder = site::WatchdogHolder::unknown;
    if (state && state->is_current(env.clock.now())) {
        holder = state->device.empty() ? site::WatchdogHolder::sbd : site::WatchdogHolder::twinsite;
    }
    std::ranges::move(site::check_self_fencing(topology, env.node, holder, *sbd_timeout),
                      std::back_inserter(report.findings));
}

void add_unarmed_findings(Environment& env, StatusReport& report) {
    const auto reply =
        arbiter::ask({std::string(arbiter::question::unarmed)}, env.clock,
                     env.deadline(Milliseconds(3'000)), env.path(arbiter::socket_file));
    if (!reply || reply->proof != arbiter::Proof::given) {
        return; // other findings cover an arbiter that is unreachable or outdated
    }
    for (const std::string& node : split(reply->reason)) {
        report.findings.push_back(
            {"watchdog-unarmed", site::Severity::warning, node,
             fmt::format("{} has not reported an armed watchdog to the witness: if it fails and "
                         "cannot be powered off, its VMs and LUNs wait for an operator",
                         node),
             fmt::format("On {}, see \"journalctl -u twinsite-watchdog -u twinsite-arbiter\". "
                         "After an upgrade, restart twinsite-arbiter there.",
                         node)});
    }
}

/// The constraint of a "vm migrate" that is in progress is not a leftover.
bool is_current_migration(const site::Finding& finding, site::ClusterSnapshot& snapshot) {
    if (finding.code != "leftover-move-constraint") {
        return false;
    }
    const site::Xml* constraint =
        snapshot.cib.ensure("configuration").ensure("constraints").child_with_id(finding.where);
    const auto lease = constraint == nullptr ? std::nullopt : lease_of(*constraint);
    return lease && lease->expiry > snapshot.now;
}

void add_migration_findings(Environment& env, const site::ClusterSnapshot& snapshot,
                            StatusReport& report, const site::ResourceAliases& aliases = {}) {
    for (const auto& [id, progress] : running_migrations(env, snapshot.state)) {
        if (progress) {
            report.findings.push_back(
                {"vm-migrating", site::Severity::notice, id,
                 fmt::format("{} is migrating to {}: {}", id, progress->target, progress->text()),
                 ""});
        }
    }
    for (const site::VmEntry& vm : report.map.vms) {
        const site::ResourceState* resource =
            snapshot.state.resource(aliases.to_actual(site::vm_id(vm.vm->name)));
        if (const auto hold =
                resource == nullptr ? std::nullopt : current_hold(env, snapshot.cib, *resource)) {
            report.findings.push_back({"vm-migration-waiting", site::Severity::warning,
                                       resource->id, hold_in_words(resource->id, *hold),
                                       retry_in_words(env, *hold)});
        }
    }
}

/// A VM that waits for its storage host lacks no capacity.
void explain_reboot_stays(const site::ClusterSnapshot& snapshot, StatusReport& report) {
    for (const site::VmEntry& vm : report.map.vms) {
        std::int64_t end = 0;
        for (const std::string& lun : vm.vm->luns) {
            end = std::max(end, site::reboot_stay_end(snapshot.cib, lun).value_or(0));
        }
        if (end <= snapshot.now || vm.place != site::Place::home) {
            continue;
        }
        for (site::Finding& finding : report.findings) {
            if (finding.code == "vm-and-lun-apart" && finding.where == site::vm_id(vm.vm->name)) {
                finding.remedy = fmt::format("Its storage host was rebooted. The VM follows the "
                                             "LUN unless that fails back within {} minutes.",
                                             (end - snapshot.now + 59) / 60);
            }
        }
    }
}

/// A matter of design, so "status" does not repeat it.
void add_single_port_findings(const site::Topology& topology, const site::ClusterState& state,
                              StatusReport& report) {
    for (const site::NodeState& node : state.nodes) {
        const auto links = node.attributes.find(readiness::links_attribute);
        if (links == node.attributes.end() ||
            std::ranges::none_of(topology.luns, [&](const site::Lun& lun) {
                return lun.has_replica_on(node.name);
            })) {
            continue;
        }
        for (const std::string& word : split(links->second)) {
            if (word.starts_with(readiness::single_port)) {
                report.findings.push_back({"replication-single-port", site::Severity::notice,
                                           node.name,
                                           fmt::format("replication depends on the only port of {}",
                                                       printable(word.substr(word.find(':') + 1))),
                                           "Use a bond with ports on two switches."});
            }
        }
    }
}

void add_manual_resource_findings(Environment& env, const site::Topology& topology,
                                  const site::ClusterSnapshot& snapshot, StatusReport& report) {
    auto survey = read_survey(env, snapshot.cib, snapshot.state, &topology);
    if (!survey) {
        return report.findings.push_back(
            {"cib-not-understood", site::Severity::warning, topology.cluster,
             "the manually added resources were not checked: " + survey.error().message,
             "See \"crm_verify -LV\"."});
    }
    std::ranges::move(survey->findings, std::back_inserter(report.findings));
    std::ranges::move(survey->not_compared, std::back_inserter(report.not_compared));
}

/// Pacemaker keeps the last failure until a cleanup. It is shown for a day, to be seen after a
/// night.
void forget_repaired_failures(site::ClusterSnapshot& snapshot) {
    constexpr std::int64_t shown_for_s = 86'400;
    for (auto& entry : snapshot.state.resources) {
        site::ResourceState& resource = entry.second;
        const bool works = !resource.failed && (resource.disabled || !resource.running.empty());
        std::erase_if(resource.failures, [&](const site::FailedAction& each) {
            // A failed start keeps the resource away from that node.
            return works && !each.current && each.action != "start" && each.time > 0 &&
                   snapshot.now - each.time > shown_for_s;
        });
    }
}

site::ClusterSnapshot snapshot_of(Environment& env, const site::Topology& topology, Live live) {
    site::ClusterSnapshot snapshot{.cib = std::move(live.cib),
                                   .state = std::move(live.state),
                                   .now = env.unix_time_ms() / 1000};
    if (env.cluster.acts()) { // a saved CIB has no present
        forget_repaired_failures(snapshot);
    }
    if (auto votes = env.cluster.quorum()) {
        snapshot.quorum = *std::move(votes);
    }
    if (topology.policy.isolation == site::Isolation::arbitrated) {
        snapshot.arbiter = env.cluster.arbiter();
    }
    return snapshot;
}

} // namespace

Result<StatusReport> read_status_without_topology(Environment& env) {
    auto live = TRY(read_cluster_instead_of_topology(env));
    const auto survey =
        std::make_shared<const site::Survey>(TRY(read_survey(env, live.cib, live.state, nullptr)));
    const site::Topology& topology = survey->topology;
    const Status paths = read_path_states(env, topology, live.state);
    site::ClusterSnapshot snapshot = snapshot_of(env, topology, std::move(live));
    auto assessed = site::assess(*survey, snapshot);
    StatusReport report{std::move(assessed.map),
                        std::move(assessed.findings),
                        false,
                        survey->not_compared,
                        {survey, &topology}};
    std::erase_if(report.findings,
                  [&](const site::Finding& each) { return is_current_migration(each, snapshot); });
    report.map.seen_at = local_time(snapshot.now);
    if (!paths) {
        report.not_compared.push_back("storage paths not checked: " + paths.error().message);
    }
    add_migration_findings(env, snapshot, report, survey->aliases);
    site::sort_findings(report.findings);
    return report;
}

Result<StatusReport> read_status(Environment& env, const site::Topology& topology, bool all_nodes) {
    auto live = TRY(read_cluster(env));
    const Status paths = read_path_states(env, topology, live.state);
    site::ClusterSnapshot snapshot = snapshot_of(env, topology, std::move(live));
    auto assessed = site::assess(topology, snapshot);
    StatusReport report{std::move(assessed.map), std::move(assessed.findings), all_nodes};
    std::erase_if(report.findings,
                  [&](const site::Finding& each) { return is_current_migration(each, snapshot); });
    report.map.seen_at = local_time(snapshot.now);
    if (all_nodes) {
        auto compared = compare_nodes(env, topology);
        std::ranges::move(compared.findings, std::back_inserter(report.findings));
        report.not_compared = std::move(compared.left_out);
        add_single_port_findings(topology, snapshot.state, report);
        if (env.cluster.acts() && topology.node(env.node) != nullptr) {
            std::ranges::move(check_fencing_tests(env, topology, report.not_compared),
                              std::back_inserter(report.findings));
        }
    }
    if (!paths) {
        report.not_compared.push_back("storage paths not checked: " + paths.error().message);
    }
    if (snapshot.quorum) {
        add_watchdog_findings(env, topology, report);
    }
    if (snapshot.arbiter && snapshot.arbiter->witness) {
        add_unarmed_findings(env, report);
    }
    add_migration_findings(env, snapshot, report);
    add_manual_resource_findings(env, topology, snapshot, report);
    explain_reboot_stays(snapshot, report);
    add_unfinished_findings(env, topology, report);
    site::sort_findings(report.findings);
    site::lead_with_causes(topology, report.map, report.findings);
    return report;
}

Json to_json(const StatusReport& report) {
    const site::SiteMap& map = report.map;
    Json json{{"cluster", map.cluster},
              {"verdict", std::string(site::to_string(site::verdict_of(report.findings)))},
              {"quorate", map.quorate},
              {"dc", map.dc},
              {"sites", map.sites},
              {"nodes", map_nodes_json(map)},
              {"luns", map_luns_json(map)},
              {"vms", map_vms_json(map)},
              {"findings", to_json(report.findings)},
              {"quorum", map.quorum ? quorum_json(*map.quorum) : Json()}};
    if (report.all_nodes || !report.not_compared.empty()) {
        json["not_compared"] = report.not_compared;
    }
    if (report.derived) {
        json["derived"] = true;
    }
    if (map.arbiter) {
        json["arbiter"] = arbiter_json(*map.arbiter);
    }
    return json;
}

} // namespace twinsite::operations
