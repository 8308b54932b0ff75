#include "agents/mirror/failover_window.hpp"

#include <twinsite/mirror/fence.hpp>

#include <optional>

namespace twinsite::mirror {

namespace {

constexpr Milliseconds membership_timeout{5000};
/// For pacemaker-attrd and the fence handler to act on a new membership.
constexpr Milliseconds reaction_time{1000};

struct Loss {
    Role peer = Role::unknown;
    quorum::Share votes;
    bool node_left = false;
};

/// Empty unless the only peer was lost WITHIN that time, and the memberships since are known.
std::optional<Loss> recent_loss(const Observation& seen, const PeerRecord& record,
                                Milliseconds within, TimePoint now) {
    if (seen.peers.size() != 1 || is_connected(seen) ||
        seen.peers.front().connection == Connection::stand_alone || !record.contact ||
        now - record.contact->seen >= within) {
        return std::nullopt;
    }
    // On a busy host, the link watcher can learn of the loss after Corosync.
    const TimePoint since = record.contact->seen - quorum::History::longest_gap;
    const quorum::Share votes = record.members.share(0, since, now);
    if (!votes.known) {
        return std::nullopt;
    }
    return Loss{.peer = record.contact->peer,
                .votes = votes,
                .node_left = votes.lost > 0 && votes.settled < now - since};
}

} // namespace

bool in_failover_window(const Observation& seen, const PeerRecord& record, bool arbitrated,
                        TimePoint now) {
    const auto loss = recent_loss(seen, record, failover_window, now);
    return loss && loss->node_left && loss->votes.agreed &&
           (arbitrated || 2 * loss->votes.kept > loss->votes.expected_most);
}

bool membership_is_pending(const Observation& seen, const PeerRecord& record, TimePoint now) {
    const auto loss = recent_loss(seen, record, membership_timeout, now);
    // Before a planned stop, the peer is demoted.
    return loss && (waits_for_fencing(seen) || loss->peer == Role::primary) &&
           (!loss->node_left || loss->votes.settled < reaction_time);
}

} // namespace twinsite::mirror
