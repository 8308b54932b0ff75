// Images on their way onto volumes: a restore, a rollback or a clone.
#pragma once

#include "lib/operations/storage/driver.hpp"

#include <twinsite/backup/mirror_writer.hpp>
#include <twinsite/backup/snapshot.hpp>
#include <twinsite/operations/disks/space.hpp>
#include <twinsite/operations/disks/subject.hpp>

#include <vector>

namespace twinsite::operations {

/// The state of LUN's replica on NODE.
Result<backup::Copy> replica_state(Session& node, const site::Lun& lun);

class ImageWrites {
public:
    /// NODES outlives it. SOURCES: of a rollback, the snapshots that the images are read from.
    explicit ImageWrites(NodeSessions& nodes, std::vector<backup::Snapshot> sources = {});

    /// Error conflict: DISK is too small, or is not promoted anywhere.
    Status add(const backup::Image& image, const site::DomainDisk& disk,
               bool shares_volume = false);
    /// Zeros for what follows the first BYTES of DISK, which its previous owner has written.
    /// Nothing for an image file, whose size is that of its contents.
    Status add_zeros_after(std::int64_t bytes, const NamedDisk& disk);
    /// For all images together. Reads them only if their full size would not fit.
    Status check_space();
    /// Stops before a pool is full.
    Status write();

private:
    [[nodiscard]] Status check_estimates() const;

    Environment& env_;
    NodeSessions& nodes_;
    std::vector<backup::Snapshot> sources_;
    std::vector<DiskWrite> writes_;
};

/// Writes those zeros alone.
Status erase_after(Environment& env, std::int64_t bytes, const NamedDisk& disk);

} // namespace twinsite::operations
