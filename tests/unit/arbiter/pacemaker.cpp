// What Pacemaker's DC does about hosts that it has lost, with the levels that twinsite renders.
#include "tests/unit/arbiter/world.hpp"

#include <fmt/format.h>

namespace twinsite::arbiter::model {

namespace {

constexpr Time contain_for = 7'000;
constexpr Time fence_for = 8'000;
constexpr Time expire_for = 50'000;

} // namespace

void World::pacemaker(Host& dc) {
    for (auto& [name, lost] : dc.lost) {
        if (!lost.settled && (now_ + dc.boot) % 1'000 < tick) {
            fence(dc, name, lost);
        }
    }
    for (Lun& lun : luns_) {
        promote(dc, lun);
    }
}

void World::fence(Host& dc, const std::string& target, Host::Lost& lost) {
    const bool sees = witness_up_ && sees_witness_.at(dc.name);
    const auto next_level = [&] {
        lost.level = lost.level % 3 + 1;
        lost.level_at = now_;
    };
    const auto settle = [&](const std::string& how) {
        note(fmt::format("{}: {} {}", dc.name, target, how));
        lost.settled = true;
    };
    const Standing here = standing_of(dc);
    const WitnessState seen = sees ? witness_.read() : WitnessState{};
    if (lost.level == 1) {
        const Verdict verdict =
            sees ? is_contained(sites_, here, seen, target) : Verdict{Proof::refused, "no witness"};
        if (verdict.proof == Proof::given) {
            settle("is contained");
        } else if (verdict.proof == Proof::refused || now_ - lost.level_at > contain_for) {
            next_level();
        }
        return;
    }
    if (lost.level == 2) {
        const bool allowed = sees ? may_fence(sites_, here, seen, target).proof == Proof::given
                                  : dc.members.size() >= sites_.quorum();
        const auto answers = pdu_answers_.find({dc.site, hosts_.at(target).site});
        if (allowed && sees && !witness_.commit(condemn(seen, sites_, target), dc.name)) {
            return;
        }
        if (allowed && (answers == pdu_answers_.end() || answers->second)) {
            end(hosts_.at(target), "loses its power");
            if (sees) {
                witness_.commit(record_death(seen, target, false), dc.name);
            }
            settle("is off");
        } else if (allowed || now_ - lost.level_at > fence_for) {
            next_level();
        }
        return;
    }
    WitnessState believed = seen;
    if (timing_.trusts_everyone) {
        believed.armed = seen.boots;
    }
    const Verdict verdict =
        sees ? is_dead_by_time(sites_, here, believed, target, silence(dc, target), timing_.dead)
             : Verdict{Proof::refused, "no witness"};
    if (verdict.proof == Proof::given &&
        witness_.commit(record_death(seen, target, true), dc.name)) {
        settle("is dead by time");
        // It may have started again in the meantime; that start is not what was proven dead.
        const Host& proven = hosts_.at(target);
        if (proven.power && witness_.read().dead.at(target) == std::to_string(proven.boot)) {
            violation_ = fmt::format("{} lives, but is proven dead by time", target);
        }
    } else if (now_ - lost.level_at > expire_for) {
        next_level();
    }
}

/// A copy here is promoted when the host of the promoted one is gone, and its own home first.
void World::promote(Host& dc, Lun& lun) {
    for (Copy& copy : lun.copies) {
        Copy& other = &copy == &lun.copies[0] ? lun.copies[1] : lun.copies[0];
        const auto lost = dc.lost.find(other.host);
        const bool peer_here = dc.members.contains(other.host);
        const bool settled = lost == dc.lost.end() || lost->second.settled;
        Host& host = hosts_.at(copy.host);
        if (!host.power || copy.promoted || copy.asks || !copy.complete ||
            !dc.members.contains(copy.host) || !settled || (peer_here && other.promoted) ||
            now_ - dc.ring_at < 5'000) {
            continue;
        }
        const bool home = host.site == lun.name;
        if (lun.connected) {
            if (!other.promoted && (home || !peer_here)) {
                note(fmt::format("{}: promoted on {}", lun.name, copy.host));
                copy.promoted = true;
            }
            continue;
        }
        copy.asks = true;
        const Asker asker{host.name, host.site, host.decision.lead};
        ask(
            host,
            [this, &host, &copy, asker, asked = parted(lun, copy)](const WitnessState& seen) {
                const auto may =
                    may_promote(sites_, standing_of(host), host.decision, seen, asked, notice());
                const bool known = (!seen.memory.empty() && seen.memory == copy.trusted) ||
                                   seen.solos.contains(asked.lun);
                return may.proof != Proof::given || !known ? std::nullopt
                       : seen.is_dead(asked.peer) ? take_over(seen, asked.lun, asker, asked.peer)
                                                  : go_solo(seen, asked.lun, asker);
            },
            [this, &lun, &copy, connection = lun.connection](bool done, const WitnessState&) {
                copy.asks = false;
                if (done && !lun.connected && lun.connection == connection && copy.complete) {
                    note(fmt::format("{}: promoted alone on {}", lun.name, copy.host));
                    copy.promoted = copy.alone = true;
                }
            });
        later(5'000, [&copy] { copy.asks = false; });
    }
}

} // namespace twinsite::arbiter::model
