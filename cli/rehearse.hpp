// `twinsite rehearse` is played by a program of the package twinsite-lab: lab/rehearsal.
#pragma once

#include "cli/command.hpp"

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

} // namespace twinsite::cli
