// A host's arbiter with a Corosync and a witness that tests can turn, and what it answers to agents
// and fence devices.
#include "arbiter/arbiter.hpp"
#include "arbiter/server.hpp"
#include "fencing/arbiter/steps.hpp"
#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"
#include "tests/unit/arbiter/world.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <thread>

namespace twinsite::arbiter {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

class FakeDevice final : public quorum::Device {
public:
    quorum::Membership members{"1.4", {1, 2, 3, 4}};
    bool has_quorum = true;
    std::vector<bool> votes;

    [[nodiscard]] int descriptor() const override { return -1; }
    Status look() override { return {}; }
    [[nodiscard]] const quorum::Membership& membership() const override { return members; }
    [[nodiscard]] bool quorate() const override { return has_quorum; }
    [[nodiscard]] bool joined() const override { return true; }
    [[nodiscard]] bool is_attached() const override { return true; }
    Status attach() override { return {}; }
    Status vote(bool yes) override {
        votes.push_back(yes);
        return {};
    }
};

/// One host's way to the witness that all share.
class FakeWitness final : public witness::Witness {
public:
    FakeWitness(model::Witness& shared, std::string owner)
        : shared_(shared)
        , owner_(std::move(owner)) {}

    bool answers = true;
    int changes = 0;

    Status renew_lease(Milliseconds /*life*/, const Deadline& /*deadline*/) override {
        shared_.renew_lease(owner_, 1'000'000);
        return answers ? Status{} : fail(ErrorKind::unreachable, "no answer from etcd");
    }
    Result<witness::Answer> commit(const Transaction& transaction,
                                   const Deadline& /*deadline*/) override {
        if (!answers) {
            return fail(ErrorKind::unreachable, "no answer from etcd");
        }
        const bool done = shared_.commit(transaction, owner_);
        changes += done && !transaction.then.empty() ? 1 : 0;
        return witness::Answer{done, shared_.read()};
    }

private:
    model::Witness& shared_;
    std::string owner_;
};

Plan plan_for(const std::string& own) {
    return {.own = own,
            .hosts = {{{"a", {"a1", "a2"}}, {"b", {"b1", "b2"}}}},
            .names = {{1, "a1"}, {2, "a2"}, {3, "b1"}, {4, "b2"}},
            .luns = {{"red", {"a", {"a1", "b1"}}}, {"blue", {"b", {"a1", "b1"}}}},
            .vms = {{"home", {"blue"}}, {"moving", {"red"}}, {"here", {"red"}}},
            .bounds = {},
            .notice = Milliseconds(5'000),
            .lease = Milliseconds(8'000),
            .witness = {}};
}

struct OneHost {
    OneHost(const std::string& name, model::Witness& shared, Clock& clock)
        : witness(shared, name)
        , arbiter(plan_for(name), "boot-" + name, scratch.path() / "witness",
                  {device, witness, clock}) {
        turn();
    }

    void turn() {
        EXPECT_TRUE(arbiter.look());
        arbiter.turn();
        EXPECT_TRUE(arbiter.vote());
    }
    void join(std::string ring, std::vector<std::uint32_t> ids) {
        device.members = {std::move(ring), std::move(ids)};
        turn();
    }

    testing::ScratchDirectory scratch;
    FakeDevice device;
    FakeWitness witness;
    Arbiter arbiter;
};

class Service : public ::testing::Test {
protected:
    testing::FakeClock clock;
    model::Witness shared;
    OneHost a1{"a1", shared, clock};
    OneHost b1{"b1", shared, clock};

    void cut() {
        a1.join("1.8", {1, 2});
        b1.join("3.8", {3, 4});
    }
    static Proof proof(OneHost& host, const std::vector<std::string>& words) {
        const Reply reply = host.arbiter.answer(words);
        return reply.proof;
    }
};

TEST_F(Service, both_sites_have_a_vote_in_a_cut_and_each_its_own_lun) {
    cut();
    EXPECT_TRUE(a1.device.votes.back());
    EXPECT_TRUE(b1.device.votes.back());
    a1.turn(); // b1 has decided by now
    EXPECT_EQ(proof(a1, {"contained", "b1"}), Proof::given);
    EXPECT_EQ(proof(a1, {"go-on", "red", "9000"}), Proof::given);
    EXPECT_EQ(proof(b1, {"go-on", "blue", "9000"}), Proof::given);
    EXPECT_EQ(proof(b1, {"promote", "red", "90000"}), Proof::refused);
    a1.turn();
    EXPECT_THAT(a1.arbiter.answer({"state"}).reason,
                HasSubstr(R"("written_alone":{"blue":"b","red":"a"})"));
}

TEST_F(Service, a_quiet_cluster_changes_next_to_nothing_at_the_witness) {
    a1.turn();
    const int before = a1.witness.changes;
    for (int second = 0; second < 3'600; ++second) {
        clock.pause(Milliseconds(1'000));
        a1.turn();
    }
    EXPECT_LE(a1.witness.changes, before + 6) << "etcd keeps them all, and is full one day";
    EXPECT_GE(a1.witness.changes, before + 5) << "or has become so, and nobody noticed";
    ASSERT_TRUE(shared.commit({{}, {{"present/a1", {}}}}, "a1"));
    a1.turn();
    EXPECT_TRUE(shared.read().present.contains("a1")) << "its lease had run out";
}

TEST_F(Service, a_lun_moves_when_its_host_is_drained) {
    for (int turn = 0; turn < 2; ++turn) { // until the witness is trusted
        clock.pause(Milliseconds(61'000));
        a1.turn();
        b1.turn();
    }
    EXPECT_NE(proof(b1, {"promote", "red", "500"}), Proof::given) << "a1 may write it";
    EXPECT_EQ(proof(b1, {"promote", "red", "500", "peer-was-unpromoted"}), Proof::given);
    a1.turn();
    EXPECT_EQ(proof(a1, {"promote", "red", "500", "peer-was-unpromoted"}), Proof::refused);
}

TEST_F(Service, a_new_lun_counts_without_a_restart) {
    cut();
    EXPECT_EQ(proof(a1, {"go-on", "green", "9000"}), Proof::refused);
    Plan changed = plan_for("a1");
    changed.luns["green"] = {"a", {"a1", "b1"}};
    a1.arbiter.adopt(changed);
    EXPECT_EQ(proof(a1, {"go-on", "green", "9000"}), Proof::given);
}

TEST_F(Service, a_solo_ends_with_the_copies_that_are_the_same_again) {
    cut();
    ASSERT_EQ(proof(a1, {"go-on", "red", "9000"}), Proof::given);
    const Reply solo = a1.arbiter.answer({"solo", "red"});
    ASSERT_EQ(solo.proof, Proof::given);
    ASSERT_EQ(proof(a1, {"go-on", "red", "9000"}), Proof::given) << "the next cut";
    const std::string old = std::to_string(solo.revision);
    EXPECT_NE(proof(a1, {"end-solo", "red", old}), Proof::given);
    const std::string now = std::to_string(a1.arbiter.answer({"solo", "red"}).revision);
    EXPECT_EQ(proof(a1, {"end-solo", "red", now}), Proof::given);
    EXPECT_EQ(proof(a1, {"solo", "red"}), Proof::refused);
}

TEST_F(Service, without_the_witness_it_votes_until_its_lease_has_run_out) {
    a1.witness.answers = false;
    clock.pause(Milliseconds(5'000));
    a1.turn();
    EXPECT_TRUE(a1.device.votes.back());
    clock.pause(Milliseconds(3'000));
    a1.turn();
    EXPECT_FALSE(a1.device.votes.back());
    EXPECT_EQ(proof(a1, {"go-on", "red", "9000"}), Proof::not_yet);
    EXPECT_EQ(proof(a1, {"contained", "b1"}), Proof::refused);
}

TEST_F(Service, a_silence_that_nobody_has_listened_to_proves_nothing) {
    cut();
    ASSERT_TRUE(shared.commit({{}, {{"present/b1", {}}}}, "a1"));
    for (int second = 0; second < 25; ++second) {
        clock.pause(Milliseconds(1'000));
        a1.turn();
    }
    a1.witness.answers = false;
    clock.pause(Milliseconds(60'000)); // b1 may have been there again
    a1.turn();
    a1.witness.answers = true;
    EXPECT_EQ(proof(a1, {"dead", "b1"}), Proof::not_yet);
    for (int second = 0; second < 20; ++second) {
        clock.pause(Milliseconds(1'000));
        a1.turn();
    }
    EXPECT_EQ(proof(a1, {"dead", "b1"}), Proof::given);
}

TEST_F(Service, a_condemned_host_ends_itself_and_its_next_start_does_not) {
    ASSERT_TRUE(shared.commit({{}, {{"condemned/a1", "boot-a1"}}}, "b1"));
    a1.turn();
    EXPECT_TRUE(a1.arbiter.is_condemned());
    FakeDevice device;
    FakeWitness witness(shared, "a1");
    Arbiter next(plan_for("a1"), "another boot", a1.scratch.path() / "witness",
                 {device, witness, clock});
    ASSERT_TRUE(next.look());
    next.turn();
    EXPECT_FALSE(next.is_condemned());
    EXPECT_FALSE(shared.read().condemned.contains("a1"));
}

TEST_F(Service, a_witness_that_was_set_up_anew_proves_nothing_about_luns) {
    for (int turn = 0; turn < 2; ++turn) { // all hosts have been together for a while
        clock.pause(Milliseconds(61'000));
        a1.turn();
        b1.turn();
    }
    a1.join("1.8", {1, 2});
    ASSERT_TRUE(shared.commit({{}, {{"dead/b1", "boot-b1"}, {"boot/b1", "boot-b1"}}}, "a1"));
    a1.turn();
    EXPECT_EQ(proof(a1, {"would-promote", "blue", "90000"}), Proof::given);
    shared = model::Witness();
    a1.turn();
    ASSERT_TRUE(shared.commit({{}, {{"dead/b1", "boot-b1"}, {"boot/b1", "boot-b1"}}}, "a1"));
    a1.turn();
    EXPECT_THAT(a1.arbiter.answer({"would-promote", "blue", "90000"}).reason,
                HasSubstr("the witness is new"));
}

TEST_F(Service, nonsense_is_refused) {
    for (const std::vector<std::string>& words : {std::vector<std::string>{},
                                                  {"go-on"},
                                                  {"go-on", "red"},
                                                  {"go-on", "green", "1"},
                                                  {"go-on", "red", "-1"},
                                                  {"promote", "red", "1", "whatever"},
                                                  {"contained"},
                                                  {"contained", "c1"},
                                                  {"end-solo", "red", "x"},
                                                  {"hello", "world", "1"}}) {
        EXPECT_EQ(proof(a1, words), Proof::refused) << fmt::format("{}", fmt::join(words, " "));
    }
}

TEST_F(Service, answers_at_its_socket) {
    const testing::ScratchDirectory scratch;
    const auto file = scratch.path() / "arbiter";
    const auto server = Server::listen(file);
    ASSERT_TRUE(server) << server.error().message;
    SystemClock real;
    Result<Reply> reply = Reply{};
    std::thread client([&] {
        reply = ask({"solo", "red"}, real, Deadline::after(real, Milliseconds(5'000)), file);
    });
    poll_until(real, Deadline::after(real, Milliseconds(5'000)), Milliseconds(5), [&] {
        bool served = false;
        server->serve([&](const auto& words) {
            served = true;
            return text_of(a1.arbiter.answer(words));
        });
        return served;
    });
    client.join();
    ASSERT_TRUE(reply) << reply.error().message;
    EXPECT_EQ(reply->reason, "nobody writes it alone");
    EXPECT_EQ(Server::listen(file).error().kind, ErrorKind::conflict) << "one arbiter a host";
}

/// Pacemaker's tools, as the fence agent calls them.
class Tools final : public process::CommandRunner {
public:
    std::vector<std::string> barred;
    std::string constraints; ///< the VMs held back
    std::string links = "nodeid: 2 reachable\n";
    bool unclean = false; ///< b1 is online, and has to be fenced

    Result<process::Output> run(const process::Command& command, const Deadline&) override {
        const std::string line = fmt::format("{}", fmt::join(command.argv, " "));
        if (line == "corosync-cfgtool -n") {
            return said("Local node ID 1, transport knet\n" + links);
        }
        if (line.starts_with("crm_mon ") && unclean) {
            return said(R"(<pacemaker-result><nodes><node name="b1" online="true" unclean="true"/>
                </nodes><resources/></pacemaker-result>)");
        }
        if (line.starts_with("crm_mon ")) {
            return said(R"(<pacemaker-result><nodes><node name="a1" online="true"/>
                <node name="b1" online="false"/></nodes><resources>
                <clone id="mirror_red-clone"><resource id="mirror_red" role="Promoted">
                <node name="a1"/></resource><resource id="mirror_red" role="Unpromoted">
                <node name="b1"/></resource></clone>
                <clone id="mirror_blue-clone"><resource id="mirror_blue" role="Promoted">
                <node name="b1"/></resource></clone>
                <resource id="vm_home" role="Started"><node name="b1"/></resource>
                <resource id="vm_moving" role="Started"><node name="b1"/></resource>
                <resource id="vm_of_others" role="Started"><node name="b1"/></resource>
                <resource id="vm_here" role="Started"><node name="a1"/></resource>
                </resources></pacemaker-result>)");
        }
        if (line.starts_with("cibadmin --modify")) {
            constraints += command.input;
        } else if (line.starts_with("cibadmin --delete")) {
            constraints.clear();
        } else if (line.starts_with("cibadmin --query")) {
            return said("<constraints>" + constraints + "</constraints>");
        } else if (line.ends_with("--update=-INFINITY")) {
            barred.push_back(command.argv.at(3) + " " + command.argv.at(4));
        }
        return said("-INFINITY\n");
    }

private:
    static process::Output said(std::string text) {
        return {.exit_code = 0, .out = std::move(text), .err = ""};
    }
};

TEST_F(Service, a_contained_host_has_no_copy_promoted_here) {
    cut();
    a1.turn();
    Tools tools;
    fencing::Steps steps([&](const auto& words) { return a1.arbiter.answer(words); }, tools, clock,
                         Deadline::after(clock, Milliseconds(8'000)));
    EXPECT_TRUE(steps.prove("contained", "b1"));
    EXPECT_THAT(tools.barred, ElementsAre("--promotion=mirror_blue --node=a1"))
        << "red is promoted here, and goes on";
    const auto refused = steps.prove("contained", "a2");
    ASSERT_FALSE(refused);
    EXPECT_THAT(refused.error().message, HasSubstr("belongs to this site"));
    const auto dead = steps.prove("dead", "b1");
    ASSERT_FALSE(dead);
    EXPECT_THAT(dead.error().message, HasSubstr("signs of life"));
}

TEST_F(Service, a_host_whose_link_is_back_does_not_hear_that_it_was_fenced) {
    cut();
    a1.turn();
    Tools tools;
    tools.links += "nodeid: 3 reachable\n";
    fencing::Steps steps([&](const auto& words) { return a1.arbiter.answer(words); }, tools, clock,
                         Deadline::after(clock, Milliseconds(8'000)));
    EXPECT_TRUE(steps.prove("contained", "b2"));
    EXPECT_FALSE(steps.prove("contained", "b1"));
}

TEST_F(Service, a_member_is_fenced_when_the_cluster_wants_it_and_not_for_a_cut_that_is_over) {
    struct Row {
        int member_s;
        bool unclean;
        bool fenced;
    };
    int ring = 8;
    for (const Row& row : {Row{0, false, false}, Row{0, true, true}, Row{30, false, false},
                           Row{30, true, true}, Row{60, false, true}}) {
        a1.join(fmt::format("1.{}", ring += 4), {1, 2});
        a1.join(fmt::format("1.{}", ring += 4), {1, 2, 3, 4});
        clock.pause(Milliseconds(1'000 * row.member_s));
        Tools tools;
        tools.unclean = row.unclean;
        const auto deadline = Deadline::after(clock, Milliseconds(8'000));
        fencing::Steps steps([&](const auto& words) { return a1.arbiter.answer(words); }, tools,
                             clock, deadline);
        EXPECT_EQ(steps.prove("allowed", "b1").has_value(), row.fenced) << row.member_s;
        EXPECT_FALSE(steps.prove("dead", "b1"));
        EXPECT_FALSE(deadline.passed(clock)) << "no level keeps Pacemaker waiting";
    }
}

TEST_F(Service, a_host_is_fenced_without_the_witness_and_its_lun_taken_when_that_is_back) {
    for (int turn = 0; turn < 2; ++turn) { // until the witness is trusted
        clock.pause(Milliseconds(61'000));
        a1.turn();
    }
    a1.witness.answers = false;
    ASSERT_TRUE(shared.commit({{}, {{"present/b1", {}}}}, "b1"));
    a1.join("1.8", {1, 2, 4});
    clock.pause(Milliseconds(10'000));
    EXPECT_EQ(proof(a1, {"condemn", "b1"}), Proof::given);
    EXPECT_EQ(proof(a1, {"off", "b1"}), Proof::given);
    EXPECT_EQ(proof(a1, {"spare", "b2"}), Proof::not_yet) << "two hosts have no quorum";
    a1.witness.answers = true;
    a1.turn();
    EXPECT_NE(proof(a1, {"promote", "blue", "90000"}), Proof::given);
    for (int second = 0; second < 30; ++second) {
        clock.pause(Milliseconds(1'000));
        a1.turn();
    }
    EXPECT_EQ(proof(a1, {"promote", "blue", "90000"}), Proof::given);
}

TEST_F(Service, a_vm_that_was_being_moved_waits_until_the_other_side_must_have_stopped_it) {
    cut();
    a1.turn();
    Tools tools;
    fencing::Steps steps([&](const auto& words) { return a1.arbiter.answer(words); }, tools, clock,
                         Deadline::after(clock, Milliseconds(600'000)));
    ASSERT_TRUE(steps.prove("contained", "b1"));
    EXPECT_THAT(tools.constraints, HasSubstr(R"(rsc="vm_moving")"));
    EXPECT_THAT(tools.constraints, HasSubstr(R"(operation="ne" value="b1")"));
    EXPECT_THAT(tools.constraints, Not(HasSubstr("vm_home"))) << "its LUN is there, too";
    EXPECT_THAT(tools.constraints, Not(HasSubstr("vm_here")));

    const auto held_after = [&](int ms) {
        clock.pause(Milliseconds(ms));
        EXPECT_TRUE(steps.release_vms(a1.arbiter.answer({"state"})));
        return !tools.constraints.empty();
    };
    EXPECT_TRUE(held_after(290'000));
    EXPECT_FALSE(held_after(15'000));
}

TEST_F(Service, a_vm_that_was_held_back_may_start_when_its_host_is_back) {
    cut();
    a1.turn();
    Tools tools;
    fencing::Steps steps([&](const auto& words) { return a1.arbiter.answer(words); }, tools, clock,
                         Deadline::after(clock, Milliseconds(600'000)));
    ASSERT_TRUE(steps.prove("contained", "b1"));
    a1.join("1.12", {1, 2, 3, 4});
    EXPECT_TRUE(steps.release_vms(a1.arbiter.answer({"state"})));
    EXPECT_FALSE(tools.constraints.empty()) << "Pacemaker may not know yet what runs there";
    clock.pause(Milliseconds(31'000));
    EXPECT_TRUE(steps.release_vms(a1.arbiter.answer({"state"})));
    EXPECT_TRUE(tools.constraints.empty());
}

TEST(Placement, tells_a_lun_that_was_being_moved_from_one_that_is_beyond_the_cut) {
    const auto here = [](const std::string& copies) {
        const auto placement = fencing::Placement::read(
            R"(<r><nodes><node name="a1" online="true"/><node name="b1" online="false"/></nodes>)"
            "<resources><clone>" +
            copies + "</clone></resources></r>");
        return placement && placement->may_be_promoted_here("m");
    };
    const std::string ours = R"(<resource id="m" role="Unpromoted"><node name="a1"/></resource>)";
    const auto theirs = [](const std::string& role) {
        return R"(<resource id="m" role=")" + role + R"("><node name="b1"/></resource>)";
    };
    EXPECT_TRUE(here(R"(<resource id="m" role="Promoted"><node name="a1"/></resource>)"));
    EXPECT_FALSE(here(ours + theirs("Promoted")));
    EXPECT_TRUE(here(ours + theirs("Unpromoted"))) << "demoted there, not yet promoted here";
    EXPECT_FALSE(here(ours)) << "b1 was fenced first, and is forgotten";
}

} // namespace
} // namespace twinsite::arbiter
