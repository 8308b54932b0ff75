#include "lib/deploy/subnet.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/chap_secret.hpp>
#include <twinsite/deploy/first_topology.hpp>
#include <twinsite/deploy/node_files.hpp>
#include <twinsite/deploy/recommended.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::deploy {

namespace {

/// It holds the grant record.
constexpr std::int64_t reserved_volume_mib = 16;
/// Less than this is the remainder of a volume group that the operating system fills.
constexpr std::int64_t smallest_pool_mib = 64;
constexpr std::int64_t first_mirror_port = 7789;
constexpr std::int64_t xen_overhead_mib = 128;

template <typename... Arguments>
auto unsuitable(fmt::format_string<Arguments...> format, Arguments&&... arguments) {
    return fail(ErrorKind::conflict, fmt::format(format, std::forward<Arguments>(arguments)...));
}

Status check_new_host(const site::Topology& topology, const site::Node& node,
                      const NodeReport& report) {
    const Inventory& host = report.inventory;
    if (report.name != node.name) {
        return unsuitable(
            "its host name is \"{}\": use that name, or run \"hostnamectl hostname {}\" there",
            printable(report.name), node.name);
    }
    if (host.cpus == 0) {
        return unsuitable("its twinsite is too old for init: upgrade the package");
    }
    if (!report.cluster.empty()) {
        return unsuitable("it already belongs to the cluster \"{}\": copy that cluster's topology, "
                          "or use \"twinsite import\"",
                          report.cluster);
    }
    TRY(check_membership(topology, report));
    for (const std::string* error : {&host.interface_error, &host.pool_error, &report.xen.error}) {
        if (!error->empty()) {
            return unsuitable("{}", *error);
        }
    }
    for (const HostAddress& address : addresses_of(host)) {
        for (const site::Lun& lun : topology.luns) {
            if (same_ip(address.ip, lun.address.ip)) {
                return unsuitable("{} is in use on {}: choose an unused --lun-ip", address.ip,
                                  address.interface);
            }
        }
    }
    return {};
}

/// With CHOOSE_POOL, the node gets its pool with the most free space.
Status assign_roles(site::Node& node, const NodeReport& report, bool choose_pool) {
    const auto& pools = report.inventory.pools;
    const auto largest = std::ranges::max_element(pools, {}, &StoragePool::free_mib);
    if (choose_pool && largest != pools.end() && largest->free_mib >= smallest_pool_mib) {
        node.pool = largest->name;
    }
    node.storage = !node.pool.empty();
    if (node.storage && std::ranges::count(pools, node.pool, &StoragePool::name) == 0) {
        std::vector<std::string> known;
        std::ranges::transform(pools, std::back_inserter(known), &StoragePool::name);
        return unsuitable("{}", no_such("volume group or thin pool", node.pool, known));
    }
    node.compute = report.versions.contains("libvirt") &&
                   (report.xen.dom0 || report.versions.contains("QEMU"));
    if (!node.compute && !node.storage) {
        return unsuitable("it can neither run VMs nor store them: install libvirt-daemon-system "
                          "and qemu-system-x86, or create a volume group");
    }
    if (node.compute) {
        node.memory_mib = report.memory_mib;
        node.reserve_mib =
            std::clamp<std::int64_t>(2048, node.memory_mib / 16, node.memory_mib / 4);
        if (report.xen.dom0_mib > 0) { // Xen itself needs memory, too
            node.reserve_mib = report.xen.dom0_mib + node.memory_mib / 32 + xen_overhead_mib;
        }
        node.cpus = report.inventory.cpus;
    }
    return {};
}

/// The address that NODE's name resolves to. Debian resolves a host's own name to 127.0.1.1, so
/// the second choice is the address in the network that another host's name resolves to.
Result<std::string> address_by_name(const site::Node& node, const Inventory& host,
                                    const ResolvedNames& resolved) {
    const auto addresses = addresses_of(host);
    for (const std::string& ip : resolved.at(node.name)) {
        if (std::ranges::any_of(addresses,
                                [&](const auto& each) { return same_ip(each.ip, ip); })) {
            return ip;
        }
    }
    for (const auto& [other, ips] : resolved) {
        for (const std::string& ip : ips) {
            if (const auto address = address_next_to(host, ip)) {
                return address->ip;
            }
        }
    }
    return unsuitable("its name does not resolve to any of its addresses: correct /etc/hosts, or "
                      "use --cluster-network");
}

Status assign_addresses(site::Node& node, const Inventory& host, const ResolvedNames& resolved,
                        const std::vector<std::string>& networks) {
    for (const std::string& network : networks) {
        const auto address = address_within(host, network);
        if (!address) {
            return unsuitable("it has no address in {}: correct --cluster-network", network);
        }
        node.cluster_addresses.push_back(address->ip);
    }
    if (networks.empty()) {
        node.cluster_addresses.push_back(TRY(address_by_name(node, host, resolved)));
    }
    return {};
}

/// A separate storage network that all hosts are on is Corosync's second link.
void add_storage_link(site::Topology& topology) {
    if (std::ranges::all_of(topology.nodes, [](const site::Node& node) {
            return !node.storage_address.empty() &&
                   node.storage_address != node.cluster_addresses.front();
        })) {
        for (site::Node& node : topology.nodes) {
            node.cluster_addresses.push_back(node.storage_address);
        }
    }
}

std::int64_t free_pool_mib(const site::Node& node, const Reports& reports) {
    const auto& pools = reports.at(node.name).inventory.pools;
    const auto pool = std::ranges::find(pools, node.pool, &StoragePool::name);
    return pool == pools.end() ? 0 : pool->free_mib;
}

Status check_site_roles(const site::Topology& topology, const Reports& reports,
                        const std::string& site) {
    if (std::ranges::none_of(topology.nodes, [&](const site::Node& node) {
            return node.site == site && node.compute;
        })) {
        return unsuitable("no host in {} can run VMs: install libvirt-daemon-system, "
                          "qemu-system-x86 and qemu-block-extra",
                          site);
    }
    if (replica_hosts(topology, reports, site).empty()) {
        return unsuitable("no host in {} has an LVM volume group with free space: create one with "
                          "\"vgcreate vg0 DEVICE\"",
                          site);
    }
    return {};
}

/// Multipath LUNs need no address, so every storage node gets one.
void add_multipath_luns(site::Topology& topology, const Reports& reports) {
    for (const site::Lun& first : std::vector(topology.luns)) {
        const std::size_t hosts = replica_hosts(topology, reports, first.home).size();
        topology.luns.insert(topology.luns.end(), hosts - 1, first);
    }
}

/// FABRIC: one network, or several that are routed to each other.
Result<std::string> address_in_fabric(const site::Node& node, const Inventory& host,
                                      const std::string& fabric) {
    for (const std::string& network : split(fabric, ", ")) {
        if (const auto address = address_within(host, network)) {
            return address->ip;
        }
    }
    return unsuitable("{} has no address in {}: correct --portal-network", node.name,
                      printable(fabric));
}

Status place_floating_address(site::Lun& lun, const site::Node& node, const NodeReport& report) {
    const auto address = address_next_to(report.inventory, lun.address.ip);
    if (!address) {
        return unsuitable("{} has no interface in the network of {}: --lun-ip must be in a network "
                          "that spans both sites",
                          node.name, lun.address.ip);
    }
    if (lun.replicas().empty()) {
        lun.address.prefix = address->prefix;
        lun.address.nic = address->interface;
    } else if (lun.address.nic != address->interface) {
        lun.address.nic.clear(); // each node uses the interface of its route
    }
    return {};
}

Status add_first_replica(site::Lun& lun, const site::Node& node, const NodeReport& report,
                         const std::vector<std::string>& fabrics) {
    TRY(fabrics.empty() ? place_floating_address(lun, node, report) : Status());
    lun.target.portals.resize(fabrics.size());
    for (std::size_t i = 0; i < fabrics.size(); ++i) {
        lun.target.portals[i][node.name] =
            TRY(address_in_fabric(node, report.inventory, fabrics[i]));
    }
    const auto module = report.versions.find("DRBD");
    const std::string drbd =
        module != report.versions.end() && module->second.starts_with("9.") ? "9" : "8.4";
    site::Volume& volume = lun.volumes.front();
    if (volume.replicas.empty()) {
        lun.mirror.drbd = drbd;
    } else if (lun.mirror.drbd != drbd) {
        return unsuitable("{} has DRBD {} and {} has DRBD {}: install the same version on both",
                          volume.replicas.front().node, lun.mirror.drbd, node.name, drbd);
    }
    volume.replicas.push_back(
        {node.name, fmt::format("/dev/{}/{}_{}", node.pool.substr(0, node.pool.find('/')), lun.name,
                                volume.name)});
    return {};
}

Status complete_luns(site::Topology& topology, const Reports& reports,
                     const std::vector<std::string>& fabrics) {
    for (const std::string& site : topology.sites) {
        TRY(check_site_roles(topology, reports, site));
    }
    if (!fabrics.empty()) {
        add_multipath_luns(topology, reports);
    }
    std::int64_t index = 0;
    std::map<std::string, std::size_t> count; // by site
    for (site::Lun& lun : topology.luns) {
        const std::size_t pair = count[lun.home]++;
        if (pair >= replica_hosts(topology, reports, lun.home).size()) {
            return unsuitable("--lun-ip has more addresses for {} than it has storage nodes",
                              lun.home);
        }
        lun.name += pair == 0 ? "" : fmt::format("-{}", pair + 1);
        lun.mirror.resync_priority = recommended::resync_priority;
        lun.volumes = {{.name = "reserved",
                        .size_mib = reserved_volume_mib,
                        .device = fmt::format("/dev/drbd{}", index),
                        .replicas = {}}};
        lun.target.grant_volume = lun.volumes.front().name;
        lun.target.grant_port += fabrics.empty() ? 0 : index; // the LUNs share their portals
        lun.mirror.port = first_mirror_port + index++;
        lun.mirror.secret_file = mirror_secret_file;
        lun.mirror.verify_days = recommended::verify_days;
        lun.target.chap_secret_file = generated_chap_file;
        lun.target.chap_user = lun.name;
        // The prefix of the names that LIO's own tools generate.
        lun.target.iqn =
            to_lower(fmt::format("iqn.2003-01.org.linux-iscsi.{}:{}", topology.cluster, lun.name));
        std::ranges::replace(lun.target.iqn, '_', '-');
        for (const std::string& site : topology.sites) {
            const auto hosts = replica_hosts(topology, reports, site);
            const site::Node* node = hosts[pair % hosts.size()];
            TRY(add_first_replica(lun, *node, reports.at(node->name), fabrics));
        }
    }
    return {};
}

/// Where QEMU cannot log in itself, the hosts do. Returns the network of the former addresses.
std::vector<std::string> replace_floating_addresses(site::Topology& topology,
                                                    const Reports& reports) {
    for (const auto& [node, report] : reports) {
        const auto address = address_next_to(report.inventory, topology.luns.front().address.ip);
        if (report.inventory.lacks_qemu_iscsi && !report.xen.dom0 && address) {
            const auto surplus = std::ranges::unique(topology.luns, {}, &site::Lun::home);
            topology.luns.erase(surplus.begin(), surplus.end());
            for (site::Lun& lun : topology.luns) {
                lun.address = {};
            }
            return {address->network()};
        }
    }
    return {};
}

Status choose_hypervisor(site::Topology& topology, const Reports& reports, bool multipath) {
    std::vector<std::string> xen;
    std::vector<std::string> others;
    for (const site::Node& node : topology.nodes) {
        if (node.compute) {
            (reports.at(node.name).xen.dom0 ? xen : others).push_back(node.name);
        }
    }
    if (xen.empty()) {
        return {};
    }
    if (!others.empty()) {
        return unsuitable(
            "Xen runs on {}, but not on {}: all compute hosts need the same hypervisor",
            join(xen, ", "), join(others, ", "));
    }
    if (!multipath) {
        return unsuitable("Xen guests need multipath LUNs: replace --lun-ip with --portal-network "
                          "CIDR, the storage network");
    }
    topology.hypervisor = "xen";
    return {};
}

} // namespace

