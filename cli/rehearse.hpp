// The command line of `twinsite rehearse`, for both programs that read it.
#pragma once

#include <CLI/CLI.hpp>
#include <string>
#include <vector>

namespace twinsite::cli {

struct RehearseOptions {
    std::string topology; ///< "": that of --topology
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

inline void add_rehearse_options(CLI::App* command, RehearseOptions& how) {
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
}

} // namespace twinsite::cli
