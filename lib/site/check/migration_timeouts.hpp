// Findings about the time that live migrations are given.
#pragma once

#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

#include <vector>

namespace twinsite::site {

std::vector<Finding> check_migration_timeouts(const Topology& topology);

} // namespace twinsite::site
