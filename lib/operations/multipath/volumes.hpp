// Volumes of multipath LUNs on the hosts of running VMs. For other LUNs, these do nothing.
#pragma once

#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/site/domain.hpp>

namespace twinsite::operations {

inline constexpr const char* multipath_helper = "twinsite-multipath";

/// "192.0.2.1:3260", "[2001:db8::1]:3260".
std::string iscsi_portal(const std::string& ip);

/// Whether a completed write to the <disk> has left its host.
bool writes_bypass_host_cache(const site::Xml& disk);
/// Error conflict: on LUN, the host would cache the writes to DEVICE of the running DOMAIN.
Status check_movable_to(Session& host, const site::Xml& domain, const std::string& device,
                        const site::Lun& lun);

/// Acquires the grant, logs in and waits for the device. An unused one is released eventually.
Status attach_multipath_volume(Session& host, const site::Xml& domain, const NamedDisk& disk);
/// Logs out of those of DISKS that DOMAIN does not have. A failure is only a warning.
void release_multipath_volumes(Environment& env, Session& host, const site::Topology& topology,
                               const site::Xml& domain, const std::vector<site::DomainDisk>& disks);

/// Waits until both storage nodes present DISK with BYTES, and then resizes its hosts' devices.
Status resize_multipath_volume(Environment& env, const site::Topology& topology,
                               const NamedDisk& disk, std::int64_t bytes);

} // namespace twinsite::operations
