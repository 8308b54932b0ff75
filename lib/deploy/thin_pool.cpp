#include "lib/deploy/disks.hpp"

#include <twinsite/base/snapshot_conventions.hpp>
#include <twinsite/deploy/recommended.hpp>
#include <twinsite/deploy/thin_pool.hpp>
#include <twinsite/site/pool_layout.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::deploy {

namespace {

constexpr const char* thin_pool_name = "twinsite";
constexpr std::int64_t snapshot_share_percent = 20;
/// The rest of the volume group remains for extending or repairing the pool.
constexpr std::int64_t group_share_percent = 95;
constexpr std::int64_t smallest_thin_pool_mib = 128;
constexpr std::chrono::minutes pool_creation_timeout{5};

bool lacks_a_disk(const site::Topology& topology, const Reports& reports, const std::string& node) {
    return std::ranges::any_of(topology.luns, [&](const site::Lun& lun) {
        return std::ranges::any_of(lun.volumes, [&](const site::Volume& volume) {
            return std::ranges::any_of(volume.replicas, [&](const site::Replica& at) {
                const DiskReport* disk = find_disk(reports, at);
                return at.node == node && disk != nullptr && disk->missing &&
                       can_create(topology, volume, at);
            });
        });
    });
}

Result<Step> plan_thin_pool(const site::Node& node, Lvm& lvm) {
    const std::string group = node.pool.substr(0, node.pool.find('/'));
    const std::string name = node.pool.substr(group.size() + 1);
    const auto [chunk_kib, metadata_mib] = site::pool_layout(node.pool_mib);
    TRY(lvm.check_allocation(group, {node.pool_mib << 20, metadata_mib << 20, metadata_mib << 20}));
    lvm.add({.full_name = node.pool,
             .name = name,
             .group = group,
             .bytes = node.pool_mib << 20,
             .chunk_bytes = chunk_kib << 10,
             .data_percent = 0,
             .metadata_percent = 0,
             .zeroing = true,
             .discards = true});
    // By default a full pool queues writes, which leaves the mirror agent time to remove snapshots.
    return Step{
        node.name,
        fmt::format("create thin pool {} of {} MiB", node.pool, node.pool_mib),
        {.argv = {"lvcreate", "--yes", "--type=thin-pool", "--zero=y", "--discards=passdown",
                  fmt::format("--size={}m", node.pool_mib),
                  fmt::format("--chunksize={}k", chunk_kib),
                  fmt::format("--poolmetadatasize={}m", metadata_mib), "--name", name, group},
         .input = {},
         .timeout = pool_creation_timeout}};
}

} // namespace

site::Topology with_thin_pools(site::Topology topology, const Reports& reports) {
    constexpr std::int64_t extent_mib = 4;
    topology.policy.thin_commit_percent = recommended::thin_commit_percent;
    for (site::Node& node : topology.nodes) {
        const auto& pools = reports.at(node.name).inventory.pools;
        const auto group = std::ranges::find(pools, node.pool, &StoragePool::name);
        if (group == pools.end() || node.pool.find('/') != std::string::npos) {
            continue;
        }
        const std::int64_t metadata =
            2 * (site::pool_layout(group->free_mib).metadata_mib + extent_mib);
        const std::int64_t mib = (group->free_mib - metadata) * group_share_percent / 100;
        if (mib >= smallest_thin_pool_mib) {
            node.pool = fmt::format("{}/{}", group->name, thin_pool_name);
            node.pool_mib = mib;
        }
    }
    return topology;
}

Result<std::vector<Step>> plan_thin_pools(const site::Topology& topology, DiskSurvey& survey) {
    std::vector<Step> steps;
    for (auto& [name, lvm] : survey.lvm) {
        const site::Node& node = *topology.node(name);
        if (node.pool_mib == 0 || node.pool.find('/') == std::string::npos ||
            !lacks_a_disk(topology, survey.reports, name)) {
            continue;
        }
        const LogicalVolume* existing = lvm.find(node.pool);
        if (existing != nullptr && existing->chunk_bytes == 0) {
            return fail(ErrorKind::conflict,
                        fmt::format("{}: {} is not a thin pool; remove it if its creation was "
                                    "interrupted, or choose another \"pool\"",
                                    name, node.pool));
        }
        if (existing == nullptr) {
            auto step = plan_thin_pool(node, lvm);
            if (!step) {
                return fail(step.error().in(name));
            }
            steps.push_back(*std::move(step));
        }
    }
    return steps;
}

Status check_commitment(const Lvm& lvm, const std::string& pool, std::int64_t percent,
                        Commitment more) {
    const LogicalVolume* found = lvm.find(pool);
    if (percent == 0 || found == nullptr) {
        return {};
    }
    Commitment used;
    for (const LogicalVolume& volume : lvm.volumes()) {
        const auto name = volume.tags.find("twinsite.name");
        if (volume.pool != pool ||
            (name != volume.tags.end() &&
             name->second.starts_with(snapshot_conventions::internal_prefix))) {
            continue;
        }
        if (volume.read_only) {
            used.snapshots += volume.allocated_bytes();
        } else {
            used.volumes += volume.bytes;
        }
    }
    const std::int64_t hundredth = found->bytes / 100;
    std::int64_t available =
        hundredth * (percent + snapshot_share_percent) - used.volumes - used.snapshots;
    if (more.volumes > 0) {
        available = std::min(available, hundredth * percent - used.volumes);
    }
    const std::int64_t needed = more.volumes + more.snapshots;
    if (needed == 0 || needed <= available) {
        return {};
    }
    return fail(ErrorKind::conflict,
                fmt::format("not enough space in thin pool {}: {} MiB are needed and {} MiB are "
                            "uncommitted; extend it with lvextend, remove volumes or snapshots, or "
                            "raise \"thin_commit_percent\" in the policy",
                            pool, (needed + (1 << 20) - 1) >> 20,
                            std::max<std::int64_t>(0, available) >> 20));
}

Status check_commitment(const site::Topology& topology, const std::vector<DiskPreparation>& disks,
                        const DiskSurvey& survey) {
    std::map<std::pair<std::string, std::string>, Commitment> additions;
    for (const DiskPreparation& disk : disks) {
        if (disk.committed_bytes > 0) {
            additions[{disk.at.node, disk.pool}].volumes += disk.committed_bytes;
        }
    }
    for (const auto& [place, more] : additions) {
        const Status fits = check_commitment(survey.lvm.at(place.first), place.second,
                                             topology.policy.thin_commit_percent, more);
        if (!fits) {
            return fail(fits.error().in(place.first));
        }
    }
    return {};
}

} // namespace twinsite::deploy
