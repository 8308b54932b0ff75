// The space below every replica of a volume. deploy/lvm.hpp decides what is enough.
#pragma once

#include "cli/disks/node_sessions.hpp"

#include <twinsite/deploy/lvm.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace twinsite::cli {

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
Status check_space(const NamedDisk& disk, std::int64_t bytes);
/// The same for a VOLUME that may have yet to be created in the pools of its nodes.
Status check_pool_space(const site::Topology& topology, const site::Volume& volume,
                        std::int64_t bytes);

/// Destroys the contents of DISK, after prove_unused(). True: every replica is now unallocated and
/// reads as zeros. False: the volume is not thin everywhere, and was left as it is.
Result<bool> discard_volume(const site::Topology& topology, const NamedDisk& disk);

} // namespace twinsite::cli
