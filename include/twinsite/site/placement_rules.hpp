// Checks of "allowed_hosts" and "anti_affinity". Pure.
#pragma once

#include <twinsite/site/finding.hpp>
#include <twinsite/site/state.hpp>
#include <twinsite/site/topology.hpp>

namespace twinsite::site {

/// The cause and the remedy if running VM on HOST would break a rule now, otherwise "".
std::string rule_against(const Topology& topology, const ClusterState& state, const Vm& vm,
                         std::string_view host);

/// placement-rules-conflict
std::vector<Finding> check_placement_rules(const Topology& topology);
/// placement-rule-violated
std::vector<Finding> check_placement_rules(const Topology& topology, const ClusterState& state);

} // namespace twinsite::site
