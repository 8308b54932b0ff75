#include "lib/operations/disks/zeroed_extents.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/disk_preparation.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <list>

namespace twinsite::operations {

namespace {

/// A killed command stops after this much.
constexpr std::int64_t zeroing_stride = std::int64_t{1} << 30;
constexpr std::chrono::minutes zeroing_timeout{15};

struct SegmentLayout {
    std::string stripes{}; ///< of the last segment; empty unless it is linear or striped
    Session::Words ranges{};
};

Result<SegmentLayout> segment_layout(Session& node, const std::string& path) {
    const std::string listing = TRY(node.run(
        {"lvs", "--noheadings", "--segments", "--options=segtype,stripes,seg_pe_ranges", path}));
    SegmentLayout layout;
    for (const std::string_view line : lines(listing)) {
        const auto words = split(line);
        if (words.size() < 3 || (words[0] != "linear" && words[0] != "striped")) {
            return SegmentLayout();
        }
        layout.stripes = words[1];
        layout.ranges.insert(layout.ranges.end(), words.begin() + 2, words.end());
    }
    return layout;
}

std::string zeroing_tag(const site::Volume& volume) {
    return fmt::format("twinsite.zeroing={}", volume.drbd_minor());
}

/// After a discard, the contents of the extents would be undefined again.
Session::Words zeroing_removal(const site::Volume& volume) {
    return {"lvremove", "--yes",
            "--config", "devices/issue_discards=0",
            "--select", fmt::format(R"(lv_tags={{"{}"}})", zeroing_tag(volume))};
}

struct ZeroingVolume {
    Session* node = nullptr;
    std::string path;
    std::int64_t bytes = 0;
};

/// Like lvextend, it prefers the physical volumes that DISK is on.
Result<ZeroingVolume> create_zeroing_volume(Session& node, const site::Volume& volume,
                                            const deploy::LogicalVolume& disk,
                                            const SegmentLayout& layout) {
    const Session::Words anywhere{
        "lvcreate",
        "--yes",
        "--name=" + disk.name + "+zeroing",
        "--addtag=" + zeroing_tag(volume),
        "--stripes=" + layout.stripes,
        fmt::format("--size={}b", deploy::backing_bytes(volume) - disk.bytes),
        disk.group};
    Session::Words nearby = anywhere;
    for (const std::string& range : layout.ranges) {
        std::string device = range.substr(0, range.rfind(':'));
        if (std::ranges::count(nearby, device) == 0) {
            nearby.push_back(std::move(device));
        }
    }
    TRY(node.defer(zeroing_removal(volume), 2 * zeroing_timeout));
    TRY(node.execute(nearby) ? Status() : node.execute(anywhere));
    const std::string path = disk.path + "+zeroing";
    const std::string size = TRY(node.run({"blockdev", "--getsize64", path}));
    const std::int64_t bytes = TRY(parse_integer(trim(size), 1, INT64_MAX));
    return ZeroingVolume{&node, path, bytes};
}

Status zero_stride(const ZeroingVolume& volume, std::int64_t offset) {
    if (offset >= volume.bytes) {
        return volume.node->keep_alive();
    }
    return volume.node->execute(
        {"blkdiscard", "--force", "--zeroout", "--offset", std::to_string(offset), "--length",
         std::to_string(std::min(zeroing_stride, volume.bytes - offset)), volume.path},
        {}, zeroing_timeout);
}

Status zero_in_parallel(Environment& env, const std::vector<ZeroingVolume>& volumes) {
    std::int64_t total = 0;
    for (const ZeroingVolume& volume : volumes) {
        env.reporter.activity(volume.node->name(), "zero the new space");
        total = std::max(total, volume.bytes);
    }
    for (std::int64_t offset = 0; offset < total; offset += zeroing_stride) {
        std::list<std::future<Status>> running;
        for (const ZeroingVolume& volume : volumes) {
            running.push_back(std::async(std::launch::async, zero_stride, volume, offset));
        }
        for (auto& each : running) {
            TRY(each.get());
        }
        report_bytes(env, env.node, "zero", std::min(total, offset + zeroing_stride), total);
    }
    return {};
}

} // namespace

Status remove_zeroing_volumes(NodeSessions& nodes, const site::Volume& volume) {
    const auto replicas = TRY(replica_space(nodes, volume));
    for (const ReplicaSpace& replica : replicas) {
        const deploy::LogicalVolume* disk = replica.lvm.find(replica.disk);
        if (disk != nullptr && replica.lvm.find(disk->path + "+zeroing") != nullptr) {
            TRY(replica.node->execute(zeroing_removal(volume)));
        }
    }
    return {};
}

Result<ExtentRanges> zero_free_extents(NodeSessions& nodes, const site::Volume& volume,
                                       const std::map<std::string, deploy::Lvm>& lvm) {
    std::vector<ZeroingVolume> created;
    for (const site::Replica& at : volume.replicas) {
        if (!lvm.contains(at.node)) {
            continue; // it is down, and gets the new space by a resync
        }
        const deploy::LogicalVolume* disk = lvm.at(at.node).find(at.disk);
        if (disk != nullptr && disk->starts_zeroed()) {
            continue;
        }
        Session* node = TRY(nodes.open(at.node));
        SegmentLayout layout;
        if (disk != nullptr && disk->bytes < deploy::backing_bytes(volume)) {
            layout = TRY(segment_layout(*node, disk->path));
        }
        if (disk == nullptr || layout.stripes.empty()) {
            nodes.env().reporter.warning(fmt::format(
                "warning: the new space of {} on {} is not being zeroed and may contain old data",
                at.disk, at.node));
            continue;
        }
        created.push_back(TRY(create_zeroing_volume(*node, volume, *disk, layout)));
    }
    TRY(zero_in_parallel(nodes.env(), created));
    ExtentRanges ranges;
    for (const ZeroingVolume& each : created) {
        SegmentLayout layout = TRY(segment_layout(*each.node, each.path));
        if (layout.ranges.empty()) {
            return fail(ErrorKind::protocol, "LVM does not report the extents of " + each.path);
        }
        ranges[each.node->name()] = std::move(layout.ranges);
        TRY(each.node->undo());
    }
    return ranges;
}

} // namespace twinsite::operations
