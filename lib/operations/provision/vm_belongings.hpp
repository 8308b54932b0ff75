// What `vm remove --delete-data` deletes once the VM has left the topology.
#pragma once

#include <twinsite/operations/plan.hpp>

namespace twinsite::operations {

struct VmBelongings {
    std::vector<std::string> disks{}; ///< by name
    std::vector<std::string> files{}; ///< on every node

    /// For a resumed run, which no longer finds the VM.
    Status save(Checkpoint& checkpoint) const;
    static VmBelongings saved_in(const Checkpoint& checkpoint);
};

/// Reports the disks that are kept, with the reason.
Result<VmBelongings> belongings_of(Environment& env, const site::Topology& topology,
                                   const site::Vm& vm);

/// Also for the snapshots of VM. Each disk is proven unused before it is deleted.
Plan plan_vm_deletion(Environment& env, const std::string& vm, const VmBelongings& belongings);

} // namespace twinsite::operations
