#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <numeric>
#include <optional>

namespace twinsite {

namespace {

constexpr std::string_view blanks = " \t\r\n\v\f";
}

std::string_view trim(std::string_view text) {
    const auto first = text.find_first_not_of(blanks);
    if (first == std::string_view::npos) {
        return {};
    }
    return text.substr(first, text.find_last_not_of(blanks) - first + 1);
}

std::string to_lower(std::string_view text) {
    std::string lower(text);
    for (char& c : lower) {
        if (c >= 'A' && c <= 'Z') {
            c = static_cast<char>(c - 'A' + 'a');
        }
    }
    return lower;
}

std::vector<std::string> split(std::string_view text, std::string_view separators) {
    std::vector<std::string> words;
    std::size_t at = text.find_first_not_of(separators);
    while (at != std::string_view::npos) {
        const std::size_t end = text.find_first_of(separators, at);
        words.emplace_back(text.substr(at, end - at));
        at = text.find_first_not_of(separators, end);
    }
    return words;
}

std::vector<std::string_view> lines(std::string_view text) {
    std::vector<std::string_view> all;
    while (!text.empty()) {
        const std::size_t end = text.find('\n');
        std::string_view line = text.substr(0, end);
        if (line.ends_with('\r')) {
            line.remove_suffix(1);
        }
        all.push_back(line);
        if (end == std::string_view::npos) {
            break;
        }
        text.remove_prefix(end + 1);
    }
    return all;
}

std::string quoted_value(std::string_view text, std::string_view name) {
    const std::string key = std::string(name) + "=\"";
    for (auto at = text.find(key); at != std::string_view::npos; at = text.find(key, at + 1)) {
        if (at == 0 || text[at - 1] == ' ') {
            text.remove_prefix(at + key.size());
            const auto end = text.find('"');
            return std::string(text.substr(0, end == std::string_view::npos ? 0 : end));
        }
    }
    return {};
}

std::string join(std::span<const std::string> words, std::string_view separator) {
    return fmt::format("{}", fmt::join(words.begin(), words.end(), separator));
}

Result<std::int64_t> parse_integer(std::string_view text, std::int64_t low, std::int64_t high) {
    std::int64_t value = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value);
    if (error == std::errc::invalid_argument || end != text.data() + text.size()) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("\"{}\" is not a whole number", printable(text)));
    }
    if (error != std::errc{} || value < low || value > high) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("{} is not between {} and {}", printable(text), low, high));
    }
    return value;
}

Result<bool> parse_boolean(std::string_view text) {
    const std::string lower = to_lower(text);
    if (lower == "1" || lower == "yes" || lower == "on" || lower == "true" || lower == "y") {
        return true;
    }
    if (lower == "0" || lower == "no" || lower == "off" || lower == "false" || lower == "n") {
        return false;
    }
    return fail(ErrorKind::invalid_config,
                fmt::format("\"{}\" is neither true nor false", printable(text)));
}

namespace {

struct Character {
    std::size_t length = 1;
    char32_t code = 0; ///< 0 for a byte that belongs to no character
};

/// The first character of TEXT, which is not empty. RFC 3629: the shortest form only, no
/// surrogates.
Character first_character(std::string_view text) {
    const auto byte = [&](std::size_t at) { return static_cast<unsigned char>(text[at]); };
    const unsigned char lead = byte(0);
    if (lead < 0x80) {
        return {.length = 1, .code = lead};
    }
    const std::size_t length = lead >= 0xf0 ? 4 : lead >= 0xe0 ? 3 : 2;
    constexpr std::array<char32_t, 5> smallest{0, 0, 0x80, 0x800, 0x10000};
    if (lead < 0xc2 || lead > 0xf4 || length > text.size()) {
        return {};
    }
    char32_t code = lead & (0x7fU >> length);
    for (std::size_t at = 1; at < length; ++at) {
        if ((byte(at) & 0xc0U) != 0x80) {
            return {};
        }
        code = code << 6U | (byte(at) & 0x3fU);
    }
    const bool surrogate = code >= 0xd800 && code <= 0xdfff;
    return code < smallest.at(length) || code > 0x10ffff || surrogate ? Character{}
                                                                      : Character{length, code};
}

/// What steers a terminal or a page instead of being seen, and what XML cannot hold.
bool is_visible(char32_t code) {
    struct Range {
        char32_t first;
        char32_t last;
    };
    constexpr std::array<Range, 10> steering{{{0x00, 0x1f},         // controls
                                              {0x7f, 0x9f},         // and those of C1, as CSI
                                              {0x061c, 0x061c},     // directions of writing
                                              {0x200b, 0x200f},     //
                                              {0x2028, 0x202e},     // and ends of lines
                                              {0x2060, 0x206f},     //
                                              {0xfeff, 0xfeff},     // byte order
                                              {0xfff0, 0xfffb},     // annotations
                                              {0xfffe, 0xffff},     // no characters
                                              {0xe0000, 0xe0fff}}}; // tags
    return std::none_of(steering.begin(), steering.end(), [code](const Range& range) {
        return code >= range.first && code <= range.last;
    });
}

/// TEXT with LINE_END for ends of lines and tabs.
std::string clean(std::string_view text, char line_end) {
    std::string shown;
    shown.reserve(text.size());
    while (!text.empty()) {
        const Character character = first_character(text);
        if (is_visible(character.code)) {
            shown += text.substr(0, character.length);
        } else {
            const bool blank = text[0] == '\n' || text[0] == '\r' || text[0] == '\t';
            shown += blank ? line_end : '?';
        }
        text.remove_prefix(character.length);
    }
    return shown;
}

/// At most LIMIT bytes of TEXT, which is clean: whole characters only.
std::string_view beginning(std::string_view text, std::size_t limit) {
    std::size_t end = std::min(text.size(), limit);
    while (end > 0 && end < text.size() &&
           (static_cast<unsigned char>(text[end]) & 0xc0U) == 0x80) {
        --end;
    }
    return text.substr(0, end);
}

/// As virScaleInteger() in libvirt's src/util/virutil.c reads it.
std::optional<std::uint64_t> bytes_per_unit(std::string_view unit) {
    const std::string name = unit.empty() ? "kib" : to_lower(unit);
    if (name == "b" || name == "byte" || name == "bytes") {
        return 1;
    }
    const std::size_t power = std::string_view("kmgtpe").find(name.front());
    const std::string_view rest = std::string_view(name).substr(1);
    if (power == std::string_view::npos || (!rest.empty() && rest != "b" && rest != "ib")) {
        return std::nullopt;
    }
    const std::uint64_t base = rest == "b" ? 1000 : 1024;
    std::uint64_t bytes = base;
    for (std::size_t i = 0; i < power; ++i) {
        bytes *= base;
    }
    return bytes;
}

} // namespace

