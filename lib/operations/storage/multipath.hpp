// Volumes that the hosts of running VMs reach through a multipath device.
#pragma once

#include "lib/operations/storage/driver.hpp"

namespace twinsite::operations {

const DiskDriver& multipath_driver();

/// Waits until both storage nodes present DISK with BYTES, and then resizes its hosts' devices.
Status resize_multipath_volume(Environment& env, const site::Topology& topology,
                               const NamedDisk& disk, std::int64_t bytes);

} // namespace twinsite::operations
