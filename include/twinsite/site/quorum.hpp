// Corosync's own answers about votes and links at one moment, as values.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace twinsite::site {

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
