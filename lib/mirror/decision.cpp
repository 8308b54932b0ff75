#include <twinsite/base/text.hpp>
#include <twinsite/mirror/decision.hpp>
#include <twinsite/mirror/peers.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::mirror {

namespace {

/// A resource is as good as the worst of its volumes.
Disk local_disk(const Observation& seen) {
    Disk worst = seen.volumes.empty() ? Disk::diskless : Disk::up_to_date;
    for (const Volume& volume : seen.volumes) {
        worst = std::min(worst, volume.disk);
    }
    return worst;
}

bool diskless_client(const Observation& seen) {
    return !seen.volumes.empty() &&
           std::all_of(seen.volumes.begin(), seen.volumes.end(), [](const Volume& volume) {
               return volume.client && volume.disk == Disk::diskless;
           });
}

bool has_quorum(const Observation& seen) {
    return std::all_of(seen.volumes.begin(), seen.volumes.end(),
                       [](const Volume& volume) { return volume.quorum; });
}

Disk disk_of(const Peer& peer) {
    Disk worst = peer.volumes.empty() ? Disk::unknown : Disk::up_to_date;
    for (const PeerVolume& volume : peer.volumes) {
        worst = std::min(worst, volume.disk);
    }
    return worst;
}

bool any_volume_unknown(const Peer& peer) {
    return peer.volumes.empty() ||
           std::any_of(peer.volumes.begin(), peer.volumes.end(), [](const PeerVolume& volume) {
               return volume.disk == Disk::unknown || volume.replication == Replication::other;
           });
}

bool up_to_date(const Peer& peer) {
    return peer.connection == Connection::connected && disk_of(peer) == Disk::up_to_date;
}

bool some_peer_up_to_date(const Observation& seen) {
    return std::any_of(seen.peers.begin(), seen.peers.end(), up_to_date);
}

bool some_peer_unknown(const Observation& seen) {
    return std::any_of(seen.peers.begin(), seen.peers.end(), any_volume_unknown);
}

bool cut_off(const Observation& seen) {
    return !seen.peers.empty() &&
           std::all_of(seen.peers.begin(), seen.peers.end(),
                       [](const Peer& peer) { return peer.connection == Connection::stand_alone; });
}

bool under_way(const PeerVolume& volume) {
    return volume.replication == Replication::negotiating || volume.disk == Disk::negotiating ||
           volume.disk == Disk::attaching;
}

bool handshake(const Peer& peer) {
    return peer.connection == Connection::connected &&
           std::any_of(peer.volumes.begin(), peer.volumes.end(), under_way);
}

bool attaching(const Observation& seen) {
    return std::any_of(seen.volumes.begin(), seen.volumes.end(), [](const Volume& volume) {
        return volume.disk == Disk::attaching || volume.disk == Disk::negotiating;
    });
}

constexpr std::string_view cut_off_reason =
    "StandAlone: disconnected from the peer manually or after a split brain";
constexpr std::string_view unknown_role_reason =
    "DRBD reports an unknown local role: see drbdadm role";

/// The first thing about the peers that keeps the mirror from being whole.
std::string peer_fault(const Observation& seen) {
    if (seen.peers.empty()) {
        return "no peer is configured";
    }
    if (cut_off(seen)) {
        return std::string(cut_off_reason);
    }
    for (const Peer& peer : seen.peers) {
        if (peer.connection != Connection::connected) {
            return fmt::format("not replicated: the connection to {} is {}",
                               peer.name.empty() || peer.name == "peer" ? "the peer" : peer.name,
                               to_string(peer.connection));
        }
        for (const PeerVolume& volume : peer.volumes) {
            if (volume.replication == Replication::sync_source) {
                return fmt::format("the peer is being resynced, {} KiB to go",
                                   volume.out_of_sync_kib);
            }
        }
        if (disk_of(peer) != Disk::up_to_date) {
            return fmt::format("the peer's data is {}", to_string(disk_of(peer)));
        }
        for (const PeerVolume& volume : peer.volumes) {
            if (volume.replication != Replication::established &&
                volume.replication != Replication::verify) {
                return fmt::format(
                    "cannot determine whether the peer is in sync: the replication state is \"{}\"",
                    to_string(volume.replication));
            }
        }
    }
    return {};
}

std::string local_fault(const Observation& seen) {
    const Disk disk = local_disk(seen);
    if (disk == Disk::consistent) {
        return "local data is Consistent, but the peer may have newer data: restore the peer first";
    }
    for (const Peer& peer : seen.peers) {
        for (const PeerVolume& volume : peer.volumes) {
            if (volume.replication == Replication::sync_target) {
                return fmt::format("local data is {}: being resynced, {} KiB to go",
                                   to_string(disk), volume.out_of_sync_kib);
            }
        }
    }
    return fmt::format("local data is {}", to_string(disk));
}

Assessment assess_promoted(const Observation& seen, const ScoreTable& scores) {
    Assessment result{.state = State::promoted, .score = scores.good};
    if (local_disk(seen) == Disk::up_to_date) {
        result.reason = peer_fault(seen);
        result.degraded = !result.reason.empty();
    } else if (some_peer_up_to_date(seen)) {
        result.score = diskless_client(seen) ? scores.good - 1 : scores.remote_only;
        result.degraded = !diskless_client(seen);
        result.reason = fmt::format("using only the peer's replica: {}", local_fault(seen));
    } else {
        return {.state = State::failed_promoted,
                .score = never,
                .degraded = true,
                .reason = fmt::format("promoted without up-to-date data: {}; {}", local_fault(seen),
                                      peer_fault(seen))};
    }
    if (!has_quorum(seen)) {
        // An outdated peer no longer votes (calc_quorum() in drbd_state.c), so the fence handler's
        // answer may restore the quorum. A demotion would only hang on the suspended I/O.
        const bool undecided = seen.suspended.find("fencing") != std::string::npos;
        result.score = undecided ? result.score : never;
        result.degraded = true;
        result.reason = "DRBD has lost quorum";
    }
    return result;
}

/// It has nothing that could be served, and is never promoted.
Assessment assess_client(const Observation& seen) {
    Assessment result{.state = State::unpromoted};
    if (!some_peer_up_to_date(seen)) {
        result.reason = "diskless, and no peer with up-to-date data is connected";
        result.degraded = true;
    }
    return result;
}

Assessment assess_unpromoted(const Observation& seen, const ScoreTable& scores) {
    Assessment result{.state = State::unpromoted};
    if (!has_quorum(seen)) {
        result.reason = "DRBD has lost quorum";
        result.degraded = true;
        return result;
    }
    if (diskless_client(seen)) {
        return assess_client(seen);
    }
    const Disk disk = local_disk(seen);
    result.degraded = true;
    if (std::string fault = naming_fault(seen); !fault.empty()) {
        result.reason = std::move(fault);
    } else if (disk == Disk::consistent && scores.consistent > 0 && !cut_off(seen)) {
        result.score = scores.consistent;
        result.reason = local_fault(seen);
    } else if (disk != Disk::up_to_date) {
        result.reason = local_fault(seen);
    } else if (cut_off(seen)) {
        result.reason = std::string(cut_off_reason);
    } else {
        const bool in_doubt = some_peer_unknown(seen) && !follows_promoted(seen);
        result.score = in_doubt ? scores.peer_unknown : scores.good;
        result.reason = peer_fault(seen);
        result.degraded = !result.reason.empty();
    }
    return result;
}

} // namespace

