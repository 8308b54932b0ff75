#include <twinsite/attrd/node_attribute.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/mirror/fence.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <limits>

namespace twinsite::mirror {

namespace {

constexpr std::string_view way_out = "restore the peer, or accept the loss with twinsite go-live";

bool up_to_date(const Observation& seen) {
    return !seen.volumes.empty() &&
           std::all_of(seen.volumes.begin(), seen.volumes.end(),
                       [](const Volume& volume) { return volume.disk == Disk::up_to_date; });
}

/// For how long the membership must have stood so that this side may write without its peer;
/// nothing when it may not however long it stands.
///
/// Whom this side has lost since the peer was last here cannot be a majority, so no partition that
/// was quorate all the while can promote the peer's copy; one that was not refuses below.
std::optional<Milliseconds> alone_after(const FenceQuestion& question) {
    const quorum::Share& votes = question.votes;
    if (!votes.majority_rules || !votes.gone) {
        return {};
    }
    // A peer that is promoted too asks the same question: only one of both can keep the majority.
    const bool enough = question.two_primaries ? 2 * votes.kept > votes.expected_most
                                               : 2 * votes.lost <= votes.expected_least;
    const bool without_witness = question.two_primaries
                                     ? 2 * (votes.kept - votes.witness) > votes.expected_most
                                     : 2 * (votes.lost + votes.witness) <= votes.expected_least;
    if (!enough) {
        return {};
    }
    const Milliseconds stale = votes.agreed ? Milliseconds(0) : question.stale_for;
    return without_witness || votes.witness == 0 ? stale
                                                 : question.stale_for + question.witness_timeout;
}

FenceVerdict refused(std::string_view why) {
    return {.answer = FenceAnswer::failed, .reason = fmt::format("{}: {}", why, way_out)};
}

/// Why this side, unpromoted, must not be promoted although its own data look good.
std::string objection(const FenceQuestion& question) {
    if (question.local.role == Role::primary || question.loss_accepted) {
        return {};
    }
    return question.cluster.banned_node == question.own_node && !question.own_node.empty()
               ? "the peer continued alone, and this replica has not been resynced"
           : question.peer_is_ahead ? "the peer has newer data"
           : !question.contact ? "no contact with the peer is on record, so it may have newer data"
                               : missing_writes(*question.contact, question.votes);
}

FenceVerdict about_online_peer(const FenceQuestion& question) {
    const bool promoted_here = question.local.role == Role::primary;
    if (question.cluster.banned_node == question.own_node && !question.own_node.empty()) {
        return {.answer = FenceAnswer::peer_is_primary,
                .reason = "the peer continued alone: local data is stale until it is resynced"};
    }
    if (!promoted_here && question.cluster.replica == PeerReplica::promoted) {
        return {.answer = FenceAnswer::peer_is_primary,
                .reason = "the peer is promoted and continues alone: local data is becoming stale"};
    }
    if (!up_to_date(question.local)) {
        return {.answer = FenceAnswer::failed,
                .reason = "local data is not known to be up to date, and the peer is online"};
    }
    if (const std::string why = objection(question); !why.empty()) {
        return refused(why);
    }
    if (!question.cluster.quorum) {
        return {.answer = FenceAnswer::failed,
                .ask_again = true,
                .reason = "the peer is online and cannot be banned from promotion without quorum"};
    }
    return {.answer = FenceAnswer::peer_fenced,
            .ban_peer = true,
            .reason = "the peer is online and is banned from promotion until it has resynced"};
}

FenceVerdict about_dead_peer(const FenceQuestion& question) {
    // The kernel takes 5 as an all-clear only where our own disk is UpToDate. 7 would make a merely
    // Consistent disk UpToDate: a dead peer does not make our data any newer.
    if (!up_to_date(question.local)) {
        return {.answer = FenceAnswer::peer_unreachable,
                .reason = "the peer is down, but it may have newer data"};
    }
    // Never 6 here: the kernel would outdate what may be the last copy.
    if (const std::string why = objection(question); !why.empty()) {
        return refused(why);
    }
    return {.answer = FenceAnswer::peer_unreachable,
            .reason = question.loss_accepted && question.local.role != Role::primary
                          ? "the operator accepts that the peer's last writes are lost"
                          : "the cluster confirms that the peer is down"};
}

/// The peer's end need not be waited for where it could not be promoted anyway.
FenceVerdict about_lost_peer(const FenceQuestion& question) {
    FenceVerdict wait{.answer = FenceAnswer::failed,
                      .ask_again = true,
                      .reason = "the peer is lost and not yet fenced"};
    if (question.local.role != Role::primary || !up_to_date(question.local)) {
        return wait;
    }
    const auto after = alone_after(question);
    if (!after) {
        if (question.votes.gone && question.votes.majority_rules) {
            wait.reason += ", and the lost nodes may have quorum";
        }
        return wait;
    }
    if (question.votes.settled < *after) {
        wait.reason = "the peer is lost, and the cluster membership has not settled yet";
        return wait;
    }
    return {
        .answer = FenceAnswer::peer_unreachable,
        .reason =
            "the peer is lost and cannot be promoted, because the lost nodes cannot have quorum"};
}

/// Written alone, or refused: for as long as the question stands, the answer may change.
FenceVerdict as_witnessed(const arbiter::Verdict& witness) {
    const bool given = witness.proof == arbiter::Proof::given;
    return {.answer = given ? FenceAnswer::peer_fenced : FenceAnswer::failed,
            .ask_again = !given,
            .reason = witness.reason};
}

} // namespace

std::string missing_writes(const Contact& contact, const quorum::Share& votes) {
    const bool could_write_alone =
        contact.peer != Role::secondary && contact.disk > Disk::outdated; // else it needed our copy
    if (!could_write_alone || !votes.majority_rules) {
        return {};
    }
    if (!votes.known) {
        return "the promoted peer may have newer data: the membership since the last contact is "
               "unknown";
    }
    return 2 * votes.kept > votes.expected_most
               ? ""
               : "the promoted peer may have newer data: this partition lost its majority after "
                 "the last contact";
}

std::string missing_writes(const PeerRecord& record, const Observation& seen, TimePoint now) {
    for (const Peer& peer : seen.peers) {
        const bool has_disk =
            std::all_of(peer.volumes.begin(), peer.volumes.end(),
                        [](const PeerVolume& each) { return each.disk >= Disk::inconsistent; });
        if (peer.connection == Connection::connected && has_disk) {
            continue;
        }
        const auto contact = last_contact(record, seen, peer.name);
        if (!contact) {
            return fmt::format("{} may have newer data: {}", peer.name, way_out);
        }
        std::string why = missing_writes(*contact, record.members.share(0, contact->seen, now));
        if (!why.empty()) {
            return why;
        }
    }
    return {};
}

bool is_connected(const Observation& local) {
    return !local.peers.empty() &&
           std::all_of(local.peers.begin(), local.peers.end(),
                       [](const Peer& peer) { return peer.connection == Connection::connected; });
}

bool proves(const Observation& local, FenceAnswer answer) {
    switch (answer) {
    case FenceAnswer::peer_is_stale:
    case FenceAnswer::peer_fenced:
    case FenceAnswer::peer_stonithed:
        return true;
    case FenceAnswer::peer_unreachable:
        return up_to_date(local);
    case FenceAnswer::failed:
    case FenceAnswer::peer_is_primary:
        return false;
    }
    return false;
}

FenceVerdict connected_again() {
    return {.answer = FenceAnswer::failed, .reason = "the peer is connected again"};
}

FenceVerdict decide_fence(const FenceQuestion& question) {
    if (is_connected(question.local)) {
        return connected_again();
    }
    if (question.witness) {
        return as_witnessed(*question.witness);
    }
    // Corosync knows first: Pacemaker elects a DC before it tells of a loss.
    const bool lost = question.votes.gone && question.cluster.node != PeerNode::down;
    switch (lost ? PeerNode::unclean : question.cluster.node) {
    case PeerNode::down:
        return about_dead_peer(question);
    case PeerNode::online:
        return about_online_peer(question);
    case PeerNode::unclean:
        return about_lost_peer(question);
    case PeerNode::unknown:
        return {.answer = FenceAnswer::failed,
                .ask_again = true,
                .reason = "the cluster cannot determine the state of the peer"};
    }
    return {};
}

namespace {

/// WORD as drbdsetup's events2 and status print it (susp_str() of drbd-utils).
std::string explained(std::string_view word, std::string_view fence_handler) {
    if (word == "fencing") {
        return fmt::format("{}; see pcs stonith history; only if the peer is powered off, run "
                           "stonith_admin --confirm NODE",
                           fence_handler.empty() ? "the peer is lost and not confirmed down"
                                                 : fence_handler);
    }
    if (word == "no-data") {
        return "no up-to-date data is accessible: restore the peer or the disk";
    }
    if (word == "user") {
        return "it was suspended manually: run drbdadm resume-io";
    }
    if (word == "quorum") {
        return "DRBD has lost quorum: restore the peers";
    }
    return "see drbdsetup status for the cause";
}

} // namespace

bool waits_for_fencing(const Observation& seen) {
    return seen.role == Role::primary && seen.suspended == "fencing";
}

std::string standing_io(const Observation& seen, std::string_view fence_handler) {
    if (seen.role != Role::primary || seen.suspended.empty()) {
        return {};
    }
    std::vector<std::string> reasons;
    for (const std::string& word : split(seen.suspended, ",")) {
        reasons.push_back(explained(word, fence_handler));
    }
    return "I/O SUSPENDED: " + join(reasons, "; ");
}

std::string accept_loss_attribute(std::string_view resource) {
    return fmt::format("mirror-accept-loss-{}", resource);
}

bool loss_is_accepted(std::string_view value, std::int64_t now) {
    const auto at = parse_integer(value, 1, std::numeric_limits<std::int64_t>::max());
    return at && *at - clocks_differ <= now && now - *at <= acceptance_lasts;
}

Status AcceptedLosses::accept(const std::string& resource, const std::string& node,
                              std::int64_t now, const Deadline& deadline) {
    // An update that failed may have been heard all the same.
    accepted_.emplace_back(resource, node);
    return attrd::NodeAttribute(accept_loss_attribute(resource), runner_, node)
        .set(std::to_string(now), deadline);
}

AcceptedLosses::~AcceptedLosses() {
    const SystemClock clock;
    const auto deadline = Deadline::after(clock, Milliseconds(10000));
    for (const auto& [resource, node] : accepted_) {
        static_cast<void>(
            attrd::NodeAttribute(accept_loss_attribute(resource), runner_, node).remove(deadline));
    }
}

} // namespace twinsite::mirror
