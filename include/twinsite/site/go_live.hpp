// An operator says that what is missing is dead: what that means, and when it must be refused.
// Pure.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/site/state.hpp>
#include <twinsite/site/topology.hpp>
#include <twinsite/site/xml.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::site {

/// What the witness is called where dead things are named.
inline constexpr std::string_view witness_word = "witness";

struct GoLiveWish {
    std::string site;                 ///< lives, and the other does not; "" to name the dead only
    std::vector<std::string> without; ///< nodes, a site or the witness: dead
    std::vector<std::string> luns;    ///< whose loss of writes is accepted; none: all
    bool force = false;               ///< though Pacemaker does it by itself
};

/// A copy on a living node that is promoted in place of one on a dead node.
struct Takeover {
    std::string lun;
    std::string node;
    std::string text; ///< its state, and whose writes may be missing in it
    /// Constraints of DRBD's fence handler that keep this copy from being promoted.
    std::vector<std::string> bans = {};
};

struct GoLive {
    std::vector<std::string> dead; ///< nodes to be confirmed as dead
    bool witness_dead = false;
    unsigned votes = 0;          ///< of the living
    unsigned expected_votes = 0; ///< for Corosync: of all who are not confirmed as dead
    bool lacks_quorum = true;    ///< Corosync has to be told
    /// LUNs that are promoted on no living node now, whatever their home.
    std::vector<Takeover> takes_over;
    std::vector<std::string> left_out;   ///< LUNs like those, which were not asked for
    std::vector<std::string> stays_down; ///< LUNs whose copies have no living node
};

/// Errors: invalid_config for unknown names; conflict when something that is called dead is a
/// member; when those who may live besides have as many votes as this part; or, without force, when
/// this part has quorum and either fences by itself or has nothing left to take over.
Result<GoLive> plan_go_live(const Topology& topology, const Xml& cib, const ClusterState& state,
                            const std::optional<Quorum>& quorum, const GoLiveWish& wish);

} // namespace twinsite::site
