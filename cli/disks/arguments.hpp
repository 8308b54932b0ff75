// The command lines of this folder. Inline, because each file that parses options compiles all of
// CLI11 again.
#pragma once

#include "cli/arguments.hpp"

namespace twinsite::cli {

inline CLI::Option* add_subject(CLI::App* command, std::string& subject) {
    return command
        ->add_option("SUBJECT", subject,
                     "A VM or a LUN; use vm:NAME or lun:NAME if the name is ambiguous")
        ->required();
}

inline void add_no_freeze(CLI::App* command, bool& no_freeze, unsigned& timeout_s) {
    command->add_option("--freeze-timeout", timeout_s, "Time allowed for a guest to freeze")
        ->type_name("SECONDS")
        ->capture_default_str()
        ->check(CLI::Range(1U, 1800U));
    command->add_flag("--no-freeze", no_freeze, "Do not ask guest agents to freeze file systems");
}

inline void describe_snapshots(CLI::App& app, Arguments& all) {
    auto* snapshot =
        app.add_subcommand("snapshot", "Create, list, remove or roll back to snapshots");
    snapshot->require_subcommand(1);
    SnapshotOptions& how = all.snapshot;
    const auto add = [&](const char* name, const char* what, auto run) {
        return runs(snapshot->add_subcommand(name, what), all, run, how);
    };
    auto* create =
        add("create", "Take a snapshot of all disks of a VM or LUN", run_snapshot_create);
    add_subject(create, how.subject);
    create->add_option("NAME", how.name, "Snapshot name (default: the date and time)");
    add_no_freeze(create, how.no_freeze, how.freeze_timeout_s);
    add_subject(add("list", "List the snapshots on all nodes", run_snapshot_list), how.subject)
        ->required(false);
    for (auto* command :
         {add("remove", "Remove a snapshot", run_snapshot_remove),
          add("rollback", "Revert the disks to a snapshot; their VMs must be stopped",
              run_snapshot_rollback)}) {
        add_subject(command, how.subject);
        command->add_option("NAME", how.name, "The snapshot")->required();
        command->add_flag("--yes", how.yes, "Apply the change (default: preview only)");
    }

    auto* clone = runs(app.add_subcommand("clone", "Add a VM that is a copy of another"), all,
                       run_clone, all.clone);
    clone->add_option("VM", all.clone.vm, "The VM to clone; it keeps running")->required();
    clone->add_option("NAME", all.clone.name, "The name of the copy")->required();
    clone->add_option("--to", all.clone.to, "LUN or LUN/VOLUME that no VM uses")->required();
    add_no_freeze(clone, all.clone.no_freeze, all.clone.freeze_timeout_s);
    clone->add_flag("--yes", all.clone.yes, "Apply the change (default: preview only)");
}

inline void describe_backups(CLI::App& app, Arguments& all) {
    auto* backup =
        runs(app.add_subcommand("backup", "Back up a VM or LUN from its unpromoted replica"), all,
             run_backup, all.backup);
    add_subject(backup, all.backup.subject);
    backup
        ->add_option("--to", all.backup.to,
                     "A directory, ssh://[USER@]HOST[:PORT]/DIRECTORY, or - for a raw image")
        ->required();
    backup->add_option("--keep", all.backup.keep, "Number of backups to keep (default: all)")
        ->check(CLI::Range(1U, 1U << 20));
    backup->add_flag("--full", all.backup.full, "Rewrite blocks that are already stored");
    backup
        ->add_flag("--prune-only", all.backup.prune_only,
                   "Apply --keep and delete unused blocks without making a backup")
        ->excludes("--full");
    add_no_freeze(backup, all.backup.no_freeze, all.backup.freeze_timeout_s);

    RestoreOptions& how = all.restore;
    auto* restore = runs(app.add_subcommand("restore", "List, verify or restore backups"), all,
                         run_restore, how);
    add_subject(restore, how.subject);
    restore->add_option("--from", how.from, "Backup directory or ssh:// URL")->required();
    restore->add_option("--backup", how.number, "Backup number (default: the newest)")
        ->check(CLI::Range(std::int64_t{1}, std::int64_t{1} << 40));
    restore
        ->add_option(
            "--to", how.to,
            "An unused volume, /FILE, ./FILE or - for each disk (default: restore in place)")
        ->delimiter(',')
        ->allow_extra_args(false);
    auto* yes = restore->add_flag("--yes", how.yes, "Apply the change (default: preview only)");
    auto* list = restore->add_flag("--list", how.list, "Only list the backups")->excludes(yes);
    restore->add_flag("--verify", how.verify, "Only read the backup, and check its digests")
        ->excludes(yes)
        ->excludes(list);
    restore
        ->add_flag("--skip-damaged", how.skip_damaged,
                   "Write zeros in place of damaged blocks and list them")
        ->needs("--to");
    restore
        ->add_option("--config-to", how.config_to, "Extract only the saved domain XML and topology")
        ->type_name("DIRECTORY")
        ->excludes("--to", "--list", "--verify");
}

/// In no group, so that --help does not show them.
inline void describe_far_ends(CLI::App& app, Arguments& all) {
    app.add_subcommand("session")->group("")->callback([&all] { all.action = run_session; });
    for (const auto& [name, run] : {std::pair("end-disk-move", &run_end_disk_move),
                                    std::pair("stand-by-disk-move", &run_stand_by_disk_move),
                                    std::pair("record-disk-move", &run_record_disk_move)}) {
        runs(app.add_subcommand(name)->group(""), all, run, all.move.name)
            ->add_option("VM", all.move.name)
            ->required();
    }
}

} // namespace twinsite::cli
