// The version rule for stored formats. Data without a version has version 1. Data of a newer
// version is refused: the caller must not change or remove it, nor treat it as empty.
#pragma once

#include <twinsite/base/result.hpp>
#include <twinsite/base/text.hpp>

#include <cerrno>
#include <cstdint>
#include <limits>
#include <string>
#include <string_view>

namespace twinsite {

/// Tells data of a newer release from damaged data, which a caller may be entitled to replace.
[[nodiscard]] inline bool is_newer_format(const Error& error) {
    return error.error_number == EPROTONOSUPPORT;
}

/// VERSION is the number as it is stored; NAME is the file or key, for the message.
/// Error protocol: it is newer than SUPPORTED (see is_newer_format()), or not a positive integer.
inline Status check_format_version(std::string_view version, std::string_view name,
                                   std::int64_t supported = 1) {
    const auto number = parse_integer(version, 1, std::numeric_limits<std::int64_t>::max());
    if (!number) {
        return fail(ErrorKind::protocol,
                    std::string(name) + " has an invalid format version: " + printable(version));
    }
    if (*number > supported) {
        return fail(Error{ErrorKind::protocol,
                          std::string(name) + " has format version " + std::to_string(*number) +
                              ", but this release supports up to version " +
                              std::to_string(supported) + "; upgrade twinsite",
                          EPROTONOSUPPORT});
    }
    return {};
}

/// For a JSON document, whose version is its member "version". Call it before reading any other
/// member. (A template, so that this header does not need the JSON library.)
template <typename Json>
Status check_json_version(const Json& document, std::string_view name, std::int64_t supported = 1) {
    const auto version = document.find("version");
    if (version == document.end()) {
        return {};
    }
    return check_format_version(version->is_primitive() ? version->dump() : version->type_name(),
                                name, supported);
}

/// For a text format, whose version is a first line "version N". Returns TEXT without that line.
/// Writers of version 1 omit the line, because earlier releases do not expect it.
inline Result<std::string_view> skip_version_line(std::string_view text, std::string_view name,
                                                  std::int64_t supported = 1) {
    constexpr std::string_view key = "version ";
    if (!text.starts_with(key)) {
        return text;
    }
    const auto end = text.find('\n');
    TRY(check_format_version(trim(text.substr(0, end).substr(key.size())), name, supported));
    return end == std::string_view::npos ? std::string_view() : text.substr(end + 1);
}

} // namespace twinsite
