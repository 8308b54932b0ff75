// Predictions and explanations that start from the cluster as it is now.
#pragma once

#include <twinsite/site/capacity.hpp>
#include <twinsite/site/finding.hpp>
#include <twinsite/site/site_map.hpp>
#include <twinsite/site/what_if.hpp>

namespace twinsite::site {

/// FAILURE together with what has failed already: nodes, replicas and the witness's vote. QUORUM
/// is Corosync's view, if it is known.
Failure with_present_failures(const Topology& topology, const ClusterState& state,
                              const std::optional<Quorum>& quorum, Failure failure);

/// Whether NODE could start a VM now.
bool is_available(const NodeEntry& node);
/// HOME, or the other site while HOME has no available host.
std::string present_home(const SiteMap& map, const std::string& home);
/// "", or a LUN with VMs that has no usable replica outside LOST, which is a site or a node.
std::string lun_lost_with(const SiteMap& map, std::string_view lost);
/// As capacity(), with the available hosts and usable replicas of MAP only.
CapacityReport present_capacity(const Topology& topology, const SiteMap& map);

/// Puts a finding in front for each site that is down or unreachable, and sets `caused_by` of the
/// findings that it explains.
void lead_with_causes(const Topology& topology, const SiteMap& map, std::vector<Finding>& findings);

} // namespace twinsite::site
