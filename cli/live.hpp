// The live cluster, for commands that change it.
#pragma once

#include "cli/command.hpp"

#include <twinsite/base/result.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/site/quorum.hpp>
#include <twinsite/site/state.hpp>
#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

#include <memory>
#include <optional>

namespace twinsite::cli {

struct Live {
    std::unique_ptr<cluster::Configuration> configuration;
    site::Xml cib;
    site::ClusterState state;
};

Result<Live> look_at_cluster();

/// The cluster as CIB describes it.
Result<site::ClusterState> state_in(const site::Xml& cib);

/// What this host's arbiter says of itself; without an answer, why there is none.
site::Arbiter arbiter_state();

} // namespace twinsite::cli
