// Whether the nodes can read the fence devices, when nodes join a running cluster.
#pragma once

#include <twinsite/deploy/unrelated_faults.hpp>
#include <twinsite/operations/machines.hpp>

namespace twinsite::operations {

/// Error: no node can read a device of a node that is being set up. Other failures are warnings.
Status query_fence_devices_for(Machines& machines, const deploy::WorkScope& scope);

} // namespace twinsite::operations
