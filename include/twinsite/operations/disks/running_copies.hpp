// The copies of a mirror while its LUN gains a volume, or loses one.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/deploy/volumes.hpp>
#include <twinsite/operations/machines.hpp>
#include <twinsite/site/topology.hpp>

#include <vector>

namespace twinsite::operations {

/// Both copies of LUN, and what the files that MACHINES has for them would change. Errors: a node
/// that does not answer, or whose drbdadm does not take the file.
Result<std::vector<deploy::RunningCopy>> running_copies(Machines& machines, const site::Lun& lun);

/// What remains to be done until running mirrors have the volumes that TOPOLOGY gives them. Looks
/// at disks, and changes nothing. PROVEN says which disks are blank.
Result<std::vector<deploy::Step>> steps_to_join(Machines& machines, const site::Topology& topology,
                                                const deploy::Reports& proven);

/// The DRBD devices of those volumes that no replica has attached yet.
Result<std::set<std::string>> joining_devices(Machines& machines, const site::Topology& topology);

/// The exact size of a backing disk.
Result<std::int64_t> disk_bytes(Machines& machines, const site::Replica& at);

} // namespace twinsite::operations
