// Whatever else a cluster has: schemas, remote nodes, bundles, options.
#include "tests/unit/import/cib_pieces.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::site {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

TEST(ImportedCib, may_have_any_schema_that_pacemaker_1_1_to_3_writes) {
    Cluster cluster;
    for (const char* schema : {"pacemaker-1.0", "pacemaker-1.3", "pacemaker-2.10", "pacemaker-3.0",
                               "pacemaker-3.10", "pacemaker-4.0", "pacemaker-4.1"}) {
        cluster.schema = schema;
        EXPECT_TRUE(import_cib(cluster.cib(), {})) << schema;
    }
    for (const char* schema : {"", "none", "pacemaker-0.6", "pacemaker-5.0", "transitional-0.6"}) {
        cluster.schema = schema;
        EXPECT_FALSE(import_cib(cluster.cib(), {})) << schema;
    }
}

TEST(ImportedCib, may_call_a_remote_node_as_its_connection) {
    Cluster cluster;
    cluster.resources = {primitive("far1", "ocf:pacemaker:remote", {{"server", "10.0.0.50"}}),
                         virtual_domain("v1")};
    Xml cib = cluster.cib();
    cib.child("configuration")
        ->child("nodes")
        ->add({"node", {{"id", "far1"}, {"type", "remote"}, {"uname", "far1"}}, {}});
    const auto imported = import_cib(cib, {});
    ASSERT_TRUE(imported) << imported.error().message;
    EXPECT_EQ(imported->topology.nodes.size(), 2U);
    EXPECT_THAT(findings_about(*imported, "far1"), HasSubstr("it is a remote node"));
    EXPECT_THAT(findings_about(*imported, "far1"), HasSubstr("connects to a remote node"));
    EXPECT_NE(vm_named(*imported, "v1"), nullptr);

    ImportSources with_site;
    with_site.sites["far1"] = imported->topology.nodes.front().site;
    const Topology hosts = import_cib(cib, with_site).value().topology;
    ASSERT_NE(hosts.node("far1"), nullptr);
    EXPECT_TRUE(hosts.node("far1")->remote);
    EXPECT_EQ(hosts.node("far1")->cluster_addresses, std::vector<std::string>{"10.0.0.50"});
}

TEST(ImportedCib, lists_bundles_and_what_is_bound_to_them) {
    Cluster cluster;
    Xml bundle{"bundle", {{"id", "httpd"}}, {}};
    bundle.add({"podman", {{"image", "x"}}, {}});
    bundle.add(primitive("inside", "ocf:heartbeat:apache"));
    cluster.resources = {bundle, virtual_domain("v1")};
    cluster.constraints = {colocation("c", "httpd", "v1"), location("l", "httpd", "a", "100")};
    const Imported imported = cluster.import();
    EXPECT_THAT(findings_about(imported, "httpd"), HasSubstr("container bundle"));
    EXPECT_THAT(findings_about(imported, "c"),
                HasSubstr("refers to a resource that was not imported"));
    EXPECT_THAT(findings_about(imported, "l"),
                HasSubstr("refers to a resource that was not imported"));
}

TEST(ImportedCib, says_what_a_vm_loses) {
    Cluster cluster;
    cluster.resources = {
        virtual_domain("still", {{"allow-migrate", "false"}}),
        virtual_domain("guest", {{"allow-migrate", "true"}, {"remote-node", "web1"}}),
        virtual_domain("off", {{"allow-migrate", "1"}, {"target-role", "Stopped"}}),
        virtual_domain("kept", {{"allow-migrate", "yes"}, {"is-managed", "false"}})};
    const Imported imported = cluster.import();
    EXPECT_THAT(findings_about(imported, "still"), HasSubstr("moved by restarting"));
    EXPECT_THAT(findings_about(imported, "guest"), HasSubstr("remote-node=web1"));
    EXPECT_THAT(findings_about(imported, "off"), HasSubstr("target-role=Stopped"));
    EXPECT_THAT(findings_about(imported, "off"), Not(HasSubstr("by restarting")));
    EXPECT_THAT(findings_about(imported, "kept"), HasSubstr("is-managed=false"));
}

