// Extends the backing disks of a volume, and then its mirror.
#pragma once

#include <twinsite/operations/disks/space.hpp>
#include <twinsite/operations/machines.hpp>

#include <cstdint>

namespace twinsite::operations {

/// To the size that DISK has in TOPOLOGY, after checking every replica. Returns the mirror's size
/// in bytes. After an error the mirror is usable, and a later attempt may choose another size.
Result<std::int64_t> grow_mirror(Machines& machines, const site::Topology& topology,
                                 const NamedDisk& disk);

/// What would prevent that now.
Status check_mirror_growth(Machines& machines, const NamedDisk& disk);
/// Whether the disks and the mirror already have the volume's size.
Result<bool> is_mirror_grown(Machines& machines, const NamedDisk& disk);

} // namespace twinsite::operations
