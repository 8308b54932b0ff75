#include "cli/command.hpp"
#include "cli/commands.hpp"
#include "cli/live.hpp"
#include "cli/output.hpp"

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/cluster/simulation.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/site/capacity.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/times.hpp>
#include <twinsite/site/topology.hpp>
#include <twinsite/site/what_if.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace twinsite::cli {

namespace {

// The VM of "whatif --add-vm".

Status wrong(std::string sentence) {
    return fail(ErrorKind::invalid_config, std::move(sentence));
}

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
        return wrong(fmt::format("--add-vm takes memory_mib, home, name and lun, not \"{}\"",
                                 printable(key)));
    }
    return {};
}

Status check_luns(const site::Topology& topology, const site::Vm& vm) {
    std::vector<std::string> known;
    for (const site::Lun& lun : topology.luns) {
        known.push_back(lun.name);
    }
    for (const std::string& lun : vm.luns) {
        if (std::find(known.begin(), known.end(), lun) == known.end()) {
            const std::string near = nearest(lun, known);
            return wrong(
                fmt::format("--add-vm: there is no LUN \"{}\"{}", printable(lun),
                            near.empty() ? "" : fmt::format("; did you mean \"{}\"?", near)));
        }
    }
    return {};
}

Status check_added_vm(const site::Topology& topology, const site::Vm& vm) {
    const auto& sites = topology.sites;
    if (std::find(sites.begin(), sites.end(), vm.home) == sites.end()) {
        return wrong(fmt::format("--add-vm needs home=SITE, one of: {}", join(sites, ", ")));
    }
    if (vm.memory_mib == 0) {
        return wrong("--add-vm needs memory_mib=N, the memory of the VM");
    }
    if (std::any_of(topology.vms.begin(), topology.vms.end(),
                    [&](const site::Vm& each) { return each.name == vm.name; })) {
        return wrong(fmt::format("--add-vm: the VM \"{}\" already exists; choose another name=NAME",
                                 printable(vm.name)));
    }
    return check_luns(topology, vm);
}

/// TEXT, "memory_mib=2048,home=rz1[,name=N][,lun=L]", as one more VM at the end of TOPOLOGY.
/// Error invalid_config for what is missing, unknown or taken.
Status add_vm(site::Topology& topology, const std::string& text) {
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
            return wrong(
                fmt::format("--add-vm needs lun=NAME: no LUN has the home site {}", vm.home));
        }
        vm.luns.push_back(lun->name);
    }
    topology.vms.push_back(std::move(vm));
    return {};
}

// "whatif --live": Pacemaker's own answer, from the cluster's present state.

constexpr const char* go_live_hint =
    "Any further failover requires an operator to run \"twinsite go-live\".\n";

