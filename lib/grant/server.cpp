#include "lib/grant/channel.hpp"
#include "lib/grant/codec.hpp"

#include <twinsite/grant/server.hpp>

#include <fmt/format.h>
#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <atomic>
#include <cerrno>
#include <thread>

namespace twinsite::grant {

namespace {

constexpr Milliseconds line_timeout{5000};
/// Further connections wait in the listen queue.
constexpr int most_connections = 128;
constexpr Milliseconds overload_pause{10};

} // namespace

Result<FileDescriptor> listen_on(const std::string& address, std::uint16_t port) {
    const std::string name = fmt::format("cannot listen on {} port {}", address, port);
    addrinfo hints{};
    hints.ai_socktype = SOCK_STREAM;
    hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
    addrinfo* found = nullptr;
    if (::getaddrinfo(address.c_str(), std::to_string(port).c_str(), &hints, &found) != 0) {
        return fail(ErrorKind::invalid_config, name + ": not a numeric address");
    }
    const CHandle<addrinfo, freeaddrinfo> owner(found);
    FileDescriptor socket(
        ::socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0));
    const int on = 1;
    if (!socket.valid()) {
        return fail(error_from_errno(errno, name));
    }
    ::setsockopt(socket.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    ::setsockopt(socket.get(), IPPROTO_IP, IP_FREEBIND, &on, sizeof on);
    if (::bind(socket.get(), found->ai_addr, found->ai_addrlen) != 0 ||
        ::listen(socket.get(), SOMAXCONN) != 0) {
        return fail(error_from_errno(errno, name));
    }
    return socket;
}

Status serve_connection(const Service& service, const FileDescriptor& connection) {
    SystemClock clock;
    const auto limit = [&] { return TimeLimit{clock, Deadline::after(clock, line_timeout)}; };
    const std::uint64_t seen = service.authority.generation();
    const std::string greeting = std::string(greeting_prefix) + new_nonce();
    TRY(send_line(connection, greeting, limit()));
    const std::string received = TRY(receive_line(connection, limit()));
    const auto key = read_key(service.key_file);
    const auto message = key ? verified_message(*key, greeting, received) : std::nullopt;
    if (!message) {
        return send_line(connection, "denied", limit());
    }
    const auto reply = decode_request(*message, service.iqn).and_then([&](const Request& request) {
        return service.authority.handle(request, seen);
    });
    return send_line(connection, signed_line(*key, received, encode_reply(reply)), limit());
}

void serve(const Service& service, const std::vector<FileDescriptor>& listeners) {
    std::vector<pollfd> waiting;
    waiting.reserve(listeners.size());
    for (const FileDescriptor& listener : listeners) {
        waiting.push_back({.fd = listener.get(), .events = POLLIN, .revents = 0});
    }
    std::atomic<int> active{0};
    const auto answer = [&](const FileDescriptor& connection) {
        static_cast<void>(serve_connection(service, connection)); // the client reports it
        --active;
    };
    // An exception must end the process before it destroys what the threads use.
    const auto accept_from = [&](const FileDescriptor& listener) noexcept {
        FileDescriptor connection(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
        if (!connection.valid()) {
            return false;
        }
        ++active;
        std::thread(answer, std::move(connection)).detach();
        return true;
    };
    for (;;) {
        ::poll(waiting.data(), waiting.size(), -1);
        bool accepted = false;
        for (const FileDescriptor& listener : listeners) {
            accepted |= active < most_connections && accept_from(listener);
        }
        if (!accepted) {
            std::this_thread::sleep_for(overload_pause);
        }
    }
}

} // namespace twinsite::grant
