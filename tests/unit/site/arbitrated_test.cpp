// What a topology with the isolation policy "arbitrated" becomes, and what is refused.
#include "tests/support/topologies.hpp"

#include <twinsite/site/check.hpp>
#include <twinsite/site/drain.hpp>
#include <twinsite/site/render.hpp>
#include <twinsite/site/self_fencing.hpp>
#include <twinsite/site/site_map.hpp>
#include <twinsite/site/what_if.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace twinsite::site {
namespace {

using ::testing::AnyOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::Field;
using ::testing::HasSubstr;
using ::testing::Not;

Topology arbitrated() {
    return testing::topology_from(testing::with_arbitration(testing::example_text()));
}

std::vector<std::string> errors_in(const Topology& topology) {
    std::vector<std::string> problems;
    for (const Finding& finding : check(topology)) {
        if (finding.severity == Severity::error) {
            problems.push_back(finding.problem);
        }
    }
    return problems;
}

TEST(ArbitratedRender, gives_the_device_so_many_votes_that_no_site_has_the_quorum_without_it) {
    Topology topology = arbitrated();
    EXPECT_THAT(render_corosync(topology), HasSubstr("expected_votes: 5\n    device {\n        "
                                                     "model: arbiter\n        votes: 1\n"));
    Node third = topology.nodes.front();
    third.name = "rz1-c";
    third.id = 9;
    topology.nodes.push_back(third);
    EXPECT_THAT(render_corosync(topology), HasSubstr("expected_votes: 7\n    device {\n        "
                                                     "model: arbiter\n        votes: 2\n"));
}

TEST(ArbitratedRender, asks_the_witness_before_a_pdu_and_after_it) {
    const std::string cib = to_text(render_cib(arbitrated()));
    EXPECT_THAT(cib, HasSubstr("devices=\"arbiter-contained\""));
    EXPECT_THAT(cib, HasSubstr("devices=\"arbiter-allowed,fence_rz1-a,arbiter-noted\""));
    EXPECT_THAT(cib, HasSubstr("devices=\"arbiter-dead\""));
    EXPECT_THAT(cib, HasSubstr("value=\"freeze\""));
    EXPECT_THAT(cib, HasSubstr(R"(name="pcmk_action_limit" value="-1")"));
    EXPECT_THAT(cib, Not(HasSubstr("stonith-watchdog-timeout")))
        << "nobody is dead because some time has passed";
}

TEST(ArbitratedCheck, refuses_what_the_argument_does_not_cover) {
    Topology topology = arbitrated();
    EXPECT_THAT(errors_in(topology), ElementsAre());
    topology.arbitration.urls.emplace_back("https://192.0.2.8:2379");
    EXPECT_THAT(errors_in(topology), Contains(HasSubstr("less available than a single member")));
    topology.arbitration.urls.clear();
    EXPECT_THAT(errors_in(topology), Contains(HasSubstr("needs a witness")));

    topology = arbitrated();
    topology.arbitration.urls = {"http://192.0.2.9:2379"};
    EXPECT_THAT(check(topology), Contains(Field(&Finding::code, "witness-not-authenticated")));
    topology.vms.front().luns.clear();
    EXPECT_THAT(errors_in(topology), Contains(HasSubstr("has no LUN")));
    topology = arbitrated();
    topology.luns.front().target.iqn.clear();
    EXPECT_THAT(errors_in(topology), Contains(HasSubstr("promoted on both sides")));
    topology = arbitrated();
    topology.nodes.front().watchdog.clear();
    EXPECT_THAT(errors_in(topology), Contains(HasSubstr("needs a watchdog")));
}

Outcome after(const std::vector<std::string>& events) {
    const Topology topology = arbitrated();
    return what_if(topology, parse_failure(topology, events).value());
}

TEST(ArbitratedWhatIf, a_cut_moves_nothing_and_a_dead_site_is_taken_over) {
    const Outcome cut = after({"link"});
    EXPECT_FALSE(cut.needs_go_live);
    for (const LunOutcome& lun : cut.luns) {
        EXPECT_EQ(lun.fate, LunFate::stays) << lun.lun << ": " << lun.reason;
    }
    for (const VmOutcome& vm : cut.vms) {
        EXPECT_EQ(vm.fate, VmFate::stays) << vm.vm << ": " << vm.reason;
    }
    const Outcome dead = after({"site:rz1"});
    EXPECT_FALSE(dead.needs_go_live);
    EXPECT_THAT(dead.luns, Contains(Field(&LunOutcome::fate, LunFate::moves)));
    for (const VmOutcome& vm : dead.vms) {
        EXPECT_NE(vm.fate, VmFate::stops) << vm.vm << ": " << vm.reason;
    }
}

TEST(ArbitratedStatus, what_goes_on_beyond_a_cut_is_no_finding) {
    const Topology topology = arbitrated();
    SiteMap map = map_sites(topology, {});
    std::vector<Finding> findings{
        {"fencing-untested", Severity::warning, "fence_rz2-a", "", "reboot it"},
        {"lun-away-from-home", Severity::warning, "lun_blue", "blue is not promoted on any node",
         ""},
        {"lun-away-from-home", Severity::warning, "lun_red", "red is not promoted on any node",
         ""}};
    map.arbiter = Arbiter{.witness = true,
                          .votes = true,
                          .written_alone = {{"blue", "rz2"}, {"red", "rz1"}},
                          .beyond = {"rz2-a", "rz2-b"}};
    see_beyond_cut(map, findings);
    ASSERT_EQ(findings.size(), 2U);
    EXPECT_THAT(findings, Contains(Field(&Finding::where, "lun_red")));
    EXPECT_THAT(findings, Contains(Field(&Finding::code, "sites-apart")));
    EXPECT_THAT(to_text(map), HasSubstr("continues in the other partition"));
    EXPECT_THAT(to_text(map), HasSubstr("unknown (in the other partition)"));
    const std::string page = to_html(map, findings);
    const std::size_t rz2 = page.find("<h2>rz2");
    const std::string there = page.substr(rz2, page.find("</section>", rz2) - rz2);
    EXPECT_THAT(there, Not(AnyOf(HasSubstr("not running"), HasSubstr("MiB"))));
    EXPECT_THAT(page, HasSubstr("<td>blue</td><td>rz2 &rarr; rz1"));
}

TEST(ArbitratedStatus, says_who_has_a_lease_and_what_a_cut_would_do) {
    const Arbiter::Host well{.lease = true, .lead = true};
    const Arbiter::Host unheard{.lead = true};
    const auto with = [&](Arbiter::Host a, Arbiter::Host b, bool witness = true) {
        return Arbiter{.witness = witness,
                       .hosts = {{"rz1-a", well}, {"rz1-b", well}, {"rz2-a", a}, {"rz2-b", b}}};
    };
    const std::vector<std::pair<Arbiter, std::string>> rows{
        {with(well, well), "leases: rz1-a, rz1-b, rz2-a, rz2-b"},
        {with(well, unheard), "rz2-a; NONE: rz2-b"},
        {with(well, unheard), "inter-site link fails now, both sites continue"},
        {with(well, {.dead = true}), "rz2-a; proven dead: rz2-b"},
        {with({.dead = true}, well), "leads: rz1 by rz1-a, rz1-b; rz2 by rz2-b"},
        {with(unheard, unheard), "inter-site link fails now, rz2 CANNOT CONTINUE"},
        {with(well, well, false), "no host reaches the witness SELF-FENCES"},
        {{.unproven = {"red"}}, "this host cannot take over red until"},
        {{.answers = false, .reason = "refused"}, "arbiter IS UNREACHABLE: refused"}};
    const Topology topology = arbitrated();
    for (const auto& [arbiter, words] : rows) {
        SiteMap map = map_sites(topology, {});
        map.quorum = Quorum{.quorate = true};
        map.arbiter = arbiter;
        EXPECT_THAT(to_text(map), HasSubstr(words));
        EXPECT_THAT(to_html(map, {}), HasSubstr(words));
    }
}

TEST(ArbitratedChange, is_refused_in_a_cut_and_where_nobody_knows_that_there_is_none) {
    ClusterState whole;
    whole.nodes.resize(1);
    whole.nodes.front().name = "rz2-a";
    const ClusterState without_one = whole;
    whole.nodes.front().online = true;
    EXPECT_TRUE(change_may_be_lost({.beyond = {"rz2-a"}}, without_one));
    EXPECT_FALSE(change_may_be_lost({}, without_one)) << "it is off";
    EXPECT_TRUE(change_may_be_lost({.answers = false}, without_one));
    EXPECT_FALSE(change_may_be_lost({.answers = false}, whole));
}

TEST(Corosync, pings_every_link_ten_times_a_second) {
    for (Topology topology : {arbitrated(), testing::example_topology()}) {
        topology.nodes.front().cluster_addresses = {"192.0.2.1", "198.51.100.1"};
        for (const std::string link : {"0", "1"}) {
            EXPECT_THAT(
                render_corosync(topology),
                HasSubstr("linknumber: " + link +
                          "\n        knet_ping_interval: 100\n        knet_ping_timeout: 1100\n"));
        }
    }
}

TEST(SelfFencingCheck, requires_the_daemon_and_sbd_only_under_majority) {
    const auto check_with = [](Isolation isolation, WatchdogHolder holder,
                               std::optional<std::int64_t> sbd) {
        Topology topology = arbitrated();
        topology.policy.isolation = isolation;
        return check_self_fencing(topology, "rz1-a", holder, sbd);
    };
    const auto says = [](const char* text) {
        return ElementsAre(Field(&Finding::problem, HasSubstr(text)));
    };
    EXPECT_TRUE(check_with(Isolation::keep_home, WatchdogHolder::unknown, {}).empty());
    EXPECT_TRUE(check_with(Isolation::arbitrated, WatchdogHolder::twinsite, {}).empty());
    EXPECT_TRUE(check_with(Isolation::majority, WatchdogHolder::sbd, 10).empty());
    EXPECT_THAT(check_with(Isolation::arbitrated, WatchdogHolder::sbd, 10), says("flapping"));
    EXPECT_THAT(check_with(Isolation::arbitrated, WatchdogHolder::unknown, 10),
                says("not running"));
    EXPECT_THAT(check_with(Isolation::majority, WatchdogHolder::unknown, 10), says("not running"));
    EXPECT_THAT(check_with(Isolation::majority, WatchdogHolder::sbd, 5), says("TIMEOUT=5"));
}

TEST(DrainQuorum, warns_if_shutting_down_the_drained_nodes_would_cost_it) {
    const Topology keep_home = testing::example_topology();
    const Topology majority =
        testing::topology_from(testing::with_majority(testing::example_text()));
    ClusterState state;
    for (const Node& node : keep_home.nodes) {
        state.nodes.emplace_back().name = node.name;
        state.nodes.back().online = true;
    }
    const std::vector<std::string> rz1{"rz1-a", "rz1-b"};
    EXPECT_EQ(quorum_warning(keep_home, state, {"rz1-a"}), "");
    EXPECT_THAT(quorum_warning(keep_home, state, rz1), HasSubstr("running on at least 1 of"));
    EXPECT_THAT(quorum_warning(majority, state, rz1), HasSubstr("depends on the witness"));
    state.nodes.back().standby = true;
    EXPECT_THAT(quorum_warning(keep_home, state, {"rz1-a"}), HasSubstr("shut down rz1-a, rz2-b,"));
    state.nodes.back().online = false;
    EXPECT_THAT(quorum_warning(majority, state, rz1), HasSubstr("lose quorum and self-fence"));
    EXPECT_THAT(quorum_warning(arbitrated(), state, rz1), HasSubstr("depends on the witness"));
}

} // namespace
} // namespace twinsite::site
