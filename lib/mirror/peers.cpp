#include <twinsite/mirror/peers.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::mirror {
namespace {

bool is_promoted(const Peer& peer) {
    return peer.connection == Connection::connected && peer.role == Role::primary;
}

bool is_replicated(const PeerVolume& volume) {
    return volume.replication == Replication::established ||
           volume.replication == Replication::verify;
}

} // namespace

bool has_several_peers(const Observation& seen) {
    return seen.peers.size() > 1;
}

Observation pair_with(const Observation& seen, std::string_view peer) {
    Observation pair = seen;
    if (has_several_peers(seen)) {
        std::erase_if(pair.peers, [&](const Peer& each) { return each.name != peer; });
    }
    return pair;
}

std::vector<Peer> lost_peers(const Observation& seen) {
    std::vector<Peer> lost = seen.peers;
    std::erase_if(lost, [](const Peer& peer) { return peer.connection == Connection::connected; });
    return lost;
}

bool is_outdated(const Peer& peer) {
    return !peer.volumes.empty() &&
           std::all_of(peer.volumes.begin(), peer.volumes.end(),
                       [](const PeerVolume& volume) { return volume.disk <= Disk::outdated; });
}

bool is_whole(const Observation& seen) {
    const auto good = [](const auto& volume) { return volume.disk == Disk::up_to_date; };
    return !seen.volumes.empty() && !seen.peers.empty() &&
           std::all_of(seen.volumes.begin(), seen.volumes.end(), good) &&
           std::all_of(seen.peers.begin(), seen.peers.end(), [&](const Peer& peer) {
               return peer.connection == Connection::connected && !peer.volumes.empty() &&
                      std::all_of(peer.volumes.begin(), peer.volumes.end(), good);
           });
}

bool has_promoted_peer(const Observation& seen) {
    return std::any_of(seen.peers.begin(), seen.peers.end(), is_promoted);
}

bool follows_promoted(const Observation& seen) {
    const auto promoted = std::find_if(seen.peers.begin(), seen.peers.end(), is_promoted);
    return seen.role == Role::secondary && promoted != seen.peers.end() &&
           is_whole(pair_with(seen, promoted->name)) &&
           std::all_of(promoted->volumes.begin(), promoted->volumes.end(), is_replicated);
}

bool vouches_for(const Observation& seen, std::string_view node) {
    if (!has_several_peers(seen)) {
        return is_whole(seen);
    }
    // Any other side may not have noticed yet the loss that the ban is for.
    return seen.role == Role::primary && is_whole(pair_with(seen, node));
}

std::string naming_fault(const Observation& seen) {
    std::set<std::string_view> names;
    for (const Peer& peer : seen.peers) {
        if (has_several_peers(seen) && (peer.name.empty() || !names.insert(peer.name).second)) {
            return fmt::format("the peer with node-id {} has no unique name: name each host in the "
                               "DRBD configuration",
                               peer.node_id);
        }
    }
    return {};
}

std::string identity_fault(const Observation& seen, std::string_view name, int node_id) {
    std::vector<Peer> all = seen.peers;
    all.insert(all.end(), seen.tiebreakers.begin(), seen.tiebreakers.end());
    if (node_id < 0 || all.empty() || all.front().node_id < 0) {
        return {};
    }
    // The only connection may be called anything.
    const bool same = std::any_of(all.begin(), all.end(), [&](const Peer& peer) {
        return peer.node_id == node_id && (peer.name == name || all.size() == 1);
    });
    return same ? ""
                : fmt::format("the DRBD configuration gives {} the node-id {}, which does not "
                              "match the running mirror: restore the file",
                              name, node_id);
}

std::vector<std::string> data_connections(const Observation& seen, std::string_view resource) {
    if (seen.tiebreakers.empty()) {
        return {std::string(resource)};
    }
    std::vector<std::string> names;
    names.reserve(seen.peers.size());
    for (const Peer& peer : seen.peers) {
        names.push_back(fmt::format("{}:{}", resource, peer.name));
    }
    return names;
}

} // namespace twinsite::mirror