bool left_to_peer(const Observation& seen, const Assessment& now) {
    return now.state == State::unpromoted && (now.score > 0 || has_promoted_peer(seen));
}

Result<ScoreTable> parse_scores(std::string_view text) {
    const auto words = split(text);
    if (words.size() != 4) {
        return fail(
            ErrorKind::invalid_config,
            fmt::format("adjust_master_score takes four numbers, not \"{}\"", printable(text)));
    }
    std::array<int, 4> numbers{};
    for (std::size_t i = 0; i < numbers.size(); ++i) {
        const auto number = parse_integer(words[i], -1000000, 1000000);
        if (!number) {
            return fail(number.error().in("adjust_master_score"));
        }
        numbers[i] = static_cast<int>(*number);
    }
    if (!std::is_sorted(numbers.begin(), numbers.end())) {
        return fail(ErrorKind::invalid_config,
                    "the values of adjust_master_score must not decrease");
    }
    return ScoreTable{numbers[0], numbers[1], numbers[2], numbers[3]};
}

Assessment assess(const Observation& observation, const ScoreTable& scores) {
    if (!observation.configured) {
        return {};
    }
    switch (observation.role) {
    case Role::primary:
        return assess_promoted(observation, scores);
    case Role::secondary:
        return assess_unpromoted(observation, scores);
    case Role::unknown:
        break;
    }
    return {.state = State::unknown,
            .score = never,
            .degraded = true,
            .reason = std::string(unknown_role_reason)};
}

PromotionVerdict may_promote(const Observation& seen, const PromotionRules& rules) {
    if (!seen.configured) {
        return {Promotion::refused, "the mirror is not started"};
    }
    if (seen.role == Role::primary) {
        return {Promotion::done, {}};
    }
    if (seen.role == Role::unknown) {
        return {Promotion::refused, std::string(unknown_role_reason)};
    }
    if (std::string fault = naming_fault(seen); !fault.empty()) {
        return {Promotion::refused, std::move(fault)};
    }
    if (attaching(seen) || std::any_of(seen.peers.begin(), seen.peers.end(), handshake)) {
        return {Promotion::wait, "the peers are still comparing their data"};
    }
    if (cut_off(seen) && !rules.loss_accepted) {
        return {Promotion::refused, std::string(cut_off_reason)};
    }
    if (may_settle(seen) && rules.just_begun && !rules.consistent_will_do) {
        return {Promotion::wait, local_fault(seen)};
    }
    const Disk disk = local_disk(seen);
    const bool good_enough = disk == Disk::up_to_date ||
                             (disk == Disk::consistent && rules.consistent_will_do) ||
                             (diskless_client(seen) && some_peer_up_to_date(seen));
    if (!good_enough) {
        return is_stale_copy(seen) && rules.loss_accepted
                   ? PromotionVerdict{Promotion::force, {}}
                   : PromotionVerdict{Promotion::refused, local_fault(seen)};
    }
    for (const Peer& peer : seen.peers) {
        if (!rules.two_primaries && peer.connection == Connection::connected &&
            peer.role == Role::primary) {
            return {Promotion::wait, "the peer is connected and still promoted"};
        }
    }
    if (!has_quorum(seen)) { // the kernel refuses before it asks the fence handler
        return is_stale_copy(seen) && rules.loss_accepted
                   ? PromotionVerdict{Promotion::force, {}}
                   : PromotionVerdict{
                         Promotion::refused,
                         "DRBD has no quorum: restore the peer or run twinsite go-live"};
    }
    return {Promotion::go, {}};
}

