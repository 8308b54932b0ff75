// Liveness. Safety is checked where guests start and write (storage.cpp).
#include "tests/unit/cluster_model/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::cluster_model {

Id Cluster::writer(Id vm) const {
    const auto found = std::ranges::find_if(state_->instances, [&](const Instance& each) {
        return each.vm == vm && each.wrote_at == now() && each.phase != Phase::stopping;
    });
    return found == state_->instances.end() ? nobody : found->host;
}

bool Cluster::all_write() const {
    for (Id vm = 0; vm < size(); ++vm) {
        if (writer(vm) == nobody) {
            return false;
        }
    }
    return true;
}

/// A majority of the hosts that falls silent at about the same time cannot be told from one that
/// is running without the witness.
bool Cluster::may_be_outvoted(Id id) const {
    constexpr Time time_to_prove = 35'000;
    std::vector<Time> silent;
    for (Id other = 0; other < size(); ++other) {
        const Host& node = host(other);
        if (other != id && node.heard_at != now() && !node.announced_shutdown) {
            silent.push_back(std::max(node.heard_at, state_->witness_up_at));
        }
    }
    std::ranges::sort(silent);
    for (Id first = 0; first + quorum() <= silent.size(); ++first) {
        if (silent[first + quorum() - 1] - silent[first] <= time_to_prove) {
            return true;
        }
    }
    return false;
}

/// SITE has current data and the witness.
bool Cluster::must_serve(const Lun& lun, Id site) const {
    const Replica& replica = lun.replicas.at(site);
    const Replica& peer = lun.replicas.at(1 - site);
    const Host& storage = host(replica.host);
    const auto solo = state_->records.solos.find(lun.name);
    if (!has_witness(replica.host) || storage.corosync_isolated || storage.run.leaving ||
        !replica.up_to_date || replica.writes != lun.acknowledged ||
        (solo != state_->records.solos.end() && !storage.name.starts_with(solo->second.site)) ||
        may_be_outvoted(replica.host)) {
        return false;
    }
    // If the site itself is split, its other part may have won.
    for (const Host& other : state_->hosts) {
        if (other.site == site && other.run.votes && !other.run.members[replica.host] &&
            other.run.members.count() >= storage.run.members.count()) {
            return false;
        }
    }
    // Nothing is taken from a running host that cannot report what it is doing.
    for (Id id = 0; id < size() && !replica.promoted; ++id) {
        if (host(id).power && !has_witness(id) && host(id).heard_at == now() &&
            (!storage.run.members[id] || id == peer.host)) {
            return false;
        }
    }
    return true;
}

std::string Cluster::outage() const {
    for (Id vm = 0; vm < size() && !state_->mistaken; ++vm) {
        for (Id site = 0; site < 2; ++site) {
            if (writer(vm) == nobody && must_serve(state_->luns.at(host(vm).site), site)) {
                return fmt::format("outage: {} is down, but rz{} has its data and the witness",
                                   vm_name(vm), site + 1);
            }
        }
    }
    return {};
}

std::uint64_t Cluster::fingerprint() const {
    std::uint64_t hash = 1;
    const auto add = [&](auto... values) {
        ((hash =
              (hash ^ (hash >> 29U) ^ static_cast<std::uint64_t>(values)) * 0x9e3779b97f4a7c15ULL),
         ...);
    };
    const State& state = *state_;
    add(state.corosync_partition, state.storage_partition, state.witness_down, state.pdu_down[0],
        state.pdu_down[1]);
    for (const Host& node : state.hosts) {
        const Runtime& run = node.run;
        const auto lead = state.records.leads.find(std::string_view(node.name).substr(0, 3));
        add(node.power, node.boots_at != 0, node.lacks_witness, node.isolated,
            node.corosync_isolated, run.members.to_ulong(), run.down.to_ulong(), run.quorate,
            run.votes, run.leaving, run.last_quorum != 0, run.arbiter_hangs_until != 0,
            now() < run.controller_hangs_until, state.records.is_dead(node.name),
            state.records.condemned.contains(node.name),
            lead == state.records.leads.end() || lead->second.hosts.contains(node.name));
        for (const std::string& hold : run.holds) {
            add(hold.empty());
        }
    }
    for (const Lun& lun : state.luns) {
        const auto solo = state.records.solos.find(lun.name);
        add(lun.preferred, lun.connected,
            solo == state.records.solos.end() ? ' ' : solo->second.site.back());
        for (const Replica& each : lun.replicas) {
            add(each.promoted, each.up_to_date, each.peer_outdated, each.peer_was_unpromoted,
                each.writes == lun.acknowledged);
        }
    }
    for (Id vm = 0; vm < size(); ++vm) {
        for (const Instance& each : state.instances) {
            if (each.vm == vm && each.phase != Phase::starting) {
                add(vm, each.host, each.phase, each.managed);
            }
        }
    }
    return hash;
}

void Cluster::settle() {
    // Longer than the longest timer that can be running.
    const auto patience = [&] {
        const bool waiting = std::ranges::any_of(state_->hosts, [&](const Host& node) {
            return node.boots_at != 0 || node.run.leaving ||
                   now() < node.run.controller_hangs_until || (node.power && !node.run.quorate);
        });
        return !outage().empty() ? 400'000 : waiting || !all_write() ? 66'000 : 36'000;
    };
    const Time end = now() + 1'200'000;
    for (Time changed = now();
         now() < end && state_->violation.empty() && now() - changed < patience();) {
        const std::uint64_t before = fingerprint();
        run(2'000);
        changed = fingerprint() == before ? changed : now();
        if (now() - changed >= 6'000 && stable_.contains(before) && outage().empty()) {
            return;
        }
    }
    if (const std::string problem = outage(); !problem.empty()) {
        violate(problem);
    } else if (now() < end && state_->violation.empty()) {
        stable_.insert(fingerprint());
    }
}

} // namespace twinsite::cluster_model
