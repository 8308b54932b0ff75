#include "lib/operations/disks/image_writes.hpp"

#include "lib/operations/disks/datastore_images.hpp"
#include "lib/operations/disks/image_exports.hpp"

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
        files_.emplace_back(image, disk);
        return image_allocation(env_, {disk.lun, disk.volume, disk.file}).map([](const auto&) {});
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
    Write write{image, disk.lun, disk.volume};
    // Other slices of the volume may belong to running VMs.
    const site::ResourceState* target = live.state.resource(site::target_id(disk.lun->name));
    write.revokes_grants = !shares_volume && target != nullptr && !target->running.empty();
    write.target.progress = [this, name, what = image.name, total = image.bytes](
                                std::int64_t done) { report_bytes(env_, name, what, done, total); };
    write.space = TRY(replica_space(nodes_, *disk.volume));
    auto& replicas = write.target.replicas;
    replicas.push_back({{promoted, disk.volume->device, disk.offset}});
    bool has_snapshot = !sources_.empty();
    for (const ReplicaSpace& replica : write.space) {
        const std::int64_t chunk = replica.lvm.chunk_bytes(replica.disk);
        has_snapshot |= !replica.lvm.thick_snapshots_of(replica.disk).empty();
        const auto state = replica_state(*replica.node, *disk.lun);
        if (replica.node != promoted && state && state->current) {
            replicas.push_back({{replica.node, replica.disk, disk.offset}, chunk});
        } else { // one that lags cannot be compared; it shares the promoted replica's estimate
            replicas.front().chunk_bytes = std::max(replicas.front().chunk_bytes, chunk);
        }
    }
    write.target.piece_bytes = has_snapshot ? smallest_snapshot_chunk : smallest_thin_chunk;
    write.estimates.assign(replicas.size(), {.written_bytes = image.bytes});
    writes_.push_back(std::move(write));
    return {};
}

Status ImageWrites::check_estimates() const {
    std::map<std::pair<const Session*, std::string>, std::vector<std::int64_t>> pools;
    for (const Write& write : writes_) {
        for (const ReplicaSpace& replica : write.space) {
            backup::WriteEstimate estimate = write.estimates.front();
            for (std::size_t i = 1; i < write.estimates.size(); ++i) {
                if (write.target.replicas[i].device.session == replica.node) {
                    estimate = write.estimates[i];
                }
            }
            TRY(replica.check(estimate.written_bytes,
                              preserved_in(replica, sources_, estimate.differing_bytes)));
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
    for (const auto& [image, disk] : files_) {
        const NamedDisk to{disk.lun, disk.volume, disk.file};
        std::int64_t growth = image.bytes - TRY(image_allocation(env_, to)).value_or(0);
        const auto check = [&] {
            return check_datastore_room(env_, to,
                                        needed[to.lun] + std::max<std::int64_t>(growth, 0));
        };
        if (!check()) {
            for (std::int64_t block = 0; block < image.blocks(); ++block) {
                growth -= TRY(image.digest(block)) == backup::zero_block_digest()
                              ? backup::block_size
                              : 0;
            }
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
        write.estimates = TRY(backup::estimate_writes(write.image, write.target));
    }
    for (Write& write : writes_) {
        write.space = TRY(replica_space(nodes_, *write.volume));
    }
    return check_estimates();
}

Status ImageWrites::write() {
    for (const auto& [image, disk] : files_) {
        if (const Status written = write_image_file(env_, image, disk); !written) {
            return fail(written.error().in("not finished, run it again"));
        }
    }
    for (const Write& write : writes_) {
        TRY(write.revokes_grants ? revoke_grants(env_, *write.lun, *write.volume) : Status());
        backup::MirrorTarget target = write.target;
        TimePoint next_check = env_.clock.now();
        target.before_write = [&]() -> Status {
            if (env_.clock.now() >= next_check) {
                TRY(operations::check_space(nodes_, *write.volume, 0));
                next_check = env_.clock.now() + space_check_interval;
            }
            return {};
        };
        const backup::Device& device = target.replicas.front().device;
        env_.reporter.activity(device.session->name(),
                               fmt::format("write {} ({}) to {}", write.image.name,
                                           in_mib(write.image.bytes), device.path));
        if (const auto written = backup::write_mirror(write.image, target); !written) {
            return fail(written.error().in("not finished, run it again"));
        }
    }
    return {};
}

} // namespace twinsite::operations
