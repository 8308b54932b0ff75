#include <twinsite/base/deadline.hpp>
#include <twinsite/firmware/writer.hpp>
#include <twinsite/log/log.hpp>

#include <algorithm>

namespace twinsite::firmware {

namespace {

/// An idle iSCSI session would have to answer the target's pings.
constexpr Milliseconds writer_idle_time{1000};
constexpr Milliseconds writer_retry_interval{250};
constexpr Milliseconds writer_cancel_interval{100};
constexpr Milliseconds writer_switch_timeout{10000};

} // namespace

Result<State> load_state(const Destination& destination) {
    const auto volume = TRY(destination.open());
    std::string tpm = TRY(load(*volume, Part::tpm));
    std::string variables = TRY(load(*volume, Part::variables));
    return State{std::move(variables), std::move(tpm)};
}

bool FlashWrites::can_defer(std::size_t offset, std::string_view before, std::string_view after) {
    if (before == after) {
        return true;
    }
    const auto at =
        static_cast<std::size_t>(std::ranges::mismatch(before, after).in1 - before.begin());
    const bool programs_one_byte = before.size() == after.size() && before[at] == '\xff' &&
                                   before.substr(at + 1) == after.substr(at + 1);
    const bool ascends = offset + at > last_programmed_;
    last_programmed_ = programs_one_byte ? offset + at : SIZE_MAX;
    return programs_one_byte && ascends;
}

Writer::Writer(Destination destination, State state)
    : destination_(std::move(destination))
    , state_(std::move(state))
    , thread_([this] { run(); }) {}

Writer::~Writer() {
    {
        const std::scoped_lock lock(mutex_);
        stopping_ = true;
    }
    changed_.notify_all();
    thread_.join();
}

void Writer::submit(Part part, const std::string& content) {
    const std::scoped_lock lock(mutex_);
    enqueue(part, content);
}

void Writer::postpone(std::string content, std::function<bool()> is_due) {
    const std::scoped_lock lock(mutex_);
    postponed_ = std::move(content);
    is_due_ = std::move(is_due);
}

void Writer::enqueue(Part part, const std::string& content) {
    const auto index = static_cast<std::size_t>(part);
    if (part == Part::tpm) {
        is_due_ = nullptr;
    }
    if (state_.at(index) != content) {
        state_.at(index) = content;
        ++submitted_.at(index);
        changed_.notify_all();
    }
}

bool Writer::wait(Part part, const std::function<bool()>& cancelled) {
    const auto index = static_cast<std::size_t>(part);
    std::unique_lock lock(mutex_);
    const std::uint64_t wanted = submitted_.at(index);
    while (!changed_.wait_for(lock, writer_cancel_interval,
                              [&] { return durable_.at(index) >= wanted; })) {
        if (cancelled()) {
            return false;
        }
    }
    return true;
}

Status Writer::switch_to(Destination next) {
    const std::unique_lock io(io_mutex_, writer_switch_timeout);
    if (!io) {
        return fail(ErrorKind::timeout, "the current firmware volume is not responding");
    }
    if (next.name != destination_.name) {
        std::unique_lock lock(mutex_);
        const State state = state_;
        lock.unlock();
        const auto volume = TRY(next.open());
        for (std::size_t index = 0; index < state.size(); ++index) {
            TRY(store(*volume, static_cast<Part>(index), state.at(index)));
        }
        log::notice("switched from {} to {}", destination_.name, next.name);
    }
    volume_.reset();
    destination_ = std::move(next);
    return {};
}

Status Writer::write_pending() {
    for (std::size_t index = 0; index < state_.size(); ++index) {
        std::unique_lock lock(mutex_);
        const std::uint64_t number = submitted_.at(index);
        if (number == durable_.at(index)) {
            continue;
        }
        const std::string content = state_.at(index);
        lock.unlock();
        if (!volume_) {
            volume_ = TRY(destination_.open());
        }
        TRY(store(*volume_, static_cast<Part>(index), content));
        lock.lock();
        durable_.at(index) = number;
        changed_.notify_all();
    }
    return {};
}

void Writer::run() {
    bool failing = false;
    const auto has_work = [this] { return stopping_ || submitted_ != durable_; };
    while (true) {
        std::unique_lock lock(mutex_);
        if (failing) {
            changed_.wait_for(lock, writer_retry_interval, [this] { return stopping_; });
        }
        const bool idle =
            !changed_.wait_for(lock, is_due_ ? writer_cancel_interval : writer_idle_time, has_work);
        if (stopping_) {
            return;
        }
        if (is_due_ && is_due_()) {
            enqueue(Part::tpm, postponed_);
        }
        lock.unlock();
        const std::scoped_lock io(io_mutex_);
        const Status written = write_pending();
        if (!written && !failing) {
            log::warning("the guest is waiting for {}: {}", destination_.name,
                         written.error().message);
        } else if (written && failing) {
            log::notice("{} is available again", destination_.name);
        }
        failing = !written;
        if (idle || failing) {
            volume_.reset();
        }
    }
}

} // namespace twinsite::firmware
