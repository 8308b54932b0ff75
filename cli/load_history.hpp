// A node's ring of the last week's load: a file for each hour.
#pragma once

#include "cli/command.hpp"

#include <twinsite/base/result.hpp>
#include <twinsite/site/load.hpp>

namespace twinsite::cli {

/// Adds what has happened on this node since the last call.
Status sample_load(const site::Topology& topology);

/// That of all nodes. Error: one does not answer, and what ran there would look idle.
Result<site::Load> collect_load(const site::Topology& topology);
/// The far end of that.
Exit run_load_history();

} // namespace twinsite::cli
