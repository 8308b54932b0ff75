// Turns the faults of a host into the states of <twinsite/base/readiness.hpp>. Pure.
#pragma once

#include "twinsited/host_faults.hpp"

namespace twinsite::daemon {

struct Readiness {
    std::string state{}; ///< "": none is published
    std::string reason{};

    friend bool operator==(const Readiness&, const Readiness&) = default;
};

class ReadinessHistory {
public:
    /// What to publish instead of PUBLISHED. FAULTS has no value until the host has been checked.
    Readiness next(const Readiness& published, const std::optional<std::vector<HostFault>>& faults,
                   Milliseconds delay, TimePoint now);
    /// Since the host joined or was last unready.
    [[nodiscard]] std::optional<TimePoint> fit_since() const { return fit_since_; }

private:
    std::map<std::string, TimePoint> faulty_since_;
    std::optional<TimePoint> fit_since_;
};

} // namespace twinsite::daemon
