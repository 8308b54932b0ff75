// One backup of one subject, from the snapshot to the pruning.
#pragma once

#include <twinsite/operations/backups.hpp>
#include <twinsite/operations/disks/guests.hpp>

namespace twinsite::operations {

struct BackupLocation {
    std::string host; ///< ssh://[USER@]HOST[:PORT]; "" for this node
    std::string directory;

    static Result<BackupLocation> parse(const std::string& text);
    [[nodiscard]] Result<Session> open(Environment& env) const;
    /// KEY: "vm:web", "lun:red".
    [[nodiscard]] std::string directory_of(std::string key) const;
    [[nodiscard]] std::string text() const { return host + directory; }
};

/// The subject whose backups are in a directory of this NAME; "" if it is none.
std::string key_of_directory(std::string name);
/// A session passes on the text of an error, but not its number.
bool is_out_of_space(const Error& error);

Status make_backup(Environment& env, const BackupRequest& request);
/// Publishes the time of VM's last good backup in the CIB.
Status record_backup(Environment& env, const std::string& vm, std::int64_t time);

} // namespace twinsite::operations
