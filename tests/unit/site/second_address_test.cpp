// A target with a portal in each of two storage networks.
#include "tests/support/topologies.hpp"

#include <twinsite/config/topology_file.hpp>
#include <twinsite/site/check.hpp>
#include <twinsite/site/render.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace twinsite::site {
namespace {

using ::testing::ElementsAre;

constexpr const char* other_network = "10.88.2.101";

class SecondAddress : public ::testing::Test {
protected:
    SecondAddress() { red.second_address = {.ip = other_network, .prefix = 24, .nic = "storage1"}; }

    Topology topology = testing::example_topology();
    Lun& red = topology.luns.front();
};

const Xml* find_id(const Xml& xml, std::string_view id) {
    if (xml.get("id") == id) {
        return &xml;
    }
    for (const Xml& child : xml.children) {
        if (const Xml* found = find_id(child, id)) {
            return found;
        }
    }
    return nullptr;
}

std::string parameter(const Xml& primitive, std::string_view name) {
    for (const Xml& pair : primitive.child("instance_attributes")->children) {
        if (pair.get("name") == name) {
            return std::string(pair.get("value"));
        }
    }
    return {};
}

TEST_F(SecondAddress, service_port_is_set_for_addresses_that_start_first) {
    const auto port_of = [&](std::string_view id) {
        const Xml cib = render_cib(topology);
        return parameter(*find_id(cib, id), "service_port");
    };
    EXPECT_EQ(port_of("address_red"), "3260");
    EXPECT_EQ(port_of("address2_red"), "3260");
    red.target.implementation = "tgt";
    EXPECT_EQ(port_of("address_red"), "");
}

TEST_F(SecondAddress, comes_before_the_target_that_listens_on_it) {
    const Xml cib = render_cib(topology);
    const Xml* group = find_id(cib, "lun_red");
    ASSERT_NE(group, nullptr);
    std::vector<std::string> members;
    for (const Xml& member : group->children) {
        members.emplace_back(member.get("id"));
    }
    EXPECT_THAT(members, ElementsAre("address_red", "address2_red", "target_red"));
    EXPECT_EQ(parameter(*find_id(cib, "target_red"), "portals"),
              red.address.ip + ":3260 10.88.2.101:3260");
    EXPECT_EQ(parameter(*find_id(cib, "address2_red"), "nic"), "storage1");
    // One lost network is no reason to move: guests may reach it through the other.
    EXPECT_EQ(parameter(*find_id(cib, "address2_red"), "check_link_status"), "false");
    EXPECT_EQ(parameter(*find_id(cib, "address_red"), "check_link_status"), "");
}

TEST_F(SecondAddress, is_a_way_to_the_disk_like_the_first) {
    const Vm& rot = topology.vms.front();
    const auto errors = [&](const std::string& host) {
        const Xml domain{"domain",
                         {},
                         {{"devices",
                           {},
                           {{"disk",
                             {{"type", "network"}, {"device", "disk"}},
                             {{"source",
                               {{"protocol", "iscsi"}, {"name", red.target.iqn + "/0"}},
                               {{"host", {{"name", host}, {"port", "3260"}}, {}}}},
                              {"target", {{"dev", "vda"}}, {}}}}}}}};
        const auto findings = check_domain(topology, rot, domain);
        return std::ranges::count(findings, std::string("vm-disk-not-on-lun"), &Finding::code);
    };
    EXPECT_EQ(errors(other_network), 0);
    EXPECT_EQ(errors(red.address.ip), 0);
    EXPECT_GT(errors("10.99.2.101"), 0);
}

TEST_F(SecondAddress, belongs_to_one_lun_alone_and_stands_beside_a_first) {
    topology.luns.back().second_address = red.second_address;
    EXPECT_TRUE(std::ranges::any_of(check(topology), [](const Finding& finding) {
        return finding.problem.find(other_network) != std::string::npos;
    }));
    const auto alone = config::parse_topology(testing::example_with(
        "\"address\": { \"ip\": \"10.77.2.101\"", "\"second_address\": { \"ip\": \"10.77.2.101\""));
    ASSERT_TRUE(alone);
    EXPECT_TRUE(std::ranges::any_of(alone->findings, [](const Finding& finding) {
        return finding.problem == "a second address requires a first address";
    }));
}

} // namespace
} // namespace twinsite::site
