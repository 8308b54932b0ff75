#include "lib/site/predict/vm_placement.hpp"

#include "lib/site/model/scores.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/storage.hpp>
#include <twinsite/site/what_if.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <unordered_map>
#include <utility>

namespace twinsite::site {

namespace {

constexpr const char* gives_way = "it is displaced by VMs of higher priority";

bool contains(const std::vector<std::string>& names, const std::string& name) {
    return std::find(names.begin(), names.end(), name) != names.end();
}

/// The nodes on which each mirror that is promoted somewhere is so afterwards.
std::unordered_map<std::string, std::set<std::string>>
promoted_after(const Topology& topology, const ClusterState& before,
               const std::vector<Movement>& movements, const std::vector<std::string>& dead) {
    std::unordered_map<std::string, std::set<std::string>> mirrors;
    for (const Lun& lun : topology.luns) {
        const ResourceState* state = before.resource(mirror_id(lun.name));
        if (state == nullptr || !capabilities_of(lun).fails_over) {
            continue;
        }
        std::set<std::string> nodes;
        for (const Instance& instance : state->running) {
            if (instance.promoted) {
                nodes.insert(instance.node);
            }
        }
        if (!nodes.empty()) {
            std::erase_if(nodes, [&](const std::string& node) { return contains(dead, node); });
            mirrors.emplace(mirror_id(lun.name), std::move(nodes));
        }
    }
    for (const Movement& movement : movements) {
        if (movement.kind == MovementKind::fence) {
            for (auto& [mirror, nodes] : mirrors) {
                nodes.erase(movement.resource);
            }
        }
    }
    for (const Movement& movement : movements) {
        const auto mirror = mirrors.find(movement.resource);
        if (mirror == mirrors.end()) {
            continue;
        }
        if (movement.kind == MovementKind::promote) {
            mirror->second.insert(movement.to);
        } else if (movement.kind == MovementKind::demote || movement.kind == MovementKind::stop) {
            mirror->second.erase(movement.from);
        }
    }
    return mirrors;
}

} // namespace

VmPlacement::VmPlacement(const Topology& topology, const Partitions& partitions, Outcome& outcome)
    : topology_(topology)
    , partitions_(partitions)
    , outcome_(outcome)
    , reach_(topology)
    , refuges_(refuges(topology))
    , ranks_(yielding_ranks(topology))
    , memory_(topology, [&partitions](const Node& node) { return partitions.alive(node.name); }) {
    for (const Node& node : topology.nodes) {
        site_of_.emplace(node.name, node.site);
    }
    for (std::size_t i = 0; i < outcome.luns.size(); ++i) {
        lun_at_.emplace(topology.luns[i].name, i);
    }
}

void VmPlacement::run() {
    const auto normal = normal_hosts(topology_);
    for (std::size_t i = 0; i < topology_.vms.size(); ++i) {
        outcome_.vms.push_back({topology_.vms[i].name, VmFate::stops, normal[i], {}, {}});
        if (partitions_.alive(normal[i]) && !partitions_.quorate(normal[i])) {
            hold_still(i);
        }
    }
    auto groups = by_priority(topology_);
    for (auto group = groups.begin(); group != groups.end(); ++group) {
        // Through a "group", a partner of lower priority can rank higher.
        const std::size_t last =
            group->empty()
                ? 0
                : ranks_[std::ranges::max(*group, {}, [&](std::size_t at) { return ranks_[at]; })];
        const auto is_due = [&](std::size_t at) {
            return ranks_[at] < last && !memory_.separation().partners(topology_.vms[at]).empty();
        };
        for (auto later = group + 1; later != groups.end(); ++later) {
            std::ranges::copy_if(*later, std::back_inserter(*group), is_due);
            std::erase_if(*later, is_due);
        }
        place(*group);
    }
}

/// Within one priority those that may stay come first. Pacemaker does not promise that.
void VmPlacement::place(const std::vector<std::size_t>& group) {
    contested_ = false;
    std::vector<std::size_t> moving;
    std::vector<std::size_t> starting;
    std::vector<std::size_t> separated;
    for (const std::size_t at : group) {
        const std::string& host = outcome_.vms[at].from;
        if (!memory_.separation().partners(topology_.vms[at]).empty()) {
            separated.push_back(at);
        } else if (!partitions_.alive(host) || is_stranded(at)) {
            starting.push_back(at);
        } else if (partitions_.quorate(host) && !stays(at)) {
            moving.push_back(at);
        }
    }
    // Among anti-affinity partners the rank decides, whether they run or not.
    std::ranges::sort(separated, {}, [&](std::size_t at) { return ranks_[at]; });
    for (const std::size_t at : separated) {
        place_one(at);
    }
    for (const std::size_t at : moving) {
        move(at);
    }
    for (const std::size_t at : starting) {
        start(at);
    }
    if (contested_ && group.size() > 1) {
        outcome_.remarks.push_back(fmt::format("Capacity is insufficient for all VMs of priority "
                                               "{}: Pacemaker may choose different ones to stop.",
                                               topology_.vms[group.front()].priority));
    }
}

void VmPlacement::place_one(std::size_t at) {
    const std::string& host = outcome_.vms[at].from;
    if (!partitions_.alive(host) || is_stranded(at)) {
        start(at);
    } else if (partitions_.quorate(host) && !stays(at)) {
        move(at);
    }
}

/// Under arbitrated, its own partition stops such a VM, and the other one then starts it.
bool VmPlacement::is_stranded(std::size_t at) const {
    const std::string& host = outcome_.vms[at].from;
    if (topology_.policy.isolation != Isolation::arbitrated || !partitions_.alive(host)) {
        return false;
    }
    const std::string_view storage = storage_of(topology_.vms[at]);
    return !storage.empty() && !partitions_.together(host, storage);
}

/// Without quorum nothing is started, stopped or moved.
void VmPlacement::hold_still(std::size_t at) {
    const Vm& vm = topology_.vms[at];
    const std::string host = outcome_.vms[at].from;
    std::string why = why_unreached(host, vm);
    const VmFate fate = why.empty() ? VmFate::stays : VmFate::waits;
    settle(at, fate, host, std::move(why));
}

/// Whether a running VM keeps its host, or has to stop on the spot: then nothing is left to do.
bool VmPlacement::stays(std::size_t at) {
    const Vm& vm = topology_.vms[at];
    const std::string host = outcome_.vms[at].from;
    std::string why = why_unreached(host, vm);
    if (!why.empty() && keeps_to_lun(vm)) {
        settle(at, VmFate::stops, {}, "its LUN is down and overflow is disabled");
        return true;
    }
    const bool elsewhere = why.empty() ? wanted_site(vm, storage_of(vm)) != site_of_.at(host)
                                       : lost_its_device(host, vm);
    if (elsewhere || !memory_.fits(host, vm) || avoids(host, vm)) {
        return false;
    }
    const VmFate fate = why.empty() ? VmFate::stays : VmFate::waits;
    settle(at, fate, host, std::move(why));
    return true;
}

/// A running VM follows its LUN, or gives way.
void VmPlacement::move(std::size_t at) {
    const Vm& vm = topology_.vms[at];
    const std::string host = outcome_.vms[at].from;
    const std::string_view here = site_of_.at(host);
    const bool reached = why_unreached(host, vm).empty();
    const bool lost = !reached && lost_its_device(host, vm);
    const std::string_view wanted = reached ? wanted_site(vm, storage_of(vm)) : here;
    std::string better = room_in(wanted, vm, host);
    const char* displaced =
        memory_.separation().clashes(host, vm) > 0 ? "an anti-affinity rule moves it" : gives_way;
    if (lost) { // Pacemaker stops it before it demotes what is left of the device
        better = better.empty() ? room_beside(wanted, vm, host) : better;
        return settle(at, better.empty() ? VmFate::stops : VmFate::restarts, better,
                      fmt::format("the storage of {} failed", host));
    }
    if (!better.empty()) {
        std::string why = displaced;
        if (wanted != here) {
            why = topology_.policy.vm_follows_lun && !reach_.is_local(vm)
                      ? fmt::format("follows its LUN to {}", wanted)
                      : fmt::format("fails back to {}", wanted);
        }
        return settle(at, VmFate::migrates, better, std::move(why));
    }
    contested_ = contested_ || is_full(wanted, vm, host);
    if (keeps_to_lun(vm)) {
        return settle(at, VmFate::stops, {},
                      rules_or(fmt::format("no host of {} with {} MiB left", wanted, vm.memory_mib),
                               wanted, vm, host));
    }
    if (memory_.fits(host, vm) && !avoids(host, vm)) {
        return settle(
            at, VmFate::stays, host,
            rules_or(
                reach_.is_local(vm)
                    ? fmt::format("no host of {} has capacity", wanted)
                    : fmt::format("no host of {} has capacity; its I/O crosses the inter-site link",
                                  wanted),
                wanted, vm, host));
    }
    const std::string elsewhere = room_beside(wanted, vm, host);
    if (!elsewhere.empty()) {
        return settle(at, VmFate::migrates, elsewhere, displaced);
    }
    contested_ = contested_ || !memory_.separation().forbids(host, vm);
    settle(at, VmFate::stops, {},
           rules_or(fmt::format("no host with {} MiB left; {}", vm.memory_mib, gives_way), "", vm,
                    host));
}

/// A VM that does not run, mostly because its host is dead.
void VmPlacement::start(std::size_t at) {
    const Vm& vm = topology_.vms[at];
    const std::string& host = outcome_.vms[at].from;
    const std::string_view storage = storage_of(vm);
    if (!vm.restart_on_failure && !host.empty() && !partitions_.alive(host)) {
        return settle(at, VmFate::stops, {},
                      fmt::format("{} has failed, and \"on_failure\" is \"stop\"", host));
    }
    if (std::string why = why_it_cannot_start(at, storage); !why.empty()) {
        return settle(at, VmFate::stops, {}, std::move(why));
    }
    const std::string_view wanted = wanted_site(vm, storage);
    std::string better = room_in(wanted, vm, storage);
    contested_ = contested_ || (better.empty() && is_full(wanted, vm, storage));
    if (better.empty() && !keeps_to_lun(vm)) {
        better = room_beside(wanted, vm, storage);
        contested_ = contested_ ||
                     (better.empty() && std::any_of(topology_.sites.begin(), topology_.sites.end(),
                                                    [&](const std::string& site) {
                                                        return is_full(site, vm, storage);
                                                    }));
    }
    if (better.empty()) {
        return settle(
            at, VmFate::stops, {},
            rules_or(fmt::format("no host{} with {} MiB left{}",
                                 keeps_to_lun(vm) ? fmt::format(" of {}", wanted) : "",
                                 vm.memory_mib, host.empty() ? ", even when nothing fails" : ""),
                     keeps_to_lun(vm) ? wanted : "", vm, storage));
    }
    settle(at, VmFate::restarts, better,
           is_stranded(at) ? "its LUN moves to the other partition once the VM has stopped"
           : host.empty()  ? "capacity is now available"
                           : fmt::format("{} has failed", host));
}

std::string VmPlacement::why_it_cannot_start(std::size_t at, std::string_view storage) {
    if (storage.empty()) {
        return "its LUN is down";
    }
    if (!partitions_.quorate(storage)) {
        outcome_.needs_go_live = true;
        return "the side with its LUN has no quorum";
    }
    const std::string& host = outcome_.vms[at].from;
    if (!host.empty() && !is_stranded(at) &&
        partitions_.standing(storage, host) == Standing::unproven) {
        outcome_.needs_go_live = true;
        return fmt::format("{} is not confirmed as fenced", host);
    }
    return {};
}

/// The VM of a converged LUN is bound to hosts, not to a site.
bool VmPlacement::keeps_to_lun(const Vm& vm) const {
    return site::keeps_to_lun(topology_.policy) && !reach_.is_local(vm);
}

/// The node that serves the VM's LUNs; "" when one of them is down.
std::string_view VmPlacement::storage_of(const Vm& vm) const {
    std::string_view node;
    for (const std::string& lun : vm.luns) {
        const auto found = lun_at_.find(lun);
        if (found == lun_at_.end()) {
            return {};
        }
        const LunOutcome& placed = outcome_.luns[found->second];
        const auto& nodes = placed.promoted_on.empty() ? placed.stands_on : placed.promoted_on;
        if (nodes.empty()) {
            return {};
        }
        node = node.empty() ? nodes.front() : node;
    }
    return node;
}

/// What a VM on HOST lacks; "" when it can write.
std::string VmPlacement::why_unreached(std::string_view host, const Vm& vm) const {
    const std::string_view storage = storage_of(vm);
    if (storage.empty()) {
        return "its LUN is down";
    }
    for (const std::string& lun : vm.luns) {
        const LunOutcome& placed = outcome_.luns[lun_at_.at(lun)];
        const auto& stands_on = placed.stands_on;
        const bool here = std::find(stands_on.begin(), stands_on.end(), host) != stands_on.end();
        if (here || (!reach_.is_converged(lun) && !stands_on.empty())) {
            return "I/O is suspended until the other side is fenced";
        }
    }
    if (reach_.is_local(vm)) {
        return opens(host, vm) ? "" : "its LUN is not promoted on its host";
    }
    return partitions_.together(host, storage) ? "" : "its LUN is in the other partition";
}

/// Whether each converged LUN of the VM can be written on HOST.
bool VmPlacement::opens(std::string_view host, const Vm& vm) const {
    return std::all_of(vm.luns.begin(), vm.luns.end(), [&](const std::string& lun) {
        const auto& nodes = outcome_.luns[lun_at_.at(lun)].promoted_on;
        return !reach_.is_converged(lun) ||
               std::find(nodes.begin(), nodes.end(), host) != nodes.end();
    });
}

/// Whether the mirror of a converged LUN failed under its VM.
bool VmPlacement::lost_its_device(std::string_view host, const Vm& vm) const {
    return std::any_of(vm.luns.begin(), vm.luns.end(), [&](const std::string& lun) {
        const LunOutcome& placed = outcome_.luns[lun_at_.at(lun)];
        const auto on = [host](const std::vector<std::string>& nodes) {
            return std::find(nodes.begin(), nodes.end(), host) != nodes.end();
        };
        return reach_.is_converged(lun) && !on(placed.promoted_on) && !on(placed.stands_on);
    });
}

/// Home weighs more than the LUN where VMs do not follow their LUN, and where the LUN is on both
/// sides.
std::string_view VmPlacement::wanted_site(const Vm& vm, std::string_view storage) const {
    return topology_.policy.vm_follows_lun && !reach_.is_local(vm) ? site_of_.at(storage)
                                                                   : std::string_view(vm.home);
}

/// Whether VM could run on NODE, given enough memory.
bool VmPlacement::admits(const Node& node, const Vm& vm, std::string_view viewer) const {
    return partitions_.together(viewer, node.name) && opens(node.name, vm) &&
           reach_.permits(node.name, vm) && !memory_.separation().forbids(node.name, vm);
}

/// Whether a running VM leaves HOST for one with fewer of its anti-affinity partners.
bool VmPlacement::avoids(std::string_view host, const Vm& vm) const {
    const Separation& separation = memory_.separation();
    if (topology_.policy.failback != Failback::automatic || separation.clashes(host, vm) == 0) {
        return false;
    }
    const std::string other = room_in(site_of_.at(host), vm, host);
    return !other.empty() && separation.clashes(other, vm) < separation.clashes(host, vm);
}

/// REASON, unless it is the rules that leave VM no host in SITE ("" for any).
std::string VmPlacement::rules_or(std::string reason, std::string_view site, const Vm& vm,
                                  std::string_view viewer) const {
    std::vector<std::string> excluded;
    for (const Node& node : topology_.nodes) {
        if (node.compute && (site.empty() || node.site == site) &&
            partitions_.together(viewer, node.name) && opens(node.name, vm)) {
            if (admits(node, vm, viewer)) {
                return reason;
            }
            excluded.push_back(node.name);
        }
    }
    return excluded.empty() ? std::move(reason) : "placement rules exclude " + join(excluded, ", ");
}

/// Its refuge where it can go there, as the rendered scores have it.
std::string VmPlacement::room_in(std::string_view site, const Vm& vm,
                                 std::string_view viewer) const {
    const auto allowed = [&](const Node& node) { return admits(node, vm, viewer); };
    const Refuge& refuge = refuges_.at(static_cast<std::size_t>(&vm - topology_.vms.data()));
    const Node* named = topology_.node(site == vm.home ? refuge.at_home : refuge.away);
    const std::string roomiest = memory_.roomiest(site, vm, allowed);
    const Separation& separation = memory_.separation();
    return named != nullptr && allowed(*named) && memory_.fits(named->name, vm) &&
                   separation.clashes(named->name, vm) <= separation.clashes(roomiest, vm)
               ? named->name
               : roomiest;
}

/// SITE has hosts that VM could run on, and had no room on them. A site that is dead is not full.
bool VmPlacement::is_full(std::string_view site, const Vm& vm, std::string_view viewer) const {
    return memory_.has_host(site, [&](const Node& node) { return admits(node, vm, viewer); });
}

/// In any other site than SITE.
std::string VmPlacement::room_beside(std::string_view site, const Vm& vm,
                                     std::string_view viewer) const {
    for (const std::string& other : topology_.sites) {
        std::string found = other == site ? std::string{} : room_in(other, vm, viewer);
        if (!found.empty()) {
            return found;
        }
    }
    return {};
}

void VmPlacement::settle(std::size_t at, VmFate fate, const std::string& host, std::string reason) {
    VmOutcome& out = outcome_.vms[at];
    out.fate = fate;
    out.to = host;
    out.reason = std::move(reason);
    if (!host.empty()) {
        memory_.take(host, topology_.vms[at]);
    }
}

std::vector<std::string> vms_down(const Topology& topology, const ClusterState& before,
                                  const std::vector<Movement>& movements,
                                  const std::vector<std::string>& dead) {
    std::unordered_map<std::string_view, const Movement*> moved;
    for (const Movement& movement : movements) {
        moved.insert_or_assign(movement.resource, &movement);
    }
    const auto is_dead = [&](const Instance& instance) { return contains(dead, instance.node); };
    std::vector<std::string> down;
    for (const Vm& vm : topology.vms) {
        const std::string id = vm_id(vm.name);
        const ResourceState* state = before.resource(id);
        if (state == nullptr || state->running.empty()) {
            continue;
        }
        const auto movement = moved.find(id);
        const bool ends = movement == moved.end()
                              ? std::all_of(state->running.begin(), state->running.end(), is_dead)
                              : movement->second->kind == MovementKind::stop;
        if (ends) {
            down.push_back(vm.name);
        }
    }
    return down;
}

std::vector<std::string> vms_waiting(const Topology& topology, const ClusterState& before,
                                     const std::vector<Movement>& movements,
                                     const std::vector<std::string>& dead) {
    const auto promoted = promoted_after(topology, before, movements, dead);
    const auto unserved = [&](const std::string& lun) {
        const auto found = promoted.find(mirror_id(lun));
        return found != promoted.end() && found->second.empty();
    };
    const auto down = vms_down(topology, before, movements, dead);
    std::vector<std::string> waiting;
    for (const Vm& vm : topology.vms) {
        const ResourceState* state = before.resource(vm_id(vm.name));
        if (state != nullptr && !state->running.empty() && !contains(down, vm.name) &&
            std::any_of(vm.luns.begin(), vm.luns.end(), unserved)) {
            waiting.push_back(vm.name);
        }
    }
    return waiting;
}

} // namespace twinsite::site
