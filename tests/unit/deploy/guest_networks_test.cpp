#include <twinsite/base/text.hpp>
#include <twinsite/deploy/frame_probe.hpp>
#include <twinsite/deploy/guest_networks.hpp>

#include <gmock/gmock.h>

namespace twinsite::deploy {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class GuestNetworks : public ::testing::Test {
protected:
    static std::string text_of(const Result<std::vector<Program>>& commands) {
        std::string text = commands ? "" : commands.error().message;
        for (const Program& command : commands.value_or(std::vector<Program>())) {
            text += join(command.argv, " ") + "\n";
        }
        return text;
    }
    [[nodiscard]] std::string planned(const site::Network& network) const {
        return text_of(network_commands(network, links));
    }
    void add_dmz() {
        links.push_back({"ts-dmz", "bridge", "", "", "twinsite: VLAN 20 on br0", 0, 1500, true});
        links.push_back({"tv-dmz", "vlan", "ts-dmz", "bond0", "", 20, 1500, true});
    }

    site::Network dmz{"dmz", "br0", "", 20};
    Links links = parse_links(R"([
        {"ifname": "eno1", "master": "bond0", "flags": ["UP"]},
        {"ifname": "eno2", "addr_info": [{"scope": "link"}]},
        {"ifname": "eno3", "flags": ["UP"], "addr_info": [{"scope": "global"}]},
        {"ifname": "bond0", "master": "br0", "flags": ["UP"], "linkinfo": {"info_kind": "bond"}},
        {"ifname": "vnet0", "master": "br0", "linkinfo": {"info_kind": "tun"}},
        {"ifname": "br0", "linkinfo": {"info_kind": "bridge"}, "addr_info": [{"scope": "global"}]},
        {"ifname": "br0.9", "link": "br0", "linkinfo": {"info_kind": "vlan", "info_data": {"id": 9}}},
        {"ifname": "aware", "mtu": 9000,
         "linkinfo": {"info_kind": "bridge", "info_data": {"vlan_filtering": 1}}},
        {"ifname": "ovs", "linkinfo": {"info_kind": "openvswitch"}}])")
                      .value();
};

TEST_F(GuestNetworks, each_kind_of_parent_gets_its_kind_of_port) {
    EXPECT_THAT(planned(dmz), AllOf(HasSubstr("add link bond0 name tv-dmz type vlan id 20"),
                                    HasSubstr("disable_ipv6=1"), Not(HasSubstr("dev br0"))));
    EXPECT_THAT(planned({"a", "aware", "", 7}),
                AllOf(HasSubstr("tp-a mtu 9000 address fe:"), HasSubstr("vid 7 pvid untagged")));
    EXPECT_THAT(planned({"a", "ovs", "", 7}), HasSubstr("add-port ovs tv-a tag=7"));
    EXPECT_THAT(planned({"a", "", "eno2"}), HasSubstr("set dev eno2 master ts-a"));
    EXPECT_THAT(planned({"a", "", "eno3", 7}), Not(HasSubstr("dev eno3")));
    EXPECT_EQ(planned({"a", "br0"}), "");
}

TEST_F(GuestNetworks, nothing_is_taken_from_the_host) {
    EXPECT_THAT(planned({"a", "", "eno3"}), HasSubstr("has an address of the host"));
    EXPECT_THAT(planned({"a", "", "bond0"}), HasSubstr("is a port of br0"));
    EXPECT_THAT(planned({"a", "", "eno1", 7}), HasSubstr("is a port of bond0"));
    EXPECT_THAT(planned({"a", "br0", "", 9}), HasSubstr("already has VLAN 9"));
    EXPECT_THAT(planned({"a", "eno2"}), HasSubstr("there is no bridge eno2"));
    links.push_back({.name = "ts-dmz", .kind = "bridge", .has_address = true});
    EXPECT_THAT(planned(dmz), HasSubstr("is not twinsite's"));
    EXPECT_EQ(text_of(removal_commands({}, links)), "");
}

TEST_F(GuestNetworks, a_change_or_a_repair_leaves_the_guests_connected) {
    add_dmz();
    links.push_back({"vnet1", "tun", "ts-dmz"});
    EXPECT_EQ(planned(dmz), "");
    dmz.vlan = 21;
    EXPECT_THAT(planned(dmz), AllOf(HasSubstr("delete dev tv-dmz"), HasSubstr("id 21"),
                                    Not(HasSubstr("vnet1")), Not(HasSubstr("type bridge"))));
    EXPECT_THAT(text_of(removal_commands({}, links)), HasSubstr("a guest is still connected"));
    links.pop_back();
    EXPECT_EQ(text_of(removal_commands({dmz}, links)), "");
    EXPECT_EQ(text_of(removal_commands({}, links)),
              "ip link delete dev tv-dmz\nip link delete dev ts-dmz\n");
}

TEST(FrameProbe, a_host_that_only_sends_or_only_receives_is_apart) {
    using Groups = std::vector<HeardHosts>;
    EXPECT_EQ(connected_groups({{0, {1, 2}}, {1, {0, 2}}, {2, {0, 1}}}), (Groups{{0, 1, 2}}));
    EXPECT_EQ(connected_groups({{0, {}}, {1, {0, 2}}, {2, {0, 1}}}), (Groups{{1, 2}, {0}}));
    EXPECT_EQ(connected_groups({{0, {1}}, {1, {0}}, {2, {3}}, {3, {2}}}), (Groups{{0, 1}, {2, 3}}));
}

} // namespace
} // namespace twinsite::deploy
