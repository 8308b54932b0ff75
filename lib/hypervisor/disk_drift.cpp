#include <twinsite/base/handle.hpp>
#include <twinsite/hypervisor/disk_drift.hpp>

#include <fcntl.h>
#include <sys/fsuid.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <system_error>
#include <vector>

namespace twinsite::hypervisor {

namespace {

bool is_path(const Disk& disk) {
    return disk.kind == DiskKind::file || disk.kind == DiskKind::block;
}

std::string comparable(const Disk& disk) {
    return is_path(disk) ? std::filesystem::path(disk.source).lexically_normal().string()
                         : disk.source;
}

/// The same storage, as far as XML tells; by which address a LUN is reached does not matter.
bool same_source(const Disk& a, const Disk& b) {
    if (a.kind == DiskKind::other && b.kind == DiskKind::other) {
        return true; // nobody snapshots or copies from one such disk to another
    }
    // libvirt may name one device as a file and as a block device.
    return comparable(a) == comparable(b) && (a.kind == b.kind || (is_path(a) && is_path(b))) &&
           a.slice_offset == b.slice_offset && a.slice_size == b.slice_size;
}

/// Whether what the guest writes there is kept, and in one place that the file names.
bool counts(const Disk& disk) {
    const bool empty = disk.kind == DiskKind::other && disk.source.empty();
    return !disk.removable && !disk.transient && !empty && !disk.target.empty();
}

/// The guest stayed where its start had put it: the file was changed since, on purpose.
bool never_moved(const Definition& live, const Disk& disk) {
    const auto started = live.started_with.find(disk.target);
    return started != live.started_with.end() && started->second == disk.source;
}

using ByTarget = std::map<std::string, const Disk*>;

ByTarget by_target(const Definition& definition) {
    ByTarget disks;
    for (const Disk& disk : definition.disks) {
        if (counts(disk)) {
            disks.emplace(disk.target, &disk);
        }
    }
    return disks;
}

bool lies_above(const Disk& runs, const Disk& wanted) {
    const std::string base = comparable(wanted);
    return std::any_of(runs.backing.begin(), runs.backing.end(), [&](const auto& low) {
        return low == wanted.source || std::filesystem::path(low).lexically_normal() == base;
    });
}

std::optional<DiskDrift> drift_of(const Disk& wanted, const Disk& runs, const Definition& live) {
    if (same_source(wanted, runs) || never_moved(live, runs)) {
        return std::nullopt;
    }
    return DiskDrift{.kind = lies_above(runs, wanted) ? DriftKind::overlay : DriftKind::moved,
                     .target = wanted.target,
                     .runs_on = runs.source,
                     .file_says = wanted.source,
                     .local_file = runs.kind == DiskKind::file};
}

/// Of a disk that the file has under another target by now, as with another bus.
std::optional<DiskDrift> drift_of_renamed(const ByTarget& wanted, const Disk& runs,
                                          const Definition& live) {
    const auto started = live.started_with.find(runs.target);
    for (const auto& [target, disk] : wanted) {
        const bool began_there = started != live.started_with.end() && !disk->source.empty() &&
                                 started->second == disk->source;
        if (began_there || lies_above(runs, *disk)) {
            auto drift = drift_of(*disk, runs, live);
            if (drift) {
                drift->target = runs.target;
            }
            return drift;
        }
    }
    return std::nullopt;
}

namespace fs = std::filesystem;

constexpr std::size_t header_size = 48;
constexpr std::size_t longest_name = 1023; // qcow2.txt, backing_file_size
constexpr std::uint64_t most_level_1 = 4UL * 1024UL * 1024UL;
constexpr unsigned most_files = 10000;
constexpr unsigned deepest = 16; ///< a hostile image may lie on itself
/// What is written to an image and to the overlay that is merged into it ends at nearly one time.
constexpr std::chrono::seconds merge_margin{2};

std::uint64_t big_endian(std::span<const unsigned char> bytes) {
    std::uint64_t value = 0;
    for (const unsigned char byte : bytes) {
        value = value << 8U | byte;
    }
    return value;
}

bool read_at(const FileDescriptor& file, std::uint64_t offset, std::span<unsigned char> into) {
    return ::pread(file.get(), into.data(), into.size(), static_cast<off_t>(offset)) ==
           static_cast<ssize_t>(into.size());
}

/// The fields of a qcow2 header that matter here.
struct Qcow2 {
    std::string backing_file;
    std::uint64_t level_1_offset = 0;
    std::uint64_t level_1_size = 0; ///< bytes
};

std::optional<Qcow2> read_header(const FileDescriptor& file) {
    std::array<unsigned char, header_size> header{};
    const std::span<const unsigned char> bytes(header);
    if (!read_at(file, 0, header) || big_endian(bytes.first(4)) != 0x514649fbU) {
        return std::nullopt;
    }
    const std::uint64_t name_offset = big_endian(bytes.subspan(8, 8));
    const std::uint64_t name_size = big_endian(bytes.subspan(16, 4));
    if (name_offset == 0 || name_size == 0 || name_size > longest_name) {
        return std::nullopt;
    }
    std::array<unsigned char, longest_name> name{};
    if (!read_at(file, name_offset, std::span(name).first(name_size))) {
        return std::nullopt;
    }
    return Qcow2{.backing_file = std::string(name.begin(),
                                             name.begin() + static_cast<std::ptrdiff_t>(name_size)),
                 .level_1_offset = big_endian(bytes.subspan(40, 8)),
                 .level_1_size = big_endian(bytes.subspan(36, 4)) * 8};
}

/// Whether anything was written to it at all.
bool has_data(const FileDescriptor& file, const Qcow2& header) {
    std::array<unsigned char, 4096> part{};
    const std::uint64_t size = std::min(header.level_1_size, most_level_1);
    for (std::uint64_t at = 0; at < size; at += part.size()) {
        const auto some = std::span(part).first(std::min<std::uint64_t>(part.size(), size - at));
        if (!read_at(file, header.level_1_offset + at, some)) {
            return true; // it cannot be told: as if
        }
        if (std::any_of(some.begin(), some.end(), [](unsigned char byte) { return byte != 0; })) {
            return true;
        }
    }
    return false;
}

/// A file, by whatever path.
struct FileId {
    dev_t device = 0;
    ino_t inode = 0;

