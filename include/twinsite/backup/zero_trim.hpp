// Deallocates the zeros that QEMU's block copy writes, while the copy and the guest keep running.
//
// QEMU completes each guest write on the source before it sends it to the copy. A change to the
// copy therefore overwrote nothing if, afterwards, the source holds what that change wrote.
#pragma once

#include <twinsite/backup/blocks.hpp>

namespace twinsite::backup {

struct CopiedRange {
    Device source;
    Device copy;            ///< at a chunk boundary; discarded chunks must read as zeros
    std::int64_t bytes = 0; ///< at most block_size
};

/// After an error the copy must not be used until recopy() has succeeded.
Status trim_zeros(const CopiedRange& range, std::int64_t chunk_bytes);
Status recopy(const CopiedRange& range);

} // namespace twinsite::backup
