// Fence devices and fencing levels.
#include "tests/unit/import/cib_pieces.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::site {
namespace {

using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

Cluster fenced(std::vector<Xml> devices) {
    Cluster cluster;
    cluster.resources = std::move(devices);
    return cluster;
}

std::string outlets(const Imported& imported, std::string_view node) {
    std::string all;
    for (const Outlet& outlet : imported.topology.node(node)->power) {
        all += outlet.pdu + ":" + outlet.outlet + " ";
    }
    return all;
}

TEST(ImportedPower, comes_from_every_form_that_names_outlets) {
    const std::vector<std::pair<std::string, Pairs>> devices{
        {"stonith:fence_apc_snmp", {{"ip", "10.0.1.1"}, {"port", "1,2"}, {"pcmk_host_list", "a"}}},
        {"stonith:fence_apc_snmp", {{"ipaddr", "10.0.1.1"}, {"pcmk_host_map", "a:1,2"}}},
        {"stonith:fence_emerson", {{"ip", "10.0.1.1"}, {"pcmk_host_map", "a=1,2;zz=3"}}},
        {"stonith:external/rackpdu",
         {{"pduip", "10.0.1.1"}, {"hostlist", "a"}, {"outletlist", "1 2"}, {"community", "x"}}},
        {"stonith:fence_raritan_px3",
         {{"ip", "10.0.1.1"}, {"plug", "1,2"}, {"pcmk_host_list", "a"}}}};
    for (const auto& [kind, parameters] : devices) {
        const Imported imported = fenced({primitive("f", kind, parameters)}).import();
        EXPECT_EQ(outlets(imported, "a"), "pdu-s1:1 pdu-s1:2 ") << kind;
        EXPECT_THAT(findings_about(imported, "f"), Not(HasSubstr("not-placed"))) << kind;
    }
}

TEST(ImportedPower, speaks_the_version_that_the_agent_spoke) {
    const auto version = [](const std::string& kind, Pairs more) {
        more.insert(more.end(), {{"ip", "10.0.1.1"}, {"pcmk_host_map", "a:1"}});
        const Imported imported = fenced({primitive("f", kind, more)}).import();
        return imported.topology.pdus.at(0).snmp.version;
    };
    EXPECT_EQ(version("stonith:fence_apc_snmp", {}), "1");
    EXPECT_EQ(version("stonith:fence_apc_snmp", {{"snmp_version", "2c"}}), "2c");
    EXPECT_EQ(version("stonith:fence_ipdu", {{"username", "x"}}), "3");
    EXPECT_EQ(version("stonith:fence_netpdu", {{"username", "x"}}), "3");
    EXPECT_EQ(version("stonith:fence_netpdu", {{"community_file", "/etc/x"}}), "1");
}

TEST(ImportedPower, is_not_guessed_from_names_on_the_pdu) {
    const Imported imported =
        fenced({primitive("f", "stonith:apcmastersnmp",
                          {{"ipaddr", "10.0.1.2"}, {"port", "161"}, {"community", "geheim"}})})
            .import();
    EXPECT_THAT(imported.topology.pdus, IsEmpty());
    EXPECT_THAT(findings_about(imported, "f"),
                HasSubstr("does not map cluster nodes to PDU outlets"));
    for (const Finding& finding : imported.findings) {
        EXPECT_THAT(finding.problem + finding.remedy, Not(HasSubstr("geheim")));
    }
}

TEST(ImportedPower, names_each_outlet_once) {
    const Pairs off{{"ip", "10.0.1.1"}, {"plug", "1"}, {"pcmk_host_list", "a"}, {"action", "off"}};
    EXPECT_EQ(outlets(fenced({primitive("f1", "stonith:fence_apc", off),
                              primitive("f2", "stonith:fence_apc", off)})
                          .import(),
                      "a"),
              "pdu-s1:1 ");
}

Xml level(const std::string& id, const std::string& index, const std::string& devices) {
    return {
        "fencing-level", {{"id", id}, {"target", "a"}, {"index", index}, {"devices", devices}}, {}};
}

TEST(FencingLevel, of_other_devices_must_not_meet_that_of_twinsite) {
    Cluster cluster = fenced(
        {primitive("other", "stonith:fence_virsh", {{"ip", "10.0.2.1"}, {"pcmk_host_list", "a"}}),
         primitive("p1", "stonith:fence_apc_snmp", {{"ip", "10.0.1.1"}, {"pcmk_host_map", "a:1"}}),
         primitive("p2", "stonith:fence_apc_snmp",
                   {{"ip", "10.0.1.2"}, {"pcmk_host_map", "a:1"}})});
    cluster.more = {
        {"fencing-topology", {}, {level("l1", "1", "other"), level("l2", "2", "p1,p2")}}};
    const Imported imported = cluster.import();
    EXPECT_THAT(findings_about(imported, "l1"), HasSubstr("Pacemaker merges such levels"));
    EXPECT_EQ(imported.findings.front().severity, Severity::error);
    EXPECT_THAT(findings_about(imported, "l2"), HasSubstr("one with all its PDUs"));
    cluster.more = {
        {"fencing-topology", {}, {level("l1", "3", "other"), level("l2", "1", "p1,p2")}}};
    EXPECT_THAT(findings_about(cluster.import(), "l1"), Not(HasSubstr("merges such levels")));
    EXPECT_THAT(findings_about(cluster.import(), "l2"), IsEmpty());
}

TEST(FencingLevel, of_a_bmc_before_or_after_the_pdus_is_that_of_twinsite) {
    Cluster cluster = fenced(
        {primitive("ipmi", "stonith:fence_ipmilan", {{"ip", "10.0.2.1"}, {"pcmk_host_list", "a"}}),
         primitive("p1", "stonith:fence_apc_snmp",
                   {{"ip", "10.0.1.1"}, {"pcmk_host_map", "a:1"}})});
    const auto says = [&](const std::string& ipmi, const std::string& pdu) {
        cluster.more = {
            {"fencing-topology", {}, {level("l1", ipmi, "ipmi"), level("l2", pdu, "p1")}}};
        const Imported imported = cluster.import();
        return findings_about(imported, "l1") + findings_about(imported, "l2");
    };
    EXPECT_EQ(says("1", "2"), "");
    EXPECT_FALSE(cluster.import().topology.policy.pdu_before_bmc);
    EXPECT_EQ(says("2", "1"), "");
    EXPECT_TRUE(cluster.import().topology.policy.pdu_before_bmc);
    EXPECT_THAT(says("1", "3"), HasSubstr("one level with a node's BMC"));
}

std::string bmc_of_a(const Imported& imported) {
    const auto& bmc = imported.topology.node("a")->bmc;
    return !bmc ? "none"
                : fmt::format("{} {} {} {} {}{}{}", bmc->type, bmc->address, bmc->port, bmc->user,
                              bmc->secret_file, bmc->system, bmc->self_signed ? " unchecked" : "");
}

TEST(ImportedBmc, comes_from_the_devices_that_speak_to_one) {
    const std::string copied = "/etc/twinsite/bmc-a.secret";
    const struct {
        std::string agent;
        Pairs more;
        std::string bmc;
        std::string says;
    } cases[]{{"fence_ipmilan",
               {{"lanplus", "1"}, {"password", "geheim"}},
               "ipmi 10.0.2.1 0 x " + copied,
               "its password was not copied"},
              {"fence_ipmilan",
               {{"lanplus", "1"}, {"ipport", "624"}, {"password_script", "cat /etc/s"}},
               "ipmi 10.0.2.1 624 x /etc/s",
               ""},
              {"fence_ilo4",
               {{"password_script", "/opt/ask"}},
               "ipmi 10.0.2.1 0 x " + copied,
               "it uses password_script"},
              {"fence_idrac",
               {{"passwd_script", "cat /etc/s"}},
               "ipmi 10.0.2.1 0 x /etc/s",
               "it used IPMI 1.5"},
              {"fence_ilo5",
               {{"password_script", "cat /etc/s"}, {"privlvl", "operator"}},
               "ipmi 10.0.2.1 0 x /etc/s",
               "a topology does not store privlvl"},
              {"fence_ilo5",
               {{"password_script", "cat /etc/s"}, {"method", "cycle"}},
               "ipmi 10.0.2.1 0 x /etc/s",
               "it power-cycled the node"},
              {"fence_ilo_ssh",
               {{"password_script", "cat /etc/s"}, {"ipport", "22"}},
               "ipmi 10.0.2.1 0 x /etc/s",
               "fence_ilo_ssh becomes fence_ipmilan"},
              {"fence_redfish",
               {{"password_script", "cat /etc/s"}, {"ssl_insecure", "1"}, {"systems_uri", "/r/1"}},
               "redfish 10.0.2.1 0 x /etc/s/r/1 unchecked",
               ""},
              {"fence_ilo5", {{"pcmk_host_list", "a b"}}, "none", "does not map a cluster node"},
              {"fence_drac5", {}, "none", "does not control PDU outlets"}};
    for (const auto& each : cases) {
        Pairs parameters = each.more;
        if (each.more.empty() || each.more[0].first != "pcmk_host_list") {
            parameters.emplace_back("pcmk_host_list", "a");
        }
        parameters.insert(parameters.end(), {{"ip", "10.0.2.1"}, {"username", "x"}});
        const Imported imported =
            fenced({primitive("f", "stonith:" + each.agent, parameters)}).import();
        EXPECT_EQ(bmc_of_a(imported), each.bmc) << each.agent;
        const std::string said = findings_about(imported, "f");
        EXPECT_THAT(said, each.says.empty() ? ::testing::Matcher<std::string>(::testing::IsEmpty())
                                            : ::testing::Matcher<std::string>(HasSubstr(each.says)))
            << each.agent;
        EXPECT_THAT(said, Not(HasSubstr("geheim")));
    }
}

TEST(ImportedPower, says_whom_else_a_device_fences) {
    const Imported imported =
        fenced({primitive("f", "stonith:fence_apc_snmp",
                          {{"ip", "10.0.1.1"}, {"pcmk_host_map", "A:1;old:3;b"}})})
            .import();
    EXPECT_EQ(outlets(imported, "a"), "pdu-s1:1 ");
    EXPECT_THAT(findings_about(imported, "f"), HasSubstr("it also fences old"));
    EXPECT_THAT(findings_about(imported, "f"), HasSubstr("it lists no outlets for b"));
}

TEST(ImportedPower, never_takes_another_outlet_for_the_same) {
    const auto of_a = [](Pairs parameters) {
        parameters.emplace_back("ip", "10.0.1.1");
        return outlets(fenced({primitive("f", "stonith:fence_apc_snmp", parameters)}).import(),
                       "a");
    };
    EXPECT_EQ(of_a({{"pcmk_host_map", "a:5"}, {"switch", "2"}}), "pdu-s1:2.5 ");
    EXPECT_EQ(of_a({{"pcmk_host_map", "a:5"}, {"switch", "1"}}), "pdu-s1:5 ");
    EXPECT_EQ(of_a({{"pcmk_host_map", "a:2:5,1:6"}}), "pdu-s1:2.5 pdu-s1:6 ");
    EXPECT_EQ(of_a({{"pcmk_host_map", "a:1+2"}, {"plug_separator", "+"}}), "pdu-s1:1 pdu-s1:2 ");
    EXPECT_EQ(of_a({{"port", "1+2"}, {"plug_separator", "+"}, {"pcmk_host_list", "a"}}),
              "pdu-s1:1 pdu-s1:2 ");
}

TEST(ImportedPower, of_a_device_that_was_switched_off_is_doubted) {
    EXPECT_THAT(findings_about(fenced({primitive("f", "stonith:fence_apc_snmp",
                                                 {{"ip", "10.0.1.1"}, {"pcmk_host_map", "a:1"}},
                                                 {{"target-role", "Stopped"}})})
                                   .import(),
                               "f"),
                HasSubstr("it was disabled"));
}

TEST(ImportedPower, minds_no_preference_for_a_node_that_switches) {
    Cluster cluster = fenced(
        {primitive("f", "stonith:fence_apc_snmp", {{"ip", "10.0.1.1"}, {"pcmk_host_map", "a:1"}})});
    cluster.constraints = {location("1", "f", "b", "100"), location("2", "f", "a", "-INFINITY")};
    const Imported imported = cluster.import();
    EXPECT_THAT(findings_about(imported, "1"),
                HasSubstr("import-means-less: it restricts which nodes"));
    EXPECT_THAT(findings_about(imported, "2"), IsEmpty());
}

TEST(ImportedPolicy, is_arbitrated_with_fence_arbiter_under_either_quorum_policy) {
    for (const char* policy : {"freeze", "suicide"}) {
        Cluster cluster;
        cluster.properties = {{"no-quorum-policy", policy}};
        cluster.resources = {
            primitive("arbiter-dead", "stonith:fence_arbiter", {{"step", "dead"}})};
        EXPECT_EQ(cluster.import().topology.policy.isolation, Isolation::arbitrated) << policy;
    }
}

} // namespace
} // namespace twinsite::site
