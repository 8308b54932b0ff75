#include <twinsite/base/datastore_layout.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/firewall.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::deploy {

namespace {

constexpr std::int64_t first_corosync_port = 5405;
constexpr std::int64_t pacemaker_remote_port = 3121;
constexpr std::int64_t iscsi_target_port = 3260;
constexpr std::int64_t libvirt_listener_port = 16514;
constexpr std::int64_t first_migration_port = 49152;

/// Collects the ports of TO.
struct PortsOf {
    const site::Node& from;
    const site::Node& to;
    const NodeReport& report; ///< of FROM
    std::vector<RequiredPort>& all;

    /// An address that does not respond to ping has its own check.
    void add(const Port& port, const char* service, bool exact = true) const {
        const auto reach = std::ranges::find(report.reach, port.address, &ReachReport::address);
        if (reach != report.reach.end() && reach->error.empty() &&
            std::ranges::count(all, port, &RequiredPort::port) == 0) {
            all.push_back({to.name, port, service, exact});
        }
    }

    void of_new_node(const site::Topology& topology) const {
        for (std::size_t link = 0; link < to.cluster_addresses.size() && !from.remote && !to.remote;
             ++link) {
            add({to.cluster_addresses[link], first_corosync_port + static_cast<std::int64_t>(link),
                 true},
                "Corosync");
        }
        const std::string& address = to.cluster_addresses.front();
        if (to.remote && !from.remote) {
            add({address, pacemaker_remote_port}, "Pacemaker Remote");
        }
        const std::string& transport = topology.migration.transport;
        if (from.compute && to.compute && (transport.empty() || transport == "tls")) {
            // The address behind a network suffix is not known here.
            const bool exact = topology.migration.network_suffix.empty();
            add({address, libvirt_listener_port}, "libvirt", exact);
            add({to.migration_address.empty() ? address : to.migration_address,
                 first_migration_port},
                "migration", exact);
        }
    }

    void of_new_lun(const site::Lun& lun) const {
        if (lun.has_member(from.name) && lun.mirror.paths.empty()) {
            add({to.storage_address, lun.mirror.port}, "DRBD");
        }
        if (!from.compute || !lun.has_replica_on(to.name)) {
            return;
        }
        std::vector<std::string> addresses(lun.addresses().empty() ? 0 : 1, to.storage_address);
        const bool exact = addresses.empty();
        for (const site::Portal& portal : lun.portals()) {
            if (portal.node == to.name) {
                addresses.push_back(portal.ip);
            }
        }
        const bool iscsi = site::capabilities_of(lun).iscsi;
        for (const std::string& address : addresses) {
            add({address, iscsi ? iscsi_target_port : datastore::server_port},
                iscsi ? "iSCSI" : "NFS", exact);
            if (lun.has_grants()) {
                add({address, lun.target.grant_port}, "grants", exact);
            }
        }
    }
};

} // namespace

std::vector<RequiredPort> required_ports(const site::Topology& topology, const Reports& reports,
                                         const site::Node& from) {
    std::vector<RequiredPort> all;
    for (const site::Node& to : topology.nodes) {
        if (to.name == from.name || !reports.contains(to.name) || !reports.contains(from.name)) {
            continue;
        }
        const PortsOf ports{from, to, reports.at(from.name), all};
        const NodeReport& report = reports.at(to.name);
        if (!report.cluster_runs && !report.connected) {
            ports.of_new_node(topology);
        }
        for (const MirrorReport& mirror : report.mirrors) {
            if (const site::Lun* lun = topology.lun(mirror.name);
                lun != nullptr && mirror.copy == Copy::not_configured) {
                ports.of_new_lun(*lun);
            }
        }
    }
    return all;
}

std::vector<Check> check_ports(const std::map<std::string, std::vector<RequiredPort>>& probed) {
    struct Blocked {
        std::set<std::string> ports;
        std::set<std::string> sources;
        bool certain = false;
    };
    std::map<std::string, Blocked> nodes;
    for (const auto& [source, ports] : probed) {
        for (const RequiredPort& each : ports) {
            if (each.passage == Passage::open) {
                continue;
            }
            Blocked& blocked = nodes[each.node];
            blocked.ports.insert(fmt::format("{} {} ({})", each.port.udp ? "UDP" : "TCP",
                                             each.port.number, each.service));
            blocked.sources.insert(source);
            blocked.certain |= each.exact && (!each.port.udp || each.passage == Passage::rejected);
        }
    }
    std::vector<Check> checks;
    checks.reserve(nodes.size());
    for (const auto& [node, blocked] : nodes) {
        checks.push_back(
            {node, "firewall", blocked.certain ? Verdict::error : Verdict::warning,
             fmt::format("{} {} reach {}: run \"firewall-cmd --permanent --add-service=twinsite && "
                         "firewall-cmd --reload\" there, or open the ports that planning.md lists",
                         fmt::join(blocked.sources, ", "),
                         blocked.certain ? "cannot" : "may be unable to",
                         fmt::join(blocked.ports, ", "))});
    }
    return checks;
}

} // namespace twinsite::deploy
