// What a stop keeps of a guest: its memory and its configuration.
#pragma once

#include "agents/vm/context.hpp"

#include <twinsite/base/result.hpp>

#include <filesystem>
#include <optional>
#include <string>

namespace twinsite::vm {

// Where a saved guest's memory lies, and whether it may lie there.

/// Whether several nodes see the file system that PATH is on. Errors: not_found; timeout when its
/// server does not answer.
Result<bool> on_shared_file_system(const std::filesystem::path& path);

/// Each call ends within file_timeout, with error timeout when the folder is a
/// server's that does not answer.
class StateFile {
public:
    StateFile(std::filesystem::path folder, const std::string& domain, bool local_allowed)
        : folder_(std::move(folder))
        , file_(folder_ / (domain + ".state"))
        , local_allowed_(local_allowed) {}

    [[nodiscard]] const std::filesystem::path& path() const { return file_; }
    [[nodiscard]] Result<bool> exists() const;
    /// Error invalid_config when the folder is missing, or on a file system that other nodes do not
    /// see: a state left there would be older than the disks once the guest ran elsewhere.
    [[nodiscard]] Status usable() const;
    /// Take it for one restore, under a name that no later start looks at: whatever happens from
    /// here on, the same state never goes on twice. Returns the new path.
    [[nodiscard]] Result<std::filesystem::path> take() const;
    /// Put it where no start looks, when there is one: the guest ran since, and its disks are
    /// newer. Returns the new path; nullopt when there was none.
    [[nodiscard]] Result<std::optional<std::filesystem::path>> set_aside() const;
    void remove() const;
    /// Remove what take() returned, when it went on.
    static void forget(const std::filesystem::path& taken);

private:
    std::filesystem::path folder_;
    std::filesystem::path file_;
    bool local_allowed_;
};

[[nodiscard]] StateFile state_file(const Context& context, const DomainIdentity& identity);

/// The guest is active: a saved state of it is older than its disks, and must never go on.
void set_stale_state_aside(const Context& context, const DomainIdentity& identity);

/// Of a guest that runs: what libvirt itself saved of it is older than its disks.
void drop_managed_save(const Context& context, const DomainIdentity& identity);

/// Whether the file is another one now.
bool save_configuration(const Context& context, const DomainIdentity& identity);

/// Save the guest's memory instead of shutting it down; false: do it the usual way.
bool save_state(const Context& context, const DomainIdentity& identity);

} // namespace twinsite::vm
