#include "arbiter/watchdog/pacemaker_hooks.hpp"

#include <twinsite/arbiter/local_activity.hpp>
#include <twinsite/arbiter/self_fencing.hpp>
#include <twinsite/base/file.hpp>

#include <cstdlib>

namespace twinsite::arbiter {

namespace {

/// In maintenance mode, Pacemaker exits and leaves its resources running. Other hosts must then
/// stop presuming this one dead before it stops self-fencing.
Status withdraw_promise(Clock& clock) {
    constexpr Milliseconds timeout{120'000};
    const LocalActivity activity;
    if (!is_in_charge() || is_idle(activity.read())) {
        return {};
    }
    TRY(write_note(releasing_file, ""));
    std::string cause;
    const bool withdrawn =
        poll_until(clock, Deadline::after(clock, timeout), Milliseconds(1'000), [&] {
            const auto reply = ask({std::string(question::withdraw)}, clock,
                                   Deadline::after(clock, Milliseconds(5'000)));
            cause = reply ? reply->reason : reply.error().message;
            return reply ? reply->proof != Proof::not_yet : is_idle(activity.read_marks());
        });
    return withdrawn ? Status()
                     : fail(ErrorKind::timeout,
                            "resources are still active, and this node self-fences if Corosync "
                            "stops, because the witness could not be told: " +
                                cause);
}

} // namespace

Status require_watchdog() {
    remove_file(releasing_file);
    const auto state = read_watchdog_state();
    if (!is_in_charge() ||
        (state && state->is_current(SystemClock().now()) && state->fault.empty())) {
        return {};
    }
    return fail(ErrorKind::conflict,
                "the isolation policy \"arbitrated\" requires an armed watchdog: see \"systemctl "
                "status twinsite-watchdog\"");
}

/// systemd sets EXIT_STATUS for ExecStopPost. Pacemaker's unit also counts a fatal error (100) as
/// a success.
Status note_pacemaker_exit() {
    const char* status = std::getenv("EXIT_STATUS"); // NOLINT(concurrency-mt-unsafe)
    if (status == nullptr || std::string_view(status) != "0" || !read_watchdog_state()) {
        return {};
    }
    SystemClock clock;
    TRY(withdraw_promise(clock));
    TRY(write_note(clean_stop_file, ""));
    poll_until(clock, Deadline::after(clock, Milliseconds(2'000)), Milliseconds(50), [] {
        const auto state = read_watchdog_state();
        return !state || !state->last_quorum;
    });
    return {};
}

} // namespace twinsite::arbiter
