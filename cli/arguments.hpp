// The command line: one description for parsing, --help and the man page.
#pragma once

#include "cli/commands.hpp"
#include "cli/disks/commands.hpp"
#include "cli/rehearse.hpp"

#include <CLI/CLI.hpp>
#include <functional>
#include <string>

namespace twinsite::cli {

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

} // namespace twinsite::cli
