// What only the daemon knows, as Prometheus reads it. Any thread may call; memory is bounded.
#pragma once

#include "twinsited/health.hpp"

#include <twinsite/base/deadline.hpp>

#include <filesystem>
#include <map>
#include <mutex>
#include <optional>
#include <string>

namespace twinsite::daemon {

class Metrics {
public:
    using Duration = TimePoint::duration;

    void count_action(const std::string& agent, const std::string& action, Duration took);
    /// TOOK: from the event until Pacemaker's executor had the failure.
    void count_failure(const std::string& agent, Duration took);
    void count_question(bool answered);
    void count_event(const std::string& source);
    void set_watched(std::size_t resources);
    void set_health(const Symptoms& shown);
    void set_instances(const std::map<std::string, std::size_t>& by_state, std::uint64_t ended);
    /// Only guests that have a name are counted.
    void name_guest(const std::string& uuid, const std::string& resource);
    void note_guest(const std::string& uuid, bool paused, TimePoint at);

    [[nodiscard]] std::string text(TimePoint now) const;

private:
    struct Summary {
        std::uint64_t count = 0;
        Duration sum{};
    };
    using Summaries = std::map<std::string, Summary>; ///< by labels
    struct Pauses {
        std::string resource;
        Duration ended{};
        std::optional<TimePoint> since{};
    };
    void add(Summaries& summaries, const std::string& labels, Duration took);

    mutable std::mutex mutex_;
    Summaries actions_;
    Summaries failures_;
    std::map<std::string, std::uint64_t> events_;
    std::map<bool, std::uint64_t> questions_{{false, 0}, {true, 0}};
    std::map<std::string, Pauses> guests_; ///< by UUID
    std::size_t watched_ = 0;
    Symptoms health_;
    std::map<std::string, std::size_t> instances_; ///< by state
    std::uint64_t instances_ended_ = 0;
};

/// Steal time and memory pressure, from PROC. What it does not say is left out.
[[nodiscard]] std::string host_metrics(const std::filesystem::path& proc);

} // namespace twinsite::daemon
