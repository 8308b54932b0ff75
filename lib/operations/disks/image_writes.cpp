#include "lib/operations/disks/image_writes.hpp"

#include "lib/operations/disks/datastore_images.hpp"
#include "lib/operations/disks/file_writes.hpp"

#include <twinsite/base/tool_commands.hpp>
#include <twinsite/operations/grants.hpp>
#include <twinsite/site/ids.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

constexpr std::int64_t smallest_snapshot_chunk = 4096;
constexpr std::int64_t smallest_thin_chunk = 65536;
constexpr Milliseconds space_check_interval{2000};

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
    if (!disk.file.empty()) {
        return add_file(image, disk);
    }
    if (disk.lun->is_datastore()) {
        return fail(ErrorKind::conflict,
                    fmt::format("datastore {0} cannot be overwritten as a whole; name a VM, or an "
                                "image such as {0}/web.qcow2",
                                disk.lun->name));
    }
    const auto live = TRY(read_cluster(env_));
    const std::string name = TRY(promoted_on(live.state, *disk.lun));
    Session* promoted = TRY(nodes_.open(name));
    const std::int64_t room = TRY(disk.bytes > 0 ? disk.bytes : size_of(*promoted, *disk.volume));
    TRY(check_fits({disk.lun, disk.volume}, room, image.bytes));
    Write write{image, disk};
    // Other slices of the volume may belong to running VMs.
    const site::ResourceState* target = live.state.resource(site::target_id(disk.lun->name));
    write.revokes_grants = !shares_volume && target != nullptr && !target->running.empty();
    write.target.progress = [this, name, what = image.name, total = image.bytes](
                                std::int64_t done) { report_bytes(env_, name, what, done, total); };
    write.space = TRY(replica_space(nodes_, *disk.volume));
    auto& replicas = write.target.replicas;
    replicas.push_back({{promoted, disk.volume->device, disk.offset}});
    for (const ReplicaSpace& replica : write.space) {
        const std::int64_t chunk = replica.lvm.chunk_bytes(replica.disk);
        const auto state = replica_state(*replica.node, *disk.lun);
        if (replica.node != promoted && state && state->current) {
            replicas.push_back({{replica.node, replica.disk, disk.offset}, chunk});
        } else { // one that lags cannot be compared; it shares the promoted replica's estimate
            replicas.front().chunk_bytes = std::max(replicas.front().chunk_bytes, chunk);
        }
    }
    write.target.piece_bytes = piece_bytes_for(write.space, !sources_.empty());
    write.estimates.assign(replicas.size(), {.written_bytes = image.bytes});
    writes_.push_back(std::move(write));
    return {};
}

Status ImageWrites::add_zeros_after(std::int64_t bytes, const NamedDisk& disk) {
    if (!disk.file.empty()) {
        return {};
    }
    const auto live = TRY(read_cluster(env_));
    const std::string node = TRY(promoted_on(live.state, *disk.lun));
    Session* promoted = TRY(nodes_.open(node));
    const std::int64_t rest = TRY(size_of(*promoted, *disk.volume)) - bytes;
    const std::string name = site::volume_name(*disk.lun, *disk.volume);
    return rest <= 0 ? Status()
                     : add(zero_image("zeros for the rest of " + name, rest),
                           {{}, name, disk.lun, disk.volume, bytes, rest});
}

Status ImageWrites::add_file(const backup::Image& image, const site::DomainDisk& disk) {
    TRY(image_allocation(env_, {disk.lun, disk.volume, disk.file}).map([](const auto&) {}));
    Write write{image, disk};
    write.space = TRY(replica_space(nodes_, *disk.volume));
    std::int64_t& chunk = write.target.replicas.emplace_back().chunk_bytes;
    for (const ReplicaSpace& replica : write.space) {
        chunk = std::max(chunk, replica.lvm.chunk_bytes(replica.disk));
    }
    write.target.piece_bytes = piece_bytes_for(write.space, !sources_.empty());
    write.target.progress = [this, what = image.name, total = image.bytes](std::int64_t done) {
        report_bytes(env_, env_.node, what, done, total);
    };
    write.estimates = {{.written_bytes = image.bytes}};
    writes_.push_back(std::move(write));
    return {};
}

Status ImageWrites::check_estimates() const {
    std::map<std::pair<const Session*, std::string>, std::vector<std::int64_t>> pools;
    // Several images or slices may be on one volume, and so share its snapshots.
    std::map<std::pair<const Session*, std::string>, backup::WriteEstimate> totals;
    for (const Write& write : writes_) {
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
            const std::int64_t reserve =
                write.disk.file.empty() ? 0 : file_write_reserve(write.image);
            TRY(replica.check(total.written_bytes + reserve,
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

Status ImageWrites::check_room_for_files() const {
    std::map<const site::Lun*, std::int64_t> needed;
    for (const Write& write : writes_) {
        const backup::Image& image = write.image;
        const NamedDisk to{write.disk.lun, write.disk.volume, write.disk.file};
        if (to.file.empty()) {
            continue;
        }
        std::int64_t growth = image.bytes - TRY(image_allocation(env_, to)).value_or(0);
        const auto check = [&] {
            return check_datastore_room(env_, to,
                                        needed[to.lun] + std::max<std::int64_t>(growth, 0));
        };
        if (!check()) {
            growth -= image.bytes - TRY(nonzero_bytes(image));
            TRY(check());
        }
        needed[to.lun] += std::max<std::int64_t>(growth, 0);
    }
    return {};
}

Status ImageWrites::check_space() {
    TRY(check_room_for_files());
    if (check_estimates()) {
        return {};
    }
    for (Write& write : writes_) {
        env_.reporter.activity(env_.node, "calculate the space needed for " + write.image.name);
        if (write.disk.file.empty()) {
            write.estimates = TRY(backup::estimate_writes(write.image, write.target));
        } else {
            write.estimates = {
                TRY(estimate_image_file(env_, write.image, write.disk, write.target))};
        }
    }
    for (Write& write : writes_) {
        write.space = TRY(replica_space(nodes_, *write.disk.volume));
    }
    return check_estimates();
}

Status ImageWrites::write_volume(const Write& write) {
    const site::DomainDisk& disk = write.disk;
    TRY(write.revokes_grants ? revoke_grants(env_, *disk.lun, *disk.volume) : Status());
    backup::MirrorTarget target = write.target;
    TimePoint next_check = env_.clock.now();
    target.before_write = [&]() -> Status {
        if (env_.clock.now() >= next_check) {
            TRY(operations::check_space(nodes_, *disk.volume, 0));
            next_check = env_.clock.now() + space_check_interval;
        }
        return {};
    };
    const backup::Device& device = target.replicas.front().device;
    env_.reporter.activity(device.session->name(),
                           fmt::format("write {} ({}) to {}", write.image.name,
                                       in_mib(write.image.bytes), device.path));
    return backup::write_mirror(write.image, target).map([](std::int64_t) {});
}

Status ImageWrites::write() {
    // Files first: only their locks reveal a user outside libvirt.
    std::stable_partition(writes_.begin(), writes_.end(),
                          [](const Write& each) { return !each.disk.file.empty(); });
    for (const Write& write : writes_) {
        const Status written = write.disk.file.empty() ? write_volume(write)
                                                       : write_image_file(nodes_, write.image,
                                                                          write.disk, write.target);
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
