// Which LUNs lack the protection of volume grants.
#pragma once

#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

#include <vector>

namespace twinsite::site {

std::vector<Finding> check_grants(const Topology& topology);

} // namespace twinsite::site
