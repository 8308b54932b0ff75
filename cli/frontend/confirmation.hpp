// Runs a changing command so that the plan that was confirmed is the plan that runs.
#pragma once

#include "cli/frontend/console.hpp"
#include "cli/frontend/parser.hpp"

namespace twinsite::cli {

/// Reports "would_change" and "plan", and honors --ask, --expect-plan, --if-missing and
/// --if-exists.
operations::Outcome run_confirmed(const Invocation& given, Context& context, Console& console,
                                  const operations::Operation& operation);

} // namespace twinsite::cli
