// The ports that a new node or LUN needs, and which of them are blocked. Pure.
#pragma once

#include <twinsite/deploy/preflight.hpp>

namespace twinsite::deploy {

struct RequiredPort {
    std::string node{}; ///< that has it
    Port port{};
    std::string service{};
    bool exact = true; ///< false: the node's own address stands in for a floating one
    Passage passage = Passage::silent;
};

/// Those that FROM must reach. Ports that are in service are left out: a connection would disturb
/// DRBD's handshake.
std::vector<RequiredPort> required_ports(const site::Topology& topology, const Reports& reports,
                                         const site::Node& from);

/// At most one check for each node that has ports. PROBED: by the node that has probed them.
std::vector<Check> check_ports(const std::map<std::string, std::vector<RequiredPort>>& probed);

} // namespace twinsite::deploy
