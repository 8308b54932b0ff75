// What Corosync is configured with, from its file or from the running daemon. Pure.
#pragma once

#include <twinsite/base/result.hpp>

#include <map>
#include <string>
#include <string_view>

namespace twinsite::deploy {

/// "totem.token" -> "3000", "node 1.ring0_addr" -> "10.0.0.1"
using Settings = std::map<std::string, std::string>;

/// Of a corosync.conf.
Settings settings_in(std::string_view text);
/// Of corosync-cmapctl's lines, like "nodelist.node.0.ring0_addr (str) = 10.0.0.1".
Settings settings_in_force(std::string_view text);

/// "" when they have none.
std::string cluster_name(const Settings& settings);
/// Whether this is the cluster of one node that Debian's packages start when they are installed,
/// and nobody has put a resource into it. CIB: Pacemaker's file, or why it cannot be read.
bool is_unused_sample(const Settings& settings, const Result<std::string>& cib);

} // namespace twinsite::deploy
