#include "lib/site/model/placement.hpp"

#include "lib/site/model/scores.hpp"

#include <twinsite/site/storage.hpp>

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
#include <tuple>

namespace twinsite::site {

namespace {

struct Host {
    const Node* node;
    std::int64_t left_mib;
    std::size_t vms = 0;
};

struct Spread {
    std::vector<std::string> chosen;       ///< by VM, in the order of the topology
    std::set<std::string_view> overfilled; ///< sites
};

/// Of the HOSTS that can run VM: the fewest anti-affinity partners, then the most memory left, then
/// the fewest VMs. Null without one.
Host* best_host(const std::vector<Host*>& hosts, const Reach& reach, const Separation& separation,
                const Vm& vm) {
    const bool has_partners = !separation.partners(vm).empty();
    const auto cost = [&](const Host* host) {
        return std::tuple(has_partners ? separation.clashes(host->node->name, vm) : 0,
                          -host->left_mib, host->vms);
    };
    Host* best = nullptr;
    for (Host* host : hosts) {
        if ((best == nullptr || cost(host) < cost(best)) && reach.reaches(host->node->name, vm)) {
            best = host;
        }
    }
    return best;
}

/// Each VM of ORDER to the best host of its home.
Spread spread_greedily(const Topology& topology, const std::vector<std::size_t>& order) {
    Separation separation(topology);
    std::vector<Host> hosts;
    for (const Node& node : topology.nodes) {
        if (node.compute) {
            hosts.push_back({&node, node.usable_mib()});
        }
    }
    const auto place = [&](Host& host, const Vm& vm) {
        separation.assign(host.node->name, vm);
        host.left_mib -= vm.memory_mib;
        ++host.vms;
    };
    for (const Vm& vm : topology.vms) { // what is fixed counts first
        if (vm.host.empty()) {
            continue;
        }
        for (Host& host : hosts) {
            if (host.node->name == vm.host) {
                place(host, vm);
            }
        }
    }
    std::map<std::string_view, std::vector<Host*>> hosts_of_site;
    for (Host& host : hosts) {
        hosts_of_site[host.node->site].push_back(&host);
    }
    const Reach reach(topology);
    Spread spread;
    spread.chosen.resize(topology.vms.size());
    for (const std::size_t at : order) {
        const Vm& vm = topology.vms[at];
        if (!vm.host.empty()) {
            spread.chosen[at] = vm.host;
            continue;
        }
        if (Host* best = best_host(hosts_of_site[vm.home], reach, separation, vm)) {
            place(*best, vm);
            spread.chosen[at] = best->node->name;
        }
    }
    for (const Host& host : hosts) {
        if (host.left_mib < 0 && host.node->memory_mib > 0) {
            spread.overfilled.insert(host.node->site);
        }
    }
    return spread;
}

/// An early choice can leave a later VM no host without a partner. A search then places the VMs
/// that have partners, and the others are spread around them.
Spread spread_in(const Topology& topology, const std::vector<std::size_t>& order) {
    Spread spread = spread_greedily(topology, order);
    if (topology.anti_affinity.empty()) {
        return spread;
    }
    const auto hosts = separated_hosts(topology, spread.chosen);
    if (hosts == spread.chosen) {
        return spread;
    }
    const Separation separation(topology);
    Topology fixed = topology;
    for (std::size_t i = 0; i < hosts.size(); ++i) {
        if (!separation.partners(topology.vms[i]).empty()) {
            fixed.vms[i].host = hosts[i];
        }
    }
    return spread_greedily(fixed, order);
}

/// Puts VMs whose hosts are gone on the hosts that are left, beside those that run there.
class Evacuation {
public:
    /// MEMORY: of all hosts, before any is gone.
    Evacuation(const Reach& reach, HostMemory memory, const HostMemory::Allowed& gone)
        : reach_(reach)
        , left_([gone](const Node& node) { return !gone(node); })
        , memory_(std::move(memory)) {}

