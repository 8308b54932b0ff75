#include "lib/site/model/pacemaker_syntax.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

namespace twinsite::site {

namespace {

using Version = std::pair<std::int64_t, std::int64_t>;

constexpr Version oldest_read{1, 0};
constexpr Version oldest_written{3, 1};
constexpr std::int64_t newest_major = 4;

std::optional<Version> version_of(std::string_view schema) {
    constexpr std::string_view prefix = "pacemaker-";
    constexpr std::int64_t highest = 9999;
    if (schema == "pacemaker-next") { // Pacemaker 2's experiments
        return oldest_written;
    }
    const auto dot = schema.find('.');
    if (!schema.starts_with(prefix) || dot == std::string_view::npos) {
        return std::nullopt;
    }
    const auto major = parse_integer(schema.substr(prefix.size(), dot - prefix.size()), 0, highest);
    const auto minor = parse_integer(schema.substr(dot + 1), 0, highest);
    return major && minor ? std::optional(Version{*major, *minor}) : std::nullopt;
}

Status check(std::string_view schema, const Version& oldest, ErrorKind kind) {
    const auto version = version_of(schema);
    if (version && version->first > newest_major) {
        return fail(kind, fmt::format("the CIB's schema \"{}\" is newer than this twinsite, which "
                                      "knows up to pacemaker-{}.x: install a newer twinsite",
                                      printable(schema), newest_major));
    }
    if (!version || *version < oldest) {
        return fail(kind, fmt::format("the CIB's schema \"{}\" is {}: run \"cibadmin --upgrade "
                                      "--force\" once on the cluster",
                                      printable(schema), version ? "too old" : "not understood"));
    }
    return {};
}

} // namespace

Status check_readable(std::string_view schema) {
    return check(schema, oldest_read, ErrorKind::invalid_config);
}

Status check_writable(std::string_view schema) {
    return check(schema, oldest_written, ErrorKind::conflict);
}

namespace {

struct Renamed {
    std::string_view newer;
    std::string_view older;
};

constexpr std::array renamed = std::to_array<Renamed>({
    {"fencing-action", "stonith-action"},
    {"fencing-enabled", "stonith-enabled"},
    {"fencing-max-attempts", "stonith-max-attempts"},
    {"fencing-reaction", "fence-reaction"},
    {"fencing-timeout", "stonith-timeout"},
    {"fencing-watchdog-timeout", "stonith-watchdog-timeout"},
});

std::string older_word(std::string_view name, std::string_view value) {
    const bool renamed_too = name == "no-quorum-policy" && to_lower(value) == "fence";
    return renamed_too ? "suicide" : std::string(value);
}

} // namespace

std::string_view older_name(std::string_view name) {
    const auto found = std::find_if(renamed.begin(), renamed.end(),
                                    [&](const Renamed& each) { return each.newer == name; });
    return found == renamed.end() ? name : found->older;
}

Values by_older_names(const Values& options) {
    Values older;
    for (const auto& [name, value] : options) {
        if (older_name(name) != name) {
            older.emplace(older_name(name), value);
        }
    }
    for (const auto& [name, value] : options) {
        if (older_name(name) == name) {
            older.emplace(name, value); // unless the newer name has said it
        }
    }
    return older;
}

std::string_view name_in(const Xml& crm_config, std::string_view older) {
    for (const Xml& set : crm_config.children) {
        for (const Xml& pair : set.children) {
            if (pair.get("name") != older && older_name(pair.get("name")) == older) {
                return pair.get("name");
            }
        }
    }
    return older;
}

void use_words_of(const PacemakerVersion& version, Xml& crm_config) {
    constexpr PacemakerVersion with_fence{2, 1, 9};
    constexpr PacemakerVersion with_newer_names{3, 0, 2};
    for (Xml& set : crm_config.children) {
        for (Xml& pair : set.children) {
            if (version >= with_fence && pair.get("name") == "no-quorum-policy" &&
                pair.get("value") == "suicide") {
                pair.set("value", "fence");
            }
            const auto found =
                std::find_if(renamed.begin(), renamed.end(),
                             [&](const Renamed& each) { return each.older == pair.get("name"); });
            if (version >= with_newer_names && found != renamed.end()) {
                pair.set("name", found->newer);
            }
        }
    }
}

bool same_word(std::string_view name, std::string_view value, std::string_view other) {
    return older_word(name, value) == older_word(name, other);
}

bool satisfies(std::string_view name, std::string_view value, std::string_view wanted) {
    if (name == "transition-delay") {
        return true; // only a default: other resources may depend on the administrator's value
    }
    if (name == "cluster-ipc-limit") {
        const auto limit = parse_integer(value, 0, INT32_MAX);
        const auto least = parse_integer(wanted, 0, INT32_MAX);
        return limit && least && *limit >= *least;
    }
    return same_word(name, value, wanted);
}

std::optional<std::int64_t> score_of(std::string_view text) {
    const std::string lower = to_lower(text);
    if (lower == "infinity" || lower == "+infinity" || lower == "inf" || lower == "+inf") {
        return infinite_score;
    }
    if (lower == "-infinity" || lower == "-inf") {
        return -infinite_score;
    }
    const auto number =
        parse_integer(text.starts_with('+') ? text.substr(1) : text, -2'000'000'000, 2'000'000'000);
    return number ? std::optional(std::clamp(*number, -infinite_score, infinite_score))
                  : std::nullopt;
}

bool is_promoted_role(std::string_view role) {
    const std::string lower = to_lower(role);
    return lower == "promoted" || lower == "master";
}

bool is_unpromoted_role(std::string_view role) {
    const std::string lower = to_lower(role);
    return lower == "unpromoted" || lower == "slave";
}

bool is_leftover_move(std::string_view constraint_id) {
    return constraint_id.starts_with("cli-prefer-") || constraint_id.starts_with("cli-ban-") ||
           constraint_id.starts_with("cli-standby-");
}

std::optional<std::string_view> beginning_of_pattern(std::string_view pattern) {
    if (pattern.ends_with(".*")) {
        pattern.remove_suffix(2); // it says nothing more
    }
    if (!pattern.starts_with('^') ||
        pattern.find_first_of("^$*+?()[]{}|\\.", 1) != std::string_view::npos) {
        return std::nullopt;
    }
    return pattern.substr(1);
}

std::vector<std::string> members_of(const Xml& resource_set) {
    std::vector<std::string> members;
    for (const Xml& reference : resource_set.children) {
        if (reference.name == "resource_ref") {
            members.emplace_back(reference.get("id"));
        }
    }
    return members;
}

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

} // namespace twinsite::site
