// What Pacemaker's unit runs before it starts and after it has stopped.
#pragma once

#include <twinsite/base/result.hpp>

namespace twinsite::arbiter {

/// Tells the daemon to stop self-fencing.
inline constexpr const char* clean_stop_file = "/run/twinsite/watchdog.pacemaker-stopped";

Status require_watchdog();
Status note_pacemaker_exit();

} // namespace twinsite::arbiter
