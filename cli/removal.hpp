// What a LUN, a VM and a node have in common when they leave for good.
#pragma once

#include "cli/command.hpp"
#include "cli/commands.hpp"
#include "cli/names.hpp"

#include <twinsite/base/result.hpp>
#include <twinsite/site/topology.hpp>

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::cli {

struct Removal {
    std::string_view section;       ///< of the topology: "luns"
    std::vector<std::string> names; ///< all must be there
    /// What must be said of those that stay before these leave the file.
    std::function<Result<std::string>(std::string text)> prepare{};
    /// When the cluster has forgotten them; may run again after an interruption.
    std::function<Status()> clean_up{};
    std::vector<NamedDisk> disks{}; ///< the volumes that leave; nothing may use them
    bool delete_data = false;       ///< their logical volumes are deleted after clean_up
};

/// What take_away() would refuse, before anything is done. Errors: invalid_config when the topology
/// would be none, or a worse one, without them; conflict for other differences.
Status try_removal(const Options& options, const site::Topology& before, const Removal& removal);

/// The cluster forgets them first, the topology file last, so an interrupted run is run again.
/// Without YES it only shows the plan. Refused while the cluster differs from the topology BEFORE
/// in other things too: they would change along, and restarts are allowed here.
Exit take_away(const Options& options, const site::Topology& before, const Removal& removal,
               bool yes);

} // namespace twinsite::cli
