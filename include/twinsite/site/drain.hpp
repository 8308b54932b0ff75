// Planned evacuation of nodes: Pacemaker's standby.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/state.hpp>
#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

#include <set>
#include <string>
#include <vector>

namespace twinsite::site {

/// The nodes that "node NAME" or "site NAME" means. Error invalid_config when there is none.
Result<std::vector<std::string>> drain_targets(const Topology& topology, const std::string& kind,
                                               const std::string& name);

/// Nodes that the configuration of CIB keeps in standby or drained, whoever put them there.
std::set<std::string> nodes_in_standby(const Xml& cib);

struct StandbyChange {
    Xml cib;
    std::vector<std::string> left; ///< nodes in standby by another hand, which keep it as it is
};

/// CIB with NODES in standby, or out of it. Only a standby that this function set is taken back:
/// the id of the pair tells. Error conflict when the cluster does not know a node.
Result<StandbyChange> with_standby(Xml cib, const std::vector<std::string>& nodes, bool standby);

/// CIB with NODES drained by constraints instead: all leaves them but the mirrors, which are
/// promoted there only when no other copy is fit. with_standby() takes that back, too. Errors: the
/// same.
Result<StandbyChange> with_mirrors_only(Xml cib, const Topology& topology,
                                        const std::vector<std::string>& nodes);

/// Why draining NODES would lose the last good copy of a LUN; "" when it would not.
std::string last_copy_on(const Topology& topology, const ClusterState& state,
                         const std::vector<std::string>& nodes);

/// A sentence for each node that alone holds the copies of LUNs while NODES are drained: Pacemaker
/// starts nothing on a node in standby, whatever happens to the others.
std::vector<std::string> single_copies(const Topology& topology,
                                       const std::vector<std::string>& nodes);

/// The cluster lets go of those of NODES that are remote and run nothing, until with_standby()
/// takes them back: one that goes down while it is connected is fenced. Not earlier, because
/// Pacemaker migrates nothing from a node whose connection is to end.
Xml with_disconnected(Xml cib, const ClusterState& state, const std::vector<std::string>& nodes);

/// Why the cluster has not let go of a remote node among NODES, which are TOPOLOGY's; or "".
std::string still_connected(const Topology& topology, const ClusterState& state,
                            const std::vector<std::string>& nodes);

/// The constraint ID, which keeps RESOURCE from every node.
Xml ban_everywhere(const std::string& id, const std::string& resource);

/// What would happen to the remaining members if NODES were shut down, and what to do about it;
/// "" if they would keep quorum.
std::string quorum_warning(const Topology& topology, const ClusterState& state,
                           const std::vector<std::string>& nodes);

} // namespace twinsite::site
