// The interfaces that a host needs for the guests' networks. Pure.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/deploy/errand.hpp>
#include <twinsite/site/topology.hpp>

namespace twinsite::deploy {

struct Link {
    std::string name{};
    std::string kind{};   ///< "bridge", "vlan", "openvswitch" ...; "" for hardware
    std::string master{}; ///< its bridge or bond
    std::string lower{};  ///< of a VLAN
    std::string alias{};
    std::int64_t vlan = 0;
    std::int64_t mtu = 0;
    bool up = false;
    bool filters_vlans = false;
    bool has_address = false; ///< other than a link-local one
};
using Links = std::vector<Link>;

/// Its output is the input of parse_links().
Program list_links();
/// Error protocol.
Result<Links> parse_links(std::string_view json);
bool is_open_vswitch(const Links& links, std::string_view name);

/// "VLAN 20 on br0", or "br0".
std::string describe(const site::Network& network);

/// The commands that create what is missing; none if all is there. They change only interfaces of
/// twinsite, and an uplink without an address. Error conflict, with the remedy.
Result<std::vector<Program>> network_commands(const site::Network& network, const Links& links);

/// The commands that delete the interfaces of all networks but KEPT. Error conflict: one has
/// guests.
Result<std::vector<Program>> removal_commands(const std::vector<site::Network>& kept,
                                              const Links& links);

} // namespace twinsite::deploy
