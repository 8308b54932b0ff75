// Votes since some node was last a member, and what Corosync's tool prints.
#include <twinsite/quorum/history.hpp>

#include <fmt/format.h>
#include <gtest/gtest.h>

namespace twinsite::quorum {
namespace {

TimePoint at(int seconds) {
    return TimePoint(std::chrono::seconds(seconds));
}

Ring ring(const std::vector<std::uint32_t>& nodes) {
    Ring made{.expected = 4};
    for (const std::uint32_t node : nodes) {
        made.members.push_back({node, 1});
    }
    return made;
}

/// One look a second: RING from FROM to TO.
void watch(History& history, const Ring& ring, int from, int to) {
    for (int second = from; second <= to; ++second) {
        history.take(ring, at(second));
    }
}

TEST(Memberships, a_node_that_dies_takes_its_vote_and_no_more) {
    History history;
    watch(history, ring({1, 2, 3, 4}), 0, 10);
    watch(history, ring({1, 2, 4}), 11, 15);
    const Share share = history.share(3, at(9), at(15));
    EXPECT_TRUE(share.known);
    EXPECT_TRUE(share.gone);
    EXPECT_EQ(share.kept, 3U);
    EXPECT_EQ(share.lost, 1U);
    EXPECT_EQ(share.settled, std::chrono::seconds(4));
}

TEST(Memberships, who_left_and_came_back_is_lost_and_who_joined_later_is_not_kept) {
    History history;
    watch(history, ring({1, 2, 3}), 0, 10);
    watch(history, ring({2}), 11, 12);
    watch(history, ring({2, 3, 4}), 13, 20);
    const Share share = history.share(1, at(10), at(20));
    EXPECT_EQ(share.kept, 1U) << "node 2 alone has been here all the while";
    EXPECT_EQ(share.lost, 1U) << "what is here now is not elsewhere";
    EXPECT_TRUE(share.known);
}

TEST(Memberships, one_that_was_lost_before_the_peer_does_not_count_as_lost_with_it) {
    History history;
    watch(history, ring({1, 2, 3, 4}), 0, 5);
    watch(history, ring({1, 3, 4}), 6, 10); // 2 is being maintained
    watch(history, ring({1}), 11, 15);
    EXPECT_EQ(history.share(3, at(10), at(15)).lost, 2U);
    EXPECT_EQ(history.share(3, at(4), at(15)).lost, 3U);
}

TEST(Memberships, who_has_been_together_all_the_while_agrees_on_who_is_gone) {
    History history;
    Ring whole = ring({1, 2, 3, 4});
    Ring half = ring({1, 2});
    whole.agreed = half.agreed = true;
    watch(history, whole, 0, 10);
    history.take(half, at(11));
    EXPECT_TRUE(history.share(3, at(10), at(11)).agreed);
    half.agreed = false; // nobody told: it was looked up
    history.take(half, at(12));
    EXPECT_FALSE(history.share(3, at(10), at(12)).agreed);
}

// Node 3 was with node 1 in between, while node 2 was slow to notice any of it.
TEST(Memberships, who_comes_from_another_one_has_not_stayed_though_nobody_saw_it_gone) {
    History history;
    watch(history, ring({1, 2, 3}), 0, 10);
    Ring after = ring({2, 3});
    after.agreed = true;
    after.joined = {3};
    history.take(after, at(11));
    after.joined.clear(); // told once
    watch(history, after, 12, 20);
    const Share share = history.share(1, at(10), at(20));
    EXPECT_EQ(share.kept, 1U);
    EXPECT_FALSE(share.agreed) << "node 1 may still count 3";
    EXPECT_EQ(share.settled, std::chrono::seconds(9));
    EXPECT_EQ(History::parse(history.text(4096)), history);
}

TEST(Memberships, a_gap_may_hide_anything) {
    History history;
    watch(history, ring({1, 2, 3, 4}), 0, 10);
    watch(history, ring({1, 2, 4}), 20, 25);
    const Share share = history.share(3, at(10), at(25));
    EXPECT_FALSE(share.known);
    EXPECT_EQ(share.kept, 0U);
    EXPECT_EQ(share.lost, 1U) << "three are here now: at most one is elsewhere";
    EXPECT_FALSE(history.share(3, at(10), at(40)).known) << "nobody looks any more";
}

TEST(Memberships, the_witness_counts_where_it_has_voted_all_the_while) {
    auto whole = ring({1, 2, 3, 4});
    whole.expected = 5;
    whole.witness = 1;
    whole.witness_here = true;
    auto half = ring({3, 4});
    half.expected = 5;
    half.witness = 1;
    half.witness_here = true;
    History history;
    watch(history, whole, 0, 10);
    watch(history, half, 11, 15);
    EXPECT_EQ(history.share(1, at(10), at(15)).kept, 3U);
    half.witness_here = false;
    watch(history, half, 16, 20);
    EXPECT_EQ(history.share(1, at(10), at(20)).kept, 2U);
    EXPECT_EQ(history.share(1, at(10), at(20)).lost, 3U);
    half.witness_here = true;
    watch(history, half, 21, 30);
    EXPECT_EQ(history.share(1, at(10), at(30)).kept, 2U) << "it voted for others in between";
}

TEST(Memberships, survive_being_written_down) {
    History history;
    watch(history, ring({1, 2, 3, 4}), 0, 10);
    watch(history, ring({1, 2}), 11, 15);
    const auto read = History::parse(history.text(4000));
    ASSERT_TRUE(read) << read.error().message;
    EXPECT_EQ(*read, history);
    EXPECT_EQ(read->text(4000), history.text(4000));
    for (const char* bad :
         {"", "memberships 2 0\n", "memberships 1 x\n", "memberships 1 5\n1 2 3\n",
          "memberships 1 5\n1 4 0 0 1 1 1=x\n", "memberships 1 5\n-1 4 0 0 1 1 1=1\n"}) {
        EXPECT_FALSE(History::parse(bad)) << bad;
    }
}

TEST(Memberships, the_oldest_are_left_out_when_there_is_no_room) {
    History history;
    for (int i = 0; i < 100; ++i) {
        history.take(ring({1, static_cast<std::uint32_t>(i + 2)}), at(i));
    }
    EXPECT_LE(history.text(300).size(), 300U);
    const auto read = History::parse(history.text(300));
    ASSERT_TRUE(read);
    EXPECT_FALSE(read->share(3, at(1), at(99)).known) << "that is too long ago";
}

constexpr const char* told = R"(Quorum information
------------------
Date:             Sun Nov 29 10:00:00 2026
Quorum provider:  corosync_votequorum
Nodes:            2
Node ID:          1
Ring ID:          1.1c
Quorate:          Yes

Votequorum information
----------------------
Expected votes:   5
Highest expected: 5
Total votes:      3
Quorum:           3
Flags:            Quorate WaitForAll Qdevice

Membership information
----------------------
    Nodeid      Votes    Qdevice Name
         1          1    A,V,NMW rz1-a (local)
         2          1    A,V,NMW rz1-b
         0          1            Qdevice
)";

TEST(Quorumtool, tells_who_is_here_with_how_many_votes) {
    const Ring ring = parse_quorumtool(told).value();
    EXPECT_EQ(ring.members, (std::vector<Voter>{{1, 1}, {2, 1}}));
    EXPECT_EQ(ring.expected, 5U);
    EXPECT_EQ(ring.witness, 1U);
    EXPECT_TRUE(ring.witness_here);
    EXPECT_TRUE(ring.majority_rules);
}

TEST(Quorumtool, other_ways_to_quorum_are_named_in_the_flags) {
    for (const char* flag : {"2Node", "AutoTieBreaker", "LastManStanding", "AllowDownscale"}) {
        std::string text(told);
        text.replace(text.find("WaitForAll"), 10, flag);
        EXPECT_FALSE(parse_quorumtool(text).value().majority_rules) << flag;
    }
    EXPECT_FALSE(parse_quorumtool("Cannot initialize CMAP service"));
    EXPECT_FALSE(parse_quorumtool(""));
}

} // namespace
} // namespace twinsite::quorum
