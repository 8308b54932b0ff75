// Fence agents that others use.
#pragma once

#include "lib/site/importing/working.hpp"
#include "lib/site/model/inventory.hpp"

#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site::importing {

// Fence agents that switch outlets of PDUs, and what they call their parameters.

struct PowerAgent {
    std::string_view type;
    /// The SNMP version it speaks when nothing says; "" for one that speaks something else.
    std::string_view version;
};
/// Null for an agent that switches no outlets.
const PowerAgent* power_agent(std::string_view type);

struct Feed {
    std::string node;
    std::vector<std::string> outlets;
};
/// Which outlets of DEVICE feed which node, as far as its parameters say; none where they do not.
std::vector<Feed> feeds_of(Item& device);

/// The first of NAMES that has a value; all of them count as taken.
std::string take_first(Item& device, std::initializer_list<const char*> names);

// BMCs of nodes from their fence devices.

/// A fence agent that switches a host by its BMC, and what is spoken then.
struct BmcAgent {
    std::string_view type;
    std::string_view speaks; ///< ipmi, redfish; "" for what twinsite's agents do not speak
    bool lanplus = false;    ///< IPMI 2.0 unless told otherwise
};
/// Null for an agent that asks no BMC.
const BmcAgent* bmc_agent(std::string_view type);

/// The node that ITEM, a device of AGENT, switches gets its BMC, or it is said why not.
void import_bmc(Working& work, Item& item, const BmcAgent& agent);

} // namespace twinsite::site::importing
