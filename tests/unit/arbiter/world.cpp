#include "tests/unit/arbiter/world.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::arbiter::model {

World::World(const std::map<std::string, int>& hosts_by_site, unsigned seed, Timing timing)
    : timing_(timing)
    , dice_(seed) {
    for (const auto& [site, count] : hosts_by_site) {
        for (int number = 1; number <= count; ++number) {
            const std::string name = site + std::to_string(number);
            sites_.by_site[site].insert(name);
            Host& host = hosts_[name];
            host.name = name;
            host.site = site;
            host.clock = 0.99 + 0.02 * static_cast<double>(between(0, 100)) / 100;
            host.next_turn = between(0, 1'000);
            sees_witness_[name] = true;
        }
    }
    for (const auto& [site, hosts] : sites_.by_site) {
        Lun lun;
        lun.name = site;
        for (const auto& [other, its_hosts] : sites_.by_site) {
            lun.copies.push_back({.host = *its_hosts.begin(), .promoted = other == site});
        }
        luns_.push_back(std::move(lun));
    }
    heal();
    run(90'000); // until everybody trusts the witness
}

Time World::between(Time low, Time high) {
    return std::uniform_int_distribution<Time>(low, high)(dice_);
}

void World::note(const std::string& what) {
    history_ += fmt::format("{:7.1f} {}\n", now_ / 1000.0, what);
}

void World::later(Time delay, std::function<void()> what) {
    later_.emplace(now_ + std::max(delay, tick), std::move(what));
}

void World::run(Time duration) {
    for (const Time until = now_ + duration; now_ < until && violation_.empty(); now_ += tick) {
        witness_.expire(now_);
        while (!later_.empty() && later_.begin()->first <= now_) {
            const auto what = std::move(later_.begin()->second);
            later_.erase(later_.begin());
            what();
        }
        corosync();
        for (auto& [name, host] : hosts_) {
            if (host.power) {
                arbiter(host);
            }
        }
        for (auto& [name, host] : hosts_) {
            if (host.power && host.quorate && !host.members.empty() &&
                *host.members.begin() == name) {
                pacemaker(host);
            }
        }
        for (Lun& lun : luns_) {
            drbd(lun);
        }
    }
}

void World::partition(const std::vector<Names>& groups, bool storage, bool cluster) {
    std::string text;
    for (std::size_t number = 0; number < groups.size(); ++number) {
        for (const std::string& host : groups[number]) {
            text += host + " ";
            if (storage) {
                storage_group_[host] = static_cast<int>(number);
            }
            if (cluster) {
                cluster_group_[host] = static_cast<int>(number);
            }
        }
        text += "| ";
    }
    note(fmt::format("CUT {}{}{}", text, storage ? "" : "(cluster only)",
                     cluster ? "" : "(storage only)"));
}

void World::heal() {
    for (const auto& [name, host] : hosts_) {
        cluster_group_[name] = 0;
        storage_group_[name] = 0;
    }
    note("HEAL");
}

bool World::same_group(const std::map<std::string, int>& groups, const std::string& one,
                       const std::string& other) const {
    return hosts_.at(one).power && hosts_.at(other).power && groups.at(one) == groups.at(other);
}

void World::witness_forgets() {
    witness_ = Witness();
    note("the witness is set up anew");
}

void World::kill(const std::string& name, Time back_after) {
    Host& host = hosts_.at(name);
    if (host.power) {
        end(host, "is killed");
        ended_.erase(name);
        host.back_at = back_after == 0 ? 0 : now_ + back_after;
    }
}

void World::stop_arbiter(const std::string& name, Time duration) {
    hosts_.at(name).stopped_until = now_ + duration;
    note(fmt::format("{}: its arbiter hangs for {} s", name, duration / 1000));
}

void World::disarm(const std::string& name, bool disarms) {
    Host& host = hosts_.at(name);
    host.disarming = disarms;
    host.armed = host.armed || !disarms;
    note(fmt::format("{} {}", name, disarms ? "wants to disarm" : "is armed again"));
}

void World::end(Host& host, const std::string& why) {
    if (!host.power) {
        return;
    }
    note(fmt::format("{} {}", host.name, why));
    ended_.insert(host.name);
    host.power = false;
    host.back_at = now_ + between(15'000, 60'000);
    for (Lun& lun : luns_) {
        for (Copy& copy : lun.copies) {
            if (copy.host == host.name) {
                copy.promoted = copy.alone = copy.asks = false;
            }
        }
    }
}

Time World::on_clock_of(const Host& host, Time duration) const {
    return static_cast<Time>(static_cast<double>(duration) * host.clock);
}

void World::ask(Host& host, std::function<std::optional<Transaction>(const WitnessState&)> what,
                std::function<void(bool, const WitnessState&)> answer) {
    if (!witness_up_ || !sees_witness_.at(host.name)) {
        return;
    }
    // The question reads and then commits, so what it read may be old when it is committed.
    const int boot = host.boot;
    const WitnessState seen = witness_.read();
    later(between(0, 600),
          [this, &host, boot, seen, what = std::move(what), answer = std::move(answer)] {
              if (!witness_up_) {
                  return;
              }
              const auto transaction = what(seen);
              const bool done = transaction && witness_.commit(*transaction, host.name);
              const WitnessState now = witness_.read();
              later(between(0, 600), [this, &host, boot, done, now, answer] {
                  if (host.power && host.boot == boot && sees_witness_.at(host.name)) {
                      answer(done, now);
                  }
              });
          });
}

Time World::standing(const std::string& site) const {
    const auto lun = std::find_if(luns_.begin(), luns_.end(),
                                  [&](const Lun& each) { return each.name == site; });
    return now_ - lun->written_at;
}

const std::string& World::writer(const std::string& site) const {
    static const std::string nobody;
    for (const Lun& lun : luns_) {
        for (const Copy& copy : lun.copies) {
            if (lun.name == site && copy.promoted) {
                return copy.host;
            }
        }
    }
    return nobody;
}

} // namespace twinsite::arbiter::model
