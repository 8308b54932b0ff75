// Dialogues and streams of lines.
#include "lib/process/spawn.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/process/pipes.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <utility>

namespace twinsite::process {

namespace {

// On the wire a message is the number of its parts, and then each with its size. Numbers have ten
// digits, so that a login script's greeting is not taken for one.

constexpr std::size_t digits = 10;
constexpr std::size_t most_parts = std::size_t{1} << 20;

/// Calls MOVE(done), which is read(2) or write(2), until SIZE bytes have gone through.
Status transfer(int descriptor, short event, std::size_t size, const Deadline& deadline,
                const auto& move) {
    const SystemClock clock;
    ::fcntl(descriptor, F_SETFL, ::fcntl(descriptor, F_GETFL) | O_NONBLOCK);
    for (std::size_t done = 0; done < size;) {
        const ssize_t moved = move(done);
        if (moved > 0) {
            done += static_cast<std::size_t>(moved);
        } else if (moved == 0 || (errno != EAGAIN && errno != EINTR)) {
            return fail(ErrorKind::unreachable, "the connection was closed");
        } else if (deadline.passed(clock)) {
            return fail(ErrorKind::timeout, "timed out waiting for a reply");
        } else {
            pollfd wanted{.fd = descriptor, .events = event, .revents = 0};
            ::poll(&wanted, 1,
                   static_cast<int>(std::min(deadline.left(clock), Milliseconds(60000)).count()));
        }
    }
    return {};
}

Result<std::string> receive_bytes(int descriptor, std::size_t size, const Deadline& deadline) {
    std::string bytes(size, '\0');
    TRY(transfer(descriptor, POLLIN, size, deadline, [&](std::size_t done) {
        return ::read(descriptor, bytes.data() + done, size - done);
    }));
    return bytes;
}

Result<std::size_t> receive_number(int descriptor, std::int64_t least, std::size_t most,
                                   const Deadline& deadline) {
    const std::string text = TRY(receive_bytes(descriptor, digits, deadline));
    const auto number = parse_integer(text, least, static_cast<std::int64_t>(most));
    if (!number) {
        return fail(
            ErrorKind::protocol,
            fmt::format("unexpected reply \"{}\": does a login script print it?", printable(text)));
    }
    return static_cast<std::size_t>(*number);
}

constexpr std::size_t longest_line = 65536;

} // namespace

Status send_message(int descriptor, const Message& message, const Deadline& deadline) {
    std::string bytes = fmt::format("{:0{}}", message.size(), digits);
    for (const std::string& part : message) {
        bytes.append(fmt::format("{:0{}}", part.size(), digits)).append(part);
    }
    return transfer(descriptor, POLLOUT, bytes.size(), deadline, [&](std::size_t done) {
        const std::string_view rest = std::string_view(bytes).substr(done);
        const ssize_t sent = ::send(descriptor, rest.data(), rest.size(), MSG_NOSIGNAL);
        return sent < 0 && errno == ENOTSOCK ? ::write(descriptor, rest.data(), rest.size()) : sent;
    });
}

Result<Message> receive_message(int descriptor, const Deadline& deadline) {
    const std::size_t parts = TRY(receive_number(descriptor, 1, most_parts, deadline));
    Message message(parts);
    std::size_t room = largest_message;
    for (std::string& part : message) {
        const std::size_t size = TRY(receive_number(descriptor, 0, room, deadline));
        part = TRY(receive_bytes(descriptor, size, deadline));
        room -= size;
    }
    return message;
}

Result<std::unique_ptr<Dialogue>> Dialogue::open(const Command& command) {
    std::array<int, 2> ends{};
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends.data()) != 0) {
        return fail(error_from_errno(errno, "socketpair"));
    }
    FileDescriptor ours(ends[0]);
    const FileDescriptor theirs(ends[1]);
    auto errors = TRY(make_pipe());
    Spawn spawn;
    spawn.connect(theirs, STDIN_FILENO);
    spawn.connect(theirs, STDOUT_FILENO);
    spawn.connect(errors.write, STDERR_FILENO);
    const pid_t child = TRY(spawn.start(command));
    return std::make_unique<Dialogue>(child, std::move(ours), std::move(errors.read));
}

