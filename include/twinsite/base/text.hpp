// Text that came from outside, taken apart without trust.
#pragma once

#include <twinsite/base/result.hpp>

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite {

[[nodiscard]] std::string_view trim(std::string_view text);
[[nodiscard]] std::string to_lower(std::string_view text);

/// The words between runs of any of SEPARATORS; no empty ones.
[[nodiscard]] std::vector<std::string> split(std::string_view text,
                                             std::string_view separators = " \t\r\n");

/// The lines, without their ends; a last line without an end counts.
[[nodiscard]] std::vector<std::string_view> lines(std::string_view text);

/// What stands in the quotes of the first NAME="..." that begins a word; "" when there is none.
[[nodiscard]] std::string quoted_value(std::string_view text, std::string_view name);

[[nodiscard]] std::string join(std::span<const std::string> words, std::string_view separator);

/// A whole decimal number in [LOW, HIGH]: no blanks, no sign but '-', nothing after it.
/// Error invalid_config, naming the text (shortened and made printable).
Result<std::int64_t> parse_integer(std::string_view text, std::int64_t low, std::int64_t high);

/// 1/yes/y/on/true and 0/no/n/off/false, case-insensitive, as Pacemaker and fence agents take them.
Result<bool> parse_boolean(std::string_view text);

/// TEXT for a message: control characters as '?', cut to LIMIT characters.
[[nodiscard]] std::string printable(std::string_view text, std::size_t limit = 64);

/// The candidate with the smallest edit distance, or "" when none is near.
[[nodiscard]] std::string nearest(std::string_view word, std::span<const std::string> candidates);

// The last stop of a sentence before a log, a terminal or the cluster.

/// TEXT, parts of which may be a guest's, a peer's or a user's, as one line of valid UTF-8: ends of
/// lines and tabs become blanks; control characters, what changes the direction of writing, and
/// bytes that are no character become '?'. At most LIMIT bytes, whole characters only.
[[nodiscard]] std::string one_line(std::string_view text, std::size_t limit = 4096);

// What to say when a name is none of those there are.

/// `there is no site "rz3"; did you mean "rz2"?`, or with the names there are when none is near
/// and they are few. WHAT is "site", "LUN" ...; NAME is made printable.
[[nodiscard]] std::string no_such(std::string_view what, std::string_view name,
                                  std::span<const std::string> known);

// Amounts of memory as libvirt's XML says them.

/// AMOUNT, a whole number, of UNIT in bytes; units as libvirt takes them, in either case: b, bytes,
/// KB (1000), k or KiB (1024) and so on to exabytes; "" is KiB. Not more than 2^60 bytes.
/// Error invalid_config, with what cannot be read.
Result<std::uint64_t> parse_data_size(std::string_view amount, std::string_view unit);

} // namespace twinsite
