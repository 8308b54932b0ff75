#include "lib/operations/storage/driver.hpp"
#include "tests/unit/operations/fake_storage.hpp"

#include <twinsite/operations/networks.hpp>

#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST(NetworkProbe, names_the_host_that_is_apart_and_never_passes_a_silent_one) {
    testing::FakeStorage fake;
    site::Topology topology = load_topology(fake.env).value();
    topology.networks = {{"dmz", "br0", "", 20}};
    topology.nodes.push_back(topology.nodes.back());
    topology.nodes.back().name = "h3";
    fake.nodes.on_request = nullptr;
    std::vector<std::string> left_out;
    const auto problems = [&](std::map<std::string, std::string> replies) {
        fake.nodes.on_program = [&](const std::string& node, const deploy::Program&) {
            return process::Output{0, replies[node], ""};
        };
        std::string text;
        for (const site::Finding& each : probe_networks(fake.env, topology, left_out)) {
            text += each.code + ": " + each.problem;
        }
        return text;
    };
    const std::pair h1("h1", R"({"ts-dmz": [2]})");
    const std::pair h3("h3", R"({"ts-dmz": [0]})");
    EXPECT_EQ(problems({h1, {"h2", R"({"ts-dmz": []})"}, h3}),
              "network-disconnected: network dmz (VLAN 20 on br0) does not connect h2 to h1, h3");
    EXPECT_THAT(problems({h1, {"h2", R"({"ts-dmz": "no bridge"})"}, h3}),
                HasSubstr("unavailable on h2: no bridge"));
    EXPECT_THAT(left_out, ElementsAre());
    EXPECT_EQ(problems({h1, h3}), "");
    EXPECT_THAT(left_out, ElementsAre(HasSubstr("not tested on h2")));
}

TEST(DiskNames, a_default_name_avoids_the_disks_of_other_vms) {
    testing::FakeStorage fake;
    const site::Topology topology = load_topology(fake.env).value();
    EXPECT_EQ(default_disk_name(topology, "red", "v0"), "red/v0-disk1");
    EXPECT_EQ(default_disk_name(topology, "red", "v1"), "red/v1");
}

} // namespace
} // namespace twinsite::operations