    friend bool operator==(const FileId&, const FileId&) = default;
};

std::optional<FileId> id_of(const fs::path& path) {
    struct stat info {};
    return ::stat(path.c_str(), &info) == 0 ? std::optional(FileId{info.st_dev, info.st_ino})
                                            : std::nullopt;
}

/// Written as a path, with "file:" before it, or within "json:{...}".
std::optional<FileId> backing_of(const fs::path& overlay, std::string_view name) {
    constexpr std::string_view scheme = "file:";
    constexpr std::string_view key = "filename\"";
    if (name.starts_with(scheme)) {
        name.remove_prefix(scheme.size());
    } else if (const auto at = name.find(key); name.starts_with("json:") && at != name.npos) {
        name.remove_prefix(at + key.size());
        name.remove_prefix(std::min(name.find('"'), name.size() - 1) + 1);
        name = name.substr(0, name.find('"'));
    }
    return id_of(overlay.parent_path() / name);
}

FileDescriptor open_image(const fs::path& path) {
    const auto open = [&] {
        return FileDescriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
    };
    FileDescriptor file = open();
    struct stat info {};
    if (file.valid() || errno != EACCES || ::stat(path.c_str(), &info) != 0) {
        return file;
    }
    // Where root is nobody (NFS with root_squash), the owner may. This holds for one thread only.
    const int group = ::setfsgid(info.st_gid);
    const int user = ::setfsuid(info.st_uid);
    file = open();
    ::setfsuid(static_cast<uid_t>(user));
    ::setfsgid(static_cast<gid_t>(group));
    return file;
}

struct Overlay {
    fs::path path;
    fs::file_time_type time;
    FileId id;
    FileId lies_on;
    bool has_data = false;
};

class Search {
public:
    Search(const fs::path& image, std::optional<fs::file_time_type> settled)
        : settled_(settled) {
        std::error_code error;
        written_ = fs::last_write_time(image, error);
        unsigned files = 0;
        for (fs::directory_iterator entry(image.parent_path(), error);
             !error && entry != fs::directory_iterator() && files < most_files;
             entry.increment(error), ++files) {
            std::error_code gone;
            const auto time = entry->last_write_time(gone);
            if (!gone && time + merge_margin > written_ && entry->is_regular_file(gone)) {
                add(entry->path(), time);
            }
        }
    }

