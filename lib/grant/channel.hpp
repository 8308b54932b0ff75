// One exchange of three lines per connection:
//     service: twinsite-grant NONCE
//     client:  SIGNATURE REQUEST
//     service: SIGNATURE REPLY
// Each signature also covers the preceding line, so no line is valid on another connection.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/result.hpp>

#include <optional>
#include <string>
#include <string_view>

namespace twinsite::grant {

inline constexpr std::string_view greeting_prefix = "twinsite-grant ";

/// Errors: unreachable, timeout.
Status send_line(const FileDescriptor& socket, std::string line, const TimeLimit& limit);
/// Errors: unreachable, timeout, protocol.
Result<std::string> receive_line(const FileDescriptor& socket, const TimeLimit& limit);

std::string signed_line(std::string_view key, std::string_view preceding, std::string_view message);
/// The message in LINE if its signature is valid.
std::optional<std::string_view> verified_message(std::string_view key, std::string_view preceding,
                                                 std::string_view line);

} // namespace twinsite::grant
