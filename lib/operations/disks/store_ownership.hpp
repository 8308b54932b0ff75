// Whose backups a directory holds. Names do not tell: clusters share them, and so do VMs over time.
#pragma once

#include "lib/operations/disks/backup_job.hpp"

#include <twinsite/backup/store.hpp>
#include <twinsite/operations/disks/subject.hpp>

namespace twinsite::operations {

/// The UUID of the VM that SUBJECT is; "" for other subjects, and if its domain XML has none.
std::string uuid_of(const Subject& subject);
/// The same at the time of a backup; "" also if that cannot be read.
std::string saved_uuid(backup::Store& store, const backup::Manifest& manifest,
                       const std::string& key);
[[nodiscard]] inline bool are_namesakes(const std::string& uuid, const std::string& other) {
    return !uuid.empty() && !other.empty() && uuid != other;
}

/// A destination, as this cluster is about to use it.
class Destination {
public:
    /// All arguments outlive it. LIVE is null if the cluster cannot be read.
    Destination(Environment& env, const site::Topology& topology, const BackupLocation& location,
                Session& session, const Live* live);

    /// Error conflict: it is not mounted, or the schedule's backups have vanished from it.
    [[nodiscard]] Status check_present() const;
    /// The time of the newest backup in STORE if that is this cluster's and this VM's; else 0.
    [[nodiscard]] std::int64_t newest_own_time(backup::Store& store, const std::string& key,
                                               const std::string& uuid) const;
    /// Locks STORE and marks it as this cluster's. A namesake's backups are moved aside.
    /// Error conflict: it is another cluster's, and TAKE_OVER is not set.
    Status open(backup::Store& store, const std::string& key, const std::string& uuid,
                bool take_over);
    /// After a backup: lets check_present() recognize the destination from now on.
    Status remember() const;

private:
    struct Contents;

    [[nodiscard]] static Result<Contents> inspect(backup::Store& store, const std::string& key,
                                                  bool thoroughly);
    [[nodiscard]] bool is_ours(backup::Store& store, const Contents& contents,
                               const std::string& key) const;
    [[nodiscard]] bool is_scheduled() const;
    [[nodiscard]] std::string mount_point() const;
    [[nodiscard]] std::string mount_fact(const std::string& path) const;
    Status ensure_cluster_id();

    Environment& env_;
    const site::Topology& topology_;
    const BackupLocation& location_;
    Session& session_;
    const Live* live_;
    site::Values facts_;
    std::string cluster_id_;
};

} // namespace twinsite::operations
