// The proof that precedes overwriting or deleting a volume: nothing uses it on any node.
#pragma once

#include <twinsite/operations/disks/node_sessions.hpp>
#include <twinsite/operations/disks/subject.hpp>

#include <vector>

namespace twinsite::operations {

/// Error conflict: a VM uses one of DISKS according to any node's topology, an unfinished disk move
/// or any node's libvirt. It is also an error if a node that may be up cannot be asked.
Status prove_unused(Environment& env, const site::Topology& topology,
                    const std::vector<NamedDisk>& disks);

/// For the disks of SUBJECT, which may belong to its own VMs provided that these are stopped.
Status prove_stopped(NodeSessions& nodes, const site::Topology& topology, const Subject& subject);

/// Error conflict: a guest other than those of SUBJECT has one of its disks open.
Status prove_only_user(Environment& env, const site::Topology& topology, const Subject& subject);

/// Error conflict: a logical volume behind DISKS is neither a replica nor twinsite's creation, or
/// deleting it would also delete a snapshot that is not ours.
Status prove_ours(Environment& env, const std::vector<NamedDisk>& disks);

} // namespace twinsite::operations
