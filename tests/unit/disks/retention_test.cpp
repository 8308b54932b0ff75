#include <twinsite/backup/retention.hpp>

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace twinsite::backup {
namespace {

/// Of two backups a day from 1 December to Monday, 1 February.
std::string kept_dates(const Retention& retention) {
    using namespace std::chrono;
    std::vector<sys_days> dates;
    for (sys_days day = 2026y / 12 / 1; day <= 2027y / 2 / 1; day += days(1)) {
        dates.insert(dates.end(), 2, day);
    }
    const auto kept = kept_backups(dates, retention);
    std::string text;
    for (std::size_t i = 0; i < dates.size(); ++i) {
        const year_month_day date(dates[i]);
        text += kept[i] ? fmt::format("{}/{}{} ", unsigned{date.month()}, unsigned{date.day()},
                                      i % 2 == 0 ? "a" : "b")
                        : "";
    }
    return text;
}

TEST(Retention, each_rule_keeps_the_last_backup_of_its_periods) {
    EXPECT_EQ(kept_dates({.newest = 3}), "1/31b 2/1a 2/1b ");
    EXPECT_EQ(kept_dates({.days = 3}), "1/30b 1/31b 2/1b ");
    EXPECT_EQ(kept_dates({.weeks = 3}), "1/24b 1/31b 2/1b ");
    EXPECT_EQ(kept_dates({2, 0, 0, 12}), "12/31b 1/31b 2/1a 2/1b ");
    EXPECT_EQ(kept_dates({}), kept_dates({.newest = 1000}));
}

} // namespace
} // namespace twinsite::backup
