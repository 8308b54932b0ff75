#include "arbiter/server.hpp"
#include "tests/unit/assessment/healthy_cluster.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/arbiter/client.hpp>
#include <twinsite/arbiter/self_fencing.hpp>
#include <twinsite/base/file.hpp>
#include <twinsite/operations/inspection.hpp>

#include <gmock/gmock.h>

#include <future>

namespace twinsite::operations {
namespace {

TEST(ReadStatus, shows_an_operation_until_it_is_finished) {
    const testing::HealthyCluster healthy;
    testing::FakeEnvironment fake(testing::example_text());
    fake.cluster.cib = healthy.snapshot.cib;
    fake.cluster.state = healthy.snapshot.state;
    const auto findings = [&] { return read_status(fake.env, healthy.topology).value().findings; };

    Status result = fail(ErrorKind::timeout, "no answer");
    Plan steps;
    steps.steps.push_back({.name = "resize", .run = [&] { return result; }});
    const Operation operation{"lun grow red", [&](Environment&) { return steps; }};

    ASSERT_TRUE(fake.execute(operation).error);
    const auto found = findings();
    ASSERT_EQ(found.size(), 1U);
    EXPECT_EQ(found[0].code, "operation-unfinished");
    EXPECT_EQ(found[0].severity, site::Severity::warning);
    EXPECT_THAT(found[0].problem, ::testing::HasSubstr("no answer"));
    EXPECT_THAT(found[0].remedy, ::testing::HasSubstr("twinsite lun grow red --yes"));

    result = {};
    ASSERT_FALSE(fake.execute(operation).error);
    EXPECT_TRUE(findings().empty());
}

TEST(ReadStatus, reports_replication_over_one_port_only_in_a_check) {
    const testing::HealthyCluster healthy;
    testing::FakeEnvironment fake(testing::example_text());
    fake.cluster.cib = healthy.snapshot.cib;
    fake.cluster.state = healthy.snapshot.state;
    const auto reported =
        ::testing::Contains(::testing::Field(&site::Finding::code, "replication-single-port"));
    EXPECT_THAT(read_status(fake.env, healthy.topology, true).value().findings,
                ::testing::Not(reported));
    fake.cluster.state.nodes.at(0).attributes["twinsite-links"] = "single:eth1";
    EXPECT_THAT(read_status(fake.env, healthy.topology, true).value().findings, reported);
    EXPECT_THAT(read_status(fake.env, healthy.topology).value().findings, ::testing::Not(reported));
}

TEST(ReadStatus, reports_a_watchdog_service_that_has_stopped) {
    testing::FakeEnvironment fake(testing::example_text());
    site::Topology topology = testing::example_topology();
    topology.policy.isolation = site::Isolation::arbitrated;
    fake.cluster.votes = site::Quorum{.quorate = true};
    const auto reported = ::testing::Contains(::testing::Field(
        &site::Finding::problem, ::testing::HasSubstr("twinsite-watchdog is not running")));
    const auto file = fake.env.path(arbiter::watchdog_state_file);
    std::filesystem::create_directories(file.parent_path());
    ASSERT_TRUE(replace_file(file, arbiter::text_of(arbiter::WatchdogState{
                                       .updated = fake.clock.now(), .device = "/dev/watchdog"})));
    EXPECT_THAT(read_status(fake.env, topology).value().findings, ::testing::Not(reported));
    fake.clock.pause(std::chrono::seconds(5));
    EXPECT_THAT(read_status(fake.env, topology).value().findings, reported);
}

TEST(ReadStatus, reports_the_members_that_the_arbiter_calls_unarmed) {
    testing::FakeEnvironment fake(testing::example_text());
    site::Topology topology = testing::example_topology();
    topology.policy.isolation = site::Isolation::arbitrated;
    fake.cluster.votes = site::Quorum{.quorate = true};
    fake.cluster.arbitration.witness = true;
    const auto socket = fake.env.path(arbiter::socket_file);
    std::filesystem::create_directories(socket.parent_path());
    const auto server = arbiter::Server::listen(socket).value();
    const auto unarmed = [&](const std::string& reply) {
        auto status =
            std::async(std::launch::async, [&] { return read_status(fake.env, topology); });
        while (status.wait_for(Milliseconds(1)) != std::future_status::ready) {
            server.serve([&](const auto& /*words*/) { return reply; });
        }
        const StatusReport report = status.get().value();
        std::string nodes;
        for (const site::Finding& finding : report.findings) {
            nodes += finding.code == "watchdog-unarmed" ? finding.where + ";" : "";
        }
        return nodes;
    };
    EXPECT_EQ(unarmed("given 0 rz1-b rz2-a\n"), "rz1-b;rz2-a;");
    EXPECT_EQ(unarmed("given 0 \n"), "");
    EXPECT_EQ(unarmed("refused 0 unknown arbiter request\n"), "");
}

} // namespace
} // namespace twinsite::operations
