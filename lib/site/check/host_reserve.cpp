#include "lib/site/check/host_reserve.hpp"

#include "lib/site/render/drbd_file.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

/// For the agents' processes and Pacemaker's share.
constexpr std::int64_t host_mib_per_lun = 16;

} // namespace

std::vector<Finding> check_host_reserves(const Topology& topology) {
    std::vector<Finding> findings;
    for (const Node& node : topology.nodes) {
        // Without a reserve, memory_mib may be only what VMs can use, as after an import.
        const std::int64_t host_mib = node.compute ? node.reserve_mib : node.memory_mib;
        const std::int64_t luns = std::ranges::count_if(
            topology.luns, [&](const Lun& lun) { return lun.has_replica_on(node.name); });
        const std::int64_t needed = luns * host_mib_per_lun + resync_buffers_mib(topology, node);
        // The other half is for the operating system, the cluster and libvirt.
        if (host_mib > 0 && 2 * needed > host_mib) {
            findings.push_back(
                {"host-reserve-small", Severity::notice, fmt::format("/nodes/{}", node.name),
                 fmt::format("the LUNs of {} can need {} MiB during a resync, but only {} MiB are "
                             "kept for the whole host",
                             node.name, needed, host_mib),
                 fmt::format("{} to at least {} MiB.",
                             node.compute ? R"(Raise "reserve_mib")" : "Increase its memory",
                             2 * needed)});
        }
    }
    return findings;
}

} // namespace twinsite::site
