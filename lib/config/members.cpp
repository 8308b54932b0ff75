// A LUN's nodes and their addresses: a third copy, a tiebreaker, replication paths and fabrics.
#include "lib/config/rules.hpp"

#include <twinsite/base/canonical.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace twinsite::config {
namespace {

constexpr const char* use_nine = "Set \"drbd\": \"9\" once the mirror's nodes run it.";

std::string in_mirror(const site::Lun& lun, std::string_view key) {
    return below(below(below("/luns", lun.name), "mirror"), key);
}

void check_third_member(const site::Topology& topology, const site::Lun& lun, Findings& findings) {
    const bool diskless = !lun.mirror.tiebreaker.empty();
    const std::string where =
        diskless ? in_mirror(lun, "tiebreaker") : below(lun.place_of(lun.volumes.front()), "nodes");
    const auto refuse = [&](std::string_view why, const char* remedy) {
        findings.add("schema-invalid", where,
                     fmt::format("{} {}", diskless ? "a tiebreaker" : "a third copy", why), remedy);
    };
    if (lun.mirror.drbd != "9") {
        refuse("needs DRBD 9", use_nine);
    }
    if (lun.has_replica_on(lun.mirror.tiebreaker)) {
        refuse("must be a node without a copy", "Specify a third node.");
    } else if (diskless && lun.replicas().size() > 2) {
        refuse("cannot be combined with three copies", "Remove it.");
    }
    if (lun.converged()) {
        refuse("is not supported for a LUN that is promoted in both sites",
               "Give the LUN a target and an address, or use two nodes.");
    }
    if (lun.mirror.protocol != "C") {
        refuse("needs protocol C", "Use protocol \"C\", or two nodes.");
    }
    if (topology.policy.isolation == site::Isolation::arbitrated) {
        refuse("is not supported under the isolation policy \"arbitrated\"",
               "Use two nodes, or another policy.");
    }
}

/// The node ids follow from the order, whichever volume comes first.
void check_order(const site::Lun& lun, Findings& findings) {
    const auto& first = lun.replicas();
    for (const site::Volume& volume : lun.volumes) {
        const bool same =
            std::equal(first.begin(), first.end(), volume.replicas.begin(), volume.replicas.end(),
                       [](const auto& one, const auto& other) { return one.node == other.node; });
        if (!same && first.size() > 2) {
            findings.add(
                "schema-invalid", below(lun.place_of(volume), "nodes"),
                "with three copies, all volumes must list the same nodes in the same order",
                fmt::format("List them as in {}.", lun.volumes.front().name));
        }
    }
}

/// "" when PATH will do. TAKEN collects the addresses.
std::string path_fault(const site::Lun& lun, const std::vector<std::string>& nodes,
                       const site::MirrorPath& path, std::set<std::string>& taken) {
    std::set<bool> families;
    for (const auto& [node, address] : path) {
        if (std::ranges::count(nodes, node) == 0) {
            return fmt::format("{} {}", printable(node),
                               lun.has_member(node) ? "has no replica"
                                                    : "is not a node of this mirror");
        }
        if (!taken.insert(canonical_address(address)).second) {
            return fmt::format("the address {} is used twice", printable(address));
        }
        families.insert(address.find(':') != std::string::npos);
    }
    for (const std::string& member : nodes) {
        if (!path.contains(member)) {
            return fmt::format("{} has no address on this path", member);
        }
    }
    return families.size() > 1 ? "this path mixes IPv4 and IPv6" : "";
}

/// Each of NODES needs its own address in each of NETWORKS.
void check_networks(const site::Lun& lun, const std::vector<std::string>& nodes,
                    const std::vector<site::MirrorPath>& networks, const std::string& where,
                    Findings& findings) {
    std::set<std::string> taken;
    for (std::size_t i = 0; i < networks.size(); ++i) {
        if (const std::string fault = path_fault(lun, nodes, networks[i], taken); !fault.empty()) {
            findings.add(
                "schema-invalid", below(where, i), fault,
                fmt::format("Give each of {} its own address in this network.", join(nodes, ", ")));
        }
    }
}

void check_paths(const site::Lun& lun, Findings& findings) {
    const std::string where = in_mirror(lun, "paths");
    if (!lun.mirror.paths.empty() && lun.mirror.drbd != "9") {
        findings.add("schema-invalid", where, "paths need DRBD 9", use_nine);
    }
    std::vector<std::string> nodes = lun.members();
    check_networks(lun, nodes, lun.mirror.paths, where, findings);
    std::erase(nodes, lun.mirror.tiebreaker);
    check_networks(lun, nodes, lun.target.portals, below("/luns", lun.name) + "/target/portals",
                   findings);
}

} // namespace

void check_members(const site::Topology& topology, Findings& findings) {
    for (const site::Lun& lun : topology.luns) {
        if (lun.members().size() > 2) {
            check_third_member(topology, lun, findings);
        }
        check_order(lun, findings);
        check_paths(lun, findings);
    }
}

} // namespace twinsite::config
