// What an arbiter makes of hosts that leave and return, and of a witness that changes.
#include "arbiter/server.hpp"
#include "tests/unit/arbiter/service.hpp"

#include <twinsite/arbiter/local_activity.hpp>
#include <twinsite/arbiter/self_fencing.hpp>
#include <twinsite/base/file.hpp>

#include <gmock/gmock.h>
#include <unistd.h>

#include <future>

namespace twinsite::arbiter {
namespace {

using ::testing::HasSubstr;

class DoubleFaults : public Service {
protected:
    OneHost b2{"b2", shared, clock};

    void pass(int seconds, const std::vector<OneHost*>& hosts) {
        for (int second = 0; second < seconds; ++second) {
            clock.pause(Milliseconds(1'000));
            for (OneHost* host : hosts) {
                host->turn();
            }
        }
    }
    void expire(const std::string& host) {
        ASSERT_TRUE(shared.commit({{}, {{"present/" + host}}}, ""));
    }
    /// A new process on the host of a1.
    Arbiter restarted(const Plan& plan = plan_for("a1")) {
        Arbiter next(plan, "boot-a1", a1.scratch.path() / "witness",
                     {a1.device, a1.witness, clock});
        EXPECT_TRUE(next.look());
        next.turn();
        return next;
    }
};

TEST_F(DoubleFaults, a_lun_waits_for_its_vms_in_the_other_partition) {
    trust();
    expire("b1");
    a1.join("1.8", {1, 2});
    b2.join("4.8", {4});
    pass(35, {&b2, &a1});
    const std::vector<std::string> promote{"promote", "blue", "90000"};
    EXPECT_THAT(a1.arbiter.answer(promote).reason, HasSubstr("active on b2"))
        << "an older release reports nothing";
    b2.activity = {.known = true, .vms = {"home"}};
    pass(1, {&b2, &a1});
    EXPECT_EQ(proof(a1, promote), Proof::not_yet);
    EXPECT_EQ(proof(a1, {"occupied", "blue"}), Proof::given);
    EXPECT_EQ(proof(a1, {"occupied", "red"}), Proof::refused);
    EXPECT_EQ(proof(a1, {"elsewhere", "home"}), Proof::given);
    b2.activity.vms = {"here"};
    pass(1, {&b2, &a1});
    EXPECT_EQ(proof(a1, promote), Proof::given);
    EXPECT_EQ(proof(a1, {"elsewhere", "home"}), Proof::refused);
}

TEST_F(DoubleFaults, a_host_that_rejoined_during_a_witness_outage_is_not_dead) {
    expire("b1");
    b2.join("1.8", {1, 2, 4});
    a1.join("1.8", {1, 2, 4});
    ASSERT_EQ(proof(a1, {"off", "b1"}), Proof::given);
    a1.witness.answers = false;
    a1.join("1.12", {1, 2, 3, 4});
    a1.join("1.16", {1, 2});
    a1.witness.answers = true;
    a1.turn();
    EXPECT_FALSE(shared.read().is_dead("b1"));
}

TEST_F(DoubleFaults, a_host_that_only_stopped_its_services_does_not_self_fence_on_return) {
    a1.activity = {.known = true, .luns = {"red"}};
    a1.arbiter.depart();
    EXPECT_FALSE(shared.read().is_dead("a1")) << "maintenance mode has left a LUN promoted";
    a1.activity.luns.clear();
    a1.arbiter.depart();
    EXPECT_TRUE(shared.read().is_dead("a1"));
    EXPECT_FALSE(restarted().is_condemned());
    EXPECT_FALSE(shared.read().is_dead("a1"));
}

TEST_F(DoubleFaults, a_host_that_was_fenced_before_its_first_contact_can_return) {
    ASSERT_TRUE(shared.commit(record_death(shared.read(), "a2", false), "a1"));
    const OneHost a2("a2", shared, clock);
    EXPECT_TRUE(shared.read().present.contains("a2"));
}

TEST_F(DoubleFaults, the_other_site_ends_a_solo_only_as_a_promoted_member) {
    cut();
    ASSERT_EQ(proof(a1, {"go-on", "red", "9000"}), Proof::given);
    b1.turn();
    const std::string revision = std::to_string(shared.read().solos.at("red").revision);
    EXPECT_EQ(proof(b1, {"end-solo", "red", "promoted", revision}), Proof::refused);
    b1.join("1.12", {1, 2, 3, 4});
    EXPECT_EQ(proof(b1, {"end-solo", "red", revision}), Proof::refused);
    EXPECT_EQ(proof(b1, {"end-solo", "red", "promoted", revision}), Proof::given);
}

TEST_F(DoubleFaults, a_replica_is_current_under_a_trusted_witness_without_a_solo) {
    EXPECT_EQ(proof(b1, {"current", "red"}), Proof::refused);
    trust();
    cut();
    EXPECT_EQ(proof(b1, {"current", "red"}), Proof::given);
    ASSERT_EQ(proof(a1, {"go-on", "red", "9000"}), Proof::given);
    b1.turn();
    EXPECT_EQ(proof(b1, {"current", "red"}), Proof::refused);
}

TEST_F(DoubleFaults, a_restored_witness_counts_as_new_even_after_a_restart) {
    trust();
    cut();
    ASSERT_EQ(proof(a1, {"go-on", "red", "9000"}), Proof::given);
    a1.turn();
    const model::Witness snapshot = shared;
    ASSERT_EQ(proof(b1, {"go-on", "blue", "9000"}), Proof::given);
    a1.turn();
    shared = snapshot;
    EXPECT_THAT(restarted().answer({"promote", "blue", "90000"}).reason,
                HasSubstr("the witness is new"));
    EXPECT_TRUE(shared.read().solos.empty());
    const std::string memory = shared.read().memory;
    pass(2, {&b1, &b2});
    EXPECT_EQ(shared.read().memory, memory) << "it is reset only once";
}

TEST_F(DoubleFaults, a_replacement_witness_is_used_once_all_hosts_have_moved) {
    shared = model::Witness();
    Plan moved = plan_for("a1");
    moved.witness.urls = {"https://192.0.2.10:2379"};
    Arbiter next = restarted(moved);
    EXPECT_THAT(next.answer({"go-on", "red", "9000"}).reason,
                HasSubstr("a2, b1, b2 may still use"));
    const OneHost a2("a2", shared, clock);
    pass(1, {&b1, &b2});
    next.turn();
    EXPECT_EQ(next.answer({"go-on", "red", "9000"}).proof, Proof::given);
}

TEST_F(DoubleFaults, a_counter_file_is_replaced_if_damaged_but_not_if_newer) {
    const auto file = a1.scratch.write("witness-counter", "version 2\n");
    EXPECT_THAT(restarted().answer({"state"}).reason, HasSubstr("upgrade twinsite"));
    EXPECT_EQ(read_file(file).value(), "version 2\n");
    for (const char* text : {"", "7", "x\ny\n", "99999999999999999999\ny\n", "\xff\n\n\n"}) {
        ASSERT_TRUE(write_note(file, text));
        EXPECT_THAT(restarted().answer({"state"}).reason, HasSubstr(R"("witness":true)"));
        EXPECT_THAT(read_file(file).value(), HasSubstr(shared.read().memory));
    }
}

TEST_F(DoubleFaults, containment_survives_a_lost_response_and_waits_for_a_flapping_link) {
    cut();
    a1.witness.answers = false;
    EXPECT_EQ(proof(a1, {"contained", "b1"}), Proof::not_yet);
    a1.witness.answers = true;
    EXPECT_EQ(proof(a1, {"contained", "b1"}), Proof::given);
    a1.join("1.12", {1, 2, 3, 4});
    a1.join("1.16", {1, 2});
    pass(14, {&a1});
    EXPECT_EQ(proof(a1, {"contained", "b1"}), Proof::not_yet);
    pass(1, {&a1});
    EXPECT_EQ(proof(a1, {"contained", "b1"}), Proof::given);
}

TEST_F(DoubleFaults, a_running_host_gets_time_to_rejoin_before_it_is_fenced) {
    b2.join("4.8", {4});
    a1.join("1.8", {1, 2, 3});
    pass(5, {&a1});
    EXPECT_EQ(proof(a1, {"condemn", "b2"}), Proof::not_yet);
    pass(1, {&a1});
    EXPECT_EQ(proof(a1, {"condemn", "b2"}), Proof::given);
}

TEST(LocalActivity, consists_of_marks_and_running_domains) {
    const testing::ScratchDirectory scratch;
    const LocalActivity activity(scratch.path() / "arbiter");
    const auto domains = scratch.path() / "qemu";
    EXPECT_EQ(activity.read(domains), Activity{.known = true});
    ASSERT_TRUE(activity.mark_vm("vm_web", true) && activity.mark_vm("vm_db", true) &&
                activity.mark_vm("vm_db", false) && activity.mark_lun("red", true));
    EXPECT_FALSE(activity.mark_lun("../red", true));
    const auto file = scratch.write("qemu/incoming.pid", std::to_string(::getpid()));
    static_cast<void>(scratch.write("qemu/crashed.pid", "2000000000"));
    EXPECT_EQ(activity.read(domains), (Activity{true, false, {"incoming", "web"}, {"red"}}));
    EXPECT_FALSE(activity.read(file).known);
}

TEST(LocalActivity, a_start_waits_for_the_other_host_and_fails_if_that_rejoins) {
    const testing::ScratchDirectory scratch;
    const auto claim = [&] {
        testing::FakeClock clock;
        return LocalActivity(scratch.path() / "arbiter")
            .claim_vm("vm_web", clock, Deadline::after(clock, Milliseconds(60'000)))
            .has_value();
    };
    EXPECT_FALSE(claim()) << "no arbiter";
    const Server server = Server::listen(scratch.path() / "arbiter").value();
    for (const std::string later : {"refused 4 no\n", "refused 5 no\n", "given 4 on b2\n"}) {
        auto claimed = std::async(std::launch::async, claim);
        std::string reply = "given 4 on b2\n";
        while (claimed.wait_for(Milliseconds(1)) != std::future_status::ready) {
            server.serve([&](const auto& /*words*/) { return std::exchange(reply, later); });
        }
        EXPECT_EQ(claimed.get(), later == "refused 4 no\n") << later;
    }
}

TEST(SelfFencing, applies_from_the_first_quorum_until_a_clean_stop) {
    // One letter a second.
    const std::map<char, NodeHealth> states{
        {'Q', {true, true, true}},          // quorate
        {'n', {true, false, true}},         // no quorum
        {'q', {true, true, false}},         // quorate without Pacemaker
        {'s', {true, true, false, true}},   // Pacemaker has stopped
        {'x', {false, false, false, true}}, // the same without Corosync
        {'.', {}}};
    for (const auto& [seconds, resets] : std::map<std::string, bool>{{"nnnnnnnnnnnn", false},
                                                                     {"qq..........", false},
                                                                     {"QnnnnnnnQnnnnnnn", false},
                                                                     {"Qs..........", false},
                                                                     {"Qnnnnnnnnn", true},
                                                                     {"QnnnnnnnnnQ", true},
                                                                     {"Qqq.........", true},
                                                                     {"Q...x.....", true},
                                                                     {"QsQnnnnnnnnn", true}}) {
        SelfFencing rule;
        TimePoint now;
        for (const char second : seconds) {
            const bool fed = rule.observe(states.at(second), now += Milliseconds(1'000));
            EXPECT_EQ(fed, rule.last_quorum().value_or(now) == now) << seconds;
        }
        EXPECT_EQ(rule.is_due(now), resets) << seconds;
    }
}

TEST(SelfFencing, its_state_is_read_back_unless_damaged_or_newer) {
    const testing::ScratchDirectory scratch;
    for (const char* text : {"7000\n6500\n/dev/watch dog\n", "7000\n0\nsbd\n"}) {
        EXPECT_EQ(text_of(read_watchdog_state(scratch.write("state", text)).value()), text);
    }
    for (const char* text : {"", "7000\n", "-1\n0\nsbd\n", "9223372036854775807\n0\nsbd\n",
                             "version 2\n7000\n0\nsbd\n"}) {
        EXPECT_FALSE(read_watchdog_state(scratch.write("state", text))) << text;
    }
}

} // namespace
} // namespace twinsite::arbiter