bool in_touch(const Observation& seen) {
    if (has_several_peers(seen)) {
        // One without a disk cannot show what it has written.
        return has_promoted_peer(seen) ||
               std::all_of(seen.peers.begin(), seen.peers.end(), [](const Peer& peer) {
                   return peer.connection == Connection::connected &&
                          disk_of(peer) >= Disk::inconsistent;
               });
    }
    // DRBD 8.4 calls every copy up to date that is connected, also with a side without a disk
    // (sanitize_state() in drbd_state.c). Only where that one is promoted has it looked at the
    // generations (receive_uuids() in drbd_receiver.c).
    const bool for_its_data = seen.role != Role::primary && local_disk(seen) > Disk::failed;
    return std::any_of(seen.peers.begin(), seen.peers.end(), [&](const Peer& peer) {
        const bool drbd_8 = peer.node_id < 0;
        const bool compared = disk_of(peer) >= Disk::inconsistent || peer.role == Role::primary;
        return peer.connection == Connection::connected && (compared || !drbd_8 || !for_its_data);
    });
}

bool is_drbd_9(const Observation& seen) {
    return !seen.peers.empty() && seen.peers.front().node_id >= 0;
}

bool may_settle(const Observation& seen) {
    // Two survivors exchange the last writes of the dead one in a short resync.
    const Disk disk = local_disk(seen);
    const bool reconciling = has_several_peers(seen) && !in_touch(seen) &&
                             some_peer_up_to_date(seen) &&
                             (disk == Disk::inconsistent || disk == Disk::outdated);
    return is_drbd_9(seen) && seen.role == Role::secondary && !cut_off(seen) &&
           (disk == Disk::consistent || reconciling);
}

bool may_be_joining(const Observation& seen) {
    const auto any = [&](auto&& is) {
        return std::any_of(seen.volumes.begin(), seen.volumes.end(), is);
    };
    return any([](const Volume& volume) { return volume.disk == Disk::up_to_date; }) &&
           any([](const Volume& volume) {
               return !volume.client &&
                      (volume.disk == Disk::diskless || volume.disk == Disk::attaching ||
                       volume.disk == Disk::negotiating);
           });
}

std::uint64_t out_of_sync_kib(const Observation& seen) {
    std::uint64_t sum = 0;
    for (const Peer& peer : seen.peers) {
        for (const PeerVolume& volume : peer.volumes) {
            sum += volume.out_of_sync_kib;
        }
    }
    return sum;
}

std::uint64_t unsent_kib(const Observation& seen) {
    std::uint64_t marked = 0;
    for (const Peer& peer : seen.peers) {
        if (has_several_peers(seen) && peer.role != Role::primary) {
            continue; // these marks are writes of the third copy that this peer has missed
        }
        for (const PeerVolume& volume : peer.volumes) {
            const bool replicated = peer.connection == Connection::connected &&
                                    volume.replication == Replication::established;
            // Else the marks are what the peer's disk lacks (receive_Data() in drbd_receiver.c).
            const bool may_have_more = volume.disk > Disk::outdated;
            marked += replicated && may_have_more ? volume.out_of_sync_kib : 0;
        }
    }
    return seen.role == Role::secondary && local_disk(seen) == Disk::up_to_date ? marked : 0;
}

bool is_on_its_own(const Observation& seen) {
    return seen.configured && seen.role != Role::primary && !in_touch(seen);
}

bool is_stale_copy(const Observation& seen) {
    const Disk disk = local_disk(seen);
    return is_on_its_own(seen) && (disk == Disk::outdated || disk == Disk::consistent ||
                                   (disk == Disk::up_to_date && !has_quorum(seen)));
}

bool settled(const Observation& seen) {
    return seen.configured && !attaching(seen) &&
           std::all_of(seen.peers.begin(), seen.peers.end(), [](const Peer& peer) {
               return peer.connection == Connection::stand_alone ||
                      (peer.connection == Connection::connected && !handshake(peer));
           });
}

std::string score_text(int score) {
    return score <= never ? "-INFINITY" : std::to_string(score);
}

} // namespace twinsite::mirror
