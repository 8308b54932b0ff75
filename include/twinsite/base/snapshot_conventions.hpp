// What the mirror agent and the commands agree on about snapshots in thin pools.
#pragma once

#include <string_view>

namespace twinsite::snapshot_conventions {

/// From this usage of a pool on, no snapshot is taken, and the bases of backups are removed.
inline constexpr unsigned pool_limit_percent = 80;
/// Begins the names of the snapshots that commands take for their own use. Users cannot give it.
inline constexpr std::string_view internal_prefix = "_";
/// Part of the names of their logical volumes.
inline constexpr std::string_view internal_volume_mark = "+_";

} // namespace twinsite::snapshot_conventions
