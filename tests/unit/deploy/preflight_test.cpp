#include "lib/deploy/corosync_settings.hpp"
#include "lib/deploy/look.hpp"
#include "tests/support/fake_clock.hpp"
#include "tests/support/topologies.hpp"
#include "tests/unit/deploy/reports.hpp"
#include "tests/unit/deploy/scripted_runner.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

namespace twinsite::deploy {
namespace {

using ::testing::HasSubstr;

class Preflight : public ::testing::Test {
protected:
    site::Topology topology = testing::example_topology();
    Reports reports = new_machines(topology);

    /// The lines that are not "fine", as "SUBJECT: TEXT".
    [[nodiscard]] std::string complaints(const std::set<std::string>& named = {}) const {
        std::string all;
        for (const Check& check : preflight(topology, reports, now_ms, named)) {
            if (check.verdict != Verdict::fine) {
                all += fmt::format("{} {}: {}\n", check.node, check.subject, check.text);
            }
        }
        return all;
    }
};

TEST_F(Preflight, has_nothing_to_say_of_machines_as_the_topology_wants_them) {
    EXPECT_EQ(complaints(), "");
    // A line for the system, the name, the clock, the memory and the network, and for each disk.
    EXPECT_EQ(preflight(topology, reports, now_ms, {}).size(), 4U * 5U + 4U);
}

TEST_F(Preflight, tries_the_way_of_migrations_between_compute_hosts) {
    topology.migration = {.transport = "ssh", .user = "root", .network_suffix = "-mig"};
    topology.nodes[1].compute = false;
    EXPECT_TRUE(questions_for(topology, topology.nodes[1]).hypervisors.empty());
    Questions questions;
    questions.hypervisors = questions_for(topology, topology.nodes[0]).hypervisors;
    ScriptedRunner runner;
    testing::FakeClock clock;
    runner.answers["virsh"] = {1, "", "error: Host key verification failed.\n"};
    reports["rz1-a"].migration_error = look(questions, runner, clock).migration_error;
    EXPECT_THAT(complaints(), HasSubstr("qemu+ssh://root@rz2-a-mig/system: error: Host key"));
    runner.answers["virsh"].exit_code = 0;
    EXPECT_EQ(look(questions, runner, clock).migration_error, "");
}

TEST_F(Preflight, only_qdevice_needs_a_certificate) {
    topology = testing::topology_from(testing::with_majority(testing::example_text()));
    reports["rz1-a"].qdevice_certificates = true;
    EXPECT_THAT(complaints(), HasSubstr("rz1-b witness: corosync-qdevice has no certificate"));
    EXPECT_THAT(complaints(), Not(HasSubstr("rz1-a witness")));
    topology = testing::topology_from(testing::with_arbitration(testing::example_text()));
    EXPECT_THAT(complaints(), Not(HasSubstr("certificate")));
}

TEST(SampleCluster, is_no_cluster_that_somebody_has_worked_on) {
    const std::string sample =
        "totem {\ncluster_name: debian\n}\nnode {\nnodeid: 1\nring0_addr: 127.0.0.1\n}\n";
    const std::string empty = "<cib><resources/></cib>";
    EXPECT_TRUE(is_unused_sample(settings_in(sample), empty));
    EXPECT_TRUE(is_unused_sample(settings_in(sample), fail(ErrorKind::not_found, "")));
    EXPECT_FALSE(is_unused_sample(settings_in(sample), fail(ErrorKind::permission, "")));
    for (const std::string cib : {"", "<cib><resources><primitive/></resources></cib>"}) {
        EXPECT_FALSE(is_unused_sample(settings_in(sample), cib)) << cib;
    }
    for (const char* more :
         {"totem {\ncluster_name: test\n}", "node {\nnodeid: 1\nring0_addr: 192.0.2.1\n}",
          "node {\nnodeid: 2\nring0_addr: 192.0.2.2\n}"}) {
        EXPECT_FALSE(is_unused_sample(settings_in(sample + more), empty)) << more;
    }
    EXPECT_FALSE(is_unused_sample({}, empty));
}

TEST_F(Preflight, names_what_is_wrong_and_the_way_on) {
    struct Row {
        std::function<void(Reports&)> damage;
        std::string complaint;
    };
    for (const Row& row : {
             Row{[](Reports& all) { all["rz1-b"].name = "localhost"; },
                 "hostnamectl hostname rz1-b"},
             {[](Reports& all) { all["rz1-b"].versions.erase("libvirt"); }, "install libvirt"},
             {[](Reports& all) { all["rz1-b"].cluster = "payroll"; },
              "belongs to the cluster \"payroll\""},
             {[](Reports& all) { all["rz1-b"].cluster_error = "Corosync does not answer"; },
              "its cluster membership is unknown"},
             {[](Reports& all) { all["rz1-b"].time_ms += 90'000; }, "90 s ahead of this host,"},
             {[](Reports& all) { all["rz1-b"].memory_mib = 320; }, "the topology says 640"},
             {[](Reports& all) { all["rz1-b"].reach.front().error = "unreachable through eth1"; },
              "10.77.1.11: unreachable through eth1"},
             {[](Reports& all) { disk_of(all, "rz1-a", "/dev/ubda").error = "/dev/ubda: No such"; },
              "/dev/ubda: No such"},
             {[](Reports& all) { disk_of(all, "rz1-a", "/dev/ubda").size_mib = 60; },
              "60 MiB, but the topology says 64"},
             {[](Reports& all) { disk_of(all, "rz1-a", "/dev/ubda").holds = {"ext4"}; },
              "add --use-disk rz1-a:/dev/ubda"},
         }) {
        reports = new_machines(topology);
        row.damage(reports);
        const std::string said = complaints();
        EXPECT_THAT(said, HasSubstr(row.complaint));
        EXPECT_EQ(std::ranges::count(said, '\n'), 1) << said;
    }
}

TEST_F(Preflight, a_disk_that_is_named_may_lose_what_it_holds) {
    disk_of(reports, "rz1-a", "/dev/ubda").holds = {"dos"};
    EXPECT_EQ(complaints({"rz1-a:/dev/ubda"}), "");
    EXPECT_NE(complaints({"rz2-a:/dev/ubda"}), "");
}

TEST_F(Preflight, a_mirror_with_a_guest_on_it_is_no_reason_to_stop) {
    disk_of(reports, "rz1-a", "/dev/ubda").holds = {"drbd", "dos"};
    EXPECT_EQ(complaints(), "");
}

TEST_F(Preflight, names_nodes_with_other_files) {
    EXPECT_TRUE(check_files(reports).empty());
    reports["rz1-b"].differing = {"/etc/drbd.d/red.res"};
    const auto findings = check_files(reports);
    ASSERT_EQ(findings.size(), 1U);
    EXPECT_EQ(findings.front().code, "configuration-differs");
    EXPECT_THAT(findings.front().problem,
                HasSubstr("files on rz1-b differ from those on this host: /etc/"));
}

TEST_F(Preflight, names_the_node_whose_clock_is_not_that_of_the_others) {
    reports["rz1-b"].time_ms += 3000; // answered later
    EXPECT_TRUE(check_clocks(reports).empty());
    reports["rz1-a"].time_ms -= 700'000;
    const auto findings = check_clocks(reports);
    ASSERT_EQ(findings.size(), 1U);
    EXPECT_EQ(findings.front().code, "clock-differs");
    EXPECT_EQ(findings.front().problem, "the clock of rz1-a is 700 s behind the other nodes'");
    EXPECT_TRUE(check_clocks({}).empty());
}

} // namespace
} // namespace twinsite::deploy
