// Predictions and explanations that start from the cluster as it is now.
#pragma once

#include <twinsite/site/availability.hpp>
#include <twinsite/site/capacity.hpp>
#include <twinsite/site/finding.hpp>
#include <twinsite/site/what_if.hpp>

namespace twinsite::site {

/// FAILURE together with what has failed already: nodes, replicas and the witness's vote. QUORUM
/// is Corosync's view, if it is known.
Failure with_present_failures(const Topology& topology, const ClusterState& state,
                              const std::optional<Quorum>& quorum, Failure failure);

/// As capacity(), with the available hosts and usable replicas of MAP only.
CapacityReport present_capacity(const Topology& topology, const SiteMap& map);

/// Puts a finding in front for each site that is down or unreachable, and sets `caused_by` of the
/// findings that it explains.
void lead_with_causes(const Topology& topology, const SiteMap& map, std::vector<Finding>& findings);

} // namespace twinsite::site
