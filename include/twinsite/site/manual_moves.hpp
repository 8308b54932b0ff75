// A VM without "host" returns to its preferred host after a failure or a drain, but not after a
// manual move. One constraint per host lowers the preference below the stickiness while that host
// has one of two transient attributes. Without them, VMs return.
#pragma once

#include <twinsite/site/state.hpp>
#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

namespace twinsite::site {

/// The constraint's ID is this, followed by the host's name.
inline constexpr std::string_view yield_prefix = "twinsite-yield-";
/// None of the host's VMs is waiting to return. The value is settled_value().
inline constexpr std::string_view settled_attribute = "twinsite-settled";
/// RESOURCE was moved away manually. The value is the name of the host that has the attribute.
std::string moved_attribute(std::string_view resource);

Xml yield_constraint(const std::string& host, std::vector<std::string> resources);
/// The resources in that constraint's rsc-pattern.
std::vector<std::string> yielded_resources(std::string_view pattern);
/// It depends on the PATTERN, so that a VM that is newly assigned to a host moves there at once.
std::string settled_value(std::string_view host, std::string_view pattern);

/// The preferred host of RESOURCE if that preference yields to a manual move, otherwise "".
std::string yielding_host(const Xml& cib, std::string_view resource);
/// CIB with moved_attribute() in the status of that host, for a simulation.
Xml with_moved_mark(Xml cib, std::string_view resource);
/// The current host of each VM that was moved manually within its home site.
std::map<std::string, std::string> manually_moved(const Topology& topology,
                                                  const ClusterState& state);

} // namespace twinsite::site
