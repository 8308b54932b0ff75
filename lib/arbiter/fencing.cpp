#include <twinsite/arbiter/fencing.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::arbiter {

namespace {

/// Who says that TARGET lives: itself, or a host with a lease beyond the cut that has it for a
/// member.
const Presence* word_of(const WitnessState& seen, const Standing& here, const std::string& target) {
    if (const auto own = seen.present.find(target); own != seen.present.end()) {
        return &own->second;
    }
    const auto found =
        std::find_if(seen.present.begin(), seen.present.end(), [&](const auto& each) {
            return !here.members.contains(each.first) && each.second.members.contains(target);
        });
    return found == seen.present.end() ? nullptr : &found->second;
}

} // namespace

Verdict is_contained(const Hosts& hosts, const Standing& here, const WitnessState& seen,
                     const std::string& target) {
    const std::string site = hosts.site_of(target);
    if (site.empty() || site == hosts.site_of(here.host)) {
        return {Proof::refused, fmt::format("{} belongs to this site", target)};
    }
    if (here.members.contains(target)) {
        return {Proof::refused, fmt::format("{} is a member of this partition", target)};
    }
    const Lead lead = seen.lead(hosts, site);
    if (!both(lead.hosts, here.members).empty()) {
        return {Proof::refused, fmt::format("{} continues in this partition", site)};
    }
    if (!lead.hosts.contains(target)) {
        return {Proof::refused, fmt::format("{} continues without {}", site, target)};
    }
    const Presence* word = word_of(seen, here, target);
    if (word == nullptr) {
        return {Proof::refused, fmt::format("{} is not active at the witness", target)};
    }
    if (word->members.contains(here.host) || !word->quorate) {
        return {Proof::not_yet,
                fmt::format("{} has not yet formed its own quorate partition", site)};
    }
    return {Proof::given, fmt::format("{} continues in another partition", target)};
}

Verdict may_fence(const Hosts& hosts, const Standing& here, const WitnessState& seen,
                  const std::string& target) {
    if (here.members.contains(target)) {
        return {Proof::refused, fmt::format("{} is a member of this partition", target)};
    }
    const std::string site = hosts.site_of(target);
    const Lead lead = seen.lead(hosts, site);
    if (!both(lead.hosts, here.members).empty() && !lead.hosts.contains(target)) {
        return {Proof::given,
                fmt::format("{} continues in this partition without {}", site, target)};
    }
    for (const std::string& host : lead.hosts) {
        if (!here.members.contains(host) && seen.shows_life(host, here.members)) {
            return {Proof::not_yet,
                    host == target ? fmt::format("{} is still active", target)
                                   : fmt::format("{} is still active, and {} is in the same site",
                                                 host, target)};
        }
    }
    return {Proof::given, fmt::format("no node of {} is active at the witness", site)};
}

Verdict may_fence_member(const std::string& target, Milliseconds member_for, bool unclean) {
    constexpr Milliseconds known_to_pacemaker{5'000};
    // A request from before its return has been refused at every level by then.
    constexpr Milliseconds no_request_is_older{60'000};
    if (member_for < known_to_pacemaker) {
        return {Proof::not_yet, fmt::format("{} or another node has just rejoined", target)};
    }
    return unclean || member_for >= no_request_is_older
               ? Verdict{Proof::given,
                         fmt::format("{} is a member, and its own partition requests fencing",
                                     target)}
               : Verdict{Proof::refused,
                         fmt::format("{} is no longer unclean, and the request may date from "
                                     "before the last node rejoined",
                                     target)};
}

Verdict is_dead_by_time(const Hosts& hosts, const Standing& here, const WitnessState& seen,
                        const std::string& target, const Silence& silence, const Bounds& bounds) {
    if (here.members.contains(target)) {
        return {Proof::refused, fmt::format("{} is a member of this partition", target)};
    }
    if (!silence.no_life || seen.shows_life(target, here.members)) {
        return {Proof::refused, fmt::format("{} is still active", target)};
    }
    const Names unknown = seen.unaccounted(hosts, here.members);
    if (unknown.size() >= hosts.quorum()) {
        return {Proof::refused, fmt::format("{} may be among {} hosts that are quorate without the "
                                            "witness",
                                            target, unknown.size())};
    }
    if (!seen.is_armed(target)) {
        return {Proof::refused, fmt::format("{} has not reported an armed watchdog, so it may "
                                            "still be running",
                                            target)};
    }
    if (silence.gone < bounds.gone || *silence.no_life < bounds.no_life) {
        return {Proof::not_yet, fmt::format("{} may not have self-fenced yet", target)};
    }
    return {Proof::given, fmt::format("{} has been isolated from the witness and this partition "
                                      "long enough to have self-fenced",
                                      target)};
}

} // namespace twinsite::arbiter
