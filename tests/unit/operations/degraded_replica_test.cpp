// What status says about the cause of a degraded replica, given recorded reports of DRBD.
#include "tests/unit/assessment/healthy_cluster.hpp"
#include "tests/unit/operations/fake_environment.hpp"

#include <twinsite/base/file.hpp>
#include <twinsite/operations/inspection.hpp>

#include <gmock/gmock.h>

namespace twinsite::operations {
namespace {

using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

std::string recorded(const std::string& name) {
    return read_file(TWINSITE_SOURCE_DIR "/tests/recorded/mirror/data/" + name).value();
}

class DegradedReplica : public ::testing::Test {
protected:
    DegradedReplica() {
        fake_.cluster.cib = healthy_.snapshot.cib;
        fake_.cluster.state = healthy_.snapshot.state;
        fake_.cluster.running = true;
    }

    site::NodeState& node(const std::string& name) {
        return *std::ranges::find(fake_.cluster.state.nodes, name, &site::NodeState::name);
    }

    void degrade(const std::string& name, const std::string& score = "-INFINITY") {
        node(name).attributes["master-mirror_red"] = score;
    }

    /// The finding for the LUN red when drbdsetup prints EVENTS.
    site::Finding finding_with(const std::string& events) {
        StatusReport report = read_status(fake_.env, healthy_.topology).value();
        fake_.nodes.on_program = [this, events](const std::string& name, const deploy::Program&) {
            asked_.push_back(name);
            return process::Output{.out = events, .err = {}};
        };
        add_replica_faults(fake_.env, report);
        const auto found =
            std::ranges::find(report.findings, "mirror-degraded", &site::Finding::code);
        return found == report.findings.end() ? site::Finding{} : *found;
    }

    [[nodiscard]] const std::vector<std::string>& asked() const { return asked_; }

private:
    const testing::HealthyCluster healthy_;
    testing::FakeEnvironment fake_{testing::example_text()};
    std::vector<std::string> asked_;
};

TEST_F(DegradedReplica, a_detached_disk_is_named_with_its_remedy) {
    degrade("rz2-a");
    const auto finding = finding_with(recorded("9.3.3/15-secondary-diskless.rz2-a.events"));
    EXPECT_EQ(finding.problem, "the copy of red on rz2-a: must not be promoted; rz2-a has no "
                               "backing disk for /dev/drbd0 (Diskless)");
    EXPECT_THAT(finding.remedy, HasSubstr("kernel log on rz2-a"));
    EXPECT_THAT(finding.remedy, HasSubstr("\"drbdadm attach red\""));
    EXPECT_THAT(asked(), ElementsAre("rz2-a"));
}

TEST_F(DegradedReplica, so_is_the_disk_of_the_promoted_replica) {
    degrade("rz1-a", "10");
    EXPECT_THAT(finding_with(recorded("8.4.11-primary-detached.txt")).problem,
                EndsWith("; rz1-a has no backing disk for /dev/drbd0 (Diskless)"));
}

TEST_F(DegradedReplica, a_lost_connection_is_named) {
    degrade("rz2-a");
    EXPECT_THAT(finding_with(recorded("8.4.11-disconnected.txt")).problem,
                EndsWith("promoted; rz2-a is not connected to its peer (StandAlone)"));
    EXPECT_THAT(finding_with(recorded("8.4.11-cut-secondary.txt")).problem,
                EndsWith("promoted; rz2-a is not connected to its peer (Connecting)"));
}

TEST_F(DegradedReplica, a_tiebreaker_is_not_a_detached_disk) {
    degrade("rz2-a");
    const std::string events = recorded("9.3.3/42-peer-lost-tiebreaker-stays-primary.rz2-a.events");
    EXPECT_THAT(finding_with(events).problem,
                EndsWith("promoted; rz2-a is not connected to rz1-a (Connecting)"));
}

TEST_F(DegradedReplica, an_incomplete_answer_gives_no_cause) {
    degrade("rz2-a");
    const std::string events = recorded("9.3.3/15-secondary-diskless.rz2-a.events");
    for (const std::string& answer : {events.substr(0, events.find("exists -")), std::string()}) {
        EXPECT_EQ(finding_with(answer).problem, "the copy of red on rz2-a: must not be promoted");
    }
}

TEST_F(DegradedReplica, healthy_and_unreachable_nodes_are_not_asked) {
    EXPECT_EQ(finding_with("").code, "");
    degrade("rz2-a");
    node("rz2-a").online = false;
    node("rz2-a").unclean = true;
    EXPECT_EQ(finding_with("").code, "mirror-degraded");
    EXPECT_THAT(asked(), IsEmpty());
}

} // namespace
} // namespace twinsite::operations
