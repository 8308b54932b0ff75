#include "twinsited/event_loop.hpp"

#include <poll.h>
#include <qb/qbloop.h>
#include <sys/timerfd.h>

#include <algorithm>

namespace twinsite::daemon {

EventLoop::EventLoop()
    : loop_(qb_loop_create(), qb_loop_destroy)
    , timer_(::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK)) {}

Status EventLoop::watch(int descriptor, Handler handler) {
    const int code =
        qb_loop_poll_add(loop_.get(), QB_LOOP_HIGH, descriptor, POLLIN, this, dispatch);
    if (code != 0) {
        return fail(error_from_errno(-code, "the main loop"));
    }
    handlers_[descriptor] = std::move(handler);
    return {};
}

void EventLoop::unwatch(int descriptor) {
    qb_loop_poll_del(loop_.get(), descriptor);
    handlers_.erase(descriptor);
}

std::int32_t EventLoop::dispatch(std::int32_t descriptor, std::int32_t /*events*/, void* self) {
    EventLoop& loop = *static_cast<EventLoop*>(self);
    if (const auto found = loop.handlers_.find(descriptor); found != loop.handlers_.end()) {
        const Handler handler = found->second; // it may unwatch itself
        handler();
    }
    loop.turn();
    return 0;
}

/// Setting the timer also makes it unreadable.
void EventLoop::turn() {
    const auto ms = std::max(turn_(), Milliseconds(1)).count();
    const itimerspec next{.it_interval = {}, .it_value = {ms / 1000, ms % 1000 * 1'000'000}};
    ::timerfd_settime(timer_.get(), 0, &next, nullptr);
}

Status EventLoop::run(std::function<Milliseconds()> turn) {
    turn_ = std::move(turn);
    TRY(watch(timer_.get(), [] {}));
    this->turn();
    qb_loop_run(loop_.get());
    return {};
}

void EventLoop::stop() {
    qb_loop_stop(loop_.get());
}

} // namespace twinsite::daemon
