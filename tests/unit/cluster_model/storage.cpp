// DRBD with its agent and fence handler, the target, and the guests that write to it.
#include "lib/grant/rules.hpp"
#include "tests/unit/cluster_model/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::cluster_model {

using arbiter::Proof;

namespace {

constexpr Time primary_notices = 3'500;
constexpr Time secondary_notices = 5'500;
constexpr Time resync_time = 4'000;
constexpr Time monitor_interval = 9'000;
constexpr Time migration_time = 8'000;
constexpr Time killed_without_disks = 30'000;
constexpr Time start_timeout = 45'000;

} // namespace

bool Cluster::storage_link(Id one, Id other) const {
    const Host& from = host(one);
    const Host& to = host(other);
    const bool blocked =
        from.isolated || to.isolated || (state_->storage_partition && from.site != to.site);
    return from.power && to.power && (one == other || !blocked);
}

void Cluster::replicate(Lun& lun) {
    auto& [first, second] = lun.replicas;
    if (!storage_link(first.host, second.host)) {
        lun.changed_at = std::exchange(lun.connected, false) ? now() - tick : lun.changed_at;
        return;
    }
    Replica& older = first.writes < second.writes ? first : second;
    Replica& newer = first.writes < second.writes ? second : first;
    const bool differ = first.writes != second.writes;
    if (!lun.connected) {
        // Pacemaker starts a replica only after it has had quorum.
        if (host(first.host).run.last_quorum == 0 || host(second.host).run.last_quorum == 0 ||
            (older.promoted && (differ || newer.promoted))) {
            return;
        }
        lun.connected = newer.up_to_date = true;
        lun.changed_at = now();
        older.up_to_date = !differ;
        first.peer_outdated = second.peer_outdated = false;
    }
    if (!lun.in_sync() && now() - lun.changed_at >= resync_time) {
        older.writes = newer.writes;
        older.grants = newer.grants;
        older.up_to_date = true;
    }
    first.looks_in_sync = second.looks_in_sync = lun.in_sync();
    first.peer_was_unpromoted = !second.promoted;
    second.peer_was_unpromoted = !first.promoted;
}

void Cluster::end_solo(const Lun& lun, const Replica& replica) {
    const auto solo = ask(replica.host, {"solo", lun.name});
    const std::string revision = std::to_string(solo.revision);
    if (solo.proof == Proof::given &&
        (ask(replica.host, {"end-solo", lun.name, revision}).proof == Proof::given ||
         (replica.promoted &&
          ask(replica.host, {"end-solo", lun.name, "promoted", revision}).proof == Proof::given))) {
        note(fmt::format("{} ends the solo of {} for {}", host(replica.host).name, solo.reason,
                         lun.name));
    }
}

bool Cluster::permits(const char* question, const Lun& lun, const Replica& replica) {
    std::vector<std::string> words{question, lun.name, std::to_string(now() - lun.changed_at)};
    if (replica.peer_was_unpromoted) {
        words.emplace_back("peer-was-unpromoted");
    }
    return ask(replica.host, words).proof == Proof::given;
}

/// In the worst case, a monitor also runs just before DRBD notices a lost peer.
void Cluster::monitor(Lun& lun, Replica& replica) {
    const Time notices = lun.changed_at + (replica.promoted ? primary_notices : secondary_notices);
    const bool due = now() % monitor_interval == 0;
    if (replica.looks_in_sync && (due || (!lun.connected && now() == notices))) {
        end_solo(lun, replica);
    }
    if (lun.connected || now() < notices) {
        return;
    }
    replica.looks_in_sync = false;
    if (replica.promoted && (due || !replica.peer_outdated) && permits("go-on", lun, replica) &&
        !std::exchange(replica.peer_outdated, true)) {
        note(fmt::format("{} writes {} without replication", host(replica.host).name, lun.name));
    }
}

bool Cluster::promote(Lun& lun, Id site) {
    Replica& replica = lun.replicas.at(site);
    if (!replica.up_to_date) {
        return false;
    }
    if (lun.connected) {
        replica.promoted = !lun.replicas.at(1 - site).promoted &&
                           ask(replica.host, {"occupied", lun.name}).proof == Proof::refused;
    } else if (!replica.looks_in_sync && permits("would-promote", lun, replica) &&
               (replica.peer_outdated || permits("promote", lun, replica))) {
        replica.promoted = replica.peer_outdated = true;
    }
    if (replica.promoted) {
        note(fmt::format("{} is promoted on {}", lun.name, host(replica.host).name));
    }
    return replica.promoted;
}

