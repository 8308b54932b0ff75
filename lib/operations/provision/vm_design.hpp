// Everything that `vm add` works out and checks before it changes anything.
#pragma once

#include "lib/operations/provision/image.hpp"
#include "lib/operations/provision/stages.hpp"

#include <twinsite/operations/domains.hpp>

namespace twinsite::operations {

struct VmDesign {
    enum class Volume { existing, to_create, from_interrupted_run };

    std::string disk; ///< the first one: LUN or LUN/VOLUME
    Volume volume = Volume::existing;
    Edit add_volume = unchanged;
    EditedTopology storage; ///< with that volume, but without the VM
    std::optional<SourceImage> image;
    site::VmDomain guest;
    PendingFiles files; ///< the domain XML and any cloud-init image
};

Result<VmDesign> design_vm(Environment& env, const site::Topology& topology,
                           const AddVmRequest& add);

/// Checks the new VM together with the others, and reports its warnings. Findings that concern
/// only other VMs are no reason to refuse it.
Status check_designed_vm(Environment& env, const VmDesign& design);

/// The domain that virt-install proposes, with a machine type and a CPU that every compute host
/// provides. Its disk is a placeholder. Changes nothing on the hosts.
Result<DomainFile> generate_domain(Environment& env, const site::Topology& topology,
                                   const AddVmRequest& add);

/// The ISO 9660 image for cloud-init, which configures a guest once for each INSTANCE_ID.
Result<std::string> make_seed_image(Environment& env, const CloudInitFiles& files,
                                    const std::string& host_name, const std::string& instance_id);

} // namespace twinsite::operations
