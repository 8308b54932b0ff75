#include "lib/site/importing/pacemaker_time.hpp"

#include <twinsite/base/text.hpp>

#include <array>
#include <utility>

namespace twinsite::site::importing {

namespace {

constexpr std::int64_t second = 1000;
constexpr std::int64_t longest = std::int64_t{1} << 40;

/// Cuts the number off the front of TEXT.
std::optional<std::int64_t> number_before(std::string_view& text) {
    const std::size_t end = std::min(text.find_first_not_of("0123456789"), text.size());
    const auto number = parse_integer(text.substr(0, end), 0, longest);
    text.remove_prefix(end);
    return number ? std::optional(*number) : std::nullopt;
}

/// What follows the P of a duration in ISO 8601, down from days.
std::optional<std::int64_t> duration(std::string_view text) {
    std::int64_t sum = 0;
    bool of_day = false;
    while (!text.empty()) {
        if (text.starts_with('T')) {
            of_day = true;
            text.remove_prefix(1);
            continue;
        }
        const auto number = number_before(text);
        const char unit = text.empty() ? '\0' : text.front();
        const std::int64_t worth = unit == 'S' && of_day    ? second
                                   : unit == 'M' && of_day  ? 60 * second
                                   : unit == 'H' && of_day  ? 3600 * second
                                   : unit == 'D' && !of_day ? second * 24 * 3600
                                   : unit == 'W' && !of_day ? second * 7 * 24 * 3600
                                                            : 0;
        if (!number || worth == 0) {
            return std::nullopt;
        }
        sum += *number * worth;
        text.remove_prefix(1);
    }
    return sum;
}

} // namespace

std::optional<std::int64_t> milliseconds_in(std::string_view text) {
    text = trim(text);
    if (text.starts_with('P')) {
        return duration(text.substr(1));
    }
    const auto number = number_before(text);
    const std::string unit = to_lower(trim(text));
    static constexpr auto units =
        std::to_array<std::pair<std::string_view, std::int64_t>>({{"", second},
                                                                  {"s", second},
                                                                  {"sec", second},
                                                                  {"ms", 1},
                                                                  {"msec", 1},
                                                                  {"m", 60 * second},
                                                                  {"min", 60 * second},
                                                                  {"h", 3600 * second},
                                                                  {"hr", 3600 * second}});
    for (const auto& [name, worth] : units) {
        if (number && unit == name) {
            return *number * worth;
        }
    }
    return std::nullopt;
}

} // namespace twinsite::site::importing
