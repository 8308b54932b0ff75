// Reads the sensors again and again, and tells Pacemaker what follows. Each round runs on a thread
// of its own: sensors and tools may be slow, and a guest may die meanwhile.
#pragma once

#include "twinsited/health.hpp"

#include <twinsite/base/bounded.hpp>
#include <twinsite/process/command.hpp>

#include <filesystem>
#include <optional>
#include <string>

namespace twinsite::daemon {

struct HealthOptions {
    std::filesystem::path topology = "/etc/twinsite/topology.json";
    std::filesystem::path state = "/var/lib/twinsite/health";
    std::filesystem::path sensors = "/";
    Milliseconds interval{10'000};
    Milliseconds hold{3'600'000};
};

/// Sets this node's attributes to SYMPTOM; removes them when it is green, or when TOPOLOGY does not
/// ask for them: under another node-health-strategy they would stop resources. Returns what was
/// set. Errors: the topology is broken; Pacemaker does not answer.
Result<Symptom> publish_health(Symptom symptom, const std::filesystem::path& topology,
                               process::CommandRunner& runner, const Deadline& deadline);

class HealthWatch {
public:
    /// CLOCK outlives it.
    HealthWatch(HealthOptions options, const Clock& clock);

    /// Takes the result of a round that has ended, and begins one that is due. Does not wait.
    void turn(std::uint64_t machine_checks);
    /// An admin has repaired something: only what the sensors say from now on counts.
    void begin_anew() { anew_ = true; }

    [[nodiscard]] Symptoms shown() const;
    /// For people.
    [[nodiscard]] std::string text() const;

    struct State {
        Health health;
        std::string saved{};
        std::optional<Symptom> published{}; ///< none: not known
        std::string trouble{};              ///< of the last round
        std::string refusal{};              ///< the error while the state file has a newer format
    };

private:
    void adopt(State state);

    HealthOptions options_;
    const Clock& clock_;
    State state_;
    std::optional<BackgroundCall<State>> round_;
    TimePoint due_{};
    bool anew_ = false;
};

} // namespace twinsite::daemon
