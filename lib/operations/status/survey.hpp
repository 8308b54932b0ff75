// Reads what the checks of manually configured resources need.
#pragma once

#include <twinsite/operations/live.hpp>
#include <twinsite/site/survey.hpp>

namespace twinsite::operations {

/// For a node without a topology file. Without a cluster, that file's absence is the error.
Result<Live> read_cluster_instead_of_topology(Environment& env);

/// KNOWN is the cluster's topology, or null.
Result<site::Survey> read_survey(Environment& env, const site::Xml& cib,
                                 const site::ClusterState& state, const site::Topology* known);

} // namespace twinsite::operations
