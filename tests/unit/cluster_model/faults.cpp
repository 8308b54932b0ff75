#include "tests/unit/cluster_model/cluster.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::cluster_model {

namespace {

constexpr std::array fault_names{
    "crash",          "reboot",           "shutdown",     "power_on",           "lose_witness",
    "isolate",        "isolate_corosync", "hang_arbiter", "hang_controller",    "lose_site",
    "shut_down_site", "move_lun",         "partition",    "partition_corosync", "partition_storage",
    "heal",           "toggle_witness",   "lose_pdus",    "virsh_create",       "virsh_migrate",
    "false_confirm"};

bool targets_host(Fault fault) {
    return fault < Fault::lose_site || fault >= Fault::virsh_create;
}

/// Returns whether FLAG has changed.
bool assign(bool& flag, bool value = true) {
    return std::exchange(flag, value) != value;
}

} // namespace

std::vector<Event> Cluster::events(bool with_mistakes) const {
    std::vector<Event> all;
    const Id kinds = with_mistakes ? fault_names.size() : static_cast<Id>(Fault::virsh_create);
    for (Id kind = 0; kind < kinds; ++kind) {
        const auto fault = static_cast<Fault>(kind);
        const Id targets = targets_host(fault) ? size() : fault < Fault::partition ? 2 : 1;
        for (Id target = 0; target < targets; ++target) {
            all.push_back({fault, target});
        }
    }
    return all;
}

std::string Cluster::describe(const Event& event) const {
    const std::string name = fault_names.at(static_cast<Id>(event.fault));
    return targets_host(event.fault)        ? name + " " + host(event.target).name
           : event.fault < Fault::partition ? fmt::format("{} rz{}", name, event.target + 1)
                                            : name;
}

bool Cluster::apply_to_host(Fault fault, Id id) {
    Host& node = host(id);
    const auto hang = [&](Time& until, Time duration) {
        const bool possible = node.power && until <= now();
        until = possible ? now() + duration : until;
        return possible;
    };
    const bool off = !node.power && node.boots_at == 0;
    switch (fault) {
    case Fault::crash:
        power_off(id);
        return !off;
    case Fault::reboot:
        if (node.power) {
            reset(id, "crashes");
            return true;
        }
        return false;
    case Fault::shutdown:
        return node.power && assign(node.run.leaving);
    case Fault::power_on:
        node.boots_at = off ? now() + options_.reboot : node.boots_at;
        return off;
    case Fault::lose_witness:
        return assign(node.lacks_witness);
    case Fault::isolate:
        node.corosync_isolated = true;
        return assign(node.isolated);
    case Fault::isolate_corosync:
        return assign(node.corosync_isolated);
    case Fault::hang_arbiter:
        return hang(node.run.arbiter_hangs_until, 9'000);
    case Fault::hang_controller:
        return hang(node.run.controller_hangs_until, 45'000);
    default:
        return apply_mistake(fault, id);
    }
}

/// The libvirt hook and twinsited are left out: the grants alone have to protect the data.
bool Cluster::apply_mistake(Fault fault, Id id) {
    state_->mistaken = true;
    if (fault == Fault::false_confirm) {
        Set others;
        for (Id other = 0; other < size(); ++other) {
            others[other] = host(other).power && !host(other).run.members[id];
        }
        mark_down(others, id);
        return others.any();
    }
    const Id to = (id + 1) % size();
    const auto guest = std::ranges::find_if(state_->instances, [&](const Instance& each) {
        return each.vm == id && each.managed && each.phase == Phase::running;
    });
    if (guest == state_->instances.end() || guest->host == to || !storage_link(guest->host, to)) {
        return false;
    }
    if (fault == Fault::virsh_migrate) {
        guest->host = to;
        guest->managed = false;
    } else {
        state_->instances.push_back({.vm = id,
                                     .host = to,
                                     .phase = Phase::running,
                                     .serial = ++state_->serial,
                                     .managed = false});
    }
    return true;
}

bool Cluster::apply(const Event& event) {
    note("EVENT " + describe(event));
    State& state = *state_;
    bool changed = false;
    switch (event.fault) {
    case Fault::lose_site:
    case Fault::shut_down_site:
        state.pdu_down.at(event.target) |= event.fault == Fault::lose_site;
        for (Id id = 0; id < size(); ++id) {
            changed |=
                host(id).site == event.target &&
                apply_to_host(event.fault == Fault::lose_site ? Fault::crash : Fault::shutdown, id);
        }
        return changed;
    case Fault::move_lun:
        state.luns.at(event.target).preferred ^= 1U;
        return true;
    case Fault::heal:
        for (Host& node : state.hosts) {
            node.isolated = false;
            changed |= assign(node.corosync_isolated, false);
        }
        [[fallthrough]];
    case Fault::partition:
        changed |= assign(state.corosync_partition, event.fault == Fault::partition);
        return assign(state.storage_partition, event.fault == Fault::partition) || changed;
    case Fault::partition_corosync:
        return assign(state.corosync_partition);
    case Fault::partition_storage:
        return assign(state.storage_partition);
    case Fault::toggle_witness:
        state.witness_up_at = now();
        return assign(state.witness_down, !state.witness_down);
    case Fault::lose_pdus:
        changed = assign(state.pdu_down[0]);
        return assign(state.pdu_down[1]) || changed;
    default:
        return apply_to_host(event.fault, event.target);
    }
}

void Cluster::repair() {
    note("REPAIR");
    apply({Fault::heal});
    state_->witness_down = false;
    state_->pdu_down = {};
    std::erase_if(state_->instances, [](const Instance& each) { return !each.managed; });
    for (Id id = 0; id < size(); ++id) {
        host(id).lacks_witness = host(id).run.leaving = false;
        apply_to_host(Fault::power_on, id);
    }
    run(options_.reboot + 10'000);
    for (const Time end = now() + 400'000;
         now() < end && !all_write() && state_->violation.empty();) {
        run(tick);
    }
    if (!all_write()) {
        violate("no recovery: VMs stay down after the repair");
    }
}

} // namespace twinsite::cluster_model