TEST(ImportedCib, reads_values_by_reference_and_by_score) {
    Cluster cluster;
    Xml vm = virtual_domain("v1");
    Xml& own = vm.add({"instance_attributes", {{"id", "high"}, {"score", "10"}}, {}});
    own.add({"nvpair", {{"id", "x"}, {"name", "config"}, {"value", "/etc/high.xml"}}, {}});
    cluster.resources = {
        vm,
        {"primitive",
         {{"id", "v2"}, {"class", "ocf"}, {"provider", "heartbeat"}, {"type", "VirtualDomain"}},
         {{"instance_attributes", {{"id-ref", "high"}}, {}}}}};
    const Imported imported = cluster.import();
    EXPECT_EQ(vm_named(imported, "v1")->config, "/etc/high.xml");
    EXPECT_EQ(vm_named(imported, "v2")->config, "/etc/high.xml");
}

TEST(ClusterOptions, decide_the_isolation_by_both_of_its_names) {
    for (const auto& [word, isolation] :
         std::vector<std::pair<std::string, Isolation>>{{"suicide", Isolation::majority},
                                                        {"fence", Isolation::majority},
                                                        {"freeze", Isolation::keep_home},
                                                        {"stop", Isolation::keep_home}}) {
        Cluster cluster;
        cluster.properties = {{"no-quorum-policy", word}};
        const Imported imported = cluster.import();
        EXPECT_EQ(imported.topology.policy.isolation, isolation) << word;
        EXPECT_EQ(findings_about(imported, "no-quorum-policy").empty(), word != "stop") << word;
    }
}

TEST(ClusterOptions, are_known_by_their_newer_names) {
    Cluster cluster;
    cluster.properties = {{"no-quorum-policy", "freeze"},
                          {"fencing-enabled", "false"},
                          {"fencing-watchdog-timeout", "150s"}};
    const Imported imported = cluster.import();
    EXPECT_THAT(findings_about(imported, "stonith-enabled"), HasSubstr("disabled"));
    EXPECT_THAT(findings_about(imported, "cluster options"),
                HasSubstr("changes stonith-watchdog-timeout from 150s"));
}

TEST(ClusterOptions, of_an_opt_in_cluster_are_in_the_way) {
    Cluster cluster;
    cluster.properties.emplace_back("symmetric-cluster", "false");
    const Imported imported = cluster.import();
    EXPECT_THAT(findings_about(imported, "symmetric-cluster"),
                HasSubstr("could not start on any node"));
    EXPECT_EQ(imported.findings.front().severity, Severity::error);
}

TEST(ClusterOptions, that_an_apply_changes_are_named) {
    Cluster cluster;
    cluster.properties.insert(cluster.properties.end(), {{"stonith-timeout", "150s"},
                                                         {"stonith-watchdog-timeout", "20s"},
                                                         {"have-watchdog", "false"}});
    EXPECT_THAT(findings_about(cluster.import(), "cluster options"),
                HasSubstr("changes stonith-watchdog-timeout from 20s to Pacemaker's default"));
    EXPECT_THAT(findings_about(cluster.import(), "cluster options"),
                ::testing::Not(HasSubstr("150s")));
    EXPECT_THAT(findings_about(Cluster{}.import(), "cluster options"), IsEmpty());
}

TEST(ImportedNodes, hint_at_an_attribute_that_may_name_the_site) {
    Cluster cluster;
    cluster.nodes = {{"a1", "east"}, {"a2", "east"}, {"b1", "west"}};
    cluster.sources.site_attribute = "datacenter";
    for (const Finding& finding : cluster.import().findings) {
        if (finding.where == "/sites") {
            EXPECT_THAT(finding.remedy, HasSubstr("--site-attribute site"));
        }
    }
}

TEST(ImportedVm, may_have_the_highest_priority_of_all) {
    Cluster cluster;
    cluster.resources = {virtual_domain("v1", {{"priority", "INFINITY"}}),
                         virtual_domain("v2", {{"priority", "+5"}})};
    const Imported imported = cluster.import();
    EXPECT_EQ(vm_named(imported, "v1")->priority, 1000);
    EXPECT_EQ(vm_named(imported, "v2")->priority, 5);
}

