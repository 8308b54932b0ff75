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
#include <vector>

namespace twinsite::grant {

inline constexpr std::string_view greeting_prefix = "twinsite-grant ";

struct Connection {
    std::string host{};
    FileDescriptor socket{};
};

/// Begins to connect to all HOSTS, which are numeric. Those that fail at once are left out.
std::vector<Connection> connect_to_all(const std::vector<std::string>& hosts, std::uint16_t port);
/// Removes and returns the next connection whose service has sent its greeting.
std::optional<Connection> next_greeted(std::vector<Connection>& pending, const TimeLimit& limit);

/// Errors: unreachable, timeout.
Status send_line(const FileDescriptor& socket, std::string line, const TimeLimit& limit);
/// Errors: unreachable, timeout, protocol.
Result<std::string> receive_line(const FileDescriptor& socket, const TimeLimit& limit);

std::string signed_line(std::string_view key, std::string_view preceding, std::string_view message);
/// The message in LINE if its signature is valid.
std::optional<std::string_view> verified_message(std::string_view key, std::string_view preceding,
                                                 std::string_view line);

} // namespace twinsite::grant
