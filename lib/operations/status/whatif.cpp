#include "lib/operations/status/survey.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/cluster/simulation.hpp>
#include <twinsite/operations/inspection.hpp>
#include <twinsite/operations/json.hpp>
#include <twinsite/operations/live.hpp>
#include <twinsite/operations/whatif.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/present.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

Status take_vm_setting(site::Vm& vm, const std::string& key, const std::string& value) {
    if (key == "memory_mib") {
        const auto mib = TRY(parse_integer(value, 1, 1LL << 40));
        vm.memory_mib = mib;
    } else if (key == "home") {
        vm.home = value;
    } else if (key == "name") {
        vm.name = value;
    } else if (key == "lun") {
        vm.luns.push_back(value);
    } else {
        return bad_request(fmt::format("--add-vm takes memory_mib, home, name and lun, not \"{}\"",
                                       printable(key)));
    }
    return {};
}

Status check_simulated_luns(const site::Topology& topology, const site::Vm& vm) {
    std::vector<std::string> known;
    known.reserve(topology.luns.size());
    for (const site::Lun& lun : topology.luns) {
        known.push_back(lun.name);
    }
    for (const std::string& lun : vm.luns) {
        if (std::find(known.begin(), known.end(), lun) == known.end()) {
            const std::string near = nearest(lun, known);
            return bad_request(
                fmt::format("--add-vm: there is no LUN \"{}\"{}", printable(lun),
                            near.empty() ? "" : fmt::format("; did you mean \"{}\"?", near)));
        }
    }
    return {};
}

Status check_added_vm(const site::Topology& topology, const site::Vm& vm) {
    const auto& sites = topology.sites;
    if (std::find(sites.begin(), sites.end(), vm.home) == sites.end()) {
        return bad_request(fmt::format("--add-vm needs home=SITE, one of: {}", join(sites, ", ")));
    }
    if (vm.memory_mib == 0) {
        return bad_request("--add-vm needs memory_mib=N, the memory of the VM");
    }
    if (std::any_of(topology.vms.begin(), topology.vms.end(),
                    [&](const site::Vm& each) { return each.name == vm.name; })) {
        return bad_request(
            fmt::format("--add-vm: the VM \"{}\" already exists; choose another name=NAME",
                        printable(vm.name)));
    }
    return check_simulated_luns(topology, vm);
}

/// TEXT, "memory_mib=2048,home=rz1[,name=N][,lun=L]", as one more VM at the end of TOPOLOGY.
Status add_simulated_vm(site::Topology& topology, const std::string& text) {
    site::Vm vm;
    vm.name = "new";
    for (const std::string& pair : split(text, ",")) {
        const auto equals = pair.find('=');
        const std::string value = equals == std::string::npos ? "" : pair.substr(equals + 1);
        TRY(take_vm_setting(vm, pair.substr(0, equals), value));
    }
    TRY(check_added_vm(topology, vm));
    if (vm.luns.empty()) {
        const auto lun = std::find_if(topology.luns.begin(), topology.luns.end(),
                                      [&](const site::Lun& each) { return each.home == vm.home; });
        if (lun == topology.luns.end()) {
            return bad_request(
                fmt::format("--add-vm needs lun=NAME: no LUN has the home site {}", vm.home));
        }
        vm.luns.push_back(lun->name);
    }
    topology.vms.push_back(std::move(vm));
    return {};
}

/// The first site that has a node outside of DOWN.
std::string observing_site(const site::Topology& topology, const site::Failure& down) {
    const auto found = std::ranges::find_if(topology.sites, [&](const std::string& name) {
        return std::ranges::any_of(topology.nodes, [&](const site::Node& node) {
            return node.site == name && !down.nodes.contains(node.name);
        });
    });
    return found == topology.sites.end() ? topology.sites.front() : *found;
}

/// FAILURE for Pacemaker, as one of the living nodes sees it. It includes what has failed BEFORE.
cluster::Event scheduler_event(const site::Topology& topology, const site::Failure& failure,
                               const site::Failure& before = {}) {
    cluster::Event event;
    std::string_view observer;
    const std::string own_site = observing_site(topology, before);
    for (const site::Node& node : topology.nodes) {
        if (before.nodes.contains(node.name)) {
            continue;
        }
        if (failure.nodes.contains(node.name) || failure.sites.contains(node.site)) {
            event.failed_nodes.push_back(node.name);
        } else if (failure.link && node.site != own_site) {
            event.lost_nodes.push_back(node.name);
        } else if (observer.empty()) {
            observer = node.name;
        }
    }
    for (const site::Lun& lun : topology.luns) {
        for (const site::Replica& replica : lun.replicas()) {
            if (failure.storage.contains(replica.node)) {
                event.failed_mirrors.push_back({replica.node, site::mirror_id(lun.name)});
            }
        }
    }
    event.quorum_lost = !observer.empty() && !site::has_quorum(topology, failure, observer);
    return event;
}

