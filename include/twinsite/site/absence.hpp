// Nodes that are down, and the record in the CIB of what they have missed.
#pragma once

#include <twinsite/base/xml_value.hpp>
#include <twinsite/site/finding.hpp>
#include <twinsite/site/state.hpp>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace twinsite::site {

using NodeNames = std::set<std::string>;

/// Whether the cluster of CIB has the policy "arbitrated".
bool is_arbitrated(const Xml& cib);
/// The nodes that are known to run nothing: fenced, confirmed or shut down. ARBITER is given under
/// "arbitrated", where Pacemaker also regards a host that continues in another partition as fenced.
NodeNames down_nodes(const ClusterState& state, const std::optional<Arbiter>& arbiter);

/// What was changed without a node. Location constraints ban these VMs and mirrors from it.
struct Backlog {
    std::set<std::string> vms{};
    std::set<std::string> luns{};
    /// What the other nodes have deleted: paths of files and logical volumes, and "vm:NAME" for
    /// the snapshots of a VM.
    std::set<std::string> deleted{};
    std::string failure{}; ///< why the last attempt to catch up did not complete

    void add(const Backlog& more);
    bool operator==(const Backlog&) const = default;
};
/// By node. Even an empty one means that the node's files are outdated.
using Backlogs = std::map<std::string, Backlog>;

/// The IDs of its elements begin with this, which `apply` leaves alone.
inline constexpr std::string_view backlog_prefix = "twinsite.outdated.";

Backlogs backlogs_in(const Xml& cib);
/// Without a BACKLOG, NODE is current.
void set_backlog(Xml& cib, const std::string& node, const std::optional<Backlog>& backlog);
std::vector<Finding> check_backlogs(const Xml& cib, const ClusterState& state);

} // namespace twinsite::site
