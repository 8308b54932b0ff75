// Collects the optional parts of a node's report. Changes nothing.
#pragma once

#include <twinsite/deploy/host_report.hpp>
#include <twinsite/process/command.hpp>

#include <filesystem>
#include <string_view>

namespace twinsite::deploy {

/// The first line of every certificate and key that twinsite may replace.
inline constexpr std::string_view managed_marker = "Managed by twinsite.\n";

/// libvirt's services, which are one unless it has modular daemons.
struct LibvirtDaemons {
    std::string listener; ///< has the TLS socket
    std::string driver;   ///< has the host UUID

    explicit LibvirtDaemons(bool modular)
        : listener(modular ? "virtproxyd" : "libvirtd")
        , driver(modular ? "virtqemud" : "libvirtd") {}
    [[nodiscard]] std::string tls_socket() const { return listener + "-tls.socket"; }
    [[nodiscard]] static std::string config_of(const std::string& daemon) {
        return "/etc/libvirt/" + daemon + ".conf";
    }
};

/// Runs the QEMU that libvirt uses on this host. Error not_installed: there is none.
Result<process::Output> run_emulator(std::vector<std::string> arguments,
                                     process::CommandRunner& runner, const Clock& clock);

Inventory take_inventory(bool with_pools, process::CommandRunner& runner, const Clock& clock);

/// ROOT is "/" except in tests.
LibvirtReport probe_libvirt(process::CommandRunner& runner, const Clock& clock,
                            const std::filesystem::path& root = "/");

} // namespace twinsite::deploy
