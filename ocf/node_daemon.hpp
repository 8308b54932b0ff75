// An agent's dealings with twinsited. Without it, or when it hangs, an action loses a moment at
// most.
#pragma once

#include "ocf/agent.hpp"

#include <optional>
#include <string_view>

namespace twinsite::ocf {

/// Whether the daemon would hear of this action as of a monitor to keep an eye on.
[[nodiscard]] bool is_watched_monitor(std::string_view action, const Environment& environment);

/// Whether the daemon has proof that this monitor would succeed, as the last one did.
[[nodiscard]] bool daemon_vouches(std::string_view agent, std::string_view action,
                                  const Environment& environment);

/// When ACTION is the daemon's way to tell Pacemaker of a failure: that failure.
[[nodiscard]] std::optional<Outcome> failure_to_report(std::string_view action,
                                                       const Environment& environment);

/// Tells the daemon of an action's beginning, so that it takes nothing that follows for a failure,
/// and of its end.
class Announcement {
public:
    /// REQUEST and CLOCK outlive it.
    Announcement(std::string agent, const Request& request, const Clock& clock);
    void end(const Outcome& outcome) const;

private:
    std::string agent_;
    const Request& request_;
    const Clock& clock_;
    TimePoint began_;
    bool silent_;
};

} // namespace twinsite::ocf
