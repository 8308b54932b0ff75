#include <twinsite/base/file.hpp>
#include <twinsite/probe/path.hpp>
#include <twinsite/process/background.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/statfs.h>
#include <sys/sysmacros.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>

namespace twinsite::probe {

namespace {

constexpr const char* lock_directory = "/run/twinsite";
constexpr unsigned drbd_major = 147;
constexpr std::size_t block_bytes = 4096;

enum class Purpose { read, write, watch };

struct Report {
    pid_t child = 0;
    int error_number = 0;
};

// The child makes system calls only, because its parent may have threads.

/// Returns an errno value, or 0.
int read_first_block(const char* path, Purpose purpose) {
    struct stat file {};
    struct statfs file_system {};
    // NFS never answers statfs from its cache, and permits it where it denies a read.
    if (::stat(path, &file) != 0 || ::statfs(path, &file_system) != 0) {
        return errno;
    }
    // A read that a suspended mirror holds would prevent its demotion. Its own agent monitors it.
    const bool mirror = S_ISBLK(file.st_mode) && major(file.st_rdev) == drbd_major;
    if (mirror && purpose == Purpose::watch) {
        return 0;
    }
    const FileDescriptor opened(
        ::open(path, O_NONBLOCK | O_CLOEXEC | (purpose == Purpose::write ? O_RDWR : O_RDONLY)));
    if (!opened.valid()) {
        return errno;
    }
    if (mirror || !(S_ISBLK(file.st_mode) || S_ISREG(file.st_mode))) {
        return 0;
    }
    static_cast<void>(::fcntl(opened.get(), F_SETFL, O_DIRECT)); // not every file system has it
    alignas(block_bytes) std::array<char, block_bytes> block{};
    const bool read = ::pread(opened.get(), block.data(), block.size(), 0) >= 0;
    return read || errno == EINVAL || errno == ENOMEDIUM ? 0 : errno;
}

/// Waits behind a reader that is stuck. SIGALRM ends this and every other wait that can be ended.
int read_in_turn(const char* path, Purpose purpose, const char* lock_file, Milliseconds timeout) {
    const itimerval timer{{}, {timeout.count() / 1000, timeout.count() % 1000 * 1000}};
    ::setitimer(ITIMER_REAL, &timer, nullptr);
    const FileDescriptor lock(::open(lock_file, O_RDWR | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600));
    ::flock(lock.get(), LOCK_EX);
    const int result = read_first_block(path, purpose);
    ::unlink(lock_file);
    return result;
}

Status read_in_child(const std::string& path, Purpose purpose, Milliseconds timeout) {
    timeout = std::max(timeout, Milliseconds(1));
    std::array<int, 2> ends{};
    if (::pipe2(ends.data(), O_CLOEXEC) != 0) {
        return fail(error_from_errno(errno, "pipe"));
    }
    const FileDescriptor reader(ends[0]);
    FileDescriptor writer(ends[1]);
    static_cast<void>(make_state_folder(lock_directory)); // other users than root go without a lock
    const std::string lock_file =
        fmt::format("{}/probe-{:016x}", lock_directory, std::hash<std::string>()(path));
    TRY(process::run_in_background(writer, [&] {
        const Report sent{::getpid(),
                          read_in_turn(path.c_str(), purpose, lock_file.c_str(), timeout)};
        static_cast<void>(::write(writer.get(), &sent, sizeof sent) < 0);
    }));
    writer.reset();
    pollfd waiting{.fd = reader.get(), .events = POLLIN, .revents = 0};
    Report report;
    if (::poll(&waiting, 1, static_cast<int>(timeout.count())) != 1 ||
        ::read(reader.get(), &report, sizeof report) != sizeof report) {
        return fail(ErrorKind::timeout, path + " did not respond in time");
    }
    ::waitpid(report.child, nullptr, 0); // it has closed the file, so nothing holds it up
    const int number = report.error_number;
    if (number == 0 || number == EACCES || number == EPERM ||
        (number == ENOENT && purpose == Purpose::watch)) {
        return {};
    }
    return fail(error_from_errno(number, path));
}

} // namespace

Status check_usable(const std::string& path, bool writable, Milliseconds timeout) {
    return read_in_child(path, writable ? Purpose::write : Purpose::read, timeout);
}

Status check_responsive(const std::string& path, Milliseconds timeout) {
    return read_in_child(path, Purpose::watch, timeout);
}

} // namespace twinsite::probe
