// Lets Pacemaker retry, before its failure-timeout, a VM that could not start for lack of storage
// and runs nowhere else.
#pragma once

#include <twinsite/base/bounded.hpp>
#include <twinsite/daemon/protocol.hpp>
#include <twinsite/process/command.hpp>

#include <cstddef>
#include <optional>

namespace twinsite::daemon {

/// Clears those failures on this host, and returns their number. Errors: those of the queries.
Result<std::size_t> clear_failed_starts(process::CommandRunner& runner, const Deadline& deadline);

/// When to call it. A start that waits for storage delays other recoveries, hence the back-off.
class StartRetrySchedule {
public:
    void take(const Message& message, TimePoint now);
    void round_ended(bool cleared, TimePoint now);
    [[nodiscard]] bool is_due(TimePoint now) const { return now >= due_ && now < until_; }

private:
    TimePoint due_{};
    TimePoint until_{};
    Milliseconds back_off_{};
};

/// Runs the rounds on a separate thread.
class StartRetryWatch {
public:
    void take(const Message& message) { schedule_.take(message, clock_.now()); }
    void turn();

private:
    SystemClock clock_;
    StartRetrySchedule schedule_;
    std::optional<BackgroundCall<std::size_t>> round_;
};

} // namespace twinsite::daemon
