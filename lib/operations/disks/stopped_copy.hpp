// Moves the disk of a stopped VM, which has no QEMU to copy it.
#pragma once

#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/site/disk_move.hpp>

namespace twinsite::operations {

/// The size of DEVICE. Error conflict: something is using it, or only QEMU can read it.
Result<std::int64_t> probe_stopped_disk(Environment& env, const site::Topology& topology,
                                        const site::Vm& vm, site::Xml domain,
                                        const std::string& device);

/// Copies the disk of MOVE, whose host is any compute node, and ends the move as switchover.hpp
/// does. Meanwhile the VM cannot start. GUARD ends the move if this process dies.
Result<std::string> move_stopped_disk(Environment& env, const site::Topology& topology,
                                      const site::Xml& domain, const site::DiskMove& move,
                                      Session& guard);

} // namespace twinsite::operations
