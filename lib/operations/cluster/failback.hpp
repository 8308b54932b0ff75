// What operations do about hosts that are not ready, and about failbacks that wait.
#pragma once

#include <twinsite/operations/plan.hpp>
#include <twinsite/site/state.hpp>
#include <twinsite/site/topology.hpp>

namespace twinsite::operations {

/// "NODE is not ready: CAUSE; REMEDY", or "".
std::string unready_message(const site::NodeState& node);

/// Until NODES have settled and their LUNs have failed back, for TIMEOUT beyond the failback delay.
/// A node that is not ready is reported, and not waited for.
Status wait_for_failback(Environment& env, const site::Topology& topology,
                         const std::vector<std::string>& nodes, Milliseconds timeout);

/// Ends the failback delay of the replicas of LUNS in their home sites. Empty if none of them
/// waits.
Result<Plan> plan_immediate_failback(Environment& env, const site::Topology& topology,
                                     const std::vector<std::string>& luns);

} // namespace twinsite::operations
