#include "arbiter/worker.hpp"

#include <twinsite/log/deferred.hpp>

#include <condition_variable>
#include <csignal>
#include <deque>
#include <mutex>
#include <thread>

namespace twinsite::arbiter {

struct Worker::Queue {
    std::mutex mutex;
    std::condition_variable changed;
    std::deque<Task> tasks;
    bool busy = false;
    bool closed = false;

    /// Empty once the queue is closed.
    Task next() {
        std::unique_lock lock(mutex);
        busy = false;
        changed.notify_all();
        changed.wait(lock, [this] { return closed || !tasks.empty(); });
        if (closed) {
            return {};
        }
        Task task = std::move(tasks.front());
        tasks.pop_front();
        busy = true;
        return task;
    }
};

Worker::Worker()
    : queue_(std::make_shared<Queue>()) {
    // The kernel may give a signal to a thread that is in an uninterruptible call.
    sigset_t all{};
    sigset_t before{};
    ::sigfillset(&all);
    ::pthread_sigmask(SIG_SETMASK, &all, &before);
    std::thread([queue = queue_] {
        while (const Task task = queue->next()) {
            task();
        }
    }).detach();
    ::pthread_sigmask(SIG_SETMASK, &before, nullptr);
}

Worker::~Worker() {
    static_cast<void>(drain(Milliseconds(1'000)));
    const std::scoped_lock lock(queue_->mutex);
    queue_->closed = true;
    queue_->changed.notify_all();
}

void Worker::post(Task task) const {
    constexpr std::size_t most_tasks = 1'000;
    const std::scoped_lock lock(queue_->mutex);
    if (queue_->tasks.size() >= most_tasks) {
        queue_->tasks.pop_front();
    }
    queue_->tasks.push_back(std::move(task));
    queue_->changed.notify_all();
}

bool Worker::drain(Milliseconds timeout) const {
    std::unique_lock lock(queue_->mutex);
    return queue_->changed.wait_for(lock, timeout,
                                    [this] { return !queue_->busy && queue_->tasks.empty(); });
}

BackgroundLog::BackgroundLog() {
    log::write_through([this](Task task) { worker_.post(std::move(task)); });
}

BackgroundLog::~BackgroundLog() {
    log::write_through({});
}

} // namespace twinsite::arbiter
