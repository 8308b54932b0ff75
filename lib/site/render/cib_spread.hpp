// Keeps Pacemaker from gathering the VMs of a LUN on one host.
#pragma once

#include "lib/site/render/cib_parts.hpp"

namespace twinsite::site::cib {

/// Nothing unless VMs are colocated with their LUNs at INFINITY.
void add_spread_clones(const Topology& topology, const Scores& scores, Section& resources,
                       Section& constraints);

} // namespace twinsite::site::cib
