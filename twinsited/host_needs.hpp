// What a host must provide before the cluster's VMs can migrate to it, according to the CIB. Pure.
#pragma once

#include <twinsite/hypervisor/definition.hpp>
#include <twinsite/network/address.hpp>

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

namespace twinsite::daemon {

struct HostNeeds {
    std::set<std::string> libvirt_uris{};
    std::set<std::string> transports{};           ///< "tls", "tcp"; others have no known port
    std::set<std::string> tls_services{};         ///< "libvirt", "qemu"
    std::map<std::string, std::string> bridges{}; ///< each with one VM that needs it
    /// By LUN. One of a LUN's addresses is enough.
    std::map<std::string, std::vector<network::IpAddress>> storage_addresses{};
    std::set<std::string> multipath_luns{};
    std::set<std::string> datastores{};
};

using ReadDefinition = std::function<Result<hypervisor::Definition>(const std::string& file)>;

/// CONFIGURATION is that section of the CIB. Disabled VMs, and those that a permanent constraint
/// keeps off NODE, need nothing. A drained node has the needs that it will have afterwards.
Result<HostNeeds> parse_host_needs(std::string_view configuration, const std::string& node,
                                   const ReadDefinition& read);

} // namespace twinsite::daemon