/// FAILURE for Pacemaker, as one of the living nodes sees it.
cluster::Event event_of(const site::Topology& topology, const site::Failure& failure) {
    cluster::Event event;
    std::string_view observer;
    for (const site::Node& node : topology.nodes) {
        if (failure.nodes.contains(node.name) || failure.sites.contains(node.site)) {
            event.failed_nodes.push_back(node.name);
        } else if (failure.link && node.site != topology.sites.front()) {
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

/// Those out of sight are dead where they end themselves.
std::vector<std::string> dead_nodes(const site::Topology& topology, const cluster::Event& event) {
    std::vector<std::string> dead = event.failed_nodes;
    if (topology.policy.isolation == site::Isolation::majority) {
        std::ranges::copy_if(event.lost_nodes, std::back_inserter(dead),
                             [&](const auto& node) { return !topology.node(node)->remote; });
    }
    return dead;
}

/// Exit 1 when a VM that runs now would run nowhere.
Exit whatif_live(const Options& options, const site::Topology& topology,
                 const site::Failure& failure) {
    auto live = cluster::open_configuration();
    if (!live) {
        return report(options, live.error(), Exit::cluster);
    }
    auto cib = (*live)->read();
    if (!cib) {
        return report(options, cib.error(), Exit::cluster);
    }
    const auto before = state_in(*cib);
    if (!before) {
        return report(options, before.error(), Exit::cluster);
    }
    const cluster::Event event = event_of(topology, failure);
    const bool needs_go_live = site::what_if(topology, failure).needs_go_live;
    process::SystemCommandRunner runner;
    const SystemClock clock;
    const auto movements = cluster::simulate(runner, *std::move(cib), event,
                                             Deadline::after(clock, std::chrono::seconds(120)));
    if (!movements) {
        return report(options, movements.error(), Exit::cluster);
    }
    const auto dead = dead_nodes(topology, event);
    const auto down = site::vms_down(topology, *before, *movements, dead);
    const auto waiting = site::vms_waiting(topology, *before, *movements, dead);
    if (options.json) {
        print_json({{"movements", to_json(*movements)},
                    {"vms_down", down},
                    {"vms_waiting", waiting},
                    {"quorum_lost", event.quorum_lost},
                    {"needs_go_live", needs_go_live}});
    } else {
        fmt::print("Pacemaker, from the current cluster state{}, would:\n",
                   failure.link ? fmt::format(" and seen from {}", topology.sites.front()) : "");
        for (const auto& movement : *movements) {
            fmt::print("  {}\n", site::to_text(movement));
        }
        if (movements->empty()) {
            fmt::print("  do nothing\n");
        }
        if (!down.empty()) {
            fmt::print("These VMs would be stopped: {}\n", join(down, ", "));
        }
        if (!waiting.empty()) {
            fmt::print("These VMs would run, but wait for an unavailable LUN: {}\n",
                       join(waiting, ", "));
        }
        if (event.quorum_lost) {
            fmt::print("These nodes would have no quorum.\n");
        }
        if (needs_go_live) {
            fmt::print(go_live_hint);
        }
    }
    return down.empty() && waiting.empty() ? Exit::fine : Exit::findings;
}

Json outcome_json(const site::Outcome& outcome) {
    Json luns = Json::array();
    for (const auto& lun : outcome.luns) {
        luns.push_back({{"lun", lun.lun},
                        {"fate", std::string(site::to_string(lun.fate))},
                        {"promoted_on", lun.promoted_on},
                        {"stands_on", lun.stands_on},
                        {"divergence", lun.divergence},
                        {"reason", lun.reason}});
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

Tone tone_of(site::LunFate fate) {
    switch (fate) {
    case site::LunFate::stays:
        return Tone::good;
    case site::LunFate::moves:
        return Tone::warning;
    case site::LunFate::down:
    case site::LunFate::stands:
        return Tone::bad;
    }
    return Tone::plain;
}

Tone tone_of(site::VmFate fate) {
    switch (fate) {
    case site::VmFate::stays:
        return Tone::good;
    case site::VmFate::migrates:
    case site::VmFate::restarts:
        return Tone::warning;
    case site::VmFate::waits:
    case site::VmFate::stops:
        return Tone::bad;
    }
    return Tone::plain;
}

std::string where_it_runs(const site::VmOutcome& vm) {
    if (vm.to.empty()) {
        return vm.from.empty() ? "was stopped" : fmt::format("was on {}", vm.from);
    }
    return vm.from == vm.to ? vm.to : fmt::format("{} -> {}", vm.from, vm.to);
}

void print_outcome(const Options& options, const site::Outcome& outcome) {
    const auto bracketed = [](const std::string& reason) {
        return reason.empty() ? std::string() : fmt::format("({})", reason);
    };
    std::vector<Row> rows;
    for (const auto& lun : outcome.luns) {
        const auto& nodes = lun.promoted_on.empty() ? lun.stands_on : lun.promoted_on;
        rows.push_back({{"  LUN"},
                        {lun.lun},
                        {std::string(site::to_string(lun.fate)), tone_of(lun.fate)},
                        {nodes.empty() ? "nowhere" : join(nodes, " and ")},
                        {lun.divergence, lun.divergence == "conflict" ? Tone::bad : Tone::plain},
                        {bracketed(lun.reason)}});
    }
    for (const auto& vm : outcome.vms) {
        rows.push_back({{"  VM"},
                        {vm.vm},
                        {std::string(site::to_string(vm.fate)), tone_of(vm.fate)},
                        {where_it_runs(vm)},
                        {bracketed(vm.reason)}});
    }
    for (const std::string& line : table_lines(rows, options.colour)) {
        fmt::print("{}\n", line);
    }
    for (const std::string& remark : outcome.remarks) {
        fmt::print("  {}\n", remark);
    }
}

double seconds(std::int64_t milliseconds) {
    return static_cast<double>(milliseconds) / 1'000;
}

/// What the outcome takes until it is there.
void print_times(const site::Times& times, bool cut, bool remote_nodes) {
    fmt::print("A host failure is detected after {:.1f} s (token {:.1f} s, consensus {:.1f} s).\n",
               seconds(times.noticed_ms()), seconds(times.token_ms), seconds(times.consensus_ms));
    if (remote_nodes) {
        fmt::print("A remote node failure is detected within {} s.\n",
                   site::remote_interval_s + times.remote_timeout_s());
    }
    if (!cut) {
        return;
    }
    fmt::print("On VMs that keep running, writes pause for about {:.1f} s.\n",
               seconds(times.pause_ms()));
    if (times.ended_ms() > 0) {
        fmt::print("The side without quorum self-fences within {} s of the network partition.\n",
                   times.watchdog_timeout_seconds());
    }
}

Json times_json(const site::Times& times) {
    return {{"token_ms", times.token_ms},
            {"consensus_ms", times.consensus_ms},
            {"noticed_ms", times.noticed_ms()},
            {"pause_at_a_cut_ms", times.pause_ms()},
            {"ended_itself_ms", times.ended_ms()}};
}

bool all_run(const site::Outcome& outcome) {
    return std::all_of(outcome.vms.begin(), outcome.vms.end(), [](const auto& vm) {
        return vm.fate != site::VmFate::stops && vm.fate != site::VmFate::waits;
    });
}

} // namespace

Exit run_whatif(const Options& options, const WhatIfOptions& whatif) {
    auto loaded = load(options);
    if (!loaded.topology) {
        return loaded.exit;
    }
    site::Topology& topology = *loaded.topology;
    if (whatif.live && !whatif.add_vms.empty()) {
        return report(
            options,
            {ErrorKind::invalid_config,
             "--add-vm cannot be used with --live, because the cluster does not have that VM"},
            Exit::usage);
    }
    for (const std::string& vm : whatif.add_vms) {
        if (const auto added = add_vm(topology, vm); !added) {
            return report(options, added.error(), Exit::usage);
        }
    }
    auto failure = site::parse_failure(topology, whatif.fail);
    if (!failure) {
        return report(options, failure.error(), Exit::usage);
    }
    if (whatif.live && !failure->unpowered.empty()) {
        return report(options,
                      {ErrorKind::invalid_config,
                       "power:NAME cannot be used with --live: Pacemaker's scheduler assumes that "
                       "fencing always succeeds; try it without --live"},
                      Exit::usage);
    }
    if (whatif.live) {
        return whatif_live(options, topology, *failure);
    }
    const auto outcome = site::what_if(topology, *failure);
    std::optional<site::Outcome> confirmed;
    if (outcome.needs_go_live && !failure->sites.empty()) {
        failure->confirmed_dead = failure->sites;
        confirmed = site::what_if(topology, *failure);
    }
    std::vector<site::Finding> capacity;
    if (!whatif.add_vms.empty()) {
        capacity = site::check_capacity(topology);
    }
    const site::Times times = site::times(topology);
    if (options.json) {
        Json json = outcome_json(outcome);
        json["times"] = times_json(times);
        if (failure->link && times.ended_ms() > 0) {
            json["ended_itself_after_seconds"] = times.watchdog_timeout_seconds();
        }
        json["written_on_both_sides"] = site::written_on_both_sides(topology, outcome);
        if (confirmed) {
            json["after_go_live"] = outcome_json(*confirmed);
        }
        if (!whatif.add_vms.empty()) {
            json["findings"] = to_json(capacity);
        }
        print_json(json);
    } else {
        print_outcome(options, outcome);
        print_times(times, failure->link, loaded.topology->has_remote_nodes());
        if (outcome.needs_go_live) {
            fmt::print(go_live_hint);
        }
        if (confirmed) {
            fmt::print("After \"twinsite go-live\" of the surviving site:\n");
            print_outcome(options, *confirmed);
        }
        print_findings(options, capacity);
    }
    const bool good = all_run(confirmed ? *confirmed : outcome) && capacity.empty();
    return good ? Exit::fine : Exit::findings;
}

} // namespace twinsite::cli
