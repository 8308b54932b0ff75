// A mirror of three copies is three pairs, and the rule of isolation holds for each of them. Pure.
#pragma once

#include <twinsite/mirror/observation.hpp>

#include <string>
#include <string_view>
#include <vector>

namespace twinsite::mirror {

/// More than one peer holds a copy.
bool has_several_peers(const Observation& seen);

/// SEEN as if PEER were the only other copy. With one peer that is SEEN, whatever its name.
Observation pair_with(const Observation& seen, std::string_view peer);

/// Those that hold a copy and are not connected.
std::vector<Peer> lost_peers(const Observation& seen);

/// The kernel knows that PEER's copy is stale, and does not ask the fence handler about it again.
bool is_outdated(const Peer& peer);

/// Connected, and all copies of every volume are up to date.
bool is_whole(const Observation& seen);

bool has_promoted_peer(const Observation& seen);

/// This unpromoted copy is in sync with the promoted one: it has every acknowledged write, whatever
/// has become of a third copy.
bool follows_promoted(const Observation& seen);

/// Whether this side can tell that the copy on NODE (a peer, or this node) is no longer stale. Two
/// unpromoted copies that agree may both be stale, and a bystander does not see the link between
/// the two others.
bool vouches_for(const Observation& seen, std::string_view node);

/// Why several peers cannot be told apart by their names; "" when they can.
std::string naming_fault(const Observation& seen);

/// Why the peer that DRBD's file calls NAME and NODE_ID is not the one the kernel has under that
/// number; "" when it is. NODE_ID is -1 on 8.4.
std::string identity_fault(const Observation& seen, std::string_view name, int node_id);

/// What drbdadm calls the connections to the other copies: RESOURCE where there are no other
/// connections, else RESOURCE:PEER for each.
std::vector<std::string> data_connections(const Observation& seen, std::string_view resource);

} // namespace twinsite::mirror