    /// "" where Pacemaker has no choice: it takes the only host, or none.
    std::string place(const Topology& topology, const Vm& vm, std::string_view site) {
        const auto possible = [&](const Node& node) {
            return left_(node) && reach_.reaches(node.name, vm);
        };
        const auto choices =
            std::count_if(topology.nodes.begin(), topology.nodes.end(), [&](const Node& node) {
                return node.compute && node.site == site && possible(node);
            });
        std::string host = memory_.roomiest(site, vm, possible);
        if (host.empty() && memory_.separation().has_strict_partner(vm)) {
            Vm without_rules = vm; // it may evict a partner, and that choice must be stable too
            without_rules.name.clear();
            host = memory_.roomiest(site, without_rules, possible);
        }
        memory_.take(host, vm);
        return choices > 1 ? host : std::string{};
    }

private:
    const Reach& reach_;
    HostMemory::Allowed left_;
    HostMemory memory_;
};

} // namespace

Reach::Reach(const Topology& topology)
    : topology_(&topology) {
    for (const AntiAffinity& rule : topology.anti_affinity) {
        if (rule.by_site && rule.strict && rule.vms.size() > 1) {
            confined_.insert(rule.vms.begin(), rule.vms.end());
        }
    }
    for (const Lun& lun : topology.luns) {
        if (!capabilities_of(lun).fails_over) {
            converged_.emplace(lun.name, &lun);
        }
    }
}

bool Reach::is_local(const Vm& vm) const {
    return std::any_of(vm.luns.begin(), vm.luns.end(),
                       [this](const std::string& lun) { return is_converged(lun); });
}

bool Reach::permits(std::string_view node, const Vm& vm) const {
    if (!is_restricted(vm)) {
        return true;
    }
    const Node* host = topology_->node(node);
    return host != nullptr && (host->site == vm.home || !confined_.contains(vm.name)) &&
           (vm.allowed_hosts.empty() || std::ranges::count(vm.allowed_hosts, node) > 0);
}

bool Reach::reaches(std::string_view node, const Vm& vm) const {
    if (!permits(node, vm)) {
        return false;
    }
    if (converged_.empty()) { // asked for every pair of VM and host
        return true;
    }
    return std::all_of(vm.luns.begin(), vm.luns.end(), [&](const std::string& lun) {
        const auto found = converged_.find(lun);
        return found == converged_.end() || found->second->has_replica_on(node);
    });
}

HostMemory::HostMemory(const Topology& topology, const Allowed& holds)
    : separation_(topology) {
    for (const Node& node : topology.nodes) {
        if (node.compute && holds(node)) {
            index_.emplace(node.name, hosts_.size());
            hosts_.push_back({&node, node.usable_mib(), 0});
        }
    }
}

bool HostMemory::fits(std::string_view host, const Vm& vm) const {
    const auto found = index_.find(host);
    return found != index_.end() && fits(hosts_[found->second], vm) &&
           !separation_.forbids(host, vm);
}

void HostMemory::take(std::string_view host, const Vm& vm) {
    if (const auto found = index_.find(host); found != index_.end()) {
        hosts_[found->second].left_mib -= vm.memory_mib;
        ++hosts_[found->second].vms;
        separation_.assign(host, vm);
    }
}

std::string HostMemory::roomiest(std::string_view site, const Vm& vm,
                                 const Allowed& allowed) const {
    const bool has_partners = !separation_.partners(vm).empty();
    const auto cost = [&](const Entry& entry) {
        return std::tuple(has_partners ? separation_.clashes(entry.node->name, vm) : 0,
                          -entry.left_mib, entry.vms);
    };
    const Entry* best = nullptr;
    for (const Entry& entry : hosts_) {
        if ((best == nullptr || cost(entry) < cost(*best)) && entry.node->site == site &&
            fits(entry, vm) && allowed(*entry.node) && !separation_.forbids(entry.node->name, vm)) {
            best = &entry;
        }
    }
    return best == nullptr ? std::string{} : best->node->name;
}

bool HostMemory::has_host(std::string_view site, const Allowed& allowed) const {
    return std::any_of(hosts_.begin(), hosts_.end(), [&](const Entry& entry) {
        return entry.node->site == site && allowed(*entry.node);
    });
}

std::vector<std::vector<std::size_t>> by_priority(const Topology& topology) {
    std::map<std::int64_t, std::vector<std::size_t>, std::greater<>> sorted;
    for (std::size_t i = 0; i < topology.vms.size(); ++i) {
        sorted[topology.vms[i].priority].push_back(i);
    }
    std::vector<std::vector<std::size_t>> groups;
    groups.reserve(sorted.size());
    for (auto& [priority, vms] : sorted) {
        groups.push_back(std::move(vms));
    }
    return groups;
}

std::vector<std::string> preferred_hosts(const Topology& topology) {
    std::vector<std::size_t> order(topology.vms.size());
    std::iota(order.begin(), order.end(), std::size_t{0});
    Spread spread = spread_in(topology, order);
    if (spread.overfilled.empty()) {
        return std::move(spread.chosen);
    }
    const Separation separation(topology);
    std::ranges::stable_sort(order, std::greater<>(), [&](std::size_t at) {
        const Vm& vm = topology.vms[at];
        return std::tuple(!vm.allowed_hosts.empty(), !separation.partners(vm).empty(),
                          vm.memory_mib);
    });
    Spread largest_first = spread_in(topology, order);
    for (const std::size_t at : order) {
        const std::string& site = topology.vms[at].home;
        if (spread.overfilled.contains(site) && !largest_first.overfilled.contains(site)) {
            spread.chosen[at] = std::move(largest_first.chosen[at]);
        }
    }
    return std::move(spread.chosen);
}

namespace {

/// A host for a VM whose preferred one is full.
std::string other_host(const Topology& topology, const Reach& reach, const HostMemory& memory,
                       const Vm& vm) {
    const auto reaches = [&](const Node& node) { return reach.reaches(node.name, vm); };
    const bool may_leave = !keeps_to_lun(topology.policy) || reach.is_local(vm);
    std::string host = memory.roomiest(vm.home, vm, reaches);
    for (const std::string& site : topology.sites) {
        if (host.empty() && site != vm.home && may_leave) {
            host = memory.roomiest(site, vm, reaches);
        }
    }
    return host;
}

} // namespace

std::vector<std::string> normal_hosts(const Topology& topology) {
    std::vector<std::string> hosts = preferred_hosts(topology);
    const Reach reach(topology);
    HostMemory memory(topology, [](const Node&) { return true; });
    for (const auto& group : by_priority(topology)) {
        std::vector<std::size_t> displaced;
        for (const std::size_t at : group) {
            const Vm& vm = topology.vms[at];
            if (memory.fits(hosts[at], vm) && reach.reaches(hosts[at], vm)) {
                memory.take(hosts[at], vm);
            } else {
                displaced.push_back(at);
            }
        }
        for (const std::size_t at : displaced) {
            hosts[at] = other_host(topology, reach, memory, topology.vms[at]);
            memory.take(hosts[at], topology.vms[at]);
        }
    }
    return hosts;
}

std::vector<Refuge> refuges(const Topology& topology) {
    const std::vector<std::string> hosts = preferred_hosts(topology);
    const Reach reach(topology);
    HostMemory memory(topology, [](const Node&) { return true; });
    for (std::size_t i = 0; i < hosts.size(); ++i) {
        memory.take(hosts[i], topology.vms[i]);
    }
    std::vector<Refuge> all(topology.vms.size());
    for (const Node& lost : topology.nodes) {
        Evacuation evacuation(reach, memory,
                              [&](const Node& node) { return node.name == lost.name; });
        for (std::size_t i = 0; i < all.size(); ++i) {
            if (hosts[i] == lost.name) {
                all[i].at_home = evacuation.place(topology, topology.vms[i], lost.site);
            }
        }
    }
    for (const std::string& lost : topology.sites) {
        Evacuation evacuation(reach, memory, [&](const Node& node) { return node.site == lost; });
        for (std::size_t i = 0; i < all.size(); ++i) {
            for (const std::string& site : topology.sites) {
                if (topology.vms[i].home == lost && site != lost) {
                    all[i].away = evacuation.place(topology, topology.vms[i], site);
                }
            }
        }
    }
    return all;
}

} // namespace twinsite::site
