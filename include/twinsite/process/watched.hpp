// Runs a command while the caller follows its output.
#pragma once

#include <twinsite/process/command.hpp>

#include <functional>
#include <string_view>

namespace twinsite::process {

/// Like SystemCommandRunner::run(). WATCH is called periodically with all standard output so far.
/// If it returns true, the command is killed as on a timeout.
Result<Output> run_watched(const Command& command, const Deadline& deadline,
                           const std::function<bool(std::string_view)>& watch);

/// For callers whose deadlines may belong to another clock than the system's.
inline Result<Output> run_watched(const Command& command, Milliseconds timeout,
                                  const std::function<bool(std::string_view)>& watch) {
    return run_watched(command, Deadline::after(SystemClock(), timeout), watch);
}

} // namespace twinsite::process
