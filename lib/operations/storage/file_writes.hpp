// Overwrites an image file on a datastore. One that is missing, damaged or too small is created
// again, and so is one without a format, which no domain uses.
#pragma once

#include <twinsite/backup/mirror_writer.hpp>
#include <twinsite/operations/disks/node_sessions.hpp>
#include <twinsite/site/domain.hpp>

namespace twinsite::operations {

/// What write_image_file() would write to the datastore's volume.
/// In both, TARGET has one replica, whose device is ignored.
Result<backup::WriteEstimate> estimate_image_file(Environment& env, const backup::Image& contents,
                                                  const site::DomainDisk& disk,
                                                  backup::MirrorTarget target);

/// Stops before the datastore, its thin pool or one of its snapshots is full.
Status write_image_file(NodeSessions& nodes, const backup::Image& contents,
                        const site::DomainDisk& disk, backup::MirrorTarget target);

/// In whole blocks.
Result<std::int64_t> nonzero_bytes(const backup::Image& contents);

/// The most that writing one block of CONTENTS can cost.
inline std::int64_t file_write_reserve(const backup::Image& contents) {
    return std::min(contents.bytes, backup::block_size);
}

} // namespace twinsite::operations
