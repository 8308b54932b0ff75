// snapshot, clone, backup and restore, and the hidden commands that they and a disk move start.
#include "cli/backup_mount/file_system.hpp"
#include "cli/commands/setup.hpp"
#include "cli/frontend/output.hpp"

#include <twinsite/backup/blocks.hpp>
#include <twinsite/operations/backups.hpp>
#include <twinsite/operations/disks/space.hpp>
#include <twinsite/operations/move_disk.hpp>

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <nlohmann/json.hpp>

namespace twinsite::cli {

namespace {

Option subject_option(std::string& subject, bool required = true) {
    return {"SUBJECT", &subject,
            "A VM, a LUN or LUN/VOLUME; use vm:NAME or lun:NAME if the name is ambiguous",
            required};
}

Option bandwidth_option(std::int64_t& mib) {
    return {.names = "--bandwidth",
            .target = &mib,
            .help = "Limit per second, such as 50M (default: none)",
            .size = true,
            .incidental = true};
}

void add_freeze_options(Command& command, operations::FreezeOptions& freeze) {
    command.options.push_back({.names = "--freeze-timeout",
                               .target = &freeze.timeout_s,
                               .help = "Time allowed for a guest to freeze",
                               .type = "SECONDS",
                               .range = {{1, 1800}},
                               .show_default = true,
                               .incidental = true});
    command.options.push_back({.names = "--no-freeze",
                               .target = &freeze.disabled,
                               .help = "Do not ask guest agents to freeze file systems",
                               .incidental = true});
}

/// Prints what was found, even if STATUS says that something is missing.
Exit print_partial(const Context& context, Json document, const std::string& text,
                   const Status& status) {
    if (!context.json) {
        fmt::print("{}", text);
    } else if (status) {
        print_json(document, true);
    }
    return status ? Exit::fine
                  : report(context, status.error(), Exit::findings, std::move(document));
}

template <typename Request>
void add_snapshot_change(Command& command) {
    auto& request = command.runs<Request>();
    command.options = {subject_option(request.subject),
                       {"NAME", &request.name, "The snapshot", true}};
}

void add_snapshot_commands(Command& snapshot) {
    Command& create = snapshot.command("create", "Take a snapshot of all disks of a VM or LUN");
    auto& request = create.runs<operations::CreateSnapshotRequest>({.immediate = true});
    create.options = {subject_option(request.subject),
                      {"NAME", &request.name, "Snapshot name (default: the date and time)"}};
    add_freeze_options(create, request.freeze);

    Command& list = snapshot.command("list", "List the snapshots on all nodes");
    auto& subject = list.values<std::string>();
    auto& all = list.values<bool>();
    list.options = {subject_option(subject, false),
                    {"--all", &all, "Include the base snapshots of incremental backups"}};
    list.action = [&](Context& context) -> Result<Exit> {
        const auto found = TRY(operations::list_snapshots(context.env, subject, all));
        return print_partial(context, {{"snapshots", operations::to_json(found.snapshots)}},
                             operations::snapshot_table(found.snapshots, context.colour) + "\n",
                             found.complete);
    };

    add_snapshot_change<operations::RemoveSnapshotRequest>(
        snapshot.command("remove", "Remove a snapshot"));
    add_snapshot_change<operations::RollbackRequest>(
        snapshot.command("rollback", "Revert the disks to a snapshot; their VMs must be stopped"));
}

void add_clone_command(Command& clone) {
    auto& request = clone.runs<operations::CloneRequest>();
    clone.options = {
        {"VM", &request.vm, "The VM to clone; it keeps running", true},
        {"NAME", &request.name, "The name of the copy", true},
        completing("lun volume",
                   {"--to", &request.to,
                    "LUN for the new disks, or an unused LUN/VOLUME for the first (default: "
                    "beside the original)"})};
    add_first_boot_options(clone, request.cloud_init, request.no_start);
    add_freeze_options(clone, request.freeze);
}

void add_calendar_options(Command& command, operations::BackupRequest& request) {
    for (const auto& [name, count, period] :
         {std::tuple("--keep-daily", &request.keep_daily, "days"),
          std::tuple("--keep-weekly", &request.keep_weekly, "weeks"),
          std::tuple("--keep-monthly", &request.keep_monthly, "months")}) {
        command.options.push_back(
            {.names = name,
             .target = count,
             .help = fmt::format("Keep the last backup of each of so many {}", period),
             .range = {{1, 100000}},
             .excludes = {"--scheduled"}});
    }
}

void add_backup_command(Command& command) {
    auto& request = command.runs<operations::BackupRequest>({.immediate = true});
    request.mount = backup::share_images;
    command.options = {
        subject_option(request.subject, false),
        completing("directory",
                   {"--to", &request.to,
                    "A directory, ssh://[USER@]HOST[:PORT]/DIRECTORY, or - for a raw image"}),
        {.names = "--keep",
         .target = &request.keep,
         .help = "Number of backups to keep (default: all)",
         .range = {{1, 1 << 20}}},
        {"--full", &request.full, "Read all data, and rewrite blocks that are already stored"},
        {"--no-base", &request.no_base, "Keep no snapshot; the next backup reads all data"},
        bandwidth_option(request.bandwidth_mib),
        {.names = "--prune-only",
         .target = &request.prune_only,
         .help = "Apply --keep and delete unused blocks without making a backup",
         .excludes = {"--full"}},
        {"--take-over", &request.take_over,
         "Write to another cluster's backups, or to a destination that has vanished"},
        {.names = "--scheduled",
         .target = &request.scheduled,
         .help = "Back up the VMs that are due according to the topology",
         .excludes = {"SUBJECT", "--to", "--keep", "--bandwidth", "--prune-only"}}};
    add_calendar_options(command, request);
    add_freeze_options(command, request.freeze);
    command.writes_data = [&] { return request.to == "-"; };
    command.validate = [&](Context& context) -> std::string {
        if (!request.scheduled && (request.subject.empty() || request.to.empty())) {
            return request.subject.empty() ? "SUBJECT is required" : "--to is required";
        }
        if (request.to == "-" &&
            (context.json || !request.retention().keeps_all() || ::isatty(STDOUT_FILENO) == 1)) {
            return "--to - writes the raw image of a single disk to a pipe or file, without --keep "
                   "and --output";
        }
        return "";
    };
}

Result<Exit> print_backups(Context& context, const operations::RestoreRequest& request,
                           const operations::BackupQuery& query) {
    const auto found = TRY(operations::inspect_backups(context.env, request, query));
    Json document =
        found.backups.empty() ? Json::object() : operations::to_json(found.backups.back());
    document["backups"] = Json::array();
    std::string text;
    for (const auto& each : found.backups) {
        document["backups"].push_back(operations::to_json(each));
        text += operations::describe_backup(each) + "\n";
    }
    text += query.verify && found.status ? "All blocks are intact.\n" : "";
    return print_partial(context, std::move(document), text, found.status);
}

Status mount_images(operations::Environment& env, const std::string& directory,
                    const std::vector<backup::Image>& images) {
    if (std::error_code error; !std::filesystem::is_directory(directory, error) ||
                               !std::filesystem::is_empty(directory, error)) {
        return operations::bad_request("--mount needs an empty directory");
    }
    deploy::Session guard = TRY(env.remote.open_session(env.node));
    const auto mounted = [&]() -> Status {
        // For the case that this process is killed.
        TRY(guard.defer({"umount", "--lazy", "--no-canonicalize", directory},
                        std::chrono::hours(24 * 7)));
        for (const backup::Image& image : images) {
            env.reporter.note(fmt::format("{}/{}", directory, backup::file_name_of(image)));
        }
        env.reporter.note("These files can be read until you press Ctrl+C.");
        return {};
    };
    const Status served = backup::serve_images(directory, images, mounted, [&](const Error& error) {
        env.reporter.warning("error: " + error.message);
        env.findings_remain = true;
    });
    return served.and_then([&] { return guard.commit(); });
}

Result<Exit> mount_backup(Context& context, const operations::RestoreRequest& request,
                          const std::string& directory) {
    TRY(operations::with_backup_images(context.env, request, [&](const auto& images) {
        return mount_images(context.env,
                            std::filesystem::weakly_canonical(std::filesystem::absolute(directory)),
                            images);
    }));
    return context.env.findings_remain ? Exit::findings : Exit::fine;
}

void add_recreation_options(Command& command, operations::RestoreRequest& request) {
    const std::vector<std::string> others{"--to", "--list", "--verify", "--config-to", "--mount"};
    command.options.push_back({.names = "--as",
                               .target = &request.as,
                               .help = "Add a stopped VM of this name beside the original",
                               .type = "NAME",
                               .excludes = others});
    command.options.push_back({.names = "--all",
                               .target = &request.all,
                               .help = "Add every VM of the backups that the cluster lacks",
                               .excludes = others});
    command.options.back().excludes.insert(command.options.back().excludes.end(),
                                           {"SUBJECT", "--as", "--backup"});
    command.options.push_back(
        {"--no-start", &request.no_start, "Leave the VMs that are added stopped"});
}

void add_test_options(Command& command, operations::RestoreRequest& request) {
    request.mount = backup::share_images;
    command.options.insert(
        command.options.end(),
        {{.names = "--test",
          .target = &request.test,
          .help = "Only verify the backup, and boot it without networks",
          .excludes = {"--to", "--list", "--verify", "--config-to", "--mount", "--as", "--all"}},
         {.names = "--check",
          .target = &request.trial.check,
          .help = "Succeeds once the test guest works (default: ask its guest agent)",
          .type = "PROGRAM",
          .needs = {"--test"}},
         {.names = "--boot-timeout",
          .target = &request.trial.timeout,
          .help = "Time allowed for the test guest (default: 600)",
          .type = "SECONDS",
          .range = {{1, 86400}},
          .needs = {"--test"}},
         {.names = "--memory",
          .target = &request.trial.memory_mib,
          .help = "Maximum memory of the test guest",
          .size = true,
          .needs = {"--test"}}});
}

void add_restore_command(Command& command) {
    auto& request = command.runs<operations::RestoreRequest>();
    auto& query = command.values<operations::BackupQuery>();
    auto& mount = command.values<std::string>();
    command.options = {
        subject_option(request.subject, false),
        {"--from", &request.from, "Backup directory or ssh:// URL", true},
        {.names = "--backup",
         .target = &request.number,
         .help = "Backup number (default: the newest)",
         .range = {{1, std::int64_t{1} << 40}}},
        {.names = "--to",
         .target = &request.to,
         .help = "An unused volume, /FILE, ./FILE or - for each disk (default: restore in place)",
         .commas = true,
         .completes = "volume"},
        bandwidth_option(request.bandwidth_mib),
        {"--list", &query.list, "Only list the backups; without SUBJECT, the newest of each"},
        {.names = "--verify",
         .target = &query.verify,
         .help = "Only read the backup, and check its digests",
         .excludes = {"--list"}},
        {.names = "--skip-damaged",
         .target = &request.skip_damaged,
         .help = "Write zeros in place of damaged blocks and list them",
         .needs = {"--to"},
         .incidental = true},
        {.names = "--config-to",
         .target = &query.config_to,
         .help = "Extract only the saved domain XML and topology",
         .type = "DIRECTORY",
         .excludes = {"--to", "--list", "--verify"}},
        {.names = "--mount",
         .target = &mount,
         .help = "Only show the disks as read-only files, until Ctrl+C",
         .type = "DIRECTORY",
         .excludes = {"--to", "--list", "--verify", "--config-to"}}};
    add_recreation_options(command, request);
    add_test_options(command, request);
    command.validate = [&](Context& context) -> std::string {
        if (request.subject.empty() && !query.list && !request.all) {
            return "SUBJECT is required";
        }
        context.env.options.yes |= request.test && !context.env.options.dry_run;
        request.recreate =
            !request.all && !request.test && operations::is_for_deleted_vm(context.env, request);
        if (!query.config_to.empty() && context.env.options.dry_run) {
            return "--config-to excludes --dry-run";
        }
        return (query.list || query.verify) && context.env.options.yes
                   ? "--yes excludes --list and --verify"
                   : "";
    };
    command.writes_data = [&] { return std::ranges::count(request.to, "-") > 0; };
    command.read_only = [&] {
        return query.list || query.verify || !query.config_to.empty() || !mount.empty();
    };
    command.action = [&](Context& context) {
        return mount.empty() ? print_backups(context, request, query)
                             : mount_backup(context, request, mount);
    };
}

void add_move_helper(Command& command,
                     Status (*work)(operations::Environment&, const std::string&)) {
    auto& vm = command.values<std::string>();
    command.options = {{"VM", &vm, "The VM whose disk is being moved", true}};
    command.action = [&vm, work](Context& context) {
        return work(context.env, vm).map([] { return Exit::fine; });
    };
}

} // namespace

void add_disk_commands(Command& root) {
    add_snapshot_commands(
        root.command("snapshot", "Create, list, remove or roll back to snapshots"));
    add_clone_command(root.command("clone", "Add a VM that is a copy of another"));
    add_backup_command(root.command("backup", "Back up a VM or LUN from its unpromoted replica"));
    add_restore_command(root.command("restore", "List, verify or restore backups"));
    root.command("session", "").action = [](Context&) -> Result<Exit> {
        deploy::serve(TWINSITE_VERSION, backup::answer);
        return Exit::fine;
    };
    Command& release = root.command("release-pool-space", "");
    auto& disk = release.values<std::string>();
    release.options = {{"DISK", &disk, "A logical volume in the thin pool", true}};
    release.action = [&disk](Context& context) {
        return operations::release_pool_space(context.env, disk).map([] { return Exit::fine; });
    };
    add_move_helper(root.command("end-disk-move", ""), operations::finish_disk_move);
    add_move_helper(root.command("stand-by-disk-move", ""), operations::stand_by_disk_move);
    add_move_helper(root.command("record-disk-move", ""), operations::record_disk_move);
}

} // namespace twinsite::cli
