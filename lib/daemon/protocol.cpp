// A datagram is the version, and pairs of key and value; each of them ends with a NUL.
#include <twinsite/base/local_socket.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/daemon/protocol.hpp>

#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cerrno>

namespace twinsite::daemon {

namespace {

constexpr std::string_view version = "twinsited-1";
constexpr std::array<std::string_view, 4> kinds{"begin", "end", "question", "status"};
constexpr std::string_view parameter_key = "parameter:";
constexpr std::string_view stamp_key = "stamp:";
/// Far enough from the end of a TimePoint that two may be added.
constexpr std::int64_t most_ms = 1LL << 41;

void add(std::string& out, std::string_view key, std::string_view value) {
    out.append(key).append(1, '\0').append(value).append(1, '\0');
}

void add_guest(std::string& out, const Guest& guest) {
    add(out, "uuid", guest.uuid);
    add(out, "uri", guest.uri);
    add(out, "process", std::to_string(guest.process));
    add(out, "status_file", guest.status_file);
    if (!guest.proof) {
        return;
    }
    add(out, "silence", std::to_string(guest.proof->longest_silence.count()));
    for (const auto& [path, stamp] : guest.proof->stamps) {
        add(out, std::string(stamp_key) + path, stamp);
    }
    for (const std::uint16_t port : guest.proof->iscsi_ports) {
        add(out, "port", std::to_string(port));
    }
}

Result<std::string_view> take_field(std::string_view& rest) {
    const auto end = rest.find('\0');
    if (end == std::string_view::npos) {
        return fail(ErrorKind::protocol, "it is truncated");
    }
    const std::string_view field = rest.substr(0, end);
    rest.remove_prefix(end + 1);
    return field;
}

Status read_guest(Guest& guest, std::string_view key, std::string_view value) {
    if (key == "uri") {
        guest.uri = value;
    } else if (key == "process") {
        guest.process = static_cast<pid_t>(TRY(parse_integer(value, -1, INT32_MAX)));
    } else if (key == "status_file") {
        guest.status_file = value;
    } else if (key == "silence") {
        guest.proof.emplace().longest_silence = Milliseconds(TRY(parse_integer(value, 0, most_ms)));
    } else if (guest.proof && key.starts_with(stamp_key)) {
        guest.proof->stamps.emplace(key.substr(stamp_key.size()), value);
    } else if (guest.proof && key == "port") {
        guest.proof->iscsi_ports.push_back(
            static_cast<std::uint16_t>(TRY(parse_integer(value, 0, UINT16_MAX))));
    }
    return {};
}

Status read(Message& message, std::string_view key, std::string_view value) {
    if (key == "sent") {
        message.sent = TimePoint(Milliseconds(TRY(parse_integer(value, 0, most_ms))));
    } else if (key == "agent") {
        message.agent = value;
    } else if (key == "resource") {
        message.resource = value;
    } else if (key == "action") {
        message.action = value;
    } else if (key == "time") {
        message.time = Milliseconds(TRY(parse_integer(value, 0, most_ms)));
    } else if (key == "exit_code") {
        message.exit_code = static_cast<int>(TRY(parse_integer(value, 0, UINT8_MAX)));
    } else if (key.starts_with(parameter_key)) {
        message.parameters.emplace(key.substr(parameter_key.size()), value);
    } else if (key == "uuid") {
        message.guest.emplace().uuid = value;
    } else if (message.guest) {
        return read_guest(*message.guest, key, value);
    }
    return {};
}

Result<Message> read_all(std::string_view rest) {
    if (TRY(take_field(rest)) != version) {
        return fail(ErrorKind::protocol, "its version is not supported");
    }
    const auto* kind = std::ranges::find(kinds, TRY(take_field(rest)));
    if (kind == kinds.end()) {
        return fail(ErrorKind::protocol, "its type is unknown");
    }
    Message message{.kind = static_cast<Message::Kind>(kind - kinds.begin())};
    while (!rest.empty()) {
        const std::string_view key = TRY(take_field(rest));
        const std::string_view value = TRY(take_field(rest));
        TRY(read(message, key, value));
    }
    return message;
}

Status await(const FileDescriptor& socket, short what, const Deadline& deadline) {
    pollfd waits{socket.get(), what, 0};
    if (::poll(&waits, 1, static_cast<int>(deadline.left(SystemClock()).count())) != 1) {
        return fail(ErrorKind::timeout, "the request to twinsited timed out");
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

std::string stamp_of(const std::filesystem::path& file) {
    struct stat info {};
    return ::stat(file.c_str(), &info) != 0
               ? ""
               : fmt::format("{}:{}:{}:{}.{}", info.st_dev, info.st_ino, info.st_size,
                             info.st_ctim.tv_sec, info.st_ctim.tv_nsec);
}

std::string to_datagram(const Message& message) {
    std::string out;
    add(out, version, kinds.at(static_cast<std::size_t>(message.kind)));
    add(out, "sent",
        std::to_string(
            std::chrono::duration_cast<Milliseconds>(message.sent.time_since_epoch()).count()));
    add(out, "agent", message.agent);
    add(out, "resource", message.resource);
    add(out, "action", message.action);
    add(out, "time", std::to_string(message.time.count()));
    add(out, "exit_code", std::to_string(message.exit_code));
    for (const auto& [name, value] : message.parameters) {
        add(out, std::string(parameter_key) + name, value);
    }
    if (message.guest) {
        add_guest(out, *message.guest);
    }
    return out;
}

Result<Message> parse_message(std::string_view datagram) {
    return read_all(datagram).map_error([](const Error& error) {
        return Error{ErrorKind::protocol, "invalid message: " + error.message};
    });
}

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
