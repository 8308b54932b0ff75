#include <twinsite/arbiter/vote.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <vector>

namespace twinsite::arbiter {

namespace {

std::string listed(const Names& names) {
    return join(std::vector<std::string>(names.begin(), names.end()), ", ");
}

/// Which of two parts has more right to a site: one that serves already, then the larger one, then
/// the one with the first name. The same on both sides, so that both get the leads of all sites or
/// none.
bool outranks(const Presence& other, const Standing& here) {
    const auto rank = [](bool serves, const Names& members) {
        return std::tuple(!serves, -std::ssize(members),
                          members.empty() ? std::string() : *members.begin());
    };
    return rank(other.quorate, other.members) <
           rank(here.quorate || here.was_quorate, here.members);
}

/// HOSTS lead their site from a smaller partition and run nothing. Otherwise, an isolated compute
/// host would keep the storage host of its site from ever writing without its peer.
bool are_dispensable(const Names& hosts, const Standing& here, const WitnessState& seen) {
    constexpr Milliseconds stable_membership{10'000};
    return here.quorate && here.ring_age >= stable_membership &&
           std::ranges::all_of(hosts, [&](const std::string& host) {
               const auto its = seen.present.find(host);
               return its != seen.present.end() &&
                      its->second.activity == Activity{.known = true, .settled = true} &&
                      its->second.members.size() < here.members.size();
           });
}

enum class Right { held, to_take, to_wait, lost };

struct Contest {
    Right right = Right::held;
    std::string reason{};
};

/// Whether the own part of SITE goes on.
Contest contest(const Hosts& hosts, const Standing& here, const WitnessState& seen,
                const std::string& site, const Lead& lead, const Waits& waits) {
    const Names ours = both(here.members, hosts.of(site));
    if (lead.hosts == ours) {
        return {};
    }
    Names contenders = without(lead.hosts, here.members);
    std::erase_if(contenders, [&](const std::string& host) { return seen.is_dead(host); });
    if (both(ours, lead.hosts).empty() && !contenders.empty() &&
        !are_dispensable(contenders, here, seen)) {
        return {Right::lost,
                fmt::format("{} of {} continues without this host", listed(contenders), site)};
    }
    // Who is with so many has more right than anybody else can have.
    if (here.members.size() >= hosts.quorum()) {
        return {Right::to_take, fmt::format("{} now represents {}", listed(ours), site)};
    }
    if (!here.was_quorate && here.ring_age < waits.start) {
        return {Right::to_wait, "other hosts may also be starting"};
    }
    const bool others_first =
        std::any_of(contenders.begin(), contenders.end(), [&](const auto& host) {
            // One that does not reach the witness is represented by the members of its partition.
            const bool present = seen.present.contains(host);
            return std::ranges::any_of(seen.present, [&](const auto& other) {
                const Presence& its = other.second;
                return (present
                            ? other.first == host
                            : !here.members.contains(other.first) && its.members.contains(host)) &&
                       (its.members.contains(here.host) || outranks(its, here));
            });
        });
    if (others_first && here.ring_age < waits.contenders) {
        return {Right::to_wait, fmt::format("{} may continue instead", listed(contenders))};
    }
    return {Right::to_take, fmt::format("{} now represents {}", listed(ours), site)};
}

} // namespace

Judgement judge(const Hosts& hosts, const Standing& here, const WitnessState& seen,
                const Waits& waits) {
    const std::string own = hosts.site_of(here.host);
    Judgement judgement{.vote = Vote::yes, .reason = "this partition won the arbitration"};
    for (const auto& [site, all] : hosts.by_site) {
        if (both(here.members, all).empty()) {
            continue;
        }
        const Lead lead = seen.lead(hosts, site);
        const Contest result = contest(hosts, here, seen, site, lead, waits);
        if (result.right == Right::to_take) {
            return {Vote::undecided, Claim{site, both(here.members, all), lead}, result.reason};
        }
        if (site == own && result.right != Right::held) {
            judgement = {
                result.right == Right::lost ? Vote::no : Vote::undecided, {}, result.reason};
        }
    }
    if (judgement.vote != Vote::yes) {
        return judgement;
    }
    const Names unknown = seen.unaccounted(hosts, here.members);
    if (unknown.size() >= hosts.quorum()) {
        return {
            Vote::no, {}, fmt::format("{} may have quorum without the witness", listed(unknown))};
    }
    return judgement;
}

bool stays_fenced(const Hosts& hosts, const Standing& here, const WitnessState& seen) {
    const std::string site = hosts.site_of(here.host);
    return !here.quorate && !here.was_quorate &&
           contest(hosts, here, seen, site, seen.lead(hosts, site), {}).right == Right::lost;
}

} // namespace twinsite::arbiter
