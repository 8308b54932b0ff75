// A third copy, a tiebreaker and paths, from the topology file to each command's decision.
#include "tests/support/topologies.hpp"

#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/addition.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/go_live.hpp>
#include <twinsite/site/render.hpp>
#include <twinsite/site/resolve.hpp>
#include <twinsite/site/what_if.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>

namespace twinsite::site {
namespace {

using namespace twinsite::testing;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

std::string told(const std::vector<Finding>& findings) {
    std::string all;
    for (const Finding& finding : findings) {
        all += finding.code + ": " + finding.problem + "\n";
    }
    return all;
}

std::string red_with(const std::string& more) {
    return example_with(R"("port": 7789)", R"("port": 7789, )" + more);
}

std::string with_paths(const std::string& paths) {
    return on_drbd_9(red_with(R"("paths": )" + paths));
}

/// red runs on all of its members but the DEAD ones, promoted on rz1-a.
ClusterState running(const Topology& topology, const std::set<std::string>& dead = {}) {
    ClusterState state;
    state.quorate = true;
    for (const Node& node : topology.nodes) {
        NodeState& live = state.nodes.emplace_back();
        live.name = node.name;
        live.online = !dead.contains(node.name);
        for (const Lun& lun : topology.luns) {
            if (live.online && lun.has_member(node.name)) {
                live.attributes["master-mirror_" + lun.name] = "10000";
                state.resources["mirror_" + lun.name].running.push_back(
                    {node.name, node.name == lun.home + "-a"});
            }
        }
    }
    return state;
}

TEST(Drbd9, is_the_default_of_a_cluster_unless_a_mirror_says_otherwise) {
    const Topology topology = topology_from(on_drbd_9(red_with(R"("drbd": "8.4")")));
    EXPECT_EQ(topology.luns.at(0).mirror.drbd, "8.4");
    EXPECT_EQ(topology.luns.at(1).mirror.drbd, "9");
}

TEST(Drbd9, what_cannot_work_is_refused_with_its_reason) {
    const std::vector<std::pair<std::string, std::string>> rows{
        {red_with(R"("tiebreaker": "rz2-b")"), "a tiebreaker needs DRBD 9"},
        {with_third_copy(red_with(R"("drbd": "8.4")")), "a third copy needs DRBD 9"},
        {with_third_copy(red_with(R"("tiebreaker": "rz1-b")")), "cannot be combined with"},
        {with_tiebreaker(example_text(), "rz2-a"), "a node without a copy"},
        {with_tiebreaker(example_text(), "nobody"), "unknown-reference"},
        {with_third_copy(with_arbitration(example_text())), "arbitrated"},
        {with_third_copy(example_with(R"("C")", R"("B")")), "needs protocol C"},
        {red_with(R"("paths": [{"rz1-a": "10.0.0.1", "rz2-a": "10.0.0.2"}])"), "need DRBD 9"},
        {with_paths("[]"), "1 to 8 paths"},
        {with_paths(R"([["10.0.0.1"]])"), "an object is needed"},
        {with_paths(R"([{"rz1-a": "10.0.0.1"}])"), "rz2-a has no address"},
        {with_paths(R"([{"rz1-b": "10.0.0.1"}])"), "not a node of this mirror"},
        {with_paths(R"([{"rz1-a": "10.0.0.1", "rz2-a": "10.0.0.1"}])"), "used twice"},
        {with_paths(R"([{"rz1-a": "10.0.0.1", "rz2-a": "fd00::1"}])"), "mixes IPv4 and IPv6"},
        {with_paths(R"([{"rz1-a": "10.0.0.1", "rz2-a": "x; }"}])"), "schema-invalid"},
        {with_paths(R"([{"rz1-a": "10.0.0.1", "rz2-a": ""}])"), "schema-invalid"},
    };
    for (const auto& [text, reason] : rows) {
        EXPECT_THAT(told(config::parse_topology(text).value().findings), HasSubstr(reason));
    }
}

TEST(Drbd9, paths_are_written_as_they_were_read) {
    const Topology topology =
        topology_from(with_paths(R"([{"rz1-a": "10.0.0.1", "rz2-a": "10.0.0.2"}])"));
    ASSERT_EQ(topology.luns.at(0).mirror.paths.size(), 1U);
    EXPECT_TRUE(topology_from(config::to_text(topology)) == topology);
}

TEST(Drbd9, what_if_knows_a_third_copy_and_a_tiebreaker) {
    const std::string three = with_third_copy(example_text());
    const std::string away = with_tiebreaker(example_text());
    const std::string at_home = with_majority(with_tiebreaker(example_text(), "rz1-b"));
    const std::vector<std::tuple<std::string, Failure, std::string>> rows{
        {three, {}, "stays rz1-a: in sync"},
        {three, {.nodes = {"rz2-b"}}, "stays rz1-a: rz1-a -> rz2-b"},
        {three, {.nodes = {"rz1-a"}}, "moves rz2-a: rz2-a -> rz1-a"},
        {three, {.storage = {"rz1-a", "rz2-a"}}, "moves rz2-b: rz2-b -> rz1-a, rz2-a"},
        {three, {.link = true}, "stays rz1-a: rz1-a -> rz2-a, rz2-b"},
        {three, {.sites = {"rz1"}}, "down : in sync"},
        {three, {.link = true, .confirmed_dead = {"rz1"}}, "stays rz1-a rz2-a: conflict"},
        {with_majority(three), {.nodes = {"rz1-a", "rz2-a"}}, "moves rz2-b: rz2-b -> rz1-a, rz2-a"},
        {away, {.nodes = {"rz2-b"}}, "stays rz1-a: in sync"},
        {away, {.link = true}, "stays rz1-a: rz1 -> rz2"},
        {with_majority(away), {.sites = {"rz1"}}, "moves rz2-a: rz2 -> rz1"},
        {with_majority(away), {.nodes = {"rz1-a", "rz2-b"}}, "down : in sync"},
        {at_home, {.sites = {"rz1"}}, "down : in sync"},
        {at_home, {.sites = {"rz1"}, .confirmed_dead = {"rz1"}}, "moves rz2-a: rz2 -> rz1"},
    };
    for (const auto& [text, failure, expected] : rows) {
        const Outcome outcome = what_if(topology_from(text), failure);
        const LunOutcome& red = outcome.luns.at(0);
        EXPECT_EQ(fmt::format("{} {}: {}", to_string(red.fate), fmt::join(red.promoted_on, " "),
                              red.divergence),
                  expected);
        EXPECT_TRUE(red.fate != LunFate::down || outcome.needs_go_live);
    }
}

TEST(Drbd9, no_volume_waits_for_the_resync_of_another) {
    const auto file_of_blue = [](const std::string& text) {
        const Topology topology = topology_from(text);
        return render_drbd_resource(topology, topology.luns.at(1), "/handler");
    };
    EXPECT_THAT(file_of_blue(example_text()), HasSubstr("resync-after red/0;"));
    EXPECT_THAT(file_of_blue(on_drbd_9(example_text())), ::testing::Not(HasSubstr("resync-after")));
}

TEST(Drbd9, a_tiebreaker_is_looked_after) {
    const Topology away = topology_from(with_tiebreaker(example_text()));
    const Topology at_home = topology_from(with_tiebreaker(example_text(), "rz1-b"));
    EXPECT_THAT(told(check(at_home)), HasSubstr("tiebreaker-at-home"));
    EXPECT_THAT(told(check(away)), Not(HasSubstr("tiebreaker")));
    EXPECT_THAT(told(check_cluster(away, render_cib(away), running(away))),
                Not(HasSubstr("tiebreaker")));
    EXPECT_THAT(told(check_state(away, running(away, {"rz2-b"}))), HasSubstr("tiebreaker-missing"));
    EXPECT_EQ(last_copy_on(away, running(away), {"rz2-a", "rz2-b"}), "");
    EXPECT_THAT(last_copy_on(at_home, running(at_home), {"rz1-a", "rz1-b"}),
                HasSubstr("tiebreaker"));
}

TEST(Drbd9, go_live_takes_the_better_copy_once_every_missing_one_is_confirmed) {
    const Topology topology = topology_from(with_third_copy(example_text()));
    Xml cib = render_cib(topology);
    const auto takeovers = [&](const std::set<std::string>& dead) {
        return plan_go_live(topology, cib, running(topology, dead), {},
                            {"", {"rz1-a"}, {"red"}, true})
            .value()
            .takes_over;
    };
    EXPECT_EQ(takeovers({"rz1-a"}).at(0).node, "rz2-a");
    EXPECT_TRUE(takeovers({"rz1-a", "rz2-b"}).empty());
    cib.child("configuration")
        ->child("constraints")
        ->add({"rsc_location",
               {{"id", "twinsite-mirror-fence-red-on-rz2-a"},
                {"rsc", "mirror_red-clone"},
                {"node", "rz2-a"}},
               {}});
    EXPECT_EQ(takeovers({"rz1-a"}).at(0).node, "rz2-b");
}

TEST(Drbd9, commands_handle_a_third_node_or_refuse) {
    const Topology three = topology_from(with_third_copy(example_text()));
    const Topology two = topology_from(with_tiebreaker(example_text()));
    CopyFacts split;
    split.configured = split.refuses_peer = split.up_to_date = true;
    const Resolution refused = resolve(three, three.luns.at(0), "rz1-a", split, "rz1");
    EXPECT_EQ(refused.verdict, Verdict::refuse);
    EXPECT_TRUE(refused.commands.empty());
    EXPECT_THAT(resolve(two, two.luns.at(0), "rz1-a", split, "rz1").commands,
                ElementsAre(ElementsAre("drbdadm", "connect", "red:rz2-a")));
    EXPECT_FALSE(may_change_volumes(two.luns.at(0)));
    EXPECT_THAT(single_copies(three, {"rz2-a"}), ElementsAre(HasSubstr("only copy of blue.")));
}

TEST(Drbd9, each_step_of_an_upgrade_has_its_finding) {
    const Topology topology = topology_from(on_drbd_9(example_text()));
    const auto found = [&](const MirrorFacts& facts) {
        return told(check_drbd_9(topology, topology.luns.at(0), "rz1-a", facts));
    };
    EXPECT_EQ(found({.node_ids = {{"rz1-a", 0}, {"rz2-a", 1}}}), "");
    EXPECT_THAT(found({.node_ids = {{"rz1-a", 1}, {"rz2-a", 0}}}),
                HasSubstr("drbd-members-differ"));
    EXPECT_THAT(found({.file_fault = "Parse error"}), HasSubstr("drbd-file-unusable"));
    EXPECT_THAT(found({.old_metadata = {"/dev/sdb"}}), HasSubstr("drbd-metadata-not-converted"));
    ClusterState state = running(topology);
    EXPECT_EQ(told(check_mixed_drbd(topology, state)), "");
    state.nodes.front().attributes["mirror-version-red"] = "9";
    EXPECT_THAT(told(check_mixed_drbd(topology, state)), HasSubstr("drbd-versions-mixed"));
}

} // namespace
} // namespace twinsite::site
