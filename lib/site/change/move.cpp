#include "lib/site/model/placement.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/capacity.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/move.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace twinsite::site {

namespace {

template <typename Items>
auto* find_named(const Items& items, const std::string& name) {
    const auto found = std::find_if(items.begin(), items.end(),
                                    [&](const auto& item) { return item.name == name; });
    return found == items.end() ? nullptr : &*found;
}

template <typename Items>
std::vector<std::string> names_of(const Items& items) {
    std::vector<std::string> names;
    names.reserve(items.size());
    for (const auto& item : items) {
        names.push_back(item.name);
    }
    return names;
}

Status check_site(const Topology& topology, const std::string& site) {
    if (std::find(topology.sites.begin(), topology.sites.end(), site) != topology.sites.end()) {
        return {};
    }
    return fail(ErrorKind::invalid_config, no_such("site", site, topology.sites));
}

/// LUNS with their VMs, the other LUNs of those, and the other VMs of their groups.
HomeChange closure(const Topology& topology, std::set<std::string> luns, const std::string& to) {
    std::set<std::string> groups;
    std::set<std::string> vms;
    for (bool grown = true; std::exchange(grown, false);) {
        for (const Vm& vm : topology.vms) {
            const bool belongs =
                (!vm.group.empty() && groups.contains(vm.group)) ||
                std::ranges::any_of(vm.luns, [&](auto& each) { return luns.contains(each); });
            if (belongs && vms.insert(vm.name).second) {
                luns.insert(vm.luns.begin(), vm.luns.end());
                groups.insert(vm.group);
                grown = true;
            }
        }
    }
    return {{luns.begin(), luns.end()}, {vms.begin(), vms.end()}, to};
}

using Move = Balance::Move;

/// MiB per second that count as much, for writes and for traffic.
constexpr double much = 100;
/// Proving a move safe takes longer than finding it.
constexpr std::size_t most_proofs = 50;

double cpus_used(const Load& load, const Vm& vm) {
    const auto found = load.vms.find(vm.name);
    return found == load.vms.end() ? 0 : found->second.cpus.mean();
}

/// CPUs or memory of all hosts.
struct Resource {
    std::map<std::string, double> offered{};
    std::map<std::string, double> used{};
    double mean_offer = 0;

