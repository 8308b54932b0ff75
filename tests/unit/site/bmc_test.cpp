// A node's BMC: the fence device and levels that it becomes, and what it cannot prove.
#include "lib/site/model/fence_devices.hpp"
#include "tests/support/topologies.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/site/change.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/ids.hpp>
#include <twinsite/site/render.hpp>
#include <twinsite/site/what_if.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

namespace twinsite::site {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

const Bmc ipmi{.address = "10.77.3.12",
               .user = "fencer",
               .secret_file = "/etc/twinsite/bmc.secret",
               .system = ""};

/// The example, in which rz1-b has a BMC, and its outlet only where PDU.
Topology with_bmc(bool pdu = true, Isolation isolation = Isolation::keep_home) {
    Topology topology = testing::example_topology();
    topology.policy.isolation = isolation;
    for (Node& node : topology.nodes) {
        node.watchdog = isolation == Isolation::keep_home ? "" : "/dev/watchdog";
    }
    topology.nodes[1].bmc = ipmi;
    if (!pdu) {
        topology.nodes[1].power.clear();
    }
    return topology;
}

const Xml& part(const Xml& cib, const char* section) {
    static const Xml none;
    const Xml* found = cib.child("configuration")->child(section);
    return found == nullptr ? none : *found;
}

std::string parameters(const Topology& topology) {
    const Xml cib = render_cib(topology);
    const Xml* device = part(cib, "resources").child_with_id("fence_rz1-b_bmc");
    std::string all;
    for (const Xml& pair : device->child("instance_attributes")->children) {
        if (!pair.get("name").starts_with("pcmk_")) {
            all += fmt::format("{}={} ", pair.get("name"), pair.get("value"));
        }
    }
    return fmt::format("{} {}", device->get("type"), all);
}

TEST(Bmc, becomes_a_device_of_the_usual_agents_without_its_password) {
    Topology topology = with_bmc();
    EXPECT_EQ(parameters(topology), "fence_ipmilan ip=10.77.3.12 lanplus=1 username=fencer "
                                    "password_script=head -n1 /etc/twinsite/bmc.secret ");
    topology.nodes[1].bmc = {.address = "fd00::12",
                             .type = "redfish",
                             .port = 8443,
                             .user = "fencer",
                             .secret_file = "/etc/a$b",
                             .system = "/redfish/v1/Systems/2",
                             .self_signed = true};
    EXPECT_EQ(parameters(topology),
              "fence_redfish ip=[fd00::12] ipport=8443 username=fencer "
              "password_script=head -n1 '/etc/a$b' systems_uri=/redfish/v1/Systems/2 "
              "ssl_insecure=1 ");
}

TEST(Bmc, is_found_again_in_the_script_that_reads_its_password) {
    const std::vector<std::pair<std::string, std::string>> cases{
        {password_script_for("/etc/x"), "/etc/x"},
        {password_script_for("/etc/a$b"), "/etc/a$b"},
        {"cat /etc/x", "/etc/x"},
        {"/bin/cat '/etc/x'", "/etc/x"},
        {"/usr/bin/head -n 1 /etc/x", "/etc/x"},
        {"head -n2 /etc/x", ""},
        {"cat /etc/a$b", ""},
        {"cat /etc/x /etc/y", ""},
        {"/usr/local/bin/vault-read", ""},
        {"", ""}};
    for (const auto& [script, file] : cases) {
        EXPECT_EQ(file_in_password_script(script), file) << script;
    }
}

/// "INDEX DEVICES" of rz1-b, with the ids of the levels.
std::vector<std::string> levels(const Topology& topology, std::set<std::string>& ids) {
    std::vector<std::string> all;
    const Xml cib = render_cib(topology);
    for (const Xml& level : part(cib, "fencing-topology").children) {
        if (level.get("target") == "rz1-b") {
            all.push_back(fmt::format("{} {}", level.get("index"), level.get("devices")));
            ids.insert(fmt::format("{} {}", level.get("id"), level.get("index")));
        }
    }
    return all;
}

TEST(Bmc, is_tried_before_the_pdus) {
    const std::string bmc = "fence_rz1-b_bmc";
    const std::string pdu = "fence_rz1-b";
    const auto allowed = [](const std::string& device) {
        return "arbiter-allowed," + device + ",arbiter-noted";
    };
    const struct {
        bool has_pdu;
        Isolation isolation;
        std::vector<std::string> levels;
    } cases[]{{true, Isolation::keep_home, {"1 " + bmc, "2 " + pdu}},
              {false, Isolation::keep_home, {}}, // one device needs no level
              {true, Isolation::majority, {"1 " + bmc, "2 " + pdu, "3 watchdog"}},
              {false, Isolation::majority, {"1 " + bmc, "2 watchdog"}},
              {true,
               Isolation::arbitrated,
               {"1 arbiter-contained", "2 " + allowed(bmc),
                "3 arbiter-allowed-2," + pdu + ",arbiter-noted-2", "4 arbiter-dead"}},
              {false,
               Isolation::arbitrated,
               {"1 arbiter-contained", "2 " + allowed(bmc), "3 arbiter-dead"}}};
    std::set<std::string> ids;
    for (const auto& each : cases) {
        EXPECT_EQ(levels(with_bmc(each.has_pdu, each.isolation), ids), each.levels);
        Topology without = with_bmc(each.has_pdu, each.isolation);
        without.nodes[1].bmc.reset();
        levels(without, ids);
    }
    // Where only the index of a level changes, Pacemaker's fencer keeps the old one as well.
    std::set<std::string> names;
    for (const std::string& id : ids) {
        EXPECT_TRUE(names.insert(split(id).front()).second) << id << ": an id has two indices";
        EXPECT_LE(split(id).back(), std::to_string(last_fencing_level));
    }
}

TEST(Bmc, can_follow_the_pdus) {
    Topology topology = with_bmc();
    topology.policy.pdu_before_bmc = true;
    std::set<std::string> ids;
    EXPECT_THAT(levels(topology, ids),
                ::testing::ElementsAre("1 fence_rz1-b", "2 fence_rz1-b_bmc"));
}

TEST(Bmc, leaves_the_levels_of_an_admin_alone) {
    for (const int index : {1, 2, 3, 4, last_fencing_level + 1}) {
        Xml live = render_cib(testing::example_topology());
        const Xml theirs{"fencing-level",
                         {{"id", "theirs"},
                          {"target", "rz1-b"},
                          {"index", std::to_string(index)},
                          {"devices", "fence_other"}},
                         {}};
        live.child("configuration")->ensure("fencing-topology").add(theirs);
        const auto merged = merge_cib(live, render_cib(with_bmc()));
        if (index <= 2) {
            ASSERT_FALSE(merged) << index;
            EXPECT_THAT(merged.error().message, HasSubstr("give it an index above 4"));
            continue;
        }
        ASSERT_TRUE(merged) << merged.error().message;
        const Xml* kept = part(*merged, "fencing-topology").child_with_id("theirs");
        ASSERT_NE(kept, nullptr) << index;
        EXPECT_EQ(to_text(*kept), to_text(theirs));
    }
}

std::string about_power(const Topology& topology) {
    std::string codes;
    for (const Finding& finding : check(topology)) {
        if (finding.where.starts_with("/nodes/rz1-b/power")) {
            codes += finding.code + " ";
        }
    }
    return codes;
}

TEST(Bmc, alone_cannot_prove_that_a_host_has_lost_its_power) {
    EXPECT_EQ(about_power(with_bmc()), "");
    EXPECT_EQ(about_power(with_bmc(false)), "bmc-without-pdu ");
    EXPECT_EQ(about_power(with_bmc(false, Isolation::majority)), "") << "its watchdog does";
}

TEST(Bmc, is_of_no_use_on_the_only_network_of_the_cluster) {
    Topology topology = with_bmc();
    Node& node = topology.nodes[1];
    node.bmc->address = "10.77.1.112";
    EXPECT_EQ(about_power(topology), "") << "Corosync has a second network";
    node.cluster_addresses.resize(1);
    EXPECT_EQ(about_power(topology), "bmc-on-cluster-network ");
    topology.pdus[0].address = "10.77.9.31";
    EXPECT_EQ(about_power(topology), "") << "the PDU is reached by another one";
    topology.pdus[0].address = "10.77.1.31";
    node.bmc->address = "10.77.3.112";
    EXPECT_EQ(about_power(topology), "");
}

TEST(Bmc, has_an_address_of_its_own) {
    Topology topology = with_bmc();
    topology.nodes[0].bmc = ipmi;
    EXPECT_EQ(about_power(topology), "duplicate-identity ");
    topology.nodes[0].bmc->port = 6231; // a controller for several hosts
    EXPECT_EQ(about_power(topology), "");
}

/// What becomes of rosa, which runs on rz1-b.
std::string fate_of_rosa(const Topology& topology, const std::vector<std::string>& events) {
    const Outcome outcome = what_if(topology, parse_failure(topology, events).value());
    return std::string(to_string(outcome.vms[1].fate)) + (outcome.needs_go_live ? " go-live" : "") +
           (outcome.remarks.empty() ? "" : " remark");
}

TEST(Bmc, is_silent_when_its_host_has_lost_its_power) {
    const struct {
        bool pdu;
        Isolation isolation;
        std::string event;
        std::string fate;
    } cases[]{{true, Isolation::keep_home, "node:rz1-b", "restarts"},
              {true, Isolation::keep_home, "power:rz1-b", "restarts"},
              {false, Isolation::keep_home, "node:rz1-b", "restarts remark"},
              {false, Isolation::keep_home, "power:rz1-b", "stops go-live"},
              {false, Isolation::majority, "power:rz1-b", "restarts"}};
    for (const auto& each : cases) {
        Topology topology = with_bmc(each.pdu, each.isolation);
        topology.witness = each.isolation == Isolation::majority ? "192.0.2.9" : "";
        EXPECT_EQ(fate_of_rosa(topology, {each.event}), each.fate) << each.event << each.pdu;
    }
    EXPECT_THAT(parse_failure(with_bmc(), std::vector<std::string>{"power:rz1-x"}).error().message,
                HasSubstr("no node \"rz1-x\""));
}

TEST(Bmc, is_named_while_the_cluster_waits_for_a_proof) {
    ClusterState state;
    const auto says = [&](const Topology& topology) {
        state.quorate = true;
        state.nodes.clear();
        for (const Node& node : topology.nodes) {
            const bool lost = node.name == "rz1-b";
            state.nodes.push_back(
                {.name = node.name, .online = !lost, .unclean = lost, .attributes = {}});
        }
        const auto findings = check_waiting(topology, state, std::nullopt);
        return findings.empty() ? "" : findings[0].problem + ". " + findings[0].remedy;
    };
    EXPECT_THAT(says(with_bmc()), HasSubstr("(BMC 10.77.3.12, outlet 3 of pdu-rz1)"));
    EXPECT_THAT(says(with_bmc()), Not(HasSubstr("unreachable")));
    EXPECT_THAT(says(with_bmc(false)), HasSubstr("its BMC is unreachable if it has lost power"));
}

} // namespace
} // namespace twinsite::site
