#include "tests/support/topologies.hpp"

#include <twinsite/backup/snapshot.hpp>

#include <gtest/gtest.h>

namespace twinsite::backup {
namespace {

TEST(Snapshots, are_taken_where_every_write_is_and_it_costs_least) {
    struct Row {
        const char* protocol;
        const char* at_home; ///< the disk states of the promoted copy
        const char* role;    ///< of the other
        const char* other;
        const char* chosen;
    };
    const char* const whole = "UpToDate/UpToDate\n";
    site::Topology topology = testing::example_topology();
    site::Lun& red = topology.luns.front();
    for (const Row& row : std::vector<Row>{
             {"C", whole, "Secondary/Primary", whole, "rz2-a"},
             {"C", whole, "Primary", whole, "rz2-a"},
             {"A", whole, "Secondary/Primary", whole, "rz1-a"},
             {"C", "UpToDate/DUnknown", "Secondary/Unknown", "UpToDate/DUnknown", "rz1-a"},
             {"C", whole, "Secondary", "UpToDate/UpToDate\nInconsistent/UpToDate\n", "rz1-a"},
             {"C", "Diskless/DUnknown", "Secondary", "Outdated/DUnknown", ""},
             {"C", "", "", "", ""}}) {
        red.mirror.protocol = row.protocol;
        const auto copy = choose_copy(topology, red,
                                      {copy_from(red, "rz1-a", "Primary", row.at_home),
                                       copy_from(red, "rz2-a", row.role, row.other)});
        EXPECT_EQ(copy ? copy->node : "", row.chosen) << row.other;
    }
}

TEST(Snapshots, of_different_moments_are_not_mixed) {
    std::vector<Snapshot> parts(2,
                                {.subject = "vm:web", .name = "x", .state = Snapshot::State::good});
    EXPECT_TRUE(check_rollback(parts));
    parts.back().time = 1;
    EXPECT_FALSE(check_rollback(parts));
}

TEST(Snapshots, have_names_that_mean_nothing_to_lvm) {
    EXPECT_TRUE(check_snapshot_name("Before-13.1"));
    for (const char* name : {"", temporary, "a\"||b", "a/b", "a,b", "a+b"}) {
        EXPECT_FALSE(check_snapshot_name(name)) << name;
    }
}

} // namespace
} // namespace twinsite::backup
