// Hides backing disks that are not logical volumes from udev's other rules. The packaged rules
// cannot recognize those: a host's own disk also ends with DRBD's metadata if its last partition
// or volume does. Pure.
#pragma once

#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace twinsite::deploy {

/// After the rules that name a disk, and before those that assemble what is on it.
inline constexpr const char* backing_disk_rules_file =
    "/etc/udev/rules.d/63-twinsite-backing-disks.rules";

/// The contents of that file on NODE; "" if it needs none.
std::string backing_disk_rules(const site::Topology& topology, const std::string& node);

/// udev-scans-guest-disks, if INSTALLED does not cover every such disk of NODE.
std::vector<site::Finding> check_backing_disk_rules(const site::Topology& topology,
                                                    const std::string& node,
                                                    std::string_view installed);

} // namespace twinsite::deploy
