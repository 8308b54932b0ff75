// A thread for work that can block on a disk, a device or the system log.
#pragma once

#include <twinsite/base/deadline.hpp>

#include <functional>
#include <memory>

namespace twinsite::arbiter {

using Task = std::function<void()>;

/// Runs tasks in order. They own what they capture, because a blocked one outlives the worker. The
/// thread receives no signals.
class Worker {
public:
    Worker();
    Worker(const Worker&) = delete;
    Worker& operator=(const Worker&) = delete;
    Worker(Worker&&) = delete;
    Worker& operator=(Worker&&) = delete;
    /// Waits briefly for the remaining tasks.
    ~Worker();

    /// Never blocks. Drops the oldest waiting task if there are too many.
    void post(Task task) const;
    /// Whether all tasks have finished within TIMEOUT.
    [[nodiscard]] bool drain(Milliseconds timeout) const;

private:
    struct Queue;
    std::shared_ptr<Queue> queue_;
};

/// While it exists, logging never blocks.
class BackgroundLog {
public:
    BackgroundLog();
    BackgroundLog(const BackgroundLog&) = delete;
    BackgroundLog& operator=(const BackgroundLog&) = delete;
    BackgroundLog(BackgroundLog&&) = delete;
    BackgroundLog& operator=(BackgroundLog&&) = delete;
    ~BackgroundLog();

private:
    Worker worker_;
};

} // namespace twinsite::arbiter
