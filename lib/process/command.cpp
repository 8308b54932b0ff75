#include "lib/process/spawn.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/handle.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/process/command.hpp>
#include <twinsite/process/watched.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <filesystem>

namespace twinsite::process {

namespace {

constexpr std::size_t output_limit = 16UL * 1024UL * 1024UL;
constexpr Milliseconds reap_timeout{500};

/// The parent of process ID, from /proc/ID/stat (proc(5)): "id (name) state parent ...", where the
/// name may contain anything.
pid_t parent_of(const std::string& id) {
    const auto stat = read_file("/proc/" + id + "/stat");
    if (!stat) {
        return -1;
    }
    const auto name_end = stat->rfind(')');
    if (name_end == std::string::npos) {
        return -1;
    }
    const auto words = split(std::string_view(*stat).substr(name_end + 1));
    return words.size() < 2
               ? -1
               : static_cast<pid_t>(parse_integer(words[1], 0, INT32_MAX).value_or(-1));
}

void kill_tree(pid_t root) {
    ::kill(root, SIGSTOP); // so that it starts nothing while we look
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator("/proc", error)) {
        const std::string id = entry.path().filename().string();
        const auto number = parse_integer(id, 1, INT32_MAX);
        if (number && parent_of(id) == root) {
            kill_tree(static_cast<pid_t>(*number));
        }
    }
    ::kill(root, SIGKILL);
}

/// A child that closes its stdin early must not kill us. The signal is blocked rather than ignored,
/// because its disposition is shared with other threads that run commands.
ssize_t write_without_sigpipe(int descriptor, std::string_view text) {
    sigset_t blocked{};
    sigset_t before{};
    ::sigemptyset(&blocked);
    ::sigaddset(&blocked, SIGPIPE);
    ::pthread_sigmask(SIG_BLOCK, &blocked, &before);
    const ssize_t written = ::write(descriptor, text.data(), text.size());
    const int error = errno;
    if (written != std::ssize(text)) {
        const timespec immediately{};
        ::sigtimedwait(&blocked, nullptr, &immediately);
    }
    ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
    errno = error;
    return written;
}

/// The running child: feeds stdin, collects both outputs, reaps.
class Child {
public:
    Child(pid_t pid, FileDescriptor input, FileDescriptor out, FileDescriptor err,
          std::string_view text)
        : pid_(pid)
        , input_(std::move(input))
        , out_(std::move(out))
        , err_(std::move(err))
        , text_(text) {
        for (const FileDescriptor* end : {&input_, &out_, &err_}) {
            ::fcntl(end->get(), F_SETFL, ::fcntl(end->get(), F_GETFL) | O_NONBLOCK);
        }
        if (text_.empty()) {
            input_.reset();
        }
    }

    /// False when the deadline passed, it became IN_VAIN, or there was too much output.
    bool communicate(Output& output, const Clock& clock, const Deadline& deadline,
                     const std::function<bool()>& in_vain) {
        while (out_.valid() || err_.valid()) {
            std::array<pollfd, 3> wanted{pollfd{out_.get(), POLLIN, 0},
                                         pollfd{err_.get(), POLLIN, 0},
                                         pollfd{input_.get(), POLLOUT, 0}};
            // Short rounds: a child that ended but left a grandchild holding the pipes is done.
            const auto left = std::min(deadline.left(clock), Milliseconds(50));
            ::poll(wanted.data(), wanted.size(), static_cast<int>(left.count()));
            if (wanted[2].revents != 0) {
                feed();
            }
            const bool quiet = wanted[0].revents == 0 && wanted[1].revents == 0;
            if (!take(out_, output.out) || !take(err_, output.err)) {
                return false;
            }
            if (quiet && ended()) {
                // It may have written its last words after we looked and before it ended.
                return take(out_, output.out) && take(err_, output.err);
            }
            if (deadline.passed(clock) || (in_vain && in_vain())) {
                return false;
            }
        }
        return true;
    }

    bool reap(Clock& clock, const Deadline& deadline) {
        return poll_until(clock, deadline, Milliseconds(1), [this] { return ended(); });
    }

    /// With everything the program started. False: it hangs in the kernel.
    bool kill(Clock& clock) {
        if (!reaped_) {
            kill_tree(pid_);
        }
        return reap(clock, Deadline::after(clock, reap_timeout));
    }

