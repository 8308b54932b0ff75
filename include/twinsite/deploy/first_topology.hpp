// The topology that `twinsite init` writes, from its options and the hosts' reports. Pure.
#pragma once

#include <twinsite/deploy/preflight.hpp>

namespace twinsite::deploy {

/// The options of `twinsite init`, as they were given.
struct InitRequest {
    std::string cluster = "twinsite";
    std::vector<std::string> sites{};            ///< SITE=HOST,...
    std::vector<std::string> lun_ips{};          ///< SITE=IP,...
    std::vector<std::string> pdus{};             ///< SITE=ADDRESS,...
    std::vector<std::string> outlets{};          ///< HOST=[ADDRESS:]OUTLET,...
    std::vector<std::string> bmcs{};             ///< HOST=ADDRESS
    std::vector<std::string> pools{};            ///< HOST=VG[/THIN]
    std::vector<std::string> cluster_networks{}; ///< CIDR
    site::Snmp snmp{
        .user = {}, .auth = "SHA-256", .priv = "AES", .secret_file = {}, .priv_secret_file = {}};
    site::Bmc bmc{}; ///< without an address; user and password default to those of SNMP
    std::vector<std::string> portal_networks{}; ///< "CIDR,..." for each fabric, instead of LUN_IPS
    std::int64_t link_mbit = 0;                 ///< between the sites; 0: unknown
    bool fencing_optional = false; ///< the caller finds a device for the hosts that have none
};

/// The sites and their hosts, and nothing else. Errors: invalid_config.
Result<site::Topology> requested_hosts(const InitRequest& request);

/// All that follows from the options alone. Errors: invalid_config.
Result<site::Topology> requested_topology(const InitRequest& request);

/// The storage nodes of SITE that can serve a LUN, the one with the most free space first.
std::vector<const site::Node*> replica_hosts(const site::Topology& topology, const Reports& reports,
                                             const std::string& site);

/// The IP addresses that each host's name resolves to.
using ResolvedNames = std::map<std::string, std::vector<std::string>>;

/// Adds roles, addresses and mirrors. REPORTS has every host, with its inventory and pools.
/// Errors: conflict.
Result<site::Topology> complete_topology(site::Topology topology, const Reports& reports,
                                         const ResolvedNames& resolved,
                                         const std::vector<std::string>& cluster_networks);
/// With PORTAL_NETWORKS, the LUNs get portals on the addresses of their storage nodes.
Result<site::Topology> complete_topology(site::Topology topology, const Reports& reports,
                                         const ResolvedNames& resolved,
                                         const std::vector<std::string>& cluster_networks,
                                         const std::vector<std::string>& portal_networks);

} // namespace twinsite::deploy
