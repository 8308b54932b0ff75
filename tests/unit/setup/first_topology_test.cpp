#include <twinsite/deploy/first_topology.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::deploy {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class FirstTopology : public ::testing::Test {
protected:
    void SetUp() override {
        request.snmp.user = "fencer";
        request.snmp.secret_file = "/root/secret";
        for (const std::string number : {"1", "2", "3", "4"}) {
            NodeReport& host = reports["h" + number];
            host.name = "h" + number;
            host.memory_mib = 65536;
            host.versions = {{"libvirt", "9.0.0"}, {"QEMU", "7.2.0"}, {"DRBD", "8.4.11"}};
            host.inventory = {.cpus = 8,
                              .interfaces = {{"admin", false, {"203.0.113." + number + "/24"}},
                                             {"eth0", false, {"192.0.2." + number + "/24"}},
                                             {"eth1", false, {"2001:db8::" + number + "/64"}}},
                              .pools = {{"system", 8}}};
            resolved[host.name] = {"192.0.2." + number};
        }
        resolved["h1"] = {"127.0.1.1"};
        reports["h1"].inventory.pools.push_back({"vg0", 1000});
        reports["h4"].inventory.pools = {{"vg1", 100}, {"vg1/thin", 1000}};
    }

    [[nodiscard]] Result<site::Topology> result() const {
        return complete_topology(TRY(requested_topology(request)), reports, resolved,
                                 request.cluster_networks, request.portal_networks);
    }
    [[nodiscard]] std::string error() const {
        const auto topology = result();
        return topology ? "no error" : topology.error().message;
    }

    InitRequest request{.sites = {"east=h1,h2", "west=h3, h4"},
                        .lun_ips = {"east=2001:db8::101", "west=2001:db8::102"},
                        .pdus = {"east=192.0.2.31", "west=192.0.2.32,192.0.2.33"},
                        .outlets = {"h1=1,2", "h2=3", "h3=192.0.2.32:1,192.0.2.33:1"},
                        .bmcs = {"h4=203.0.113.44"}};
    Reports reports;
    ResolvedNames resolved;
};

TEST_F(FirstTopology, uses_multipath_where_qemu_cannot_log_in) {
    reports["h3"].inventory.lacks_qemu_iscsi = true;
    ASSERT_EQ(error(), "no error");
    const site::Topology topology = *result();
    ASSERT_EQ(topology.luns.size(), 2U);
    for (const site::Lun& lun : topology.luns) {
        EXPECT_EQ(lun.address.ip, "");
        EXPECT_EQ(lun.target.portals.at(0).at("h4"), "2001:db8::4");
    }
}

TEST_F(FirstTopology, follows_from_the_options_and_the_hosts) {
    ASSERT_EQ(error(), "no error");
    const site::Topology topology = *result();
    EXPECT_THAT(topology.nodes[0].cluster_addresses, ElementsAre("192.0.2.1", "2001:db8::1"));
    EXPECT_EQ(topology.nodes[0].reserve_mib, 4096);
    EXPECT_FALSE(topology.nodes[1].storage) << "its volume group is full";
    EXPECT_THAT(topology.nodes[2].power,
                ElementsAre(site::Outlet{"pdu-west", "1"}, site::Outlet{"pdu-west-2", "1"}));
    EXPECT_EQ(topology.nodes[3].pool, "vg1/thin");
    EXPECT_EQ(topology.nodes[3].bmc.value_or(site::Bmc()).user, "fencer");
    EXPECT_THAT(topology.luns[1].replicas(),
                ElementsAre(site::Replica{"h1", "/dev/vg0/west_reserved"},
                            site::Replica{"h4", "/dev/vg1/west_reserved"}));
    EXPECT_EQ(topology.luns[1].address, (site::Address{"2001:db8::102", 64, "eth1"}));
    EXPECT_EQ(topology.luns[1].mirror.secret_file, "/etc/twinsite/drbd.secret");
    EXPECT_TRUE(topology.migration.encrypt);
    EXPECT_TRUE(topology.migration.auto_converge);
    EXPECT_EQ(topology.migration.max_downtime_ms, 2000);
    EXPECT_EQ(topology.policy.failback_delay, 120);
}

TEST_F(FirstTopology, takes_overrides_and_names_no_interface_that_differs) {
    request.pools = {"h4=vg1"};
    request.cluster_networks = {"203.0.113.0/25"};
    reports["h4"].inventory.interfaces.back().name = "bond0";
    ASSERT_EQ(error(), "no error");
    EXPECT_EQ(result()->nodes[3].pool, "vg1");
    EXPECT_THAT(result()->nodes[3].cluster_addresses, ElementsAre("203.0.113.4"));
    EXPECT_EQ(result()->luns[0].address.nic, "");
}

TEST_F(FirstTopology, portal_networks_give_multipath_luns_also_between_routed_sites) {
    request.portal_networks = {"2001:db8::/64", "203.0.113.0/30"};
    EXPECT_THAT(error(), HasSubstr("mutually exclusive"));
    request.lun_ips.clear();
    EXPECT_THAT(error(), HasSubstr("h4 has no address in 203.0.113.0/30"));
    request.portal_networks[1] += ",203.0.113.4/30";
    ASSERT_EQ(error(), "no error");
    const site::Topology topology = *result();
    EXPECT_THAT(topology.luns[1].target.portals,
                ElementsAre(site::Fabric{{"h1", "2001:db8::1"}, {"h4", "2001:db8::4"}},
                            site::Fabric{{"h1", "203.0.113.1"}, {"h4", "203.0.113.4"}}));
    EXPECT_EQ(topology.luns[1].address, site::Address());
    EXPECT_NE(topology.luns[0].target.grant_port, topology.luns[1].target.grant_port);
    EXPECT_EQ(topology.nodes[1].storage_address, "2001:db8::2");
}

