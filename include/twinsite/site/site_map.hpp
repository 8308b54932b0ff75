// Where everything is, against where it belongs.
#pragma once

#include <twinsite/site/finding.hpp>
#include <twinsite/site/state.hpp>
#include <twinsite/site/topology.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace twinsite::site {

enum class Place {
    home,
    away,
    stopped, ///< runs nowhere, and that is known
    unknown, ///< was on a node of which nothing is known
    beyond,  ///< goes on in the other site, which this one does not see (policy "arbitrated")
};
std::string_view to_string(Place place);

/// What a mirror's promotion score says of the copy on one node.
enum class CopyState { good, alone, poor, never, unknown };
std::string_view to_string(CopyState state);

struct NodeEntry {
    const Node* node = nullptr;
    std::string state; ///< online, OFFLINE, UNCLEAN, standby ...
    std::int64_t used_mib = 0;
    bool planned = false; ///< an administrator has put it in standby or maintenance, or drained it
};

struct CopyEntry {
    std::string node;
    CopyState state = CopyState::unknown;
    bool running = false;
    std::optional<std::int64_t> pool_percent{}; ///< how full the thin pool below it is
    std::string failback_wait{};                ///< the value of failback::attribute()
    std::string readiness{};                    ///< of its node; "" if that reports none
};

enum class PathState { active, standby, down, unknown };
std::string_view to_string(PathState state);

/// The connection from a compute node to a fixed portal.
struct PathEntry {
    std::string host{};
    Portal portal{};
    PathState state = PathState::unknown;
};

struct LunEntry {
    const Lun* lun = nullptr;
    Place place = Place::stopped;
    std::string promoted_on; ///< node
    std::string served_on;   ///< node with address and target; "" unless both run there
    std::string site;        ///< where it is promoted
    std::vector<CopyEntry> copies;
    std::string fault; ///< failed, blocked ...; "" for none
    /// Asynchronous mirror: what the peer of the promoted copy does not have yet, in KiB.
    std::optional<std::int64_t> behind_kib{};
    /// When both copies were compared last, in seconds since 1970.
    std::optional<std::int64_t> verified{};
    bool tiebreaker_missing = false; ///< it has one, and the mirror is not known to run there
    bool disabled = false;           ///< by an administrator
    std::string degraded{};          ///< an agent's reason; "" for none
    std::string outage{};            ///< from assess(): why it is out of service; "" if it is not
    std::vector<std::string> presented_on{}; ///< nodes whose fixed portals are known to be open
    std::vector<PathEntry> paths{};          ///< by host; only with fixed portals
    std::optional<std::int64_t> datastore_percent{}; ///< how full its file system is
    std::optional<std::int64_t> resync_percent{};
    std::optional<std::int64_t> resync_seconds_left{}; ///< at the current rate
};

struct VmEntry {
    const Vm* vm = nullptr;
    Place place = Place::stopped;
    std::string node;
    std::string site;
    bool apart = false;     ///< not in the site of its LUN
    std::string fault;      ///< failed, blocked, what is pending; "" for none
    bool disabled = false;  ///< by an administrator
    std::string degraded{}; ///< the agent's reason; "" for none
    std::string outage{};   ///< from assess(): why it is out of service; "" if it is not
    /// When its last good backup was made, in seconds since 1970; 0: scheduled, but none yet.
    std::optional<std::int64_t> backed_up{};
    /// The same for its last test restore that passed, and for its newest off-site backup.
    std::optional<std::int64_t> restore_proven{};
    std::optional<std::int64_t> copied_offsite{};
};

struct SiteMap {
    std::string cluster;
    bool quorate = false;
    std::string dc;
    std::string witness;              ///< its address, "" for none
    std::optional<Quorum> quorum;     ///< nothing where Corosync was not asked or does not answer
    std::optional<Arbiter> arbiter{}; ///< nothing under another policy, or where it does not answer
    std::string seen_at;              ///< the time, for people; "" where it is now
    std::vector<std::string> sites;
    std::vector<NodeEntry> nodes;
    std::vector<LunEntry> luns;
    std::vector<VmEntry> vms;
    std::int64_t now = 0; ///< from assess(), in seconds since 1970
};

/// All that the cluster's state tells; the quorum is for the caller to add. TOPOLOGY must outlive
/// the map.
SiteMap map_sites(const Topology& topology, const ClusterState& state);

/// What MAP's arbiter knows of the other site counts, where Pacemaker only knows that it is gone:
/// what goes on there is no finding. Nothing happens while the sites see each other.
void see_beyond_cut(SiteMap& map, std::vector<Finding>& findings);

/// Why the configuration must not be changed now: Pacemaker keeps that of one side of a cut only.
/// STATE counts where ARBITER does not answer.
std::optional<std::string> change_may_be_lost(const Arbiter& arbiter, const ClusterState& state);

/// What lacks before another node may leave: a node, a good copy of a LUN, a VM. "" for nothing.
std::string missing_in(const SiteMap& map);

/// A page of text, one site after the other, then votes and links.
std::string to_text(const SiteMap& map, bool colour = false);

/// One self-contained page: sites with hosts and VMs, LUNs, votes and links, what a cut would do
/// now, findings.
std::string to_html(const SiteMap& map, const std::vector<Finding>& findings);

/// The page when nobody could look: REASON, at the time SEEN_AT.
std::string failure_to_html(std::string_view reason, std::string_view seen_at);

/// For the node exporter's textfile collector.
std::string to_prometheus(const SiteMap& map, const std::vector<Finding>& findings);

// What brings home what is away: the failback policy, or an admin.

/// A remedy for lun-away-from-home.
std::string how_it_returns(const Topology& topology, const LunEntry& lun);

/// A remedy for vm-away-from-home. MAP is where VM is from.
std::string how_it_returns(const Topology& topology, const SiteMap& map, const VmEntry& vm);

} // namespace twinsite::site