/// Unreachable nodes are dead if the policy makes them self-fence.
std::vector<std::string> nodes_dead_after(const site::Topology& topology,
                                          const cluster::Event& event) {
    std::vector<std::string> dead = event.failed_nodes;
    if (topology.policy.isolation == site::Isolation::majority) {
        std::ranges::copy_if(event.lost_nodes, std::back_inserter(dead),
                             [&](const auto& node) { return !topology.node(node)->remote; });
    }
    return dead;
}

Json predicted_json(const site::Outcome& outcome) {
    Json luns = Json::array();
    for (const auto& lun : outcome.luns) {
        luns.push_back({{"lun", lun.lun},
                        {"fate", std::string(site::to_string(lun.fate))},
                        {"promoted_on", lun.promoted_on},
                        {"stands_on", lun.stands_on},
                        {"divergence", lun.divergence},
                        {"reason", lun.reason}});
        for (const site::Portal& portal : lun.active_portals) {
            luns.back()["active_portals"].push_back(
                {{"node", portal.node}, {"ip", portal.ip}, {"fabric", portal.fabric + 1}});
        }
    }
    Json vms = Json::array();
    for (const auto& vm : outcome.vms) {
        vms.push_back({{"vm", vm.vm},
                       {"fate", std::string(site::to_string(vm.fate))},
                       {"from", vm.from},
                       {"to", vm.to},
                       {"reason", vm.reason}});
    }
    return {{"needs_go_live", outcome.needs_go_live},
            {"luns", std::move(luns)},
            {"vms", std::move(vms)},
            {"remarks", outcome.remarks}};
}

Json times_json(const site::Times& times) {
    return {{"token_ms", times.token_ms},
            {"consensus_ms", times.consensus_ms},
            {"noticed_ms", times.noticed_ms()},
            {"pause_at_a_cut_ms", times.pause_ms()},
            {"ended_itself_ms", times.ended_ms()}};
}

} // namespace

bool WhatIfReport::survives() const {
    const auto runs = [](const site::VmOutcome& vm) {
        return vm.fate != site::VmFate::stops && vm.fate != site::VmFate::waits;
    };
    return std::ranges::all_of((after_go_live ? *after_go_live : outcome).vms, runs) &&
           (!capacity || site::verdict_of(*capacity) == site::ClusterVerdict::ok);
}

Result<WhatIfReport> predict_failure(Environment& env, const WhatIfRequest& request) {
    WhatIfReport report;
    report.topology = TRY(load_topology(env));
    for (const std::string& vm : request.add_vms) {
        TRY(or_bad_request(add_simulated_vm(report.topology, vm)));
    }
    report.rvtools = TRY(add_rvtools_vms(report.topology, request.rvtools));
    auto failure = TRY(or_bad_request(site::parse_failure(report.topology, request.fail)));
    report.partition = failure.link;
    report.failed_nodes = scheduler_event(report.topology, failure).failed_nodes;
    report.outcome = site::what_if(report.topology, failure);
    if (report.outcome.needs_go_live && (!failure.sites.empty() || !failure.pdus.empty())) {
        if (!failure.pdus.empty()) {
            failure.confirmed_nodes = failure.unpowered;
        }
        failure.confirmed_dead = failure.sites;
        report.after_go_live = site::what_if(report.topology, failure);
    }
    if (!request.add_vms.empty() || report.rvtools) {
        report.capacity = site::check_capacity(report.topology);
    }
    return report;
}

Json to_json(const WhatIfReport& report) {
    const site::Times times = site::times(report.topology);
    Json json = predicted_json(report.outcome);
    json["failed_nodes"] = report.failed_nodes;
    json["times"] = times_json(times);
    if (report.partition && times.ended_ms() > 0) {
        json["ended_itself_after_seconds"] = times.watchdog_timeout_seconds();
    }
    json["written_on_both_sides"] = site::written_on_both_sides(report.topology, report.outcome);
    if (report.after_go_live) {
        json["after_go_live"] = predicted_json(*report.after_go_live);
    }
    if (report.rvtools) {
        json["rvtools"] = to_json(*report.rvtools);
    }
    if (report.capacity) {
        json["findings"] = to_json(*report.capacity);
    }
    return json;
}

