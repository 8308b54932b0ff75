#include <twinsite/base/handle.hpp>
#include <twinsite/base/port_probe.hpp>
#include <twinsite/base/result.hpp>

#include <netdb.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>

namespace twinsite {

namespace {

/// Invalid if the attempt has failed at once. Error: there is no route.
Result<FileDescriptor> knock(const Port& port) {
    addrinfo hints{};
    hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
    hints.ai_socktype = port.udp ? SOCK_DGRAM : SOCK_STREAM;
    addrinfo* found = nullptr;
    if (::getaddrinfo(port.address.c_str(), std::to_string(port.number).c_str(), &hints, &found) !=
        0) {
        return FileDescriptor();
    }
    const CHandle<addrinfo, ::freeaddrinfo> owner(found);
    FileDescriptor socket(
        ::socket(found->ai_family, found->ai_socktype | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
    const bool v6 = found->ai_family == AF_INET6;
    const int on = 1;
    ::setsockopt(socket.get(), v6 ? SOL_IPV6 : SOL_IP, v6 ? IPV6_RECVERR : IP_RECVERR, &on,
                 sizeof on);
    if (::connect(socket.get(), found->ai_addr, found->ai_addrlen) != 0 && errno != EINPROGRESS) {
        return errno == ENETUNREACH ? fail(error_from_errno(errno, port.address))
                                    : Result<FileDescriptor>(FileDescriptor());
    }
    return !port.udp || ::send(socket.get(), "", 0, 0) == 0 ? std::move(socket) : FileDescriptor();
}

Passage passage_of(const Port& port, const FileDescriptor& socket, const Deadline& deadline) {
    pollfd waiting{socket.get(), static_cast<short>(port.udp ? POLLIN : POLLOUT), 0};
    if (::poll(&waiting, 1, static_cast<int>(deadline.left(SystemClock()).count())) <= 0) {
        return Passage::silent;
    }
    int error = 0;
    socklen_t size = sizeof error;
    if (::getsockopt(socket.get(), SOL_SOCKET, SO_ERROR, &error, &size) != 0) {
        return Passage::silent;
    }
    // A host refuses TCP with a reset. The same error through ICMP comes from a firewall.
    msghdr message{};
    const bool by_icmp = !port.udp && ::recvmsg(socket.get(), &message, MSG_ERRQUEUE) >= 0;
    return error == 0 || (error == ECONNREFUSED && !by_icmp) ? Passage::open : Passage::rejected;
}

} // namespace

std::vector<Passage> probe_ports(const std::vector<Port>& ports, const Deadline& deadline) {
    std::vector<FileDescriptor> sockets;
    for (const Port& port : ports) {
        auto socket = knock(port);
        if (!socket) {
            return {};
        }
        sockets.push_back(*std::move(socket));
    }
    std::vector<Passage> passages(ports.size(), Passage::rejected);
    for (std::size_t i = 0; i < ports.size(); ++i) {
        if (sockets[i].valid()) {
            passages[i] = passage_of(ports[i], sockets[i], deadline);
        }
    }
    return passages;
}

} // namespace twinsite
