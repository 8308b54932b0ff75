// What the guests' networks need of the compute hosts.
#pragma once

#include "lib/operations/storage/host_setup.hpp"

namespace twinsite::operations {

/// The compute hosts that are not known to be down.
std::vector<std::string> present_compute_hosts(Environment& env, const site::Topology& topology);

/// Creates what HOSTS lack, and deletes the interfaces of networks that TOPOLOGY does not have.
Result<HostSetup> plan_network_hosts(Environment& env, const site::Topology& topology,
                                     const std::vector<std::string>& hosts);
/// The same for the compute hosts that have reported; nothing if there are no networks.
Result<HostSetup> plan_network_hosts(Machines& machines);
/// Adds the commands of SETUP as one step, if there are any.
void add_network_step(Plan& plan, Environment& env, const HostSetup& setup);

/// The guest bridge of the network NAME; otherwise NAME, which is then a bridge.
std::string bridge_called(const site::Topology& topology, const std::string& name);
/// Error invalid_config: there is no such network.
Result<std::string> bridge_of_network(const site::Topology& topology, const std::string& name);

/// Gives the NICs of DOMAIN that are on an Open vSwitch bridge their virtual port. Returns those
/// bridges. Error conflict: one is of another kind on some host.
Result<std::set<std::string>> add_virtual_ports(Environment& env, const site::Topology& topology,
                                                site::Xml& domain);

} // namespace twinsite::operations
