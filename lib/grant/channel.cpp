#include "lib/grant/channel.hpp"

#include "lib/grant/codec.hpp"

#include <twinsite/grant/store.hpp>

#include <fmt/format.h>
#include <netdb.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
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

std::vector<Connection> connect_to_all(const std::vector<std::string>& hosts, std::uint16_t port) {
    std::vector<Connection> pending;
    for (const std::string& host : hosts) {
        addrinfo hints{};
        hints.ai_socktype = SOCK_STREAM;
        hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
        addrinfo* found = nullptr;
        if (::getaddrinfo(host.c_str(), std::to_string(port).c_str(), &hints, &found) != 0) {
            continue;
        }
        const CHandle<addrinfo, freeaddrinfo> owner(found);
        FileDescriptor socket(
            ::socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
        if (socket.valid() && (::connect(socket.get(), found->ai_addr, found->ai_addrlen) == 0 ||
                               errno == EINPROGRESS)) {
            pending.push_back({host, std::move(socket)});
        }
    }
    return pending;
}

std::optional<Connection> next_greeted(std::vector<Connection>& pending, const TimeLimit& limit) {
    while (!pending.empty()) {
        std::vector<pollfd> waiting(pending.size());
        std::ranges::transform(pending, waiting.begin(), [](const Connection& each) {
            return pollfd{.fd = each.socket.get(), .events = POLLIN, .revents = 0};
        });
        const auto timeout = static_cast<int>(limit.deadline.left(limit.clock).count());
        if (::poll(waiting.data(), waiting.size(), timeout) <= 0) {
            break;
        }
        const auto ready =
            std::ranges::find_if(waiting, [](const pollfd& each) { return each.revents != 0; });
        const auto position = pending.begin() + (ready - waiting.begin());
        Connection connection = std::move(*position);
        pending.erase(position);
        if (ready->revents == POLLIN) {
            return connection;
        }
    }
    return std::nullopt;
}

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
