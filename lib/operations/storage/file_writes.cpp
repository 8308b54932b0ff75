#include "lib/operations/storage/file_writes.hpp"

#include "lib/operations/disks/image_exports.hpp"
#include "lib/operations/storage/images.hpp"
#include "lib/operations/storage/replica_watch.hpp"

#include <twinsite/operations/disks/space.hpp>
#include <twinsite/site/datastore.hpp>

#include <fmt/format.h>

namespace twinsite::operations {

namespace {

constexpr std::chrono::minutes image_check_timeout{30};
constexpr std::int64_t qcow2_cluster_bytes = 65536;

bool is_reusable_image(Environment& env, const site::DomainDisk& disk, std::int64_t bytes) {
    if (disk.format.empty() ||
        image_capacity(env, {disk.lun, disk.volume, disk.file}, disk.format).value_or(0) < bytes) {
        return false;
    }
    const auto check =
        env.remote.run(env.node, {{"qemu-img", "check", "-q", "-f", disk.format, "-r", "leaks",
                                   site::image_path(*disk.lun, disk.file)},
                                  {},
                                  image_check_timeout});
    constexpr int format_has_no_checks = 63;
    return check && (check->ok() || check->exit_code == format_has_no_checks);
}

/// ext4 writes its journal and inode tables in bursts, which exceed what the usual fill limit
/// leaves of a small snapshot.
std::int64_t metadata_margin(const ReplicaSpace& replica) {
    constexpr std::int64_t largest_margin = std::int64_t{256} << 20;
    std::int64_t margin = 0;
    for (const deploy::LogicalVolume& snapshot : replica.lvm.thick_snapshots_of(replica.disk)) {
        margin = std::max(margin, std::min(snapshot.bytes / 5, largest_margin));
    }
    return margin;
}

/// An estimate is not enough: the file system decides where data goes, and other guests keep
/// writing. So no block is written unless there was room for all of it a moment ago.
class DatastoreAllowance {
public:
    DatastoreAllowance(ReplicaWatch& watch, NamedDisk image, std::int64_t block_bytes)
        : watch_(watch)
        , image_(std::move(image))
        , block_bytes_(block_bytes) {}

    Status take_block() {
        Environment& env = watch_.nodes().env();
        if (blocks_ == 0 || env.clock.now() >= expiry_) {
            const auto replicas = TRY(watch_.space());
            TRY(check_datastore_room(env, image_, 0));
            blocks_ = most_blocks;
            for (const ReplicaSpace& replica : replicas) {
                const std::int64_t margin = metadata_margin(replica);
                TRY(replica.check(margin + block_bytes_));
                while (blocks_ > 1 &&
                       !replica.check(margin + blocks_ * block_bytes_ * journal_factor)) {
                    blocks_ /= 2;
                }
            }
            expiry_ = env.clock.now() + std::chrono::seconds(2);
        }
        --blocks_;
        return {};
    }

private:
    static constexpr std::int64_t most_blocks = 256;
    /// Each small write can cost several blocks of the file system's journal.
    static constexpr std::int64_t journal_factor = 8;

    ReplicaWatch& watch_;
    NamedDisk image_;
    std::int64_t block_bytes_;
    std::int64_t blocks_ = 0;
    TimePoint expiry_{};
};

} // namespace

Result<backup::WriteEstimate> estimate_image_file(Environment& env, const backup::Image& contents,
                                                  const site::DomainDisk& disk,
                                                  backup::MirrorTarget target) {
    if (!is_reusable_image(env, disk, contents.bytes)) {
        return backup::WriteEstimate{.written_bytes = TRY(nonzero_bytes(contents))};
    }
    Session here = TRY(env.remote.open_session(env.node));
    const std::string path = site::image_path(*disk.lun, disk.file);
    target.replicas.front().device =
        TRY(ImageExports().open(here, path, disk.format, false)).device;
    target.cluster_bytes = qcow2_cluster_bytes;
    const auto estimates = TRY(backup::estimate_writes(contents, target));
    TRY(here.undo());
    return estimates.front();
}

Status write_image_file(NodeSessions& nodes, const backup::Image& contents,
                        const site::DomainDisk& disk, backup::MirrorTarget target) {
    Environment& env = nodes.env();
    const NamedDisk image{disk.lun, disk.volume, disk.file};
    const std::string format = disk.format.empty() ? "qcow2" : disk.format;
    if (!is_reusable_image(env, disk, contents.bytes)) {
        TRY(create_image(env, image, contents.bytes, format));
        target.piece_bytes = qcow2_cluster_bytes;
    }
    Session here = TRY(env.remote.open_session(env.node));
    const std::string path = site::image_path(*disk.lun, disk.file);
    target.replicas.front().device = TRY(ImageExports().open(here, path, format, true)).device;
    ReplicaWatch watch(nodes, *disk.volume);
    DatastoreAllowance allowance(watch, image, file_write_reserve(contents));
    target.before_write = [&] { return allowance.take_block(); };
    env.reporter.activity(
        env.node, fmt::format("write {} ({}) to {}", contents.name, in_mib(contents.bytes), path));
    TRY(backup::write_mirror(contents, target).map([](std::int64_t) {}));
    return here.undo();
}

Result<std::int64_t> nonzero_bytes(const backup::Image& contents) {
    std::int64_t bytes = 0;
    for (std::int64_t block = 0; block < contents.blocks(); ++block) {
        if (TRY(contents.digest(block)) != backup::zero_block_digest()) {
            bytes += contents.bytes_in(block);
        }
    }
    return bytes;
}

} // namespace twinsite::operations
