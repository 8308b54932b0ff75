#include "tests/support/topologies.hpp"

#include <twinsite/deploy/backing_disk_rules.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

namespace twinsite::deploy {
namespace {

using ::testing::HasSubstr;

site::Topology with_backing_disk(const std::string& disk) {
    site::Topology topology;
    topology.luns.emplace_back().volumes = {{.name = {}, .device = {}, .replicas = {{"a", disk}}}};
    return topology;
}

TEST(BackingDiskRules, name_a_disk_that_is_not_a_logical_volume) {
    const auto topology = with_backing_disk("/dev/disk/by-id/wwn-0x5001");
    const std::string rules = backing_disk_rules(topology, "a");
    EXPECT_THAT(rules, HasSubstr(R"(SYMLINK=="disk/by-id/wwn-0x5001", PROGRAM==)"));
    EXPECT_TRUE(check_backing_disk_rules(topology, "a", rules).empty());
    EXPECT_EQ(check_backing_disk_rules(topology, "a", "").at(0).code, "udev-scans-guest-disks");
    EXPECT_EQ(backing_disk_rules(topology, "b"), "");
    EXPECT_TRUE(check_backing_disk_rules(with_backing_disk("/dev/vg0/red"), "a", "").empty());
}

TEST(BackingDiskRules, leave_out_names_that_may_change_or_that_udev_would_interpret) {
    for (const char* disk : {"/dev/sdb", "/dev/disk/by-id/a*", "/dev/disk/by-id/a\",RUN+=\"b"}) {
        const auto topology = with_backing_disk(disk);
        EXPECT_EQ(backing_disk_rules(topology, "a"), "") << disk;
        EXPECT_THAT(check_backing_disk_rules(topology, "a", "").at(0).remedy, HasSubstr("by-id"));
    }
}

} // namespace
} // namespace twinsite::deploy
