// Attributes each boot of a guest to a fault that can require it. Pure.
#pragma once

#include "lab/campaign/fault.hpp"
#include "lab/scenario/acknowledged_writes.hpp"
#include "lab/scenario/site_plan.hpp"

#include <optional>
#include <string>
#include <vector>

namespace twinsite::lab {

// Like those of a fault, all times are seconds since the round began.

struct Restart {
    std::string guest;
    std::string host;  ///< where it ran before
    double silent = 0; ///< its last output there
    double booted = 0;
    double stalled = -1; ///< when it last wrote again after a long pause; negative: never
};

/// A host lost power, was fenced or reset itself.
struct HostLoss {
    std::string host;
    double at = 0;
};

/// The boots of GUEST since BEGAN.
std::vector<Restart> restarts_of(const std::string& guest, const GuestHistory& history,
                                 TimePoint began);

/// Why the restart was required; nothing if the guest should have kept running.
std::optional<std::string> cause_of(const Restart& restart, const SitePlan& plan,
                                    const std::vector<Fault>& faults,
                                    const std::vector<HostLoss>& losses);

} // namespace twinsite::lab
