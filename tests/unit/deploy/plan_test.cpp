#include "tests/support/topologies.hpp"
#include "tests/unit/deploy/reports.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/plan.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace twinsite::deploy {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

/// "NODE$ COMMAND" of those that end with a word of WHAT; all without.
std::vector<std::string> commands(const std::vector<Step>& steps, const std::string& what = "") {
    std::vector<std::string> all;
    for (const Step& step : steps) {
        const std::string text = step.node + "$ " + join(step.program.argv, " ");
        if (text.find(what) != std::string::npos) {
            all.push_back(text);
        }
    }
    return all;
}

class Plan : public ::testing::Test {
protected:
    site::Topology topology = testing::example_topology();
    Reports reports = new_machines(topology);
    [[nodiscard]] std::vector<std::string> mirrors() const {
        return commands(mirror_steps(topology, reports, {}), "red");
    }
};

TEST_F(Plan, empty_disks_become_a_mirror_without_a_resync) {
    const std::vector<std::string> wanted{
        "rz2-a$ drbdadm create-md red",    "rz1-a$ drbdadm create-md red",
        "rz2-a$ drbdadm adjust red",       "rz1-a$ drbdadm adjust red",
        "rz1-a$ drbdadm wait-connect red", "rz1-a$ drbdadm new-current-uuid --clear-bitmap red/0",
        "rz2-a$ drbdadm down red",         "rz1-a$ drbdadm down red"};
    EXPECT_EQ(mirrors(), wanted);
    // The other LUN is at home in the other site.
    EXPECT_THAT(commands(mirror_steps(topology, reports, {}), "wait-connect blue"),
                ElementsAre("rz2-a$ drbdadm wait-connect blue"));
}

TEST_F(Plan, a_remote_node_gets_its_own_services_and_fences_nobody) {
    topology = testing::lab_topology("remote.json");
    topology.policy.isolation = site::Isolation::majority;
    reports = new_machines(topology);
    EXPECT_THAT(commands(fencing_steps(topology, reports), "rz1-c$"), IsEmpty());
    EXPECT_THAT(commands(service_steps(topology, reports), "rz1-c$"),
                ElementsAre("rz1-c$ systemctl enable --now pacemaker_remote"));
    reports.at("rz1-c").connected = true;
    EXPECT_THAT(commands(service_steps(topology, reports), "rz1-c$"), IsEmpty());
}

TEST_F(Plan, disks_that_were_used_before_are_resynced_from_home) {
    disk_of(reports, "rz2-a", "/dev/ubda").blank = false;
    EXPECT_THAT(mirrors(), Contains("rz1-a$ drbdadm primary --force red"));
    EXPECT_THAT(mirrors(), Not(Contains(HasSubstr("clear-bitmap"))));
}

TEST_F(Plan, what_an_interrupted_run_left_is_finished) {
    set_copies(reports, Copy::fresh);
    EXPECT_EQ(mirrors().front(), "rz2-a$ drbdadm adjust red");
    mirror_of(reports, "rz1-a", "red").copy = Copy::none;
    EXPECT_EQ(mirrors().front(), "rz1-a$ drbdadm create-md red");
    EXPECT_THAT(mirrors(), Contains(HasSubstr("clear-bitmap")));
}

TEST_F(Plan, a_copy_with_data_is_never_touched) {
    set_copies(reports, Copy::data);
    EXPECT_THAT(mirrors(), IsEmpty());
    // A replaced disk gets metadata, and its data from the other copy when the cluster connects.
    mirror_of(reports, "rz1-a", "red").copy = Copy::none;
    EXPECT_THAT(mirrors(), ElementsAre("rz1-a$ drbdadm create-md red"));
    mirror_of(reports, "rz1-a", "red").copy = Copy::fresh;
    EXPECT_THAT(mirrors(), IsEmpty());
}

TEST_F(Plan, what_is_unknown_is_left_alone) {
    set_copies(reports, Copy::unknown);
    EXPECT_THAT(mirrors(), IsEmpty());
    set_copies(reports, Copy::not_configured);
    disk_of(reports, "rz1-a", "/dev/ubda").holds = {"drbd"};
    EXPECT_THAT(mirrors(), ElementsAre("rz2-a$ drbdadm create-md red"));
}

