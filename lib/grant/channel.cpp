#include "lib/grant/channel.hpp"

#include "lib/grant/codec.hpp"

#include <twinsite/grant/store.hpp>

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>

namespace twinsite::grant {

namespace {

constexpr std::size_t longest_line = copy_bytes + block_bytes;

/// The number of bytes that TRANSFER, a non-blocking send or receive, has moved.
template <typename Transfer>
Result<std::size_t> when_ready(const FileDescriptor& socket, short event, const TimeLimit& limit,
                               const Transfer& transfer) {
    while (!limit.deadline.passed(limit.clock)) {
        const ssize_t done = transfer();
        if (done > 0) {
            return static_cast<std::size_t>(done);
        }
        if (done == 0 || (errno != EAGAIN && errno != EINTR)) {
            return fail(ErrorKind::unreachable, "the connection was closed");
        }
        pollfd waiting{.fd = socket.get(), .events = event, .revents = 0};
        if (::poll(&waiting, 1, static_cast<int>(limit.deadline.left(limit.clock).count())) == 0) {
            break;
        }
    }
    return fail(ErrorKind::timeout, "no response");
}

} // namespace

Status send_line(const FileDescriptor& socket, std::string line, const TimeLimit& limit) {
    line += '\n';
    for (std::string_view rest = line; !rest.empty();) {
        rest.remove_prefix(TRY(when_ready(socket, POLLOUT, limit, [&] {
            return ::send(socket.get(), rest.data(), rest.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
        })));
    }
    return {};
}

Result<std::string> receive_line(const FileDescriptor& socket, const TimeLimit& limit) {
    std::string line;
    std::array<char, block_bytes> buffer{};
    while (line.size() < longest_line) {
        const std::size_t count = TRY(when_ready(socket, POLLIN, limit, [&] {
            return ::recv(socket.get(), buffer.data(), buffer.size(), MSG_DONTWAIT);
        }));
        line.append(buffer.data(), count);
        if (const auto end = line.find('\n', line.size() - count); end != std::string::npos) {
            return line.substr(0, end);
        }
    }
    return fail(ErrorKind::protocol, "the message is too long");
}

std::string signed_line(std::string_view key, std::string_view preceding,
                        std::string_view message) {
    return fmt::format("{} {}", keyed_digest(key, fmt::format("{}\n{}", preceding, message)),
                       message);
}

std::optional<std::string_view> verified_message(std::string_view key, std::string_view preceding,
                                                 std::string_view line) {
    const std::string_view message = line.substr(line.find(' ') + 1);
    if (!same_digest(signed_line(key, preceding, message), line)) {
        return std::nullopt;
    }
    return message;
}

} // namespace twinsite::grant
