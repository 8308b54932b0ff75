#include "cli/frontend/sizes.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <charconv>
#include <cmath>

namespace twinsite::cli {

std::string whole_size(const std::string& text) {
    const std::size_t start = text.rfind('=') + 1;
    const std::size_t end = std::min(text.find_first_not_of("0123456789.", start), text.size());
    const std::string amount = text.substr(start, end - start);
    const std::string unit(trim(std::string_view(text).substr(end)));
    const auto unit_bytes = parse_data_size("1", unit);
    double number = 0;
    const char* last = amount.data() + amount.size();
    if (amount.empty() || unit.empty() || !unit_bytes ||
        std::from_chars(amount.data(), last, number).ptr != last) {
        return text;
    }
    if (amount.find('.') == std::string::npos) {
        return text.substr(0, start) + amount + unit;
    }
    return fmt::format("{}{:.0f}KiB", text.substr(0, start),
                       std::ceil(number * static_cast<double>(*unit_bytes) / 1024));
}

} // namespace twinsite::cli
