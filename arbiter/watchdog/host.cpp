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

Result<WatchdogDevice> WatchdogDevice::open(const std::string& path) {
    FileDescriptor file(::open(path.c_str(), O_WRONLY | O_CLOEXEC | O_NONBLOCK | O_NOCTTY));
    if (!file.valid()) {
        return fail(error_from_errno(errno, path));
    }
    watchdog_info info{};
    if (::ioctl(file.get(), WDIOC_GETSUPPORT, &info) != 0) {
        return fail(ErrorKind::invalid_config, path + " is not a watchdog device");
    }
    return WatchdogDevice(std::move(file));
}

/// hpwdt would panic the host 9 s before the timeout. A driver without the requests has none.
Status WatchdogDevice::clear_pretimeout(const std::string& path) const {
    const auto pretimeout = [this] {
        int seconds = 0;
        return ::ioctl(device_.get(), WDIOC_GETPRETIMEOUT, &seconds) == 0 ? seconds : 0;
    };
    if (int none = 0; pretimeout() != 0) {
        ::ioctl(device_.get(), WDIOC_SETPRETIMEOUT, &none);
    }
    return pretimeout() == 0 ? Status()
                             : fail(ErrorKind::invalid_config,
                                    fmt::format("{} keeps a pretimeout, which can halt a healthy "
                                                "host: load its driver with pretimeout=0",
                                                path));
}

Status WatchdogDevice::check_action(const std::string& path) const {
    constexpr std::string_view ipmi{"IPMI\0", 5};
    watchdog_info info{};
    const bool is_ipmi = ::ioctl(device_.get(), WDIOC_GETSUPPORT, &info) == 0 &&
                         std::equal(ipmi.begin(), ipmi.end(), std::begin(info.identity));
    return is_ipmi && trim(read_file("/sys/module/ipmi_watchdog/parameters/action").value_or("")) ==
                          "none"
               ? fail(ErrorKind::invalid_config,
                      path + " never resets the host: load ipmi_watchdog with action=reset")
               : Status();
}

Result<WatchdogDevice> WatchdogDevice::arm(const std::string& path, int timeout_s) {
    WatchdogDevice device = TRY(open(path));
    Status usable =
        device.clear_pretimeout(path).and_then([&] { return device.check_action(path); });
    int accepted = timeout_s;
    if (usable && (::ioctl(device.device_.get(), WDIOC_SETTIMEOUT, &accepted) != 0 ||
                   accepted != timeout_s)) {
        usable = fail(ErrorKind::invalid_config,
                      fmt::format("{} does not support a timeout of {} s", path, timeout_s));
    }
    if (!usable) {
        TRY(device.disarm());
        return fail(usable.error());
    }
    return device;
}

Status WatchdogDevice::prepare(const std::string& path) {
    auto device = open(path);
    if (!device) {
        return {};
    }
    Status cleared = device->clear_pretimeout(path);
    static_cast<void>(device->disarm());
    return cleared;
}

Status WatchdogDevice::feed() const {
    return ::write(device_.get(), "", 1) == 1
               ? Status()
               : fail(error_from_errno(errno, "cannot feed the watchdog"));
}

Status WatchdogDevice::disarm() {
    if (::write(device_.get(), "V", 1) != 1) {
        return fail(error_from_errno(errno, "cannot disarm the watchdog"));
    }
    device_.reset();
    return {};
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
