// `network add`, `network list` and `network remove`.
#include "lib/operations/networks/network_hosts.hpp"
#include "lib/operations/provision/stages.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/guest_networks.hpp>
#include <twinsite/domain/source.hpp>
#include <twinsite/operations/domains.hpp>
#include <twinsite/operations/networks.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

std::vector<std::string> vms_on(const site::Network& network, const VmDomains& domains) {
    std::vector<std::string> names;
    for (const auto& [vm, domain] : domains.readable) {
        const site::Xml* devices = domain.child("devices");
        if (devices != nullptr && std::ranges::any_of(devices->children, [&](const site::Xml& nic) {
                return nic.name == "interface" &&
                       domain::uplink_of(nic).bridge == network.guest_bridge();
            })) {
            names.push_back(vm.name);
        }
    }
    return names;
}

Json definition_of(const site::Network& network) {
    Json json = Json::object();
    for (const auto& [key, name] :
         {std::pair("bridge", network.bridge), std::pair("uplink", network.uplink)}) {
        if (!name.empty()) {
            json[key] = name;
        }
    }
    if (network.vlan > 0) {
        json["vlan"] = network.vlan;
    }
    return json;
}

/// The step that brings the hosts in line with TOPOLOGY. Only a problem with SUBJECT refuses it.
Result<Plan> plan_interfaces(Environment& env, const site::Topology& topology,
                             const std::string& subject) {
    HostSetup setup = TRY(plan_network_hosts(env, topology, present_compute_hosts(env, topology)));
    bool refused = false;
    for (deploy::Check& check : setup.checks) {
        refused = refused || check.subject == subject;
        check.verdict = check.subject == subject ? check.verdict : deploy::Verdict::warning;
    }
    env.reporter.checks(setup.checks);
    if (refused) {
        return fail(ErrorKind::conflict, "the hosts are not ready; nothing was changed");
    }
    Plan steps;
    add_network_step(steps, env, setup);
    return steps;
}

Step probe_step(Environment& env, site::Topology topology, const site::Network& network) {
    topology.networks = {network};
    return {.name = "verify that the network connects all compute hosts",
            .effect = Effect::none,
            .run = [&env, topology] {
                std::vector<std::string> left_out;
                const auto findings = probe_networks(env, topology, left_out);
                env.reporter.findings(findings);
                for (const std::string& sentence : left_out) {
                    env.reporter.warning("warning: " + sentence);
                }
                env.findings_remain |= !findings.empty();
                return Status();
            }};
}

} // namespace

Result<Plan> plan(Environment& env, const AddNetworkRequest& request) {
    const site::Network& network = request.network;
    const site::Topology topology = TRY(load_topology(env));
    const site::Network* existing = topology.network(network.name);
    if (existing != nullptr && *existing != network) {
        return fail(ErrorKind::conflict, fmt::format("network {} already exists, as {}",
                                                     network.name, deploy::describe(*existing)));
    }
    const Edit edit = existing != nullptr
                          ? Edit(unchanged)
                          : setting({"networks", network.name}, definition_of(network).dump());
    const EditedTopology target = TRY(or_bad_request(edit_topology(env, edit)));
    Plan steps = TRY(plan_interfaces(env, target.topology, "network " + network.name));
    if (existing == nullptr) {
        steps.add(commit_step(env, "update the topology", edit));
    }
    steps.append(plan_distribution(env, target));
    steps.add(probe_step(env, target.topology, network));
    return steps;
}

Result<Plan> plan(Environment& env, const RemoveNetworkRequest& request) {
    const site::Topology topology = TRY(load_topology(env));
    const site::Network* network = topology.network(request.name);
    if (is_continued(env, network == nullptr)) {
        return finish_removal(env);
    }
    TRY(bridge_of_network(topology, request.name).map([](const std::string&) {}));
    const VmDomains domains = read_vm_domains(topology);
    if (!domains.unreadable.empty()) {
        return fail(refusal_for(domains.unreadable.front()));
    }
    if (const auto vms = vms_on(*network, domains); !vms.empty() && network->has_own_bridge()) {
        return fail(ErrorKind::conflict,
                    fmt::format("network {} is used by {}; change that with \"twinsite vm set\"",
                                request.name, join(vms, ", ")));
    }
    const Edit edit = removing({"networks", request.name});
    const EditedTopology target = TRY(edit_topology(env, edit));
    Plan steps = TRY(plan_interfaces(env, target.topology, "networks"));
    steps.add(commit_step(env, "update the topology", edit));
    steps.append(plan_distribution(env, target));
    return steps;
}

Result<Json> list_networks(Environment& env) {
    const site::Topology topology = TRY(load_topology(env));
    const VmDomains domains = read_vm_domains(topology);
    Json networks = Json::array();
    for (const site::Network& network : topology.networks) {
        Json& entry = networks.emplace_back(Json{{"name", network.name}});
        entry.update(definition_of(network));
        entry["guest_bridge"] = network.guest_bridge();
        entry["vms"] = vms_on(network, domains);
    }
    return Json{{"networks", std::move(networks)}};
}

} // namespace twinsite::operations