TEST_F(FirstTopology, every_pair_of_storage_nodes_gets_luns) {
    reports["h2"].inventory.pools.push_back({"vg0", 900});
    reports["h3"].inventory.pools.push_back({"vg0", 900});
    const auto mirrors = [this] {
        std::vector<std::string> all;
        const site::Topology topology = result().value_or(site::Topology());
        all.reserve(topology.luns.size());
        for (const site::Lun& lun : topology.luns) {
            all.push_back(lun.name + " " + lun.members().at(0) + " " + lun.members().at(1));
        }
        return all;
    };
    EXPECT_THAT(mirrors(), ElementsAre("east h1 h4", "west h1 h4"));
    request.lun_ips = {"east=2001:db8::101,2001:db8::103", "west=2001:db8::102,2001:db8::104"};
    EXPECT_THAT(mirrors(), ElementsAre("east h1 h4", "east-2 h2 h3", "west h1 h4", "west-2 h2 h3"));

    reports["h3"].inventory.pools.back().free_mib = 200; // the rest of a system disk
    EXPECT_THAT(error(), HasSubstr("more addresses for west than it has storage nodes"));
    request.lun_ips.clear();
    request.portal_networks = {"2001:db8::/64"};
    EXPECT_THAT(mirrors(), ElementsAre("east h1 h4", "west h1 h4", "east-2 h2 h4"));
}

TEST_F(FirstTopology, the_link_determines_the_resync_rate) {
    EXPECT_EQ(result()->luns[0].mirror.resync_mib, 100);
    request.link_mbit = 10'000;
    EXPECT_EQ(result()->luns[0].mirror.resync_mib, 1070);
    EXPECT_EQ(result()->migration.link_mbit, 10'000);
}

TEST_F(FirstTopology, detects_xen) {
    reports["h1"].xen.dom0 = true;
    EXPECT_THAT(error(), HasSubstr("Xen runs on h1, but not on h2, h3, h4"));
    for (auto& each : reports) {
        each.second.xen = {.dom0 = true, .dom0_mib = 8192};
        each.second.versions.erase("QEMU");
    }
    EXPECT_THAT(error(), HasSubstr("replace --lun-ip with --portal-network"));
    request.lun_ips.clear();
    request.portal_networks = {"2001:db8::/64"};
    ASSERT_EQ(error(), "no error");
    EXPECT_TRUE(result()->xen());
    EXPECT_EQ(result()->migration, site::Migration{});
    EXPECT_GT(result()->nodes[0].reserve_mib, 8192);
}

TEST_F(FirstTopology, names_the_option_that_is_wrong) {
    const auto with = [&](std::vector<std::string>& option, std::vector<std::string> values) {
        option.swap(values);
        std::string message = error();
        option.swap(values);
        return message;
    };
    EXPECT_THAT(with(request.sites, {"east=h1"}), HasSubstr("exactly two sites"));
    EXPECT_THAT(with(request.sites, {"east"}), HasSubstr("--site expects SITE=HOST"));
    EXPECT_THAT(with(request.sites, {"east=h1", "west=h1"}), HasSubstr("listed twice"));
    EXPECT_THAT(with(request.sites, {"east=root@h1"}), HasSubstr("not a host name"));
    EXPECT_THAT(with(request.bmcs, {}), HasSubstr("h4 has no fence device"));
    EXPECT_THAT(with(request.pdus, {"eats=192.0.2.31"}), HasSubstr("no site \"eats\""));
    EXPECT_THAT(with(request.outlets, {"h1=1", "h2=2", "h3=1"}), HasSubstr("several PDUs"));
    EXPECT_THAT(with(request.pools, {"h1=vg9"}), HasSubstr("\"vg9\""));
    EXPECT_THAT(with(request.cluster_networks, {"192.0.2.0"}), HasSubstr("expects a network"));
    EXPECT_THAT(with(request.lun_ips, {"east=192.0.2.9"}), HasSubstr("west=IP is required"));
    EXPECT_THAT(with(request.lun_ips, {"east=2001:DB8:0::2", "west=192.0.2.9"}),
                HasSubstr("h2: 2001:db8::2 is in use"));
    EXPECT_THAT(with(request.lun_ips, {"east=198.51.100.1", "west=192.0.2.9"}),
                HasSubstr("h1 has no interface in the network"));
}

TEST_F(FirstTopology, names_the_host_that_is_unsuitable) {
    reports["h4"].versions["DRBD"] = "9.2.1";
    EXPECT_THAT(error(), HasSubstr("h1 has DRBD 8.4 and h4 has DRBD 9"));
    reports["h4"].inventory.pools.clear();
    EXPECT_THAT(error(), HasSubstr("no host in west has an LVM volume group"));
    reports["h3"].inventory.pool_error = "vgs timed out";
    EXPECT_EQ(error(), "h3: vgs timed out");
    reports["h2"].cluster = "other";
    EXPECT_THAT(error(), HasSubstr("h2: it already belongs to the cluster \"other\""));
    reports["h1"].name = "debian";
    EXPECT_THAT(error(), HasSubstr("h1: its host name is \"debian\""));
}

} // namespace
} // namespace twinsite::deploy
