// What fence_arbiter makes of its arbiter's answers.
#include "fencing/arbiter/steps.hpp"
#include "tests/unit/arbiter/service.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>

namespace twinsite::arbiter {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

/// Pacemaker's tools, as the fence agent calls them.
class Tools final : public process::CommandRunner {
public:
    std::vector<std::string> barred;
    std::string constraints; ///< the VMs held back
    std::string links = "nodeid: 2 reachable\n";
    int pongs = -1;       ///< from b1; increases with each query if positive
    bool unclean = false; ///< b1 is online, and has to be fenced
    std::string requester = "pacemaker-controld.7"; ///< of a2's pending fencing

    Result<process::Output> run(const process::Command& command, const Deadline&) override {
        const std::string line = fmt::format("{}", fmt::join(command.argv, " "));
        if (line == "corosync-cfgtool -n") {
            return said("Local node ID 1, transport knet\n" + links);
        }
        if (line == "corosync-cmapctl -m stats stats.knet.node3." && pongs >= 0) {
            return said(fmt::format("stats.knet.node3.link0.rx_pong_packets (u64) = {}\n",
                                    pongs > 0 ? ++pongs : 0));
        }
        if (line.ends_with("--fence-history=3")) {
            return said(fmt::format(R"(<pacemaker-result><fence_history>
                <fence_event target="a2" status="pending" client="{}"/>
                <fence_event target="b1" status="success" client="stonith_admin.5"/>
                </fence_history></pacemaker-result>)",
                                    requester));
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
    tools.barred.clear();
    EXPECT_TRUE(steps.prove("contained", "b2"));
    EXPECT_THAT(tools.barred, ElementsAre("--promotion=mirror_blue --node=a1"))
        << "b1 may be dead, and never be contained";
    const auto refused = steps.prove("contained", "a2");
    ASSERT_FALSE(refused);
    EXPECT_THAT(refused.error().message, HasSubstr("belongs to this site"));
    const auto dead = steps.prove("dead", "b1");
    ASSERT_FALSE(dead);
    EXPECT_THAT(dead.error().message, HasSubstr("is still active"));
    EXPECT_FALSE(steps.prove("allowed", "b1"));
    EXPECT_EQ(clock.now(), TimePoint()) << "the later levels do not wait for a contained host";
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
        EXPECT_EQ(shared.read().condemned.contains("b1"), row.unclean)
            << "it is told to self-fence";
        ASSERT_TRUE(shared.commit({{}, {{"condemned/b1"}}}, "a1"));
    }
}

/// After a merge, Pacemaker may give the other site's obsolete request to the target's neighbor.
TEST_F(Service, only_an_operator_fences_a_healthy_neighbor_just_after_a_merge) {
    a1.join("1.12", {1, 2});
    clock.pause(Milliseconds(120'000));
    a1.join("1.16", {1, 2, 3, 4});
    const auto is_allowed = [&](const char* requester) {
        Tools tools;
        tools.requester = requester;
        fencing::Steps steps([&](const auto& words) { return a1.arbiter.answer(words); }, tools,
                             clock, Deadline::after(clock, Milliseconds(8'000)));
        return steps.prove("allowed", "a2").has_value();
    };
    EXPECT_FALSE(is_allowed("pacemaker-controld.7"));
    EXPECT_FALSE(is_allowed("stonith_admin.fence_netpdu.7"));
    EXPECT_TRUE(is_allowed("stonith_admin.7"));
    clock.pause(Milliseconds(60'000));
    EXPECT_TRUE(is_allowed("pacemaker-controld.7"));
}

TEST_F(Service, a_host_is_fenced_without_the_witness_and_its_lun_taken_when_that_is_back) {
    trust();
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

TEST_F(Service, a_host_that_answers_pings_again_is_not_reported_as_fenced) {
    cut();
    Tools tools;
    fencing::Steps steps([&](const auto& words) { return a1.arbiter.answer(words); }, tools, clock,
                         Deadline::after(clock, Milliseconds(8'000)));
    tools.pongs = 0;
    EXPECT_TRUE(steps.prove("contained", "b1"));
    tools.pongs = 1;
    EXPECT_FALSE(steps.prove("contained", "b1"));
}

} // namespace
} // namespace twinsite::arbiter
