// What a plan means for VMs, hosts and redundancy, apart from the details of how it is done.
#pragma once

#include <twinsite/operations/reporter.hpp>

namespace twinsite::operations {

struct Prediction;

struct PlanEffect {
    std::string text;  ///< a sentence
    bool risk = false; ///< something stops, or loses redundancy
};

/// A reporter that can show effects instead of their details.
class EffectReporter : public Reporter {
public:
    virtual void effects(const std::vector<PlanEffect>& effects,
                         const std::vector<std::string>& details) = 0;
};

/// Any other reporter gets DETAILS as notes.
void report_effects(Reporter& reporter, const std::vector<PlanEffect>& effects,
                    const std::vector<std::string>& details);

/// Risks come first. Never empty.
std::vector<PlanEffect> effects_of(const Prediction& prediction);

} // namespace twinsite::operations
