// Findings about hosts that are not ready, and the VMs that wait for them.
#pragma once

#include <twinsite/site/finding.hpp>
#include <twinsite/site/state.hpp>
#include <twinsite/site/topology.hpp>

#include <map>
#include <string>
#include <vector>

namespace twinsite::site {

/// The preferred host of each running VM that would fail back to it if that host were ready.
using AwaitedHosts = std::map<std::string, std::string>;
AwaitedHosts awaited_hosts(const Topology& topology, const ClusterState& state);

/// node-unready, node-settling
void check_readiness(const ClusterState& state, const AwaitedHosts& awaited,
                     std::vector<Finding>& findings);

} // namespace twinsite::site
