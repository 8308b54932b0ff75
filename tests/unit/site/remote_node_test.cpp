// Remote nodes are hosts like others, and have no vote.
#include "tests/support/topologies.hpp"

#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/addition.hpp>
#include <twinsite/site/change.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/go_live.hpp>
#include <twinsite/site/render.hpp>
#include <twinsite/site/what_if.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

namespace twinsite::site {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

class RemoteNode : public ::testing::Test {
protected:
    /// What reading and checking the file says against it.
    [[nodiscard]] std::string errors() const {
        const auto loaded = config::parse_topology(config::to_text(topology)).value();
        std::string text;
        for (const Finding& finding : loaded.topology ? check(*loaded.topology) : loaded.findings) {
            text += finding.severity == Severity::error ? finding.problem + "\n" : "";
        }
        return text;
    }
    Node& remote() { return topology.nodes.at(4); }

    Topology topology = testing::lab_topology("remote.json");
};

TEST_F(RemoteNode, is_not_in_corosyncs_file_and_does_not_make_sites_unequal) {
    EXPECT_THAT(render_corosync(topology), Not(HasSubstr("rz1-c")));
    topology.nodes.push_back(
        new_nodes(topology, {"rz1-d", "like=rz1-a", "remote=true", "addr=10.77.1.14",
                             "addr=10.77.2.14", "outlet=pdu-rz1:5", "outlet=pdu-rz1:6"})
            .value()
            .front());
    EXPECT_EQ(errors(), "");
}

TEST_F(RemoteNode, is_refused_where_it_could_not_be_safe) {
    const std::vector<std::pair<std::function<void()>, std::string>> table{
        {[&] { remote().storage = true; }, "could not detect a loss of votes"},
        {[&] { topology.luns[0].mirror.tiebreaker = "rz1-c"; }, "could not detect a loss of votes"},
        {[&] { remote().watchdog = "/dev/watchdog"; }, "sbd may never fire"},
        {[&] { remote().id = 9; }, "it has no Corosync node id"},
        {[&] { remote().name = "1c"; }, "cannot begin with a digit"},
        {[&] { topology.nodes[0].site = topology.nodes[1].site = "rz2"; }, "no member of its site"},
        {[&] { topology.policy.isolation = Isolation::arbitrated; }, "has no arbiter"},
        {[&] { remote().power.clear(); }, "cannot be fenced"},
        {[&] { topology.vms[0].host = remote().name = "vm_rot"; }, "is used by"}};
    const Topology good = topology;
    for (const auto& [spoil, words] : table) {
        topology = good;
        spoil();
        EXPECT_THAT(errors(), HasSubstr(words));
    }
}

TEST_F(RemoteNode, costs_no_vote_and_gives_none) {
    const Outcome outcome = what_if(topology, {.nodes = {"rz1-c", "rz2-c", "rz2-a"}});
    EXPECT_FALSE(outcome.needs_go_live);
    EXPECT_EQ(outcome.vms[0].fate, VmFate::restarts);
    EXPECT_EQ(outcome.vms[0].to, "rz1-b");
    EXPECT_FALSE(has_quorum(topology, {.nodes = {"rz1-b", "rz2-b"}}, "rz1-c"));
}

TEST_F(RemoteNode, remote_node_needs_power) {
    topology.policy.isolation = Isolation::majority;
    topology.witness = "192.0.2.9";
    for (Node& node : topology.nodes) {
        node.watchdog = node.remote ? "" : "/dev/watchdog";
    }
    EXPECT_EQ(errors(), "");
    EXPECT_EQ(std::ranges::count(check(topology), "remote-node-needs-power", &Finding::code), 2);
    EXPECT_THAT(to_text(render_cib(topology)), HasSubstr("\"rz1-a,rz1-b,rz2-a,rz2-b\""));
    Xml cib = render_cib(topology);
    const auto is_warned = [&] {
        return std::ranges::count(check_configuration(topology, cib), "watchdog", &Finding::where);
    };
    EXPECT_EQ(is_warned(), 0);
    cib.ensure("configuration")
        .ensure("resources")
        .child_with_id("watchdog")
        ->ensure("meta_attributes")
        .add({"nvpair", {{"name", "target-role"}, {"value", "Stopped"}}, {}});
    EXPECT_EQ(is_warned(), 1);
    // blau runs on rz2-c, cyan on rz2-b.
    const Outcome cut = what_if(topology, {.link = true});
    EXPECT_EQ(cut.vms[2].fate, VmFate::waits);
    EXPECT_EQ(cut.vms[3].fate, VmFate::restarts);
    const Outcome dead = what_if(topology, {.sites = {"rz2"}});
    EXPECT_EQ(dead.vms[2].reason, "rz2-c is not confirmed as fenced");
    EXPECT_TRUE(dead.needs_go_live);
}

TEST_F(RemoteNode, is_confirmed_dead_with_its_site_and_is_not_counted) {
    ClusterState state;
    for (const Node& node : topology.nodes) {
        state.nodes.push_back({.name = node.name,
                               .online = node.site == "rz1",
                               .unclean = node.site != "rz1",
                               .attributes = {}});
    }
    GoLiveWish wish;
    wish.site = "rz1";
    const auto plan = plan_go_live(topology, Xml{}, state, {}, wish);
    ASSERT_TRUE(plan) << plan.error().message;
    EXPECT_THAT(plan->dead, ElementsAre("rz2-a", "rz2-b", "rz2-c"));
    EXPECT_EQ(plan->expected_votes, 2U);
}

TEST_F(RemoteNode, keeps_the_connection_that_pcs_has_made) {
    Xml live = render_cib(topology);
    live.ensure("configuration").ensure("tags").children.clear();
    Xml& resources = live.ensure("configuration").ensure("resources");
    std::erase_if(resources.children, [](const Xml& each) { return each.get("id") != "rz1-c"; });
    EXPECT_TRUE(merge_cib(live, render_cib(topology)));
    resources.children.front().set("type", "Dummy");
    EXPECT_FALSE(merge_cib(live, render_cib(topology)));
}

TEST_F(RemoteNode, is_disconnected_while_it_is_drained) {
    const Xml live = render_cib(topology);
    ClusterState empty;
    empty.resources["rz1-c"].running = {{"rz1-b"}};
    ClusterState busy = empty;
    busy.resources["vm_rot"].running = {{"rz1-c"}};
    for (const Xml& first : {with_standby(live, {"rz1-c"}, true).value().cib,
                             with_mirrors_only(live, topology, {"rz1-c"}).value().cib}) {
        EXPECT_EQ(with_disconnected(first, busy, {"rz1-c"}), first) << "its VMs would restart";
        const Xml drained = with_disconnected(first, empty, {"rz1-c", "rz1-b"});
        EXPECT_THAT(to_text(merge_cib(drained, live).value()), HasSubstr("rz1-c-connection"));
        EXPECT_EQ(with_standby(drained, {"rz1-c"}, false).value().cib, live);
        Topology without = topology;
        without.vms.clear();
        without.nodes.erase(without.nodes.begin() + 4);
        EXPECT_THAT(to_text(merge_cib(drained, render_cib(without)).value()),
                    Not(HasSubstr("rz1-c-connection")));
    }
}

TEST_F(RemoteNode, is_not_drained_while_it_is_connected) {
    ClusterState state;
    state.resources["rz1-c"].running = {{"rz1-b"}};
    state.resources["vm_rot"].running = {{"rz1-c"}};
    const auto why = [&] { return still_connected(topology, state, {"rz1-b", "rz1-c"}); };
    EXPECT_EQ(why(), "rz1-c still runs vm_rot");
    state.resources["vm_rot"].running.clear();
    EXPECT_EQ(why(), "Pacemaker does not stop the resource rz1-c");
    state.resources["rz1-c"].running.clear();
    EXPECT_EQ(why(), "");
}

TEST_F(RemoteNode, is_not_made_of_a_member_by_an_apply) {
    const Xml live = render_cib(topology);
    topology.nodes[1].remote = true;
    const auto merged = merge_cib(live, render_cib(topology));
    ASSERT_FALSE(merged);
    EXPECT_THAT(merged.error().message, HasSubstr("twinsite node remove rz1-b"));
}

} // namespace
} // namespace twinsite::site
