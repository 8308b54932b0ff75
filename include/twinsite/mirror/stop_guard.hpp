// Lets a target or a file system stop while the mirror below it suspends I/O. Such a stop waits for
// that I/O, and a stop that fails gets the node fenced.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>
#include <twinsite/mirror/handover.hpp>

#include <functional>
#include <future>
#include <set>
#include <string>
#include <vector>

namespace twinsite::mirror {

/// Of those among DEVICES that are DRBD's.
std::set<int> drbd_minors(const std::vector<std::string>& devices);

enum class Relief {
    none,   ///< I/O runs, or may still resume in time
    resume, ///< nothing but an operator's suspend-io holds it
    drop,   ///< see drop_suspended_writes()
};

/// For a stop that has WAITED, and has LEFT until its timeout. Pure.
Relief relief_for(const Observation& seen, Handover::State handover, Milliseconds waited,
                  Milliseconds left);

/// Works in a thread for as long as it exists. It costs a stop that is quick nothing.
class StopGuard {
public:
    /// Makes sure that no client can receive another reply. After an error, it is called again.
    using Silence = std::function<Status(process::CommandRunner&, const TimeLimit&)>;

    /// Those of DEVICES that are not DRBD devices are ignored. DEADLINE is that of the stop.
    StopGuard(std::vector<std::string> devices, Silence silence, const Deadline& deadline);
    StopGuard(const StopGuard&) = delete;
    StopGuard& operator=(const StopGuard&) = delete;
    StopGuard(StopGuard&&) = delete;
    StopGuard& operator=(StopGuard&&) = delete;
    /// Logs what was done.
    ~StopGuard();

private:
    std::promise<void> stopped_;
    std::future<std::vector<std::string>> messages_;
};

} // namespace twinsite::mirror
