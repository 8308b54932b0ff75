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

/// The same for a topology file on a host outside its cluster.
Result<HeldLocks> lock_topology_file(Environment& env, Locks::Mode mode);

/// This node's answer to acquire_locks() of OWNER on another node: "", "busy" or "busy OBJECT".
std::string conflicting_lock(const Environment& env, const Locks& locks, const std::string& owner);

bool is_object_locked(const Environment& env, const std::string& object);
/// Removes the lock file of an object that will never be locked again.
void remove_object_lock(const Environment& env, const std::string& object);

} // namespace twinsite::operations
