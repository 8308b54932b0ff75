// What people keep lists of: VMs with their disks and networks.
#include "tests/support/topologies.hpp"

#include <twinsite/site/ids.hpp>
#include <twinsite/site/vm_list.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::site {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

Xml element(const std::string& name, std::vector<std::pair<std::string, std::string>> attributes,
            std::vector<Xml> children = {}) {
    return {name, std::move(attributes), std::move(children)};
}

class VmList : public ::testing::Test {
protected:
    Topology topology = testing::example_topology();
    ClusterState state;
    Xml cib{"cib", {}, {}};
    std::map<std::string, Xml> domains;

    void SetUp() override {
        for (const Node& node : topology.nodes) {
            state.nodes.push_back({.name = node.name, .online = true, .attributes = {}});
        }
        state.resources["vm_rot"] = {.id = "vm_rot", .running = {{"rz2-b", false}}, .pending = ""};
        for (const char* vm : {"vm_rosa", "vm_blau", "vm_cyan"}) {
            state.resources[vm] = {.id = vm, .running = {}, .pending = ""};
        }
        topology.vms[0].cpus = 0;
        Xml cpus = element("vcpu", {});
        cpus.text = "3";
        domains["rot"] =
            element("domain", {},
                    {cpus, element("devices", {},
                                   {element("interface", {{"type", "bridge"}},
                                            {element("source", {{"bridge", "=br0"}}),
                                             element("mac", {{"address", "52:54:00:00:00:01"}})}),
                                    element("disk", {{"type", "network"}, {"device", "disk"}},
                                            {element("source",
                                                     {{"protocol", "iscsi"},
                                                      {"name", "iqn.2026-11.example:red/0"}},
                                                     {element("host", {{"name", "10.77.2.101"}})}),
                                             element("target", {{"dev", "vda"}})})})});
    }
    void remember(const std::string& node, const std::string& operation, const std::string& code,
                  const std::string& at) {
        cib.ensure("status").add(element(
            "node_state", {{"uname", node}},
            {element("lrm", {},
                     {element("lrm_resources", {},
                              {element("lrm_resource", {{"id", "vm_rot"}},
                                       {element("lrm_rsc_op", {{"operation", operation},
                                                               {"rc-code", code},
                                                               {"last-rc-change", at}})})})})}));
    }
    [[nodiscard]] std::vector<ListedVm> list() const {
        return list_vms(topology, map_sites(topology, state), cib, domains);
    }
};

TEST_F(VmList, has_every_vm_with_what_is_known) {
    const auto vms = list();
    ASSERT_EQ(vms.size(), 4U);
    const ListedVm& rot = vms[0];
    EXPECT_EQ(rot.node + " " + rot.site + " " + rot.state, "rz2-b rz2 running");
    EXPECT_EQ(rot.cpus, 3);
    EXPECT_EQ(rot.memory_mib, 16);
    ASSERT_EQ(rot.disks.size(), 1U);
    EXPECT_EQ(rot.disks[0].volume, "red");
    EXPECT_EQ(rot.disks[0].size_mib, 64);
    EXPECT_EQ(rot.disks[0].devices, std::vector<std::string>{"vda"});
    EXPECT_EQ(vms[1].state, "stopped");
    EXPECT_FALSE(vms[1].networks) << "its domain XML is not here";
}

TEST_F(VmList, knows_since_when_a_vm_is_where_it_runs) {
    const struct {
        const char* node = "";
        const char* operation = "";
        const char* code = "";
        std::optional<std::int64_t> since;
    } cases[]{{"rz2-b", "start", "0", 1790000000},
              {"rz2-b", "migrate_from", "0", 1790000000},
              {"rz2-b", "monitor", "0", std::nullopt}, // found running
              {"rz2-b", "start", "1", std::nullopt},
              {"rz1-a", "start", "0", std::nullopt}}; // it has left since
    for (const auto& each : cases) {
        cib = {"cib", {}, {}};
        remember(each.node, each.operation, each.code, "1790000000");
        EXPECT_EQ(list()[0].since, each.since) << each.node << each.operation << each.code;
    }
}

TEST_F(VmList, is_a_table_for_people_and_one_for_spreadsheets) {
    EXPECT_THAT(to_text(list(), false),
                HasSubstr("\nrot   rz1   rz2-b    running  16 MiB  3                  =br0      "
                          "red 64 MiB (vda)\nrosa  rz1            stopped"));
    const std::string csv = to_csv(list());
    EXPECT_THAT(csv, StartsWith("vm,home,site,node,state,"));
    EXPECT_THAT(csv, HasSubstr("\r\nrot,rz1,rz2,rz2-b,running,16,3,,'=br0 52:54:00:00:00:01,red 64 "
                               "MiB (vda),64\r\n"));
    EXPECT_THAT(csv, HasSubstr("\r\nrosa,rz1,,,stopped,16,1,,,red 64 MiB,64\r\n"));
}

} // namespace
} // namespace twinsite::site
