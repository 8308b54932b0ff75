// Which files each node needs, and with which content.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/deploy/node_report.hpp>
#include <twinsite/site/topology.hpp>

#include <filesystem>
#include <set>
#include <string>
#include <vector>

namespace twinsite::deploy {

inline constexpr const char* sbd_file = "/etc/default/sbd";

inline constexpr const char* topology_file = "/etc/twinsite/topology.json";
inline constexpr const char* corosync_file = "/etc/corosync/corosync.conf";
/// Members and remote nodes know each other by it. Debian's packages make another on each machine.
inline constexpr const char* remote_key_file = "/etc/pacemaker/authkey";

/// The shared secret of the mirrors that `init` and `lun add` create.
inline constexpr const char* mirror_secret_file = "/etc/twinsite/drbd.secret";

/// Where the topology comes from, and the program that DRBD calls.
struct Sources {
    std::filesystem::path topology;
    std::string drbd_handler;
    std::string new_key;             ///< Corosync's, where this machine has none yet
    std::string new_mirror_secret{}; ///< likewise
    /// Contents, by path, to use instead of those on this machine.
    std::map<std::string, std::string> pending{};
};

/// DIGITS unpredictable hexadecimal digits.
std::string random_hex(std::size_t digits);

/// The DRBD resource file of LUN; readable by root only if it contains a shared secret. NEW_SECRET,
/// unless empty, replaces a secret file that does not exist.
Result<NodeFile> drbd_file(const site::Topology& topology, const site::Lun& lun,
                           const std::string& handler, const std::string& new_secret = {});

/// The files with passwords of PDUs and BMCs. Any node may have to fence any other.
std::set<std::string> fencing_secrets(const site::Topology& topology);

/// Rendered from the topology, or copied from this machine: keys, passwords, domain XMLs. Errors
/// name the file that is missing here.
Result<std::vector<NodeFile>> files_for(const site::Topology& topology, const site::Node& node,
                                        const Sources& sources);

} // namespace twinsite::deploy
