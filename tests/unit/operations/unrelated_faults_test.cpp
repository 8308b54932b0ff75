// Additions and "node replace" in a cluster where something else is broken.
#include "tests/unit/operations/provisioning.hpp"

namespace twinsite::operations {
namespace {

class UnrelatedFaults : public Provisioning {
protected:
    /// It also has the LUN "blue" on h3 and h4, and a second Corosync link.
    static Hosts with_two_luns() {
        Hosts hosts = undeployed();
        edit(hosts, setting({"luns", "blue"}, R"({"home": "west", "mirror": {"port": 7790},
            "target": {"iqn": "iqn.2026-11.com.example:blue"},
            "address": {"ip": "192.0.2.103", "prefix": 24, "nic": "eth0"},
            "volumes": {"one": {"number": 0, "size_mib": 64, "device": "/dev/drbd9",
                "nodes": {"h3": "/dev/vg0/blue_one", "h4": "/dev/vg0/blue_one"}}}})"));
        for (const int n : {1, 2, 3, 4}) {
            edit(hosts, setting({"nodes", fmt::format("h{}", n), "addresses", "cluster"},
                                fmt::format(R"(["192.0.2.{0}", "198.51.100.{0}"])", n)));
        }
        EXPECT_EQ(execute(hosts, DeployRequest()), "") << hosts->reporter.text;
        hosts->cluster.state.resources["mirror_red"].running = {{"h1", true}, {"h2", false}};
        hosts->cluster.state.resources["mirror_blue"].running = {{"h4", true}, {"h3", false}};
        hosts->cluster.state.resources["vm_web"].running = {{"h1"}};
        hosts->reporter.text.clear();
        return hosts;
    }

    static std::string replace(const Hosts& hosts, const std::string& node) {
        auto& host = hosts->hosts[node];
        host.fault = std::exchange(host, {}).fault;
        remove_all(hosts->on(node, "/etc"));
        return execute(hosts, ReplaceNodeRequest{node});
    }

    /// Only "deploy" is refused, and the others warn.
    void expect_tolerated(const Hosts& hosts, const std::string& warning) const {
        EXPECT_EQ(execute(hosts, data), "") << hosts->reporter.text;
        EXPECT_EQ(replace(hosts, "h2"), "") << hosts->reporter.text;
        EXPECT_EQ(hosts->hosts["h2"].disks.size(), 2U);
        EXPECT_THAT(hosts->reporter.text, ::testing::HasSubstr(warning));
        EXPECT_NE(execute(hosts, DeployRequest()), "");
    }

    static constexpr const char* not_ready = "the machines are not ready; nothing was changed";
};

TEST_F(UnrelatedFaults, a_failed_memory_module_refuses_only_its_own_host) {
    const Hosts hosts = with_two_luns();
    hosts->hosts["h3"].fault = [](deploy::NodeReport& report) { report.memory_mib = 4096; };
    expect_tolerated(hosts, "4096 MiB, but the topology says 8192");
    EXPECT_EQ(replace(hosts, "h3"), not_ready);
}

TEST_F(UnrelatedFaults, a_missing_interface_refuses_only_a_lun_that_is_new) {
    const Hosts hosts = with_two_luns();
    hosts->hosts["h3"].fault = [](deploy::NodeReport& report) {
        report.inventory.interfaces = {{"eth1", false, {"192.0.2.3/24"}}};
    };
    expect_tolerated(hosts, "there is no interface eth0");
    EXPECT_EQ(execute(hosts, AddVolumeRequest{"blue/two", 32}), "");

    for (auto& [name, host] : hosts->hosts) {
        host.fault = [](deploy::NodeReport& report) {
            report.versions["drbd-utils"] = ""; // reported once, for the first LUN that needs it
        };
    }
    EXPECT_EQ(execute(hosts, green), not_ready);
}

TEST_F(UnrelatedFaults, a_dead_link_refuses_only_the_host_that_is_set_up) {
    const Hosts hosts = with_two_luns();
    hosts->dead_addresses = {"198.51.100.3"};
    expect_tolerated(hosts, "198.51.100.3: no answer");
    EXPECT_EQ(replace(hosts, "h3"), not_ready);
}

TEST_F(UnrelatedFaults, a_new_host_must_reach_what_the_others_reach) {
    const Hosts hosts = with_two_luns();
    hosts->hosts["h2"].fault = [](deploy::NodeReport& report) {
        for (deploy::ReachReport& each : report.reach) {
            each.error = each.address.starts_with("198.") ? "no answer" : "";
        }
    };
    EXPECT_EQ(replace(hosts, "h2"), not_ready);
}

TEST_F(UnrelatedFaults, a_dead_bmc_refuses_only_its_own_host) {
    const Hosts hosts = with_two_luns();
    hosts->dead_addresses = {"192.0.2.53"};
    expect_tolerated(hosts, "query the BMC of h3");
    EXPECT_THAT(replace(hosts, "h3"), ::testing::HasSubstr("Connection timed out"));
    EXPECT_FALSE(hosts->hosts["h3"].member);
}

TEST_F(UnrelatedFaults, an_unreadable_disk_is_left_alone_and_refuses_only_its_own_lun) {
    const Hosts hosts = with_two_luns();
    hosts->hosts["h3"].fault = [](deploy::NodeReport& report) {
        for (deploy::DiskReport& disk : report.disks) {
            if (disk.device == "/dev/vg0/blue_one") {
                disk = {.device = disk.device, .error = "Input/output error"};
            }
        }
        for (deploy::MirrorReport& mirror : report.mirrors) {
            mirror.copy = deploy::Copy::none;
        }
    };
    expect_tolerated(hosts, "Input/output error");
    EXPECT_EQ(hosts->hosts["h3"].disks.at("/dev/vg0/blue_one").metadata,
              twinsite::testing::FakeHosts::Metadata::used);
    EXPECT_EQ(execute(hosts, AddVolumeRequest{"blue/two", 32}), not_ready);
    EXPECT_EQ(replace(hosts, "h4"), not_ready) << "its old disk may be the only copy";
}

} // namespace
} // namespace twinsite::operations