    /// The newest on top of IMAGE: a snapshot of a snapshot has what was written last.
    [[nodiscard]] const Overlay* above(const FileId& image, unsigned depth = 0) const {
        const Overlay* newest = nullptr;
        for (const Overlay& overlay : overlays_) {
            if (overlay.lies_on != image || depth == deepest) {
                continue;
            }
            const Overlay* top = above(overlay.id, depth + 1);
            if (top == nullptr && counts(overlay)) {
                top = &overlay;
            }
            if (top != nullptr && (newest == nullptr || top->time > newest->time)) {
                newest = top;
            }
        }
        return newest;
    }

private:
    void add(const fs::path& path, fs::file_time_type time) {
        const FileDescriptor file = open_image(path);
        const auto header = file.valid() ? read_header(file) : std::nullopt;
        const auto id = header ? id_of(path) : std::nullopt;
        const auto below = id ? backing_of(path, header->backing_file) : std::nullopt;
        if (below) {
            overlays_.push_back({.path = path,
                                 .time = time,
                                 .id = *id,
                                 .lies_on = *below,
                                 .has_data = has_data(file, *header)});
        }
    }
    [[nodiscard]] bool counts(const Overlay& overlay) const {
        return settled_ ? overlay.time > *settled_ && overlay.time > written_
                        : overlay.time >= written_ + merge_margin && overlay.has_data;
    }

    std::optional<fs::file_time_type> settled_;
    fs::file_time_type written_;
    std::vector<Overlay> overlays_;
};

} // namespace

std::vector<DiskDrift> disk_drift(const Definition& file, const Definition& live) {
    const ByTarget wanted = by_target(file);
    const ByTarget running = by_target(live);
    std::vector<DiskDrift> drift;
    for (const auto& [target, disk] : wanted) {
        const auto found = running.find(target);
        if (found != running.end()) {
            if (auto moved = drift_of(*disk, *found->second, live); moved) {
                drift.push_back(std::move(*moved));
            }
        } else if (!disk->optional && live.started_with.contains(target)) {
            drift.push_back(
                {.kind = DriftKind::detached, .target = target, .file_says = disk->source});
        }
    }
    for (const auto& [name, disk] : running) {
        const auto& target = name; // clang 14 captures no structured binding
        const bool in_file = std::any_of(file.disks.begin(), file.disks.end(),
                                         [&](const Disk& one) { return one.target == target; });
        if (auto moved = in_file ? std::nullopt : drift_of_renamed(wanted, *disk, live); moved) {
            drift.push_back(std::move(*moved));
        } else if (!in_file && !live.started_with.contains(target)) {
            drift.push_back(
                {.kind = DriftKind::attached, .target = target, .runs_on = disk->source});
        }
    }
    // What loses data first.
    std::stable_sort(drift.begin(), drift.end(),
                     [](const auto& a, const auto& b) { return a.kind < b.kind; });
    return drift;
}

// Looks for what was written above an image. Source of the format: qemu, docs/interop/qcow2.txt.

std::optional<fs::path> newer_overlay(const fs::path& image,
                                      std::optional<fs::file_time_type> settled) {
    const auto id = id_of(image);
    const Search search(image, settled);
    const Overlay* newest = id ? search.above(*id) : nullptr;
    return newest == nullptr ? std::nullopt : std::optional(newest->path);
}

} // namespace twinsite::hypervisor
