// The live cluster, for commands that change it.
#pragma once

#include "cli/command.hpp"
#include "cli/commands.hpp"

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/cluster/configuration.hpp>
#include <twinsite/site/state.hpp>
#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

#include <functional>
#include <memory>
#include <optional>
#include <string>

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

// Waiting for Pacemaker to have done what it has begun.

/// Pacemaker 2.1 stops and starts a VM whose place changes between the two steps of its migration,
/// so no change is made while one is on its way. Returns the CIB after the wait, or nothing when
/// none was needed; TELL hears who is waited for. Error timeout after ten minutes.
Result<std::optional<site::Xml>>
wait_for_migrations(cluster::Configuration& live,
                    const std::function<void(const std::string&)>& tell);

/// Until Pacemaker would do nothing more and, with BEFORE, every mirror that has started since is
/// promoted. Error timeout, naming what is still to be done.
Status wait_until_settled(cluster::Configuration& live, Milliseconds timeout,
                          const std::optional<site::ClusterState>& before = std::nullopt);

// What a change removes while it runs is stopped before it is removed.

/// Stops what BEFORE has and AFTER has not, and waits until it is stopped: ten minutes, or as long
/// as CONSENT waits. Returns the CIB that the change then begins with: BEFORE itself where nothing
/// had to be stopped. TELL hears what is waited for. CHANGED becomes true when the cluster's
/// configuration was changed for it; the same command may follow after any error.
/// Errors: conflict when CONSENT does not cover it, or somebody else changed the configuration in
/// between; timeout when it did not stop; those of the cluster.
Result<site::Xml> stop_what_goes(cluster::Configuration& live, const site::Xml& before,
                                 const site::Xml& after, const Consent& consent,
                                 const std::function<void(const std::string&)>& tell,
                                 bool& changed);

} // namespace twinsite::cli
