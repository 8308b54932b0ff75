// The real cluster, nodes and clock.
#pragma once

#include <twinsite/operations/environment.hpp>

namespace twinsite::cli {

/// Connects to nothing until it is used.
operations::Environment system_environment(operations::Reporter& reporter);

} // namespace twinsite::cli
