// Renders an operation as text while it runs, or as one JSON document when it ends.
#pragma once

#include "cli/frontend/command.hpp"

#include <twinsite/operations/effects.hpp>

namespace twinsite::cli {

struct ConsoleOptions {
    bool json = false;
    bool colour = false;
    std::string progress = "auto"; ///< the value of --progress
    bool use_stderr = false;       ///< standard output carries data
    bool brief = false;            ///< a line for each step, and effects instead of their details
};

/// What an operation has reported while it was planned.
struct PlanRemarks {
    std::vector<std::string> warnings{}; ///< also findings and failed checks
    std::vector<std::string> effects{};
};

class Console : public operations::EffectReporter {
public:
    ConsoleOptions options;

    /// With HOLD, text is held back until end_plan(), which shows or discards it.
    virtual void begin_plan(bool hold) = 0;
    virtual PlanRemarks end_plan(bool show) = 0;

    virtual Exit finish(const operations::Outcome& outcome) = 0;
    /// Ends a command that is not an operation.
    virtual Exit finish(const Error& error) = 0;
};

std::unique_ptr<Console> make_console();

} // namespace twinsite::cli
