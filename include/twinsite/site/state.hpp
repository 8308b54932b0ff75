// The cluster as it is at one moment, as values.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

struct NodeState {
    std::string name;
    bool online = false;
    bool unclean = false; ///< lost, and not yet fenced: what it runs is unknown
    bool standby = false;
    bool maintenance = false;
    bool pending = false; ///< in the membership, not yet taking part
    bool dc = false;
    std::map<std::string, std::string> attributes; ///< permanent and transient
};

struct Instance {
    std::string node;
    bool promoted = false;
};

/// An action that failed or reported a degraded state, from Pacemaker's operation history.
struct FailedAction {
    std::string node;
    std::string action;    ///< start, monitor ...
    std::string reason;    ///< the agent's exit reason, or else the meaning of its exit code
    bool degraded = false; ///< the resource stayed active
    bool current = false;  ///< no later result on that node supersedes it
    std::int64_t time = 0; ///< in seconds since 1970; 0: unknown
};

/// One resource that can run: a primitive, or a clone with all its instances.
struct ResourceState {
    std::string id; ///< vm_rot, address_red, mirror_red (without the instance number)
    std::vector<Instance> running;
    bool failed = false;
    bool managed = true;
    bool blocked = false;
    std::string pending;    ///< what is going on now: Starting, Migrating ...; "" for nothing
    bool disabled = false;  ///< its target-role keeps it stopped or unpromoted
    bool migrating = false; ///< a live migration has not finished on its source
    std::vector<FailedAction> failures{}; ///< the last one on each node

    [[nodiscard]] std::string_view promoted_on() const;
};

struct ClusterState {
    bool quorate = false;
    std::string dc;
    std::vector<NodeState> nodes;
    std::map<std::string, ResourceState, std::less<>> resources;
    std::map<std::string, std::string, std::less<>> properties;

    [[nodiscard]] const NodeState* node(std::string_view name) const;
    [[nodiscard]] const ResourceState* resource(std::string_view id) const;
};

/// Whether NODE takes part in this part of the cluster.
bool is_member(const ClusterState& state, std::string_view node);

/// The id of a mirror that runs NOW, unpromoted, and ran nowhere BEFORE; else "". Until its copies
/// have their first scores, Pacemaker has nothing to do, although it is not done.
std::string new_unpromoted_mirror(const ClusterState& before, const ClusterState& now);

// What Pacemaker would do to one resource.

enum class MovementKind {
    start,
    stop,
    restart, ///< stop and start, on the same node or, with FROM and TO, on another
    migrate, ///< live: a VM goes on running
    promote,
    demote,
    fence, ///< RESOURCE is a node
};
std::string_view to_string(MovementKind kind);

struct Movement {
    std::string resource;
    MovementKind kind = MovementKind::start;
    std::string from; ///< node, "" when it ran nowhere
    std::string to;   ///< node, "" when it will run nowhere
    std::string reason;

    friend bool operator==(const Movement&, const Movement&) = default;
};

/// The VMs among them, whoever's, that are on their way from one node to another.
std::vector<Movement> migrating_vms(const std::vector<Movement>& movements);

/// "vm_rot: migrate rz1-a -> rz1-b".
std::string to_text(const Movement& movement);

// Corosync's own answers about votes and links at one moment, as values.

struct Link {
    std::uint32_t node_id = 0; ///< of the other end
    unsigned number = 0;
    bool connected = false;
};

/// A member of this part of the cluster, and its own client of the witness (corosync-qdevice):
/// without one it does not get the witness's vote in a cut, whatever its neighbours get.
struct Voter {
    std::uint32_t node_id = 0;
    bool client_runs = false;
    bool has_vote = false; ///< the witness gives it its vote now
};

/// What of Corosync's configuration decides about the quorum, from a file or as it is in force.
struct CorosyncOptions {
    bool two_node = false; ///< either of two nodes has the quorum alone
    bool auto_tie_breaker = false;
    bool last_man_standing = false;
    bool allow_downscale = false;
    bool wait_for_all = false;
    std::int64_t token_ms = 0;     ///< with what Corosync adds for each node; 0: not known
    std::int64_t consensus_ms = 0; ///< 0: not known
};

/// What this host's arbiter says (isolation policy "arbitrated").
struct Arbiter {
    /// What the witness has last said of a host.
    struct Host {
        bool lease = false; ///< it is heard there
        bool lead = false;  ///< among those that go on for its site
        bool dead = false;  ///< proven, and not started since
    };

    bool answers = true;  ///< without it, only REASON is known
    bool witness = false; ///< answers it
    bool votes = false;   ///< for this part of the cluster
    std::string reason{};
    /// By LUN: the site that wrote it without the other one. Should that site die, nobody takes it
    /// over before both copies are the same again.
    std::map<std::string, std::string> written_alone{};
    /// Hosts beyond a cut that go on by themselves.
    std::vector<std::string> beyond{};
    std::map<std::string, Host> hosts{};
    /// LUNs that this host would not take over: the witness is new, and may have forgotten a solo.
    std::vector<std::string> unproven{};
};

struct Quorum {
    bool quorate = false;
    unsigned expected_votes = 0;
    unsigned total_votes = 0;
    unsigned needed_votes = 0;
    bool witness = false;         ///< a quorum device is registered and casts its vote
    std::uint32_t own_id = 0;     ///< the host that was asked
    std::vector<Link> links = {}; ///< to the other nodes; empty when unknown
    std::vector<Voter> voters = {};
    CorosyncOptions options = {};
};

} // namespace twinsite::site
