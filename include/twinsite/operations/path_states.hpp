// The hosts' reports on their paths to LUNs with fixed portals.
#pragma once

#include <twinsite/operations/environment.hpp>

namespace twinsite::operations {

/// Adds the reports to the attributes of STATE's nodes. They are private attributes, so the CIB
/// does not have them. After an error, the remaining paths are unknown.
Status read_path_states(Environment& env, const site::Topology& topology,
                        site::ClusterState& state);

} // namespace twinsite::operations
