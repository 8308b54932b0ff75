// The checks that assess() combines.
#pragma once

#include <twinsite/site/assessment.hpp>

#include <string>
#include <vector>

namespace twinsite::site {

/// VMs and LUNs that are out of service, each with its cause. Sets `outage` in MAP's entries.
std::vector<Finding> check_outages(const Topology& topology, const ClusterState& state,
                                   SiteMap& map);

/// Whether ACTION is an agent's report that I/O does not complete.
bool reports_blocked_io(const FailedAction& action);

/// The IDs of the LUN's mirror and, unless it is converged, of its address and target.
std::vector<std::string> essential_resources(const Lun& lun);

/// "start failed on rz1-a, rz1-b: REASON", for the failures that are not degraded results.
std::string failure_summary(const ResourceState& resource);

/// Resources that are degraded, unmanaged, duplicated or have failed without causing an outage.
std::vector<Finding> check_resources(const Topology& topology, const ClusterState& state,
                                     const SiteMap& map);

/// The same for a resource that is not in the site map, which is also reported if it is stopped.
void check_other_resource(const ResourceState& resource, bool is_fence_device,
                          const ClusterState& state, std::vector<Finding>& findings);

/// Nodes, links, the witness and thin pools.
std::vector<Finding> check_infrastructure(const ClusterState& state, const SiteMap& map);

/// Whether a boolean cluster property is set to true.
bool property_is_true(const ClusterState& state, std::string_view name);

} // namespace twinsite::site
