// Keeps VMs of equal priority from displacing each other on a full cluster.
#pragma once

#include "lib/site/render/cib_parts.hpp"

namespace twinsite::site::cib {

/// Nothing unless a VM declares its memory.
void add_rank_clones(const Topology& topology, const Scores& scores, Section& resources,
                     Section& constraints);

} // namespace twinsite::site::cib
