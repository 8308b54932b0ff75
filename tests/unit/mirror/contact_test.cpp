// What an unpromoted side may conclude from when it last saw its promoted peer: fence handler and
// agent, with the record that the link watcher leaves.
#include "agents/mirror/handler/handler.hpp"
#include "agents/mirror/mirror_agent.hpp"
#include "tests/support/scratch_directory.hpp"
#include "tests/unit/mirror/fake_cluster.hpp"
#include "tests/unit/mirror/fake_mirror.hpp"
#include "tests/unit/mirror/fake_score.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::mirror {
namespace {

using ::testing::HasSubstr;

quorum::Ring ring(const std::vector<std::uint32_t>& nodes) {
    quorum::Ring made{.expected = 4};
    for (const std::uint32_t node : nodes) {
        made.members.push_back({node, 1});
    }
    return made;
}

/// rz1-a (node 1) is unpromoted; its peer rz2-a (node 3) was promoted, and is dead now.
class UnpromotedSide : public ::testing::Test {
protected:
    UnpromotedSide() {
        clock.pause(Milliseconds(100'000));
        drbd.now = testing::FakeMirror::disconnected();
        cluster.peer_is_down = true;
    }

    /// The watcher's looks, one a second: with RINGS since the last contact.
    void watched(const std::vector<std::vector<std::uint32_t>>& rings, Role peer = Role::primary) {
        PeerRecord record{
            .contact =
                Contact{.seen = clock.now(), .at = now, .peer = peer, .disk = Disk::up_to_date}};
        record.members.take(ring({1, 2, 3, 4}), clock.now());
        for (const auto& nodes : rings) {
            for (int i = 0; i < 5; ++i) {
                clock.pause(Milliseconds(1000));
                record.members.take(ring(nodes), clock.now());
            }
        }
        static_cast<void>(scratch.write("run/red.peer", text_of(record)));
    }
    int may_be_promoted() {
        HandlerCall call{.event = "fence-peer",
                         .resource = "red",
                         .peer = "rz2-a",
                         .mirror = "mirror_red",
                         .own_node = "rz1-a"};
        return Handler(call, {drbd, cluster, clock, [this] { return now; }, folders}).run();
    }
    std::string refusal() { return caretaker.take_refusal(); }

    testing::ScratchDirectory scratch;
    Folders folders{scratch.path() / "state", scratch.path() / "run", scratch.path() / "devices"};
    testing::FakeClock clock;
    UnixTime now = 1'000'000;
    testing::FakeMirror drbd;
    testing::FakeCluster cluster{clock};
    testing::NoScore score;
    testing::NoWatcher watcher;
    LocalCaretaker caretaker{"red", folders, drbd, cluster, clock, [this] { return now; }};
};

TEST_F(UnpromotedSide, an_ordinary_failover_is_let_through_at_once) {
    watched({{1, 2, 4}});
    EXPECT_EQ(may_be_promoted(), 5);
}

TEST_F(UnpromotedSide, a_host_that_was_isolated_could_not_write_and_may_be_replaced) {
    watched({{1, 2, 4}, {1, 2, 4}});
    EXPECT_EQ(may_be_promoted(), 5) << "however long it lived: DRBD held its writes";
}

TEST_F(UnpromotedSide, after_a_cut_the_other_side_may_have_written_alone) {
    watched({{1, 2}, {1, 2, 4}});
    EXPECT_EQ(may_be_promoted(), 1);
    EXPECT_THAT(refusal(), HasSubstr("lost its majority"));
}

TEST_F(UnpromotedSide, the_cluster_is_told_before_it_tries) {
    const auto held = [&] {
        return caretaker.held_back(drbd.now, Deadline::after(clock, Milliseconds(5000)));
    };
    watched({{1, 2, 4}});
    EXPECT_EQ(held(), "");
    watched({{1, 2}, {1, 2, 4}});
    EXPECT_THAT(held(), HasSubstr("lost its majority"));
    cluster.attribute = std::to_string(now);
    EXPECT_EQ(held(), "") << "an operator accepts it";
}

TEST_F(UnpromotedSide, that_has_taken_over_is_promoted_again_after_its_own_restart) {
    const auto held = [&] {
        return caretaker.held_back(drbd.now, Deadline::after(clock, Milliseconds(5000)));
    };
    watched({{1, 2, 4}});
    clock.pause(Milliseconds(60'000)); // nobody records the membership while it is stopped
    EXPECT_THAT(held(), HasSubstr("membership since the last contact is unknown"));
    drbd.now.peers[0].volumes[0].disk = Disk::outdated;
    EXPECT_EQ(held(), "");
    EXPECT_EQ(may_be_promoted(), 5) << refusal();
}

TEST_F(UnpromotedSide, a_connected_peer_without_a_disk_vouches_for_nothing) {
    auto seen = testing::FakeMirror::connected();
    seen.peers[0].volumes[0].disk = Disk::diskless;
    const auto held = [&] {
        return caretaker.held_back(seen, Deadline::after(clock, Milliseconds(5000)));
    };
    EXPECT_THAT(held(), HasSubstr("may have written more")) << "not since this node started";
    watched({{1, 2, 3, 4}}, Role::secondary);
    EXPECT_EQ(held(), "") << "it has lost its disk while both were alike";
    watched({{1, 2}, {1, 2, 4}});
    EXPECT_THAT(held(), HasSubstr("lost its majority"));
    seen.peers[0].role = Role::primary;
    EXPECT_EQ(held(), "") << "it connects only with the copy it worked on";
}

TEST_F(UnpromotedSide, wall_clocks_prove_nothing) {
    watched({{1, 2}, {1, 2, 4}});
    now -= 7200;
    EXPECT_EQ(may_be_promoted(), 1);
    watched({{1, 2, 4}});
    now += 86'400;
    EXPECT_EQ(may_be_promoted(), 5);
}

TEST_F(UnpromotedSide, a_record_that_is_missing_damaged_or_old_is_unknown) {
    EXPECT_EQ(may_be_promoted(), 1);
    EXPECT_THAT(refusal(), HasSubstr("no contact with the peer"));
    watched({{1, 2, 4}});
    const auto file = scratch.path() / "run/red.peer";
    static_cast<void>(scratch.write("run/red.peer", "contact 5 5 Prim"));
    EXPECT_EQ(may_be_promoted(), 1);
    watched({{1, 2, 4}});
    clock.pause(Milliseconds(60'000)); // nobody has watched since
    EXPECT_EQ(may_be_promoted(), 1);
    EXPECT_THAT(refusal(), HasSubstr("is unknown"));
}

TEST_F(UnpromotedSide, a_peer_that_was_demoted_while_connected_wrote_nothing_more) {
    watched({{1, 2}}, Role::secondary);
    EXPECT_EQ(may_be_promoted(), 5);
    cluster.peer_is_down = false; // in standby
    EXPECT_EQ(may_be_promoted(), 4);
}

TEST_F(UnpromotedSide, the_operators_word_counts_once_and_for_an_hour) {
    cluster.accepted_loss = std::to_string(now - 3601);
    EXPECT_EQ(may_be_promoted(), 1);
    cluster.accepted_loss = std::to_string(now - 60);
    EXPECT_EQ(may_be_promoted(), 5);
    drbd.now = testing::FakeMirror::connected();
    MirrorAgent(
        {.resource = "red"},
        {drbd, score, caretaker, watcher, clock, [](int) { return std::vector<std::string>{}; }},
        Deadline::after(clock, Milliseconds(20000)))
        .monitor();
    ASSERT_FALSE(cluster.changes.empty());
    EXPECT_EQ(cluster.changes.back(),
              "attrd_updater --quiet --name=mirror-accept-loss-red --delete");
}

TEST_F(UnpromotedSide, an_old_ban_keeps_it_down_and_never_outdates_the_last_copy) {
    watched({{1, 2, 4}});
    cluster.ban = R"(<rsc_location id="x" node="rz1-a" score="-INFINITY"/>)";
    cluster.banned_node = "rz1-a";
    EXPECT_EQ(may_be_promoted(), 1);
    EXPECT_THAT(refusal(), HasSubstr("not been resynced"));
}

} // namespace
} // namespace twinsite::mirror
