#include "lib/operations/disks/image_writes.hpp"

#include <twinsite/base/tool_commands.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

constexpr std::int64_t smallest_snapshot_chunk = 4096;
constexpr std::int64_t smallest_thin_chunk = 65536;

/// What differs from the snapshot being rolled back to is saved in it already, and in older ones.
std::map<std::string, std::int64_t> preserved_in(const ReplicaSpace& replica,
                                                 const std::vector<backup::Snapshot>& sources,
                                                 std::int64_t differing_bytes) {
    std::map<std::string, std::int64_t> preserved;
    for (const backup::Snapshot& each : backup::snapshots_in(replica.node->name(), replica.lvm)) {
        if (std::ranges::any_of(sources, [&](const backup::Snapshot& source) {
                return each.node == source.node &&
                       (each.path == source.path || each.time < source.time);
            })) {
            preserved[each.path] = differing_bytes;
        }
    }
    return preserved;
}

/// A thick snapshot must save whatever is written, even if it has not changed.
std::int64_t piece_bytes_for(const std::vector<ReplicaSpace>& replicas, bool is_rollback) {
    const bool has_snapshot = std::ranges::any_of(replicas, [](const ReplicaSpace& each) {
        return !each.lvm.thick_snapshots_of(each.disk).empty();
    });
    return has_snapshot || is_rollback ? smallest_snapshot_chunk : smallest_thin_chunk;
}

backup::Image zero_image(std::string name, std::int64_t bytes) {
    backup::Image image{std::move(name), bytes};
    image.read = [size = image](std::int64_t block) {
        return std::string(static_cast<std::size_t>(size.bytes_in(block)), '\0');
    };
    image.digest = [whole = image](std::int64_t block) -> Result<std::string> {
        return whole.bytes_in(block) == backup::block_size
                   ? backup::zero_block_digest()
                   : backup::digest_of(TRY(whole.read(block)));
    };
    return image;
}

} // namespace

Result<backup::Copy> replica_state(Session& node, const site::Lun& lun) {
    const std::string roles = TRY(node.run(drbdadm::command({"role", lun.name})));
    const std::string states = TRY(node.run(drbdadm::command({"dstate", lun.name})));
    return backup::copy_from(lun, node.name(), roles, states);
}

ImageWrites::ImageWrites(NodeSessions& nodes, std::vector<backup::Snapshot> sources)
    : env_(nodes.env())
    , nodes_(nodes)
    , sources_(std::move(sources)) {}

Status ImageWrites::add(const backup::Image& image, const site::DomainDisk& disk,
                        bool shares_volume) {
    if (const site::Client* client = disk.lun->client_of(*disk.volume)) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} is exported to {}; run \"twinsite volume unexport\" first",
                                disk.place, client->initiator));
    }
    DiskWrite write{image, disk};
    TRY(driver_of(disk.lun).prepare_write(nodes_, write));
    write.revokes_grants &= !shares_volume; // its other slices may belong to running VMs
    write.target.piece_bytes =
        std::max(write.target.piece_bytes, piece_bytes_for(write.space, !sources_.empty()));
    write.estimates.assign(write.target.replicas.size(), {.written_bytes = image.bytes});
    writes_.push_back(std::move(write));
    return {};
}

Status ImageWrites::add_zeros_after(std::int64_t bytes, const NamedDisk& disk) {
    const std::int64_t rest = TRY(driver_of(disk.lun).capacity_for(nodes_, disk, bytes)) - bytes;
    const std::string name = name_of(disk);
    return rest <= 0 ? Status()
                     : add(zero_image("zeros for the rest of " + name, rest),
                           {{}, name, disk.lun, disk.volume, bytes, rest});
}

Status ImageWrites::check_estimates() const {
    std::map<std::pair<const Session*, std::string>, std::vector<std::int64_t>> pools;
    // Several images or slices may be on one volume, and so share its snapshots.
    std::map<std::pair<const Session*, std::string>, backup::WriteEstimate> totals;
    for (const DiskWrite& write : writes_) {
        for (const ReplicaSpace& replica : write.space) {
            backup::WriteEstimate estimate = write.estimates.front();
            for (std::size_t i = 1; i < write.estimates.size(); ++i) {
                if (write.target.replicas[i].device.session == replica.node) {
                    estimate = write.estimates[i];
                }
            }
            backup::WriteEstimate& total = totals[{replica.node, replica.disk}];
            total.written_bytes += estimate.written_bytes;
            total.differing_bytes += estimate.differing_bytes;
            TRY(replica.check(total.written_bytes + write.reserve_bytes,
                              preserved_in(replica, sources_, total.differing_bytes)));
            const deploy::LogicalVolume* volume = replica.lvm.find(replica.disk);
            if (volume != nullptr && volume->thin()) {
                auto& demands = pools[{replica.node, volume->pool}];
                demands.push_back(replica.lvm.pool_demand(*volume, estimate.written_bytes));
                TRY(replica.check_allocation(volume->pool, demands));
            }
        }
    }
    return {};
}

Status ImageWrites::check_space() {
    std::map<const site::Lun*, std::int64_t> needed;
    for (const DiskWrite& write : writes_) {
        TRY(driver_of(write.disk.lun).check_write_room(env_, write, needed[write.disk.lun]));
    }
    if (check_estimates()) {
        return {};
    }
    for (DiskWrite& write : writes_) {
        env_.reporter.activity(env_.node, "calculate the space needed for " + write.image.name);
        write.estimates = TRY(driver_of(write.disk.lun).estimate(env_, write));
    }
    for (DiskWrite& write : writes_) {
        write.space = TRY(replica_space(nodes_, *write.disk.volume));
    }
    return check_estimates();
}

Status ImageWrites::write() {
    // Files first: only their locks reveal a user outside libvirt.
    std::stable_partition(writes_.begin(), writes_.end(),
                          [](const DiskWrite& each) { return holds_image_files(each.disk.lun); });
    for (const DiskWrite& write : writes_) {
        const Status written = driver_of(write.disk.lun).write(nodes_, write);
        if (!written) {
            return fail(written.error().in("not finished, run it again"));
        }
    }
    return {};
}

Status erase_after(Environment& env, std::int64_t bytes, const NamedDisk& disk) {
    NodeSessions nodes(env);
    ImageWrites writes(nodes);
    TRY(writes.add_zeros_after(bytes, disk));
    TRY(writes.check_space());
    return writes.write();
}

} // namespace twinsite::operations
