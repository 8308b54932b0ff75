// A monitor that has found its resource healthy must not time out over its remaining work:
// Pacemaker would restart the resource.
#pragma once

#include "ocf/exit_code.hpp"

#include <twinsite/base/deadline.hpp>

#include <optional>

namespace twinsite::ocf {

/// Ends this process with CODE shortly before it is TIMEOUT old. Its age includes the time before
/// main(), which Pacemaker counts too. Replaces the previous code; no value cancels it.
void exit_before_timeout(std::optional<ExitCode> code, Milliseconds timeout);

} // namespace twinsite::ocf
