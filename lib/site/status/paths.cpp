// The state of each path to a LUN with fixed portals, and the findings that follow from it.
#include <twinsite/base/canonical.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/paths.hpp>
#include <twinsite/site/storage.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

namespace twinsite::site {

namespace {

/// "up" or "down" by canonical address, and for "multipathd".
using PathReport = std::map<std::string, std::string>;

PathReport path_report(const ClusterState& state, const std::string& host, const Lun& lun) {
    PathReport report;
    if (!is_member(state, host)) {
        return report;
    }
    const auto& attributes = state.node(host)->attributes;
    if (const auto found = attributes.find(paths_attribute(lun.name)); found != attributes.end()) {
        for (const std::string& word : split(found->second)) {
            const std::size_t equals = word.find('=');
            report[canonical_address(word.substr(0, equals))] = word.substr(equals + 1);
        }
    }
    return report;
}

bool has_instance_on(const ClusterState& state, const std::string& id, const std::string& node) {
    const ResourceState* clone = state.resource(id);
    return clone != nullptr && is_member(state, node) &&
           std::ranges::count(clone->running, node, &Instance::node) > 0;
}

bool presents_lun(const LunEntry& lun, const std::string& node) {
    return std::ranges::count(lun.presented_on, node) > 0;
}

PathState reported_path_state(const LunEntry& lun, const Portal& portal, std::string_view word) {
    if (word == "down") {
        return PathState::down;
    }
    if (word != "up" || !presents_lun(lun, portal.node)) {
        return PathState::unknown;
    }
    return portal.node == lun.served_on ? PathState::active : PathState::standby;
}

std::vector<std::string> hosts_without_path(const LunEntry& lun, const std::string& node) {
    std::map<std::string_view, std::size_t> down;
    std::vector<std::string> hosts;
    for (const PathEntry& path : lun.paths) {
        if (path.portal.node == node && path.state == PathState::down &&
            ++down[path.host] == lun.lun->target.portals.size()) {
            hosts.push_back(path.host);
        }
    }
    return hosts;
}

/// A node reaches its own portal without the network, and nobody reaches a closed one.
bool is_fabric_lost(const LunEntry& lun, std::size_t fabric) {
    std::set<PathState> states;
    for (const PathEntry& path : lun.paths) {
        if (path.portal.fabric == fabric && path.host != path.portal.node &&
            presents_lun(lun, path.portal.node) && path.state != PathState::unknown) {
            states.insert(path.state);
        }
    }
    return states == std::set{PathState::down};
}

std::vector<std::string> hosts_in_state(const LunEntry& lun, const Portal& portal,
                                        PathState state) {
    std::vector<std::string> hosts;
    for (const PathEntry& path : lun.paths) {
        if (path.portal == portal && path.state == state) {
            hosts.push_back(path.host);
        }
    }
    return hosts;
}

void check_fabrics(const LunEntry& lun, std::vector<Finding>& findings) {
    const std::string& name = lun.lun->name;
    const auto isolated = hosts_without_path(lun, lun.served_on);
    const bool usable = isolated.empty();
    const std::string effect = usable ? "" : "; no active path is left on " + join(isolated, ", ");
    std::map<std::size_t, std::vector<std::string>> lost;
    std::vector<std::string> down;
    for (const Portal& portal : lun.lun->portals()) {
        const auto hosts = hosts_in_state(lun, portal, PathState::down);
        if (is_fabric_lost(lun, portal.fabric)) {
            lost[portal.fabric].push_back(portal.ip);
        } else if (!hosts.empty() && presents_lun(lun, portal.node)) {
            down.push_back(fmt::format("from {} to {} ({}, fabric {})", join(hosts, ", "),
                                       portal.ip, portal.node, portal.fabric + 1));
        }
    }
    for (const auto& [fabric, addresses] : lost) {
        findings.push_back({"fabric-lost", usable ? Severity::warning : Severity::error,
                            lun_group_id(name),
                            fmt::format("no host reaches {} over fabric {} ({}){}", name,
                                        fabric + 1, join(addresses, ", "), effect),
                            "Check the switches and routes of that network."});
    }
    if (!down.empty()) {
        findings.push_back(
            {"storage-path-down", usable ? Severity::warning : Severity::error, lun_group_id(name),
             fmt::format("paths to {} are down {}{}", name, join(down, " and "), effect),
             "Check the interfaces and cables; see \"multipath -ll\" on those hosts."});
    }
}

void check_path_services(const ClusterState& state, const LunEntry& lun, const NodeEntry& host,
                         std::vector<Finding>& findings) {
    const std::string& name = lun.lun->name;
    const std::string& node = host.node->name;
    const auto expect = [&](const std::string& id, std::string_view effect) {
        if (!has_instance_on(state, id, node)) {
            findings.push_back(
                {"resource-degraded", Severity::warning, id,
                 fmt::format("it is not running on {}, so {}", node, effect),
                 fmt::format("See \"crm_resource --why -r {}-clone\" and the system log on {}.", id,
                             node)});
        }
    };
    const auto copy = std::ranges::find(lun.copies, node, &CopyEntry::node);
    if (copy != lun.copies.end() && copy->running && is_member(state, node)) {
        expect(portals_id(name), name + " cannot fail over to that node");
    }
    if (host.node->compute && host.state == "online") {
        expect(initiator_id(name), "that host cannot log in to " + name);
    }
}

} // namespace

std::string_view to_string(PathState state) {
    switch (state) {
    case PathState::active:
        return "active";
    case PathState::standby:
        return "standby";
    case PathState::down:
        return "down";
    case PathState::unknown:
        break;
    }
    return "unknown";
}

void map_paths(const Topology& topology, const ClusterState& state, LunEntry& lun) {
    if (!capabilities_of(*lun.lun).several_paths) {
        return;
    }
    for (const Replica& replica : lun.lun->replicas()) {
        if (has_instance_on(state, portals_id(lun.lun->name), replica.node)) {
            lun.presented_on.push_back(replica.node);
        }
    }
    const std::vector<Portal> portals = lun.lun->portals();
    for (const Node& host : topology.nodes) {
        if (!host.compute) {
            continue;
        }
        PathReport report = path_report(state, host.name, *lun.lun);
        for (const Portal& portal : portals) {
            lun.paths.push_back(
                {host.name, portal,
                 reported_path_state(lun, portal, report[canonical_address(portal.ip)])});
        }
    }
}

PortalSummary summarize_paths(const LunEntry& lun, const Portal& portal) {
    if (!presents_lun(lun, portal.node)) {
        return {"unavailable", false};
    }
    const PathState role = reported_path_state(lun, portal, "up");
    const auto up = hosts_in_state(lun, portal, role);
    const auto down = hosts_in_state(lun, portal, PathState::down);
    const auto unknown = hosts_in_state(lun, portal, PathState::unknown);
    return {fmt::format("{} for {} of {} hosts{}{}", to_string(role), up.size(),
                        up.size() + down.size() + unknown.size(),
                        down.empty() ? "" : "; DOWN for " + join(down, ", "),
                        unknown.empty() ? "" : "; unknown for " + join(unknown, ", ")),
            down.empty() && unknown.empty()};
}

std::string why_unreachable(const LunEntry& lun, const std::string& node,
                            const std::vector<std::string>& ignored) {
    if (capabilities_of(*lun.lun).several_paths && !presents_lun(lun, node)) {
        return fmt::format("the portals of {} are not running on {}", lun.lun->name, node);
    }
    for (const std::string& host : hosts_without_path(lun, node)) {
        if (std::ranges::count(ignored, host) == 0) {
            return fmt::format("{} has no path to {} on {}", host, lun.lun->name, node);
        }
    }
    return {};
}

std::vector<Finding> check_paths(const ClusterState& state, const SiteMap& map) {
    std::vector<Finding> findings;
    std::set<std::string> without_daemon;
    for (const LunEntry& lun : map.luns) {
        // A LUN that is not served has a finding of its own.
        if (!capabilities_of(*lun.lun).several_paths || lun.served_on.empty() ||
            lun.place == Place::unknown) {
            continue;
        }
        check_fabrics(lun, findings);
        for (const NodeEntry& host : map.nodes) {
            check_path_services(state, lun, host, findings);
            const std::string& name = host.node->name;
            if (path_report(state, name, *lun.lun)["multipathd"] == "down" &&
                without_daemon.insert(name).second) {
                findings.push_back(
                    {"multipathd-down", Severity::error, name,
                     "multipathd is not running, so this host cannot follow a LUN that moves",
                     fmt::format("Run \"systemctl start multipathd\" on {}.", name)});
            }
        }
    }
    return findings;
}

} // namespace twinsite::site
