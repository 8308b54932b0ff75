// Snapshots, clones, backups and restores. A subject is the name of a VM, a LUN or a volume;
// "vm:NAME" and "lun:NAME" say which, also for one that is no longer in the topology.
#pragma once

#include <twinsite/backup/blocks.hpp>
#include <twinsite/backup/retention.hpp>
#include <twinsite/backup/snapshot.hpp>
#include <twinsite/operations/provision.hpp>

namespace twinsite::operations {

struct FreezeOptions {
    bool disabled = false;
    /// The Windows guest agent allows 60 s for the last stage of a freeze alone.
    unsigned timeout_s = 120;
    bool optional = false; ///< a guest that fails to freeze is only warned about
};

struct SnapshotRequest {
    std::string subject;
    std::string name;
};

struct CreateSnapshotRequest : SnapshotRequest {
    FreezeOptions freeze{};
    [[nodiscard]] static bool resumable() { return false; }
};
Result<Plan> plan(Environment& env, const CreateSnapshotRequest& request);
Result<Locks> locks(Environment& env, const CreateSnapshotRequest& request);

struct RemoveSnapshotRequest : SnapshotRequest {};
Result<Plan> plan(Environment& env, const RemoveSnapshotRequest& request);
Result<Locks> locks(Environment& env, const RemoveSnapshotRequest& request);

struct RollbackRequest : SnapshotRequest {
    /// A VM's mark records the interruption, and any restore or rollback of the VM clears it.
    [[nodiscard]] bool resumable() const { return subject.starts_with("lun:"); }
};
Result<Plan> plan(Environment& env, const RollbackRequest& request);
Result<Locks> locks(Environment& env, const RollbackRequest& request);

struct SnapshotList {
    std::vector<backup::Snapshot> snapshots;
    Status complete; ///< an error if a storage node is unreachable
};
/// Of SUBJECT, or of all with "".
Result<SnapshotList> list_snapshots(Environment& env, const std::string& subject, bool with_bases);
Json to_json(const std::vector<backup::Snapshot>& snapshots);
std::string snapshot_table(const std::vector<backup::Snapshot>& snapshots, bool colour = false);

struct CloneRequest {
    std::string vm;
    std::string name;
    std::string to; ///< a LUN, or the first disk; "": beside the original
    FreezeOptions freeze{};
    CloudInitFiles cloud_init{};
    bool no_start = false;
};
Result<Plan> plan(Environment& env, const CloneRequest& request);
Result<Locks> locks(Environment& env, const CloneRequest& request);

/// Shows IMAGES in DIRECTORY as read-only files NAME.img that every user who can reach them may
/// read, for as long as the result exists.
using MountImages = std::function<Result<std::shared_ptr<void>>(
    const std::string& directory, const std::vector<backup::Image>& images)>;

struct BackupRequest {
    std::string subject{};
    std::string to{};               ///< a directory, ssh://[USER@]HOST[:PORT]/DIRECTORY, or "-"
    std::int64_t keep = 0;          ///< 0: all
    std::int64_t bandwidth_mib = 0; ///< per second; 0: unlimited
    bool full = false;
    bool no_base = false;
    bool prune_only = false;
    bool scheduled = false; ///< every VM that is due, as the topology says
    FreezeOptions freeze{};
    bool take_over = false; ///< the destination, although it is another cluster's or has vanished
    std::int64_t keep_daily = 0;
    std::int64_t keep_weekly = 0;
    std::int64_t keep_monthly = 0;
    MountImages mount{}; ///< for scheduled test restores

    [[nodiscard]] backup::Retention retention() const {
        return {keep, keep_daily, keep_weekly, keep_monthly};
    }
    [[nodiscard]] static bool resumable() { return false; }
};
Result<Plan> plan(Environment& env, const BackupRequest& request);
Result<Locks> locks(Environment& env, const BackupRequest& request);

struct RestoreRequest {
    std::string subject;
    std::string from;
    std::int64_t number = 0;       ///< 0: the newest
    std::vector<std::string> to{}; ///< a volume or file for each disk; none: in place
    bool skip_damaged = false;
    std::int64_t bandwidth_mib = 0;
    bool recreate = false; ///< the VM is not in the topology, and is added with its disks
    std::string as{};      ///< add it under this name, with a new identity and stopped
    bool all = false;      ///< add every VM of the newest backup's topology that is missing
    bool no_start = false;
    bool test = false; ///< only boot it in isolation on this host
    /// Values that are 0 or "" come from the topology.
    site::RestoreTest trial{.timeout = 0};
    MountImages mount{};

    [[nodiscard]] bool adds_vms() const { return recreate || all || !as.empty(); }
    /// Then it needs neither a topology nor a cluster.
    [[nodiscard]] bool to_files() const;
    /// As for a rollback. A partial file is removed.
    [[nodiscard]] bool resumable() const {
        return !test && (adds_vms() || (to.empty() ? subject.starts_with("lun:") : !to_files()));
    }
};
Result<Plan> plan(Environment& env, const RestoreRequest& request);
Result<Locks> locks(Environment& env, const RestoreRequest& request);

/// Whether REQUEST names only a VM that the topology lacks, or that an unfinished run has added.
bool is_for_deleted_vm(Environment& env, const RestoreRequest& request);

/// Calls USE with the disks of a backup, which it does not keep from being pruned.
Status with_backup_images(Environment& env, const RestoreRequest& request,
                          const std::function<Status(const std::vector<backup::Image>&)>& use);

struct BackupSummary {
    std::int64_t number = 0;
    std::string cluster;
    std::int64_t time = 0;
    std::string consistency;
    std::vector<std::pair<std::string, std::int64_t>> disks{}; ///< names and bytes
    std::string subject{}; ///< only in the listing of a whole store
};
Json to_json(const BackupSummary& summary);
std::string describe_backup(const BackupSummary& summary);

struct BackupQuery {
    bool list = false;
    bool verify = false;
    std::string config_to{}; ///< a directory for the saved files
};
struct BackupInspection {
    std::vector<BackupSummary> backups{};
    Status status{}; ///< the first problem with any of them
};
/// Needs only the backup directory. Without a subject, it lists the whole store.
Result<BackupInspection> inspect_backups(Environment& env, const RestoreRequest& request,
                                         const BackupQuery& query);

} // namespace twinsite::operations
