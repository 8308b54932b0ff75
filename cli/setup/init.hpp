// `twinsite init`: a first topology from a few options and what the hosts report.
#pragma once

#include "cli/command.hpp"

#include <twinsite/deploy/first_topology.hpp>

namespace twinsite::cli {

struct InitOptions {
    deploy::InitRequest request;
    bool dry_run = false;
};

Exit run_init(const Options& options, const InitOptions& how);

/// Asks on stderr and stdin for what REQUEST lacks. Errors: invalid_config.
Result<deploy::InitRequest> prompt_for_missing(deploy::InitRequest request);

} // namespace twinsite::cli
