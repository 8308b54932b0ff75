// What depends on the number of a LUN's volumes, and the order in which they resynchronize.
#pragma once

#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

namespace twinsite::site {

/// Of one LUN, apart from its grant volume.
inline constexpr std::int64_t most_tested_volumes = 100;

/// The timeout of an action on all volumes of LUN, such as "60s". SECONDS suffice for 50 of them.
std::string lun_timeout(const Lun& lun, std::int64_t seconds);
std::vector<Finding> check_lun_sizes(const Topology& topology);

/// All LUNs, as they resynchronize if any has a priority. New DRBD options must be applied in this
/// order, because DRBD refuses a circular "resync-after".
std::vector<const Lun*> resync_order(const Topology& topology);

/// The one among CANDIDATES for a new VM's volumes: on the storage node that holds the least, and
/// below the tested size. The first one wins a tie. Null if there are none.
const Lun* least_used_lun(const Topology& topology, const std::vector<const Lun*>& candidates);

} // namespace twinsite::site
