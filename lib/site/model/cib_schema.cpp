#include "lib/site/model/cib_schema.hpp"

#include <twinsite/base/text.hpp>

#include <fmt/format.h>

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

} // namespace twinsite::site
