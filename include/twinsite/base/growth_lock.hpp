// DRBD cannot resize a volume while it verifies it, so the mirror agent honors this lock.
#pragma once

#include <cstdint>
#include <string>

namespace twinsite {

/// Held on every replica's node while the DRBD device MINOR grows.
inline std::string growth_lock_file(std::int64_t minor) {
    return "/run/twinsite-grow-" + std::to_string(minor) + ".lock";
}

} // namespace twinsite
