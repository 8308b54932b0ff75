#include "lib/operations/status/recommended_settings.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/kept_fua.hpp>
#include <twinsite/config/topology_file.hpp>
#include <twinsite/deploy/backing_disk_rules.hpp>
#include <twinsite/deploy/chap_secret.hpp>
#include <twinsite/deploy/new_host.hpp>
#include <twinsite/operations/domains.hpp>
#include <twinsite/operations/input_checks.hpp>
#include <twinsite/operations/inspection.hpp>
#include <twinsite/operations/json.hpp>
#include <twinsite/operations/local_checks.hpp>
#include <twinsite/operations/networks.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/present.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

using Findings = std::vector<site::Finding>;

void add_findings(Findings& all, Findings more) {
    all.insert(all.end(), std::make_move_iterator(more.begin()),
               std::make_move_iterator(more.end()));
}

/// What only a node can answer and was not asked here; a sentence for each.
std::vector<std::string> not_compared(const Environment& env, const site::Topology& topology,
                                      const CheckRequest& check) {
    const std::string& name = env.node;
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

/// Skips duplicates: a file and the running configuration often have the same fault.
void add_new_findings(Findings& all, Findings more) {
    std::erase_if(more, [&](const site::Finding& finding) {
        return std::ranges::any_of(all, [&](const site::Finding& each) {
            return each.code == finding.code && each.problem == finding.problem;
        });
    });
    add_findings(all, std::move(more));
}

/// The domain XMLs: on a node where the topology says, elsewhere in a directory of copies.
Findings check_domain_files(Environment& env, const site::Topology& topology,
                            const CheckRequest& check, std::vector<std::string>& left_out) {
    const bool on_node = topology.node(env.node) != nullptr;
    if (check.vm_config_dir.empty() && !on_node) {
        return {}; // not_compared() says so
    }
    const VmDomains domains = read_vm_domains(topology, check.vm_config_dir);
    Findings findings = domains.unreadable;
    add_findings(findings, site::check_domains(topology, domains.readable));
    if (check.vm_config_dir.empty()) {
        const site::InitiatorTimeouts timeout = initiator_timeouts(env.root);
        for (const auto& [vm, domain] : domains.readable) {
            add_findings(findings, site::check_initiator(topology, vm, domain, timeout));
        }
    }
    if (check.live && on_node) {
        if (const auto cpus = check_host_cpus(env, topology, domains.readable)) {
            add_findings(findings, *cpus);
        } else {
            left_out.push_back("CPU models not compared: " + cpus.error().message);
        }
    }
    return findings;
}

Findings check_udev_here(const Environment& env, const site::Topology& topology) {
    std::error_code absent;
    if (!std::filesystem::exists(env.path("/run/udev/control"), absent) ||
        deploy::is_undeployed(env.root)) {
        return {};
    }
    return deploy::check_backing_disk_rules(
        topology, env.node, read_file(env.path(deploy::backing_disk_rules_file)).value_or(""));
}

Findings check_fua_here(const Environment& env) {
    std::error_code absent;
    if (!std::filesystem::exists(env.path(kept_fua_file), absent)) {
        return {};
    }
    return {{"fua-kept", site::Severity::notice, kept_fua_file,
             "LIO targets advertise FUA by default, as they did in release 0.1.0",
             "See \"Turn off FUA\" in upgrade.md."}};
}

/// An initiator name is no secret: it is on qemu's command line.
Findings check_chap(const site::Topology& topology) {
    Findings findings;
    for (const site::Lun& lun : topology.luns) {
        const bool used = std::ranges::any_of(topology.vms, [&](const site::Vm& vm) {
            return std::ranges::count(vm.luns, lun.name) > 0;
        });
        if (used && site::capabilities_of(lun).iscsi && lun.target.chap_secret_file.empty()) {
            findings.push_back(
                {"chap-off", site::Severity::notice, "/luns/" + lun.name + "/target",
                 fmt::format("any local user of a host can open the disks on {}", lun.name),
                 fmt::format("Set \"chap_secret_file\" to {}; see \"Enable CHAP\" in grants.md.",
                             deploy::generated_chap_file)});
        }
    }
    return findings;
}

/// These VMs have no volumes or domain XML yet, so they count only for capacity.
Status include_rvtools(CheckReport& report, site::Topology topology, const RvtoolsInput& input) {
    for (const site::Finding& outdated : site::check_capacity(topology)) {
        std::erase_if(report.findings, [&](const site::Finding& each) {
            return each.code == outdated.code && each.problem == outdated.problem;
        });
    }
    report.rvtools = TRY(add_rvtools_vms(topology, input));
    report.capacity = site::capacity(topology);
    add_findings(report.findings, site::check_capacity(topology));
    return {};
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

} // namespace

Result<CheckReport> check_topology(Environment& env, const CheckRequest& request) {
    if (request.live && request.rvtools.file.empty() && lacks_topology(env)) {
        auto status = TRY(read_status_without_topology(env));
        return CheckReport{std::move(status.findings), {}, std::move(status.not_compared)};
    }
    auto loaded = TRY(or_bad_request(config::load_topology(env.topology_file)));
    if (!loaded.topology) {
        return CheckReport{std::move(loaded.findings)};
    }
    const site::Topology& topology = *loaded.topology;
    CheckReport report{site::check(topology), site::capacity(topology),
                       not_compared(env, topology, request)};
    Findings& findings = report.findings;
    TRY(request.rvtools.file.empty() ? Status()
                                     : include_rvtools(report, topology, request.rvtools));
    add_findings(findings, site::check_lun_subnets(topology));
    add_findings(findings, check_pdu_models(env, topology));
    add_findings(findings, check_secret_contents(topology));
    add_findings(findings, check_domain_files(env, topology, request, report.not_compared));
    add_findings(findings, check_corosync_here(topology, env.node, env.root));
    add_findings(findings, check_fencing_secrets_here(topology, env.node));
    add_findings(findings, check_lvm_here(env, topology));
    add_findings(findings, check_udev_here(env, topology));
    add_findings(findings, check_fua_here(env));
    add_findings(findings, check_chap(topology));
    const std::string text = TRY(read_topology_text(env));
    add_findings(findings, TRY(check_recommended_settings(topology, text)));
    if (request.live) {
        auto status = TRY(read_status(env, topology, true));
        add_new_findings(findings, std::move(status.findings));
        if (request.rvtools.file.empty()) {
            report.capacity = site::present_capacity(topology, status.map);
        }
        if (env.cluster.acts() && topology.node(env.node) != nullptr) {
            add_findings(findings, check_logins(env, topology));
            add_findings(findings, probe_networks(env, topology, report.not_compared));
        }
        add_findings(findings, check_mirrors_here(env, topology));
        if (topology.policy.isolation == site::Isolation::majority) {
            add_new_findings(findings, check_sbd_here(topology, env.node, env.root));
        }
        std::ranges::move(status.not_compared, std::back_inserter(report.not_compared));
    }
    site::sort_findings(findings);
    return report;
}

Json to_json(const CheckReport& report) {
    Json json{{"findings", to_json(report.findings)}};
    if (report.rvtools) {
        json["rvtools"] = to_json(*report.rvtools);
    }
    if (report.capacity) {
        json["capacity"] = capacity_json(*report.capacity);
    }
    if (report.capacity || !report.not_compared.empty()) {
        json["not_compared"] = report.not_compared;
    }
    return json;
}

} // namespace twinsite::operations
