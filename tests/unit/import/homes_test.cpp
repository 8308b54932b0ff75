// Homes, from whatever draws a resource somewhere.
#include "tests/unit/import/cib_pieces.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::site {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;

Cluster one_vm(std::vector<Xml> constraints) {
    Cluster cluster;
    cluster.resources = {drbd("r0"), virtual_domain("v1")};
    cluster.nodes = {{"a1", "s1"}, {"a2", "s1"}, {"b1", "s2"}, {"b2", "s2"}};
    cluster.constraints = std::move(constraints);
    cluster.constraints.push_back(colocation("c", "v1", "ms_r0"));
    return cluster;
}

Xml ruled(const std::string& score, std::vector<Xml> expressions, const std::string& op = "and") {
    Xml constraint{"rsc_location", {{"id", "l"}, {"rsc", "v1"}}, {}};
    constraint.add(
        {"rule", {{"id", "l-rule"}, {"score", score}, {"boolean-op", op}}, std::move(expressions)});
    return constraint;
}

Xml expression(const std::string& attribute, const std::string& operation,
               const std::string& value) {
    return {"expression",
            {{"id", attribute + operation + value},
             {"attribute", attribute},
             {"operation", operation},
             {"value", value}},
            {}};
}

TEST(Home, is_where_the_most_is_drawn_and_the_second_choice_is_said) {
    const Imported imported =
        one_vm({location("l1", "v1", "a1", "200"), location("l2", "v1", "b1", "100")}).import();
    EXPECT_EQ(vm_named(imported, "v1")->home, "s1");
    EXPECT_THAT(findings_about(imported, "l1"), IsEmpty());
    EXPECT_THAT(findings_about(imported, "l2"), HasSubstr("second-choice"));
}

TEST(Home, is_not_guessed_between_two_that_draw_alike) {
    const Imported imported =
        one_vm({location("l1", "v1", "a1", "100"), location("l2", "v1", "b1", "100")}).import();
    EXPECT_EQ(vm_named(imported, "v1")->home, "");
    EXPECT_THAT(findings_about(imported, "l1"), HasSubstr("both sites equally"));
}

TEST(Home, follows_from_rules_as_pacemaker_evaluates_them) {
    const std::vector<std::pair<Xml, std::string>> cases{
        {ruled("100", {expression("site", "eq", "s2")}), "s2"},
        {ruled("100", {expression("site", "ne", "s2")}), "s1"},
        {ruled("100", {expression("#uname", "eq", "b1"), expression("#uname", "eq", "b2")}, "or"),
         "s2"},
        {ruled("100", {expression("site", "eq", "s1"), expression("#uname", "ne", "a2")}), "s1"},
        {ruled("100", {expression("site", "defined", ""), expression("#uname", "eq", "b2")}),
         "s2"}};
    for (const auto& [constraint, home] : cases) {
        const Imported imported = one_vm({constraint}).import();
        EXPECT_EQ(vm_named(imported, "v1")->home, home) << to_text(constraint);
        EXPECT_THAT(findings_about(imported, "l"), IsEmpty()) << to_text(constraint);
    }
}

TEST(Home, is_not_read_from_rules_that_change_with_the_cluster) {
    const std::vector<std::pair<Xml, std::string>> cases{
        {ruled("100", {expression("pingd", "gt", "0")}), "node attribute \"pingd\""},
        {ruled("100", {expression("site", "eq", "nowhere")}), "matches no cluster node"},
        {ruled("100", {{"date_expression", {{"id", "d"}, {"operation", "gt"}}, {}}}),
         "has a form"}};
    for (const auto& [constraint, why] : cases) {
        const Imported imported = one_vm({constraint}).import();
        EXPECT_THAT(findings_about(imported, "l"), HasSubstr(why)) << to_text(constraint);
    }
}

TEST(Home, is_not_told_by_a_rule_about_nodes_that_may_come) {
    const Imported imported =
        one_vm(
            {ruled("-INFINITY", {expression("site", "ne", "s1"), expression("site", "ne", "s2")}),
             location("2", "v1", "b1", "10")})
            .import();
    EXPECT_EQ(vm_named(imported, "v1")->home, "s2");
    EXPECT_THAT(findings_about(imported, "l"), HasSubstr("not in the cluster yet"));
}

