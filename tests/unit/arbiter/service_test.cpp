// How a host's arbiter votes, and what it answers.
#include "arbiter/last_vote.hpp"
#include "arbiter/server.hpp"
#include "tests/unit/arbiter/service.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>

#include <thread>

namespace twinsite::arbiter {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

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

TEST_F(Service, the_other_copy_is_apart_from_a_cut_until_its_hosts_death) {
    EXPECT_EQ(proof(a1, {"apart", "blue"}), Proof::refused);
    cut();
    EXPECT_EQ(a1.arbiter.answer({"apart", "blue"}).reason, "b1 is in another partition");
    EXPECT_EQ(proof(b1, {"apart", "red"}), Proof::given);
    EXPECT_EQ(proof(a1, {"apart", "green"}), Proof::refused);
    ASSERT_EQ(proof(a1, {"off", "b1"}), Proof::given);
    EXPECT_EQ(proof(a1, {"apart", "blue"}), Proof::refused) << "DRBD may not have noticed yet";
}

TEST_F(Service, a_lun_moves_when_its_host_is_drained) {
    trust();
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

/// Its LUN is promoted only when its guests have been stopped, and that can outlast its reboot.
TEST_F(Service, a_fenced_host_that_boots_into_a_cut_leaves_its_lun_to_the_others) {
    trust();
    a1.join("1.8", {1, 2, 4});
    a1.turn();
    ASSERT_EQ(proof(a1, {"condemn", "b1"}), Proof::given);
    ASSERT_EQ(proof(a1, {"off", "b1"}), Proof::given);

    FakeDevice device;
    device.members = {"3.12", {3}};
    device.has_quorum = false;
    FakeWitness witness(shared, "b1");
    Arbiter next(plan_for("b1"), "another boot", b1.scratch.path() / "witness",
                 {device, witness, clock});
    ASSERT_TRUE(next.look());
    next.turn();
    ASSERT_TRUE(next.vote());
    EXPECT_EQ(device.votes, std::vector{false});
    EXPECT_EQ(next.answer({"promote", "blue", "60000"}).proof, Proof::refused);
    a1.turn();
    EXPECT_EQ(proof(a1, {"promote", "blue", "60000"}), Proof::given);

    device.members = {"1.16", {1, 2, 3, 4}};
    device.has_quorum = true;
    ASSERT_TRUE(next.look());
    next.turn();
    EXPECT_FALSE(shared.read().is_dead("b1"));
    EXPECT_TRUE(shared.read().present.contains("b1"));
}

TEST_F(Service, a_witness_that_was_set_up_anew_proves_nothing_about_luns) {
    trust();
    a1.join("1.8", {1, 2});
    ASSERT_TRUE(shared.commit({{}, {{"dead/b1", "boot-b1"}, {"boot/b1", "boot-b1"}}}, "a1"));
    ASSERT_EQ(proof(a1, {"off", "b2"}), Proof::given);
    EXPECT_EQ(proof(a1, {"would-promote", "blue", "90000"}), Proof::given);
    shared = model::Witness();
    a1.turn();
    ASSERT_TRUE(shared.commit({{}, {{"dead/b1", "boot-b1"}, {"boot/b1", "boot-b1"}}}, "a1"));
    a1.turn();
    EXPECT_THAT(a1.arbiter.answer({"would-promote", "blue", "90000"}).reason,
                HasSubstr("the witness is new"));
    EXPECT_EQ(proof(a1, {"seize", "blue", "90000"}), Proof::given) << "go-live";
}

TEST_F(Service, a_new_witness_is_trusted_with_each_lun_that_was_seen_whole_since) {
    const auto unproven = [](Arbiter& arbiter) {
        const std::string state = arbiter.answer({"state"}).reason;
        const std::size_t begin = state.find("\"unproven\":") + 11;
        return state.substr(begin, state.find(']', begin) + 1 - begin);
    };
    trust();
    EXPECT_EQ(unproven(a1.arbiter), "[]");
    shared = model::Witness();
    a1.turn();
    b1.turn();
    EXPECT_EQ(unproven(b1.arbiter), R"(["blue","red"])") << "it has not seen the witness empty";
    a1.arbiter.answer({"solo", "red"}); // it may have looked before
    clock.pause(Milliseconds(600'000));
    a1.turn();
    EXPECT_EQ(unproven(a1.arbiter), R"(["blue","red"])") << "all hosts together prove nothing";
    a1.arbiter.answer({"solo", "red"});
    EXPECT_EQ(unproven(a1.arbiter), R"(["blue"])");
    Arbiter next(plan_for("a1"), "another boot", a1.scratch.path() / "witness",
                 {a1.device, a1.witness, clock});
    next.turn();
    EXPECT_EQ(unproven(next), R"(["blue"])");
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
    EXPECT_EQ(reply->reason, "no site has unreplicated writes");
    EXPECT_EQ(Server::listen(file).error().kind, ErrorKind::conflict) << "one arbiter a host";
}

TEST_F(Service, the_next_arbiter_takes_back_a_vote_that_should_have_lapsed) {
    const LastVote last(a1.scratch.path() / "voted", clock);
    const auto votes_at_a_start = [&] {
        FakeDevice device;
        last.withdraw_if_stale(device);
        return device.votes;
    };
    EXPECT_THAT(votes_at_a_start(), ElementsAre(false)) << "nobody knows its age";
    last.note();
    clock.pause(Milliseconds(4'000));
    EXPECT_THAT(votes_at_a_start(), ElementsAre());
    clock.pause(Milliseconds(1'000));
    EXPECT_THAT(votes_at_a_start(), ElementsAre(false));
}

} // namespace
} // namespace twinsite::arbiter
