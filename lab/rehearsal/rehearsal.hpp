// `twinsite rehearse` from its options to its report.
#pragma once

#include "cli/frontend/command.hpp"
#include "cli/rehearse.hpp"

#include <twinsite/base/result.hpp>

namespace twinsite::lab {

/// Progress goes to stdout; with JSON to stderr, and the report to stdout. An error is a refusal
/// before anything has started.
Result<cli::Exit> rehearse(const cli::RehearseOptions& options, bool json);

} // namespace twinsite::lab
