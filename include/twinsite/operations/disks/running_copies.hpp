// The copies of a mirror while its LUN gains a volume, or loses one.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/deploy/volumes.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/operations/machines.hpp>
#include <twinsite/site/topology.hpp>

#include <vector>

namespace twinsite::operations {

/// The copies of LUN that are not left out, and what the files that MACHINES has for them would
/// change. Errors: a node that does not answer, or whose drbdadm does not take the file.
Result<std::vector<deploy::RunningCopy>> running_copies(Machines& machines, const site::Lun& lun);

/// What remains to be done until running mirrors have the volumes that TOPOLOGY gives them. Looks
/// at disks, and changes nothing. PROVEN says which disks are blank.
Result<std::vector<deploy::Step>> steps_to_join(Machines& machines, const site::Topology& topology,
                                                const deploy::Reports& proven);

/// The DRBD devices of those volumes that no replica has attached yet.
Result<std::set<std::string>> joining_devices(Machines& machines, const site::Topology& topology);

/// The same steps for a LUN that is not in the cluster yet, and has only one of its replicas.
Result<std::vector<deploy::Step>> steps_to_begin_alone(Machines& machines, const site::Lun& lun,
                                                       const deploy::Reports& proven);

/// Before DISK is created or grown: warns if it gets only one replica. Error conflict: it cannot,
/// or the other could not follow automatically.
Status check_single_replica(const Machines& machines, const NamedDisk& disk, bool is_new_lun);

/// The exact size of a backing disk.
Result<std::int64_t> disk_bytes(Machines& machines, const site::Replica& at);

} // namespace twinsite::operations
