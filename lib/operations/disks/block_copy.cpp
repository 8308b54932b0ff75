#include "lib/operations/disks/block_copy.hpp"

#include "lib/operations/disks/switchover.hpp"
#include "lib/operations/guest/commands.hpp"
#include "lib/operations/storage/driver.hpp"

#include <twinsite/backup/zero_trim.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/disks/space.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace twinsite::operations {

namespace {

constexpr std::chrono::minutes longest_copy_stall{10};
constexpr std::chrono::seconds copy_poll{1};
/// QEMU's requests complete out of order within this distance.
constexpr std::int64_t copy_window = std::int64_t{32} << 20;
/// QEMU is throttled when it is this far ahead of the trimming.
constexpr std::int64_t largest_trim_lag = std::int64_t{1} << 30;
constexpr std::int64_t trim_headroom = 4 * largest_trim_lag;
constexpr int most_failed_trims = 5;
/// Without synchronous writes, a busy guest keeps the job from ever becoming ready.
constexpr int most_polls_near_end = 10;
constexpr std::int64_t most_copy_passes = 5;
constexpr std::int64_t smallest_copy_pass = std::int64_t{1} << 30;
constexpr std::chrono::seconds paused_copy_timeout{30};

/// Of "Capacity: 1048576" or "cur=4096", as virsh prints them; 0 if there is none.
std::int64_t virsh_number(std::string_view text, std::string_view name) {
    const auto words = split(text, " \n:=");
    const auto at = std::ranges::find(words, name);
    return words.end() - at < 2
               ? 0
               : static_cast<std::int64_t>(parse_data_size(at[1], "b").value_or(0));
}

/// The <mirror> that DEVICE has while it is copied.
Result<std::optional<site::Xml>> copy_job_of(Session& host, const site::Xml& domain,
                                             const std::string& device) {
    site::Xml live = TRY(live_domain(host, domain));
    const site::Xml* disk = site::disk_called(live, device);
    const site::Xml* mirror = disk == nullptr ? nullptr : disk->child("mirror");
    return mirror == nullptr ? std::nullopt : std::optional(*mirror);
}

/// Whether a completed write to the <disk> has left its host.
bool writes_bypass_host_cache(const site::Xml& disk) {
    const site::Xml* driver = disk.child("driver");
    return driver != nullptr &&
           (driver->get("cache") == "none" || driver->get("cache") == "directsync");
}

/// Whether a completed guest write can be read at the same offset on the storage node.
bool is_raw_remote_disk(const site::Xml& disk, const site::Lun& lun) {
    const site::Xml* driver = disk.child("driver");
    return (site::capabilities_of(lun).several_paths ? writes_bypass_host_cache(disk)
                                                     : disk.get("type") == "network") &&
           (driver == nullptr || !driver->has("type") || driver->get("type") == "raw");
}

bool passes_discards(const site::Xml* disk) {
    const site::Xml* driver = disk == nullptr ? nullptr : disk->child("driver");
    return driver != nullptr && driver->get("discard") == "unmap";
}

} // namespace

Result<std::int64_t> copyable_bytes(Session& host, const site::Xml& domain,
                                    const std::string& device) {
    if (TRY(copy_job_of(host, domain, device))) {
        return fail(ErrorKind::conflict, fmt::format("another tool is copying {} of {}", device,
                                                     domain.child("name")->text));
    }
    const std::string sizes = TRY(host.run(DomainCommands(domain).disk_sizes(device)));
    if (const std::int64_t bytes = virsh_number(sizes, "Capacity"); bytes > 0) {
        return bytes;
    }
    return fail(ErrorKind::protocol, "libvirt reports no size for " + device);
}

Status check_movable_to(site::Xml domain, const std::string& device, const site::Lun& lun) {
    const site::Capabilities& capabilities = site::capabilities_of(lun);
    if (!capabilities.needs_direct_io) {
        return {};
    }
    const site::Xml* disk = site::disk_called(domain, device);
    return disk != nullptr && writes_bypass_host_cache(*disk)
               ? Status()
               : fail(ErrorKind::conflict,
                      fmt::format("{} needs cache='none' on the {} LUN {}; run \"twinsite "
                                  "vm fix\" and restart the VM first",
                                  device, capabilities.kind, lun.name));
}

