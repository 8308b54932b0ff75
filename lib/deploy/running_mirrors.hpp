// What the kernel knows of the mirrors that are running. It spares a look at each of their disks.
#pragma once

#include <twinsite/deploy/node_report.hpp>
#include <twinsite/mirror/kernel.hpp>

namespace twinsite::deploy {

/// None unless DEVICE is attached and has been part of a mirror.
std::optional<DiskReport> attached_disk(const std::vector<mirror::KernelVolume>& volumes,
                                        const std::string& device);
/// None unless the mirror NAME has data and all of its disks. Pure.
std::optional<MirrorReport> running_mirror(const std::vector<mirror::KernelVolume>& volumes,
                                           const std::string& name);

} // namespace twinsite::deploy
