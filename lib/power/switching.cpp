#include <twinsite/base/text.hpp>
#include <twinsite/power/switching.hpp>

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace twinsite::power {

namespace {

std::string describe(const std::string& identifier, const OutletReading& reading) {
    return reading.detail.empty()
               ? fmt::format("outlet {} is {}", identifier, to_string(reading.state))
               : fmt::format("outlet {} is {} ({})", identifier, to_string(reading.state),
                             reading.detail);
}

/// A device that restarted has forgotten its commands.
constexpr Milliseconds repeat_after{3'000};
/// One that is busy says so at once.
constexpr Milliseconds repeat_refused{1'000};
/// A device that is busy, or builds its tables anew, cannot tell of an outlet for a moment.
constexpr unsigned first_looks = 3;
constexpr Milliseconds between_first_looks{500};
/// How long a device may be silent before the last thing it said is called old.
constexpr Milliseconds fresh{3'000};
/// What a device takes for an answer that is spared every question it can be.
constexpr Milliseconds slow{1'000};
/// Looks that make a state one that stands, however much time they take.
constexpr unsigned fewest_looks = 3;
/// Pauses between them, in hundredths of SwitchTiming::settle: irregular, so that no rhythm of the
/// device's hides what is between.
constexpr std::array settle_pauses{13, 19, 36, 17, 28};

/// One attempt to bring outlets into one state; holds what is known of each.
class Switching {
public:
    Switching(PowerDevice& device, std::span<const std::string> identifiers, OutletState wanted,
              Clock& clock, const SwitchTiming& timing)
        : device_(device)
        , identifiers_(identifiers)
        , wanted_(wanted)
        , clock_(clock)
        , timing_(timing)
        , failures_(identifiers.size()) {}

    Status run() {
        TRY(look_first());
        command_all(wanted_ == OutletState::on ? OutletCommand::on : OutletCommand::off);
        return wait();
    }

    /// The device's own cycle is watched, never helped: a repeated command would be a second one.
    Status run_cycle() {
        TRY(look_first());
        cycles_ = true;
        command_all(OutletCommand::cycle);
        if (const auto& first = failures_.front();
            first && first->kind == ErrorKind::invalid_config) {
            return fail(*first); // the family cannot do it
        }
        return wait().map_error([](const Error& error) {
            return error.in("a power cycle was requested, but the off state was not observed");
        });
    }

    Status wait() {
        Milliseconds pause = timing_.first_look;
        for (;;) {
            if (look() && done() && stands()) {
                return {};
            }
            const Milliseconds left = timing_.deadline.left(clock_);
            if (hopeless() || left <= Milliseconds::zero() || has_taken_long_enough()) {
                return fail(error());
            }
            repeat_lost_commands();
            clock_.pause(std::min(pause, left));
            // A quarter more each time: a look comes at most a quarter of the wait too late.
            pause = std::min(pause * 5 / 4, timing_.poll_interval);
        }
    }

private:
    /// Nothing is switched on a device that cannot be read.
    Status look_first() {
        const TimePoint asked = clock_.now();
        Status looked = look();
        is_slow_ = clock_.now() - asked >= slow;
        const auto tells_later = [&] {
            return looked ? is_any(OutletState::unknown)
                          : looked.error().kind == ErrorKind::protocol;
        };
        for (unsigned looks = 1; looks < first_looks && tells_later(); ++looks) {
            clock_.pause(between_first_looks);
            looked = look();
        }
        TRY(std::move(looked));
        for (std::size_t i = 0; i < identifiers_.size(); ++i) {
            if (readings_[i].state == OutletState::unknown) {
                return fail(ErrorKind::protocol,
                            fmt::format("{}; nothing was switched",
                                        describe(identifiers_[i], readings_[i])));
            }
            if (!is_there(i) && !readings_[i].locked.empty()) {
                return fail(ErrorKind::conflict,
                            fmt::format("outlet {} is {} and cannot be switched ({}); nothing was "
                                        "switched",
                                        identifiers_[i], to_string(readings_[i].state),
                                        readings_[i].locked));
            }
        }
        return {};
    }

    /// Outlets seen off one after the other were perhaps never off together, and one that is seen
    /// off once is perhaps on its way.
    bool stands() {
        const Milliseconds settle =
            wanted_ == OutletState::off ? timing_.settle : Milliseconds::zero();
        const TimePoint since = clock_.now();
        for (unsigned looks = 1; looks < (settle > Milliseconds::zero() ? fewest_looks : 2) ||
                                 clock_.now() < since + settle;
             ++looks) {
            const Milliseconds pause = settle * settle_pauses[looks % settle_pauses.size()] / 100;
            if (timing_.deadline.left(clock_) < pause) {
                too_late_ = true;
                return false;
            }
            clock_.pause(pause);
            if (!look()) {
                too_late_ = timing_.deadline.passed(clock_);
                return false;
            }
            if (!done()) {
                return false;
            }
        }
        return true;
    }

    [[nodiscard]] bool is_any(OutletState state) const {
        return std::any_of(readings_.begin(), readings_.end(),
                           [&](const OutletReading& one) { return one.state == state; });
    }

    /// In a cycle it is enough that the power was cut: that it comes back is the point.
    [[nodiscard]] bool is_there(std::size_t i) const {
        return readings_[i].state == wanted_ ||
               (cycles_ && readings_[i].state == OutletState::off_for_now);
    }

    [[nodiscard]] bool done() const {
        bool all = readings_.size() == identifiers_.size();
        for (std::size_t i = 0; all && i < identifiers_.size(); ++i) {
            all = is_there(i);
        }
        return all;
    }

    Status look() {
        auto readings = device_.read(identifiers_, timing_.deadline);
        if (!readings) {
            last_error_ = readings.error(); // what was read before is still the last word
            return fail(readings.error());
        }
        readings_ = std::move(*readings);
        read_ = clock_.now();
        last_error_.reset();
        return {};
    }

    void command_all(OutletCommand command) {
        if (timing_.before_command) {
            timing_.before_command();
        }
        first_commanded_ = clock_.now();
        repeats_ = !cycles_;
        if (is_slow_ && !cycles_ && identifiers_.size() > 1 &&
            device_.command_together(identifiers_, command, timing_.deadline)) {
            taken_ = clock_.now();
            return;
        }
        for (std::size_t i = 0; i < identifiers_.size(); ++i) {
            send(i, command);
        }
    }

    void send(std::size_t i, OutletCommand command) {
        const auto sent = device_.command(identifiers_[i], command, timing_.deadline);
        failures_[i] = sent ? std::optional<Error>{} : std::optional(sent.error());
        taken_ = clock_.now();
    }

    /// A device that restarts forgets commands, and one that is busy takes them later; one that
    /// refuses will go on refusing.
    void repeat_lost_commands() {
        const bool busy = std::any_of(failures_.begin(), failures_.end(), [](const auto& failure) {
            return failure && failure->kind == ErrorKind::protocol;
        });
        if (!repeats_ || last_error_ ||
            clock_.now() < taken_ + (busy ? repeat_refused : repeat_after)) {
            return;
        }
        const bool on = wanted_ == OutletState::on;
        for (std::size_t i = 0; i < identifiers_.size(); ++i) {
            const bool opposite = readings_[i].state == (on ? OutletState::off : OutletState::on);
            if (opposite && !refused(i)) {
                send(i, on ? OutletCommand::on : OutletCommand::off);
            }
        }
    }

    /// For good: neither lost on the way, nor by a device that is busy.
    [[nodiscard]] bool refused(std::size_t i) const {
        return failures_[i] && failures_[i]->kind != ErrorKind::unreachable &&
               failures_[i]->kind != ErrorKind::timeout &&
               (failures_[i]->kind != ErrorKind::protocol || cycles_);
    }

    /// True when waiting is in vain: every outlet that has not followed was refused.
    [[nodiscard]] bool hopeless() const {
        if (readings_.empty()) {
            return false;
        }
        bool missing = false;
        for (std::size_t i = 0; i < identifiers_.size(); ++i) {
            if (is_there(i)) {
                continue;
            }
            if (!refused(i)) {
                return false;
            }
            missing = true;
        }
        return missing;
    }

    [[nodiscard]] bool has_taken_long_enough() const {
        return repeats_ && clock_.now() - taken_ > timing_.to_follow &&
               std::none_of(failures_.begin(), failures_.end(),
                            [](const auto& failure) { return failure.has_value(); });
    }

    [[nodiscard]] Error error() const {
        if (readings_.size() != identifiers_.size() || read_ < first_commanded_) {
            Error error = last_error_.value_or(Error{ErrorKind::unreachable, "no response"});
            error.message += is_slow_ ? "; the device responds slowly: raise power_timeout" : "";
            const std::vector<std::string> all(identifiers_.begin(), identifiers_.end());
            return error.in(fmt::format("{} commanded {}, but the result is unknown",
                                        all.size() == 1
                                            ? fmt::format("outlet {} was", all.front())
                                            : fmt::format("outlets {} were", join(all, ", ")),
                                        to_string(wanted_)));
        }
        std::string text;
        std::string switched;
        for (std::size_t i = 0; i < identifiers_.size(); ++i) {
            if (is_there(i)) {
                switched += (switched.empty() ? "" : ", ") + identifiers_[i];
                continue;
            }
            text += (text.empty() ? "" : "; ") + describe(identifiers_[i], readings_[i]);
            if (failures_[i]) {
                text += fmt::format(" ({})", failures_[i]->message);
            }
        }
        if (text.empty()) {
            text =
                too_late_
                    ? "the outlets reached that state too late to confirm it: raise power_timeout"
                : last_error_ ? "the outlets were seen in that state only briefly"
                              : "the outlets did not stay in that state";
        } else if (!switched.empty()) {
            text += fmt::format("; {} is {}", switched, to_string(wanted_));
        }
        if (last_error_ && clock_.now() > read_ + fresh) {
            text +=
                fmt::format("; that was {} s ago, and since then: {}",
                            std::chrono::floor<std::chrono::seconds>(clock_.now() - read_).count(),
                            last_error_->message);
        }
        return {ErrorKind::conflict, fmt::format("not {}: {}", to_string(wanted_), text)};
    }

    PowerDevice& device_;
    std::span<const std::string> identifiers_;
    OutletState wanted_;
    Clock& clock_;
    SwitchTiming timing_;
    std::vector<OutletReading> readings_;
    std::vector<std::optional<Error>> failures_;
    std::optional<Error> last_error_;
    TimePoint first_commanded_{};
    TimePoint taken_{}; ///< when the device had answered the last command: that may take long
    TimePoint read_{};  ///< when readings_ were taken
    bool repeats_ = false;
    bool cycles_ = false;   ///< the device switches off and on by itself
    bool is_slow_ = false;  ///< an answer takes seconds
    bool too_late_ = false; ///< the deadline came while the state had to stand
};

} // namespace

OutletReading together(std::span<const std::string> identifiers,
                       std::span<const OutletReading> readings) {
    const auto all = [&](OutletState state) {
        return !readings.empty() &&
               std::all_of(readings.begin(), readings.end(),
                           [&](const OutletReading& one) { return one.state == state; });
    };
    if (all(OutletState::on)) {
        return {OutletState::on, {}};
    }
    if (all(OutletState::off)) {
        return {OutletState::off, {}};
    }
    OutletReading sum{OutletState::unknown, {}};
    bool known = true;
    bool on = false;
    for (std::size_t i = 0; i < readings.size(); ++i) {
        sum.detail += (i == 0 ? "" : "; ") + describe(identifiers[i], readings[i]);
        known = known && (readings[i].state != OutletState::unknown &&
                          readings[i].state != OutletState::error);
        on = on || readings[i].state == OutletState::on;
    }
    // One supply is enough to run: a node with one outlet on is on.
    if (known && on) {
        sum.state = OutletState::on;
    }
    return sum;
}

Status switch_outlets(PowerDevice& device, std::span<const std::string> identifiers,
                      OutletState wanted, Clock& clock, const SwitchTiming& timing) {
    return Switching(device, identifiers, wanted, clock, timing).run();
}

Status await_outlets(PowerDevice& device, std::span<const std::string> identifiers,
                     OutletState wanted, Clock& clock, const SwitchTiming& timing) {
    return Switching(device, identifiers, wanted, clock, timing).wait();
}

Status cycle_outlets(PowerDevice& device, std::span<const std::string> identifiers, Clock& clock,
                     const SwitchTiming& timing) {
    return Switching(device, identifiers, OutletState::off, clock, timing).run_cycle();
}

} // namespace twinsite::power