TEST(ImportedVm, runs_once) {
    Cluster cluster;
    cluster.resources = {collection("clone", "everywhere", {virtual_domain("v1")})};
    const Imported imported = cluster.import();
    EXPECT_THAT(imported.topology.vms, IsEmpty());
    EXPECT_THAT(findings_about(imported, "v1"), HasSubstr("not-placed: it is a clone"));
}

TEST(ImportedVm, keeps_its_times_and_says_what_else_its_operations_lose) {
    Cluster cluster;
    Xml vm = virtual_domain("v1");
    vm.add({"operations",
            {},
            {{"op", {{"id", "1"}, {"name", "stop"}, {"interval", "0"}, {"timeout", "PT30M"}}, {}},
             {"op", {{"id", "2"}, {"name", "start"}, {"interval", "0"}, {"timeout", "1min"}}, {}},
             {"op",
              {{"id", "3"}, {"name", "monitor"}, {"interval", "20s"}, {"on-fail", "ignore"}},
              {}}}});
    cluster.resources = {vm, virtual_domain("v2")};
    const Imported imported = cluster.import();
    EXPECT_EQ(vm_named(imported, "v1")->stop_timeout, 1800);
    EXPECT_EQ(vm_named(imported, "v1")->start_timeout, 120) << "less would not do";
    EXPECT_THAT(findings_about(imported, "v1"), HasSubstr("monitor on-fail=ignore"));
    EXPECT_THAT(findings_about(imported, "v2"), IsEmpty());
}

TEST(ClusterOptions, of_a_time_are_named_wherever_they_stand) {
    Cluster cluster;
    cluster.resources = {virtual_domain("v1")};
    const Xml rule{"rule", {{"id", "r"}, {"score", "0"}}, {}};
    cluster.more = {{"rsc_defaults", {}, {{"meta_attributes", {{"id", "m"}}, {rule}}}}};
    Xml cib = cluster.cib();
    Xml& configuration = *cib.child("configuration");
    configuration.child("crm_config")->add({"cluster_property_set", {{"id", "p"}}, {rule}});
    configuration.child("nodes")->children[0].add({"utilization", {{"id", "u"}}, {rule}});
    const auto imported = import_cib(cib, {});
    ASSERT_TRUE(imported);
    for (const char* where : {"rsc_defaults", "cluster options", "a"}) {
        EXPECT_THAT(findings_about(*imported, where), HasSubstr("rule-based")) << where;
    }
}

TEST(ClusterOptions, with_which_twinsite_cannot_work_are_in_the_way) {
    for (const auto& [name, value] : Pairs{{"stop-all-resources", "true"},
                                           {"enable-startup-probes", "no"},
                                           {"startup-fencing", "0"},
                                           {"is-managed-default", "false"},
                                           {"symmetric_cluster", "off"}}) {
        Cluster cluster;
        cluster.properties.emplace_back(name, value);
        const Imported imported = cluster.import();
        ASSERT_FALSE(imported.findings.empty()) << name;
        EXPECT_EQ(imported.findings.front().severity, Severity::error) << name;
    }
    Cluster cluster;
    cluster.properties.insert(cluster.properties.end(),
                              {{"stop-all-resources", "false"}, {"startup-fencing", "true"}});
    EXPECT_THAT(findings_about(cluster.import(), "stop-all-resources"), IsEmpty());
}

Xml defaults(const std::string& section, const Pairs& pairs) {
    Xml set{"meta_attributes", {{"id", section + "-options"}}, {}};
    for (const auto& [name, value] : pairs) {
        set.add({"nvpair", {{"id", section + name}, {"name", name}, {"value", value}}, {}});
    }
    return {section, {}, {set}};
}

TEST(ClusterDefaults, that_twinsite_inherits_are_named) {
    Cluster cluster;
    cluster.resources = {virtual_domain("v1")};
    cluster.more = {defaults("rsc_defaults", {{"resource-stickiness", "100"},
                                              {"is-managed", "false"},
                                              {"target-role", "Started"}}),
                    defaults("op_defaults", {{"timeout", "10min"}, {"on-fail", "block"}})};
    const Imported imported = cluster.import();
    EXPECT_THAT(findings_about(imported, "rsc_defaults"),
                HasSubstr("will inherit is-managed=false"));
    EXPECT_THAT(findings_about(imported, "op_defaults"), HasSubstr("will inherit on-fail=block"));
    EXPECT_EQ(vm_named(imported, "v1")->stop_timeout, 600);
    EXPECT_THAT(findings_about(imported, "v1"), HasSubstr("migrate_from 10min (120s)"));
}

