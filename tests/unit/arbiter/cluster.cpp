// Corosync with a quorum device (votequorum(5)), and the arbiter that votes for it.
#include "tests/unit/arbiter/world.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace twinsite::arbiter::model {

namespace {

std::string listed(const Names& names) {
    return fmt::format("{}", fmt::join(names, " "));
}

} // namespace

void World::corosync() {
    for (auto& [name, host] : hosts_) {
        if (!host.power && host.back_at != 0 && now_ >= host.back_at) {
            const Host before = host;
            host = {
                .name = name, .site = before.site, .clock = before.clock, .boot = before.boot + 1};
            host.next_turn = now_ + between(0, 3'000);
            note(fmt::format("{} starts", name));
        }
    }
    form_rings();
    for (auto& [name, host] : hosts_) {
        if (host.power) {
            count_votes(host);
        }
    }
}

/// Everybody who hears each other agrees on a membership, after a token and a consensus at most.
void World::form_rings() {
    std::map<int, Names> groups;
    for (const auto& [name, host] : hosts_) {
        if (host.power) {
            groups[cluster_group_.at(name)].insert(name);
        }
    }
    std::map<Names, Time> forming;
    for (const auto& [number, names] : groups) {
        if (std::all_of(names.begin(), names.end(), [&, &all = names](const auto& name) {
                return hosts_.at(name).members == all;
            })) {
            continue;
        }
        const auto begun = forming_.find(names);
        const Time ready =
            begun != forming_.end()
                ? begun->second
                : now_ + between(timing_.token / 2, timing_.token + timing_.consensus);
        if (now_ < ready) {
            forming[names] = ready;
            continue;
        }
        ++rings_;
        note(fmt::format("ring {}: {}", rings_, listed(names)));
        for (const std::string& name : names) {
            Host& host = hosts_.at(name);
            for (const std::string& gone : without(host.members, names)) {
                host.gone_at[gone] = now_;
                host.lost[gone] = {.level = 1, .level_at = now_, .settled = false};
            }
            for (const std::string& member : names) {
                host.lost.erase(member);
            }
            host.members = names;
            host.ring = rings_;
            host.ring_at = now_;
        }
    }
    forming_ = std::move(forming);
}

/// votequorum.c: until the device has voted for a new membership, or SYNC has passed, the quorum
/// stays as it was; with master_wins one vote of the device is enough for a whole partition.
void World::count_votes(Host& host) {
    const auto votes = [this](const Host& each) {
        return each.casts && now_ - each.cast_at <= timing_.device;
    };
    const bool waits = now_ - host.ring_at < timing_.sync && host.cast_at < host.ring_at;
    if (!waits) {
        const bool master = std::any_of(host.members.begin(), host.members.end(),
                                        [&](const auto& name) { return votes(hosts_.at(name)); });
        const bool quorate = master || host.members.size() >= sites_.quorum();
        if (quorate != host.quorate) {
            note(fmt::format("{} {}", host.name, quorate ? "is quorate" : "has lost the quorum"));
        }
        host.quorate = quorate;
        host.was_quorate = host.was_quorate || quorate;
    }
    if (host.quorate || !host.was_quorate || !host.armed) {
        host.ends_at = 0;
    } else if (host.ends_at == 0) {
        host.ends_at = now_ + between(tick, timing_.watchdog);
    } else if (now_ >= host.ends_at) {
        end(host, "ends itself without quorum");
    }
}

Standing World::standing_of(const Host& host) const {
    return {.host = host.name,
            .ring = std::to_string(host.ring),
            .members = host.members,
            .ring_age = Milliseconds(on_clock_of(host, now_ - host.ring_at)),
            .quorate = host.quorate,
            .was_quorate = host.was_quorate};
}

Silence World::silence(const Host& host, const std::string& other) const {
    const auto gone = host.gone_at.find(other);
    const auto silent = host.silent_at.find(other);
    Silence result{.gone = Milliseconds(on_clock_of(
                       host, now_ - (gone == host.gone_at.end() ? host.ring_at : gone->second)))};
    if (silent != host.silent_at.end()) {
        result.no_life = Milliseconds(on_clock_of(host, now_ - silent->second.first));
    }
    return result;
}

void World::arbiter(Host& host) {
    if (now_ < host.stopped_until || host.members.empty()) {
        return;
    }
    // Its lease counts from the moment it asked, and a tenth less, on a clock that may be slow.
    const bool leased = on_clock_of(host, now_ - host.lease_from) < timing_.lease * 9 / 10;
    if (host.decision.ring == std::to_string(host.ring) && host.decision.vote != Vote::undecided) {
        host.casts = host.decision.vote == Vote::yes && leased;
        host.cast_at = now_;
    } else if (now_ - host.ring_at > timing_.sync * 3 / 4 || !leased) {
        host.casts = false;
        host.cast_at = now_;
    }
    if (now_ >= host.next_turn) {
        host.next_turn = now_ + on_clock_of(host, 1'000);
        turn(host);
    }
}

void World::turn(Host& host) {
    if (!witness_up_ || !sees_witness_.at(host.name)) {
        return;
    }
    const Time sent = now_;
    const std::string boot = std::to_string(host.boot);
    const Presence presence{boot, std::to_string(host.ring), host.members, host.quorate};
    ask(
        host,
        [this, name = host.name, presence](const WitnessState& /*seen*/) {
            witness_.renew_lease(name, now_ + timing_.lease);
            return std::optional(renew(name, presence));
        },
        [this, &host, sent, presence](bool done, const WitnessState& seen) {
            if (!done && must_end(seen, host.name, presence.boot)) {
                end(host, "is condemned and ends itself");
            } else if (done || stays_fenced(sites_, standing_of(host), seen)) {
                heard(host, sent, seen);
            } else {
                ask(
                    host,
                    [name = host.name, presence](const WitnessState& now) {
                        return std::optional(return_to_life(now, name, presence));
                    },
                    [](bool, const WitnessState&) {});
            }
        });
}

void World::heard(Host& host, Time sent, const WitnessState& seen) {
    host.lease_from = std::max(host.lease_from, sent);
    if (now_ - host.read_at >= timing_.lease) {
        host.silent_at.clear();
    }
    host.read_at = now_;
    for (const auto& [name, other] : hosts_) {
        const auto boot = seen.boots.find(name);
        const std::string start = boot == seen.boots.end() ? "" : boot->second;
        const auto since = host.silent_at.find(name);
        if (seen.shows_life(name, host.members)) {
            host.silent_at.erase(name);
        } else if (since == host.silent_at.end() || since->second.second != start) {
            host.silent_at[name] = {now_, start};
        }
    }
    if (seen.memory.empty()) {
        witness_.commit(begin_memory(std::to_string(now_)), host.name);
    } else if (seen.memory != host.memory) {
        host.memory = seen.memory;
        host.memory_at = now_;
    }
    if (host.disarming && host.armed) {
        ask(
            host,
            [name = host.name, mark = std::to_string(now_)](const WitnessState& /*now*/) {
                return std::optional(withdraw_armed(name, mark));
            },
            [&host](bool done, const WitnessState& /*now*/) {
                host.armed = host.armed && !(done && host.disarming);
            });
    } else if (!host.disarming && seen.present.contains(host.name) && !seen.is_armed(host.name)) {
        witness_.commit(publish_armed(seen, host.name, std::to_string(host.boot)), host.name);
    }
    const Judgement judgement = judge(sites_, standing_of(host), seen);
    const std::string ring = std::to_string(host.ring);
    if (host.decision.ring != ring || host.decision.vote != judgement.vote) {
        note(fmt::format("{} votes {} in ring {}: {}", host.name,
                         judgement.vote == Vote::yes  ? "yes"
                         : judgement.vote == Vote::no ? "no"
                                                      : "not yet",
                         host.ring, judgement.reason));
    }
    host.decision = {ring, judgement.vote, seen.lead(sites_, host.site)};
    if (judgement.claim) {
        ask(
            host,
            [claim = *judgement.claim](const WitnessState& /*now*/) {
                return std::optional(take_lead(claim.site, claim.hosts, claim.before));
            },
            [this, &host](bool, const WitnessState&) { host.next_turn = now_; });
    }
}

} // namespace twinsite::arbiter::model
