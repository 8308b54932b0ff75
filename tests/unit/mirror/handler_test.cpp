// What DRBD's fence-peer handler does at a cut, with a cluster that is told.
#include "agents/mirror/fence_review.hpp"
#include "agents/mirror/handler/handler.hpp"
#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"
#include "tests/unit/mirror/fake_cluster.hpp"
#include "tests/unit/mirror/fake_mirror.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/base/text.hpp>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <array>
#include <cstdlib>

namespace twinsite::mirror {
namespace {

class FenceHandler : public ::testing::Test {
protected:
    FenceHandler() { drbd.now = testing::FakeMirror::disconnected(Role::primary); }

    int answer() {
        HandlerCall call{.event = "fence-peer",
                         .resource = "red",
                         .peer = "rz2-a",
                         .mirror = "mirror_red",
                         .own_node = "rz1-a"};
        return Handler(call, {drbd,
                              cluster,
                              clock,
                              [] { return UnixTime{1000}; },
                              {scratch.path() / "state", scratch.path() / "run",
                               scratch.path() / "devices"}})
            .run();
    }

    testing::ScratchDirectory scratch;
    testing::FakeClock clock;
    testing::FakeMirror drbd;
    testing::FakeCluster cluster{clock};
};

TEST_F(FenceHandler, only_the_link_is_lost_and_the_peer_confirms) {
    EXPECT_EQ(answer(), 4);
    EXPECT_TRUE(cluster.banned());
    EXPECT_LE(cluster.asked_for, Milliseconds(500));
}

TEST_F(FenceHandler, the_ban_of_an_earlier_loss_is_replaced_because_somebody_may_be_lifting_it) {
    EXPECT_EQ(answer(), 4);
    const std::string first = cluster.ban;
    EXPECT_EQ(answer(), 4);
    EXPECT_TRUE(cluster.banned());
    EXPECT_NE(cluster.ban, first);
}

TEST_F(FenceHandler, a_record_of_a_newer_release_stops_a_promotion_but_no_running_primary) {
    static_cast<void>(scratch.write("state/red.json", R"({"version": 2})"));
    EXPECT_EQ(answer(), 4);
    drbd.now.role = Role::secondary;
    EXPECT_EQ(answer(), 1);
    EXPECT_NE(read_file(scratch.path() / "run/red.refusal").value().find("has format version 2"),
              std::string::npos);
}

TEST_F(FenceHandler, a_cut_that_corosync_has_not_noticed_proves_nothing) {
    // The losing side: its Pacemaker still calls everybody online, and itself quorate.
    cluster.peer_answers = false;
    EXPECT_EQ(answer(), 1);
    EXPECT_FALSE(cluster.banned());
    EXPECT_GT(cluster.asked_for, Milliseconds(100'000));
}

TEST_F(FenceHandler, a_link_that_is_back_before_the_ban_bans_nobody) {
    cluster.when_asked_of_the_ban = [this] {
        drbd.now = testing::FakeMirror::connected(Role::primary);
    };
    EXPECT_EQ(answer(), 1);
    EXPECT_FALSE(cluster.banned());
    EXPECT_LE(cluster.asked_for, Milliseconds(500));
}

TEST_F(FenceHandler, a_link_that_comes_back_while_it_asks_ends_the_question) {
    cluster.peer_answers = false;
    cluster.as_time_goes = [this](testing::FakeCluster& now) {
        if (now.asked_for > Milliseconds(5'000)) {
            drbd.now = testing::FakeMirror::connected(Role::primary);
        }
    };
    EXPECT_EQ(answer(), 1);
    EXPECT_LE(cluster.asked_for, Milliseconds(6'000));
}

TEST_F(FenceHandler, a_primary_waits_long_and_less_than_drbdadm_does) {
    cluster.peer_is_lost = true;
    cluster.members = {1};
    EXPECT_EQ(answer(), 1);
    EXPECT_GT(cluster.asked_for, Milliseconds(500'000));
    EXPECT_LE(cluster.asked_for, Milliseconds(580'000)); // it kills its handlers after 600 s
}

TEST_F(FenceHandler, a_promotion_does_not_hold_drbd_for_longer_than_it_may_take) {
    drbd.now.role = Role::secondary;
    cluster.peer_is_lost = true;
    EXPECT_EQ(answer(), 1);
    EXPECT_GE(cluster.asked_for, Milliseconds(14'000));
    EXPECT_LE(cluster.asked_for, Milliseconds(16'000));
}

TEST_F(FenceHandler, a_membership_that_still_has_the_peer_proves_nothing) {
    cluster.peer_answers = false;
    cluster.peer_is_lost = true;
    cluster.corosync_has_settled = false;
    EXPECT_EQ(answer(), 1);
}

TEST_F(FenceHandler, each_half_of_a_cut_goes_on_with_its_own_when_the_membership_has_settled) {
    cluster.peer_answers = false;
    cluster.pacemaker_quorate = false;
    cluster.flags = "";
    cluster.as_time_goes = [](testing::FakeCluster& now) {
        now.peer_is_lost = now.asked_for > Milliseconds(3'000);
        now.corosync_has_settled = now.peer_is_lost;
    };
    EXPECT_EQ(answer(), 5);
    EXPECT_FALSE(cluster.banned());
    EXPECT_GE(cluster.asked_for, Milliseconds(7'400));
    EXPECT_LE(cluster.asked_for, Milliseconds(8'400));
}

TEST_F(FenceHandler, the_side_with_the_witness_goes_on_when_that_is_settled) {
    cluster.peer_answers = false;
    cluster.peer_is_lost = true;
    cluster.expected = 5;
    cluster.witness = 1;
    EXPECT_EQ(answer(), 5);
    EXPECT_GE(cluster.asked_for, Milliseconds(14'000));
    EXPECT_LE(cluster.asked_for, Milliseconds(15'500));
}

TEST_F(FenceHandler, without_a_known_sync_timeout_corosyncs_default_counts) {
    cluster.peer_answers = false;
    cluster.peer_is_lost = true;
    cluster.expected = 5;
    cluster.witness = 1;
    cluster.device = "quorum.device.model (str) = net\n";
    EXPECT_EQ(answer(), 5);
    EXPECT_GE(cluster.asked_for, Milliseconds(34'000));
}

TEST_F(FenceHandler, the_side_without_the_witness_never_goes_on) {
    cluster.peer_answers = false;
    cluster.peer_is_lost = true;
    cluster.expected = 5;
    cluster.witness = 1;
    cluster.witness_here = false;
    EXPECT_EQ(answer(), 1);
}

TEST_F(FenceHandler, with_two_node_both_sides_are_quorate_and_only_the_peers_end_counts) {
    cluster.peer_answers = false;
    cluster.flags = "2Node Quorate WaitForAll";
    cluster.members = {1};
    cluster.expected = 2;
    cluster.as_time_goes = [](testing::FakeCluster& now) {
        now.peer_is_down = now.asked_for > Milliseconds(60'000); // fenced
        now.peer_is_lost = !now.peer_is_down;
    };
    EXPECT_EQ(answer(), 5);
    EXPECT_GE(cluster.asked_for, Milliseconds(60'000));
    EXPECT_FALSE(cluster.banned());
}

TEST(FenceHandlerCall, words_of_earlier_versions_are_taken_and_mean_nothing) {
    ::setenv("DRBD_RESOURCE", "red", 1);
    ::setenv("DRBD_PEER", "rz2-a", 1);
    const std::array<const char*, 6> words{"drbd-handler", "--policy", "keep-home",
                                           "--patience",   "300",      "fence-peer"};
    EXPECT_EQ(HandlerCall::from(words)->event, "fence-peer");
}

TEST(FenceHandlerCall, a_review_is_told_from_the_kernels_question) {
    ::setenv("DRBD_RESOURCE", "red", 1);
    ::setenv("DRBD_PEER", "rz2-a", 1);
    const std::array<const char*, 2> words{"drbd-handler", "fence-peer"};
    EXPECT_FALSE(HandlerCall::from(words)->review);
    ::setenv(review_variable, "1", 1);
    EXPECT_TRUE(HandlerCall::from(words)->review);
    ::unsetenv(review_variable);
}

} // namespace
} // namespace twinsite::mirror