/// Not even for a disk that was named: "nothing" may be the word of a drbdadm that was killed.
TEST_F(Plan, metadata_on_the_disk_are_never_overwritten) {
    set_copies(reports, Copy::none);
    disk_of(reports, "rz1-a", "/dev/ubda").holds = {"drbd"};
    const auto steps = mirror_steps(topology, reports, {"rz1-a:/dev/ubda"});
    EXPECT_THAT(commands(steps, "create-md"), Not(Contains(HasSubstr("--force"))));
    EXPECT_THAT(commands(steps, "red"), ElementsAre("rz2-a$ drbdadm create-md red"));
}

TEST_F(Plan, a_disk_that_was_named_is_forced) {
    const auto steps = mirror_steps(topology, reports, {"rz1-a:/dev/ubda"});
    EXPECT_THAT(commands(steps, "create-md"), Contains("rz1-a$ drbdadm create-md --force red"));
    EXPECT_THAT(commands(steps, "create-md"), Contains("rz2-a$ drbdadm create-md red"));
}

TEST_F(Plan, disks_that_are_missing_are_made_in_the_pool) {
    for (site::Lun& lun : topology.luns) {
        for (site::Replica& replica : lun.volumes.front().replicas) {
            replica.disk = "/dev/vg0/" + lun.name;
        }
    }
    topology.nodes.front().pool = "vg0";
    reports = new_machines(topology);
    EXPECT_THAT(commands(pool_steps(topology, reports)), IsEmpty());
    disk_of(reports, "rz1-a", "/dev/vg0/red").missing = true;
    EXPECT_THAT(commands(pool_steps(topology, reports)),
                ElementsAre("rz1-a$ lvcreate --yes --wipesignatures y --addtag twinsite.new --name "
                            "red --size 68m vg0"));
    topology.nodes.front().pool = "vg0/thin";
    EXPECT_THAT(commands(pool_steps(topology, reports)),
                ElementsAre("rz1-a$ lvcreate --yes --wipesignatures y --addtag twinsite.new --name "
                            "red --virtualsize 68m "
                            "--thinpool vg0/thin"));
    topology.nodes.front().pool = "vg1";
    EXPECT_THAT(commands(pool_steps(topology, reports)), IsEmpty());
}

TEST_F(Plan, a_lun_grows_on_both_sides_before_its_mirror) {
    site::Lun& lun = topology.luns.front();
    lun.volumes.front().size_mib = 100;
    const auto grown = [&] {
        const auto steps = growth_steps(topology, reports, lun, lun.volumes.front());
        return steps ? commands(*steps) : std::vector<std::string>{steps.error().message};
    };
    EXPECT_THAT(grown(), ElementsAre(HasSubstr("/dev/ubda on rz1-a needs 104 MiB, and is in no")));
    for (site::Replica& replica : lun.volumes.front().replicas) {
        replica.disk = "/dev/vg0/red";
    }
    for (site::Node& node : topology.nodes) {
        node.pool = "vg0";
    }
    reports = new_machines(topology);
    EXPECT_THAT(grown(), ElementsAre("rz1-a$ lvextend --size 104m /dev/vg0/red",
                                     "rz2-a$ lvextend --size 104m /dev/vg0/red",
                                     "rz1-a$ drbdadm resize red/0"));
    disk_of(reports, "rz1-a", "/dev/vg0/red").size_mib = 104;
    EXPECT_THAT(grown(), ElementsAre("rz2-a$ lvextend --size 104m /dev/vg0/red",
                                     "rz1-a$ drbdadm resize red/0"));
}

TEST_F(Plan, each_node_reads_the_outlets_of_all) {
    const auto steps = fencing_steps(topology, reports);
    EXPECT_EQ(steps.size(), 16U);
    EXPECT_THAT(steps.front().program.input, HasSubstr("action=status\n"));
    EXPECT_THAT(steps.front().program.input, HasSubstr("plug=1,2\n"));
    EXPECT_THAT(steps.front().program.input, Not(HasSubstr("pcmk_")));
}

