// What `check` recommends to a cluster that an earlier release has created.
#include "tests/unit/operations/provisioning.hpp"

#include <twinsite/operations/inspection.hpp>

namespace twinsite::operations {
namespace {

using ::testing::Contains;
using ::testing::IsEmpty;
using ::testing::UnorderedElementsAre;

class RecommendedSettings : public Provisioning {
protected:
    /// The paths of the keys.
    [[nodiscard]] std::vector<std::string> recommended() const {
        const CheckReport report = check_topology(hosts->env, {}).value();
        std::vector<std::string> paths;
        for (const site::Finding& each : report.findings) {
            if (each.code == "setting-recommended") {
                EXPECT_EQ(each.severity, site::Severity::notice);
                paths.push_back(each.where);
            }
        }
        return paths;
    }

    void add_lun_blue(const std::string& home) const {
        edit(hosts, setting({"luns", "blue"}, R"({"home": ")" + home + R"(",
            "mirror": {"port": 7790}, "target": {"iqn": "iqn.2026-11.com.example:blue"},
            "address": {"ip": "192.0.2.102", "prefix": 24},
            "volumes": {"data": {"number": 0, "size_mib": 64, "device": "/dev/drbd1",
                "nodes": {"h1": "/dev/vg0/blue_data", "h2": "/dev/vg0/blue_data"}}}})"));
    }

    Hosts hosts = undeployed();
};

TEST_F(RecommendedSettings, are_those_that_the_topology_does_not_state) {
    EXPECT_THAT(recommended(),
                UnorderedElementsAre("/migration/auto_converge", "/migration/max_downtime_ms",
                                     "/policy/failback_delay", "/luns/red/mirror/verify_days"));
    edit(hosts, setting({"migration", "auto_converge"}, "true"));
    edit(hosts, setting({"migration", "max_downtime_ms"}, "0"));
    edit(hosts, setting({"policy"}, R"({"failback_delay": 0})"));
    edit(hosts, setting({"luns", "red", "mirror", "verify_days"}, "7"));
    EXPECT_THAT(recommended(), IsEmpty());

    const std::string text = read_topology_text(hosts->env).value();
    hosts->put("h1", default_topology_file, "\xEF\xBB\xBF// saved on Windows\r\n" + text);
    EXPECT_THAT(recommended(), IsEmpty());
}

TEST_F(RecommendedSettings, include_a_limit_for_thin_pools) {
    edit(hosts, setting({"nodes", "h1", "pool"}, R"("vg0/thin")"));
    EXPECT_THAT(recommended(), Contains("/policy/thin_commit_percent"));
}

TEST_F(RecommendedSettings, include_the_order_of_a_hosts_two_fence_devices) {
    edit(hosts, setting({"pdus"}, R"({"pdu": {"site": "east", "address": "192.0.2.61",
        "model": "auto", "snmp": {"version": "2c", "secret_file": "/etc/pdu"}}})"));
    EXPECT_THAT(recommended(), ::testing::Not(Contains("/policy/pdu_before_bmc")));
    edit(hosts, setting({"nodes", "h1", "power"}, R"([
        {"bmc": "192.0.2.51", "user": "u", "secret_file": "/etc/bmc"},
        {"pdu": "pdu", "outlet": "1"}])"));
    EXPECT_THAT(recommended(), Contains("/policy/pdu_before_bmc"));
}

TEST_F(RecommendedSettings, include_an_order_for_several_luns) {
    add_lun_blue("west");
    EXPECT_THAT(recommended(), Contains("/luns/red/mirror/resync_priority"));
    EXPECT_THAT(recommended(), ::testing::Not(Contains("/policy/spread_volumes")));
    add_lun_blue("east");
    EXPECT_THAT(recommended(), Contains("/policy/spread_volumes"));
}

TEST_F(RecommendedSettings, omit_what_the_hypervisor_or_the_policy_cannot_use) {
    edit(hosts, setting({"hypervisor"}, R"("xen")"));
    edit(hosts, setting({"policy"}, R"({"failback": "manual"})"));
    EXPECT_THAT(recommended(), UnorderedElementsAre("/luns/red/mirror/verify_days"));
}

TEST_F(RecommendedSettings, are_all_written_by_init) {
    InitRequest request;
    request.sites = {"east=h1,h3", "west=h2,h4"};
    request.lun_ips = {"east=192.0.2.101,192.0.2.103", "west=192.0.2.102"};
    request.bmcs = {"h1=192.0.2.51", "h2=192.0.2.52", "h3=192.0.2.53", "h4=192.0.2.54"};
    request.cluster_networks = {"192.0.2.0/24"};
    request.bmc.user = "u";
    request.bmc.secret_file = hosts->on("h1", "/etc/bmc");
    const Hosts with_secret = std::exchange(hosts, std::make_shared<testing::FakeHosts>());
    ASSERT_EQ(execute(hosts, request), "");
    EXPECT_THAT(recommended(), IsEmpty());
}

} // namespace
} // namespace twinsite::operations
