// Switching outlets on a device that misbehaves, on a clock that stands still.
#include "tests/support/fake_clock.hpp"

#include <twinsite/power/switching.hpp>

#include <gtest/gtest.h>

#include <functional>
#include <map>

namespace twinsite::power {
namespace {

class FakeDevice final : public PowerDevice {
public:
    std::map<std::string, OutletState> states{{"1", OutletState::on}, {"2", OutletState::on}};
    std::map<std::string, std::string> locked;
    testing::FakeClock* clock = nullptr; ///< answers take time, and end with the deadline
    std::vector<std::pair<std::string, OutletCommand>> commands;
    std::function<void(FakeDevice&)> before_read = [](FakeDevice&) {};
    std::function<Status(FakeDevice&, const std::string&, OutletCommand)> on_command =
        [](FakeDevice& device, const std::string& outlet, OutletCommand command) {
            device.states[outlet] =
                command == OutletCommand::off ? OutletState::off : OutletState::on;
            return Status{};
        };

    int lists = 0;
    Milliseconds answer_time{40};
    bool takes_several = true; ///< commands in one question
    int together = 0;

    std::optional<std::string> canonical(std::string_view text) const override {
        return states.contains(std::string(text)) ? std::optional(std::string(text)) : std::nullopt;
    }
    Result<std::vector<Outlet>> list(const Deadline&) override {
        ++lists;
        return std::vector<Outlet>{{"1", "left"}, {"2", "right"}};
    }
    Result<std::vector<OutletReading>> read(std::span<const std::string> identifiers,
                                            const Deadline& deadline) override {
        before_read(*this);
        if (clock != nullptr) {
            if (deadline.passed(*clock)) {
                return fail(ErrorKind::unreachable, "no answer");
            }
            clock->pause(answer_time);
        }
        std::vector<OutletReading> readings;
        for (const std::string& identifier : identifiers) {
            readings.push_back({.state = states[identifier], .locked = locked[identifier]});
        }
        return readings;
    }
    Status command(const std::string& identifier, OutletCommand command, const Deadline&) override {
        commands.emplace_back(identifier, command);
        return on_command(*this, identifier, command);
    }
    Status command_together(std::span<const std::string> identifiers, OutletCommand command,
                            const Deadline&) override {
        ++together;
        for (const std::string& identifier : identifiers) {
            if (takes_several) {
                static_cast<void>(on_command(*this, identifier, command));
            }
        }
        return takes_several ? Status{} : fail(ErrorKind::protocol, "genErr");
    }
    Result<WriteProof> prove_write(const std::string&, const Deadline&) override {
        return WriteProof::impossible;
    }
};

const std::vector<std::string> both{"1", "2"};

Status off(FakeDevice& device, testing::FakeClock& clock) {
    return switch_outlets(device, both, OutletState::off, clock,
                          {.deadline = Deadline::after(clock, Milliseconds(20'000))});
}

TEST(Switching, commands_every_outlet) {
    FakeDevice device;
    testing::FakeClock clock;
    EXPECT_TRUE(off(device, clock));
    EXPECT_EQ(device.commands.size(), 2U);
}

TEST(Switching, a_slow_device_is_asked_as_little_as_possible) {
    for (const bool takes_several : {true, false}) {
        FakeDevice device;
        testing::FakeClock clock;
        device.clock = &clock;
        device.answer_time = Milliseconds(2'000);
        device.takes_several = takes_several;
        EXPECT_TRUE(off(device, clock));
        EXPECT_EQ(device.together, 1);
        EXPECT_EQ(device.commands.size(), takes_several ? 0U : 2U);
    }
}

TEST(Switching, a_device_that_is_too_slow_is_told_so) {
    FakeDevice device;
    testing::FakeClock clock;
    device.clock = &clock;
    device.answer_time = Milliseconds(7'000);
    EXPECT_EQ(
        off(device, clock).error().message,
        "not off: the outlets reached that state too late to confirm it: raise power_timeout");
}

/// Nobody waits for a device that has taken its commands; one that has not gets them again.
TEST(Switching, outlets_have_their_time_to_follow) {
    FakeDevice device;
    testing::FakeClock clock;
    const auto took = [&] {
        const TimePoint began = clock.now();
        const auto status =
            switch_outlets(device, both, OutletState::off, clock,
                           {.deadline = Deadline::after(clock, Milliseconds(20'000)),
                            .to_follow = Milliseconds(2'000)});
        EXPECT_FALSE(status);
        return clock.now() - began;
    };
    device.on_command = [](FakeDevice&, const std::string&, OutletCommand) { return Status{}; };
    EXPECT_LT(took(), Milliseconds(4'000));
    device.on_command = [](FakeDevice&, const std::string&, OutletCommand) -> Status {
        return fail(ErrorKind::timeout, "no answer");
    };
    EXPECT_GE(took(), Milliseconds(20'000));
}

TEST(Switching, the_time_to_follow_begins_when_the_last_command_was_taken) {
    FakeDevice device;
    testing::FakeClock clock;
    TimePoint last{};
    device.on_command = [&](FakeDevice&, const std::string&, OutletCommand) {
        clock.pause(Milliseconds(1'500)); // the first copy was lost
        last = clock.now();
        return Status{};
    };
    device.before_read = [&](FakeDevice& self) {
        const bool moved = self.commands.size() == 2 && clock.now() > last + Milliseconds(300);
        self.states["1"] = self.states["2"] = moved ? OutletState::off : OutletState::on;
    };
    EXPECT_TRUE(switch_outlets(device, both, OutletState::off, clock,
                               {.deadline = Deadline::after(clock, Milliseconds(20'000)),
                                .to_follow = Milliseconds(2'000)}));
    EXPECT_EQ(device.commands.size(), 2U) << "one that was only slow is not lost";
}

TEST(Switching, outlets_that_are_off_in_turns_were_never_off_together) {
    FakeDevice device;
    testing::FakeClock clock;
    bool odd = false;
    device.before_read = [&](FakeDevice& self) {
        odd = !odd;
        self.states["1"] = odd ? OutletState::off : OutletState::on;
        self.states["2"] = odd ? OutletState::on : OutletState::off;
    };
    EXPECT_FALSE(off(device, clock));
}

TEST(Switching, off_that_comes_and_goes_is_not_off) {
    for (const int half : {300, 500, 700, 900}) {
        FakeDevice device;
        testing::FakeClock clock;
        device.before_read = [&](FakeDevice& self) {
            const auto now = std::chrono::duration_cast<Milliseconds>(clock.now() - TimePoint{});
            self.states["1"] = now.count() / half % 2 == 0 ? OutletState::on : OutletState::off;
            self.states["2"] = OutletState::off;
        };
        EXPECT_FALSE(off(device, clock)) << half;
    }
}

TEST(Switching, the_last_thing_a_device_said_is_told) {
    FakeDevice device;
    testing::FakeClock clock;
    device.clock = &clock;
    device.on_command = [](FakeDevice&, const std::string&, OutletCommand) { return Status{}; };
    EXPECT_EQ(off(device, clock).error().message, "not off: outlet 1 is on; outlet 2 is on");
    device.before_read = [&](FakeDevice& self) {
        if (!self.commands.empty() && clock.now() > TimePoint{} + Milliseconds(30'000)) {
            clock.pause(Milliseconds(20'000)); // it falls silent
        }
    };
    const std::string silent = off(device, clock).error().message;
    EXPECT_TRUE(silent.starts_with("not off: outlet 1 is on; outlet 2 is on; that was ")) << silent;
    EXPECT_TRUE(silent.ends_with("and since then: no answer")) << silent;
}

TEST(Switching, an_outlet_that_is_locked_on_is_refused_at_once) {
    FakeDevice device;
    testing::FakeClock clock;
    device.locked["2"] = "its lock is 2";
    EXPECT_EQ(off(device, clock).error().message,
              "outlet 2 is on and cannot be switched (its lock is 2); nothing was switched");
    EXPECT_TRUE(device.commands.empty());
    device.states["2"] = OutletState::off; // then there is nothing to switch
    EXPECT_TRUE(off(device, clock));
}

TEST(Switching, touches_nothing_when_one_outlet_cannot_be_told) {
    FakeDevice device;
    testing::FakeClock clock;
    device.states["2"] = OutletState::unknown;
    const auto status = off(device, clock);
    EXPECT_EQ(status.error().message, "outlet 2 is unknown; nothing was switched");
    EXPECT_TRUE(device.commands.empty());
}

TEST(Switching, says_which_outlet_failed_and_what_was_switched) {
    FakeDevice device;
    testing::FakeClock clock;
    device.on_command = [](FakeDevice& self, const std::string& outlet, OutletCommand) -> Status {
        if (outlet == "2") {
            return fail(ErrorKind::conflict, "commitFailed");
        }
        self.states[outlet] = OutletState::off;
        return {};
    };
    EXPECT_EQ(off(device, clock).error().message,
              "not off: outlet 2 is on (commitFailed); 1 is off");
    EXPECT_LT(clock.now(), TimePoint{} + Milliseconds(2000)) << "it waited for a refusal to heal";
}

TEST(Switching, repeats_a_command_that_a_restarted_device_forgot) {
    FakeDevice device;
    testing::FakeClock clock;
    int calls = 0;
    device.on_command = [&](FakeDevice& self, const std::string& outlet, OutletCommand) {
        if (++calls > 2) {
            self.states[outlet] = OutletState::off;
        }
        return Status{};
    };
    EXPECT_TRUE(off(device, clock));
    EXPECT_EQ(calls, 4);
}

TEST(Switching, pending_and_error_are_not_off_however_long) {
    for (const OutletState state : {OutletState::pending, OutletState::error}) {
        FakeDevice device;
        testing::FakeClock clock;
        device.on_command = [&](FakeDevice& self, const std::string&, OutletCommand) {
            self.states = {{"1", OutletState::off}, {"2", state}};
            return Status{};
        };
        EXPECT_FALSE(off(device, clock));
        EXPECT_GE(clock.now(), TimePoint{} + Milliseconds(20'000));
    }
}

TEST(Switching, a_busy_device_is_told_again) {
    FakeDevice device;
    testing::FakeClock clock;
    device.on_command = [&](FakeDevice& self, const std::string& outlet, OutletCommand) -> Status {
        if (clock.now() < TimePoint{} + Milliseconds(4'000)) {
            return fail(ErrorKind::protocol, "genError");
        }
        self.states[outlet] = OutletState::off;
        return {};
    };
    EXPECT_TRUE(off(device, clock));
    EXPECT_LT(clock.now(), TimePoint{} + Milliseconds(8'000));
    device.on_command = [](FakeDevice&, const std::string&, OutletCommand) -> Status {
        return fail(ErrorKind::protocol, "genError");
    };
    device.states = {{"1", OutletState::on}, {"2", OutletState::on}};
    EXPECT_EQ(off(device, clock).error().message,
              "not off: outlet 1 is on (genError); outlet 2 is on (genError)");
}

TEST(Switching, an_outlet_may_be_unknown_for_a_moment) {
    FakeDevice device;
    testing::FakeClock clock;
    int looks = 0;
    device.before_read = [&](FakeDevice& self) {
        self.states["1"] = ++looks < 3             ? OutletState::unknown
                           : self.commands.empty() ? OutletState::on
                                                   : OutletState::off;
    };
    EXPECT_TRUE(off(device, clock));
}

TEST(Switching, off_for_now_is_off_in_a_cycle_only) {
    FakeDevice device;
    testing::FakeClock clock;
    const auto cut = [](FakeDevice& self, const std::string& outlet, OutletCommand) {
        self.states[outlet] = OutletState::off_for_now;
        return Status{};
    };
    device.on_command = cut;
    EXPECT_EQ(off(device, clock).error().message,
              "not off: outlet 1 is pending; outlet 2 is pending");
    device.states = {{"1", OutletState::on}, {"2", OutletState::on}};
    EXPECT_TRUE(cycle_outlets(device, both, clock,
                              {.deadline = Deadline::after(clock, Milliseconds(20'000))}));
}

TEST(Switching, a_cycle_nobody_saw_is_no_success_and_not_repeated) {
    FakeDevice device;
    testing::FakeClock clock;
    device.on_command = [](FakeDevice&, const std::string&, OutletCommand) { return Status{}; };
    EXPECT_FALSE(cycle_outlets(device, both, clock,
                               {.deadline = Deadline::after(clock, Milliseconds(20'000))}));
    EXPECT_EQ(device.commands.size(), 2U);
}

/// A slow device takes seconds to list its outlets.
TEST(Plugs, only_names_have_to_be_asked_for) {
    FakeDevice device;
    const Deadline never(TimePoint::max());
    EXPECT_EQ(resolve_plugs(device, "1, 2,1", ",", never).value(), both);
    EXPECT_EQ(device.lists, 0);
    EXPECT_EQ(resolve_plugs(device, "1,right", ",", never).value(), both);
    EXPECT_EQ(device.lists, 1);
}

TEST(Together, one_supply_is_enough_to_be_on) {
    const auto sum = [](OutletState one, OutletState two) {
        return together(both, std::vector<OutletReading>{{one, {}}, {two, {}}}).state;
    };
    EXPECT_EQ(sum(OutletState::off, OutletState::off), OutletState::off);
    EXPECT_EQ(sum(OutletState::off, OutletState::on), OutletState::on);
    EXPECT_EQ(sum(OutletState::off, OutletState::pending), OutletState::unknown);
    EXPECT_EQ(sum(OutletState::off, OutletState::error), OutletState::unknown);
    EXPECT_EQ(together({}, {}).state, OutletState::unknown);
}

} // namespace
} // namespace twinsite::power
