// Where the arbiter's records are written: a busy disk must not delay its vote.
#pragma once

#include <functional>

namespace twinsite::arbiter {

using Executor = std::function<void(std::function<void()>)>;

inline void run_at_once(const std::function<void()>& task) {
    task();
}

} // namespace twinsite::arbiter
