// The CIB changes that shutdown, startup and the UPS hook share.
#pragma once

#include "lib/operations/power/services.hpp"

#include <twinsite/operations/live.hpp>

namespace twinsite::operations::powering {

/// Applies EDIT to the current CIB once no VM is migrating, and again after a concurrent change.
Status edit_between_migrations(Environment& env, const std::function<Status(site::Xml&)>& edit);

/// Error conflict: a change to the CIB would be rejected, or lost when a partition ends.
Status check_writable(Environment& env, const site::Topology& topology, const Live& live);

/// Error conflict: NODES have the only usable replica of a LUN that is in service.
Status check_replicas(site::Topology topology, const site::ClusterState& state, const Names& nodes);

/// What evacuate() would do, one line for each resource; or why it would refuse.
Result<Names> preview_evacuation(Environment& env, const site::Topology& topology, const Live& live,
                                 const Names& nodes, bool allow_restarts);
/// Drains NODES except for their mirrors, on behalf of OWNER. Does not wait for Pacemaker.
Status evacuate(Environment& env, const site::Topology& topology, const Names& nodes,
                const std::string& owner, bool allow_restarts);
/// Undrains those of NODES that evacuate() has drained for one of OWNERS.
Status end_evacuation(Environment& env, const Names& nodes, const Names& owners);

} // namespace twinsite::operations::powering
