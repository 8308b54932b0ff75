#include "lib/site/change/load_model.hpp"

#include <algorithm>
#include <numeric>
#include <unordered_map>

namespace twinsite::site {

namespace {

/// MiB per second that count as a full load, for writes and for traffic.
constexpr double heavy_rate = 100;
/// The gain of levelling two hosts that are ten percentage points apart.
constexpr double tolerated_difference = 0.005;

template <typename Items>
std::unordered_map<std::string_view, std::size_t> indices_by_name(const Items& items) {
    std::unordered_map<std::string_view, std::size_t> indices;
    for (std::size_t i = 0; i < items.size(); ++i) {
        indices.emplace(items[i].name, i);
    }
    return indices;
}

} // namespace

bool BalanceGain::useful() const {
    // A gain far below the curvature only reverses the difference. The best scale would gain
    // slope * slope / (4 * curvature).
    return value() >= least_gain ||
           (value() > curvature / 2 && slope * slope >= 4 * curvature * tolerated_difference);
}

LoadModel::LoadModel(const Topology& topology, const Load& load)
    : topology_(&topology)
    , reach_(topology)
    , hosts_(topology.nodes.size())
    , sites_(topology.sites.size() + 1) // the last one stands for an undefined site
    , vms_(topology.vms.size()) {
    add_hosts();
    add_vms(load);
    double total = 0;
    for (const Lun& lun : topology.luns) {
        const auto rate = load.written.find(lun.name);
        luns_.push_back({site_index(lun.home), rate == load.written.end() ? 0 : rate->second});
        sites_[luns_.back().site].written += luns_.back().written;
        total += luns_.back().written;
    }
    total = std::max(total, heavy_rate);
    write_weight_ = 1 / (total * total);
}

std::size_t LoadModel::site_index(const std::string& name) const {
    const auto& sites = topology_->sites;
    return static_cast<std::size_t>(std::ranges::find(sites, name) - sites.begin());
}

void LoadModel::add_hosts() {
    std::vector<std::size_t> compute;
    for (std::size_t i = 0; i < hosts_.size(); ++i) {
        const Node& node = topology_->nodes[i];
        hosts_[i].site = site_index(node.site);
        hosts_[i].offered = {static_cast<double>(node.cpus),
                             static_cast<double>(node.usable_mib())};
        if (node.compute) {
            compute.push_back(i);
            sites_[hosts_[i].site].hosts.push_back(i);
        }
    }
    for (const std::size_t kind : {0U, 1U}) {
        // A host that states nothing would look empty and attract all VMs.
        if (std::ranges::any_of(compute, [&](auto i) { return hosts_[i].offered[kind] <= 0; })) {
            continue;
        }
        double total = 0;
        for (const std::size_t i : compute) {
            total += hosts_[i].offered[kind];
            sites_[hosts_[i].site].offered[kind] += hosts_[i].offered[kind];
        }
        for (const std::size_t i : compute) {
            Host& host = hosts_[i];
            Site& site = sites_[host.site];
            host.weight[kind] = static_cast<double>(compute.size()) / (total * host.offered[kind]);
            site.weight[kind] =
                static_cast<double>(topology_->sites.size()) / (total * site.offered[kind]);
        }
    }
}

void LoadModel::add_vms(const Load& load) {
    const auto nodes = indices_by_name(topology_->nodes);
    const auto placed = normal_hosts(*topology_);
    for (std::size_t i = 0; i < vms_.size(); ++i) {
        const Vm& vm = topology_->vms[i];
        const auto used = load.vms.find(vm.name);
        const auto host = nodes.find(placed[i]);
        vms_[i] = {.needs = {used == load.vms.end() ? 0 : used->second.cpus.mean(),
                             static_cast<double>(vm.memory_mib)},
                   .host = host == nodes.end() ? nowhere : host->second,
                   .site = site_index(vm.home)};
        count(vms_[i], 1);
    }
    const auto names = indices_by_name(topology_->vms);
    for (const AntiAffinity& rule : topology_->anti_affinity) {
        for (const std::string& vm : rule.vms) {
            for (const std::string& other : rule.vms) {
                if (vm != other) {
                    vms_[names.at(vm)].apart.emplace_back(names.at(other), rule.by_site);
                }
            }
        }
    }
    for (const auto& [pair, rate] : load.traffic) {
        const auto a = names.find(pair.first);
        const auto b = names.find(pair.second);
        if (a != names.end() && b != names.end() && a != b) {
            vms_[a->second].traffic.emplace_back(b->second, rate / heavy_rate);
            vms_[b->second].traffic.emplace_back(a->second, rate / heavy_rate);
            crossing_ += vms_[a->second].site == vms_[b->second].site ? 0 : rate / heavy_rate;
        }
    }
}

void LoadModel::count(const Guest& vm, double sign) {
    for (std::size_t kind = 0; kind < vm.needs.size() && vm.host != nowhere; ++kind) {
        hosts_[vm.host].used[kind] += sign * vm.needs[kind];
        sites_[vm.site].used[kind] += sign * vm.needs[kind];
    }
    for (const auto& [peer, cost] : vm.traffic) {
        crossing_ += vms_[peer].site == vm.site ? 0 : sign * cost;
    }
}

double LoadModel::imbalance() const {
    double sum = crossing_;
    for (const Site& site : sites_) {
        sum += write_weight_ * site.written * site.written;
    }
    for (const Host& host : hosts_) {
        for (const std::size_t kind : {0U, 1U}) {
            sum += host.weight[kind] * host.used[kind] * host.used[kind];
        }
    }
    return sum;
}

std::vector<HostLoad> LoadModel::host_loads() const {
    std::vector<HostLoad> loads;
    for (std::size_t i = 0; i < hosts_.size(); ++i) {
        const auto share = [&host = hosts_[i]](std::size_t kind) {
            return host.weight[kind] > 0 ? std::optional(host.used[kind] / host.offered[kind])
                                         : std::nullopt;
        };
        if (topology_->nodes[i].compute) {
            loads.push_back({topology_->nodes[i].name, share(0), share(1)});
        }
    }
    std::ranges::sort(loads, {}, &HostLoad::node);
    return loads;
}

bool LoadModel::accepts(std::size_t host, std::size_t vm) const {
    const Node& node = topology_->nodes[host];
    const auto meets = [&](const std::pair<std::size_t, bool>& rule) {
        const Guest& other = vms_[rule.first];
        return rule.second ? other.site == hosts_[host].site : other.host == host;
    };
    return (node.memory_mib == 0 ||
            hosts_[host].used[1] + vms_[vm].needs[1] <= hosts_[host].offered[1]) &&
           reach_.reaches(node.name, topology_->vms[vm]) &&
           std::ranges::none_of(vms_[vm].apart, meets);
}

BalanceGain LoadModel::host_gain(std::size_t vm, std::size_t to) const {
    const Guest& guest = vms_[vm];
    const Host& source = hosts_[guest.host];
    const Host& target = hosts_[to];
    BalanceGain gain;
    for (std::size_t kind = 0; kind < 2; ++kind) {
        gain.add(source.weight[kind], source.used[kind], -guest.needs[kind]);
        gain.add(target.weight[kind], target.used[kind], guest.needs[kind]);
    }
    return gain;
}

BalanceGain LoadModel::site_gain(const StorageGroup& group, std::size_t to) const {
    BalanceGain gain;
    std::vector<Site> change(sites_.size());
    for (const std::size_t lun : group.luns) {
        change[luns_[lun].site].written -= luns_[lun].written;
        change[to].written += luns_[lun].written;
    }
    for (const std::size_t index : group.vms) {
        const Guest& vm = vms_[index];
        for (const std::size_t kind : {0U, 1U}) {
            change[vm.site].used[kind] -= vm.needs[kind];
            change[to].used[kind] += vm.needs[kind];
        }
        for (const auto& [peer, cost] : vm.traffic) {
            if (vm.site != to && !std::ranges::binary_search(group.vms, peer)) {
                gain.slope += vms_[peer].site == to ? cost : -cost;
            }
        }
    }
    for (std::size_t i = 0; i < sites_.size(); ++i) {
        gain.add(write_weight_, sites_[i].written, change[i].written);
        for (const std::size_t kind : {0U, 1U}) {
            gain.add(sites_[i].weight[kind], sites_[i].used[kind], change[i].used[kind]);
        }
    }
    return gain;
}

void LoadModel::move_vm(std::size_t vm, std::size_t host) {
    count(vms_[vm], -1);
    vms_[vm].host = host;
    vms_[vm].site = hosts_[host].site;
    count(vms_[vm], 1);
}

void LoadModel::move_lun(std::size_t lun, std::size_t site) {
    sites_[luns_[lun].site].written -= luns_[lun].written;
    luns_[lun].site = site;
    sites_[site].written += luns_[lun].written;
}

std::vector<StorageGroup> storage_groups(const Topology& topology) {
    // Union-find over the LUNs, followed by the VMs.
    const std::size_t luns = topology.luns.size();
    std::vector<std::size_t> parent(luns + topology.vms.size());
    std::iota(parent.begin(), parent.end(), std::size_t{0});
    const auto root = [&](std::size_t at) {
        while (parent[at] != at) {
            parent[at] = parent[parent[at]];
            at = parent[at];
        }
        return at;
    };
    const auto unite = [&](std::size_t a, std::size_t b) { parent[root(a)] = root(b); };
    const auto lun_index = indices_by_name(topology.luns);
    std::unordered_map<std::string_view, std::size_t> first_of_group;
    for (std::size_t i = luns; i < parent.size(); ++i) {
        const Vm& vm = topology.vms[i - luns];
        for (const std::string& name : vm.luns) {
            if (const auto lun = lun_index.find(name); lun != lun_index.end()) {
                unite(i, lun->second);
            }
        }
        if (!vm.group.empty()) {
            unite(i, first_of_group.emplace(vm.group, i).first->second);
        }
    }
    std::vector<StorageGroup> groups(parent.size());
    for (std::size_t i = 0; i < parent.size(); ++i) {
        StorageGroup& group = groups[root(i)];
        (i < luns ? group.luns : group.vms).push_back(i < luns ? i : i - luns);
    }
    std::erase_if(groups, [](const StorageGroup& group) { return group.luns.empty(); });
    return groups;
}

} // namespace twinsite::site