namespace {

Result<site::Failure> failure_for_scheduler(const site::Topology& topology,
                                            const WhatIfRequest& request) {
    if (!request.add_vms.empty()) {
        return bad_request(
            "--add-vm cannot be used with --live, because the cluster does not have that VM");
    }
    auto failure = TRY(or_bad_request(site::parse_failure(topology, request.fail)));
    if (!failure.unpowered.empty() || !failure.pdus.empty()) {
        return bad_request(std::string(failure.pdus.empty() ? "power" : "pdu") +
                           ":NAME cannot be used with --live: Pacemaker's scheduler assumes "
                           "that fencing always succeeds; try it without --live");
    }
    if (!failure.fabrics.empty()) {
        return bad_request("fabric:NUMBER cannot be used with --live: Pacemaker's scheduler does "
                           "not know the paths; try it without --live");
    }
    return failure;
}

Result<LiveWhatIfReport> run_scheduler(Environment& env, const site::Topology& topology,
                                       const site::Failure& added, Live live,
                                       const site::ResourceAliases& aliases = {}) {
    const auto votes = env.cluster.quorum();
    const auto quorum = votes ? std::optional(*votes) : std::nullopt;
    const site::Failure before = site::with_present_failures(topology, live.state, quorum, {});
    const site::Failure failure = site::with_present_failures(topology, live.state, quorum, added);
    cluster::Event event = scheduler_event(topology, failure, before);
    for (auto& [node, mirror] : event.failed_mirrors) {
        mirror = aliases.to_actual(mirror);
    }
    cluster::happen(live.cib, event);
    const auto dead = nodes_dead_after(topology, event);
    auto movements = TRY(env.cluster.simulate(live.cib));
    aliases.to_usual(live.state);
    aliases.to_usual(movements);
    movements = site::with_restart_policies(topology, live.state, std::move(movements), dead);
    LiveWhatIfReport report{.seen_from = failure.link ? observing_site(topology, before) : "",
                            .movements = movements,
                            .vms_down = site::vms_down(topology, live.state, movements, dead),
                            .vms_waiting = site::vms_waiting(topology, live.state, movements, dead),
                            .quorum_lost = event.quorum_lost,
                            .failed_nodes = event.failed_nodes,
                            .outcome = site::outcome_of(topology, live.state, movements, dead)};
    site::predict_paths(topology, failure, report.outcome);
    report.needs_go_live = site::what_if(topology, failure).needs_go_live;
    for (site::Movement& movement : report.movements) {
        movement.resource = aliases.to_actual(movement.resource);
    }
    return report;
}

Result<LiveWhatIfReport> simulate_without_topology(Environment& env, const WhatIfRequest& request) {
    auto live = TRY(read_cluster_instead_of_topology(env));
    auto survey = TRY(read_survey(env, live.cib, live.state, nullptr));
    const auto failure = TRY(failure_for_scheduler(survey.topology, request));
    auto report =
        TRY(run_scheduler(env, survey.topology, failure, std::move(live), survey.aliases));
    report.needs_go_live = report.quorum_lost && !report.failed_nodes.empty();
    // The scheduler knows nothing of a missing monitor or fence handler.
    report.findings = std::move(survey.findings);
    site::sort_findings(*report.findings);
    return report;
}

} // namespace

Result<LiveWhatIfReport> simulate_failure(Environment& env, const WhatIfRequest& request) {
    if (lacks_topology(env)) {
        return simulate_without_topology(env, request);
    }
    const auto topology = TRY(load_topology(env));
    const auto failure = TRY(failure_for_scheduler(topology, request));
    auto live = TRY(read_cluster(env));
    return run_scheduler(env, topology, failure, std::move(live));
}

Json to_json(const LiveWhatIfReport& report) {
    const Json fates = predicted_json(report.outcome);
    Json json{{"movements", to_json(report.movements)},
              {"failed_nodes", report.failed_nodes},
              {"luns", fates.at("luns")},
              {"vms", fates.at("vms")},
              {"vms_down", report.vms_down},
              {"vms_waiting", report.vms_waiting},
              {"quorum_lost", report.quorum_lost},
              {"needs_go_live", report.needs_go_live}};
    if (report.findings) {
        json["derived"] = true;
        json["findings"] = to_json(*report.findings);
    }
    return json;
}

} // namespace twinsite::operations
