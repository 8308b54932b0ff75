// The rule of isolation as a table: may this side write without its peer, may this copy be
// promoted.
#include "tests/unit/mirror/fake_mirror.hpp"

#include <twinsite/mirror/fence.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::mirror {
namespace {

using ::testing::HasSubstr;

/// Four nodes with a vote each; the peer left five seconds ago, alone.
quorum::Share votes(unsigned kept = 3, unsigned lost = 1) {
    return {.kept = kept,
            .lost = lost,
            .expected_least = 4,
            .expected_most = 4,
            .gone = true,
            .known = true,
            .agreed = true,
            .settled = Milliseconds(5000)};
}

FenceQuestion question(Role role, PeerNode node) {
    FenceQuestion asked{
        .own_node = "rz1-a",
        .local = testing::FakeMirror::disconnected(role),
        .cluster = {.node = node, .replica = PeerReplica::unpromoted, .quorum = true},
        .contact = Contact{.peer = role == Role::primary ? Role::secondary : Role::primary,
                           .disk = Disk::up_to_date},
        .votes = votes()};
    asked.votes.gone = node != PeerNode::online;
    return asked;
}

FenceAnswer answer(const FenceQuestion& asked) {
    return decide_fence(asked).answer;
}

// ---- a promoted side whose peer is lost ----

FenceQuestion lost(quorum::Share share) {
    auto asked = question(Role::primary, PeerNode::unclean);
    asked.votes = share;
    asked.stale_for = Milliseconds(4'840);
    return asked;
}

TEST(WriteAlone, as_soon_as_those_that_are_lost_cannot_have_the_quorum) {
    EXPECT_EQ(answer(lost(votes(3, 1))), FenceAnswer::peer_unreachable) << "one host died";
    EXPECT_EQ(answer(lost(votes(2, 2))), FenceAnswer::peer_unreachable) << "the sites are cut";
    const auto isolated = decide_fence(lost(votes(1, 3)));
    EXPECT_EQ(isolated.answer, FenceAnswer::failed) << "this host alone lost its networks";
    EXPECT_TRUE(isolated.ask_again);
    EXPECT_THAT(isolated.reason, HasSubstr("may have quorum"));
}

TEST(WriteAlone, not_before_the_membership_has_settled) {
    auto share = votes(2, 2);
    share.agreed = false;
    share.settled = Milliseconds(4'839);
    const auto verdict = decide_fence(lost(share));
    EXPECT_EQ(verdict.answer, FenceAnswer::failed);
    EXPECT_TRUE(verdict.ask_again);
    share.settled = Milliseconds(4'840);
    EXPECT_EQ(answer(lost(share)), FenceAnswer::peer_unreachable);
    share.settled = Milliseconds(0);
    share.agreed = true;
    EXPECT_EQ(answer(lost(share)), FenceAnswer::peer_unreachable)
        << "its members have been together all the while";
}

TEST(WriteAlone, a_witness_that_decides_it_is_waited_for) {
    quorum::Share share{.kept = 3,
                        .lost = 2,
                        .witness = 1,
                        .expected_least = 5,
                        .expected_most = 5,
                        .gone = true,
                        .known = true,
                        .settled = Milliseconds(14'839)};
    auto asked = lost(share);
    asked.witness_timeout = Milliseconds(10'000);
    EXPECT_EQ(answer(asked), FenceAnswer::failed);
    asked.votes.settled = Milliseconds(14'840);
    EXPECT_EQ(answer(asked), FenceAnswer::peer_unreachable);
    asked.votes.lost = 1; // a host: the witness makes no difference
    asked.votes.settled = Milliseconds(4'840);
    EXPECT_EQ(answer(asked), FenceAnswer::peer_unreachable);
    asked.votes = {.kept = 2,
                   .lost = 3,
                   .expected_least = 5,
                   .expected_most = 5,
                   .gone = true,
                   .known = true,
                   .settled = Milliseconds(600'000)};
    EXPECT_EQ(answer(asked), FenceAnswer::failed) << "it votes for the others";
}

TEST(WriteAlone, what_makes_half_of_the_votes_quorate_leaves_only_the_peers_end) {
    auto share = votes(2, 2);
    share.majority_rules = false;
    EXPECT_EQ(answer(lost(share)), FenceAnswer::failed);
}

TEST(WriteAlone, not_while_corosync_still_has_the_peer) {
    auto share = votes(4, 0);
    share.gone = false;
    EXPECT_EQ(answer(lost(share)), FenceAnswer::failed);
}

TEST(WriteAlone, corosync_knows_of_a_loss_before_pacemaker_tells) {
    for (const PeerNode stale : {PeerNode::online, PeerNode::unknown}) {
        auto asked = lost(votes(2, 2));
        asked.cluster.node = stale;
        EXPECT_EQ(answer(asked), FenceAnswer::peer_unreachable);
        asked.local.role = Role::secondary;
        EXPECT_EQ(answer(asked), FenceAnswer::failed);
    }
}

TEST(WriteAlone, of_two_promoted_sides_only_the_one_with_the_majority) {
    auto asked = lost(votes(2, 2));
    asked.two_primaries = true;
    EXPECT_EQ(answer(asked), FenceAnswer::failed);
    asked.votes = votes(3, 1);
    EXPECT_EQ(answer(asked), FenceAnswer::peer_unreachable);
    asked.votes.known = false;
    asked.votes.kept = 0;
    EXPECT_EQ(answer(asked), FenceAnswer::failed);
}

TEST(WriteAlone, never_with_data_that_are_not_up_to_date) {
    for (const Disk disk : {Disk::consistent, Disk::outdated, Disk::inconsistent, Disk::diskless}) {
        auto asked = lost(votes());
        asked.local.volumes[0].disk = disk;
        EXPECT_EQ(answer(asked), FenceAnswer::failed);
    }
}

TEST(WriteAlone, once_the_cluster_knows_that_the_peer_is_dead) {
    auto asked = question(Role::primary, PeerNode::down);
    asked.votes = {};
    asked.contact.reset();
    EXPECT_EQ(answer(asked), FenceAnswer::peer_unreachable);
}

TEST(WriteAlone, beside_a_living_peer_once_that_is_banned) {
    const auto verdict = decide_fence(question(Role::primary, PeerNode::online));
    EXPECT_EQ(verdict.answer, FenceAnswer::peer_fenced);
    EXPECT_TRUE(verdict.ban_peer);
    auto asked = question(Role::primary, PeerNode::online);
    asked.cluster.quorum = false;
    EXPECT_EQ(answer(asked), FenceAnswer::failed);
    EXPECT_TRUE(decide_fence(asked).ask_again);
    asked.cluster.banned_node = "rz1-a";
    EXPECT_EQ(answer(asked), FenceAnswer::peer_is_primary) << "it was faster";
}

// ---- an unpromoted copy whose peer is dead ----

FenceQuestion dead(quorum::Share share = votes()) {
    auto asked = question(Role::secondary, PeerNode::down);
    asked.votes = share;
    return asked;
}

TEST(Promotion, goes_on_where_the_majority_was_kept_since_the_last_contact) {
    EXPECT_EQ(answer(dead()), FenceAnswer::peer_unreachable);
}

TEST(Promotion, is_refused_where_the_peer_may_have_written_alone) {
    for (const auto& [share, why] :
         {std::pair{votes(2, 2), "lost its majority"}, std::pair{quorum::Share{}, "is unknown"}}) {
        auto asked = dead(share);
        const auto verdict = decide_fence(asked);
        EXPECT_EQ(verdict.answer, FenceAnswer::failed);
        EXPECT_FALSE(verdict.ask_again);
        EXPECT_THAT(verdict.reason, HasSubstr(why));
        EXPECT_THAT(verdict.reason, HasSubstr("twinsite go-live"));
        asked.loss_accepted = true;
        EXPECT_EQ(answer(asked), FenceAnswer::peer_unreachable);
    }
}

TEST(Promotion, asks_nothing_of_the_votes_where_the_peer_could_not_write_alone) {
    auto asked = dead(quorum::Share{});
    asked.contact->peer = Role::secondary;
    EXPECT_EQ(answer(asked), FenceAnswer::peer_unreachable);
    for (const Disk disk : {Disk::diskless, Disk::failed, Disk::inconsistent}) {
        asked = dead(quorum::Share{});
        asked.contact->disk = disk;
        EXPECT_EQ(answer(asked), FenceAnswer::peer_unreachable) << to_string(disk);
    }
    asked = dead(quorum::Share{.majority_rules = false});
    EXPECT_EQ(answer(asked), FenceAnswer::peer_unreachable)
        << "two_node: it had to wait for our end";
}

TEST(Promotion, takes_what_nobody_noted_for_unknown) {
    auto asked = dead();
    asked.contact.reset();
    EXPECT_EQ(answer(asked), FenceAnswer::failed);
    asked = dead();
    asked.contact->peer = Role::unknown;
    asked.votes = {};
    EXPECT_EQ(answer(asked), FenceAnswer::failed);
}

TEST(Promotion, is_refused_to_a_copy_whose_peer_was_seen_ahead_or_that_is_banned) {
    auto asked = dead();
    asked.peer_is_ahead = true;
    EXPECT_EQ(answer(asked), FenceAnswer::failed);
    asked = dead();
    asked.cluster.banned_node = "rz1-a";
    EXPECT_EQ(answer(asked), FenceAnswer::failed) << "6 would outdate what may be the last copy";
    asked.loss_accepted = true;
    EXPECT_EQ(answer(asked), FenceAnswer::peer_unreachable);
    asked.cluster.banned_node = "rz2-a";
    asked.loss_accepted = false;
    EXPECT_EQ(answer(asked), FenceAnswer::peer_unreachable);
}

TEST(Promotion, waits_for_the_end_of_a_lost_peer) {
    auto asked = dead();
    asked.cluster.node = PeerNode::unclean;
    EXPECT_EQ(answer(asked), FenceAnswer::failed);
    EXPECT_TRUE(decide_fence(asked).ask_again);
}

TEST(Promotion, of_data_that_are_merely_consistent_is_never_proven) {
    for (const Disk disk : {Disk::consistent, Disk::outdated}) {
        auto asked = dead();
        asked.local.volumes[0].disk = disk;
        EXPECT_EQ(answer(asked), FenceAnswer::peer_unreachable);
        EXPECT_FALSE(proves(asked.local, answer(asked)));
    }
}

TEST(Promotion, beside_a_living_peer_obeys_the_same_rule) {
    auto asked = question(Role::secondary, PeerNode::online);
    EXPECT_EQ(answer(asked), FenceAnswer::peer_fenced);
    asked.votes.kept = 2;
    EXPECT_EQ(answer(asked), FenceAnswer::failed);
    asked = question(Role::secondary, PeerNode::online);
    asked.cluster.replica = PeerReplica::promoted;
    EXPECT_EQ(answer(asked), FenceAnswer::peer_is_primary);
}

TEST(FencePeer, a_peer_that_is_connected_again_is_left_alone) {
    for (const PeerNode node : {PeerNode::online, PeerNode::down, PeerNode::unclean}) {
        auto asked = question(Role::primary, node);
        asked.local = testing::FakeMirror::connected(Role::primary);
        const auto verdict = decide_fence(asked);
        EXPECT_EQ(verdict.answer, FenceAnswer::failed);
        EXPECT_FALSE(verdict.ask_again);
        EXPECT_FALSE(verdict.ban_peer);
    }
}

TEST(FencePeer, a_cluster_that_does_not_answer_proves_nothing) {
    for (const Role role : {Role::primary, Role::secondary}) {
        auto asked = question(role, PeerNode::unknown);
        asked.votes = {};
        const auto verdict = decide_fence(asked);
        EXPECT_EQ(verdict.answer, FenceAnswer::failed);
        EXPECT_TRUE(verdict.ask_again);
    }
}

} // namespace
} // namespace twinsite::mirror
