// Keeps a host's LVM away from the volume groups of guests. One that is activated at boot holds the
// backing disk, so that DRBD cannot attach it. Pure.
#pragma once

#include <twinsite/site/finding.hpp>
#include <twinsite/site/topology.hpp>

#include <optional>

namespace twinsite::deploy {

inline constexpr const char* lvm_local_file = "/etc/lvm/lvmlocal.conf";

/// Prints the SETTINGS of the functions below.
std::vector<std::string> lvm_settings_command();

/// lvm-scans-guest-disks, if LVM on NODE scans a mirror or its backing disk.
std::vector<site::Finding> check_lvm_filter(const site::Topology& topology, const std::string& node,
                                            std::string_view settings);

/// TEXT, the contents of lvm_local_file, with a filter for NODE. Nothing if no change is needed, or
/// if the administrator has a filter. Names such as /dev/sdb are left out: after a reboot they may
/// belong to the host's own disk.
std::optional<std::string> with_lvm_filter(const site::Topology& topology, const std::string& node,
                                           std::string_view settings, std::string_view text);

} // namespace twinsite::deploy