Replica* Cluster::serving(const Instance& instance) {
    Lun& lun = state_->luns.at(host(instance.vm).site);
    for (const Id site : {host(instance.host).site, 1 - host(instance.host).site}) {
        Replica& replica = lun.replicas.at(site);
        if (replica.promoted && storage_link(instance.host, replica.host) &&
            (lun.connected || replica.peer_outdated)) {
            return &replica;
        }
    }
    return nullptr;
}

void Cluster::start_guest(Instance& instance) {
    const auto reply = ask(instance.host, {"elsewhere", vm_name(instance.vm)});
    if (reply.proof == Proof::given && !instance.objection) {
        instance.objection = reply.revision;
    }
    if (now() - instance.since > start_timeout ||
        instance.objection.value_or(reply.revision) != reply.revision) {
        instance.phase = Phase::gone;
        host(instance.host).run.start_failed_at.at(instance.vm) = now();
        return;
    }
    Replica* replica = serving(instance);
    if (reply.proof != Proof::refused || replica == nullptr) {
        return;
    }
    note(fmt::format("{} starts on {}", vm_name(instance.vm), host(instance.host).name));
    for (const Instance& other : state_->instances) {
        if (other.vm == instance.vm && other.serial != 0 && other.phase != Phase::gone &&
            !state_->mistaken) {
            violate(fmt::format("two instances: {} is also on {}", vm_name(other.vm),
                                host(other.host).name));
        }
    }
    instance.phase = Phase::running;
    instance.serial = ++state_->serial;
    ++state_->starts.at(instance.vm);
    if (options_.grants) {
        grant::Request request;
        request.verb = grant::Verb::acquire;
        request.owner = vm_name(instance.vm);
        request.grants = {{.claim = {.lun = instance.vm}}};
        const grant::Change change =
            grant::decide(replica->grants, request, {.luns = {instance.vm}},
                          std::to_string(instance.serial))
                .value();
        instance.initiator = change.added.at(0).initiator;
        replica->grants = change.record;
    }
    write(instance);
}

void Cluster::write(Instance& instance) {
    Replica* replica = serving(instance);
    if (replica == nullptr ||
        (options_.grants && std::ranges::count(replica->grants.grants, instance.initiator,
                                               &grant::Grant::initiator) == 0)) {
        return;
    }
    Lun& lun = state_->luns.at(host(instance.vm).site);
    if (replica->writes != lun.acknowledged) {
        violate(fmt::format("lost writes: {} lacks {} on {}", lun.name,
                            lun.acknowledged - replica->writes, host(replica->host).name));
    }
    if (std::exchange(state_->newest_writer.at(instance.vm), instance.serial) > instance.serial) {
        violate("two writers: " + vm_name(instance.vm));
    }
    replica->writes = ++lun.acknowledged;
    instance.wrote_at = now();
    if (lun.in_sync()) {
        Replica& peer = lun.replicas.at(1 - host(replica->host).site);
        peer.writes = replica->writes;
        peer.grants = replica->grants;
    }
}

void Cluster::run_guest(Instance& instance) {
    if (instance.phase == Phase::starting) {
        start_guest(instance);
        return;
    }
    write(instance);
    if (instance.phase == Phase::migrating) {
        const bool linked = storage_link(instance.host, instance.destination);
        if (!linked || now() - instance.since >= migration_time) {
            instance.host = linked ? instance.destination : instance.host;
            instance.destination = nobody;
            instance.phase = linked ? Phase::running : Phase::stopping;
            instance.since = now();
        }
    } else if (instance.phase == Phase::stopping &&
               (now() - instance.since >= options_.guest_shutdown ||
                now() - std::max(instance.since, instance.wrote_at) >= killed_without_disks)) {
        note(fmt::format("{} has stopped on {}", vm_name(instance.vm), host(instance.host).name));
        instance.phase = Phase::gone;
    }
}

} // namespace twinsite::cluster_model
