// Runs the survey of VM instances on its own thread, and reports the result as a node attribute,
// metrics and alerts.
#pragma once

#include "twinsited/instance_survey.hpp"
#include "twinsited/metrics.hpp"

#include <twinsite/base/bounded.hpp>
#include <twinsite/cluster/executor.hpp>

#include <deque>
#include <memory>

namespace twinsite::daemon {

/// Sets the node attribute, and turns each new problem into one alert per recipient. A remote node
/// must not use its executor (see may_use_executor()), so the first member alerts on its behalf.
class InstancePublisher {
public:
    /// Pacemaker forgets the attribute when it restarts.
    static constexpr Milliseconds refresh_interval{30'000};

    InstancePublisher(process::CommandRunner& runner, const Clock& clock)
        : runner_(runner)
        , clock_(clock) {}

    /// What fails is repeated after the refresh interval.
    std::vector<cluster::Alert> publish(const InstanceProblems& problems);

private:
    using Located = std::set<std::pair<std::string, std::string>>; ///< node and problem

    Result<Located> problems_to_alert(const Deadline& deadline);
    Result<std::vector<cluster::Alert>> new_alerts(const Deadline& deadline);

    process::CommandRunner& runner_;
    const Clock& clock_;
    InstanceProblems problems_;
    bool attribute_removed_ = false;
    TimePoint due_{};
    Located alerted_;
};

class InstanceWatch {
public:
    /// The arguments outlive it.
    InstanceWatch(cluster::Executor& executor, Metrics& metrics, const Clock& clock);

    /// Takes the result of a finished round, or starts one that is due.
    void turn(const std::function<MonitoredGuests()>& monitored);
    /// Lines for "twinsited status".
    [[nodiscard]] std::string text() const;

private:
    struct Worker;
    struct Round {
        InstanceProblems problems{};
        std::uint64_t ended_count = 0;
        std::vector<cluster::Alert> alerts{};
    };
    void adopt(Round round);

    cluster::Executor& executor_;
    Metrics& metrics_;
    const Clock& clock_;
    std::shared_ptr<Worker> worker_; ///< used only by the thread of the current round
    std::optional<BackgroundCall<Round>> round_;
    TimePoint due_{};
    InstanceProblems problems_;
    std::deque<cluster::Alert> unsent_;
};

} // namespace twinsite::daemon
