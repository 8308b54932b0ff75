#include "twinsited/mailbox.hpp"

#include <twinsite/base/local_socket.hpp>
#include <twinsite/log/log.hpp>

#include <sys/socket.h>
#include <sys/un.h>

#include <utility>

namespace twinsite::daemon {

namespace {

/// More than the socket holds (net.unix.max_dgram_qlen, which systemd sets to 512).
constexpr int most_at_once = 1024;

} // namespace

Result<Mailbox> Mailbox::open(const std::filesystem::path& file) {
    return Mailbox(TRY(listen_locally(file, SocketKind::datagram)));
}

bool Mailbox::read(const Reader& reader) {
    for (int i = 0; i < most_at_once; ++i) {
        sockaddr_un sender{};
        socklen_t length = sizeof sender;
        // NOLINTNEXTLINE(cppcoreguidelines-pro-type-reinterpret-cast): the sockets API is made so.
        auto* from = reinterpret_cast<sockaddr*>(&sender);
        const ssize_t got =
            ::recvfrom(socket_.get(), buffer_.data(), buffer_.size(), MSG_TRUNC, from, &length);
        if (got < 0) {
            return true;
        }
        const auto size = static_cast<std::size_t>(got);
        const auto message = size <= buffer_.size()
                                 ? parse_message({buffer_.data(), size})
                                 : fail(ErrorKind::protocol, "a message is too long");
        if (!message) {
            if (!std::exchange(complained_, true)) {
                log::warning("{}; no reply is sent, so the agent runs its own check",
                             message.error().message);
            }
        } else if (const auto answer = reader(*message)) {
            // Who has not waited for it has looked by himself.
            static_cast<void>(::sendto(socket_.get(), answer->data(), answer->size(), MSG_NOSIGNAL,
                                       from, length));
        }
    }
    return false;
}

} // namespace twinsite::daemon