Status BlockCopy::prepare() {
    NodeSessions& nodes = nodes_.emplace(env_);
    const site::Capabilities& destination = site::capabilities_of(*to_.lun);
    const auto replicas = TRY(replica_space(nodes, *to_.volume));
    if (from_.volume != nullptr && destination.iscsi &&
        replicas.size() == to_.volume->replicas.size() &&
        is_raw_remote_disk(*site::disk_called(domain_, from_.device), *from_.lun)) {
        chunk_ = discard_granularity(replicas);
    }
    std::int64_t needed = bytes_;
    // QEMU may zero all of a block device first, which can be neither trimmed nor throttled.
    if (chunk_ > 0 && bytes_ > trim_headroom && !destination.block_device) {
        const auto sources = TRY(replica_space(nodes, *from_.volume));
        for (const ReplicaSpace& source : sources) {
            if (const auto* volume = source.lvm.find(source.disk);
                volume != nullptr && volume->thin()) {
                needed = std::min(needed, volume->allocated_bytes() + trim_headroom);
            }
        }
    }
    return driver_of(to_.lun).check_copy_room(nodes, from_, to_, needed);
}

/// The lock outlasts any request of an earlier session that is still running.
Status BlockCopy::open_devices() {
    const Live live = TRY(read_cluster(env_));
    const auto open = [&](const std::string& node) { return nodes_->open(node); };
    source_ = TRY(promoted_on(live.state, *from_.lun).and_then(open));
    copy_ = TRY(promoted_on(live.state, *to_.lun).and_then(open));
    TRY(copy_->lock(fmt::format("/run/twinsite-trim-{}.lock", to_.volume->drbd_minor()),
                    copy_poll));
    if (!backup::has_bulk_requests(*source_) || !backup::has_bulk_requests(*copy_)) {
        chunk_ = 0;
    }
    return copy_->limit_silence(longest_silence_in_move);
}

Status BlockCopy::trim_until(std::int64_t end) {
    const Deadline deadline = env_.deadline(2 * copy_poll);
    TRY(copy_ == nullptr ? open_devices() : Status());
    while (trimmed_ < end && (chunk_ > 0 || in_doubt_) && !deadline.passed(env_.clock)) {
        const backup::CopiedRange range{{source_, from_.volume->device, from_.offset + trimmed_},
                                        {copy_, to_.volume->device, trimmed_},
                                        std::min(backup::block_size, bytes_ - trimmed_)};
        const bool repairs = std::exchange(in_doubt_, true);
        TRY(repairs ? backup::recopy(range) : backup::trim_zeros(range, chunk_));
        in_doubt_ = false;
        trimmed_ += range.bytes;
        if (repairs && ++recopied_ == most_failed_trims) {
            env_.reporter.warning("warning: the rest of the new volume is allocated in full" +
                                  last_error_);
            chunk_ = 0;
        }
    }
    return {};
}

/// A storage node that fails is no reason to stop: the LUN fails over.
Status BlockCopy::follow(Session& host, std::int64_t copied) {
    if (chunk_ == 0 && !in_doubt_) {
        trimmed_ = copied;
    } else if (const Status trimmed = trim_until(copied); !trimmed) {
        last_error_ = ": " + trimmed.error().message;
        copy_ = nullptr;
        nodes_.emplace(env_);
        env_.clock.pause(copy_poll);
    }
    if (const bool lags = copied - trimmed_ > largest_trim_lag; lags != throttled_) {
        TRY(host.execute(DomainCommands(domain_).limit_copy(from_.device, lags ? 1 : 0)));
        throttled_ = lags;
    }
    return {};
}

