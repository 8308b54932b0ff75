#include "lib/deploy/look.hpp"
#include "tests/support/topologies.hpp"
#include "tests/unit/deploy/reports.hpp"

#include <twinsite/base/handle.hpp>
#include <twinsite/deploy/firewall.hpp>
#include <twinsite/deploy/requirements.hpp>

#include <arpa/inet.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/socket.h>

namespace twinsite::deploy {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class Firewall : public ::testing::Test {
protected:
    void SetUp() override {
        topology.migration = {};
        for (const site::Node& node : topology.nodes) {
            reports.at(node.name).reach.clear();
            for (const std::string& address : required_addresses(topology, node)) {
                reports.at(node.name).reach.push_back({address});
            }
        }
    }
    [[nodiscard]] std::set<std::string> services() const {
        std::set<std::string> all;
        for (const RequiredPort& each :
             required_ports(topology, reports, *topology.node("rz1-a"))) {
            all.insert(each.service);
        }
        return all;
    }

    site::Topology topology = testing::example_topology();
    Reports reports = new_machines(topology);
};

TEST_F(Firewall, only_ports_that_are_not_in_service_are_probed) {
    EXPECT_THAT(services(), ::testing::IsSupersetOf({"Corosync", "DRBD", "libvirt", "migration"}));
    for (auto& [node, report] : reports) {
        report.cluster_runs = true;
    }
    EXPECT_THAT(services(), ::testing::AllOf(::testing::Contains("DRBD"),
                                             ::testing::Not(::testing::Contains("Corosync"))));
    for (auto& [node, report] : reports) {
        for (MirrorReport& mirror : report.mirrors) {
            mirror.copy = Copy::data;
        }
    }
    EXPECT_THAT(services(), IsEmpty());
}

TEST_F(Firewall, a_host_is_refused_only_for_a_port_that_is_certainly_blocked) {
    const RequiredPort corosync{"b", {"192.0.2.2", 5405, true}, "Corosync", true, Passage::silent};
    const RequiredPort iscsi{"b", {"192.0.2.2", 3260}, "iSCSI", false, Passage::rejected};
    RequiredPort drbd{"b", {"192.0.2.2", 7789}, "DRBD", true, Passage::open};
    EXPECT_THAT(check_ports({{"a", {drbd}}}), IsEmpty());
    EXPECT_EQ(check_ports({{"a", {corosync, iscsi, drbd}}}).at(0).verdict, Verdict::warning);
    drbd.passage = Passage::silent;
    const auto checks = check_ports({{"a", {drbd}}, {"c", {corosync}}});
    ASSERT_EQ(checks.size(), 1U);
    EXPECT_EQ(checks[0].node, "b");
    EXPECT_EQ(checks[0].verdict, Verdict::error);
    EXPECT_THAT(checks[0].text,
                HasSubstr("a, c cannot reach TCP 7789 (DRBD), UDP 5405 (Corosync)"));
}

TEST_F(Firewall, a_port_without_a_listener_is_open) {
    const auto bound = [](const FileDescriptor& socket) {
        sockaddr_in address{.sin_family = AF_INET,
                            .sin_port = 0,
                            .sin_addr = {htonl(INADDR_LOOPBACK)},
                            .sin_zero = {}};
        socklen_t size = sizeof address;
        auto* generic = reinterpret_cast<sockaddr*>(&address);
        EXPECT_EQ(::bind(socket.get(), generic, size), 0);
        EXPECT_EQ(::getsockname(socket.get(), generic, &size), 0);
        return static_cast<std::int64_t>(ntohs(address.sin_port));
    };
    const FileDescriptor tcp(::socket(AF_INET, SOCK_STREAM, 0));
    const FileDescriptor udp(::socket(AF_INET, SOCK_DGRAM, 0));
    const std::vector<Port> ports{
        {"127.0.0.1", bound(tcp)}, {"127.0.0.1", bound(udp), true}, {"no address", 1}};
    EXPECT_THAT(probe_ports(ports, Deadline::after(SystemClock(), Milliseconds(300))),
                ElementsAre(Passage::open, Passage::silent, Passage::rejected));
}

} // namespace
} // namespace twinsite::deploy
