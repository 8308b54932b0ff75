// The space below every replica of a volume. deploy/lvm.hpp decides what is enough.
#pragma once

#include <twinsite/deploy/lvm.hpp>
#include <twinsite/operations/disks/node_sessions.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace twinsite::operations {

/// Empty where LVM is not installed.
Result<deploy::Lvm> lvm_on(Session& node);

struct ReplicaSpace {
    Session* node = nullptr;
    std::string disk;
    deploy::Lvm lvm;

    /// As Lvm::check_writes(); the error names the node.
    [[nodiscard]] Status check(std::int64_t bytes,
                               const std::map<std::string, std::int64_t>& preserved = {}) const;
    [[nodiscard]] Status check_allocation(const std::string& pool,
                                          const std::vector<std::int64_t>& sizes) const;
};

/// Omits nodes that are known to be down, so that a restore works after the loss of a site.
Result<std::vector<ReplicaSpace>> replica_space(NodeSessions& nodes, const site::Volume& volume);

/// Error conflict: writing BYTES could fill a thin pool or overflow a snapshot below some replica.
/// With 0 it tells whether a running copy may continue.
Status check_space(NodeSessions& nodes, const site::Volume& volume, std::int64_t bytes);
Status check_space(Environment& env, const NamedDisk& disk, std::int64_t bytes);
/// The same for a VOLUME that may have yet to be created in the pools of its nodes.
Status check_pool_space(Environment& env, const site::Topology& topology,
                        const site::Volume& volume, std::int64_t bytes);

/// Error conflict: growing VOLUME to MIB would overcommit a thin pool beyond the policy.
Status check_growth_commitment(Environment& env, const site::Topology& topology,
                               site::Volume volume, std::int64_t mib);

/// Removes snapshots from the thin pool below DISK on this node, as backup::snapshots_to_drop()
/// says.
Status release_pool_space(Environment& env, const std::string& disk);

/// The unit in which a discard zeroes and deallocates all REPLICAS; 0 if it does not.
std::int64_t discard_granularity(const std::vector<ReplicaSpace>& replicas);

/// Removes the snapshots that backups have kept of DISKS. They would outlive a deleted volume.
Status remove_backup_bases(Environment& env, const std::vector<NamedDisk>& disks);

/// Destroys the contents of DISK, after prove_unused(env, ). True: every replica is now unallocated
/// and reads as zeros. False: the volume is not thin everywhere, and was left as it is.
Result<bool> discard_volume(Environment& env, const site::Topology& topology,
                            const NamedDisk& disk);

} // namespace twinsite::operations