Dialogue::Dialogue(pid_t pid, FileDescriptor socket, FileDescriptor errors)
    : pid_(pid)
    , socket_(std::move(socket))
    , errors_(std::move(errors)) {}

Dialogue::~Dialogue() {
    socket_.reset();
    ::kill(pid_, SIGTERM);
    SystemClock clock;
    poll_until(clock, Deadline::after(clock, Milliseconds(1000)), Milliseconds(2),
               [this] { return ::waitpid(pid_, nullptr, WNOHANG) != 0; });
}

std::string Dialogue::last_words() const {
    pollfd wanted{.fd = errors_.get(), .events = POLLIN, .revents = 0};
    std::string said(4096, '\0');
    const ssize_t got =
        ::poll(&wanted, 1, 200) > 0 ? ::read(errors_.get(), said.data(), said.size()) : 0;
    said.resize(static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
    return printable(join(split(said), " "), 300);
}

Result<Message> Dialogue::ask(const Message& request, const Deadline& deadline) {
    TRY(usable_);
    auto answer = send_message(socket_.get(), request, deadline).and_then([&] {
        return receive_message(socket_.get(), deadline);
    });
    if (!answer) {
        socket_.reset(); // a late answer would be taken for that to the next request
        if (const std::string said = last_words(); !said.empty()) {
            answer.error().message += ": " + said;
        }
        usable_ = fail(answer.error());
    }
    return answer;
}

Result<LineStream> LineStream::open(const Command& command) {
    if (command.argv.empty()) {
        return fail(ErrorKind::internal, "the command is empty");
    }
    auto output = TRY(make_pipe());
    Spawn spawn;
    spawn.connect_nothing(STDIN_FILENO);
    spawn.connect_nothing(STDERR_FILENO);
    spawn.connect(output.write, STDOUT_FILENO);
    const auto child = TRY(spawn.start(command));
    return LineStream(child, std::move(output.read));
}

LineStream::LineStream(LineStream&& other) noexcept
    : pid_(std::exchange(other.pid_, -1))
    , output_(std::move(other.output_))
    , rest_(std::move(other.rest_)) {}

LineStream::~LineStream() {
    if (pid_ <= 0) {
        return;
    }
    ::kill(pid_, SIGKILL);
    SystemClock clock;
    poll_until(clock, Deadline::after(clock, Milliseconds(500)), Milliseconds(2),
               [this] { return ::waitpid(pid_, nullptr, WNOHANG) != 0; });
}

std::optional<std::string> LineStream::take_line() {
    const auto end = rest_.find('\n');
    if (end == std::string::npos) {
        return std::nullopt;
    }
    std::string line = rest_.substr(0, end);
    rest_.erase(0, end + 1);
    return line;
}

Result<std::optional<std::string>> LineStream::next(Milliseconds timeout) {
    if (auto line = take_line()) {
        return line;
    }
    pollfd wanted{.fd = output_.get(), .events = POLLIN, .revents = 0};
    if (::poll(&wanted, 1, static_cast<int>(timeout.count())) <= 0) {
        return std::optional<std::string>();
    }
    std::array<char, 4096> buffer{};
    const ssize_t got = ::read(output_.get(), buffer.data(), buffer.size());
    if (got < 0 && (errno == EINTR || errno == EAGAIN)) {
        return std::optional<std::string>();
    }
    if (got <= 0) {
        return fail(ErrorKind::not_found, "the program has exited");
    }
    rest_.append(buffer.data(), static_cast<std::size_t>(got));
    if (rest_.size() > longest_line) {
        return fail(ErrorKind::protocol, "the line is too long");
    }
    return take_line();
}

} // namespace twinsite::process
