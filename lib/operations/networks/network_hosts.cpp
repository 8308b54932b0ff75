#include "lib/operations/networks/network_hosts.hpp"

#include <twinsite/base/error_code.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/guest_networks.hpp>
#include <twinsite/domain/source.hpp>
#include <twinsite/operations/networks.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

std::map<std::string, Result<deploy::Links>> links_of_hosts(Environment& env,
                                                            const std::vector<std::string>& hosts) {
    std::map<std::string, deploy::Errand> requests;
    for (const std::string& host : hosts) {
        requests[host].run = deploy::list_links();
    }
    std::map<std::string, Result<deploy::Links>> links;
    for (const auto& [host, answer] : env.remote.ask_each(requests, std::chrono::minutes(1))) {
        links[host] = answer ? deploy::parse_links(answer->output.out) : fail(answer.error());
    }
    return links;
}

void add_network_commands(HostSetup& setup, const std::string& host, const std::string& what,
                          const Result<std::vector<deploy::Program>>& commands,
                          const std::string& subject) {
    if (!commands) {
        setup.checks.push_back({host, subject, deploy::Verdict::error, commands.error().message});
        return;
    }
    for (const deploy::Program& command : *commands) {
        setup.steps.push_back({host, what, command});
    }
}

bool needs_virtual_port(const site::Topology& topology, const site::Xml& nic) {
    return nic.name == "interface" && nic.get("type") == "bridge" &&
           nic.child("virtualport") == nullptr &&
           std::ranges::none_of(topology.networks, [&](const site::Network& network) {
               return network.has_own_bridge() &&
                      network.guest_bridge() == domain::uplink_of(nic).bridge;
           });
}

} // namespace

std::vector<std::string> present_compute_hosts(Environment& env, const site::Topology& topology) {
    std::vector<std::string> hosts;
    for (const site::Node& node : present_nodes(env, topology.nodes)) {
        if (node.compute) {
            hosts.push_back(node.name);
        }
    }
    return hosts;
}

Result<HostSetup> plan_network_hosts(Environment& env, const site::Topology& topology,
                                     const std::vector<std::string>& hosts) {
    HostSetup setup;
    for (const auto& [host, links] : links_of_hosts(env, hosts)) {
        if (!links) {
            return fail(links.error().in(host));
        }
        add_network_commands(setup, host, "remove the unused networks",
                             deploy::removal_commands(topology.networks, *links), "networks");
        for (const site::Network& network : topology.networks) {
            add_network_commands(setup, host, "set up the network " + network.name,
                                 deploy::network_commands(network, *links),
                                 "network " + network.name);
        }
    }
    return setup;
}

Result<HostSetup> plan_network_hosts(Machines& machines) {
    const site::Topology& topology = machines.topology();
    std::vector<std::string> hosts;
    for (const auto& report : machines.reports()) {
        if (!topology.networks.empty() && topology.node(report.first)->compute) {
            hosts.push_back(report.first);
        }
    }
    return hosts.empty() ? HostSetup() : plan_network_hosts(machines.env(), topology, hosts);
}

void add_network_step(Plan& plan, Environment& env, const HostSetup& setup) {
    if (setup.steps.empty()) {
        return;
    }
    plan.add({.name = "configure the guests' networks on the hosts",
              .details = command_lines(setup.steps),
              .run = [&env, steps = setup.steps]() -> Status {
                  for (const deploy::Step& step : steps) {
                      TRY(env.remote.run_ok(step.node, step.program).map([](const auto&) {}));
                  }
                  return {};
              }});
}

Status set_up_local_networks(Environment& env) {
    const site::Topology topology = TRY(load_topology(env));
    const site::Node* node = topology.node(env.node);
    if (node == nullptr || !node->compute || topology.networks.empty()) {
        return {};
    }
    const HostSetup setup = TRY(plan_network_hosts(env, topology, {env.node}));
    std::map<std::string, std::string> failures;
    for (const deploy::Check& check : setup.checks) {
        failures[check.subject] = check.text;
    }
    for (const deploy::Step& step : setup.steps) {
        if (!failures.contains(step.what)) {
            if (const auto done = env.remote.run_ok(step.node, step.program); !done) {
                failures[step.what] = done.error().message;
            }
        }
    }
    for (const auto& [what, why] : failures) {
        env.reporter.warning(fmt::format("error: {}: {}", what, why));
    }
    return failures.empty() ? Status() : fail(ErrorKind::conflict, "some networks are not set up");
}

std::string bridge_called(const site::Topology& topology, const std::string& name) {
    const site::Network* network = topology.network(name);
    return network == nullptr ? name : network->guest_bridge();
}

Result<std::string> bridge_of_network(const site::Topology& topology, const std::string& name) {
    std::vector<std::string> names(topology.networks.size());
    std::ranges::transform(topology.networks, names.begin(), &site::Network::name);
    if (topology.network(name) == nullptr) {
        return bad_request(unknown_object("network", name, names));
    }
    return bridge_called(topology, name);
}

Result<std::set<std::string>> add_virtual_ports(Environment& env, const site::Topology& topology,
                                                site::Xml& domain) {
    std::set<std::string> bridges;
    std::optional<std::map<std::string, Result<deploy::Links>>> hosts;
    for (site::Xml& nic : domain.ensure("devices").children) {
        if (!needs_virtual_port(topology, nic)) {
            continue;
        }
        if (!hosts) { // the preflight reports those that do not answer
            hosts = links_of_hosts(env, present_compute_hosts(env, topology));
        }
        const std::string bridge = domain::uplink_of(nic).bridge;
        std::map<bool, std::string> by_kind;
        for (const auto& [host, links] : *hosts) {
            if (links) {
                by_kind.emplace(deploy::is_open_vswitch(*links, bridge), host);
            }
        }
        if (by_kind.size() > 1) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} is an Open vSwitch bridge on {}, but not on {}",
                                    printable(bridge), by_kind[true], by_kind[false]));
        }
        if (by_kind.contains(true)) {
            nic.ensure("virtualport").set("type", "openvswitch");
            bridges.insert(bridge);
        }
    }
    return bridges;
}

} // namespace twinsite::operations
