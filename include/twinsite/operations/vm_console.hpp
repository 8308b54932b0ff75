// Finding a VM's consoles. The front end relays their data.
#pragma once

#include <twinsite/operations/environment.hpp>

namespace twinsite::operations {

/// Where the guest is running now. Error conflict: nowhere, or that is unknown.
Result<std::string> guest_host(Environment& env, const std::string& vm);
/// The live domain XML of a VM that is running on this node. It has a <name>.
Result<site::Xml> local_guest_domain(Environment& env, const std::string& vm);

/// "serial" and "vnc", as far as DOMAIN has them.
std::vector<std::string> consoles_of(const site::Xml& domain);

struct VncEndpoint {
    std::string address; ///< the path of a socket, or an IP address
    std::string port{};  ///< "" for a socket
    bool operator==(const VncEndpoint&) const = default;
};
/// Of a live DOMAIN, as seen from its host. Error not_found, with the remedy.
Result<VncEndpoint> vnc_endpoint(const site::Xml& domain);

} // namespace twinsite::operations
