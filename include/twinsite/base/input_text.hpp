// Checks that precede parsing. Errors have the kind invalid_config.
#pragma once

#include <twinsite/base/result.hpp>

#include <cstddef>
#include <string_view>

namespace twinsite {

inline constexpr std::string_view byte_order_mark = "\xef\xbb\xbf";
inline constexpr std::size_t json_nesting_limit = 32;

/// TEXT without its byte order mark. Fails for UTF-16 and UTF-32.
Result<std::string_view> utf8_text(std::string_view text);

/// Copying, comparing and printing a parsed document recurse, so deep nesting would exhaust the
/// stack. Comments are skipped; the syntax is not checked.
Status check_json_nesting(std::string_view text);

} // namespace twinsite
