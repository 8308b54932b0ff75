// ssh between the nodes. Each member has a key that never leaves it, and that the nodes accept only
// from its addresses. twinsite changes only the lines that end with its comment. Pure.
#pragma once

#include <twinsite/deploy/node_report.hpp>
#include <twinsite/site/topology.hpp>

namespace twinsite::deploy {

inline constexpr const char* node_key_file = "/etc/twinsite/ssh/id_ed25519";
inline constexpr const char* node_public_key_file = "/etc/twinsite/ssh/id_ed25519.pub";
inline constexpr const char* authorized_keys_file = "/root/.ssh/authorized_keys";
inline constexpr const char* known_hosts_file = "/root/.ssh/known_hosts";

/// What a node has.
struct SshSetup {
    std::map<std::string, std::string> files{}; ///< those of ssh_setup_files() that exist, by path
    std::vector<std::string> addresses{};       ///< like "192.0.2.1/24"
};
std::vector<std::string> ssh_setup_files();

/// The files that each of NODES lacks. The lines of a node of TOPOLOGY that is not among them are
/// taken from SELF. Without the policy "ssh_trust", all lines are removed.
std::map<std::string, std::vector<NodeFile>>
trust_files(const site::Topology& topology, const std::map<std::string, SshSetup>& nodes,
            const std::string& self);

} // namespace twinsite::deploy
