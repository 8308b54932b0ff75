#include "lib/process/spawn.hpp"

#include <twinsite/process/relay.hpp>

#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <termios.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>

namespace twinsite::process {

namespace {

constexpr int relay_tick_ms = 100;
constexpr int relay_stall_ms = 60'000;

/// Copies what FROM has available. False: one side has closed, or TO has stalled.
bool relay_available(int from, int to) {
    std::array<char, 65536> buffer{};
    const ssize_t count = ::read(from, buffer.data(), buffer.size());
    if (count <= 0) {
        return count < 0 && (errno == EINTR || errno == EAGAIN);
    }
    for (std::string_view rest(buffer.data(), static_cast<std::size_t>(count)); !rest.empty();) {
        const ssize_t written = ::write(to, rest.data(), rest.size());
        pollfd writable{to, POLLOUT, 0};
        if (written >= 0) {
            rest.remove_prefix(static_cast<std::size_t>(written));
        } else if ((errno != EINTR && errno != EAGAIN) ||
                   ::poll(&writable, 1, relay_stall_ms) == 0) {
            return false;
        }
    }
    return true;
}

Result<FileDescriptor> connect_stream(const sockaddr* address, socklen_t length,
                                      const std::string& name) {
    FileDescriptor stream(::socket(address->sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const timeval timeout{10, 0}; // also limits connect(2)
    if (!stream.valid() ||
        ::setsockopt(stream.get(), SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout) != 0 ||
        ::connect(stream.get(), address, length) != 0) {
        return fail(error_from_errno(errno, name));
    }
    return stream;
}

Result<FileDescriptor> open_stream(const std::string& address, const std::string& port) {
    if (port.empty()) {
        sockaddr_un path{AF_UNIX, {}};
        if (address.copy(std::data(path.sun_path), sizeof path.sun_path - 1) < address.size()) {
            return fail(error_from_errno(ENAMETOOLONG, address));
        }
        return connect_stream(reinterpret_cast<const sockaddr*>(&path), sizeof path, address);
    }
    addrinfo hints{};
    hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV;
    addrinfo* found = nullptr;
    if (::getaddrinfo(address.c_str(), port.c_str(), &hints, &found) != 0) {
        return fail(ErrorKind::invalid_config, address + " is not an IP address");
    }
    const CHandle<addrinfo, ::freeaddrinfo> owner(found);
    return connect_stream(found->ai_addr, found->ai_addrlen, address);
}

bool is_raw_terminal(const FileDescriptor& terminal) {
    termios mode{};
    return ::tcgetattr(terminal.get(), &mode) == 0 && (mode.c_lflag & ICANON) == 0;
}

} // namespace

Status relay_to_socket(const std::string& address, const std::string& port) {
    const FileDescriptor stream = TRY(open_stream(address, port));
    for (;;) {
        std::array<pollfd, 2> ends{{{stream.get(), POLLIN, 0}, {STDIN_FILENO, POLLIN, 0}}};
        if (::poll(ends.data(), ends.size(), -1) < 0 && errno != EINTR) {
            return fail(error_from_errno(errno, "poll"));
        }
        if ((ends[0].revents != 0 && !relay_available(stream.get(), STDOUT_FILENO)) ||
            (ends[1].revents != 0 && !relay_available(STDIN_FILENO, stream.get()))) {
            return {};
        }
    }
}

Result<int> run_with_terminal_input(const Command& command) {
    constexpr int flags = O_RDWR | O_NOCTTY | O_CLOEXEC;
    const FileDescriptor master(::posix_openpt(flags | O_NONBLOCK));
    const FileDescriptor terminal(master.valid() && ::unlockpt(master.get()) == 0
                                      ? ::ioctl(master.get(), TIOCGPTPEER, flags)
                                      : -1);
    if (!terminal.valid()) {
        return fail(error_from_errno(errno, "cannot create a pseudo-terminal"));
    }
    Spawn spawn;
    spawn.connect(terminal, STDIN_FILENO);
    const pid_t child = TRY(spawn.start(command));
    SystemClock clock;
    int status = 0;
    bool open = true;
    for (Deadline deadline = Deadline::after(clock, Milliseconds(relay_stall_ms));
         ::waitpid(child, &status, WNOHANG) == 0;) {
        if (open && is_raw_terminal(terminal)) {
            pollfd input{STDIN_FILENO, POLLIN, 0};
            open = ::poll(&input, 1, relay_tick_ms) <= 0 ||
                   relay_available(STDIN_FILENO, master.get());
            deadline = Deadline::after(clock, std::chrono::seconds(1)); // for the last input
        } else if (deadline.passed(clock)) {
            ::kill(child, SIGKILL);
            ::waitpid(child, nullptr, 0);
            return open ? fail(ErrorKind::timeout, command.text() + " does not respond")
                        : Result<int>(0);
        } else {
            clock.pause(Milliseconds(relay_tick_ms));
        }
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

Status serve_connections(const FileDescriptor& listener, const Command& command) {
    for (std::vector<pid_t> children;;) {
        std::array<pollfd, 2> events{{{listener.get(), POLLIN, 0}, {STDOUT_FILENO, 0, 0}}};
        if (::poll(events.data(), events.size(), -1) > 0 && events[1].revents != 0) {
            return {};
        }
        std::erase_if(children, [](pid_t each) { return ::waitpid(each, nullptr, WNOHANG) != 0; });
        const FileDescriptor connection(::accept4(listener.get(), nullptr, nullptr, SOCK_CLOEXEC));
        if (connection.valid()) {
            Spawn spawn;
            spawn.connect(connection, STDIN_FILENO);
            spawn.connect(connection, STDOUT_FILENO);
            children.push_back(TRY(spawn.start(command)));
        } else if (errno != EAGAIN && errno != EINTR && errno != ECONNABORTED) {
            return fail(error_from_errno(errno, "accept"));
        }
    }
}

} // namespace twinsite::process
