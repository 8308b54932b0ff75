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
        return {Proof::refused, fmt::format("{} is a member of this part of the cluster", target)};
    }
    const Lead lead = seen.lead(hosts, site);
    if (!both(lead.hosts, here.members).empty()) {
        return {Proof::refused, fmt::format("{} goes on in this part of the cluster", site)};
    }
    if (!lead.hosts.contains(target)) {
        return {Proof::refused, fmt::format("{} goes on without {}", site, target)};
    }
    const Presence* word = word_of(seen, here, target);
    if (word == nullptr) {
        return {Proof::refused, fmt::format("{} shows no sign of life", target)};
    }
    if (word->members.contains(here.host) || !word->quorate) {
        return {Proof::not_yet, fmt::format("{} has not yet decided to go on by itself", site)};
    }
    return {Proof::given, fmt::format("{} goes on by itself, beyond the cut", target)};
}

Verdict may_fence(const Hosts& hosts, const Standing& here, const WitnessState& seen,
                  const std::string& target) {
    if (here.members.contains(target)) {
        return {Proof::refused, fmt::format("{} is a member of this part of the cluster", target)};
    }
    const std::string site = hosts.site_of(target);
    const Lead lead = seen.lead(hosts, site);
    if (!both(lead.hosts, here.members).empty() && !lead.hosts.contains(target)) {
        return {Proof::given, fmt::format("{} goes on here, without {}", site, target)};
    }
    for (const std::string& host : lead.hosts) {
        if (!here.members.contains(host) && seen.shows_life(host, here.members)) {
            return {Proof::not_yet,
                    host == target ? fmt::format("{} shows signs of life", target)
                                   : fmt::format("{} lives, and {} is of its site", host, target)};
        }
    }
    return {Proof::given, fmt::format("nobody of {} shows a sign of life", site)};
}

Verdict may_fence_member(const std::string& target, Milliseconds member_for, bool unclean) {
    constexpr Milliseconds known_to_pacemaker{5'000};
    // A request from before its return has been refused at every level by then.
    constexpr Milliseconds no_request_is_older{60'000};
    if (member_for < known_to_pacemaker) {
        return {Proof::not_yet, fmt::format("{} has just come back", target)};
    }
    return unclean || member_for >= no_request_is_older
               ? Verdict{Proof::given,
                         fmt::format("{} is a member, and its own cluster asks", target)}
               : Verdict{Proof::refused,
                         fmt::format("{} is back, and no longer unclean; on request a "
                                     "member is fenced after its first minute",
                                     target)};
}

Verdict is_dead_by_time(const Hosts& hosts, const Standing& here, const WitnessState& seen,
                        const std::string& target, const Silence& silence, const Bounds& bounds) {
    if (here.members.contains(target)) {
        return {Proof::refused, fmt::format("{} is a member of this part of the cluster", target)};
    }
    if (!silence.no_life || seen.shows_life(target, here.members)) {
        return {Proof::refused, fmt::format("{} shows signs of life", target)};
    }
    const Names unknown = seen.unaccounted(hosts, here.members);
    if (unknown.size() >= hosts.quorum()) {
        return {Proof::refused, fmt::format("{} may be among {} hosts that are quorate without the "
                                            "witness",
                                            target, unknown.size())};
    }
    if (silence.gone < bounds.gone || *silence.no_life < bounds.no_life) {
        return {Proof::not_yet, fmt::format("{} may not have ended itself yet", target)};
    }
    return {Proof::given, fmt::format("{} has been without the witness and without us for so long "
                                      "that it has ended itself",
                                      target)};
}

} // namespace twinsite::arbiter
