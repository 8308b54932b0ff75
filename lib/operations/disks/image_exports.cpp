#include "lib/operations/disks/image_exports.hpp"

#include <twinsite/base/datastore_layout.hpp>
#include <twinsite/base/json_input.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/operations/json.hpp>

#include <fmt/format.h>

#include <nlohmann/json.hpp>

namespace twinsite::operations {

namespace {

constexpr std::chrono::hours longest_export_silence{1};
constexpr std::chrono::minutes image_scan_timeout{30};

Result<std::string> trimmed_output(Session& node, Session::Words argv) {
    return node.run(std::move(argv)).map([](const auto& text) { return std::string(trim(text)); });
}

} // namespace

Status ImageExports::defer(Session& node, const Session::Words& argv) {
    undo_.emplace_back(&node, argv);
    return node.defer(argv, longest_export_silence);
}

Status ImageExports::close() {
    mounts_.clear();
    images_.clear();
    for (; !undo_.empty(); undo_.pop_back()) {
        TRY(undo_.back().first->execute(undo_.back().second));
    }
    return {};
}

Result<std::string> ImageExports::scratch_directory(Session& node) {
    std::string path =
        TRY(trimmed_output(node, {"mktemp", "-d", "/var/tmp/twinsite-image-XXXXXXXX"}));
    TRY(defer(node, {"rm", "-rf", "--one-file-system", path}));
    return path;
}

/// The journal has to be replayed, which takes a writable overlay.
Result<std::string> ImageExports::mount_snapshot(Session& node, const std::string& snapshot) {
    const std::filesystem::path scratch = TRY(scratch_directory(node));
    const std::string overlay = scratch.filename();
    const std::string sectors = TRY(trimmed_output(node, {"blockdev", "--getsz", snapshot}));
    TRY(node.execute({"truncate", "--size=2G", scratch / "changes"})); // twice the largest journal
    const std::string loop =
        TRY(trimmed_output(node, {"losetup", "--find", "--show", scratch / "changes"}));
    const Status mapped = defer(node, {"dmsetup", "remove", "--retry", overlay}).and_then([&] {
        return node.execute({"dmsetup", "create", overlay, "--verifyudev", "--table",
                             fmt::format("0 {} snapshot {} {} N 8", sectors, snapshot, loop)});
    });
    TRY(node.execute({"losetup", "--detach", loop})); // takes effect when the overlay is removed
    TRY(mapped);
    std::string directory = scratch / "mount";
    TRY(defer(node, {"umount", "--lazy", directory}));
    TRY(node.execute({"mount", "--mkdir", "-t", "ext4", "-o", "ro,nosuid,nodev,noexec",
                      "/dev/mapper/" + overlay, directory}));
    return directory;
}

Result<ExportedImage> ImageExports::in_snapshot(Session& node, const std::string& snapshot,
                                                const site::DomainDisk& disk) {
    const std::pair key(&node, snapshot);
    if (!mounts_.contains(key)) {
        mounts_.emplace(key, TRY(mount_snapshot(node, snapshot)));
    }
    const std::string file =
        fmt::format("{}/{}/{}", mounts_.at(key), datastore::export_directory, disk.file);
    if (!images_.contains(file)) {
        const auto image = open(node, file, disk.format, false);
        if (!image) {
            return fail(
                image.error().in(fmt::format("cannot read {} in the snapshot", disk.place)));
        }
        images_.emplace(file, *image);
    }
    return images_.at(file);
}

Result<ExportedImage> ImageExports::open(Session& node, const std::string& file,
                                         const std::string& format, bool writable) {
    const std::string scratch = TRY(scratch_directory(node));
    const std::string raw = scratch + "/raw";
    const std::string pid = scratch + "/pid";
    const Json image{
        {"node-name", "image"},
        {"driver", format},
        {"read-only", !writable},
        {"cache", {{"direct", true}}},
        {"detect-zeroes", "on"},
        {"file", {{"driver", "file"}, {"filename", file}, {"cache", {{"direct", true}}}}}};
    const Json fuse{{"type", "fuse"},    {"id", "raw"},          {"node-name", "image"},
                    {"mountpoint", raw}, {"writable", writable}, {"allow-other", "off"}};
    TRY(node.execute({"touch", raw}));
    TRY(defer(node, {"start-stop-daemon", "--stop", "--oknodo", "--retry=TERM/100/KILL/5",
                     "--name=qemu-storage-da", "--pidfile", pid}));
    TRY(node.execute({"qemu-storage-daemon", "--daemonize", "--pidfile", pid, "--blockdev",
                      image.dump(), "--export", fuse.dump()}));
    const std::string size = TRY(trimmed_output(node, {"stat", "--format=%s", raw}));
    const std::int64_t bytes = TRY(parse_integer(size, 1, INT64_MAX));
    return ExportedImage{{&node, raw, 0}, bytes, file, format};
}

std::vector<backup::BlockState> allocated_blocks(std::string_view map, std::int64_t bytes) {
    using backup::block_size;
    std::vector states(static_cast<std::size_t>((bytes + block_size - 1) / block_size),
                       backup::BlockState::unallocated);
    Json extents = try_parse_json<Json>(map);
    std::int64_t end = 0;
    for (Json& extent : extents) {
        if (!extent.is_object() || extent["start"] != end ||
            !extent["length"].is_number_integer()) {
            return {};
        }
        const auto length = extent["length"].get<std::int64_t>();
        if (length <= 0 || length > bytes - end) {
            return {};
        }
        if (extent["zero"] != true) {
            std::fill(states.begin() + end / block_size,
                      states.begin() + (end + length - 1) / block_size + 1,
                      backup::BlockState::changed);
        }
        end += length;
    }
    return end == bytes ? states : std::vector<backup::BlockState>();
}

std::vector<backup::BlockState> allocated_blocks(const ExportedImage& image) {
    if (image.format.empty()) {
        return {};
    }
    const auto map = image.device.session->run(
        {"qemu-img", "map", "--output=json", "-f", image.format, image.file}, {},
        image_scan_timeout);
    return allocated_blocks(map.value_or(""), image.bytes);
}

} // namespace twinsite::operations
