#include <twinsite/backup/snapshot.hpp>
#include <twinsite/base/canonical.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/thin_pool.hpp>
#include <twinsite/operations/disks/space.hpp>
#include <twinsite/operations/disks/unused.hpp>

#include <algorithm>
#include <set>

namespace twinsite::operations {

namespace {

/// DRBD splits a discard at multiples of this, and a thin pool ignores partial chunks.
constexpr std::int64_t discard_unit = std::int64_t{4} << 20;

/// 0 unless a discard through DRBD zeroes whole chunks of REPLICA.
std::int64_t discardable_chunk(const ReplicaSpace& replica) {
    const deploy::LogicalVolume* volume = replica.lvm.find(replica.disk);
    if (volume == nullptr || !volume->starts_zeroed() || !volume->discards ||
        !replica.lvm.thick_snapshots_of(replica.disk).empty()) {
        return 0;
    }
    const std::int64_t chunk = replica.lvm.chunk_bytes(replica.disk);
    return chunk > 0 && discard_unit % chunk == 0 ? chunk : 0;
}

} // namespace

Result<deploy::Lvm> lvm_on(Session& node) {
    const auto listing = node.run(deploy::Lvm::list_command());
    if (!listing && listing.error().kind != ErrorKind::not_installed) {
        return fail(listing.error());
    }
    return deploy::Lvm(listing.value_or(""));
}

Status ReplicaSpace::check(std::int64_t bytes,
                           const std::map<std::string, std::int64_t>& preserved) const {
    return lvm.check_writes(disk, bytes, preserved).map_error([&](const Error& error) {
        return error.in(node->name());
    });
}

Status ReplicaSpace::check_allocation(const std::string& pool,
                                      const std::vector<std::int64_t>& sizes) const {
    return lvm.check_allocation(pool, sizes).map_error([&](const Error& error) {
        return error.in(node->name());
    });
}

Result<std::vector<ReplicaSpace>> replica_space(NodeSessions& nodes, const site::Volume& volume) {
    std::vector<ReplicaSpace> all;
    for (const site::Replica& replica : volume.replicas) {
        if (Session* node = TRY(nodes.unless_down(replica.node))) {
            deploy::Lvm lvm = TRY(lvm_on(*node));
            all.push_back({node, replica.disk, std::move(lvm)});
        }
    }
    return all;
}

Status check_space(NodeSessions& nodes, const site::Volume& volume, std::int64_t bytes) {
    const auto replicas = TRY(replica_space(nodes, volume));
    for (const ReplicaSpace& replica : replicas) {
        TRY(replica.check(bytes));
    }
    return {};
}

Status check_space(Environment& env, const NamedDisk& disk, std::int64_t bytes) {
    NodeSessions nodes(env);
    return check_space(nodes, *disk.volume, bytes);
}

Status check_pool_space(Environment& env, const site::Topology& topology,
                        const site::Volume& volume, std::int64_t bytes) {
    NodeSessions nodes(env);
    const auto replicas = TRY(replica_space(nodes, volume));
    for (const ReplicaSpace& replica : replicas) {
        const std::string& pool = topology.node(replica.node->name())->pool;
        const bool is_new = replica.lvm.find(replica.disk) == nullptr &&
                            canonical_device(replica.disk)
                                .starts_with("/dev/" + pool.substr(0, pool.find('/')) + "/");
        TRY(is_new ? replica.check_allocation(pool, {bytes}) : replica.check(bytes));
    }
    return {};
}

Status check_growth_commitment(Environment& env, const site::Topology& topology,
                               site::Volume volume, std::int64_t mib) {
    const std::int64_t percent = topology.policy.thin_commit_percent;
    NodeSessions nodes(env);
    volume.size_mib = mib;
    const auto replicas =
        TRY(percent == 0 ? std::vector<ReplicaSpace>() : replica_space(nodes, volume));
    for (const ReplicaSpace& replica : replicas) {
        const deploy::LogicalVolume* disk = replica.lvm.find(replica.disk);
        const std::int64_t growth =
            disk == nullptr ? 0 : deploy::backing_bytes(volume) - disk->bytes;
        const Status fits = growth > 0 ? deploy::check_commitment(replica.lvm, disk->pool, percent,
                                                                  {.volumes = growth})
                                       : Status();
        if (!fits) {
            return fail(fits.error().in(replica.node->name()));
        }
    }
    return {};
}

Status release_pool_space(Environment& env, const std::string& disk) {
    const auto run = [&](Session::Words argv) {
        return env.commands.run_ok({std::move(argv), {}, {}}, env.deadline(Session::usual_timeout));
    };
    Status outcome;
    for (std::set<std::string> attempted;;) { // each snapshot once
        const deploy::Lvm lvm(TRY(run(deploy::Lvm::list_command())));
        const auto snapshots = backup::snapshots_to_drop(env.node, lvm, disk);
        const auto next = std::ranges::find_if(snapshots, [&](const backup::Snapshot& each) {
            return !attempted.contains(each.path);
        });
        if (next == snapshots.end()) {
            return outcome;
        }
        attempted.insert(next->path);
        if (const auto removed = run(backup::remove_command(*next))) {
            env.reporter.note("removed " + next->path);
        } else {
            outcome = fail(removed.error());
        }
    }
}

std::int64_t discard_granularity(const std::vector<ReplicaSpace>& replicas) {
    std::int64_t chunk = 0;
    for (const ReplicaSpace& replica : replicas) {
        if (discardable_chunk(replica) == 0) {
            return 0;
        }
        chunk = std::max(chunk, discardable_chunk(replica));
    }
    return chunk;
}

/// Users' thin snapshots, too: a later volume of that name must not inherit them.
Status remove_backup_bases(Environment& env, const std::vector<NamedDisk>& disks) {
    NodeSessions nodes(env);
    for (const NamedDisk& disk : disks) {
        const auto replicas = TRY(replica_space(nodes, *disk.volume));
        for (const ReplicaSpace& replica : replicas) {
            for (const auto& each : backup::snapshots_in(replica.node->name(), replica.lvm)) {
                if (each.state != backup::Snapshot::State::unsupported &&
                    each.volume == site::volume_name(*disk.lun, *disk.volume)) {
                    TRY(replica.node->execute(backup::remove_command(each)));
                }
            }
        }
    }
    return {};
}

Result<bool> discard_volume(Environment& env, const site::Topology& topology,
                            const NamedDisk& disk) {
    NodeSessions nodes(env);
    const auto replicas = TRY(replica_space(nodes, *disk.volume));
    const std::int64_t chunk = discard_granularity(replicas);
    if (chunk == 0) {
        return false;
    }
    TRY(prove_unused(env, topology, {disk}));
    const auto live = TRY(read_cluster(env));
    const std::string promoted = TRY(promoted_on(live.state, *disk.lun));
    Session* node = TRY(nodes.open(promoted));
    const std::int64_t bytes = TRY(size_of(*node, *disk.volume));
    const std::string& device = disk.volume->device;
    // --force, because the target holds the device. The last chunk also contains DRBD's metadata.
    TRY(node->execute({"blkdiscard", "--force", "--step", std::to_string(discard_unit), device}, {},
                      std::chrono::hours(24)));
    if (bytes % chunk != 0) {
        TRY(node->execute({"blkdiscard", "--force", "--zeroout", "--offset",
                           std::to_string(bytes - bytes % chunk), device}));
    }
    return true;
}

} // namespace twinsite::operations
