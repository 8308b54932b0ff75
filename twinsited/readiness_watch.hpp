// Checks this host again and again, and publishes its readiness. Both the checks and the reading of
// the configuration run on threads of their own, so that neither delays the other or the daemon.
#pragma once

#include "twinsited/host_facts.hpp"
#include "twinsited/host_readiness.hpp"
#include "twinsited/uplink_watch.hpp"

#include <twinsite/base/bounded.hpp>

#include <memory>

namespace twinsite::daemon {

/// Changes the node attributes from BEFORE to AFTER. Errors: pacemaker-attrd does not answer.
Status publish_readiness(const Readiness& before, const Readiness& after,
                         process::CommandRunner& runner, const Deadline& deadline);

class ReadinessWatch {
public:
    using LibvirtAnswers = std::function<bool(const std::string& uri)>;

    /// CLOCK outlives it.
    ReadinessWatch(std::filesystem::path topology, const Clock& clock)
        : topology_(std::move(topology))
        , clock_(clock) {}

    /// Takes the results of finished rounds, and starts those that are due. Does not wait. True if
    /// the published state has changed.
    bool turn(const LibvirtAnswers& answers);
    /// When the daemon is stopped: nobody would end `unready`, so it becomes `settling`.
    void withdraw(process::CommandRunner& runner);
    /// For people.
    [[nodiscard]] std::string text() const;

    /// What one round passes on to the next.
    struct State {
        ReadinessHistory history{};
        std::optional<Readiness> published{}; ///< none: Pacemaker does not answer
        std::vector<HostFault> faults{};
        std::set<std::string> unreached_luns{};
        std::string attribute_daemon{};
        TimePoint attribute_daemon_since{};
        TimePoint query_due{};
        UplinkWatch uplinks{};
    };

private:
    void refresh_configuration();
    std::optional<std::set<std::string>> silent_libvirts(const LibvirtAnswers& answers);
    bool adopt(State state);

    std::filesystem::path topology_;
    const Clock& clock_;
    std::shared_ptr<const HostConfiguration> configuration_;
    std::optional<BackgroundCall<HostConfiguration>> reading_;
    std::optional<TimePoint> last_reading_;
    std::string stamps_;
    std::string warning_;
    std::map<std::string, TimePoint> libvirt_asked_;
    State state_;
    std::optional<BackgroundCall<State>> round_;
    TimePoint due_{};
};

} // namespace twinsite::daemon