TEST_F(Plan, each_node_asks_the_bmcs_of_the_others) {
    topology.nodes[1].bmc = {
        .address = "10.77.3.12", .user = "u", .secret_file = "/etc/s", .system = ""};
    EXPECT_THAT(
        commands(fencing_steps(topology, reports), "ipmilan"),
        ElementsAre("rz1-a$ fence_ipmilan", "rz2-a$ fence_ipmilan", "rz2-b$ fence_ipmilan"));
}

TEST_F(Plan, the_sample_clusters_files_are_kept_before_they_are_deleted) {
    reports["rz1-b"].sample_cluster = true;
    EXPECT_THAT(commands(sample_cluster_steps(reports)),
                ElementsAre(HasSubstr("rz1-b$ systemctl stop"), HasSubstr("cib.before-twinsite"),
                            HasSubstr("-delete")));
}

TEST_F(Plan, services_are_those_of_the_policy) {
    EXPECT_THAT(commands(service_steps(topology, reports), "rz1-a$"),
                ElementsAre("rz1-a$ systemctl disable drbd",
                            "rz1-a$ systemctl enable --now corosync pacemaker"));
    const auto majority = testing::topology_from(testing::with_majority(testing::example_text()));
    EXPECT_THAT(commands(service_steps(majority, reports), "rz1-b$"),
                ElementsAre("rz1-b$ systemctl enable sbd",
                            "rz1-b$ systemctl enable --now corosync pacemaker corosync-qdevice"));
    EXPECT_THAT(commands({leaving_step(majority, "rz1-b")}),
                ElementsAre("rz1-b$ systemctl disable --now corosync pacemaker corosync-qdevice"));
    const auto arbitrated =
        testing::topology_from(testing::with_arbitration(testing::example_text()));
    EXPECT_THAT(commands(service_steps(arbitrated, reports), "rz1-b$"),
                ElementsAre("rz1-b$ systemctl enable --now corosync pacemaker twinsite-arbiter"));
    reports["rz1-b"].cluster_runs = true;
    EXPECT_THAT(commands(service_steps(topology, reports), "rz1-b$"), IsEmpty());
}

/// The nodes on which drbdadm is told to VERB the mirror red.
std::vector<std::string> nodes_that(const std::string& verb, const site::Topology& topology) {
    std::vector<std::string> nodes;
    for (const Step& step : mirror_steps(topology, new_machines(topology), {})) {
        if (step.program.argv == std::vector<std::string>{"drbdadm", verb, "red"}) {
            nodes.push_back(step.node);
        }
    }
    return nodes;
}

TEST(ThirdNode, is_connected_and_gets_metadata_only_for_a_copy) {
    const auto three = testing::topology_from(testing::with_third_copy(testing::example_text()));
    const auto two = testing::topology_from(testing::with_tiebreaker(testing::example_text()));
    EXPECT_THAT(nodes_that("create-md", three), ::testing::ElementsAre("rz2-a", "rz2-b", "rz1-a"));
    EXPECT_THAT(nodes_that("create-md", two), ::testing::ElementsAre("rz2-a", "rz1-a"));
    EXPECT_THAT(nodes_that("adjust", two), ::testing::ElementsAre("rz2-a", "rz2-b", "rz1-a"));
}

TEST(ThirdNode, may_be_replaced_but_not_added_to_a_mirror_with_data) {
    const auto three = testing::topology_from(testing::with_third_copy(testing::example_text()));
    Reports reports = new_machines(three);
    EXPECT_TRUE(check_third_copies(three, reports));
    set_copies(reports, Copy::data);
    mirror_of(reports, "rz2-b", "red").copy = Copy::not_configured;
    EXPECT_TRUE(check_third_copies(three, reports));
    reports.at("rz1-a").differing = {"/etc/drbd.d/red.res"};
    EXPECT_FALSE(check_third_copies(three, reports));
}

} // namespace
} // namespace twinsite::deploy
