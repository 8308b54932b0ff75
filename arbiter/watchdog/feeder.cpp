#include "arbiter/watchdog/feeder.hpp"

#include <mutex>

namespace twinsite::arbiter {

namespace {

Status blocked_device() {
    return fail(ErrorKind::timeout, "the watchdog device is not responding");
}

} // namespace

struct Feeder::Outcome {
    std::mutex mutex;
    Status status;

    Status get() {
        const std::scoped_lock lock(mutex);
        return status;
    }
};

std::shared_ptr<Feeder::Outcome> Feeder::no_outcome() {
    return std::make_shared<Outcome>();
}

void Feeder::start(std::function<Status()> call, TimePoint now) {
    if (!worker_.drain(Milliseconds(0))) {
        return;
    }
    started_ = now;
    worker_.post([outcome = outcome_, call = std::move(call)] {
        Status status = call();
        const std::scoped_lock lock(outcome->mutex);
        outcome->status = std::move(status);
    });
}

Status Feeder::wait(Milliseconds timeout) const {
    return worker_.drain(timeout) ? outcome_->get() : blocked_device();
}

Status Feeder::status(TimePoint now) const {
    constexpr Milliseconds longest_call{3'000};
    return now - started_ < longest_call ? outcome_->get() : wait(Milliseconds(0));
}

} // namespace twinsite::arbiter
