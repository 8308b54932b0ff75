// Collects the optional parts of a node's report. Changes nothing.
#pragma once

#include <twinsite/deploy/host_report.hpp>
#include <twinsite/process/command.hpp>

#include <filesystem>
#include <string_view>

namespace twinsite::deploy {

/// The first line of every certificate and key that twinsite may replace.
inline constexpr std::string_view managed_marker = "Managed by twinsite.\n";
inline constexpr const char* libvirtd_config = "/etc/libvirt/libvirtd.conf";
inline constexpr const char* libvirt_tls_socket = "libvirtd-tls.socket";

Inventory take_inventory(bool with_pools, process::CommandRunner& runner, const Clock& clock);

/// ROOT is "/" except in tests.
LibvirtReport probe_libvirt(process::CommandRunner& runner, const Clock& clock,
                            const std::filesystem::path& root = "/");

} // namespace twinsite::deploy
