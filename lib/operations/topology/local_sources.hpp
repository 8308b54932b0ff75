#pragma once

#include <twinsite/operations/environment.hpp>
#include <twinsite/site/import.hpp>

namespace twinsite::operations {

/// This node's files of Corosync and DRBD, and where the resources of STATE run.
Result<site::ImportSources> local_import_sources(Environment& env, const site::ClusterState& state);

} // namespace twinsite::operations
