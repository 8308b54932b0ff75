#include "cli/commands/status.hpp"
#include "cli/commands/vmware.hpp"
#include "cli/frontend/output.hpp"

#include <twinsite/base/table.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/whatif.hpp>

#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

constexpr const char* go_live_hint =
    "Any further failover requires an operator to run \"twinsite go-live\".\n";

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

void print_fates(const Context& context, const site::Outcome& outcome) {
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
    for (const std::string& line : table_lines(rows, context.colour)) {
        fmt::print("{}\n", line);
    }
    for (const std::string& remark : outcome.remarks) {
        fmt::print("  {}\n", remark);
    }
}

double in_seconds(std::int64_t milliseconds) {
    return static_cast<double>(milliseconds) / 1'000;
}

void print_times(const site::Times& times, bool partition, bool remote_nodes) {
    fmt::print("A host failure is detected after {:.1f} s (token {:.1f} s, consensus {:.1f} s).\n",
               in_seconds(times.noticed_ms()), in_seconds(times.token_ms),
               in_seconds(times.consensus_ms));
    if (remote_nodes) {
        fmt::print("A remote node failure is detected within {} s.\n",
                   site::remote_interval_s + times.remote_timeout_s());
    }
    if (!partition) {
        return;
    }
    fmt::print("On VMs that keep running, writes pause for about {:.1f} s.\n",
               in_seconds(times.pause_ms()));
    if (times.ended_ms() > 0) {
        fmt::print("The side without quorum self-fences within {} s of the network partition.\n",
                   times.watchdog_timeout_seconds());
    }
}

void print_whatif(const Context& context, const operations::LiveWhatIfReport& live) {
    fmt::print("Pacemaker, from the current cluster state{}, would:\n",
               live.seen_from.empty() ? "" : " and seen from " + live.seen_from);
    for (const auto& movement : live.movements) {
        fmt::print("  {}\n", site::to_text(movement));
    }
    if (live.movements.empty()) {
        fmt::print("  do nothing\n");
    }
    if (!live.vms_down.empty()) {
        fmt::print("These VMs would be stopped: {}\n", join(live.vms_down, ", "));
    }
    if (!live.vms_waiting.empty()) {
        fmt::print("These VMs would run, but wait for an unavailable LUN: {}\n",
                   join(live.vms_waiting, ", "));
    }
    if (live.quorum_lost) {
        fmt::print("These nodes would have no quorum.\n");
    }
    if (live.needs_go_live) {
        fmt::print("{}", live.findings ? "Any further failover requires an operator; see \"Site "
                                         "failover\" in by-hand.md.\n"
                                       : go_live_hint);
    }
    if (live.findings) {
        print_findings(context, *live.findings);
        fmt::print("There is no {}, so sites, LUNs and VMs were derived from the CIB.\n",
                   context.env.topology_file);
    }
}

void print_whatif(const Context& context, const operations::WhatIfReport& predicted) {
    if (predicted.rvtools) {
        fmt::print("{}", vmware::to_text(*predicted.rvtools));
    }
    print_fates(context, predicted.outcome);
    print_times(site::times(predicted.topology), predicted.partition,
                predicted.topology.has_remote_nodes());
    if (predicted.outcome.needs_go_live) {
        fmt::print(go_live_hint);
    }
    if (predicted.after_go_live) {
        fmt::print("After \"twinsite go-live\" of the surviving site:\n");
        print_fates(context, *predicted.after_go_live);
    }
    if (predicted.capacity) {
        print_findings(context, *predicted.capacity);
    }
}

Exit show_whatif(const Context& context, const auto& predicted) {
    if (context.json) {
        print_json(operations::to_json(predicted));
    } else {
        print_whatif(context, predicted);
    }
    return predicted.survives() ? Exit::fine : Exit::findings;
}

} // namespace

void add_whatif_command(Command& root) {
    Command& command = root.command("whatif", "Predict where VMs and LUNs run after a failure");
    auto& request = command.values<operations::WhatIfRequest>();
    auto& live = command.values<bool>();
    command.options = {
        {.names = "--fail",
         .target = &request.fail,
         .help = "node:NAME, power:NAME, pdu:NAME, site:NAME, storage:NAME, fabric:NUMBER or link; "
                 "may be repeated",
         .greedy = true},
        {.names = "--add-vm",
         .target = &request.add_vms,
         .help = "Simulate an additional VM: memory_mib=N,home=SITE[,name=NAME][,lun=LUN]",
         .greedy = true},
        {"--live", &live, "Run Pacemaker's scheduler on the current cluster state"}};
    add_rvtools_options(command, request.rvtools);
    command.action = [&request, &live](Context& context) -> Result<Exit> {
        if (live) {
            return show_whatif(context, TRY(operations::simulate_failure(context.env, request)));
        }
        return show_whatif(context, TRY(operations::predict_failure(context.env, request)));
    };
}

} // namespace twinsite::cli
