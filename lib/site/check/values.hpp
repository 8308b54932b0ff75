// Well-formed values that the agents, Corosync or DRBD cannot use. The topology still opens, so
// that an existing cluster can be inspected and repaired.
#pragma once

#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

namespace twinsite::site {

/// value-rejected
std::vector<Finding> check_values(const Topology& topology);

} // namespace twinsite::site
