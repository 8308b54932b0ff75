#include <twinsite/backup/retention.hpp>

#include <fmt/format.h>

#include <set>

namespace twinsite::backup {

std::vector<bool> kept_backups(std::span<const std::chrono::sys_days> dates,
                               const Retention& retention) {
    using namespace std::chrono;
    std::vector<bool> kept(dates.size(), retention.keeps_all());
    const auto keep_last_of = [&](std::int64_t periods, const auto& period_of) {
        std::set<decltype(period_of(0))> seen;
        for (std::size_t i = dates.size(); i > 0 && std::ssize(seen) < periods; --i) {
            if (seen.insert(period_of(i - 1)).second) {
                kept[i - 1] = true;
            }
        }
    };
    keep_last_of(retention.newest, [](std::size_t i) { return i; });
    keep_last_of(retention.days, [&](std::size_t i) { return dates[i]; });
    keep_last_of(retention.weeks,
                 [&](std::size_t i) { return dates[i] - (weekday(dates[i]) - Monday); });
    keep_last_of(retention.months, [&](std::size_t i) {
        const year_month_day date(dates[i]);
        return date.year() / date.month();
    });
    return kept;
}

std::string describe(const Retention& retention) {
    std::string text = retention.newest > 0 ? fmt::format("the newest {}", retention.newest) : "";
    for (const auto& [count, word] :
         {std::pair(retention.days, "daily"), std::pair(retention.weeks, "weekly"),
          std::pair(retention.months, "monthly")}) {
        if (count > 0) {
            text += fmt::format("{}{} {}", text.empty() ? "" : ", ", count, word);
        }
    }
    return text;
}

} // namespace twinsite::backup
