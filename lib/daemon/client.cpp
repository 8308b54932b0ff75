#include <twinsite/base/local_socket.hpp>
#include <twinsite/daemon/protocol.hpp>

#include <poll.h>
#include <sys/socket.h>

#include <cerrno>

namespace twinsite::daemon {

namespace {

Status await(const FileDescriptor& socket, short what, const Deadline& deadline) {
    pollfd waits{socket.get(), what, 0};
    if (::poll(&waits, 1, static_cast<int>(deadline.left(SystemClock()).count())) != 1) {
        return fail(ErrorKind::timeout, "twinsited does not answer in time");
    }
    return {};
}

Result<FileDescriptor> send(const Message& message, const Deadline& deadline,
                            const std::filesystem::path& file) {
    FileDescriptor socket = TRY(connect_locally(file, SocketKind::datagram));
    const std::string datagram = to_datagram(message);
    while (::send(socket.get(), datagram.data(), datagram.size(), MSG_NOSIGNAL) < 0) {
        if (errno != EAGAIN || deadline.passed(SystemClock())) {
            return fail(error_from_errno(errno == EAGAIN ? ETIMEDOUT : errno, file.string()));
        }
        TRY(await(socket, POLLOUT, deadline));
    }
    return socket;
}

} // namespace

Status tell(const Message& message, Milliseconds timeout, const std::filesystem::path& socket) {
    return send(message, Deadline::after(SystemClock(), timeout), socket).map([](const auto&) {});
}

Result<std::string> ask(const Message& message, Milliseconds timeout,
                        const std::filesystem::path& socket) {
    const Deadline deadline = Deadline::after(SystemClock(), timeout);
    // Being connected, it takes datagrams from nobody else.
    const FileDescriptor own = TRY(send(message, deadline, socket));
    TRY(await(own, POLLIN, deadline));
    const ssize_t size = ::recv(own.get(), nullptr, 0, MSG_PEEK | MSG_TRUNC);
    std::string answer(static_cast<std::size_t>(std::max<ssize_t>(size, 0)), '\0');
    if (size < 0 || ::recv(own.get(), answer.data(), answer.size(), 0) != size) {
        return fail(error_from_errno(errno, socket.string()));
    }
    return answer;
}

} // namespace twinsite::daemon
