// How one host's libvirt reaches another's: the vm agent migrates this way, and deploy tries it.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <string_view>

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
