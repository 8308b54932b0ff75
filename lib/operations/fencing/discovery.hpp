// The fence devices that `init` finds on the hosts, and what the cluster survives with them.
#pragma once

#include <twinsite/operations/provision.hpp>

namespace twinsite::operations {

/// The address in the output of "ipmitool lan print"; "" if there is none.
std::string bmc_address_in(std::string_view settings);

/// Gives a host without a fence device its BMC, if REQUEST has credentials for it. With a witness,
/// each host gets its best watchdog. Error: a host could not be fenced reliably.
Status discover_fence_devices(Environment& env, const InitRequest& request,
                              site::Topology& topology);

/// Which failures need an operator, and which reset a host. Pure.
std::string describe_resilience(const site::Topology& topology);

} // namespace twinsite::operations