    [[nodiscard]] double load(const std::string& host, double more = 0) const {
        return offered.at(host) > 0 ? (used.at(host) + more) / offered.at(host) : 0;
    }
    [[nodiscard]] std::optional<double> known_load(const std::string& host) const {
        return offered.at(host) > 0 ? std::optional(load(host)) : std::nullopt;
    }
    [[nodiscard]] double cost(const std::string& host, double more = 0) const {
        const double share = load(host, more);
        return mean_offer > 0 ? share * share * offered.at(host) / mean_offer : 0;
    }
    [[nodiscard]] double change(const std::string& from, const std::string& to,
                                double amount) const {
        return cost(from, -amount) - cost(from) + cost(to, amount) - cost(to);
    }
};

Resource resource_of(const Topology& topology, const auto& offer_of, const auto& use_of) {
    Resource resource;
    const auto hosts = std::ranges::count(topology.nodes, true, &Node::compute);
    // One that states nothing would look empty, and draw all VMs.
    const bool known = std::ranges::all_of(
        topology.nodes, [&](const Node& node) { return !node.compute || offer_of(node) > 0; });
    for (const Node& node : topology.nodes) {
        if (node.compute) {
            resource.offered[node.name] = known ? static_cast<double>(offer_of(node)) : 0;
            resource.used[node.name] = 0;
            resource.mean_offer += resource.offered[node.name] / static_cast<double>(hosts);
        }
    }
    const auto host_of = normal_hosts(topology);
    for (std::size_t i = 0; i < host_of.size(); ++i) {
        resource.used[host_of[i]] += static_cast<double>(use_of(topology.vms[i]));
    }
    return resource;
}

Resource cpus_in(const Topology& topology, const Load& load) {
    return resource_of(topology, std::mem_fn(&Node::cpus),
                       [&](const Vm& vm) { return cpus_used(load, vm); });
}

Resource memory_in(const Topology& topology) {
    return resource_of(topology, std::mem_fn(&Node::usable_mib), std::mem_fn(&Vm::memory_mib));
}

double cost_of_sites(const Topology& topology, const Load& load) {
    std::map<std::string, double> written;
    double all_written = 0;
    for (const Lun& lun : topology.luns) {
        const double rate = load.written.contains(lun.name) ? load.written.at(lun.name) : 0;
        written[lun.home] += rate;
        all_written += rate;
    }
    double cost = 0;
    for (const auto& [site, rate] : written) {
        const double share = rate / std::max(all_written, much);
        cost += share * share;
    }
    std::map<std::string_view, std::string_view> home;
    for (const Vm& vm : topology.vms) {
        home[vm.name] = vm.home;
    }
    for (const auto& [pair, rate] : load.traffic) {
        cost += home[pair.first] == home[pair.second] ? 0 : rate / much;
    }
    return cost;
}

/// VMs without a "host" are spread anew when one moves. Those that this would push get one.
Topology after(const Topology& before, const Move& move) {
    Topology next = move.luns.empty() ? before : with_homes(before, {move.luns, move.vms, move.to});
    if (move.luns.empty()) {
        std::ranges::find(next.vms, move.vms.front(), &Vm::name)->host = move.to;
    }
    const auto were = normal_hosts(before);
    for (bool pinned = true; std::exchange(pinned, false);) {
        const auto are = preferred_hosts(next);
        for (std::size_t i = 0; i < are.size(); ++i) {
            Vm& vm = next.vms[i];
            if (are[i] != were[i] && !were[i].empty() && vm.host.empty() &&
                before.node(were[i])->site == vm.home) {
                vm.host = were[i];
                pinned = true;
            }
        }
    }
    return next;
}

/// The best first. The imbalance after a change of host is an estimate.
std::vector<Move> candidates(const Topology& topology, const Load& load, double now) {
    std::vector<Move> moves;
    const Resource cpus = cpus_in(topology, load);
    const Resource memory = memory_in(topology);
    const auto hosts = normal_hosts(topology);
    const Reach reach(topology);
    for (std::size_t i = 0; i < hosts.size(); ++i) {
        const Vm& vm = topology.vms[i];
        const auto size = static_cast<double>(vm.memory_mib);
        for (const Node& node : topology.nodes) {
            if (node.compute && node.site == vm.home && !hosts[i].empty() &&
                node.name != hosts[i] && reach.reaches(node.name, vm) &&
                memory.load(node.name, size) <= 1) {
                moves.push_back({{},
                                 {vm.name},
                                 node.name,
                                 now + cpus.change(hosts[i], node.name, cpus_used(load, vm)) +
                                     memory.change(hosts[i], node.name, size)});
            }
        }
    }
    for (const Lun& lun : topology.luns) {
        const auto& sites = topology.sites;
        const auto change =
            move_lun(topology, lun.name, lun.home == sites.front() ? sites.back() : sites.front());
        if (change && change->luns.front() == lun.name) {
            Move move{change->luns, change->vms, change->to};
            move.imbalance = imbalance(after(topology, move), load);
            moves.push_back(std::move(move));
        }
    }
    std::erase_if(moves, [&](const Move& move) { return move.imbalance > now - least_gain; });
    std::ranges::stable_sort(moves, {}, &Move::imbalance);
    moves.resize(std::min(moves.size(), most_proofs));
    return moves;
}

/// What may get no worse.
class Safety {
public:
    explicit Safety(const Topology& topology)
        : losses_(capacity(topology).losses) {
        for (const Finding& finding : check(topology)) {
            findings_.emplace(finding.code, finding.where);
        }
    }

    [[nodiscard]] bool is_as_good_as(const Safety& before) const {
        return std::ranges::includes(before.findings_, findings_) &&
               std::ranges::equal(losses_, before.losses_,
                                  [](const LossReport& now, const LossReport& then) {
                                      return now.verdict <= then.verdict &&
                                             (now.verdict != LossVerdict::does_not_fit ||
                                              now.displaced_mib - now.free_mib <=
                                                  then.displaced_mib - then.free_mib);
                                  });
    }

private:
    std::vector<LossReport> losses_;
    std::set<std::pair<std::string, std::string>> findings_;
};

/// On a host that becomes too full, a VM that arrives may push another one out.
bool pushes_others(const Topology& before, const Topology& next, const Move& move) {
    const auto were = normal_hosts(before);
    const auto are = normal_hosts(next);
    for (std::size_t i = 0; i < were.size(); ++i) {
        if (were[i] != are[i] && std::ranges::count(move.vms, next.vms[i].name) == 0) {
            return true;
        }
    }
    return false;
}

bool improve(Balance& plan, const Load& load) {
    const double now = imbalance(plan.after, load);
    const Safety safety(plan.after);
    for (Move& move : candidates(plan.after, load, now)) {
        Topology next = after(plan.after, move);
        move.imbalance = imbalance(next, load);
        if (move.imbalance <= now - least_gain && !pushes_others(plan.after, next, move) &&
            Safety(next).is_as_good_as(safety)) {
            plan.moves.push_back(std::move(move));
            plan.after = std::move(next);
            return true;
        }
    }
    return false;
}

} // namespace

