// When a node without quorum resets itself. The decision depends on Corosync alone, so a Pacemaker
// daemon that hangs cannot delay it, and a slow DC election cannot cause it.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/base/result.hpp>

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

namespace twinsite::arbiter {

/// How long a node may run resources without quorum. Less than the watchdog timeout.
inline constexpr Milliseconds quorum_grace{9'000};

struct NodeHealth {
    bool corosync_responds = false;
    bool quorate = false;
    bool executor_runs = false;
    bool stopped_cleanly = false; ///< Pacemaker has just exited without an error
    bool stale = false;           ///< nothing confirms QUORATE: see is_stale()
};

inline constexpr const char* lease_file = "/run/twinsite/arbiter.lease";

/// What the arbiter tells twinsite-watchdog.
struct LeaseNote {
    TimePoint until{}; ///< the witness counts this host as alive
    /// How long Corosync may need for a new membership, during which it delivers nothing.
    Milliseconds reconfiguration{};

    friend bool operator==(const LeaseNote&, const LeaseNote&) = default;
};

std::string text_of(const LeaseNote& note);
/// No value if the file is missing or damaged.
std::optional<LeaseNote> read_lease_note(const std::filesystem::path& file = lease_file);

/// Corosync recalculates its quorum only when it delivers a message or forms a membership.
/// DELIVERED is when the last message that came back was sent. NEEDS_VOTE: the members alone are
/// too few.
[[nodiscard]] bool is_stale(const LeaseNote& lease, TimePoint delivered, bool needs_vote,
                            TimePoint now);

/// Pure.
class SelfFencing {
public:
    /// LAST_QUORUM comes from the previous process.
    explicit SelfFencing(std::optional<TimePoint> last_quorum = {})
        : last_quorum_(last_quorum) {}

    /// Returns whether the watchdog may be fed. NOW was read before HEALTH.
    bool observe(const NodeHealth& health, TimePoint now);
    /// Set while the node may be running resources: from when Pacemaker first has quorum until it
    /// has stopped cleanly.
    [[nodiscard]] std::optional<TimePoint> last_quorum() const { return last_quorum_; }
    [[nodiscard]] bool is_due(TimePoint now) const {
        return last_quorum_ && now - *last_quorum_ >= quorum_grace;
    }

private:
    std::optional<TimePoint> last_quorum_{};
    TimePoint last_response_{};
};

inline constexpr const char* watchdog_state_file = "/run/twinsite/watchdog";

/// What twinsite-watchdog publishes twice a second.
struct WatchdogState {
    TimePoint updated{};
    std::optional<TimePoint> last_quorum{};
    std::string device{}; ///< "" while sbd holds the watchdog
    std::string fault{};  ///< why DEVICE is not being fed

    [[nodiscard]] bool is_current(TimePoint now) const { return now - updated < quorum_grace / 3; }
};

/// Exists from when Pacemaker exits and leaves resources active, until it starts again.
inline constexpr const char* releasing_file = "/run/twinsite/watchdog.releasing";

/// Whether nothing keeps running on this host without quorum. IDLE: nothing is active on it.
[[nodiscard]] bool is_armed(const WatchdogState& state, TimePoint now, bool idle, bool releasing);

std::string text_of(const WatchdogState& state);
/// Errors: those of read_file(); protocol.
Result<WatchdogState> read_watchdog_state(const std::filesystem::path& file = watchdog_state_file);

} // namespace twinsite::arbiter
