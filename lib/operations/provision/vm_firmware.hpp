// The firmware volume of a new VM (docs/admin/uefi-tpm.md).
#pragma once

#include <twinsite/operations/provision.hpp>

namespace twinsite::operations {

struct FirmwareDesign {
    std::string volume{}; ///< to initialize; "" if the VM needs none, or has one with its state
    bool is_new = false;
    std::string variables{}; ///< the contents of this host's files; "" lets libvirt create them
    std::string tpm{};
};

/// Applies --tpm to DOMAIN, which has its UUID, and prepares it for the volume. FIRST_DISK is the
/// VM's first volume or image. The caller creates the volume and names it in the domain.
Result<FirmwareDesign> design_firmware(Environment& env, const site::Topology& topology,
                                       const AddVmRequest& add, const std::string& first_disk,
                                       site::Xml& domain);

/// Checks the hosts and initializes the volume, which is in TOPOLOGY.
Result<Plan> plan_firmware(Environment& env, const site::Topology& topology,
                           const AddVmRequest& add, const FirmwareDesign& design,
                           const site::Xml& domain);

/// Error invalid_config: LUN is a datastore.
Status check_holds_firmware(const site::Lun& lun);

/// "red/web-firmware": on the LUN of DISK if that can take it, or else on another one of its site.
Result<std::string> firmware_volume_beside(const site::Topology& topology, const std::string& disk,
                                           const std::string& vm);

} // namespace twinsite::operations
