// simulate() and interpret() for callers that ask about the same CIB repeatedly.
#pragma once

#include <twinsite/cluster/simulation.hpp>

#include <deque>
#include <mutex>
#include <optional>

namespace twinsite::cluster {

/// Reuses a result for an identical CIB, but only briefly: rules and failure timeouts depend on
/// the time. Thread-safe.
class Scheduler {
public:
    static constexpr Milliseconds reuse_period{5000};

    /// RUNNER and CLOCK outlive it.
    Scheduler(process::CommandRunner& runner, const Clock& clock)
        : runner_(runner)
        , clock_(clock) {}

    Result<site::ClusterState> state_in(const site::Xml& cib);
    Result<std::vector<site::Movement>> movements(const site::Xml& cib);

private:
    struct Run {
        std::string input;
        Deadline expiry;
        Result<site::ClusterState> state;
        std::optional<std::vector<site::Movement>> movements;
    };
    Result<const Run*> run(const site::Xml& cib, bool with_movements);

    process::CommandRunner& runner_;
    const Clock& clock_;
    std::mutex mutex_;
    std::deque<Run> runs_;
};

} // namespace twinsite::cluster
