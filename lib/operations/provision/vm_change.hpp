// Everything that `vm set` works out and checks before it changes anything.
#pragma once

#include "lib/operations/provision/vm_design.hpp"
#include "lib/operations/provision/vm_hotplug.hpp"

#include <twinsite/operations/vm_set.hpp>

namespace twinsite::operations {

struct VmChange {
    site::Vm vm;
    DomainFile file;  ///< before the change
    std::string host; ///< "" if the VM is stopped
    site::Xml live;   ///< empty if the VM is stopped
    HardwareGoal goal;

    Edit add_volumes = unchanged;
    site::Topology storage; ///< with those volumes
    std::vector<std::string> new_volumes;
    Plan disk_steps;                   ///< for attached disks that the topology does not list
    std::vector<std::string> attached; ///< volumes, including the new ones
    std::vector<std::string> detached;
    std::vector<std::string> bridges;
    std::vector<IsoImage> isos;
    /// For the checkpoint, so that a resumed run does not add a second disk or NIC.
    std::map<std::string, std::string> choices;
};

/// Completes CHANGE, which has the VM, its file, its running domain and the current topology.
Status design_vm_change(Environment& env, const SetVmRequest& request, VmChange& change);

/// Checks the new domain against the other VMs, the compute hosts and libvirt, and pins its PCI
/// addresses. AFTER is the topology with the changed VM.
Status admit_domain(Environment& env, const site::Topology& after, VmChange& change);

/// The topology after EDIT. Error conflict: the VMs would not fit or, unless OVERCOMMIT is set,
/// would no longer fit after a failure.
Result<EditedTopology> admit_capacity(Environment& env, const site::Topology& before,
                                      const Edit& edit, bool overcommit);

} // namespace twinsite::operations
