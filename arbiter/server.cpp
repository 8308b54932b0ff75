#include "arbiter/server.hpp"

#include <twinsite/base/local_socket.hpp>
#include <twinsite/base/text.hpp>

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <array>

namespace twinsite::arbiter {

namespace {

constexpr int moment_ms = 100;

} // namespace

Result<Server> Server::listen(const std::filesystem::path& file) {
    return Server(TRY(listen_locally(file, SocketKind::stream)));
}

void Server::serve(const Answer& answer) const {
    const FileDescriptor client(
        ::accept4(socket_.get(), nullptr, nullptr, SOCK_CLOEXEC | SOCK_NONBLOCK));
    if (!client.valid()) {
        return;
    }
    pollfd waits{client.get(), POLLIN, 0};
    std::array<char, 1024> buffer{};
    const ssize_t got =
        ::poll(&waits, 1, moment_ms) == 1 ? ::read(client.get(), buffer.data(), buffer.size()) : 0;
    if (got > 0) {
        const std::string said = answer(split({buffer.data(), static_cast<std::size_t>(got)}));
        static_cast<void>(::send(client.get(), said.data(), said.size(), MSG_NOSIGNAL));
    }
}

} // namespace twinsite::arbiter
