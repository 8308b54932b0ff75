// The resources that run on this node, as their monitors last saw them, and what follows from an
// event. An event is never a verdict: it has the resource's own monitor look now. Pure.
#pragma once

#include <twinsite/cluster/executor.hpp>
#include <twinsite/daemon/protocol.hpp>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace twinsite::daemon {

/// What an event is about: "domain UUID", "drbd RESOURCE", "address IP", "target IQN".
using Topic = std::string;

std::vector<Topic> topics_of(const Message& monitor);

/// Only on a member. A remote node's executor tells the cluster of each new client, which takes
/// that for a hostile takeover and fences the node (remote_lrm_op_callback(), 2.1.5 to 3.0.2).
[[nodiscard]] bool may_use_executor(const Message& monitor);

/// On positive evidence, and to be told to Pacemaker.
struct Failure {
    Message monitor; ///< the last that succeeded
    int exit_code = 0;
    std::string reason;
    TimePoint noticed;
};

class Watchlist {
public:
    /// Checks take an agent's process each.
    static constexpr std::size_t most_checks = 4;
    static constexpr std::size_t most_resources = 4096;
    /// A monitor looks by itself that often, whatever the proof says.
    static constexpr Milliseconds oldest_proof{300'000};
    /// And one of this node's monitors that often: they call the roll (decision 0088).
    static constexpr Milliseconds roll_call_interval{20'000};
    /// Between two checks of a resource; doubled with each that finds nothing.
    static constexpr Milliseconds shortest_pause{250};
    static constexpr Milliseconds longest_pause{8000};
    /// After a failure was told: by then Pacemaker has acted, or its own monitor has said the same.
    static constexpr Milliseconds recovery_time{60'000};

    struct Entry {
        Message monitor;
        std::optional<TimePoint> due{}; ///< of the next check
        TimePoint noticed{};            ///< the first event that no check has cleared
        bool failed_once = false;       ///< with the exit code that also means "unknown"
        std::optional<int> call{};      ///< of the check under way
        TimePoint checked{};            ///< when the last one began
        Milliseconds pause = shortest_pause;
    };
    using Entries = std::map<std::string, Entry, std::less<>>;

    /// The beginning or end of an action. True when its resource is watched by this very message.
    bool take(const Message& message, TimePoint now);
    /// Until its next monitor succeeds.
    void forget(const std::string& resource);
    /// Drops what Pacemaker has ceased to monitor, and checks whose result never came.
    void tidy_up(TimePoint now);

    [[nodiscard]] const Entries& entries() const { return entries_; }
    [[nodiscard]] std::vector<std::string> resources_of(const Topic& topic) const;

    /// The monitor whose proof would answer QUESTION, if that still holds; null for none.
    [[nodiscard]] const Message* answer_to(const Message& question, TimePoint now);
    /// Nothing is answered for it until it has looked by itself.
    void void_proof(const std::string& resource);

    /// Something has happened that its monitor should look at.
    void doubt(const std::string& resource, TimePoint now);
    /// The next monitor to run. Say check_begun() or forget() of it.
    [[nodiscard]] std::optional<cluster::Action> next_check(TimePoint now) const;
    void check_begun(const cluster::Action& check, int call, TimePoint now);
    [[nodiscard]] std::optional<Failure> check_ended(const cluster::ActionResult& result,
                                                     TimePoint now);
    /// Checks are due or under way.
    [[nodiscard]] bool is_busy() const { return !calls_.empty() || !doubted_.empty(); }

    /// It is not watched while Pacemaker recovers it.
    void failure_told(const std::string& resource, TimePoint now);

private:
    struct Call {
        std::string resource;
        TimePoint until;
    };

    bool watch(const Message& monitor);

    Entries entries_;
    std::set<std::pair<Topic, std::string>> topics_;
    std::set<std::string> doubted_;              ///< those with a due time
    std::map<std::string, TimePoint> hands_off_; ///< until when
    std::map<int, Call> calls_;
    TimePoint roll_called_{};
};

} // namespace twinsite::daemon
