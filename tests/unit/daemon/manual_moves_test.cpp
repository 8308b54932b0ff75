// The timing of manual moves. tests/contract/cli/placement_rules.py covers the real tools.
#include "tests/support/fake_host.hpp"
#include "twinsited/manual_moves.hpp"

#include <twinsite/base/text.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::daemon {
namespace {

using ::testing::HasSubstr;

class ManualMoveRounds : public ::testing::Test {
protected:
    /// The calls of attrd_updater, given a CONSTRAINT and the RESOURCE element of crm_mon.
    std::string updates(MoveRound round, const std::string& constraint,
                        const std::string& resource) {
        std::string calls;
        host.programs = [&](const std::vector<std::string>& words) {
            process::Output output;
            if (words[0] == "crm_node") {
                output.out = "a\n";
            } else if (words.back().find("utilization") != std::string::npos) {
                output.out = "<xpath-query>" + utilization + "</xpath-query>";
            } else if (words[0] == "cibadmin") {
                output.out =
                    "<xpath-query><rsc_location id='twinsite-yield-a' rsc-pattern='^(vm_x)$'/>" +
                    constraint + "</xpath-query>";
            } else if (words[0] == "crm_mon") {
                output.out = "<r><summary><current_dc present='true'/></summary><nodes><node "
                             "name='a' online='true'/></nodes><resources>" +
                             resource + "</resources><node_attributes><node name='a'>" +
                             attributes + "</node></node_attributes></r>";
            } else {
                calls += join(words, " ");
            }
            return output;
        };
        EXPECT_TRUE(
            update_manual_moves(moves, round, host, Deadline::after(clock, Milliseconds(1000))));
        return calls;
    }

    const std::string move = "<rsc_location id='cli-prefer-vm_x' rsc='vm_x'/>";
    const std::string away = "<resource id='vm_x'><node name='b'/></resource>";
    std::string attributes;
    std::string utilization;
    testing::FakeClock clock;
    testing::FakeHost host{clock};
    ManualMoves moves{.node = "a"};
};

TEST_F(ManualMoveRounds, remember_a_request_until_the_migration_has_ended) {
    EXPECT_EQ(updates(MoveRound::requests, move, ""), "");
    EXPECT_EQ(updates(MoveRound::full, "",
                      "<resource id='vm_x' pending='Migrating'><node name='a'/></resource>"),
              "");
    EXPECT_TRUE(moves.postponed);
    EXPECT_THAT(updates(MoveRound::full, "", away), HasSubstr("twinsite-moved-vm_x"));
}

TEST_F(ManualMoveRounds, follow_a_change_of_the_node_name) {
    moves.node = "node1";
    EXPECT_EQ(updates(MoveRound::routine, "", ""), "");
    EXPECT_THAT(updates(MoveRound::routine, "", ""), HasSubstr("twinsite-settled"));
}

TEST_F(ManualMoveRounds, mark_only_a_ready_host_as_settled) {
    attributes = "<attribute name='twinsite-readiness' value='settling'/>";
    EXPECT_EQ(updates(MoveRound::full, "", ""), "");
    attributes = "<attribute name='twinsite-readiness' value='ready'/>";
    EXPECT_THAT(updates(MoveRound::full, "", ""), HasSubstr("twinsite-settled"));
}

TEST_F(ManualMoveRounds, let_no_vm_evict_another_from_a_full_host) {
    const auto with_memory = [](const std::string& element, const std::string& id, int mib) {
        return "<" + element + " id='" + id + "'><utilization><nvpair name='hv_memory' value='" +
               std::to_string(mib) + "'/></utilization></" + element + ">";
    };
    const std::string vms =
        with_memory("primitive", "vm_x", 16) + with_memory("primitive", "vm_y", 16);
    const std::string leaving =
        "<resource id='vm_y' pending='Migrating'><node name='a'/></resource>";
    utilization = with_memory("node", "1", 31) + vms;
    EXPECT_THAT(updates(MoveRound::full, "", away + leaving), HasSubstr("twinsite-settled"));
    // There is room once the other has left, or on a larger host.
    EXPECT_EQ(updates(MoveRound::full, "", away), "");
    utilization = with_memory("node", "1", 32) + vms;
    EXPECT_EQ(updates(MoveRound::full, "", away + leaving), "");
}

TEST_F(ManualMoveRounds, do_not_take_an_interrupted_failback_for_an_arrival) {
    EXPECT_EQ(updates(MoveRound::full, "",
                      "<resource id='vm_x' failed='true' blocked='true'><node name='a'/>"
                      "<node name='b'/></resource>"),
              "");
}

TEST_F(ManualMoveRounds, forget_a_request_that_moved_nothing) {
    EXPECT_THAT(updates(MoveRound::full, move, "<resource id='vm_x'><node name='a'/></resource>"),
                HasSubstr("twinsite-settled"));
    EXPECT_EQ(updates(MoveRound::full, "", away), "");
    EXPECT_FALSE(moves.settled);
}

} // namespace
} // namespace twinsite::daemon
