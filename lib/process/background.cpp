#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/process/background.hpp>
#include <twinsite/process/service.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/stat.h>
#include <sys/types.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <csignal>
#include <exception>
#include <system_error>
#include <utility>

namespace twinsite::process {

namespace {

void close_all_but(const std::set<int>& kept) {
    int next = STDERR_FILENO + 1;
    for (const int descriptor : kept) {
        if (descriptor > next) {
            ::close_range(static_cast<unsigned>(next), static_cast<unsigned>(descriptor) - 1, 0);
        }
        next = std::max(next, descriptor + 1);
    }
    ::close_range(static_cast<unsigned>(next), UINT_MAX, 0);
}

/// Whoever waits for the end of our output must not wait for the background.
void detach_streams() {
    const int nothing = ::open("/dev/null", O_RDWR | O_CLOEXEC);
    for (const int stream : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) {
        ::dup2(nothing, stream);
    }
}

void reset_signals() {
    struct sigaction standard {};
    standard.sa_handler = SIG_DFL; // NOLINT(cppcoreguidelines-pro-type-union-access)
    for (int signal = 1; signal < NSIG; ++signal) {
        ::sigaction(signal, &standard, nullptr);
    }
    sigset_t none;
    sigemptyset(&none);
    ::sigprocmask(SIG_SETMASK, &none, nullptr);
}

} // namespace

Status run_in_background(const FileDescriptor& kept, const std::function<void()>& work) {
    return fork_background({kept.get()}, work).map([](pid_t) {});
}

Result<pid_t> fork_background(const std::set<int>& kept, const std::function<void()>& work) {
    const pid_t child = ::fork();
    if (child < 0) {
        return fail(error_from_errno(errno, "starting a background process"));
    }
    if (child > 0) {
        return child;
    }
    ::setsid();
    detach_streams();
    close_all_but(kept);
    reset_signals();
    static_cast<void>(::chdir("/") == 0);
    try {
        work();
    } catch (const std::exception&) {
        ::_exit(1);
    }
    ::_exit(0);
}

namespace {

constexpr Milliseconds poll_interval{5};

bool write_own_id(const FileDescriptor& lock) {
    const std::string id = fmt::format("{}\n", ::getpid());
    return ::pwrite(lock.get(), id.data(), id.size(), 0) == static_cast<ssize_t>(id.size());
}

} // namespace

LockedBackground::LockedBackground(std::filesystem::path file, Clock& clock)
    : file_(std::move(file))
    , clock_(clock) {}

bool LockedBackground::alive() const {
    std::error_code error;
    if (!std::filesystem::exists(file_, error)) {
        return false;
    }
    const auto lock = try_lock_file(file_);
    return !lock && lock.error().kind == ErrorKind::conflict;
}

Status LockedBackground::begin(const std::function<void()>& work) const {
    const auto lock = TRY(try_lock_file(file_));
    // The id of a predecessor that was killed may be a stranger's by now: nobody may find it under
    // our lock.
    if (::ftruncate(lock.get(), 0) != 0) {
        return fail(error_from_errno(errno, file_.string()));
    }
    // The lock is the child's as much as ours, and stays when we end.
    return run_in_background(lock, [&] {
        if (write_own_id(lock)) {
            work();
        }
    });
}

std::optional<pid_t> LockedBackground::id() const {
    const auto text = read_file(file_, 64);
    const auto id = parse_integer(trim(text.value_or("")), 2, INT32_MAX);
    // Alive: the number in the file is still the holder's.
    return id && alive() ? std::optional(static_cast<pid_t>(*id)) : std::nullopt;
}

std::optional<pid_t> LockedBackground::outdated() const {
    const auto holder = id();
    struct stat own {};
    struct stat other {};
    // These links lead to the program even after it has been deleted.
    if (!holder || ::stat("/proc/self/exe", &own) != 0 ||
        ::stat(fmt::format("/proc/{}/exe", *holder).c_str(), &other) != 0) {
        return std::nullopt;
    }
    const bool same = own.st_dev == other.st_dev && own.st_ino == other.st_ino;
    return same || program_was_replaced() ? std::nullopt : holder;
}

Result<FileDescriptor> LockedBackground::take_over(pid_t predecessor,
                                                   const Deadline& deadline) const {
    if (id() != predecessor) {
        return fail(ErrorKind::conflict,
                    fmt::format("process {} no longer holds {}", predecessor, file_.string()));
    }
    ::kill(predecessor, SIGKILL); // it must not clean up what its successor still needs
    Result<FileDescriptor> lock;
    poll_until(clock_, deadline, poll_interval, [&] {
        lock = try_lock_file(file_);
        return lock || lock.error().kind != ErrorKind::conflict;
    });
    if (lock && (::ftruncate(lock->get(), 0) != 0 || !write_own_id(*lock))) {
        return fail(error_from_errno(errno, file_.string()));
    }
    return lock;
}

Status LockedBackground::end(const Deadline& deadline, Milliseconds timeout) const {
    const auto by_itself = deadline.within(clock_, timeout);
    const bool gone = poll_until(clock_, deadline, poll_interval, [&] {
        if (!alive()) {
            return true;
        }
        if (by_itself.passed(clock_)) {
            if (const auto holder = id()) {
                ::kill(*holder, SIGKILL); // it may be frozen: nothing else reaches it then
            }
        }
        return false;
    });
    if (!gone) {
        return fail(ErrorKind::timeout,
                    fmt::format("the background process named in {} did not exit", file_.string()));
    }
    std::error_code ignored;
    std::filesystem::remove(file_, ignored);
    return {};
}

} // namespace twinsite::process
