// Which votes an isolation policy goes with, and what is neither authenticated nor encrypted.
#include "tests/support/topologies.hpp"

#include <twinsite/site/check.hpp>
#include <twinsite/site/what_if.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::site {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using twinsite::testing::example_topology;

std::string problem(const Topology& topology, std::string_view code, std::string_view where) {
    for (const Finding& finding : check(topology)) {
        if (finding.code == code && finding.where == where) {
            return finding.problem;
        }
    }
    return "";
}

/// The example with one more host in rz1.
Topology uneven() {
    Topology topology = example_topology();
    Node third = topology.nodes[1];
    third.name = "rz1-c";
    third.id = 5;
    third.cluster_addresses = {"10.77.1.13", "10.77.2.13"};
    third.storage_address.clear();
    third.migration_address.clear();
    third.power = {{"pdu-rz1", "9"}};
    topology.nodes.push_back(third);
    return topology;
}

TEST(KeepHome, needs_the_same_votes_in_both_sites) {
    Topology topology = uneven();
    EXPECT_THAT(problem(topology, "isolation-policy-incomplete", "/policy/isolation"),
                HasSubstr("rz1 has 3 and rz2 has 2: in a network partition, rz1 has quorum and "
                          "fences the other site, whose guests cannot write with 2 of 5"));
    topology.policy.isolation = Isolation::majority;
    EXPECT_EQ(problem(topology, "isolation-policy-incomplete", "/policy/isolation"), "");
}

TEST(KeepHome, does_not_go_with_a_witness) {
    Topology topology = example_topology();
    topology.witness = "192.0.2.9";
    EXPECT_THAT(problem(topology, "isolation-policy-incomplete", "/witness"),
                HasSubstr("has quorum with 3 of 5 votes"));
    Topology converged = testing::converged_topology();
    std::erase_if(converged.luns, [](const Lun& lun) { return !lun.converged(); });
    converged.witness = "192.0.2.9";
    EXPECT_EQ(problem(converged, "isolation-policy-incomplete", "/witness"), "")
        << "where every LUN is converged it decides which side goes on";
}

TEST(KeepHome, the_smaller_side_of_a_cut_writes_nothing) {
    const Outcome outcome = what_if(uneven(), {.link = true});
    EXPECT_EQ(outcome.luns[0].fate, LunFate::stays);
    EXPECT_EQ(outcome.luns[1].fate, LunFate::stands);
    EXPECT_THAT(outcome.luns[1].promoted_on, IsEmpty());
    EXPECT_THAT(outcome.luns[1].stands_on, ElementsAre("rz2-a"));
    for (const VmOutcome& vm : outcome.vms) {
        EXPECT_EQ(vm.fate, vm.from.starts_with("rz2") ? VmFate::waits : VmFate::stays) << vm.vm;
    }
}

TEST(Wires, what_anybody_may_send_is_told) {
    Topology topology = example_topology();
    EXPECT_EQ(problem(topology, "pdu-not-authenticated", "/pdus/pdu-rz1/snmp"), "");
    for (const char* version : {"1", "2c"}) {
        topology.pdus[0].snmp.version = version;
        EXPECT_THAT(problem(topology, "pdu-not-authenticated", "/pdus/pdu-rz1/snmp"),
                    HasSubstr("pdu-rz1 uses SNMP"));
    }
    topology.pdus[0].snmp.version = "3";
    topology.pdus[0].snmp.auth = "";
    EXPECT_THAT(problem(topology, "pdu-not-authenticated", "/pdus/pdu-rz1/snmp"),
                HasSubstr("without \"auth\""));
    EXPECT_EQ(problem(topology, "corosync-not-encrypted", "/corosync/encryption"), "");
    topology.wire.encryption = false;
    EXPECT_THAT(problem(topology, "corosync-not-encrypted", "/corosync/encryption"),
                HasSubstr("reconfigure the cluster"));
}

} // namespace
} // namespace twinsite::site
