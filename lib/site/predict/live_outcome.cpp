// The scheduler's actions in the terms of the topology.
#include <twinsite/site/ids.hpp>
#include <twinsite/site/what_if.hpp>

#include <algorithm>

namespace twinsite::site {

namespace {

LunOutcome scheduled_fate(const Lun& lun, const ResourceState& mirror,
                          const std::vector<Movement>& movements,
                          const std::vector<std::string>& dead) {
    LunOutcome out;
    out.lun = lun.name;
    for (const Instance& instance : mirror.running) {
        if (instance.promoted && std::ranges::count(dead, instance.node) == 0) {
            out.promoted_on.push_back(instance.node);
        }
    }
    const std::string id = mirror_id(lun.name);
    for (const Movement& movement : movements) {
        if (movement.kind == MovementKind::fence) {
            std::erase(out.promoted_on, movement.resource);
        } else if (movement.resource == id && movement.kind == MovementKind::promote) {
            out.promoted_on.push_back(movement.to);
            out.fate = LunFate::moves;
        } else if (movement.resource == id &&
                   (movement.kind == MovementKind::demote || movement.kind == MovementKind::stop)) {
            std::erase(out.promoted_on, movement.from);
        }
    }
    if (out.promoted_on.empty()) {
        out.fate = LunFate::down;
        out.reason = "no copy can be promoted";
    }
    return out;
}

} // namespace

std::vector<Movement> with_restart_policies(const Topology& topology, const ClusterState& before,
                                            std::vector<Movement> movements,
                                            const std::vector<std::string>& dead) {
    for (const Vm& vm : topology.vms) {
        const std::string id = vm_id(vm.name);
        const ResourceState* state = before.resource(id);
        if (vm.restart_on_failure || state == nullptr || state->running.empty()) {
            continue;
        }
        const std::string& host = state->running.front().node;
        const auto movement = std::ranges::find(movements, id, &Movement::resource);
        if (movement != movements.end() && std::ranges::count(dead, host) > 0) {
            *movement = {id, MovementKind::stop, host, "", "\"on_failure\" is \"stop\""};
        }
    }
    return movements;
}

Outcome outcome_of(const Topology& topology, const ClusterState& before,
                   const std::vector<Movement>& movements, const std::vector<std::string>& dead) {
    Outcome outcome;
    for (const Lun& lun : topology.luns) {
        const ResourceState* mirror = before.resource(mirror_id(lun.name));
        if (mirror != nullptr && !mirror->promoted_on().empty()) {
            outcome.luns.push_back(scheduled_fate(lun, *mirror, movements, dead));
        }
    }
    const auto down = vms_down(topology, before, movements, dead);
    const auto waiting = vms_waiting(topology, before, movements, dead);
    for (const Vm& vm : topology.vms) {
        const std::string id = vm_id(vm.name);
        const ResourceState* state = before.resource(id);
        if (state == nullptr || state->running.empty()) {
            continue;
        }
        const std::string& host = state->running.front().node;
        VmOutcome out{vm.name, VmFate::stays, host, host, {}};
        if (const auto moved = std::ranges::find(movements, id, &Movement::resource);
            moved != movements.end()) {
            out.fate = moved->kind == MovementKind::migrate ? VmFate::migrates : VmFate::restarts;
            out.to = moved->to.empty() ? host : moved->to;
            out.reason = moved->reason;
        }
        if (std::ranges::count(down, vm.name) > 0) {
            out.fate = VmFate::stops;
            out.to.clear();
        } else if (std::ranges::count(waiting, vm.name) > 0) {
            out.fate = VmFate::waits;
            out.reason = "its LUN is down";
        }
        outcome.vms.push_back(std::move(out));
    }
    return outcome;
}

} // namespace twinsite::site
