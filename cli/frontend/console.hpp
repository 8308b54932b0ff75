// Renders an operation as text while it runs, or as one JSON document when it ends.
#pragma once

#include "cli/frontend/command.hpp"

namespace twinsite::cli {

struct ConsoleOptions {
    bool json = false;
    bool colour = false;
    std::string progress = "auto"; ///< the value of --progress
    bool use_stderr = false;       ///< standard output carries data
};

class Console : public operations::Reporter {
public:
    ConsoleOptions options;

    virtual Exit finish(const operations::Outcome& outcome) = 0;
    /// Ends a command that is not an operation.
    virtual Exit finish(const Error& error) = 0;
};

std::unique_ptr<Console> make_console();

} // namespace twinsite::cli
