// Which fence devices a node's outlets make.
#pragma once

#include <twinsite/site/topology.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

/// The outlets of one node on one PDU: one device, off only when all of them are.
struct FenceDevice {
    std::string id;
    const Pdu* pdu = nullptr; ///< never none
    std::vector<std::string> outlets;
};

/// In the order in which the node names its PDUs. TOPOLOGY must outlive them.
std::vector<FenceDevice> fence_devices(const Topology& topology, const Node& node);

// A node's BMC as a fence device of Pacemaker's.

/// The fence agent that speaks as BMC does. Both come with the package fence-agents.
std::string_view agent_of(const Bmc& bmc);

/// Whether nothing but the BMC of NODE can prove that it is off. A BMC has power only while its
/// host has: then the loss of a supply leaves NODE unproven.
bool only_bmc_proves(const Topology& topology, const Node& node);

/// These agents read no file: they take the password from the output of a command. This one prints
/// the first line of FILE.
std::string password_script_for(std::string_view file);
/// The file that such a command prints; "" for a command that does anything else.
std::string file_in_password_script(std::string_view script);

} // namespace twinsite::site
