#include "arbiter/watchdog/host.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>
#include <twinsite/log/log.hpp>

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/watchdog.h>
#include <sched.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/reboot.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <csignal>
#include <system_error>

namespace twinsite::arbiter {

namespace {

/// SysRq comes first: reboot(2) shuts devices down, which can hang after stopping the watchdog.
void reset_host(int /*signal*/) {
    const int trigger = ::open("/proc/sysrq-trigger", O_WRONLY | O_CLOEXEC);
    [[maybe_unused]] const auto written = ::write(trigger, "b", 1);
    ::reboot(RB_AUTOBOOT);
}

} // namespace

Result<WatchdogDevice> WatchdogDevice::arm(const std::string& path, int timeout_s) {
    FileDescriptor file(::open(path.c_str(), O_WRONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY));
    if (!file.valid()) {
        return fail(error_from_errno(errno, path));
    }
    watchdog_info info{};
    if (::ioctl(file.get(), WDIOC_GETSUPPORT, &info) != 0) {
        return fail(ErrorKind::invalid_config, path + " is not a watchdog device");
    }
    int accepted = timeout_s;
    const bool set = ::ioctl(file.get(), WDIOC_SETTIMEOUT, &accepted) == 0;
    WatchdogDevice device(std::move(file));
    if (!set || accepted != timeout_s) {
        TRY(device.disarm());
        return fail(ErrorKind::invalid_config,
                    fmt::format("{} does not support a timeout of {} s", path, timeout_s));
    }
    return device;
}

Status WatchdogDevice::feed() const {
    return ::write(device_.get(), "", 1) == 1
               ? Status()
               : fail(error_from_errno(errno, "cannot feed the watchdog"));
}

Status WatchdogDevice::disarm() const {
    return ::write(device_.get(), "V", 1) == 1
               ? Status()
               : fail(error_from_errno(errno, "cannot disarm the watchdog"));
}

bool NamedProcess::is_at(const std::filesystem::path& directory) const {
    struct stat info {};
    return ::stat(directory.c_str(), &info) == 0 && info.st_uid == 0 &&
           trim(read_file(directory / "comm", 4096).value_or("")) == name_;
}

bool NamedProcess::runs() {
    if (!last_seen_.empty() && is_at(last_seen_)) {
        return true;
    }
    std::error_code error;
    for (std::filesystem::directory_iterator entry("/proc", error);
         !error && entry != std::filesystem::directory_iterator(); entry.increment(error)) {
        const char first = entry->path().filename().native().front();
        if (first >= '1' && first <= '9' && is_at(entry->path())) {
            last_seen_ = entry->path();
            return true;
        }
    }
    return static_cast<bool>(error); // unknown is not stopped
}

void reset_host_after(std::optional<Milliseconds> delay) {
    struct sigaction action {};
    action.sa_handler = &reset_host;
    ::sigaction(SIGALRM, &action, nullptr);
    const std::int64_t ms = delay ? std::max<std::int64_t>(delay->count(), 1) : 0;
    itimerval timer{};
    timer.it_value.tv_sec = ms / 1'000;
    timer.it_value.tv_usec = ms % 1'000 * 1'000;
    ::setitimer(ITIMER_REAL, &timer, nullptr);
}

void become_real_time() {
    // Corosync's own priority. It busy-waits while a membership is synchronized, and would starve a
    // lower one on the same CPU until the node resets.
    const sched_param priority{.sched_priority = ::sched_get_priority_max(SCHED_RR)};
    if (::sched_setscheduler(0, SCHED_RR, &priority) != 0) {
        log::warning("{}", error_from_errno(errno, "cannot use real-time priority").message);
    }
    if (::mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT) != 0) {
        log::warning("{}", error_from_errno(errno, "cannot lock memory").message);
    }
}

} // namespace twinsite::arbiter
