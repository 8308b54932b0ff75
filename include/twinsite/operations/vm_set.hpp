// Changes the virtual hardware of a VM, without restarting it.
#pragma once

#include <twinsite/grant/client.hpp>
#include <twinsite/operations/plan.hpp>
#include <twinsite/site/hardware.hpp>

#include <memory>

namespace twinsite::operations {

struct SetVmRequest {
    std::string name;
    site::DomainSize size{};
    std::vector<std::string> add_disks{};    ///< the size of a new volume, or LUN[/VOLUME]
    std::vector<std::string> remove_disks{}; ///< a target name, or LUN[/VOLUME]
    std::vector<std::string> add_nics{};     ///< BRIDGE[,mac=MAC][,model=MODEL]
    std::vector<std::string> set_nics{};     ///< MAC=BRIDGE
    std::vector<std::string> remove_nics{};  ///< MAC
    std::vector<std::string> cdroms{};       ///< [DRIVE=]FILE, on this host
    std::vector<std::string> eject{};        ///< DRIVE, or "all"
    bool overcommit = false;                 ///< may use memory that a failover needs
    std::shared_ptr<grant::Client> client{}; ///< null: the network
    std::vector<std::string> networks{};     ///< [MAC=]NETWORK
    // Limits per second, as [DEVICE=]VALUE. Without a device, for each; 0 removes the limit.
    std::vector<std::string> disk_rates{}; ///< a size, such as 100M
    std::vector<std::string> disk_iops{};
    std::vector<std::string> nic_rates{}; ///< a size, in each direction
};
Result<Plan> plan(Environment& env, const SetVmRequest& request);

} // namespace twinsite::operations
