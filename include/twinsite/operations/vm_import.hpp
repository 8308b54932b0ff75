// `vm import`: converts a VMware VM with virt-v2v and adds it to the cluster.
#pragma once

#include <twinsite/operations/plan.hpp>

namespace twinsite::operations {

struct ImportVmRequest {
    std::string name{};
    std::string source{}; ///< an OVA, OVF or VMX file on this host
    std::string site{};
    std::string lun{};                   ///< for the new volumes, instead of SITE
    std::vector<std::string> networks{}; ///< NETWORK=BRIDGE or MAC=BRIDGE
    std::string bridge{};                ///< for all other network cards
    std::vector<std::string> macs{};     ///< replace those of the first cards
    std::int64_t memory_mib = 0;         ///< 0: as in the source
    std::int64_t cpus = 0;               ///< 0: as in the source
    std::int64_t boot_disk = 0;          ///< from 1; 0: as in the source
    std::string cpu_model{};
    std::string root = "single"; ///< virt-v2v's --root
    bool no_convert = false;     ///< copy the disks unchanged
    std::string work_dir = "/var/tmp";
    std::string firmware_volume{}; ///< as in AddVmRequest
    std::string firmware{};        ///< bios, uefi or uefi-secure; "": as in the source
};
Result<Plan> plan(Environment& env, const ImportVmRequest& request);
/// Only the VM's name. The cluster is locked after the conversion, which can take hours.
Result<Locks> locks(Environment& env, const ImportVmRequest& request);

} // namespace twinsite::operations