TEST(Home, of_resources_that_a_pattern_means) {
    for (const auto& [pattern, home] :
         std::vector<std::pair<std::string, std::string>>{{"^v", "s2"},
                                                          {"^v.*", "s2"},
                                                          {"v1$", "s2"},
                                                          {".*", "s2"},
                                                          {"!ms", "s2"},
                                                          {"^w", ""}}) {
        Xml constraint = location("l", "", "b1", "100");
        constraint.attributes[1] = {"rsc-pattern", pattern};
        EXPECT_EQ(vm_named(one_vm({constraint}).import(), "v1")->home, home) << pattern;
    }
    Xml constraint = location("l", "", "b1", "100");
    constraint.attributes[1] = {"rsc-pattern", "(a+)+$"};
    EXPECT_THAT(findings_about(one_vm({constraint}).import(), "l"), HasSubstr("only literal text"));
}

TEST(Home, needs_to_know_where_nodes_stand) {
    Cluster cluster = one_vm({});
    for (auto& [name, site] : cluster.nodes) {
        site = "";
    }
    const Imported imported = cluster.import();
    EXPECT_THAT(findings_about(imported, "/sites"), HasSubstr("are in 0 sites"));
    EXPECT_THAT(findings_about(imported, "/nodes/a1/site"), HasSubstr("its site is unknown"));
}

TEST(Home, is_not_where_the_other_copy_is_wanted) {
    for (const char* role : {"Slave", "Unpromoted"}) {
        Cluster cluster = one_vm({location("l", "ms_r0", "b1", "100")});
        cluster.constraints[0].set("role", role);
        const Imported imported = cluster.import();
        EXPECT_EQ(lun_named(imported, "r0")->home, "") << role;
        EXPECT_THAT(findings_about(imported, "l"), HasSubstr("unpromoted")) << role;
    }
}

Xml hours(const std::string& range) {
    Xml date{"date_expression", {{"id", "d" + range}, {"operation", "date_spec"}}, {}};
    date.add({"date_spec", {{"id", "s" + range}, {"hours", range}}, {}});
    return date;
}

TEST(FailbackWindow, is_what_all_times_of_a_rule_leave_open) {
    const auto window = [](std::vector<Xml> times) {
        times.push_back(expression("site", "eq", "s1"));
        return one_vm({ruled("100", std::move(times))}).import();
    };
    EXPECT_EQ(window({hours("20-23")}).topology.policy.window, "20:00-00:00");
    EXPECT_EQ(window({hours("22-")}).topology.policy.window, "22:00-00:00");
    EXPECT_EQ(window({hours("-4")}).topology.policy.window, "00:00-05:00");
    const Imported both = window({hours("20-23"), hours("0-5")}); // never at once
    EXPECT_EQ(both.topology.policy.window, "");
    EXPECT_THAT(findings_about(both, "l"), HasSubstr("has a form"));
}

TEST(Home, is_the_only_site_that_is_left) {
    const Imported imported =
        one_vm({location("l1", "v1", "a1", "-INFINITY"), location("l2", "v1", "a2", "-INFINITY")})
            .import();
    EXPECT_EQ(vm_named(imported, "v1")->home, "s2");
    const Imported one_away = one_vm({location("l1", "v1", "a1", "-INFINITY")}).import();
    EXPECT_EQ(vm_named(one_away, "v1")->home, "");

    Cluster cluster =
        one_vm({location("l1", "v1", "a1", "-INFINITY"), location("l2", "v1", "a2", "-INFINITY")});
    cluster.resources.push_back(virtual_domain("v2")); // so that a1 and a2 may run some VM
    const Imported of_two = cluster.import();
    EXPECT_EQ(vm_named(of_two, "v1")->home, "s2");
    EXPECT_THAT(findings_about(of_two, "l1"), HasSubstr("bans its resource from one site"));
}

TEST(Home, of_a_vm_is_that_of_those_it_stays_with) {
    Cluster cluster = one_vm({location("l1", "v1", "b1", "100"), colocation("cc", "v2", "v1")});
    cluster.resources.push_back(virtual_domain("v2"));
    const Imported imported = cluster.import();
    EXPECT_EQ(vm_named(imported, "v2")->home, "s2");
    EXPECT_THAT(findings_about(imported, "/vms/v2/home"), HasSubstr("home site of its group"));
    // Its LUN binds it more than that.
    cluster.constraints = {location("l1", "v1", "b1", "100"), colocation("cc", "v2", "v1", "10"),
                           location("l2", "ms_r0", "a1", "100"), colocation("c", "v2", "ms_r0")};
    const Imported bound = cluster.import();
    EXPECT_EQ(vm_named(bound, "v2")->home, "s1");
}

