// Values that `init` writes and `check` recommends. They are not the defaults of their keys,
// because an upgrade must not change how an existing cluster behaves.
#pragma once

#include <cstdint>

namespace twinsite::deploy::recommended {

inline constexpr std::int64_t max_downtime_ms = 2000;
inline constexpr std::int64_t failback_delay_s = 120;
inline constexpr std::int64_t verify_days = 30;
inline constexpr std::int64_t resync_priority = 1;
/// Below the usage at which backups lose their bases, even when every volume is full.
inline constexpr std::int64_t thin_commit_percent = 75;

} // namespace twinsite::deploy::recommended
