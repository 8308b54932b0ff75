// A watchdog in a BMC fails or blocks uninterruptibly while the BMC restarts. Neither may stop the
// daemon, whose timer then is the only protection.
#pragma once

#include "arbiter/worker.hpp"

#include <twinsite/base/result.hpp>

namespace twinsite::arbiter {

/// Runs the calls to a device on another thread, one at a time.
class Feeder {
public:
    /// Does nothing while the previous call has not returned.
    void start(std::function<Status()> call, TimePoint now);
    /// The result of the last call, or an error if it has not returned within TIMEOUT.
    [[nodiscard]] Status wait(Milliseconds timeout) const;
    /// The same without waiting. A call counts as blocked only after some seconds.
    [[nodiscard]] Status status(TimePoint now) const;

private:
    struct Outcome;
    static std::shared_ptr<Outcome> no_outcome();

    std::shared_ptr<Outcome> outcome_ = no_outcome();
    TimePoint started_{};
    Worker worker_;
};

} // namespace twinsite::arbiter