TEST(Home, is_the_site_of_the_node_that_the_scheduler_would_take) {
    const auto home = [](std::vector<Xml> constraints) {
        const Imported imported = one_vm(std::move(constraints)).import();
        return vm_named(imported, "v1")->home;
    };
    const Xml a1 = location("1", "v1", "a1", "100");
    const Xml a2 = location("2", "v1", "a2", "100");
    EXPECT_EQ(home({a1, a2, location("3", "v1", "b1", "150")}), "s2") << "nodes are not added up";
    EXPECT_EQ(home({a1, location("3", "v1", "a1", "-INFINITY")}), "") << "and a1 is out";
    EXPECT_EQ(home({ruled("-50", {expression("site", "eq", "s1")})}), "s2");
    EXPECT_EQ(home({a1, location("3", "ms_r0", "b1", "100")}), "s2") << "it must be with its LUN";
    EXPECT_EQ(home({location("1", "v1", "a1", "-1"), location("2", "v1", "a2", "-1")}), "s2");
}

TEST(Failback, depends_on_how_much_more_home_draws) {
    const auto failback = [](const std::string& home, const std::string& other,
                             const std::string& stickiness) {
        Cluster cluster =
            one_vm({location("1", "ms_r0", "a1", home), location("2", "ms_r0", "b1", other)});
        cluster.resources[0] = collection(
            "clone", "ms_r0", {primitive("p_r0", "ocf:linbit:drbd", {{"drbd_resource", "r0"}})},
            {{"promotable", "true"}, {"resource-stickiness", stickiness}});
        return cluster.import().topology.policy.failback;
    };
    EXPECT_EQ(failback("100", "0", "60"), Failback::automatic);
    EXPECT_EQ(failback("100", "50", "60"), Failback::manual);
    EXPECT_EQ(failback("INFINITY", "0", "1000"), Failback::automatic);
    EXPECT_EQ(failback("INFINITY", "0", "INFINITY"), Failback::manual);
}

TEST(Home, of_a_vm_that_only_starts_after_its_lun_is_its_own) {
    Cluster cluster = one_vm({location("1", "v1", "b1", "50"), location("2", "ms_r0", "a1", "50")});
    EXPECT_TRUE(cluster.import().topology.policy.vm_follows_lun);
    cluster.constraints.back() = order("o", "ms_r0", "v1");
    const Imported imported = cluster.import();
    EXPECT_EQ(vm_named(imported, "v1")->home, "s2");
    EXPECT_FALSE(imported.topology.policy.vm_follows_lun);

    cluster.resources.push_back(virtual_domain("v2"));
    cluster.constraints.push_back(colocation("c", "v2", "ms_r0"));
    EXPECT_THAT(findings_about(cluster.import(), "/policy/vm_follows_lun"),
                HasSubstr("1 VM(s) follow their LUN and 1 stay in their home site"));
}

Xml promoted(Xml constraint) {
    constraint.set("role", "Promoted");
    return constraint;
}

TEST(Home, of_what_is_on_one_node_is_where_the_most_draws_all_of_it) {
    const auto homes = [](std::vector<Xml> constraints) {
        const Imported imported = one_vm(std::move(constraints)).import();
        return lun_named(imported, "r0")->home + " " + vm_named(imported, "v1")->home;
    };
    const Xml lun_in_s1 = promoted(location("1", "ms_r0", "a1", "100"));
    EXPECT_EQ(homes({lun_in_s1, location("2", "v1", "b1", "500")}), "s2 s2");
    EXPECT_EQ(homes({lun_in_s1, location("2", "v1", "b1", "50")}), "s1 s1");
    EXPECT_EQ(homes({lun_in_s1, location("2", "v1", "a1", "-INFINITY"),
                     promoted(location("3", "ms_r0", "b1", "50"))}),
              "s2 s2")
        << "the VM cannot follow it to a1";
    EXPECT_EQ(homes({lun_in_s1, location("2", "v1", "a1", "-50")}), "s1 s1");
}

TEST(Home, of_a_vm_is_with_another_where_that_draws_more) {
    Cluster cluster;
    cluster.resources = {virtual_domain("v1"), virtual_domain("v2")};
    cluster.constraints = {location("1", "v1", "a", "100"), location("2", "v2", "b", "50"),
                           colocation("c", "v2", "v1", "30")};
    EXPECT_EQ(vm_named(cluster.import(), "v2")->home, "s2");
    cluster.constraints[2].set("score", "60");
    EXPECT_EQ(vm_named(cluster.import(), "v2")->home, "s1");
}

TEST(Home, of_a_group_is_one) {
    Cluster cluster;
    cluster.resources = {collection("group", "g", {virtual_domain("v1"), virtual_domain("v2")})};
    cluster.constraints = {location("1", "v1", "a", "50"), location("2", "v2", "b", "100")};
    const Imported imported = cluster.import();
    EXPECT_EQ(vm_named(imported, "v1")->home, "s2");
    EXPECT_EQ(vm_named(imported, "v2")->home, "s2");
    cluster.constraints[0].set("score", "100");
    const Imported alike = cluster.import();
    EXPECT_EQ(vm_named(alike, "v1")->home, "");
    EXPECT_EQ(vm_named(alike, "v2")->home, "");
    EXPECT_THAT(findings_about(alike, "1"), HasSubstr("both sites equally"));
}

