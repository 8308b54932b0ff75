// Findings about the memory that storage nodes need for their LUNs.
#pragma once

#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

#include <vector>

namespace twinsite::site {

std::vector<Finding> check_host_reserves(const Topology& topology);

} // namespace twinsite::site
