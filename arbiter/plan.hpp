// What the arbiter takes from the topology.
#pragma once

#include <twinsite/arbiter/fencing.hpp>
#include <twinsite/arbiter/witness_state.hpp>
#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/site/topology.hpp>
#include <twinsite/witness/witness.hpp>

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::arbiter {

struct LunPlan {
    std::string home;
    Names copies; ///< hosts
};

struct Plan {
    std::string own;
    Hosts hosts{};
    std::map<std::uint32_t, std::string> names{}; ///< of Corosync's node ids
    std::map<std::string, LunPlan, std::less<>> luns{};
    std::map<std::string, Names, std::less<>> vms{}; ///< the LUNs of each
    /// A host has stopped by then what may not run there, or has lost its power.
    Milliseconds stopped{300'000};
    Bounds bounds{};
    Milliseconds notice{0}; ///< Corosync has noticed by then that a host is gone
    Milliseconds lease{0};
    witness::Access witness{};
};

/// Error invalid_config where OWN is no host of the topology, or its policy is not "arbitrated".
Result<Plan> plan_of(const site::Topology& topology, const std::string& own);

} // namespace twinsite::arbiter