std::vector<const site::Node*> replica_hosts(const site::Topology& topology, const Reports& reports,
                                             const std::string& site) {
    std::vector<const site::Node*> hosts;
    const auto free_mib = [&](const site::Node* node) { return free_pool_mib(*node, reports); };
    for (const site::Node& node : topology.nodes) {
        if (node.site == site && free_mib(&node) >= smallest_pool_mib) {
            hosts.push_back(&node);
        }
    }
    std::ranges::stable_sort(hosts, std::greater(), free_mib);
    // A much smaller pool is what remains of the operating system's volume group.
    const std::int64_t least = hosts.empty() ? 0 : free_mib(hosts.front()) / 4;
    std::erase_if(hosts, [&](const site::Node* node) { return free_mib(node) < least; });
    return hosts;
}

Result<site::Topology> complete_topology(site::Topology topology, const Reports& reports,
                                         const ResolvedNames& resolved,
                                         const std::vector<std::string>& cluster_networks) {
    return complete_topology(std::move(topology), reports, resolved, cluster_networks, {});
}

Result<site::Topology> complete_topology(site::Topology topology, const Reports& reports,
                                         const ResolvedNames& resolved,
                                         const std::vector<std::string>& cluster_networks,
                                         const std::vector<std::string>& portal_networks) {
    const auto fabrics =
        portal_networks.empty() ? replace_floating_addresses(topology, reports) : portal_networks;
    std::set<std::string> sites_with_pool;
    for (const site::Node& node : topology.nodes) {
        if (!node.pool.empty()) {
            sites_with_pool.insert(node.site);
        }
    }
    for (site::Node& node : topology.nodes) {
        const NodeReport& report = reports.at(node.name);
        const Status done = [&]() -> Status {
            TRY(check_new_host(topology, node, report));
            TRY(assign_roles(node, report, !sites_with_pool.contains(node.site)));
            return assign_addresses(node, report.inventory, resolved, cluster_networks);
        }();
        if (!done) {
            return fail(done.error().in(node.name));
        }
        if (!fabrics.empty()) {
            node.storage_address =
                address_in_fabric(node, report.inventory, fabrics.front()).value_or("");
        } else if (const auto storage =
                       address_next_to(report.inventory, topology.luns.front().address.ip)) {
            node.storage_address = storage->ip;
        }
    }
    if (cluster_networks.empty()) {
        add_storage_link(topology);
    }
    TRY(choose_hypervisor(topology, reports, !fabrics.empty()));
    TRY(complete_luns(topology, reports, fabrics));
    if (!topology.xen()) {
        topology.migration.encrypt = true;
        topology.migration.auto_converge = true;
        topology.migration.max_downtime_ms = recommended::max_downtime_ms;
    }
    topology.policy.failback_delay = recommended::failback_delay_s;
    topology.policy.spread_volumes = true;
    topology.policy.pdu_before_bmc = std::ranges::any_of(
        topology.nodes, [](const site::Node& node) { return node.bmc && !node.power.empty(); });
    return topology;
}

} // namespace twinsite::deploy
