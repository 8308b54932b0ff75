// qemu-storage-daemon presents an image file as the raw disk that its guest sees, so that backups,
// restores and clones treat it like a volume.
#pragma once

#include <twinsite/backup/changes.hpp>
#include <twinsite/operations/disks/guests.hpp>
#include <twinsite/site/domain.hpp>

#include <map>

namespace twinsite::operations {

struct ExportedImage {
    backup::Device device;
    std::int64_t bytes = 0;
    std::string file; ///< the path of the image itself; "" for a volume
    std::string format;
};

/// All that it sets up is undone with the deferred commands of its session, or earlier by close().
class ImageExports {
public:
    /// DISK as it is in SNAPSHOT, a read-only copy of its datastore on NODE.
    Result<ExportedImage> in_snapshot(Session& node, const std::string& snapshot,
                                      const site::DomainDisk& disk);
    /// A WRITABLE export locks the image as a guest does.
    Result<ExportedImage> open(Session& node, const std::string& file, const std::string& format,
                               bool writable);
    /// Commit the sessions afterwards.
    Status close();

private:
    Status defer(Session& node, const Session::Words& argv);
    Result<std::string> scratch_directory(Session& node);
    Result<std::string> mount_snapshot(Session& node, const std::string& snapshot);

    std::vector<std::pair<Session*, Session::Words>> undo_;
    std::map<std::pair<Session*, std::string>, std::string> mounts_; ///< by snapshot
    std::map<std::string, ExportedImage> images_;                    ///< by file
};

/// The blocks that a backup has to read, from the output of `qemu-img map`; empty if in doubt.
std::vector<backup::BlockState> allocated_blocks(std::string_view map, std::int64_t bytes);
std::vector<backup::BlockState> allocated_blocks(const ExportedImage& image);

} // namespace twinsite::operations
