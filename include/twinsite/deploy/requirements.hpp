// Whether each host has what the LUNs and VMs that may run there need. Pure.
#pragma once

#include <twinsite/deploy/preflight.hpp>
#include <twinsite/site/xml.hpp>

namespace twinsite::deploy {

/// Only what is wrong or unknown. DOMAINS: the domain XML of each VM, by name.
std::vector<Check> check_requirements(const site::Topology& topology, const Reports& reports,
                                      const std::map<std::string, site::Xml>& domains);

/// The addresses of other nodes that NODE has to reach, given the roles of both.
std::vector<std::string> required_addresses(const site::Topology& topology, const site::Node& node);

} // namespace twinsite::deploy