TEST(ClusterDefaults, of_pacemaker_1_1_decide_the_failback) {
    for (const auto& [stickiness, failback] : std::vector<std::pair<std::string, Failback>>{
             {"1000", Failback::manual}, {"0", Failback::automatic}}) {
        Cluster cluster;
        cluster.resources = {virtual_domain("v1")};
        cluster.constraints = {location("l", "v1", "a", "100")};
        cluster.properties.emplace_back("default-resource-stickiness", stickiness);
        EXPECT_EQ(cluster.import().topology.policy.failback, failback) << stickiness;
    }
}

TEST(ImportedCib, may_lack_its_schema) {
    Cluster cluster;
    Xml cib = cluster.cib();
    cib.attributes.clear(); // as "crm configure save xml" writes it
    EXPECT_TRUE(import_cib(cib, {}));
}

TEST(ImportedNodes, say_that_one_takes_nothing_now) {
    Cluster cluster;
    Xml cib = cluster.cib();
    Xml& node = cib.child("configuration")->child("nodes")->children[0];
    node.children[0].add({"nvpair", {{"id", "s"}, {"name", "standby"}, {"value", "on"}}, {}});
    const auto imported = import_cib(cib, {});
    ASSERT_TRUE(imported);
    EXPECT_THAT(findings_about(*imported, "a"), HasSubstr("it is in standby"));
    EXPECT_THAT(findings_about(*imported, "b"), IsEmpty());
}

TEST(ImportedVm, is_bound_by_its_group_as_far_as_the_group_binds) {
    const auto second = [](const Pairs& meta) {
        Cluster cluster;
        cluster.resources = {
            collection("group", "g", {virtual_domain("v1"), virtual_domain("v2")}, meta)};
        return *vm_named(cluster.import(), "v2");
    };
    EXPECT_EQ(second({}).group, "group1");
    EXPECT_EQ(second({}).after, std::vector<std::string>{"v1"});
    EXPECT_EQ(second({{"collocated", "false"}}).group, "");
    EXPECT_THAT(second({{"ordered", "false"}}).after, IsEmpty());
}

TEST(ImportedVm, has_the_times_of_its_own_operations_before_those_of_its_template) {
    const auto stop = [](const char* time) {
        return Xml{
            "operations",
            {},
            {{"op", {{"id", time}, {"name", "stop"}, {"interval", "0"}, {"timeout", time}}, {}}}};
    };
    Cluster cluster;
    Xml pattern = virtual_domain("pattern");
    pattern.name = "template";
    pattern.add(stop("20min"));
    const auto vm = [](const char* id, std::vector<Xml> children) {
        return Xml{"primitive", {{"id", id}, {"template", "pattern"}}, std::move(children)};
    };
    cluster.resources = {pattern, vm("v1", {stop("100s")}), vm("v2", {})};
    const Imported imported = cluster.import();
    EXPECT_EQ(vm_named(imported, "v1")->stop_timeout, 180) << "more than it had";
    EXPECT_EQ(vm_named(imported, "v2")->stop_timeout, 1200);
}

TEST(ClusterOptions, are_the_same_however_a_value_is_written) {
    Cluster cluster;
    cluster.properties.insert(cluster.properties.end(),
                              {{"concurrent-fencing", "yes"}, {"load-threshold", "1000%"}});
    EXPECT_THAT(findings_about(cluster.import(), "cluster options"), IsEmpty());
}

TEST(ImportedVm, on_storage_that_is_no_lun_is_said_to_be_there) {
    const Xml files = primitive("fs", "ocf:heartbeat:Filesystem", {{"device", "/dev/drbd0"}});
    Cluster grouped;
    grouped.resources = {drbd("r0"), collection("group", "g", {files, virtual_domain("v1")})};
    grouped.constraints = {colocation("c", "g", "ms_r0")};
    Cluster bound;
    bound.resources = {drbd("r0"), collection("clone", "everywhere", {files}),
                       virtual_domain("v1")};
    bound.constraints = {colocation("c", "everywhere", "ms_r0"), order("o", "everywhere", "v1")};
    for (const Cluster& cluster : {grouped, bound}) {
        const Imported imported = cluster.import();
        EXPECT_THAT(findings_about(imported, "/vms/v1/luns"), HasSubstr("it depends on fs"));
        EXPECT_THAT(findings_about(imported, "g"), IsEmpty());
    }
}

