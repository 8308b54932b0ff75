// The command line: one description for parsing, --help and the man page.
#pragma once

#include "cli/command.hpp"
#include "cli/commands.hpp"
#include "cli/disks/commands.hpp"
#include "cli/vm/commands.hpp"

#include <CLI/CLI.hpp>
#include <functional>
#include <span>
#include <string>
#include <vector>

namespace twinsite::cli {

// `twinsite rehearse` is played by a program of the package twinsite-lab: lab/rehearsal.

struct RehearseOptions {
    std::string topology; ///< "": that of Options
    std::string events;   ///< a file; "": every single failure
    bool all = false;     ///< pairs of failures, too
    unsigned campaign_minutes = 0;
    std::vector<std::string> policies;  ///< none: the topology's
    std::string guest_image;            ///< a raw disk image; "": tiny guests
    std::vector<std::string> guest_vms; ///< that boot it; none: all
    unsigned guest_mib = 256;           ///< their memory
    std::string report;                 ///< a page to write
    bool dry_run = false;
};

/// Becomes that program, with the same WORDS as arguments. Returns only when there is none.
Exit run_rehearse(const Options& options, std::vector<std::string> words);

// The command line of `twinsite rehearse`, for both programs that read it.

inline CLI::App* describe_rehearse(CLI::App& app, RehearseOptions& how) {
    auto* command = app.add_subcommand(
        "rehearse", "Simulate failures on a scaled-down local copy of the cluster");
    command->add_option("TOPOLOGY", how.topology, "Same as --topology");
    auto* events = command->add_option(
        "--events", how.events, "File with one event per line (default: every single failure)");
    auto* all =
        command->add_flag("--all", how.all, "Also simulate pairs of failures")->excludes(events);
    command
        ->add_option("--campaign", how.campaign_minutes,
                     "Inject random faults for this many minutes")
        ->check(CLI::Range(1U, 1200U))
        ->excludes(events, all);
    command
        ->add_option("--policy", how.policies,
                     "Compare these isolation policies: keep-home, majority, arbitrated")
        ->check(CLI::IsMember({"keep-home", "majority", "arbitrated"}))
        ->delimiter(',')
        ->allow_extra_args(false);
    auto* image =
        command->add_option("--guest-image", how.guest_image,
                            "Boot VMs from this raw Linux image instead of the minimal guest");
    command->add_option("--guest-vm", how.guest_vms, "Boot only these VMs from the image")
        ->delimiter(',')
        ->allow_extra_args(false)
        ->needs(image);
    command->add_option("--guest-mib", how.guest_mib, "Memory of those VMs in MiB (default: 256)")
        ->check(CLI::Range(32U, 65536U))
        ->needs(image);
    command->add_option("--report", how.report, "Write an HTML report to this file");
    command->add_flag("--dry-run", how.dry_run, "Only list the events and what is scaled down");
    return command;
}

struct Arguments {
    std::vector<std::string> words; ///< as they were given
    Options options;
    std::string output = "text";
    CheckOptions check;
    RenderOptions render;
    ImportOptions import_;
    ApplyOptions apply;
    DeployOptions deploy;
    bool sync_yes = false;
    AddLunOptions add_lun;
    GrowOptions grow;
    AddVmOptions add_vm;
    RemoveOptions remove_lun;
    AddVolumeOptions add_volume;
    RemoveOptions remove_volume;
    RemoveOptions remove_vm;
    AddNodesOptions add_nodes;
    std::string replaced_node;
    RemoveNodesOptions remove_nodes;
    MaintainOptions maintain;
    WhatIfOptions whatif;
    RehearseOptions rehearse;
    StatusOptions status;
    MoveOptions move;
    SnapshotOptions snapshot;
    CloneOptions clone;
    BackupOptions backup;
    RestoreOptions restore;
    DrainOptions drain;
    ResolveOptions resolve;
    GoLiveOptions go_live;
    ExplainOptions explain;
    BalanceOptions balance;
    bool inventory_rates = false;
    bool inventory_csv = false;
    bool inventory_json = false;
    std::string names_kind;
    bool status_given = false;
    std::function<Exit()> action; ///< of the subcommand that was given

    /// After parsing: what --output means. Throws CLI::ValidationError for a format that the
    /// subcommand does not have.
    void settle();
};

/// COMMAND calls RUN with HOW, a member of ALL.
template <typename How>
CLI::App* runs(CLI::App* command, Arguments& all, Exit (*run)(const Options&, const How&),
               const How& how) {
    return command->callback(
        [&all, run, &how] { all.action = [&all, run, &how] { return run(all.options, how); }; });
}

void describe(CLI::App& app, Arguments& arguments);

// What is wrong with a command line, in words that name the nearest right one.

/// The first word that is no command, option or expected argument of APP, as a sentence. "" when
/// there is none: then the parser's own message is the best.
std::string explain_misuse(const CLI::App& app, std::span<const std::string> words);

} // namespace twinsite::cli
