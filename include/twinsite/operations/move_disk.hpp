// Moves a VM's disk to another volume or datastore.
#pragma once

#include <twinsite/operations/plan.hpp>

namespace twinsite::operations {

struct MoveDiskRequest {
    std::string name; ///< VM, VM:DEVICE or VM:VOLUME
    std::string to;
};
Result<Plan> plan(Environment& env, const MoveDiskRequest& request);
Result<Locks> locks(Environment& env, const MoveDiskRequest& request);

// A move starts these on the nodes. They run outside the runner, whose locks the move may hold.

/// Completes or aborts the move of a disk of VM.
Status finish_disk_move(Environment& env, const std::string& vm);
/// The same, unless another node does so soon.
Status stand_by_disk_move(Environment& env, const std::string& vm);
/// Writes the new disk into this node's files.
Status record_disk_move(Environment& env, const std::string& vm);

} // namespace twinsite::operations
