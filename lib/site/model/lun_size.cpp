#include <twinsite/site/lun_size.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::site {

namespace {

std::int64_t data_volumes(const Lun& lun) {
    return std::ranges::count_if(lun.volumes,
                                 [&](const Volume& each) { return !lun.is_grant_volume(each); });
}

/// The node that normally serves LUN; null if it has no replica in its home site.
const Node* home_server(const Topology& topology, const Lun& lun) {
    for (const Replica& replica : lun.replicas()) {
        if (const Node* node = topology.node(replica.node);
            node != nullptr && node->site == lun.home) {
            return node;
        }
    }
    return nullptr;
}

/// What the server of LUN serves: a share of its pool with BY_SHARE, otherwise MiB.
double server_load(const Topology& topology, const Lun& lun, bool by_share) {
    const Node* server = home_server(topology, lun);
    std::int64_t mib = 0;
    for (const Lun& other : topology.luns) {
        for (const Volume& volume : other.volumes) {
            const bool counts =
                !other.is_grant_volume(volume) && home_server(topology, other) == server;
            mib += counts ? volume.size_mib : 0;
        }
    }
    return static_cast<double>(mib) / static_cast<double>(by_share ? server->pool_mib : 1);
}

} // namespace

std::string lun_timeout(const Lun& lun, std::int64_t seconds) {
    constexpr std::int64_t volumes_per_step = 50;
    const std::int64_t steps = (data_volumes(lun) + volumes_per_step - 1) / volumes_per_step;
    return fmt::format("{}s", seconds * std::max<std::int64_t>(steps, 1));
}

std::vector<Finding> check_lun_sizes(const Topology& topology) {
    std::vector<Finding> findings;
    for (const Lun& lun : topology.luns) {
        if (const std::int64_t count = data_volumes(lun); count > most_tested_volumes) {
            findings.push_back(
                {"lun-many-volumes", Severity::notice, fmt::format("/luns/{}/volumes", lun.name),
                 fmt::format("{} has {} volumes, but a move is tested with at most {}", lun.name,
                             count, most_tested_volumes),
                 R"(Create further volumes on another LUN ("twinsite lun add").)"});
        }
    }
    return findings;
}

std::vector<const Lun*> resync_order(const Topology& topology) {
    std::vector<const Lun*> luns;
    luns.reserve(topology.luns.size());
    for (const Lun& lun : topology.luns) {
        luns.push_back(&lun);
    }
    std::ranges::stable_sort(luns, {}, [](const Lun* lun) { return -lun->mirror.resync_priority; });
    return luns;
}

const Lun* least_used_lun(const Topology& topology, const std::vector<const Lun*>& candidates) {
    const bool by_share = std::ranges::all_of(candidates, [&](const Lun* lun) {
        const Node* server = home_server(topology, *lun);
        return server != nullptr && server->pool_mib > 0;
    });
    const auto best = std::ranges::min_element(candidates, {}, [&](const Lun* lun) {
        return std::pair(data_volumes(*lun) >= most_tested_volumes,
                         server_load(topology, *lun, by_share));
    });
    return best == candidates.end() ? nullptr : *best;
}

} // namespace twinsite::site