std::string printable(std::string_view text, std::size_t limit) {
    // A few bytes more than the limit, so that no character is cut before it is looked at.
    const std::string shown = clean(text.substr(0, std::min(text.size(), limit + 4)), '?');
    return text.size() > limit ? std::string(beginning(shown, limit)) + "..." : shown;
}

std::string one_line(std::string_view text, std::size_t limit) {
    constexpr std::string_view more = "...";
    std::string shown = clean(text, ' ');
    if (shown.size() > limit) {
        shown =
            std::string(beginning(shown, limit - std::min(limit, more.size()))) + std::string(more);
    }
    return shown;
}

namespace {

std::size_t edit_distance(std::string_view a, std::string_view b) {
    std::vector<std::size_t> row(b.size() + 1);
    std::iota(row.begin(), row.end(), std::size_t{0});
    for (std::size_t i = 1; i <= a.size(); ++i) {
        std::size_t diagonal = row[0];
        row[0] = i;
        for (std::size_t j = 1; j <= b.size(); ++j) {
            const std::size_t substitute = diagonal + (a[i - 1] == b[j - 1] ? 0 : 1);
            diagonal = row[j];
            row[j] = std::min({row[j] + 1, row[j - 1] + 1, substitute});
        }
    }
    return row.back();
}

} // namespace

std::string nearest(std::string_view word, std::span<const std::string> candidates) {
    if (word.size() > 256) {
        return {};
    }
    std::string best;
    std::size_t best_distance = std::max<std::size_t>(2, word.size() / 3) + 1;
    for (const std::string& candidate : candidates) {
        if (std::max(word.size(), candidate.size()) - std::min(word.size(), candidate.size()) >=
            best_distance) {
            continue;
        }
        const std::size_t distance = edit_distance(word, candidate);
        if (distance < best_distance) {
            best_distance = distance;
            best = candidate;
        }
    }
    return best;
}

std::string no_such(std::string_view what, std::string_view name,
                    std::span<const std::string> known) {
    constexpr std::size_t comparable = 2000; // comparing with more serves nobody
    constexpr std::size_t readable = 20;
    const std::string text = fmt::format("there is no {} \"{}\"", what, printable(name));
    const std::string near = known.size() > comparable ? std::string{} : nearest(name, known);
    if (!near.empty()) {
        return fmt::format("{}; did you mean \"{}\"?", text, near);
    }
    return known.empty() || known.size() > readable
               ? text
               : fmt::format("{}; there are: {}", text, join(known, ", "));
}

Result<std::uint64_t> parse_data_size(std::string_view amount, std::string_view unit) {
    constexpr std::uint64_t most = 1ULL << 60U;
    const auto count = TRY(parse_integer(trim(amount), 0, INT64_MAX));
    const auto bytes = bytes_per_unit(unit);
    if (!bytes) {
        return fail(ErrorKind::invalid_config,
                    fmt::format("\"{}\" is not a memory unit", printable(unit)));
    }
    const auto whole = static_cast<std::uint64_t>(count);
    if (whole > most / *bytes) {
        return fail(ErrorKind::invalid_config, "the size is too large");
    }
    return whole * *bytes;
}

} // namespace twinsite
