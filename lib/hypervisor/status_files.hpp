// libvirt's own notes about its active domains (/run/libvirt/qemu/NAME.xml), for when it is silent.
#pragma once

#include <twinsite/hypervisor/definition.hpp>

#include <sys/types.h>

#include <filesystem>
#include <optional>
#include <string_view>
#include <vector>

namespace twinsite::hypervisor {

/// What the daemon noted of one active domain. Only the daemon's user can write there.
struct StatusEntry {
    DomainIdentity identity;
    pid_t process = -1;                 ///< -1 when the file does not say
    std::optional<uid_t> process_owner; ///< by the domain's DAC label, when it has one
    std::string marked_for;             ///< a resource, as mark_name() writes it; "" for none
    bool at_rest = false;               ///< running or paused, and libvirt has no job with it
    /// An outgoing migration is committed: libvirt ends this instance even if it is restarted, and
    /// the instance has no UEFI variables or TPM state that it could still write as it exits.
    bool handed_over = false;
};
std::optional<StatusEntry> read_status_file(const std::filesystem::path& file);
std::vector<StatusEntry> read_status_files(const std::filesystem::path& folder);

/// The domain whose file carries the mark of this resource. Nullopt proves nothing; and libvirt
/// leaves a file behind when it dies before its guest.
std::optional<DomainIdentity> marked_in_status_files(const std::filesystem::path& folder,
                                                     std::string_view resource);

/// The domain of another name that has IDENTITY's UUID and the mark of another resource.
std::optional<Definition> copied_in_status_files(const std::filesystem::path& folder,
                                                 const DomainIdentity& identity,
                                                 std::string_view resource);

} // namespace twinsite::hypervisor
