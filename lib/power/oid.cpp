#include <twinsite/base/text.hpp>
#include <twinsite/power/model.hpp>
#include <twinsite/power/oid.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <limits>

namespace twinsite::power {

Result<Oid> Oid::parse(std::string_view text) {
    const auto malformed = [&] {
        return fail(ErrorKind::invalid_config,
                    fmt::format("\"{}\" is not an object identifier", printable(text)));
    };
    std::string_view rest = text;
    if (rest.starts_with('.')) {
        rest.remove_prefix(1);
    }
    std::vector<std::uint32_t> numbers;
    for (;;) {
        const std::size_t dot = rest.find('.');
        const auto number =
            parse_integer(rest.substr(0, dot), 0, std::numeric_limits<std::uint32_t>::max());
        if (!number || numbers.size() == max_length) {
            return malformed();
        }
        numbers.push_back(static_cast<std::uint32_t>(*number));
        if (dot == std::string_view::npos) {
            return Oid(std::move(numbers));
        }
        rest.remove_prefix(dot + 1);
    }
}

bool Oid::starts_with(const Oid& prefix) const {
    return prefix.size() <= size() &&
           std::equal(prefix.numbers_.begin(), prefix.numbers_.end(), numbers_.begin());
}

Oid Oid::then(const Oid& tail) const {
    std::vector<std::uint32_t> all = numbers_;
    all.insert(all.end(), tail.numbers_.begin(), tail.numbers_.end());
    return Oid(std::move(all));
}

Oid Oid::first(std::size_t count) const {
    return Oid({numbers_.begin(),
                numbers_.begin() + static_cast<std::ptrdiff_t>(std::min(count, size()))});
}

Oid Oid::after(std::size_t count) const {
    if (count >= size()) {
        return {};
    }
    return Oid({numbers_.begin() + static_cast<std::ptrdiff_t>(count), numbers_.end()});
}

std::string Oid::text() const {
    return fmt::format("{}", fmt::join(numbers_, "."));
}

namespace {

Result<Oid> parse_fixed(std::string_view text) {
    if (text.empty()) {
        return Oid{};
    }
    return Oid::parse(text);
}

} // namespace

Result<OidPattern> OidPattern::parse(std::string_view text) {
    OidPattern pattern;
    const std::size_t open = text.find(".{index");
    if (open == std::string_view::npos) {
        return Oid::parse(text).map([&](Oid prefix) {
            pattern.prefix_ = std::move(prefix);
            return pattern;
        });
    }
    const std::size_t close = text.find('}', open);
    const auto malformed = [&] {
        return fail(ErrorKind::invalid_config,
                    fmt::format("\"{}\" is not an object with an {{index}}", printable(text)));
    };
    if (close == std::string_view::npos) {
        return malformed();
    }
    // "", "+1", or "+1,9+2"
    std::uint32_t from = 0;
    for (std::string_view rest = text.substr(open + 7, close - open - 7); !rest.empty();) {
        const std::size_t comma = rest.find(',');
        const std::string_view shift = rest.substr(0, comma);
        const std::size_t sign = shift.find_first_of("+-");
        if (sign == std::string_view::npos || (sign == 0) != pattern.shifts_.empty()) {
            return malformed();
        }
        const auto first = sign == 0 ? Result<std::int64_t>(0)
                                     : parse_integer(shift.substr(0, sign), from + 1, 65535);
        const auto by = parse_integer(shift.substr(sign + (shift[sign] == '+' ? 1 : 0)), -9, 9);
        if (!first || !by) {
            return malformed();
        }
        from = static_cast<std::uint32_t>(*first);
        pattern.shifts_.push_back({from, *by});
        rest = comma == std::string_view::npos ? std::string_view{} : rest.substr(comma + 1);
    }
    std::string_view tail = text.substr(close + 1);
    if (tail.starts_with('.')) {
        tail.remove_prefix(1);
    }
    const auto prefix = Oid::parse(text.substr(0, open));
    const auto suffix = parse_fixed(tail);
    if (!prefix || !suffix) {
        return malformed();
    }
    pattern.prefix_ = *prefix;
    pattern.suffix_ = *suffix;
    return pattern;
}

std::int64_t OidPattern::shift_of(std::uint32_t index) const {
    std::int64_t by = 0;
    for (const Shift& shift : shifts_) {
        by = index >= shift.from ? shift.by : by;
    }
    return by;
}

Oid OidPattern::at(const Oid& row) const {
    std::vector<std::uint32_t> index = row.numbers();
    if (!index.empty()) {
        index.back() = static_cast<std::uint32_t>(index.back() + shift_of(index.back()));
    }
    return prefix_.then(Oid(std::move(index))).then(suffix_);
}

std::optional<Oid> OidPattern::row_of(const Oid& oid) const {
    if (!oid.starts_with(prefix_) || oid.size() <= prefix_.size() + suffix_.size()) {
        return std::nullopt;
    }
    const std::size_t length = oid.size() - prefix_.size() - suffix_.size();
    if (oid.after(prefix_.size() + length) != suffix_) {
        return std::nullopt;
    }
    std::vector<std::uint32_t> index = oid.after(prefix_.size()).numbers();
    index.resize(length);
    if (shifts_.empty()) {
        return Oid(std::move(index));
    }
    for (const Shift& shift : shifts_) {
        const std::int64_t last = index.back() - shift.by;
        if (last >= 0 && last <= UINT32_MAX &&
            shift_of(static_cast<std::uint32_t>(last)) == shift.by) {
            index.back() = static_cast<std::uint32_t>(last);
            return Oid(std::move(index));
        }
    }
    return std::nullopt;
}

} // namespace twinsite::power
