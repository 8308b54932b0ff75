// The rules of the policy "arbitrated", one row for each case that decides something.
#include <twinsite/arbiter/fencing.hpp>
#include <twinsite/arbiter/solo.hpp>
#include <twinsite/arbiter/vote.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::arbiter {
namespace {

using ::testing::HasSubstr;

const Hosts hosts{{{"a", {"a1", "a2"}}, {"b", {"b1", "b2"}}}};

/// HOST has been in a membership with MEMBERS for AGE.
Standing in(const std::string& host, Names members, int age_ms = 10'000) {
    return {.host = host,
            .ring = "9",
            .members = std::move(members),
            .ring_age = Milliseconds(age_ms),
            .quorate = true,
            .was_quorate = true};
}

/// At the witness each of GROUPS has its own membership, and everybody a lease.
WitnessState with(const std::vector<Names>& groups) {
    WitnessState seen;
    for (const Names& group : groups) {
        for (const std::string& host : group) {
            seen.present[host] = {"boot", *group.begin(), group, true};
            seen.boots[host] = "boot";
        }
    }
    return seen;
}

struct VoteCase {
    const char* name;
    Standing here;
    WitnessState seen;
    Vote vote;
    std::string claims{}; ///< "" for no claim
};

class Votes : public ::testing::TestWithParam<VoteCase> {};

TEST_P(Votes, are_as_the_policy_says) {
    const Judgement judgement = judge(hosts, GetParam().here, GetParam().seen);
    EXPECT_EQ(judgement.vote, GetParam().vote) << judgement.reason;
    EXPECT_EQ(judgement.claim ? judgement.claim->site : "", GetParam().claims) << judgement.reason;
}

WitnessState led(WitnessState seen, const std::string& site, Names lead) {
    seen.leads[site] = {std::move(lead), 5};
    return seen;
}

Standing fresh(Standing here) {
    here.quorate = here.was_quorate = false;
    return here;
}

const Names a{"a1", "a2"};
const Names b{"b1", "b2"};

INSTANTIATE_TEST_SUITE_P(
    Each, Votes,
    ::testing::Values(VoteCase{"whole", in("a1", {"a1", "a2", "b1", "b2"}),
                               with({{"a1", "a2", "b1", "b2"}}), Vote::yes},
                      VoteCase{"cut_along_the_sites", in("a1", a), with({a, b}), Vote::yes},
                      VoteCase{"the_other_side_too", in("b2", b), with({a, b}), Vote::yes},
                      VoteCase{"other_site_dead", in("a1", a), with({a}), Vote::yes},
                      VoteCase{"half_a_site_whose_other_half_may_go_first", in("a2", {"a2"}, 1'000),
                               with({{"a1"}, {"a2"}, b}), Vote::undecided},
                      VoteCase{"half_a_site_that_goes_first", in("a1", {"a1"}, 1'000),
                               with({{"a1"}, {"a2"}, b}), Vote::undecided, "a"},
                      VoteCase{"half_a_site_after_the_other_had_its_chance", in("a2", {"a2"}),
                               with({{"a1"}, {"a2"}, b}), Vote::undecided, "a"},
                      VoteCase{"with_most_hosts_at_once", in("a1", {"a1", "b1", "b2"}, 0),
                               with({{"a1", "a2", "b1", "b2"}}), Vote::undecided, "a"},
                      VoteCase{"it_took_the_lead", in("a2", {"a2"}),
                               led(with({{"a1"}, {"a2"}, b}), "a", {"a2"}), Vote::yes},
                      VoteCase{"it_lost_the_lead", in("a1", {"a1"}),
                               led(with({{"a1"}, {"a2"}, b}), "a", {"a2"}), Vote::no},
                      VoteCase{"hosts_back_together_share_the_lead_again", in("a1", a),
                               led(with({a, b}), "a", {"a2"}), Vote::undecided, "a"},
                      VoteCase{"three_hosts_may_live_without_the_witness", in("b2", {"b2"}),
                               led(with({{"b2"}}), "b", {"b2"}), Vote::no},
                      VoteCase{"a_start_alone_leaves_it_to_others", fresh(in("a1", {"a1"})),
                               with({{"a1"}, b}), Vote::undecided},
                      VoteCase{"a_start_with_its_whole_site", fresh(in("a1", a)), with({a}),
                               Vote::yes}),
    [](const auto& each) { return std::string(each.param.name); });

TEST(Containment, needs_a_site_that_has_decided_to_go_on_by_itself) {
    const Standing here = in("a1", a);
    EXPECT_EQ(is_contained(hosts, here, with({a, b}), "b1").proof, Proof::given);
    EXPECT_EQ(is_contained(hosts, here, with({a, b}), "a2").proof, Proof::refused) << "own site";
    EXPECT_EQ(is_contained(hosts, here, with({a}), "b1").proof, Proof::refused)
        << "no sign of life";
    EXPECT_EQ(is_contained(hosts, here, led(with({a, {"b1"}, {"b2"}}), "b", {"b1"}), "b2").proof,
              Proof::refused)
        << "its own site does without it";
    const WitnessState late = with({{"a1", "a2", "b1", "b2"}});
    EXPECT_EQ(is_contained(hosts, here, late, "b1").proof, Proof::not_yet)
        << "b still takes a1 for a member";
    EXPECT_EQ(
        is_contained(hosts, in("a1", {"a1", "a2", "b2"}), with({{"a1", "a2", "b2"}, {"b1"}}), "b1")
            .proof,
        Proof::refused)
        << "not a cut along the sites";
}

TEST(Containment, a_host_without_a_lease_lives_by_its_neighbours_word) {
    WitnessState seen = with({a, b});
    seen.present.erase("b2");
    EXPECT_EQ(is_contained(hosts, in("a1", a), seen, "b2").proof, Proof::given);
    EXPECT_EQ(is_dead_by_time(hosts, in("a1", a), seen, "b2",
                              {Milliseconds(999'000), Milliseconds(999'000)}, {})
                  .proof,
              Proof::refused);
}

TEST(Power, is_taken_from_whom_its_own_site_does_not_want_or_nobody_can_speak_for) {
    const Standing here = in("a1", a);
    EXPECT_EQ(may_fence(hosts, here, with({a}), "b1").proof, Proof::given);
    EXPECT_EQ(may_fence(hosts, here, with({a, b}), "b1").proof, Proof::not_yet);
    WitnessState half = with({a, b});
    half.present.erase("b1");
    half.present["b2"].members = {"b2"};
    EXPECT_EQ(may_fence(hosts, here, half, "b1").proof, Proof::not_yet) << "b2 deals with b1";
    const WitnessState excluded = led(with({{"a1"}, {"a2"}}), "a", {"a1"});
    EXPECT_EQ(may_fence(hosts, in("a1", {"a1"}), excluded, "a2").proof, Proof::given);
    EXPECT_EQ(may_fence(hosts, in("a2", {"a2"}), excluded, "a1").proof, Proof::not_yet);
}

TEST(DeathByTime, needs_both_clocks_and_no_majority_out_of_sight) {
    const Standing here = in("a1", a);
    WitnessState seen = with({a});
    seen.boots["b1"] = seen.armed["b1"] = "boot";
    const auto proof = [&](int gone, std::optional<int> silent) {
        return is_dead_by_time(hosts, here, seen, "b1",
                               {Milliseconds(gone),
                                silent ? std::optional(Milliseconds(*silent)) : std::nullopt},
                               {Milliseconds(30'000), Milliseconds(18'000)})
            .proof;
    };
    EXPECT_EQ(proof(30'000, 18'000), Proof::given);
    EXPECT_EQ(proof(29'999, 18'000), Proof::not_yet);
    EXPECT_EQ(proof(30'000, 17'999), Proof::not_yet);
    EXPECT_EQ(proof(90'000, std::nullopt), Proof::refused);
    EXPECT_EQ(is_dead_by_time(hosts, in("a1", {"a1"}), with({{"a1"}}), "b1",
                              {Milliseconds(90'000), Milliseconds(90'000)}, {})
                  .proof,
              Proof::refused)
        << "a2, b1 and b2 may be quorate without the witness";
    seen.boots["b1"] = "later boot";
    EXPECT_EQ(proof(90'000, 90'000), Proof::refused) << "that start has promised nothing";
}

class Luns : public ::testing::Test {
protected:
    const Standing here = in("a1", a);
    const Decision decision{"9", Vote::yes, {a, 0}};
    static constexpr Milliseconds notice{5'000};

    static Parted lun(std::string home, int lost_ms) {
        return {"red", std::move(home), "b1", Milliseconds(lost_ms)};
    }
    [[nodiscard]] Verdict promote(const WitnessState& seen, const Parted& parted) const {
        return may_promote(hosts, here, decision, seen, parted, notice);
    }
};

TEST_F(Luns, go_on_once_the_membership_is_decided) {
    EXPECT_EQ(may_go_on(here, decision, lun("a", 0), notice).proof, Proof::given);
    EXPECT_EQ(may_go_on(here, {"8", Vote::yes, {}}, lun("a", 0), notice).proof, Proof::not_yet);
    EXPECT_EQ(may_go_on(here, {"9", Vote::no, {}}, lun("a", 0), notice).proof, Proof::refused);
    const Standing whole = in("a1", {"a1", "a2", "b1", "b2"});
    EXPECT_EQ(may_go_on(whole, decision, lun("a", 4'999), notice).proof, Proof::not_yet)
        << "Corosync may be about to notice that this host is the one that is cut off";
    EXPECT_EQ(may_go_on(whole, decision, lun("a", 5'000), notice).proof, Proof::given)
        << "only DRBD's wire is cut";
}

TEST_F(Luns, are_promoted_where_every_acknowledged_write_is) {
    WitnessState seen = with({a, b});
    EXPECT_EQ(promote(seen, lun("b", 90'000)).proof, Proof::refused) << "b1 lives";
    seen = with({a});
    seen.boots["b1"] = seen.dead["b1"] = "boot";
    EXPECT_EQ(promote(seen, lun("b", 20'000)).proof, Proof::given);
    seen.boots["b1"] = "a later start";
    EXPECT_EQ(promote(seen, lun("b", 20'000)).proof, Proof::refused) << "it has started again";
    seen.boots["b1"] = "boot";
    seen.solos["red"] = {"b", 7};
    EXPECT_THAT(promote(seen, lun("b", 20'000)).reason, HasSubstr("b has unreplicated writes"));
    seen.solos["red"] = {"a", 7};
    EXPECT_EQ(promote(seen, lun("b", 20'000)).proof, Proof::given);
}

TEST_F(Luns, that_were_handed_over_are_promoted_at_once) {
    const Names everybody{"a1", "a2", "b1", "b2"};
    const Decision whole{"9", Vote::yes, {a, 0}};
    Parted drained = lun("b", 100);
    drained.peer_was_unpromoted = true;
    WitnessState seen = with({everybody});
    EXPECT_EQ(may_promote(hosts, in("a1", everybody), whole, seen, drained, notice).proof,
              Proof::given)
        << "b1 is drained";
    EXPECT_NE(promote(seen, drained).proof, Proof::given) << "nobody knows what b1 does now";
    seen.solos["red"] = {"b", 7};
    EXPECT_EQ(may_promote(hosts, in("a1", everybody), whole, seen, drained, notice).proof,
              Proof::refused)
        << "it has been promoted there since";
}

TEST_F(Luns, at_home_wait_for_a_copy_that_is_promoted_elsewhere) {
    const WitnessState seen = with({a, b});
    EXPECT_EQ(promote(seen, lun("a", 14'999)).proof, Proof::not_yet);
    EXPECT_EQ(promote(seen, lun("a", 15'000)).proof, Proof::given);
}

TEST(WitnessWords, that_nobody_understands_prove_nothing) {
    const WitnessState seen =
        read_entries({{"present/a1", R"({"members":["a1"],"quorate":"yes","boot":7})", 1},
                      {"present/a2", "{", 2},
                      {"present/b1", R"({"members":"b1"})", 3},
                      {"present/b2", "[]", 4},
                      {"lead/a", R"(["a1",7])", 5},
                      {"lead/b", R"("b1")", 6},
                      {"lead/", R"(["a1"])", 7},
                      {"solo", "a", 8},
                      {"from/tomorrow", "{}", 9},
                      {"dead/b1", std::string(10'000, 'x'), 10}});
    ASSERT_EQ(seen.present.size(), 1U);
    EXPECT_FALSE(seen.present.at("a1").quorate);
    EXPECT_EQ(seen.present.at("a1").boot, "");
    EXPECT_TRUE(seen.leads.empty());
    EXPECT_TRUE(seen.solos.empty());
    EXPECT_TRUE(seen.dead.empty());
    EXPECT_EQ(seen.lead(hosts, "a").hosts, a);
}

} // namespace
} // namespace twinsite::arbiter
