// Writes an image through a mirror. Every write costs space in thin pools and snapshots, so only
// the pieces that differ on some replica are written.
#pragma once

#include <twinsite/backup/blocks.hpp>

#include <cstdint>
#include <functional>
#include <vector>

namespace twinsite::backup {

struct MirrorTarget {
    struct Replica {
        Device device;
        std::int64_t chunk_bytes = 0; ///< in which writes consume space there
    };
    /// The first is written. The others are backing disks that receive its writes synchronously.
    std::vector<Replica> replicas;
    std::int64_t piece_bytes = 4096;
    std::function<Status()> before_write{}; ///< for each block that differs; an error stops it
    std::function<void(std::int64_t done_bytes)> progress{};
    /// Of an image file. A write to a cluster that reads as zeros may allocate all of it.
    std::int64_t cluster_bytes = 0;
    /// After an error in a block. Returns the replicas with which that block is tried once more.
    std::function<Result<std::vector<Replica>>()> recover{};
};

/// In whole chunks of one replica.
struct WriteEstimate {
    std::int64_t written_bytes = 0;
    std::int64_t differing_bytes = 0; ///< without new clusters and what differs only elsewhere
};

/// One for each replica. Reads as much as write_mirror(), and writes nothing.
Result<std::vector<WriteEstimate>> estimate_writes(const Image& image, const MirrorTarget& target);

/// Verifies each block that it changes on every replica. Returns the number of bytes written.
Result<std::int64_t> write_mirror(const Image& image, const MirrorTarget& target);

} // namespace twinsite::backup
