// What the command and the vm agent must do alike.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>

// Meta attributes of a VM's resource, by which the command tells the agent on every node that it
// is working on the VM's disks.

namespace twinsite::vm_attribute {

/// A sentence: why the VM must not be started.
inline constexpr const char* start_refused = "start_refused";
/// The source of a disk, as libvirt names it. A domain XML without it is out of date.
inline constexpr const char* required_disk = "required_disk";
/// The device ("vda") that is being copied. A migration cancels the copy.
inline constexpr const char* block_copy = "block_copy";
/// Set by the agent from a start until a requested stop, if the VM must not restart after a
/// failure. A start that finds it is a recovery, and is refused.
inline constexpr const char* active = "guest_active";

} // namespace twinsite::vm_attribute

// How one host's libvirt reaches another's: the vm agent migrates this way, and deploy tries it.

namespace twinsite {

/// Views of the parameters migration_*; each may be empty.
struct MigrationRoute {
    std::string_view transport;
    std::string_view user;
    std::string_view network_suffix;

    /// "rz1-a-mig.example.com" of "rz1-a.example.com".
    [[nodiscard]] std::string host(std::string_view node) const {
        const auto dot = std::min(node.find('.'), node.size());
        return fmt::format("{}{}{}", node.substr(0, dot), network_suffix, node.substr(dot));
    }

    /// Source: https://libvirt.org/uri.html, "Remote URIs".
    [[nodiscard]] std::string uri(std::string_view driver, std::string_view node,
                                  std::string_view path) const {
        return fmt::format("{}{}{}://{}{}{}{}", driver, transport.empty() ? "" : "+", transport,
                           user, user.empty() ? "" : "@", host(node), path);
    }
};

} // namespace twinsite