Result<HomeChange> move_vm(const Topology& topology, const std::string& vm, const std::string& to,
                           bool with_lun) {
    TRY(check_site(topology, to));
    const Vm* found = find_named(topology.vms, vm);
    if (found == nullptr) {
        return fail(ErrorKind::invalid_config, no_such("VM", vm, names_of(topology.vms)));
    }
    if (with_lun && !found->luns.empty()) {
        return closure(topology, {found->luns.begin(), found->luns.end()}, to);
    }
    for (const std::string& name : found->luns) {
        const Lun* lun = find_named(topology.luns, name);
        if (lun != nullptr && lun->home != to) {
            return fail(ErrorKind::conflict,
                        fmt::format("{} is stored on {}, whose home site is {}: moving only the VM "
                                    "would put its data at risk in a network partition. Add "
                                    "--with-lun to move the LUN and all its VMs.",
                                    vm, name, lun->home));
        }
    }
    return HomeChange{{}, {vm}, to};
}

Result<HomeChange> move_lun(const Topology& topology, const std::string& lun,
                            const std::string& to) {
    TRY(check_site(topology, to));
    if (find_named(topology.luns, lun) == nullptr) {
        return fail(ErrorKind::invalid_config, no_such("LUN", lun, names_of(topology.luns)));
    }
    return closure(topology, {lun}, to);
}

Topology with_homes(Topology topology, const HomeChange& change) {
    const auto named = [](const std::vector<std::string>& names, const std::string& name) {
        return std::find(names.begin(), names.end(), name) != names.end();
    };
    for (Lun& lun : topology.luns) {
        if (named(change.luns, lun.name)) {
            lun.home = change.to;
        }
    }
    for (Vm& vm : topology.vms) {
        if (named(change.vms, vm.name) && vm.home != change.to) {
            vm.home = change.to;
            vm.host.clear(); // one of the old site
        }
    }
    return topology;
}

std::vector<std::string> estimate_unseen(const Topology& topology, Load& load) {
    const auto cpus_of = [](const Vm& vm) { return std::max(1.0, static_cast<double>(vm.cpus)); };
    double used = 0;
    double given = 0;
    for (const Vm& vm : topology.vms) {
        used += cpus_used(load, vm);
        given += load.vms.contains(vm.name) ? cpus_of(vm) : 0;
    }
    std::vector<std::string> unseen;
    for (const Vm& vm : topology.vms) {
        if (!load.vms.contains(vm.name)) {
            load.vms[vm.name].cpus = {.seconds = 1,
                                      .total = cpus_of(vm) * (given > 0 ? used / given : 1)};
            unseen.push_back(vm.name);
        }
    }
    return unseen;
}

std::vector<HostLoad> host_loads(const Topology& topology, const Load& load) {
    const Resource cpus = cpus_in(topology, load);
    const Resource memory = memory_in(topology);
    std::vector<HostLoad> all;
    all.reserve(cpus.offered.size());
    for (const auto& [host, offer] : cpus.offered) {
        all.push_back({host, cpus.known_load(host), memory.known_load(host)});
    }
    return all;
}

double imbalance(const Topology& topology, const Load& load) {
    double sum = cost_of_sites(topology, load);
    for (const Resource& resource : {cpus_in(topology, load), memory_in(topology)}) {
        for (const auto& [host, offer] : resource.offered) {
            sum += resource.cost(host);
        }
    }
    return sum;
}

Balance balance(const Topology& topology, const Load& load, std::size_t most) {
    Balance plan{{}, topology};
    while (plan.moves.size() < most && improve(plan, load)) {
    }
    return plan;
}

} // namespace twinsite::site
