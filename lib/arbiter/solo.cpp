#include <twinsite/arbiter/solo.hpp>

#include <fmt/format.h>

namespace twinsite::arbiter {

namespace {

/// A copy that is promoted elsewhere asks first.
constexpr Milliseconds head_start{10'000};
/// What a monitor says it may have seen at its start, and its timeout is 20 s.
constexpr Milliseconds oldest_sight{30'000};

Verdict of_decision(const Standing& here, const Decision& decision) {
    if (decision.ring != here.ring || decision.vote == Vote::undecided) {
        return {Proof::not_yet, "arbitration for this partition is pending"};
    }
    return decision.vote == Vote::yes
               ? Verdict{Proof::given, "this partition won the arbitration"}
               : Verdict{Proof::refused, "this partition lost the arbitration"};
}

} // namespace

Verdict may_go_on(const Standing& here, const Decision& decision, const Parted& parted,
                  Milliseconds notice) {
    if (here.members.contains(parted.peer) && parted.lost_for < notice) {
        return {Proof::not_yet,
                fmt::format("waiting for Corosync to detect the loss of {}", parted.peer)};
    }
    return of_decision(here, decision);
}

bool may_trust_anew(Milliseconds heard_for) {
    return heard_for >= oldest_sight;
}

Verdict may_promote(const Hosts& hosts, const Standing& here, const Decision& decision,
                    const WitnessState& seen, const Parted& parted, Milliseconds notice) {
    const std::string site = hosts.site_of(here.host);
    const auto solo = seen.solos.find(parted.lun);
    if (solo != seen.solos.end() && solo->second.site != site) {
        return {Proof::refused,
                fmt::format("{} has unreplicated writes and the only up-to-date replica",
                            solo->second.site)};
    }
    // A planned move: Pacemaker has it demoted there, and promoted here, in one cluster.
    const bool handed_over = parted.peer_was_unpromoted && here.members.contains(parted.peer);
    if (Verdict verdict =
            handed_over ? of_decision(here, decision) : may_go_on(here, decision, parted, notice);
        verdict.proof != Proof::given) {
        return verdict;
    }
    if (solo != seen.solos.end()) {
        return {Proof::given, "this site has the latest writes"};
    }
    if (seen.is_dead(parted.peer)) {
        return {Proof::given,
                fmt::format("{} is down and had no unreplicated writes", parted.peer)};
    }
    if (handed_over) {
        return {Proof::given, fmt::format("{} has released the LUN", parted.peer)};
    }
    if (here.members.contains(parted.peer)) {
        // Only the replication link is lost, and one Pacemaker demotes before it promotes.
        return {Proof::given,
                fmt::format("{} is in this partition and has no unreplicated writes", parted.peer)};
    }
    if (parted.home != site) {
        // A peer that has rebooted is alive, but cannot promote its replica. The home site asks
        // first.
        const auto peer = seen.present.find(parted.peer);
        const bool released = peer != seen.present.end() && peer->second.activity.known &&
                              !peer->second.activity.luns.contains(parted.lun) &&
                              parted.lost_for >= notice + 3 * head_start;
        return released
                   ? Verdict{Proof::given,
                             fmt::format("{} does not serve the LUN and had no unreplicated writes",
                                         parted.peer)}
                   : Verdict{Proof::refused, fmt::format("{} is not confirmed down", parted.peer)};
    }
    return parted.lost_for < notice + head_start
               ? Verdict{Proof::not_yet,
                         fmt::format("the LUN may still be promoted on {}", parted.peer)}
               : Verdict{Proof::given,
                         "the LUN is in its home site and has no unreplicated writes"};
}

} // namespace twinsite::arbiter
