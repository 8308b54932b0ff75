// Which backups a pruning keeps. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

namespace twinsite::backup {

/// A backup is kept if any rule keeps it. Without a rule, all are.
struct Retention {
    std::int64_t newest = 0;
    /// The last backup of each of so many days, weeks and months that have one.
    std::int64_t days = 0;
    std::int64_t weeks = 0;
    std::int64_t months = 0;

    [[nodiscard]] bool by_calendar() const { return days > 0 || weeks > 0 || months > 0; }
    [[nodiscard]] bool keeps_all() const { return newest == 0 && !by_calendar(); }
};

/// DATES: of the backups, in the order in which they were made. Weeks begin on Monday.
std::vector<bool> kept_backups(std::span<const std::chrono::sys_days> dates,
                               const Retention& retention);

/// "the newest 3, 7 daily, 12 monthly".
std::string describe(const Retention& retention);

} // namespace twinsite::backup
