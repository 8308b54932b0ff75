// Checks that precede parsing. Errors have the kind invalid_config.
#pragma once

#include <twinsite/base/result.hpp>

#include <cstddef>
#include <string_view>

namespace twinsite {

inline constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
inline constexpr std::size_t json_nesting_limit = 32;
inline constexpr std::size_t json_size_limit = std::size_t{16} << 20U;
/// A request to a node contains its configuration files and cloud-init images.
inline constexpr std::size_t json_request_limit = std::size_t{1} << 30U;

/// TEXT without its byte order mark. Fails for UTF-16 and UTF-32.
Result<std::string_view> utf8_text(std::string_view text);

/// Copying, comparing and printing a parsed document recurse, so deep nesting would exhaust the
/// stack. Comments are skipped; the syntax is not checked.
Status check_json_nesting(std::string_view text);
/// The size and the nesting.
Status check_json_limits(std::string_view text, std::size_t size_limit = json_size_limit);

} // namespace twinsite
