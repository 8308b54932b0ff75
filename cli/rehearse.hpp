// `twinsite rehearse` is played by a program of the package twinsite-lab: lab/rehearsal.
#pragma once

#include "cli/command.hpp"

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

namespace twinsite::cli {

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
        "rehearse", "Play failures on a small copy of the cluster, on this machine");
    command->add_option("TOPOLOGY", how.topology, "The same as --topology");
    auto* events = command->add_option(
        "--events", how.events, "A file with one event a line; by default every single failure");
    auto* all = command->add_flag("--all", how.all, "Pairs of failures, too")->excludes(events);
    command->add_option("--campaign", how.campaign_minutes, "Random faults, for so many minutes")
        ->check(CLI::Range(1U, 1200U))
        ->excludes(events, all);
    command->add_option("--policy", how.policies, "Under these isolation policies, side by side")
        ->check(CLI::IsMember({"keep-home", "majority", "arbitrated"}))
        ->delimiter(',')
        ->allow_extra_args(false);
    auto* image = command->add_option("--guest-image", how.guest_image,
                                      "VMs boot this raw image of a Linux, not a tiny guest");
    command->add_option("--guest-vm", how.guest_vms, "Only these do")
        ->delimiter(',')
        ->allow_extra_args(false)
        ->needs(image);
    command->add_option("--guest-mib", how.guest_mib, "Their memory in MiB; by default 256")
        ->check(CLI::Range(32U, 65536U))
        ->needs(image);
    command->add_option("--report", how.report, "Write a page of HTML there");
    command->add_flag("--dry-run", how.dry_run, "Only list the events, and what is scaled down");
    return command;
}

} // namespace twinsite::cli
