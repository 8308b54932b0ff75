// What the cluster waits for, and what an operator may confirm so that it goes on.
#include "tests/support/topologies.hpp"

#include <twinsite/site/check.hpp>
#include <twinsite/site/go_live.hpp>
#include <twinsite/site/ids.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

namespace twinsite::site {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

using Names = std::vector<std::string>;

/// The example, or the same under majority, of which only some live.
class Waiting : public ::testing::Test {
protected:
    Topology topology = testing::example_topology();
    ClusterState state;
    std::optional<Quorum> quorum = Quorum{};
    Xml cib{"cib", {}, {}};

    void majority() {
        topology = testing::topology_from(testing::with_majority(testing::example_text()));
    }

    /// LIVING are members; WITNESS: it gives them its vote.
    void left(const std::set<std::string>& living, bool witness = false) {
        state.nodes.clear();
        for (const Node& node : topology.nodes) {
            const bool lives = living.contains(node.name);
            state.nodes.push_back(
                {.name = node.name,
                 .online = lives,
                 .unclean = !lives,
                 .attributes = {{"master-mirror_red", "10000"}, {"master-mirror_blue", "10000"}}});
        }
        for (const char* mirror : {"mirror_red", "mirror_blue"}) {
            state.resources[mirror] = {.id = mirror, .running = {}, .pending = ""};
        }
        const auto all =
            static_cast<unsigned>(topology.nodes.size()) + (topology.witness.empty() ? 0U : 1U);
        quorum->expected_votes = all;
        quorum->needed_votes = all / 2 + 1;
        quorum->total_votes = static_cast<unsigned>(living.size()) + (witness ? 1U : 0U);
        quorum->witness = witness;
        quorum->quorate = quorum->total_votes >= quorum->needed_votes;
        state.quorate = quorum->quorate;
    }

    [[nodiscard]] std::string says() const {
        std::string all;
        for (const Finding& finding : check_waiting(topology, state, quorum)) {
            EXPECT_EQ(finding.code, "cluster-waits");
            all += finding.problem + ". " + finding.remedy + "\n";
        }
        return all;
    }

