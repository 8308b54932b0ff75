#include "ocf/fallback_result.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <sys/time.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <ctime>

namespace twinsite::ocf {

namespace {

// NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables): read by a signal handler.
volatile std::sig_atomic_t fallback_code = 0;

void exit_with_fallback(int /*signal*/) {
    constexpr std::string_view message = "the monitor ran out of time and skips its other work\n";
    [[maybe_unused]] const auto written = ::write(STDERR_FILENO, message.data(), message.size());
    ::_exit(fallback_code);
}

/// 0 if it is unknown.
Milliseconds process_age() {
    constexpr std::size_t start_time = 19; // counted from the field after the name
    const std::string stat = read_file("/proc/self/stat").value_or("");
    const auto fields = split(std::string_view(stat).substr(stat.rfind(')') + 1));
    const auto ticks =
        parse_integer(fields.size() > start_time ? fields[start_time] : "", 0, INT64_MAX / 1'000);
    timespec now{};
    if (!ticks || ::clock_gettime(CLOCK_BOOTTIME, &now) != 0) {
        return Milliseconds(0);
    }
    return Milliseconds(now.tv_sec * 1'000 + now.tv_nsec / 1'000'000 -
                        *ticks * 1'000 / ::sysconf(_SC_CLK_TCK));
}

} // namespace

void exit_before_timeout(std::optional<ExitCode> code, Milliseconds timeout) {
    // Three quarters of the margin that Request::deadline leaves.
    const Milliseconds margin = std::min(timeout * 3 / 40, Milliseconds(3'750));
    const std::int64_t ms =
        code ? std::max(timeout - margin - process_age(), Milliseconds(1)).count() : 0;
    fallback_code = code ? static_cast<int>(*code) : fallback_code;
    struct sigaction action {};
    action.sa_handler = &exit_with_fallback;
    ::sigaction(SIGALRM, &action, nullptr);
    itimerval timer{};
    timer.it_value.tv_sec = ms / 1'000;
    timer.it_value.tv_usec = ms % 1'000 * 1'000;
    ::setitimer(ITIMER_REAL, &timer, nullptr);
}

} // namespace twinsite::ocf
