// A request is a verb and its arguments. An answer is "ok" and the result, or "error", the number
// of its kind and its message.
#include "lib/deploy/protocol.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/deploy/session.hpp>
#include <twinsite/deploy/trust.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <unistd.h>

#include <cerrno>
#include <csignal>

namespace twinsite::deploy {

namespace {

constexpr Milliseconds for_the_way{15000};
constexpr Milliseconds longest_wait = std::chrono::hours(24 * 7);

std::string text_of(Milliseconds time) {
    return std::to_string(time.count());
}

Milliseconds time_in(const std::string& text) {
    return Milliseconds(parse_integer(text, 0, longest_wait.count()).value_or(0));
}

Result<FileDescriptor> try_shared_session_lock(const std::string& path) {
    FileDescriptor file(
        ::open(path.c_str(), O_RDONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0600));
    if (file.valid() && ::flock(file.get(), LOCK_SH | LOCK_NB) == 0) {
        return file;
    }
    return errno == EWOULDBLOCK ? fail(ErrorKind::conflict, path + " is locked by another process")
                                : fail(error_from_errno(errno, path));
}

/// None without a key of the node's own. Naming one makes ssh skip its defaults, so they come
/// first.
std::vector<std::string> identity_files() {
    std::vector<std::string> files;
    if (::access(node_key_file, R_OK) != 0) {
        return files;
    }
    for (const char* type : {"rsa", "ecdsa", "ecdsa_sk", "ed25519", "ed25519_sk"}) {
        if (std::string file = fmt::format("/root/.ssh/id_{}", type);
            ::access(file.c_str(), R_OK) == 0) {
            files.push_back(std::move(file));
        }
    }
    files.emplace_back(node_key_file);
    return files;
}

class Server {
public:
    Server(std::string_view version, const Handler& others)
        : version_(version)
        , others_(others) {}

    void run() {
        while (const auto request = process::receive_message(STDIN_FILENO, after(idle_))) {
            auto answer = answer_to(*request);
            if (answer) {
                answer->insert(answer->begin(), "ok");
            } else {
                const Error error = answer.error();
                answer =
                    Message{"error", std::to_string(static_cast<int>(error.kind)), error.message};
            }
            if (!process::send_message(STDOUT_FILENO, *answer, after(idle_))) {
                break;
            }
        }
        static_cast<void>(undo()); // nobody listens any more
    }

private:
    [[nodiscard]] Deadline after(Milliseconds time) const { return Deadline::after(clock_, time); }

    /// "version OLDEST NEWEST RELEASE"; protocol 1 has no arguments.
    [[nodiscard]] Result<Message> greet(const Message& request) const {
        if (request.size() < 4) {
            return Message{protocol_1_version};
        }
        const auto oldest = static_cast<int>(TRY(parse_integer(request[1], 1, INT32_MAX)));
        const auto newest = static_cast<int>(TRY(parse_integer(request[2], 1, INT32_MAX)));
        const int protocol = TRY(negotiate({oldest, newest, request[3]}, version_));
        return Message{version_, std::to_string(protocol)};
    }

    Result<Message> answer_to(const Message& request) {
        const std::string& verb = request.front();
        if (verb == "version") {
            return greet(request);
        }
        if (verb == "run" && request.size() > 3) {
            return execute({request.begin() + 3, request.end()}, request[2],
                           after(time_in(request[1])));
        }
        if ((verb == "lock" || verb == "lock-shared") && request.size() == 3) {
            TRY(lock(request[1], verb != "lock", after(time_in(request[2]))));
        } else if (verb == "defer" && request.size() > 1) {
            idle_ = time_in(request[1]);
            if (request.size() > 2) {
                deferred_.emplace(deferred_.begin(), request.begin() + 2, request.end());
            }
        } else if (verb == "undo") {
            TRY(undo());
        } else if (verb == "commit") {
            forget();
        } else {
            return others_(request);
        }
        return Message();
    }

    Result<Message> execute(const Session::Words& argv, const std::string& input,
                            const Deadline& deadline) {
        auto output = TRY(runner_.run({argv, input, {{"LC_ALL", "C"}}}, deadline));
        if (!output.ok()) {
            return fail(ErrorKind::internal,
                        fmt::format("{} failed: {}", argv.front(), join(split(output.err), " ")));
        }
        return Message{std::move(output.out)};
    }

    Status lock(const std::string& file, bool shared, const Deadline& deadline) {
        Result<FileDescriptor> taken;
        poll_until(clock_, deadline, Milliseconds(100), [&] {
            taken = shared ? try_shared_session_lock(file) : try_lock_file(file);
            return taken || taken.error().kind != ErrorKind::conflict;
        });
        locks_.push_back(TRY(std::move(taken)));
        return {};
    }

    Status undo() {
        Status first;
        for (const Session::Words& argv : deferred_) {
            // One that hangs leaves the others their share.
            const auto done =
                execute(argv, {}, after(Milliseconds(undo_timeout) / std::ssize(deferred_)));
            if (first && !done) {
                first = fail(done.error());
            }
        }
        forget();
        return first;
    }

