// The geometry of the thin pools that twinsite creates.
#pragma once

#include <algorithm>
#include <cstdint>

namespace twinsite::site {

struct PoolLayout {
    std::int64_t chunk_kib = 64;
    std::int64_t metadata_mib = 0; ///< LVM keeps a spare volume of the same size
};

/// Twice what lvmthin(7) needs for each chunk, because snapshots have their own mappings.
constexpr PoolLayout pool_layout(std::int64_t data_mib) {
    constexpr std::int64_t bytes_per_chunk = 128;
    constexpr std::int64_t smallest_metadata_mib = 8;
    constexpr std::int64_t largest_metadata_mib = 15360;
    PoolLayout layout;
    for (;; layout.chunk_kib *= 2) {
        layout.metadata_mib =
            std::max(smallest_metadata_mib, data_mib / layout.chunk_kib * bytes_per_chunk / 1024);
        if (layout.metadata_mib <= largest_metadata_mib) {
            return layout;
        }
    }
}

} // namespace twinsite::site
