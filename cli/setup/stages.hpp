// A deployment that stops early, for commands that have work to do in between.
#pragma once

#include "cli/commands.hpp"

namespace twinsite::cli {

enum class DeployUntil {
    checked, ///< the preflight checks have passed; nothing is written
    applied, ///< the cluster has the new configuration
    running, ///< the status has been shown
};

Exit run_deploy(const Options& options, const DeployOptions& how, DeployUntil until);

} // namespace twinsite::cli
