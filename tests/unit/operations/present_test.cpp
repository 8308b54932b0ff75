// The status and the capacity of a cluster that has already lost something.
#include "tests/unit/assessment/healthy_cluster.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/operations/inspection.hpp>
#include <twinsite/site/present.hpp>

#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

using ::testing::HasSubstr;

class Present : public ::testing::Test {
protected:
    Present() {
        fake.cluster.cib = healthy.snapshot.cib;
        state = healthy.snapshot.state;
    }

    /// If it is FENCED, its resources run on rz1-a.
    void lose(const std::string& name, bool fenced = true) {
        site::NodeState& node = *std::ranges::find(state.nodes, name, &site::NodeState::name);
        node.online = false;
        node.unclean = !fenced;
        for (auto& [id, resource] : state.resources) {
            auto& running = resource.running;
            const auto there = std::ranges::find(running, name, &site::Instance::node);
            if (fenced && there != running.end()) {
                running = {{"rz1-a", id.starts_with("mirror_")}};
            }
        }
    }

    StatusReport status() { return read_status(fake.env, healthy.topology).value(); }

    std::vector<std::string> shown() {
        std::vector<std::string> codes;
        for (const site::Finding& finding : status().findings) {
            if (finding.caused_by.empty()) {
                codes.push_back(finding.code);
            }
        }
        return codes;
    }

    site::LossReport loss_of(const std::string& name) {
        const auto losses = site::present_capacity(healthy.topology, status().map).losses;
        return *std::ranges::find(losses, name, &site::LossReport::name);
    }

    const testing::HealthyCluster healthy;
    testing::FakeEnvironment fake{testing::example_text()};
    site::ClusterState& state = fake.cluster.state;
};

TEST_F(Present, a_lost_site_is_one_finding_with_the_next_command) {
    lose("rz2-a", false);
    lose("rz2-b", false);
    state.quorate = false;
    EXPECT_THAT(shown(), ::testing::ElementsAre("site-down"));
    const auto findings = status().findings;
    EXPECT_EQ(findings.front().severity, site::Severity::error);
    EXPECT_THAT(findings.front().problem, HasSubstr("VMs last seen there: blau"));
    EXPECT_THAT(findings.front().remedy, HasSubstr("twinsite go-live --without rz2-a,rz2-b"));
    EXPECT_EQ(std::ranges::count(findings, "cluster-waits", &site::Finding::code), 1);

    lose("rz2-a");
    lose("rz2-b");
    state.quorate = true;
    EXPECT_THAT(shown(), ::testing::ElementsAre("site-down"));
    EXPECT_THAT(status().findings.front().remedy, HasSubstr("node replace"));
}

TEST_F(Present, a_partly_fenced_site_needs_only_the_other_hosts_confirmed) {
    lose("rz2-a");
    lose("rz2-b", false);
    const site::Finding cause = status().findings.front();
    EXPECT_EQ(cause.code, "site-down");
    EXPECT_THAT(cause.problem, HasSubstr("recovery waits until rz2-b is fenced"));
    EXPECT_THAT(cause.remedy, HasSubstr("\"twinsite go-live --without rz2-b\""));
}

TEST_F(Present, a_starting_cluster_has_lost_no_site) {
    for (const site::Node& node : healthy.topology.nodes) {
        lose(node.name, false);
    }
    state.dc.clear();
    EXPECT_THAT(shown(), ::testing::AllOf(::testing::Contains("cluster-waits"),
                                          ::testing::Not(::testing::Contains("site-down"))));
    const auto findings = status().findings;
    for (const site::Finding& finding : findings) {
        EXPECT_THAT(finding.remedy, ::testing::Not(HasSubstr("go-live"))) << finding.code;
    }
}

TEST_F(Present, capacity_counts_only_available_hosts_and_usable_replicas) {
    const std::int64_t before = loss_of("rz2").free_mib;
    ASSERT_EQ(loss_of("rz1").verdict, site::LossVerdict::fits);
    lose("rz1-b");
    EXPECT_EQ(loss_of("rz2").free_mib, before - healthy.topology.node("rz1-b")->usable_mib());
    lose("rz2-a");
    EXPECT_EQ(loss_of("rz1").verdict, site::LossVerdict::does_not_fit);
    EXPECT_THAT(loss_of("rz1-a").reason, HasSubstr("no other usable replica"));
    const StatusReport report = status();
    EXPECT_THAT(site::to_prometheus(report.map, report.findings),
                HasSubstr("headroom_mib{lost=\"rz1\",kind=\"site\"} -"));
}

TEST_F(Present, a_repaired_failure_is_shown_for_a_day) {
    fake.cluster.running = true;
    state.resources["vm_rot"].failures = {
        {"rz1-a", "monitor", "not running", false, false, fake.env.unix_time_ms() / 1000}};
    fake.clock.pause(std::chrono::hours(23));
    EXPECT_THAT(shown(), ::testing::ElementsAre("failed-action"));
    fake.clock.pause(std::chrono::hours(2));
    EXPECT_THAT(shown(), ::testing::IsEmpty());
}

TEST_F(Present, a_resync_shows_its_progress_and_the_time_left) {
    fake.cluster.running = true;
    std::ranges::find(state.nodes, "rz2-a", &site::NodeState::name)
        ->attributes["master-mirror_red"] = "-INFINITY";
    std::int64_t left = 831'000;
    fake.nodes.on_program = [&](const std::string&, const deploy::Program& program) {
        left -= program.argv.front() == "drbdsetup" ? 1000 : 0;
        return process::Output{
            .out = "exists device name:red size:1000000\nexists peer-device name:red "
                   "replication:SyncSource out-of-sync:" +
                   std::to_string(left),
            .err = {}};
    };
    StatusReport report = status();
    add_resync_progress(fake.env, report);
    EXPECT_EQ(report.findings.at(0).problem, "red is resynchronizing: 17% done, about 13 min left");
}

TEST_F(Present, a_member_that_cannot_log_in_is_reported) {
    fake.nodes.on_program = [](const std::string& node, const deploy::Program&) {
        return process::Output{.out = node == "rz2-a"
                                          ? R"({"version": 1, "failed": {"rz1-b": "denied"}})"
                                          : R"({"version": 1, "failed": {}})",
                               .err = {}};
    };
    const auto findings = check_logins(fake.env, healthy.topology);
    ASSERT_EQ(findings.size(), 1U);
    EXPECT_EQ(findings[0].code, "node-cannot-manage");
    EXPECT_THAT(findings[0].problem, HasSubstr("rz2-a could not manage the cluster"));
}

} // namespace
} // namespace twinsite::operations