TEST(Home, of_vms_on_a_mirror_that_is_promoted_in_both_sites_is_their_own) {
    Cluster cluster =
        one_vm({location("1", "v1", "b1", "50"), location("2", "v2", "a1", "50"),
                location("3", "ms_r0", "a1", "100"), colocation("cc", "v2", "ms_r0")});
    cluster.resources[0] = collection(
        "clone", "ms_r0", {primitive("p_r0", "ocf:linbit:drbd", {{"drbd_resource", "r0"}})},
        {{"promotable", "true"}, {"promoted-max", "2"}});
    cluster.resources.push_back(virtual_domain("v2"));
    const Imported imported = cluster.import();
    EXPECT_EQ(vm_named(imported, "v1")->home, "s2");
    EXPECT_EQ(vm_named(imported, "v2")->home, "s1");
}

TEST(Home, is_among_the_nodes_where_alone_a_resource_is_looked_for) {
    Cluster cluster = one_vm({location("1", "v1", "b1", "0"), location("2", "v1", "a1", "100")});
    cluster.constraints[0].set("resource-discovery", "exclusive");
    const Imported imported = cluster.import();
    EXPECT_EQ(vm_named(imported, "v1")->home, "s2");
    EXPECT_THAT(findings_about(imported, "1"),
                HasSubstr("restricts its resource to the listed nodes"));
    cluster.constraints[0].set("resource-discovery", "never");
    EXPECT_THAT(findings_about(cluster.import(), "1"), HasSubstr("disables probes"));
}

TEST(Failback, counts_what_vms_on_the_same_node_add) {
    Cluster cluster = one_vm({location("1", "ms_r0", "a1", "150")});
    const auto with_stickiness = [&](const std::string& value) {
        cluster.more = {collection("rsc_defaults", "d", {}, {{"resource-stickiness", value}})};
        return cluster.import().topology.policy.failback;
    };
    EXPECT_EQ(with_stickiness("50"), Failback::automatic);
    EXPECT_EQ(with_stickiness("100"), Failback::manual);
    cluster.constraints.push_back(location("2", "v1", "a1", "500"));
    EXPECT_EQ(with_stickiness("100"), Failback::automatic);
}

TEST(Failback, is_manual_where_nothing_was_drawn_home) {
    const Imported imported = one_vm({}).import();
    EXPECT_EQ(imported.topology.policy.failback, Failback::manual);
    EXPECT_THAT(findings_about(imported, "/policy/failback"),
                HasSubstr("no constraint moves resources back"));
}

Xml record(const std::string& node, std::vector<Xml> resources) {
    Xml state{"node_state", {{"id", node}, {"uname", node}, {"crmd", "online"}}, {}};
    state.add({"lrm", {{"id", node}}, {}}).add({"lrm_resources", {}, std::move(resources)});
    return state;
}

Xml history(const std::string& id,
            const std::vector<std::pair<std::string, std::string>>& operations) {
    Xml resource{"lrm_resource", {{"id", id}}, {}};
    for (const auto& [operation, answer] : operations) {
        resource.add({"lrm_rsc_op",
                      {{"id", id + operation},
                       {"operation", operation},
                       {"rc-code", answer},
                       {"call-id", std::to_string(resource.children.size() + 9)}},
                      {}});
    }
    return resource;
}

TEST(Home, is_where_things_ran_when_nothing_else_says_it) {
    Cluster cluster;
    cluster.resources = {drbd("r0"), virtual_domain("v1")};
    Xml cib = cluster.cib();
    cib.add({"status",
             {},
             {record("a", {history("p_r0", {{"start", "0"}, {"monitor", "0"}}),
                           history("v1", {{"start", "0"}, {"migrate_to", "0"}})}),
              record("b", {history("p_r0:1", {{"start", "0"}, {"promote", "0"}}),
                           history("v1", {{"migrate_from", "0"}, {"monitor", "0"}})})}});
    const auto imported = import_cib(cib, {});
    ASSERT_TRUE(imported);
    EXPECT_EQ(lun_named(*imported, "r0")->home, "s2");
    EXPECT_EQ(vm_named(*imported, "v1")->home, "s2");
    EXPECT_THAT(findings_about(*imported, "/luns/r0/home"), HasSubstr("where it last ran"));
}

} // namespace
} // namespace twinsite::site
