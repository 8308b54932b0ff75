// Two copies of a LUN, as DRBD keeps them with fencing resource-and-stonith: a promoted copy that
// loses the other one writes no more before its handler has brought the witness's word.
#include "tests/unit/arbiter/world.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace twinsite::arbiter::model {

void World::drbd(Lun& lun) {
    connect(lun);
    for (Copy& copy : lun.copies) {
        const bool says_it_again = copy.alone && now_ - copy.said_at > 10'000;
        if (copy.promoted && !lun.connected && !copy.asks && (!copy.alone || says_it_again)) {
            copy.said_at = now_;
            ask_for_solo(lun, copy);
        }
        const Host& host = hosts_.at(copy.host);
        if (lun.connected && lun.copies[0].complete && lun.copies[1].complete &&
            !host.memory.empty() && may_trust_anew(Milliseconds(now_ - host.memory_at))) {
            copy.trusted = host.memory;
        }
        if (copy.promoted && lun.connected && now_ >= lun.looked_at) {
            lun.looked_at = now_ + between(3'000, 9'000);
            end_solo(lun, copy);
        }
    }
    write(lun);
}

void World::connect(Lun& lun) {
    Copy& first = lun.copies[0];
    Copy& second = lun.copies[1];
    const bool wired = same_group(storage_group_, first.host, second.host);
    if (!wired) {
        lun.lost_at = lun.connected ? now_ : lun.lost_at;
        lun.connected = false;
        return;
    }
    if (!lun.connected) {
        const Copy& older = first.count <= second.count ? first : second;
        // Two promoted copies do not connect, nor does a promoted one become the other's image.
        if ((first.promoted && second.promoted) ||
            (first.count != second.count && older.promoted)) {
            return;
        }
        lun.connected = true;
        ++lun.connection;
        first.alone = second.alone = false;
        first.asks = second.asks = false;
        if (first.count != second.count) {
            (first.count < second.count ? first : second).complete = false;
            lun.synced_at = now_ + between(1'000, 8'000);
        }
    }
    if (now_ >= lun.synced_at && (!first.complete || !second.complete)) {
        first.count = second.count = std::max(first.count, second.count);
        first.complete = second.complete = true;
    }
}

/// Whoever acknowledges a write has all that were acknowledged before.
void World::write(Lun& lun) {
    for (Copy& copy : lun.copies) {
        Copy& other = &copy == &lun.copies[0] ? lun.copies[1] : lun.copies[0];
        if (!copy.promoted || !copy.complete || !hosts_.at(copy.host).power ||
            !(lun.connected || copy.alone)) {
            continue;
        }
        if (copy.count != lun.acknowledged) {
            violation_ = fmt::format("{}: {} writes with {} of {} acknowledged writes", lun.name,
                                     copy.host, copy.count, lun.acknowledged);
            note(violation_);
            return;
        }
        copy.count = ++lun.acknowledged;
        lun.written_at = now_;
        if (lun.connected && other.complete) {
            other.count = copy.count;
        }
    }
}

Parted World::parted(const Lun& lun, const Copy& copy) const {
    const Copy& other = &copy == &lun.copies[0] ? lun.copies[1] : lun.copies[0];
    return {lun.name, lun.name, other.host, Milliseconds(now_ - lun.lost_at)};
}

/// The fence-peer handler.
void World::ask_for_solo(Lun& lun, Copy& copy) {
    Host& host = hosts_.at(copy.host);
    const auto may = may_go_on(standing_of(host), host.decision, parted(lun, copy), notice());
    if (may.proof != Proof::given) {
        return;
    }
    copy.asks = true;
    const Asker asker{host.name, host.site, host.decision.lead};
    ask(
        host,
        [name = lun.name, asker](const WitnessState& seen) { return go_solo(seen, name, asker); },
        [this, &lun, &copy, connection = lun.connection](bool done, const WitnessState&) {
            copy.asks = false;
            // The kernel takes no answer for a connection that is there again.
            if (done && copy.promoted && !lun.connected && lun.connection == connection) {
                if (!copy.alone) {
                    note(fmt::format("{}: {} writes alone", lun.name, copy.host));
                }
                copy.alone = true;
            }
        });
    later(3'000, [&copy] { copy.asks = false; });
}

/// The monitor: first the solo is read, then the copies are looked at, then exactly that is ended.
void World::end_solo(Lun& lun, Copy& copy) {
    ask(
        hosts_.at(copy.host), [](const WitnessState&) { return std::optional<Transaction>(); },
        [this, &lun, &copy](bool, const WitnessState& seen) {
            const auto solo = seen.solos.find(lun.name);
            if (solo == seen.solos.end() || !lun.connected || !lun.copies[0].complete ||
                !lun.copies[1].complete) {
                return;
            }
            ask(
                hosts_.at(copy.host),
                [name = lun.name, ended = solo->second](const WitnessState&) {
                    return std::optional(arbiter::end_solo(name, ended));
                },
                [this, &lun](bool done, const WitnessState&) {
                    if (done) {
                        note(fmt::format("{}: both copies are the same again", lun.name));
                    }
                });
        });
}

} // namespace twinsite::arbiter::model
