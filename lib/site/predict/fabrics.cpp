// What remains of the paths to LUNs with fixed portals after a failure.
#include <twinsite/base/canonical.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/site/storage.hpp>
#include <twinsite/site/what_if.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

/// The storage node reaches its own portals without a network.
void block_vms_without_path(const Topology& topology, const LunOutcome& lun, Outcome& outcome) {
    std::set<std::string_view> users;
    for (const Vm& vm : topology.vms) {
        if (std::ranges::count(vm.luns, lun.lun) > 0) {
            users.insert(vm.name);
        }
    }
    for (VmOutcome& vm : outcome.vms) {
        if (users.contains(vm.vm) && !vm.to.empty() &&
            std::ranges::count(lun.promoted_on, vm.to) == 0) {
            vm.fate = VmFate::waits;
            vm.reason = fmt::format("{} has no path to {}", vm.to, lun.lun);
        }
    }
}

/// Whether a node uses its address in FABRIC for more than portals.
bool is_shared_fabric(const Topology& topology, std::size_t fabric) {
    return std::ranges::any_of(topology.luns, [&](const Lun& lun) {
        return std::ranges::any_of(lun.portals(), [&](const Portal& portal) {
            std::vector<std::string> others = topology.node(portal.node)->addresses();
            for (const MirrorPath& path : lun.mirror.paths) {
                others.push_back(path.at(portal.node));
            }
            return portal.fabric == fabric &&
                   std::ranges::count(others, canonical_address(portal.ip), canonical_address) > 0;
        });
    });
}

} // namespace

void predict_paths(const Topology& topology, const Failure& failure, Outcome& outcome) {
    if (!any_lun_has(topology, &Capabilities::several_paths)) {
        return;
    }
    for (LunOutcome& placed : outcome.luns) {
        const Lun& lun = *topology.lun(placed.lun);
        if (!capabilities_of(lun).several_paths || placed.promoted_on.empty()) {
            continue;
        }
        std::vector<std::string> names;
        for (const Portal& portal : lun.portals()) {
            if (std::ranges::count(placed.promoted_on, portal.node) > 0 &&
                !failure.fabrics.contains(portal.fabric)) {
                placed.active_portals.push_back(portal);
                names.push_back(fmt::format("{} (fabric {})", portal.ip, portal.fabric + 1));
            }
        }
        if (names.empty()) {
            block_vms_without_path(topology, placed, outcome);
        }
        outcome.remarks.push_back(
            names.empty() ? fmt::format("{} has no fabric left: at most {} can still use it.",
                                        lun.name, placed.promoted_on.front())
                          : fmt::format("Active paths to {}: {}.", lun.name, join(names, ", ")));
    }
    for (const std::size_t fabric : failure.fabrics) {
        if (is_shared_fabric(topology, fabric)) {
            outcome.remarks.push_back(fmt::format("Fabric {} also carries cluster, replication or "
                                                  "migration traffic, whose loss is not simulated.",
                                                  fabric + 1));
        }
    }
}

} // namespace twinsite::site