TEST(ImportedParameters, that_state_a_default_are_no_loss) {
    const auto lost = [](const std::string& kind, const Pairs& parameters) {
        Cluster cluster;
        cluster.resources = {primitive("x", kind, parameters, {{"allow-migrate", "true"}})};
        return findings_about(cluster.import(), "x");
    };
    const std::string vm = "ocf:heartbeat:VirtualDomain";
    EXPECT_THAT(lost(vm, {{"config", "/x"}, {"force_stop", "0"}, {"migration_speed", "0"}}),
                IsEmpty());
    EXPECT_THAT(lost(vm, {{"force_stop", "yes"}}), HasSubstr("does not store force_stop"));
    EXPECT_THAT(lost(vm, {{"copyindirs", "/x"}}), HasSubstr("agent does not support copyindirs"));
    const Pairs pdu{{"ip", "10.0.1.1"}, {"pcmk_host_map", "a:1"}, {"community_file", "/x"}};
    const auto pdu_with = [&](const std::string& name, const std::string& value) {
        Pairs all = pdu;
        all.emplace_back(name, value);
        return lost("stonith:fence_netpdu", all);
    };
    EXPECT_THAT(pdu_with("pcmk_reboot_timeout", "60s"), IsEmpty());
    EXPECT_THAT(pdu_with("power_timeout", "20"), IsEmpty());
    EXPECT_THAT(pdu_with("settle_time", "5"), HasSubstr("does not store settle_time"));
    EXPECT_THAT(pdu_with("pcmk_delay_max", "10"), HasSubstr("does not store pcmk_delay_max"));
}

TEST(ImportedVm, counts_for_more_than_its_memory_where_the_cluster_did) {
    Cluster cluster;
    Xml vm = virtual_domain("v1");
    vm.add({"utilization",
            {{"id", "u"}},
            {{"nvpair", {{"id", "u1"}, {"name", "cpu"}, {"value", "2"}}, {}},
             {"nvpair", {{"id", "u2"}, {"name", "host_memory"}, {"value", "512"}}, {}}}});
    cluster.resources = {vm};
    EXPECT_THAT(findings_about(cluster.import(), "placement-strategy"), IsEmpty());
    cluster.properties.emplace_back("placement-strategy", "balanced");
    const Imported imported = cluster.import();
    EXPECT_THAT(findings_about(imported, "placement-strategy"), HasSubstr("their cpu utilization"));
    EXPECT_EQ(vm_named(imported, "v1")->memory_mib, 512);
}

TEST(ClusterOptions, may_count_on_watchdogs_without_a_device) {
    const auto isolation = [](const Pairs& more) {
        Cluster cluster;
        cluster.properties = {{"cluster-name", "c"}};
        cluster.properties.insert(cluster.properties.end(), more.begin(), more.end());
        const Imported imported = cluster.import();
        return std::string(to_string(imported.topology.policy.isolation)) +
               imported.topology.nodes[0].watchdog;
    };
    EXPECT_EQ(isolation({{"stonith-watchdog-timeout", "10s"}}), "majority/dev/watchdog");
    EXPECT_EQ(isolation({{"stonith-watchdog-timeout", "-1"}, {"have-watchdog", "true"}}),
              "majority/dev/watchdog");
    EXPECT_EQ(isolation({{"stonith-watchdog-timeout", "10"}, {"have-watchdog", "false"}}),
              "keep-home");
    EXPECT_EQ(isolation({{"stonith-watchdog-timeout", "0"}}), "keep-home");
    EXPECT_EQ(isolation({{"stonith-watchdog-timeout", "10"}, {"no-quorum-policy", "freeze"}}),
              "keep-home/dev/watchdog");
}

} // namespace
} // namespace twinsite::site
