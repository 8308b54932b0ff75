// The physical ports below this host's bridges and bonds, from sysfs.
#pragma once

#include <twinsite/attrd/node_attribute.hpp>

#include <filesystem>
#include <set>
#include <string>

namespace twinsite::daemon {

inline constexpr const char* interface_directory = "/sys/class/net";

/// The private node attribute with the bridges whose uplink works, separated by commas.
inline constexpr const char* bridges_attribute = "twinsite-bridges";

/// A bridge whose uplink is not a physical port, such as a tunnel, is in neither set.
struct Uplinks {
    std::set<std::string> working{};
    std::set<std::string> lost{};
};

Uplinks read_uplinks(const std::set<std::string>& bridges,
                     const std::filesystem::path& interfaces = interface_directory);

/// Whether OWN has lost an uplink, and another host in OFFERS has that one and all that work here.
/// Pure.
bool is_better_connected_elsewhere(const Uplinks& own, const attrd::Values& offers,
                                   const std::string& node);

/// The value of readiness::links_attribute. REPLICATION_INTERFACE may be empty.
std::string describe_links(const std::string& replication_interface,
                           const std::filesystem::path& interfaces = interface_directory);

} // namespace twinsite::daemon
