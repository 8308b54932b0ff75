// For tests that have a node to themselves (lab/node-run), and type what an admin would.
#pragma once

#include <twinsite/base/deadline.hpp>
#include <twinsite/process/command.hpp>

#include <string>

namespace twinsite::testing {

struct Ran {
    int code = -1;
    std::string out; ///< stdout and stderr
};

/// A line of shell, bounded.
inline Ran sh(const std::string& line, Milliseconds timeout = Milliseconds(60000)) {
    process::SystemCommandRunner runner;
    const auto output = runner.run({{"bash", "-c", line + " 2>&1"}, {}, {}},
                                   Deadline::after(SystemClock(), timeout));
    return output ? Ran{output->exit_code, output->out} : Ran{-1, output.error().message};
}

} // namespace twinsite::testing