/// From the start of the disk. It is BYTES_ only when the guest can be paused for the switch.
Result<std::int64_t> BlockCopy::copied_bytes(Session& host) {
    const auto copy = TRY(copy_job_of(host, domain_, from_.device));
    if (!copy) {
        return fail(
            ErrorKind::conflict,
            "the copy has ended: the guest is migrated or was restarted, or the new volume failed");
    }
    lagging_ = copy->get("ready") != "yes";
    if (!lagging_ && synchronous_) { // otherwise even a ready job can fall behind
        return bytes_;
    }
    const std::string job = TRY(host.run(DomainCommands(domain_).copy_progress(from_.device)));
    job_bytes_ = virsh_number(job, "cur"); // includes the guest's writes
    const std::int64_t remaining = std::max<std::int64_t>(0, virsh_number(job, "end") - job_bytes_);
    if (!synchronous_ && remaining <= copy_window) {
        if (!lagging_ || (job_bytes_ > 0 && ++polls_near_end_ > most_polls_near_end)) {
            return bytes_;
        }
    } else if (!synchronous_ &&
               job_bytes_ / most_copy_passes > std::max(bytes_, smallest_copy_pass)) {
        return fail(ErrorKind::timeout,
                    "the guest writes faster than its disk is copied: retry when it is less busy");
    }
    return std::max<std::int64_t>(0, std::min(job_bytes_, bytes_ - remaining) - copy_window);
}

/// With synchronous writes the copy catches up with any guest. But if the disk passes discards,
/// QEMU zeroes the destination first, and can lose a synchronous write that is in flight when the
/// zeroing ends: it overwrites it with data that it has read earlier.
Status BlockCopy::start(Session& host, const site::Xml& disk) {
    site::Xml live = TRY(live_domain(host, domain_));
    synchronous_ =
        !passes_discards(&disk) && !passes_discards(site::disk_called(live, from_.device));
    return host.execute(DomainCommands(domain_).start_copy(from_.device, synchronous_),
                        site::to_text(disk));
}

/// QEMU reports no progress while it zeroes the destination, but DRBD counts the writes.
bool BlockCopy::is_being_zeroed() {
    if (job_bytes_ > 0 || holds_image_files(to_.lun)) {
        return false;
    }
    constexpr std::size_t sectors_written = 6;
    const std::string file = fmt::format("/sys/block/drbd{}/stat", to_.volume->drbd_minor());
    bool advanced = false;
    for (const site::Replica& replica : to_.volume->replicas) {
        Session* node = nodes_->unless_down(replica.node).value_or(nullptr);
        const auto fields = split(node == nullptr ? "" : node->run({"cat", file}).value_or(""));
        if (fields.size() > sectors_written) {
            const std::string& now = fields[sectors_written];
            advanced |= std::exchange(written_sectors_[replica.node], now) != now;
        }
    }
    return advanced;
}

Status BlockCopy::catch_up(Session& host) {
    for (const Deadline deadline = env_.deadline(paused_copy_timeout); lagging_;) {
        if (deadline.passed(env_.clock)) {
            return fail(ErrorKind::timeout, "the copy did not finish while the guest was paused");
        }
        env_.clock.pause(Milliseconds(100));
        TRY(copied_bytes(host).map([](std::int64_t) {}));
    }
    return {};
}

Status BlockCopy::run(Session& host, const site::Xml& disk, Session& guard) {
    TRY(start(host, disk));
    for (Deadline deadline = env_.deadline(longest_copy_stall); !deadline.passed(env_.clock);) {
        const auto [trimmed_before, job_before] = std::pair(trimmed_, job_bytes_);
        const std::int64_t copied = TRY(copied_bytes(host));
        TRY(follow(host, copied));
        report_bytes(env_, host.name(), from_.device, trimmed_, bytes_);
        if (trimmed_ == bytes_) {
            nodes_.reset();
            return guard.keep_alive();
        }
        if (trimmed_ > trimmed_before || (trimmed_ >= copied && job_bytes_ > job_before) ||
            is_being_zeroed()) {
            deadline = env_.deadline(longest_copy_stall);
        }
        TRY(driver_of(to_.lun).check_copy_can_continue(*nodes_, to_));
        TRY(guard.keep_alive());
        if (trimmed_ >= copied) {
            env_.clock.pause(copy_poll);
        }
    }
    return fail(ErrorKind::timeout, "the copy is making no progress" + last_error_);
}

} // namespace twinsite::operations
