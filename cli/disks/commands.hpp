// The subcommands that work on what is on the guests' disks. A SUBJECT is a VM or a LUN by its
// name; "vm:NAME" and "lun:NAME" say which, also of one that is no longer in the topology.
#pragma once

#include "cli/commands.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace twinsite::cli {

/// MOVE's name is VM or VM:DISK.
Exit run_move_disk(const Options& options, const MoveOptions& move);

/// The Windows guest agent allows 60 s for the last stage of a freeze alone.
inline constexpr unsigned default_freeze_timeout_s = 120;

struct SnapshotOptions {
    std::string subject;
    std::string name;
    bool no_freeze = false;
    bool yes = false;
    unsigned freeze_timeout_s = default_freeze_timeout_s;
};
Exit run_snapshot_create(const Options& options, const SnapshotOptions& how);
Exit run_snapshot_list(const Options& options, const SnapshotOptions& how);
Exit run_snapshot_remove(const Options& options, const SnapshotOptions& how);
Exit run_snapshot_rollback(const Options& options, const SnapshotOptions& how);

struct CloneOptions {
    std::string vm;
    std::string name;
    std::string to; ///< a volume
    bool no_freeze = false;
    bool yes = false;
    unsigned freeze_timeout_s = default_freeze_timeout_s;
};
Exit run_clone(const Options& options, const CloneOptions& how);

struct BackupOptions {
    std::string subject;
    std::string to;    ///< a folder, ssh://[USER@]HOST[:PORT]/FOLDER, or "-"
    unsigned keep = 0; ///< 0: all
    bool full = false;
    bool no_freeze = false;
    unsigned freeze_timeout_s = default_freeze_timeout_s;
    bool prune_only = false;
};
Exit run_backup(const Options& options, const BackupOptions& how);

struct RestoreOptions {
    std::string subject;
    std::string from;
    std::int64_t number = 0;     ///< 0: the newest
    std::vector<std::string> to; ///< a volume for each disk; none: in place
    bool list = false;
    bool verify = false;
    bool yes = false;
    bool skip_damaged = false;
    std::string config_to{};
};
/// Otherwise it needs neither a topology nor the cluster's lock.
bool restores_into_cluster(const RestoreOptions& how);
Exit run_restore(const Options& options, const RestoreOptions& how);

// What these start on the nodes.

Exit run_session();
/// Completes the move of a disk of VM, or gives it up.
Exit run_end_disk_move(const Options& options, const std::string& vm);
/// The same, unless another node does so soon.
Exit run_stand_by_disk_move(const Options& options, const std::string& vm);
/// Writes the new disk into this node's files.
Exit run_record_disk_move(const Options& options, const std::string& vm);

} // namespace twinsite::cli
