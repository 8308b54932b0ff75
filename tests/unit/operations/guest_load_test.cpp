#include "tests/support/topologies.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/operations/guest_load.hpp>

#include <gtest/gtest.h>

#include <nlohmann/json.hpp>

namespace twinsite::operations {
namespace {

TEST(DiskWaits, add_up_all_disks_and_kinds_of_requests_of_each_domain) {
    const site::Reading reading = read_disk_waits(
        "Domain: 'web'\n  cpu.time=9\n  block.0.rd.reqs=10\n  block.0.rd.times=2000000\n"
        "  block.0.rd.bytes=512\n  block.1.fl.reqs=5\n  block.1.fl.times=28000000\n\n"
        "Domain: 'db'\n  block.0.wr.reqs=1\n  block.0.name=a.reqs\n  net.0.rx.pkts=7\n");
    EXPECT_EQ(reading.at({disk_requests, "web"}).total, 15);
    EXPECT_EQ(reading.at({disk_wait_ms, "web"}).total, 30);
    EXPECT_EQ(reading.at({disk_requests, "db"}).total, 1);
    EXPECT_EQ(reading.size(), 3U);
}

TEST(GuestAddresses, are_only_valid_addresses_of_that_domain) {
    site::Reading reading;
    site::read_addresses(reading, "web", "lo 127.0.0.1/8\n<b>x</b> 192.0.2.7/24 fe80::1/64 1.2.3");
    site::read_addresses(reading, "web2", "192.0.2.8/24");
    EXPECT_EQ(addresses_in(reading, "web"), std::vector<std::string>{"192.0.2.7"});
    EXPECT_TRUE(addresses_in(reading, "db").empty());
}

TEST(GuestAddresses, are_unknown_if_the_host_has_found_none) {
    testing::FakeEnvironment fake{testing::example_text()};
    site::Reading reading;
    site::read_addresses(reading, "rot", "192.0.2.7/24");
    fake.nodes.on_program = [&](const std::string& /*node*/, const deploy::Program& /*program*/) {
        return process::Output{0, site::to_text(reading), ""};
    };
    Json listing = Json::parse(R"({"vms": [{"name": "rot", "state": "running", "node": "rz1-a"},
                                          {"name": "rosa", "state": "running", "node": "rz1-a"}]})");
    ASSERT_TRUE(add_guest_load(fake.env, listing));
    EXPECT_EQ(listing["vms"][0]["addresses"].dump(), R"(["192.0.2.7"])");
    EXPECT_EQ(listing["vms"][1]["addresses"].dump(), "null");
}

} // namespace
} // namespace twinsite::operations
