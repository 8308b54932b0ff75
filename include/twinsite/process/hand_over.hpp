// For a command that another program carries out: terminal, signals and exit code become its.
#pragma once

#include <twinsite/base/error.hpp>

#include <string>
#include <vector>

namespace twinsite::process {

/// execv(3); ARGV begins with a path. Returns only when that fails, with the error of errno.
Error hand_over_to(const std::vector<std::string>& argv);

} // namespace twinsite::process
