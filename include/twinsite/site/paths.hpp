// The paths from the compute nodes to LUNs with fixed portals. Pure.
#pragma once

#include <twinsite/site/site_map.hpp>

#include <string>
#include <vector>

namespace twinsite::site {

/// Sets `presented_on` and `paths`. The rest of LUN must be complete.
void map_paths(const Topology& topology, const ClusterState& state, LunEntry& lun);

/// The paths to one portal.
struct PortalSummary {
    std::string text{}; ///< "active for 3 of 4 hosts, DOWN for rz1-b"
    bool healthy = false;
};
PortalSummary summarize_paths(const LunEntry& lun, const Portal& portal);

/// Why hosts other than IGNORED could not use LUN if NODE served it; "" if no reason is known.
std::string why_unreachable(const LunEntry& lun, const std::string& node,
                            const std::vector<std::string>& ignored = {});

/// Lost fabrics and paths, and stopped services that paths depend on.
std::vector<Finding> check_paths(const ClusterState& state, const SiteMap& map);

} // namespace twinsite::site
