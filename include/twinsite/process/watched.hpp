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

} // namespace twinsite::process
