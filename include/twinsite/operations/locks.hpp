// Locks between operations on all nodes. They are file locks, so they end with their process.
#pragma once

#include <twinsite/base/handle.hpp>
#include <twinsite/operations/plan.hpp>

namespace twinsite::operations {

using HeldLocks = std::vector<FileDescriptor>;

/// Takes the local locks, then asks OTHER_NODES for theirs: of two operations that start at the
/// same time, at least one sees the other. Unreachable nodes are skipped. Error conflict.
Result<HeldLocks> acquire_locks(Environment& env, const Locks& locks,
                                const std::vector<std::string>& other_nodes);

/// The same, but waits up to TIMEOUT for other operations, and names them.
Result<HeldLocks> await_locks(Environment& env, const Locks& locks,
                              const std::vector<std::string>& other_nodes, Milliseconds timeout);
/// Releases the cluster and the topology of HELD, which was acquired for LOCKS. Returns the other
/// objects' locks, and removes those objects from LOCKS.
HeldLocks keep_object_locks(HeldLocks held, Locks& locks);
/// Whether an operation on any node of TOPOLOGY holds OBJECT. Takes nothing.
bool is_locked_anywhere(Environment& env, const site::Topology& topology,
                        const std::string& object);
/// The objects that a long step holds while it copies into the disks NAMES.
std::vector<std::string> locks_for_filling(const std::vector<std::string>& names);
/// Error conflict: an image is being imported into the volume NAME.
Status check_not_importing(Environment& env, const site::Topology& topology,
                           const std::string& name);
/// Tells waiting operations that COMMAND holds LOCKS, for as long as the object ID is locked.
void publish_lock_holder(const Environment& env, const std::string& id, const std::string& command,
                         const Locks& locks);
Json describe_lock_holders(const Environment& env);
/// The same as acquire_locks(), for a topology file on a host outside its cluster.
Result<HeldLocks> lock_topology_file(Environment& env, Locks::Mode mode);

/// This node's answer to acquire_locks() of OWNER on another node: "", "busy" or "busy OBJECT".
std::string conflicting_lock(const Environment& env, const Locks& locks, const std::string& owner);

bool is_object_locked(const Environment& env, const std::string& object);
/// Removes the lock file of an object that will never be locked again.
void remove_object_lock(const Environment& env, const std::string& object);

} // namespace twinsite::operations