    [[nodiscard]] Result<GoLive> confirm(const Names& without, const std::string& site = "") const {
        return plan_go_live(topology, cib, state, quorum,
                            {.site = site, .without = without, .luns = {}});
    }
    [[nodiscard]] std::string refusal(const Names& without, const std::string& site = "") const {
        const auto plan = confirm(without, site);
        return plan ? "it is not refused" : plan.error().message;
    }
};

TEST_F(Waiting, for_nothing_while_all_are_there) {
    left({"rz1-a", "rz1-b", "rz2-a", "rz2-b"});
    state.resources["mirror_red"].running = {{"rz1-a", true}, {"rz2-a", false}};
    state.resources["mirror_blue"].running = {{"rz1-a", false}, {"rz2-a", true}};
    EXPECT_EQ(says(), "");
}

TEST_F(Waiting, for_votes_names_who_is_missing_where_to_look_and_what_to_type) {
    left({"rz1-a", "rz2-a"}); // one host of each site died
    EXPECT_THAT(says(), HasSubstr("2 of 4 votes are present, 3 are needed. Missing: rz1-b, rz2-b"));
    EXPECT_THAT(says(), HasSubstr("rz1-b (outlet 3 of pdu-rz1), rz2-b (outlet 3 of pdu-rz2)"));
    EXPECT_THAT(says(), HasSubstr("\"twinsite go-live --without rz1-b,rz2-b\""));
    quorum.reset();
    EXPECT_THAT(says(), HasSubstr("no quorum. Missing: rz1-b, rz2-b"));
}

TEST_F(Waiting, for_all_nodes_where_an_old_configuration_wants_them) {
    left({"rz1-a", "rz1-b", "rz2-a"});
    quorum->quorate = false;
    quorum->options.wait_for_all = true;
    EXPECT_THAT(says(), HasSubstr("3 of 4 votes and waits for all (wait_for_all). Missing: rz2-b"));
    const auto plan = confirm({"rz2-b"});
    ASSERT_TRUE(plan) << plan.error().message;
    EXPECT_EQ(plan->expected_votes, 3U);
    EXPECT_TRUE(plan->lacks_quorum);
}

TEST_F(Waiting, for_the_proof_that_a_lost_node_is_off) {
    left({"rz1-a", "rz1-b", "rz2-a"});
    state.resources["mirror_red"].running = {{"rz1-a", true}};
    state.resources["mirror_blue"].running = {{"rz2-a", true}};
    EXPECT_THAT(says(),
                HasSubstr("the resources of rz2-b cannot be recovered until rz2-b is fenced"));
}

TEST_F(Waiting, for_the_copy_that_may_be_newer) {
    left({"rz1-a", "rz1-b", "rz2-b"});
    state.nodes[2].unclean = false; // rz2-a is fenced
    state.resources["mirror_blue"].running = {{"rz1-a", true}};
    EXPECT_THAT(says(), HasSubstr("red waits for rz2-a: the copy there may be newer than the one "
                                  "on rz1-a"));
    EXPECT_THAT(says(), Not(HasSubstr("blue waits")));
}

struct Confirmed {
    const char* what;
    bool majority;
    std::set<std::string> living;
    bool witness;
    Names without;
    unsigned votes;
    unsigned expected; ///< 0: refused
};

TEST_F(Waiting, whoever_may_live_besides_must_not_outvote_those_who_go_on) {
    const std::vector<Confirmed> cases{
        {"one host of each site", false, {"rz1-a", "rz2-a"}, false, {"rz1-b", "rz2-b"}, 2, 2},
        {"one of them is enough", false, {"rz1-a", "rz2-a"}, false, {"rz1-b"}, 2, 3},
        {"a site", false, {"rz1-a", "rz1-b"}, false, {"rz2"}, 2, 2},
        {"half of the dead site", false, {"rz1-a", "rz1-b"}, false, {"rz2-a"}, 2, 3},
        {"the last of all", false, {"rz1-a"}, false, {"rz1-b", "rz2"}, 1, 1},
        {"others may be two", false, {"rz1-a"}, false, {"rz1-b"}, 0, 0},
        {"others may be as many", false, {"rz1-a"}, false, {"rz2"}, 0, 0},
        {"majority: a site and the witness",
         true,
         {"rz1-a", "rz1-b"},
         false,
         {"rz2", "witness"},
         2,
         2},
        {"majority: the witness may live", true, {"rz1-a", "rz1-b"}, false, {"rz2"}, 2, 3},
        {"majority: a cut and a dead witness", true, {"rz1-a", "rz1-b"}, false, {"witness"}, 0, 0},
        {"majority: one host with the witness", true, {"rz1-a"}, true, {"rz2"}, 2, 3},
    };
    for (const Confirmed& each : cases) {
        topology = testing::example_topology();
        if (each.majority) {
            majority();
        }
        left(each.living, each.witness);
        const auto plan = confirm(each.without);
        ASSERT_EQ(plan.has_value(), each.expected > 0)
            << each.what << (plan ? "" : ": " + plan.error().message);
        if (!plan) {
            EXPECT_THAT(plan.error().message, HasSubstr("may still be alive")) << each.what;
            continue;
        }
        EXPECT_EQ(plan->votes, each.votes) << each.what;
        EXPECT_EQ(plan->expected_votes, each.expected) << each.what;
        // What Corosync makes of it (calculate_quorum in exec/votequorum.c).
        EXPECT_GE(plan->votes, (plan->expected_votes + 2) / 2) << each.what;
    }
}

TEST_F(Waiting, what_lives_is_not_confirmed_as_dead) {
    left({"rz1-a", "rz2-a"});
    EXPECT_THAT(refusal({"rz2-a"}), HasSubstr("rz2-a is a member of this cluster: it is not dead"));
    EXPECT_THAT(
        refusal({}, "rz1"),
        HasSubstr("rz2-a of the other site is a member of this cluster: it is not dead. To "
                  "continue without rz1-b, rz2-b, run \"twinsite go-live --without rz1-b,rz2-b\""));
    EXPECT_THAT(refusal({}, "rz2-b"), HasSubstr("\"twinsite go-live --without rz2-b\""));
    EXPECT_THAT(refusal({"rz2-c"}), HasSubstr("did you mean \"rz2-"));
    EXPECT_THAT(refusal({"witness"}), HasSubstr("there is no node, site or witness \"witness\""));
    majority();
    left({"rz1-a"}, true);
    EXPECT_THAT(refusal({"rz1-b", "witness"}),
                HasSubstr("the witness is voting for this partition"));
}

TEST_F(Waiting, a_copy_that_a_ban_of_ours_keeps_back_is_promoted_all_the_same) {
    left({"rz2-a", "rz2-b"});
    Xml& constraints = cib.ensure("configuration").ensure("constraints");
    const auto ban = [&](const std::string& id, const std::string& lun, const std::string& node) {
        constraints.add({"rsc_location",
                         {{"id", id},
                          {"rsc", mirror_clone_id(lun)},
                          {"node", node},
                          {"role", "Promoted"},
                          {"score", "-INFINITY"}},
                         {}});
    };
    ban("twinsite-mirror-fence-red", "red", "rz2-a");
    ban("twinsite-mirror-fence-blue", "blue", "rz1-a"); // the dead one stays banned
    ban("drbd-fence-by-handler-red", "red", "rz2-a");   // not ours
    const auto plan = confirm({"rz1"});
    ASSERT_TRUE(plan) << plan.error().message;
    ASSERT_EQ(plan->takes_over.size(), 2U);
    EXPECT_EQ(plan->takes_over[0].lun, "red");
    EXPECT_THAT(plan->takes_over[0].bans, ElementsAre("twinsite-mirror-fence-red"));
    EXPECT_THAT(plan->takes_over[0].text, HasSubstr("what rz1-a wrote"));
    EXPECT_THAT(plan->takes_over[0].text, HasSubstr("delete drbd-fence-by-handler-red"));
    EXPECT_THAT(plan->takes_over[1].bans, IsEmpty());
}

TEST_F(Waiting, missing_writes_are_accepted_for_each_lun_by_itself) {
    left({"rz2-a", "rz2-b"});
    GoLiveWish wish{.site = "rz2", .without = {}, .luns = {"blue"}};
    const auto plan = plan_go_live(topology, cib, state, quorum, wish);
    ASSERT_TRUE(plan) << plan.error().message;
    ASSERT_EQ(plan->takes_over.size(), 1U);
    EXPECT_EQ(plan->takes_over[0].lun, "blue");
    EXPECT_THAT(plan->left_out, ElementsAre("red"));
    wish.luns = {"green"};
    EXPECT_FALSE(plan_go_live(topology, cib, state, quorum, wish));
}

} // namespace
} // namespace twinsite::site
