// The kinds of faults that a campaign knows: whom each can strike, and what it does.
#pragma once

#include "lab/campaign/fault.hpp"
#include "lab/scenario/site_plan.hpp"

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

namespace twinsite::lab {

/// Step::node of what is done on each node that has power.
inline constexpr const char* every_living_node = "*";

/// At this rate, a boot-sector guest migrates in about 30 s.
inline constexpr unsigned slow_migration_kbit = 200;

/// One thing done to the lab.
struct Step {
    double after = 0;    ///< seconds since the fault began
    std::string node;    ///< whose shell runs COMMAND; empty: it is a command of lab/lab
    std::string command; ///< on a node a shell line, else words
    std::chrono::seconds timeout{20};
};

struct FaultKind {
    std::string_view name;
    unsigned weight; ///< how often it is chosen, beside the others
    double shortest; ///< seconds
    double longest;
    std::vector<std::string> (*targets)(const SitePlan& plan); ///< none: it cannot happen there
    std::vector<Step> (*strike)(const Fault& fault);
    /// Puts right what the fault broke and nothing else. May be repeated, and does no harm when the
    /// node has meanwhile lost power. An empty list: the cluster alone has to mend it.
    std::vector<Step> (*repair)(const Fault& fault);
    /// It shows only during a migration, so the planner adds a command that causes some.
    bool needs_migration = false;
};

const std::vector<FaultKind>& fault_kinds();
/// nullptr without one of this name.
const FaultKind* find_kind(std::string_view name);

} // namespace twinsite::lab
