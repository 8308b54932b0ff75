// Which blocks of a thin snapshot a backup has to read, according to the pool's metadata.
#pragma once

#include <twinsite/backup/blocks.hpp>

#include <vector>

namespace twinsite::backup {

enum class BlockState : char { unallocated, unchanged, changed };

struct ThinComparison {
    std::int64_t offset = 0; ///< of the disk within the snapshots
    std::int64_t bytes = 0;
    std::int64_t chunk_bytes = 0;
    std::int64_t base_mapped_bytes = 0; ///< as the kernel counts them
    std::int64_t mapped_bytes = 0;
};

/// The state of each block, from the OUTPUT of thin_delta(8).
/// Error protocol: it is incomplete, or does not account for exactly the mapped bytes.
Result<std::vector<BlockState>> parse_thin_delta(std::string_view output,
                                                 const ThinComparison& expected);

/// Compares BYTES of SNAPSHOT with BASE, a read-only snapshot in the same pool. If BASE is "",
/// every allocated block has changed. After an error the caller must read everything.
/// The session must have nothing deferred, and holds a node-wide lock until it ends.
Result<std::vector<BlockState>> find_changes(const Device& snapshot, std::int64_t bytes,
                                             const std::string& base);

} // namespace twinsite::backup
