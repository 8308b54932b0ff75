// A domain as libvirt describes it to a hook or in a status file. Needs no connection to libvirt.
#pragma once

#include <twinsite/hypervisor/definition.hpp>

#include <sys/types.h>

#include <filesystem>
#include <optional>

namespace twinsite::hypervisor {

struct LiveDomain {
    Definition definition{};
    std::string marked_for{};  ///< the resource in the agent's metadata; "" for none
    bool in_migration = false; ///< the agent has marked it for a migration

    [[nodiscard]] bool is_marked_for(std::string_view resource) const;
};

/// TEXT is a <domain> or a <domstatus>.
Result<LiveDomain> parse_live_domain(std::string_view text);

struct DomainInstance {
    pid_t process = -1;
    LiveDomain domain{};
    bool at_rest = false; ///< libvirt is not starting, migrating or saving it
};

/// Nothing if the file cannot be read. The process may be gone.
std::optional<DomainInstance> read_domain_instance(const std::filesystem::path& status_file);

} // namespace twinsite::hypervisor
