#include "cli/command.hpp"
#include "cli/commands.hpp"
#include "cli/live.hpp"
#include "cli/local_checks.hpp"
#include "cli/machines.hpp"
#include "cli/output.hpp"
#include "cli/vm/hosts.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/cluster/simulation.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/quorum/votes.hpp>
#include <twinsite/site/capacity.hpp>
#include <twinsite/site/check.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>

namespace twinsite::cli {

namespace {

using Findings = std::vector<site::Finding>;

void append(Findings& all, Findings more) {
    all.insert(all.end(), std::make_move_iterator(more.begin()),
               std::make_move_iterator(more.end()));
}

/// What only a node can answer and was not asked here; a sentence for each.
std::vector<std::string> not_compared(const site::Topology& topology, const CheckOptions& check) {
    const std::string name = own_name();
    std::vector<std::string> sentences;
    if (topology.node(name) != nullptr) {
        return sentences;
    }
    const std::string why =
        fmt::format("this host is called \"{}\", which is not a node in the topology", name);
    if (check.vm_config_dir.empty() && !topology.vms.empty()) {
        sentences.push_back(fmt::format(
            "domain XMLs not compared: {}; specify a directory of copies with --vm-config-dir",
            why));
    }
    if (check.live) {
        sentences.push_back(
            fmt::format("options of DRBD and sbd not compared: {}; run this on the nodes", why));
    }
    return sentences;
}

/// Of MORE what ALL does not say yet: a file and what is in force are often wrong in the same way.
void append_news(Findings& all, const Findings& more) {
    for (const site::Finding& finding : more) {
        const bool known = std::any_of(all.begin(), all.end(), [&](const site::Finding& each) {
            return each.code == finding.code && each.problem == finding.problem;
        });
        if (!known) {
            all.push_back(finding);
        }
    }
}

/// The domain XMLs: on a node where the topology says, elsewhere in a directory of copies.
Findings check_domains(const site::Topology& topology, const CheckOptions& check,
                       std::vector<std::string>& left_out) {
    const bool on_node = topology.node(own_name()) != nullptr;
    if (check.vm_config_dir.empty() && !on_node) {
        return {}; // not_compared() says so
    }
    const VmDomains domains = read_vm_domains(topology, check.vm_config_dir);
    Findings findings = domains.unreadable;
    append(findings, site::check_domains(topology, domains.readable));
    if (check.vm_config_dir.empty()) {
        const site::InitiatorTimeouts timeout = initiator_timeouts();
        for (const auto& [vm, domain] : domains.readable) {
            append(findings, site::check_initiator(topology, vm, domain, timeout));
        }
    }
    if (check.live && on_node) {
        if (const auto cpus = check_host_cpus(topology, domains.readable)) {
            append(findings, *cpus);
        } else {
            left_out.push_back("CPU models not compared: " + cpus.error().message);
        }
    }
    return findings;
}

Result<Findings> check_cluster(const site::Topology& topology) {
    const auto live = TRY(look_at_cluster());
    // From a machine without Corosync there is nothing to be said of it.
    std::optional<site::Quorum> quorum;
    if (auto asked = quorum::read_quorum()) {
        quorum = *std::move(asked);
    }
    auto findings = site::check_waiting(topology, live.state, quorum);
    append(findings, site::check_cluster(topology, live.cib, live.state));
    append(findings, check_mirrors_here(topology, own_name()));
    append(findings, check_sbd_here(topology, own_name()));
    if (quorum) {
        append(findings, site::check_quorum(topology, *quorum));
    }
    return findings;
}

Json capacity_json(const site::CapacityReport& report) {
    Json losses = Json::array();
    for (const auto& loss : report.losses) {
        losses.push_back({{"kind", loss.is_site ? "site" : "host"},
                          {"name", loss.name},
                          {"verdict", std::string(site::to_string(loss.verdict))},
                          {"proven", loss.packing != site::Packing::no_plan_found},
                          {"displaced_mib", loss.displaced_mib},
                          {"free_mib", loss.free_mib},
                          {"reason", loss.reason}});
    }
    Json headroom = Json::object();
    for (const auto& site : report.headroom) {
        headroom[site.site] = site.largest_vm_mib;
    }
    return {{"known", report.known},
            {"losses", std::move(losses)},
            {"largest_vm_that_may_be_added_mib", std::move(headroom)}};
}

void print_capacity(const site::CapacityReport& report) {
    if (!report.known) {
        fmt::print("capacity: not checked, \"memory_mib\" is not set for every compute node\n");
        return;
    }
    for (const auto& loss : report.losses) {
        fmt::print("capacity: loss of {} {}: {} ({} MiB displaced, {} MiB free){}{}\n",
                   loss.is_site ? "site" : "host", loss.name, site::to_string(loss.verdict),
                   loss.displaced_mib, loss.free_mib, loss.reason.empty() ? "" : ": ", loss.reason);
    }
    for (const auto& site : report.headroom) {
        fmt::print("capacity: {} can take one more VM of up to {} MiB\n", site.site,
                   site.largest_vm_mib);
    }
}

} // namespace

Exit run_check(const Options& options, const CheckOptions& check) {
    auto loaded = config::load_topology(options.topology);
    if (!loaded) {
        return report(options, loaded.error(), Exit::usage);
    }
    if (!loaded->topology) {
        print_findings(options, loaded->findings);
        return Exit::findings;
    }
    const site::Topology& topology = *loaded->topology;
    Findings findings = site::check(topology);
    auto left_out = not_compared(topology, check);
    append(findings, site::check_lun_subnets(topology));
    append(findings, check_domains(topology, check, left_out));
    append(findings, check_corosync_here(topology, own_name()));
    append(findings, check_fencing_secrets_here(topology, own_name()));
    if (check.live) {
        auto live = check_cluster(topology);
        if (!live) {
            return report(options, live.error(), Exit::cluster);
        }
        append_news(findings, *live);
        // Where this is no node, not_compared() has said so.
        const auto compared = compare_nodes(options, topology);
        append(findings, compared.findings);
        left_out.insert(left_out.end(), compared.left_out.begin(), compared.left_out.end());
    }
    site::sort_findings(findings);
    const auto capacity = site::capacity(topology);
    if (options.json) {
        print_json({{"findings", to_json(findings)},
                    {"capacity", capacity_json(capacity)},
                    {"not_compared", left_out}});
    } else {
        print_findings(options, findings);
        print_capacity(capacity);
        for (const std::string& sentence : left_out) {
            fmt::print("{}\n", sentence);
        }
        if (findings.empty()) {
            fmt::print("{}: no {}problems found\n", options.topology,
                       left_out.empty() ? "" : "other ");
        }
    }
    return exit_for(findings);
}

} // namespace twinsite::cli
