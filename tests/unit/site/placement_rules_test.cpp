#include "lib/site/model/placement.hpp"
#include "tests/support/topologies.hpp"

#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/capacity.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/import.hpp>
#include <twinsite/site/manual_moves.hpp>
#include <twinsite/site/move.hpp>
#include <twinsite/site/placement_rules.hpp>
#include <twinsite/site/power.hpp>
#include <twinsite/site/render.hpp>
#include <twinsite/site/what_if.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::site {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class PlacementRules : public ::testing::Test {
protected:
    Topology topology = testing::example_topology();
    Load load;

    Vm& rot() { return topology.vms[0]; }
    Vm& rosa() { return topology.vms[1]; }
    Vm& add_vm(const std::string& name) {
        Vm vm = rosa();
        vm.name = name;
        vm.config = "/" + name;
        return topology.vms.emplace_back(std::move(vm));
    }
    static std::string problems(const std::vector<Finding>& findings, std::string_view code) {
        std::string text;
        for (const Finding& finding : findings) {
            text += finding.code == code ? finding.problem + "\n" : "";
        }
        return text;
    }
    std::string conflict() { return problems(check(topology), "placement-rules-conflict"); }
    /// Six busy VMs on rz1-a.
    void overload_one_host() {
        rot().host = rosa().host = "rz1-a";
        for (const char* name : {"a", "b", "c", "d"}) {
            add_vm(name);
        }
        for (const Vm& vm : topology.vms) {
            load.vms[vm.name].cpus = {10, vm.home == "rz1" ? 6.0 : 0.0};
        }
    }
};

TEST_F(PlacementRules, a_satisfied_rule_changes_no_host) {
    add_vm("third");
    const auto before = preferred_hosts(topology);
    topology.anti_affinity = {{"pair", {"rot", "rosa"}}};
    EXPECT_EQ(preferred_hosts(topology), before);
}

TEST_F(PlacementRules, an_earlier_vm_leaves_the_only_host_of_a_later_one) {
    rosa().allowed_hosts = {"rz1-a"};
    topology.anti_affinity = {{"pair", {"rot", "rosa"}}};
    EXPECT_THAT(preferred_hosts(topology), ElementsAre("rz1-b", "rz1-a", "rz2-a", "rz2-b"));
    EXPECT_EQ(conflict(), "");
}

TEST_F(PlacementRules, contradictory_host_rules_name_their_cause) {
    add_vm("x");
    topology.anti_affinity = {{"all", {"rot", "rosa", "x"}}};
    EXPECT_THAT(conflict(), HasSubstr("rz1, which has only 2 compute nodes"));
    topology.anti_affinity = {{"a", {"rot", "rosa"}}, {"b", {"rosa", "x"}}, {"c", {"x", "rot"}}};
    EXPECT_THAT(conflict(), HasSubstr("x is also in the rule b"));
    topology.anti_affinity.resize(1);
    rot().host = "rz1-a";
    rosa().allowed_hosts = {"rz1-a"};
    EXPECT_THAT(conflict(), HasSubstr("by \"host\"; rosa is bound to rz1-a by \"allowed_hosts\""));
    rosa().allowed_hosts = {"rz2-a"};
    EXPECT_THAT(conflict(), HasSubstr("needs a host in its home site rz1"));
    rot().allowed_hosts = {"rz1-b"};
    EXPECT_THAT(conflict(), HasSubstr("only on rz1-b, but its \"host\" is rz1-a"));
}

TEST_F(PlacementRules, contradictory_site_rules_name_their_cause) {
    topology.anti_affinity = {{"dns", {"rot", "rosa"}, true}};
    EXPECT_THAT(conflict(), HasSubstr("both have the home site rz1"));
    topology.anti_affinity[0].vms = {"rot", "blau", "cyan"};
    EXPECT_THAT(conflict(), HasSubstr("only two sites"));
    topology.anti_affinity[0].vms.pop_back();
    EXPECT_EQ(conflict(), "");
    rot().group = topology.vms[2].group = "shop";
    EXPECT_THAT(conflict(), HasSubstr("the group shop"));
}

TEST_F(PlacementRules, names_are_validated) {
    topology.anti_affinity = {{"pair", {"rot", "rot", "roza"}}};
    rot().allowed_hosts = {"rz1-x"};
    const auto findings = config::parse_topology(config::to_text(topology)).value().findings;
    EXPECT_THAT(problems(findings, "schema-invalid"), HasSubstr("rot is listed twice"));
    EXPECT_THAT(problems(findings, "unknown-reference"),
                AllOf(HasSubstr("roza"), HasSubstr("rz1-x")));
}

TEST_F(PlacementRules, are_written_and_imported) {
    topology.anti_affinity = {{"a-b.c", {"rot", "rosa"}, false, true},
                              {"b", {"cyan", "blau"}},
                              {"c", {"rot", "blau"}, true, true},
                              {"d", {"rosa", "cyan"}, true}};
    EXPECT_EQ(testing::topology_from(config::to_text(topology)), topology);
    EXPECT_EQ(import_cib(render_cib(topology), {}).value().topology.anti_affinity,
              topology.anti_affinity);
}

TEST_F(PlacementRules, capacity_counts_only_allowed_hosts) {
    rot().memory_mib = topology.vms[2].memory_mib = 200;
    const auto site_loss = [&] { return capacity(topology).losses.at(4).verdict; };
    EXPECT_EQ(site_loss(), LossVerdict::fits);
    rot().allowed_hosts = {"rz1-a", "rz2-a"};
    EXPECT_EQ(site_loss(), LossVerdict::does_not_fit);
    rot().restart_on_failure = false;
    EXPECT_EQ(site_loss(), LossVerdict::fits);
}

