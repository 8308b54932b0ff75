#include "tests/support/fake_host.hpp"
#include "tests/support/scratch_directory.hpp"
#include "twinsited/uplink_watch.hpp"

#include <twinsite/base/text.hpp>

#include <gtest/gtest.h>

#include <chrono>
#include <set>
#include <string>
#include <vector>

namespace twinsite::daemon {
namespace {

class NetworkPorts : public ::testing::Test {
protected:
    /// br0 is on a VLAN of bond0, and has a guest.
    NetworkPorts() {
        for (const char* file :
             {"br0/bridge/id", "br0/lower_bond0.7", "br0/lower_vnet0", "vnet0/tun_flags",
              "bond0.7/lower_bond0", "bond0/lower_eth0", "bond0/lower_eth1", "eth0/device",
              "eth1/device", "eth2/device", "tunnel/bridge/id", "tunnel/lower_vxlan0"}) {
            set(file, "");
        }
        set("bonding_masters", "bond0\n");
    }
    void set(const std::string& file, const char* text) const {
        static_cast<void>(sysfs.write(file, text));
    }
    [[nodiscard]] Uplinks uplinks() const {
        return read_uplinks({"br0", "tunnel", "missing"}, sysfs.path());
    }

    testing::ScratchDirectory sysfs;
};

TEST_F(NetworkPorts, a_bridge_has_an_uplink_while_one_port_below_it_works) {
    const std::set<std::string> bridge{"br0"};
    EXPECT_EQ(describe_links("bond0.7", sysfs.path()), "");
    set("eth0/operstate", "down\n");
    EXPECT_EQ(uplinks().working, bridge);
    EXPECT_EQ(describe_links("eth2", sysfs.path()), "degraded:bond0 single:eth2");
    set("eth1/bonding_slave/mii_status", "down\n");
    EXPECT_EQ(uplinks().lost, bridge);
    EXPECT_TRUE(uplinks().working.empty());
}

TEST(UplinkEvacuation, needs_a_host_that_has_the_lost_network_and_all_others) {
    const Uplinks own{.working = {"br1"}, .lost = {"br0"}};
    EXPECT_TRUE(is_better_connected_elsewhere(own, {{"b", "br0,br1"}}, "a"));
    EXPECT_FALSE(is_better_connected_elsewhere(own, {{"a", "br0,br1"}}, "a"));
    EXPECT_FALSE(is_better_connected_elsewhere(own, {{"b", "br0"}, {"c", "br1"}}, "a"));
}

TEST(UplinkEvacuation, begins_after_the_grace_period_and_ends_with_the_last_offer) {
    testing::FakeClock clock;
    testing::FakeHost host{clock};
    std::string offers = R"(name="twinsite-bridges" host="b" value="br0")";
    std::string published;
    host.programs = [&](const std::vector<std::string>& words) {
        if (join(words, " ").find("--name=twinsite-uplink") != std::string::npos) {
            published = words.back();
        }
        return process::Output{0, offers, ""};
    };
    UplinkWatch watch;
    const auto look_after = [&](int seconds) {
        clock.pause(std::chrono::seconds(seconds));
        watch.look("a", {.lost = {"br0"}}, "", host,
                   {clock, Deadline::after(clock, Milliseconds(1000))});
        return published;
    };
    EXPECT_EQ(look_after(0), "");
    EXPECT_EQ(look_after(14), "");
    EXPECT_EQ(look_after(1), "--update=lost");
    offers.clear();
    EXPECT_EQ(look_after(1), "--delete");
}

} // namespace
} // namespace twinsite::daemon
