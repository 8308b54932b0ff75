// When a host counts as armed, and what may not delay or trigger its reset.
#include "arbiter/watchdog/feeder.hpp"
#include "tests/unit/arbiter/service.hpp"

#include <twinsite/base/file.hpp>

#include <gmock/gmock.h>

#include <future>

namespace twinsite::arbiter {
namespace {

constexpr TimePoint at_ms(int ms) {
    return TimePoint(Milliseconds(ms));
}

class Armed : public Service {
protected:
    Armed() { b1.activity = {.known = true, .vms = {"home"}}; }

    Proof is_b1_dead_after_a_minute() {
        EXPECT_TRUE(shared.commit({{}, {{"present/b1"}}}, ""));
        a1.join("1.8", {1, 2});
        for (int second = 0; second < 60; ++second) {
            clock.pause(Milliseconds(1'000));
            a1.turn();
        }
        return proof(a1, {"dead", "b1"});
    }
};

TEST_F(Armed, a_silent_host_is_presumed_dead) {
    EXPECT_EQ(is_b1_dead_after_a_minute(), Proof::given);
}

TEST_F(Armed, but_not_after_its_withdrawal) {
    b1.armed = false;
    EXPECT_EQ(proof(b1, {"withdraw"}), Proof::given);
    a1.turn();
    EXPECT_EQ(a1.arbiter.answer({"unarmed"}).reason, "a2 b1 b2");
    EXPECT_EQ(is_b1_dead_after_a_minute(), Proof::refused);
    EXPECT_FALSE(shared.read().is_dead("b1"));
    EXPECT_EQ(proof(a1, {"confirmed", "b1"}), Proof::given);
}

TEST_F(Armed, a_withdrawal_needs_the_witness_unless_nothing_is_active) {
    b1.armed = b1.witness.answers = false;
    EXPECT_EQ(proof(b1, {"withdraw"}), Proof::not_yet);
    b1.activity.vms = {"not in the topology"};
    EXPECT_EQ(proof(b1, {"withdraw"}), Proof::given);
}

TEST_F(Armed, a_withdrawal_and_a_death_exclude_each_other) {
    ASSERT_TRUE(shared.commit({{}, {{"present/b1"}}}, ""));
    const model::Witness before = shared;
    ASSERT_TRUE(shared.commit(withdraw_armed("b1", "1"), "b1"));
    EXPECT_FALSE(shared.commit(record_death(before.read(), "b1", true), "a1"));
    EXPECT_FALSE(shared.commit(record_absence(before.read(), {"b1"}), "a1"));
    EXPECT_FALSE(shared.commit(publish_armed(before.read(), "b1", "boot-b1"), "b1"));
    shared = before;
    ASSERT_TRUE(shared.commit(record_absence(before.read(), {"b1"}), "a1"));
    EXPECT_FALSE(shared.commit(withdraw_armed("b1", "2"), "b1"));
}

TEST_F(Armed, the_promise_returns_with_the_device) {
    for (const bool armed : {false, true, false}) {
        b1.armed = armed;
        b1.turn();
        EXPECT_EQ(shared.read().is_armed("b1"), armed);
    }
}

TEST_F(Armed, another_witness_is_adopted_only_while_no_vote_is_needed) {
    Plan plan = plan_for("a1");
    plan.witness.urls = {"https://192.0.2.10:2379"};
    clock.pause(Milliseconds(30'000));
    EXPECT_FALSE(a1.arbiter.should_restart());
    a1.arbiter.adopt(plan);
    EXPECT_TRUE(a1.arbiter.should_restart());
    cut();
    clock.pause(Milliseconds(30'000));
    EXPECT_FALSE(a1.arbiter.should_restart());
}

TEST(WatchdogState, tells_whether_anything_survives_a_loss_of_quorum) {
    const WatchdogState guarding{at_ms(1'000), at_ms(1'000), "/dev/watchdog"};
    const WatchdogState released{at_ms(1'000), {}, "/dev/watchdog"};
    const WatchdogState failing{at_ms(1'000), at_ms(1'000), "/dev/watchdog", "I/O error"};
    EXPECT_TRUE(is_armed(guarding, at_ms(7'000), false, false));
    EXPECT_FALSE(is_armed(guarding, at_ms(19'000), false, false));
    EXPECT_FALSE(is_armed(guarding, at_ms(1'000), false, true));
    EXPECT_FALSE(is_armed(released, at_ms(1'000), false, false));
    EXPECT_TRUE(is_armed(released, at_ms(1'000), true, true));
    const testing::ScratchDirectory scratch;
    const auto stored = read_watchdog_state(scratch.write("state", text_of(failing)));
    EXPECT_FALSE(is_armed(stored.value(), at_ms(1'000), true, false));
}

TEST(StaleQuorum, needs_a_lease_or_a_recent_message) {
    const LeaseNote lease{at_ms(20'000), Milliseconds(12'800)};
    EXPECT_FALSE(is_stale(lease, {}, true, at_ms(19'999)));
    EXPECT_FALSE(is_stale(lease, at_ms(30'000), true, at_ms(31'500)));
    EXPECT_TRUE(is_stale(lease, at_ms(30'000), true, at_ms(31'501)));
    EXPECT_FALSE(is_stale(lease, at_ms(30'000), false, at_ms(42'800)));
    EXPECT_TRUE(is_stale(lease, at_ms(30'000), false, at_ms(42'801)));
    const testing::ScratchDirectory scratch;
    EXPECT_EQ(read_lease_note(scratch.write("lease", text_of(lease))), lease);
    for (const char* text : {"", "20000\n", "20000 12", "-1 5\n"}) {
        EXPECT_EQ(read_lease_note(scratch.write("lease", text)), std::nullopt) << text;
    }
}

TEST(StaleQuorum, starts_self_fencing_but_does_not_postpone_it) {
    const NodeHealth stale{
        .corosync_responds = true, .quorate = true, .executor_runs = true, .stale = true};
    SelfFencing rule;
    rule.observe(stale, at_ms(1'000));
    EXPECT_FALSE(rule.observe(stale, at_ms(5'000)));
    EXPECT_TRUE(rule.is_due(at_ms(10'000)));
}

TEST(Feeder, reports_a_device_that_fails_or_blocks_and_continues) {
    constexpr Milliseconds patience{30'000};
    Feeder feeder;
    feeder.start([]() -> Status { return fail(ErrorKind::internal, "I/O error"); }, at_ms(0));
    EXPECT_FALSE(feeder.wait(patience));
    feeder.start([] { return Status(); }, at_ms(500));
    EXPECT_TRUE(feeder.wait(patience));
    std::promise<Status> bmc;
    feeder.start([answer = bmc.get_future().share()] { return answer.get(); }, at_ms(1'000));
    feeder.start([] { return Status(); }, at_ms(3'900));
    EXPECT_TRUE(feeder.status(at_ms(3'900)));
    EXPECT_FALSE(feeder.status(at_ms(4'000)));
    bmc.set_value({});
    EXPECT_TRUE(feeder.wait(patience));
    EXPECT_TRUE(feeder.status(at_ms(9'000)));
}

TEST_F(Armed, the_arbiter_leaves_its_disk_writes_to_the_writer) {
    std::vector<Task> writes;
    const auto record = a1.scratch.path() / "deferred";
    Arbiter arbiter(plan_for("a1"), "boot-a1", record,
                    {a1.device, a1.witness, clock, {}, {}, [&](Task task) {
                         writes.push_back(std::move(task));
                     }});
    for (int turn = 0; turn < 2; ++turn) {
        ASSERT_TRUE(arbiter.look());
        arbiter.turn();
        arbiter.answer({"solo", "red"});
        clock.pause(Milliseconds(61'000));
    }
    EXPECT_FALSE(read_file(record) || read_file(record.string() + "-counter"));
    std::ranges::for_each(writes, [](const Task& task) { task(); });
    EXPECT_TRUE(read_file(record) && read_file(record.string() + "-counter"));
}

} // namespace
} // namespace twinsite::arbiter