TEST_F(PlacementRules, a_rule_that_prevents_failover_is_reported) {
    topology.policy.overflow = false;
    topology.anti_affinity = {{"pair", {"rot", "rosa"}, false, true}};
    EXPECT_THAT(problems(check(topology), "rule-prevents-failover"),
                HasSubstr("if rz1-b fails, placement rules leave no host for rosa"));
    EXPECT_EQ(what_if(topology, {.nodes = {"rz1-b"}}).vms[1].reason,
              "placement rules exclude rz1-a");
}

TEST_F(PlacementRules, a_vm_that_does_not_restart_still_migrates) {
    rot().restart_on_failure = rosa().restart_on_failure = false;
    const Outcome outcome = what_if(topology, {.nodes = {"rz1-a"}});
    EXPECT_EQ(outcome.vms[0].fate, VmFate::stops);
    EXPECT_EQ(outcome.vms[1].fate, VmFate::migrates);
}

TEST_F(PlacementRules, are_checked_against_the_running_cluster) {
    topology.anti_affinity = {{"pair", {"rot", "rosa"}}};
    ClusterState state;
    state.resources["vm_rot"].running = {{"rz1-a"}};
    state.resources["vm_rosa"].running = {{"rz1-b"}};
    EXPECT_EQ(problems(check_state(topology, state), "placement-rule-violated"), "");
    EXPECT_THAT(rule_against(topology, state, rot(), "rz1-b"), HasSubstr("apart from rosa"));
    EXPECT_EQ(rule_against(topology, state, rot(), "rz2-b"), "");
    state.resources["vm_rosa"].running = {{"rz1-a"}};
    EXPECT_THAT(problems(check_state(topology, state), "placement-rule-violated"),
                HasSubstr("rule pair"));
}

TEST_F(PlacementRules, a_node_that_was_shut_down_is_reported) {
    ClusterState state;
    state.nodes.push_back({.name = "rz1-b", .attributes = {{shutdown_attribute, "all"}}});
    EXPECT_THAT(problems(check_state(topology, state), "node-shut-down"), HasSubstr("rz1-b"));
}

TEST_F(PlacementRules, balance_obeys_its_limit) {
    overload_one_host();
    EXPECT_EQ(balance_within(topology, load, {.within_site = true}).moves.size(), 3U);
    const Balance limited = balance_within(topology, load, {.max_moves = 1, .within_site = true});
    EXPECT_EQ(std::ranges::count(normal_hosts(limited.after), "rz1-b"), 1);
}

TEST_F(PlacementRules, balance_breaks_no_rule_and_keeps_manual_moves) {
    overload_one_host();
    rot().allowed_hosts = {"rz1-a"};
    topology.anti_affinity = {{"pair", {"rosa", "a"}}};
    topology.vms[4].host = "rz1-b";
    topology.vms[5].host = "";
    const Balance plan =
        balance_within(topology, load, {.within_site = true, .moved = {{"b", "rz1-a"}}});
    EXPECT_THAT(normal_hosts(plan.after), ElementsAre("rz1-a", "rz1-a", "rz2-a", "rz2-b", "rz1-b",
                                                      "rz1-a", "rz1-b", "rz1-b"));
}

TEST_F(PlacementRules, only_the_host_of_a_vm_without_host_yields) {
    rot().host = "rz1-a";
    rosa().name = "ro.sa";
    EXPECT_EQ(yielding_host(render_cib(topology), "vm_rot"), "");
    EXPECT_EQ(yielding_host(render_cib(topology), "vm_ro.sa"), "rz1-b");
}

TEST_F(PlacementRules, hosts_are_kept_when_a_vm_is_removed) {
    Topology after = topology;
    after.vms.erase(after.vms.begin());
    after = with_hosts_kept(topology, after);
    EXPECT_EQ(after.vms[0].host, "rz1-b");
    EXPECT_EQ(after.vms[1].host, "");
}

TEST_F(PlacementRules, only_a_new_host_receives_vms) {
    add_vm("third");
    add_vm("fourth");
    Topology after = topology;
    after.nodes.push_back(topology.nodes[1]);
    after.nodes.back().name = "rz1-c";
    EXPECT_THAT(preferred_hosts(with_hosts_kept(topology, after)),
                ElementsAre("rz1-a", "rz1-b", "rz2-a", "rz2-b", "rz1-c", "rz1-b"));
}

TEST(PduFailure, stops_nodes_without_a_second_supply_and_cannot_fence_them) {
    Topology topology = testing::example_topology();
    topology.pdus.push_back({.name = "spare", .site = "rz1", .address = "192.0.2.1"});
    topology.nodes[0].power[1].pdu = "spare";
    Failure failure = parse_failure(topology, std::vector<std::string>{"pdu:pdu-rz1"}).value();
    EXPECT_THAT(failure.nodes, ElementsAre("rz1-b"));
    const Outcome outcome = what_if(topology, failure);
    EXPECT_TRUE(outcome.needs_go_live);
    EXPECT_THAT(outcome.remarks, ElementsAre(HasSubstr("rz1-a stays up")));
    failure.confirmed_nodes = failure.nodes;
    EXPECT_EQ(what_if(topology, failure).vms[1].to, "rz1-a");
}

} // namespace
} // namespace twinsite::site