    void forget() {
        deferred_.clear();
        idle_ = longest_wait;
    }

    std::string version_;
    const Handler& others_;
    SystemClock clock_;
    process::SystemCommandRunner runner_;
    Milliseconds idle_ = longest_wait;
    std::vector<Session::Words> deferred_;
    std::vector<FileDescriptor> locks_;
};

} // namespace

void serve(std::string_view version, const Handler& other_requests) {
    ::setsid();
    for (const int number : {SIGHUP, SIGINT, SIGPIPE, SIGTERM}) {
        static_cast<void>(std::signal(number, SIG_IGN));
    }
    Server(version, other_requests).run();
}

std::vector<std::string> ssh_to(const std::string& host, const std::vector<std::string>& options) {
    std::vector<std::string> argv{
        "ssh", "-o", "BatchMode=yes", "-o", "ConnectTimeout=10", "-o", "ServerAliveInterval=5"};
    for (const std::string& file : identity_files()) {
        argv.insert(argv.end(), {"-i", file});
    }
    argv.insert(argv.end(), options.begin(), options.end());
    argv.insert(argv.end(), {"--", host});
    return argv;
}

std::vector<std::string> over_ssh(const std::string& host, const std::string& verb,
                                  const std::vector<std::string>& options) {
    auto argv = ssh_to(host, options);
    // The far shell sees two words that never change; everything else goes through stdin.
    argv.insert(argv.end(), {"twinsite", verb});
    return argv;
}

Session::Session(std::string name, std::unique_ptr<process::Dialogue> dialogue)
    : name_(std::move(name))
    , dialogue_(std::move(dialogue)) {}

Session::~Session() {
    if (dialogue_ || in_process_) {
        static_cast<void>(undo());
    }
}

Result<Session> Session::open(std::string name, const Words& argv, std::string_view version) {
    auto dialogue = TRY(process::Dialogue::open({argv, {}, {}}));
    Session session(std::move(name), std::move(dialogue));
    const Message theirs =
        TRY(session.ask({"version", std::to_string(oldest_protocol),
                         std::to_string(newest_protocol), std::string(version)}));
    if (theirs == Message{protocol_1_version}) {
        return session;
    }
    const auto protocol =
        parse_integer(theirs.size() < 2 ? "" : theirs[1], oldest_protocol, newest_protocol);
    if (!protocol) {
        return fail(ErrorKind::conflict,
                    fmt::format("{} has twinsite {}, which is incompatible with {} on this host: "
                                "upgrade the older one",
                                session.name(), printable(theirs.empty() ? "?" : theirs.front()),
                                version));
    }
    session.protocol_ = static_cast<int>(*protocol);
    return session;
}

Session Session::over(std::string name, Handler far_end) {
    Session session(std::move(name), nullptr);
    session.in_process_ = std::make_unique<Handler>(std::move(far_end));
    session.protocol_ = newest_protocol;
    return session;
}

Result<Message> Session::ask(const Message& request, Milliseconds timeout) {
    if (in_process_) {
        return (*in_process_)(request).map_error(
            [&](const Error& error) { return error.in(name_); });
    }
    auto answer = dialogue_->ask(request, Deadline::after(SystemClock(), timeout + for_the_way));
    if (!answer) {
        return fail(answer.error().in(name_));
    }
    if (answer->front() != "ok") {
        answer->resize(3);
        constexpr auto last = static_cast<std::int64_t>(ErrorKind::internal);
        return fail(static_cast<ErrorKind>(parse_integer(answer->at(1), 0, last).value_or(last)),
                    fmt::format("{}: {}", name_, printable(answer->at(2), 400)));
    }
    answer->erase(answer->begin());
    return answer;
}

Status Session::tell(const Message& request, Milliseconds timeout) {
    return ask(request, timeout).map([](const Message&) {});
}

Result<std::string> Session::run(Words argv, const std::string& input, Milliseconds timeout) {
    argv.insert(argv.begin(), {"run", text_of(timeout), input});
    return ask(argv, timeout).map([](const Message& answer) { return join(answer, ""); });
}

Status Session::execute(Words argv, const std::string& input, Milliseconds timeout) {
    return run(std::move(argv), input, timeout).map([](const std::string&) {});
}

Status Session::lock(const std::string& file, Milliseconds wait) {
    return tell({"lock", file, text_of(wait)}, wait);
}

Status Session::lock_shared(const std::string& file, Milliseconds wait) {
    const Status locked = tell({"lock-shared", file, text_of(wait)}, wait);
    return !locked && locked.error().kind == ErrorKind::protocol ? lock(file, wait) : locked;
}

Status Session::defer(Words argv, Milliseconds idle) {
    argv.insert(argv.begin(), {"defer", text_of(idle)});
    return tell(argv);
}

Status Session::undo() {
    return tell({"undo"}, undo_timeout);
}

Status Session::commit() {
    return tell({"commit"});
}

} // namespace twinsite::deploy