    [[nodiscard]] int exit_code() const {
        return WIFSIGNALED(status_) ? 128 + WTERMSIG(status_) : WEXITSTATUS(status_);
    }

private:
    bool ended() {
        if (!reaped_) {
            reaped_ = ::waitpid(pid_, &status_, WNOHANG) == pid_;
        }
        return reaped_;
    }

    void feed() {
        const ssize_t put = write_without_sigpipe(input_.get(), text_);
        if (put > 0) {
            text_.remove_prefix(static_cast<std::size_t>(put));
        }
        if (text_.empty() || (put < 0 && errno != EAGAIN && errno != EINTR)) {
            input_.reset();
        }
    }

    static bool take(FileDescriptor& end, std::string& into) {
        std::array<char, 16384> buffer{};
        while (end.valid()) {
            const ssize_t got = ::read(end.get(), buffer.data(), buffer.size());
            if (got > 0) {
                into.append(buffer.data(), static_cast<std::size_t>(got));
                if (into.size() > output_limit) {
                    return false;
                }
            } else if (got == 0 || (errno != EAGAIN && errno != EINTR)) {
                end.reset();
            } else if (errno == EAGAIN) {
                break;
            }
        }
        return true;
    }

    pid_t pid_;
    FileDescriptor input_;
    FileDescriptor out_;
    FileDescriptor err_;
    std::string_view text_;
    int status_ = 0;
    bool reaped_ = false;
};

} // namespace

std::string Command::text() const {
    return join(argv, " ");
}

std::string Output::error_text() const {
    for (const std::string* stream : {&err, &out}) {
        const auto all = lines(*stream);
        for (auto line = all.rbegin(); line != all.rend(); ++line) {
            if (!trim(*line).empty()) {
                return printable(trim(*line), 200);
            }
        }
    }
    return "no message";
}

Result<std::string> CommandRunner::run_ok(const Command& command, const Deadline& deadline) {
    auto output = TRY(run(command, deadline));
    if (!output.ok()) {
        return fail(ErrorKind::internal, fmt::format("{} failed with status {}: {}", command.text(),
                                                     output.exit_code, output.error_text()));
    }
    return std::move(output.out);
}

// Three pipes and a poll loop with a deadline. The child stays in our process group: when
// Pacemaker's executor kills an agent that overran its timeout, it kills the group, and what the
// agent had started must go with it.

Result<Output> SystemCommandRunner::run(const Command& command, const Deadline& deadline) {
    return run_watched(command, deadline, [](std::string_view) { return false; });
}

Result<Output> run_watched(const Command& command, const Deadline& deadline,
                           const std::function<bool(std::string_view)>& watch) {
    if (command.argv.empty()) {
        return fail(ErrorKind::internal, "the command is empty");
    }
    auto input = make_pipe();
    auto out = make_pipe();
    auto err = make_pipe();
    if (!input || !out || !err) {
        return fail(ErrorKind::internal, "no file descriptors left for a pipe");
    }
    Spawn spawn;
    spawn.connect(input->read, STDIN_FILENO);
    spawn.connect(out->write, STDOUT_FILENO);
    spawn.connect(err->write, STDERR_FILENO);
    const auto pid = TRY(spawn.start(command));
    input->read.reset();
    out->write.reset();
    err->write.reset();

    SystemClock clock;
    Output output;
    Child child(pid, std::move(input->write), std::move(out->read), std::move(err->read),
                command.input);
    const auto cancelled = [&] {
        return watch(output.out) || (command.in_vain && command.in_vain());
    };
    if (child.communicate(output, clock, deadline, cancelled) && child.reap(clock, deadline)) {
        output.exit_code = child.exit_code();
        return output;
    }
    const bool too_much = output.out.size() > output_limit || output.err.size() > output_limit;
    const bool gone = child.kill(clock);
    if (too_much) {
        return fail(ErrorKind::protocol,
                    fmt::format("{} printed more than 16 MiB", command.text()));
    }
    return fail(
        ErrorKind::timeout,
        fmt::format("{} timed out{}", command.text(),
                    gone ? "" : " and cannot be killed because it is blocked in the kernel"));
}

} // namespace twinsite::process
