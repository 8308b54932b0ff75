// For a daemon that must not wait for the system log.
#pragma once

#include <functional>

namespace twinsite::log {

/// Each later message is written by a task that EXECUTOR runs, in order. An empty one ends this.
/// No other thread may log meanwhile.
void write_through(std::function<void(std::function<void()>)> executor);

} // namespace twinsite::log
