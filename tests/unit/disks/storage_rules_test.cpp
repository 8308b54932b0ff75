// Which disks may be erased, when replicas count as equal, and how much space is enough.
#include "tests/support/topologies.hpp"

#include <twinsite/backup/snapshot.hpp>
#include <twinsite/deploy/disk_preparation.hpp>
#include <twinsite/deploy/lvm_filter.hpp>
#include <twinsite/deploy/thin_pool.hpp>
#include <twinsite/site/backup_schedule.hpp>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace twinsite::deploy {
namespace {

constexpr std::int64_t one_mib = 1 << 20;

/// In a volume group with 100 MiB free.
std::string lvs_line(const std::string& name, std::int64_t mib, const std::string& more = "") {
    return fmt::format("  LVM2_LV_PATH=/dev/vg0/{0}|LVM2_LV_FULL_NAME=vg0/{0}|LVM2_LV_NAME={0}|"
                       "LVM2_VG_NAME=vg0|LVM2_LV_SIZE={1}|LVM2_VG_FREE=104857600|"
                       "LVM2_VG_EXTENT_SIZE=4194304|{2}\n",
                       name, mib * one_mib, more);
}

std::string pool_line(const std::string& percent, const std::string& attributes = "twi-aotz--") {
    return lvs_line("thin", 100, "LVM2_DATA_PERCENT=" + percent + "|LVM2_LV_ATTR=" + attributes);
}

std::string thin_line(const std::string& name, const std::string& more = "LVM2_DATA_PERCENT=0.00") {
    return lvs_line(name, 68,
                    "LVM2_SEGTYPE=thin|LVM2_POOL_LV=thin|LVM2_LV_ATTR=Vwi-aotz--|" + more);
}

TEST(LvmSpace, a_thin_pool_keeps_a_reserve_and_unknown_is_not_empty) {
    const auto fits = [](const std::string& pool, std::int64_t mib) {
        return Lvm(pool + thin_line("red")).check_writes("/dev/vg0/red", mib * one_mib).has_value();
    };
    EXPECT_TRUE(fits(pool_line("50.00"), 45));
    EXPECT_FALSE(fits(pool_line("50,50"), 45));
    EXPECT_FALSE(fits(pool_line("96.00"), 0));
    EXPECT_FALSE(fits(pool_line(""), 1));
    EXPECT_FALSE(fits(pool_line("nan"), 1));
    EXPECT_FALSE(fits(pool_line("1.00|LVM2_METADATA_PERCENT=97.00"), 1));
}

TEST(LvmSpace, overwriting_is_free_unless_a_snapshot_shares_the_chunks) {
    const std::string full = pool_line("70.00") + thin_line("red", "LVM2_DATA_PERCENT=100.00");
    EXPECT_TRUE(Lvm(full).check_writes("vg0/red", 64 * one_mib));
    EXPECT_FALSE(
        Lvm(full + thin_line("s", "LVM2_ORIGIN=red")).check_writes("vg0/red", 64 * one_mib));
}

TEST(LvmSpace, a_thick_snapshot_needs_space_for_what_it_has_not_saved) {
    const Lvm lvm(lvs_line("red", 68) +
                  lvs_line("s", 16, "LVM2_ORIGIN=red|LVM2_DATA_PERCENT=75.00"));
    EXPECT_TRUE(lvm.check_writes("vg0/red", 3 * one_mib));
    EXPECT_FALSE(lvm.check_writes("vg0/red", 12 * one_mib));
    EXPECT_TRUE(lvm.check_writes("vg0/red", 12 * one_mib, {{"/dev/vg0/s", 12 * one_mib}}));
}

TEST(LvmSpace, volumes_take_whole_extents) {
    const Lvm lvm(lvs_line("root", 8));
    EXPECT_TRUE(lvm.check_allocation("vg0", {48 * one_mib, 52 * one_mib}));
    EXPECT_FALSE(lvm.check_allocation("vg0", {49 * one_mib, 49 * one_mib}));
    EXPECT_FALSE(Lvm("LVM2_VG_NAME=empty|LVM2_VG_FREE=4096").check_allocation("empty", {one_mib}));
}

std::string snapshot_line(const std::string& name) {
    return lvs_line("red+" + name, 68,
                    "LVM2_SEGTYPE=thin|LVM2_POOL_LV=thin|LVM2_LV_ATTR=Vri-aotz--|LVM2_ORIGIN=red|"
                    "LVM2_DATA_PERCENT=25.00|LVM2_LV_TAGS=twinsite.finished,twinsite.of=vm:web,"
                    "twinsite.volume=red,twinsite.bytes=1,twinsite.time=1,twinsite.name=" +
                        name);
}

TEST(ThinPools, volumes_count_in_full_and_only_the_snapshots_of_users_count) {
    const auto fits = [](const std::string& more, std::int64_t percent, Commitment added) {
        const Lvm lvm(pool_line("1.00") + thin_line("red") + more);
        return check_commitment(lvm, "vg0/thin", percent, added).has_value();
    };
    EXPECT_TRUE(fits("", 75, {.volumes = 6 * one_mib}));
    EXPECT_FALSE(fits("", 75, {.volumes = 8 * one_mib}));
    EXPECT_TRUE(fits("", 200, {.volumes = 128 * one_mib}));
    EXPECT_TRUE(fits("", 0, {.volumes = 1024 * one_mib}));
    EXPECT_TRUE(fits("", 75, {.snapshots = 17 * one_mib}));
    EXPECT_FALSE(fits(snapshot_line("monday"), 75, {.snapshots = 17 * one_mib}));
    EXPECT_TRUE(fits(snapshot_line("_base-1"), 75, {.snapshots = 17 * one_mib}));
}

TEST(ThinPools, bases_go_first_and_the_snapshots_of_users_stay) {
    const auto dropped = [](const std::string& usage) {
        const Lvm lvm(pool_line(usage) + thin_line("red") + snapshot_line("monday") +
                      snapshot_line("_temporary") + snapshot_line("_base-1"));
        std::vector<std::string> names;
        for (const backup::Snapshot& each : backup::snapshots_to_drop("n", lvm, "/dev/vg0/red")) {
            names.push_back(each.name);
        }
        return names;
    };
    using Names = std::vector<std::string>;
    EXPECT_EQ(dropped("79.90"), Names());
    EXPECT_EQ(dropped(""), Names()) << "unknown is not full";
    EXPECT_EQ(dropped("80.00"), Names{"_base-1"});
    EXPECT_EQ(dropped("1.00|LVM2_METADATA_PERCENT=85.00"), Names{"_base-1"});
    EXPECT_EQ(dropped("100.00"), (Names{"_base-1", "_temporary"}));
}

TEST(SnapshotTags, a_newer_version_is_listed_but_not_used) {
    const auto found = backup::snapshots_in(
        "n", lvs_line("s", 8, "LVM2_LV_TAGS=twinsite.of=vm:web,twinsite.version=2"));
    EXPECT_EQ(found.at(0).state, backup::Snapshot::State::unsupported);
    EXPECT_TRUE(backup::check_rollback(found).error().message.starts_with(
        "n: snapshot /dev/vg0/s has format version 2"));
}

class StorageRules : public ::testing::Test {
protected:
    StorageRules() {
        topology.luns.resize(1);
        for (site::Replica& at : volume().replicas) {
            at.disk = "/dev/vg0/red";
            survey.reports[at.node].disks = {{.device = at.disk, .size_mib = 68, .blank = true}};
            survey.reports[at.node].mirrors = {{.name = "red", .copy = Copy::none}};
        }
        use_pool("vg0", lvs_line("red", 68));
    }
    void use_pool(const std::string& pool, const std::string& listing) {
        for (site::Node& node : topology.nodes) {
            node.pool = pool;
            survey.lvm[node.name] = Lvm(listing);
        }
    }
    site::Volume& volume() { return topology.luns.front().volumes.front(); }
    DiskReport& disk() { return survey.reports["rz1-a"].disks.front(); }
    Preparation action() { return plan_preparation(topology, survey).at(0).action; }

    site::Topology topology = testing::example_topology();
    DiskSurvey survey;
};

TEST_F(StorageRules, samples_prove_nothing) {
    EXPECT_EQ(action(), Preparation::prefer_zeros);
    disk().size_mib = 1 << 21;
    EXPECT_EQ(action(), Preparation::check_start);
    survey.joining = {volume().device};
    EXPECT_EQ(action(), Preparation::demand_zeros);
}

TEST_F(StorageRules, data_without_a_signature_is_erased_only_if_the_disk_is_named) {
    disk().blank = false;
    EXPECT_EQ(action(), Preparation::demand_zeros);
    survey.named = {"rz1-a:/dev/vg0/red"};
    EXPECT_EQ(action(), Preparation::clear_start);
}

TEST_F(StorageRules, a_kept_volume_is_erased_only_if_all_its_replicas_are_named) {
    survey.joining = {volume().device};
    for (auto& [node, report] : survey.reports) {
        report.disks.front().blank = false;
        report.disks.front().holds = {"drbd"};
    }
    const Preparation reattach = action();
    survey.named = {"rz1-a:/dev/vg0/red"};
    EXPECT_EQ(action(), reattach);
    survey.named.insert("rz2-a:/dev/vg0/red");
    EXPECT_EQ(action(), Preparation::zero);
}

TEST_F(StorageRules, a_new_pool_fits_its_group_and_is_created_once) {
    for (site::Node& node : topology.nodes) {
        survey.reports[node.name].inventory.pools = {{.name = "vg0", .free_mib = 1 << 20}};
        survey.lvm[node.name] = Lvm("LVM2_VG_NAME=vg0|LVM2_VG_FREE=1099511627776");
    }
    topology = with_thin_pools(topology, survey.reports);
    EXPECT_EQ(topology.node("rz1-a")->pool, "vg0/twinsite");
    EXPECT_EQ(topology.policy.thin_commit_percent, 75);
    disk().missing = true;
    const auto steps = plan_thin_pools(topology, survey).value();
    ASSERT_EQ(steps.size(), 1U);
    EXPECT_EQ(steps.front().node, "rz1-a");
    EXPECT_EQ(std::ranges::count(steps.front().program.argv, "--size=992248m"), 1);
    EXPECT_TRUE(plan_thin_pools(topology, survey).value().empty());
    survey.lvm["rz1-a"] = Lvm(lvs_line("twinsite", 8));
    EXPECT_FALSE(plan_thin_pools(topology, survey)) << "another volume has its name";
}

TEST_F(StorageRules, the_host_does_not_scan_the_disks_of_guests) {
    topology.luns.resize(1);
    const auto settings = [](const std::string& rules) {
        return "devices {\n\tglobal_filter=[" + rules + "]\n\tscan_lvs=0\n}\n";
    };
    const std::string stock = settings(R"("a|.*|")");
    const std::string mirror = R"("r|^/dev/drbd0(p[0-9]+)?$|")";
    EXPECT_EQ(check_lvm_filter(topology, "rz1-a", stock).at(0).code, "lvm-scans-guest-disks");
    EXPECT_TRUE(check_lvm_filter(topology, "rz1-a", stock + "use_devicesfile=1").empty());
    EXPECT_TRUE(check_lvm_filter(topology, "rz1-a", settings(mirror)).empty());
    EXPECT_FALSE(with_lvm_filter(topology, "rz1-a", settings(R"("r|zd|")"), "")) << "not ours";
    const std::string file = with_lvm_filter(topology, "rz1-a", stock, "local {}").value();
    EXPECT_EQ(file,
              "local {}\ndevices { global_filter = [ " + mirror + " ] } # managed by twinsite\n");
    std::string& backing = topology.luns[0].volumes[0].replicas[0].disk;
    backing = "/dev/sdb";
    EXPECT_FALSE(with_lvm_filter(topology, "rz1-a", settings(mirror), file));
    EXPECT_EQ(check_lvm_filter(topology, "rz1-a", settings(mirror)).size(), 1U);
    backing = "/dev/disk/by-id/wwn-1";
    EXPECT_NE(with_lvm_filter(topology, "rz1-a", settings(mirror), file)
                  .value()
                  .find(R"(, "r|^/dev/disk/by-id/wwn-1(-part[0-9]+)?$|" ])"),
              std::string::npos);
}

TEST(BackupTimes, follow_the_local_clock) {
    constexpr std::int64_t hour = 3600;
    constexpr std::int64_t monday = 1'793'577'600; // 2026-11-02 00:00 UTC
    EXPECT_EQ(site::last_due_time({}, monday + hour, hour), monday + hour);
    EXPECT_EQ(site::last_due_time({}, monday + hour - 1, hour), monday - 23 * hour);
    EXPECT_EQ(site::last_due_time({.at = "08:30", .every_hours = 6}, monday + 3 * hour, 0),
              monday + 5 * hour / 2);
    EXPECT_EQ(site::last_due_time({.every_hours = 168}, monday + 99 * hour, 0), monday - 22 * hour);
}

TEST_F(StorageRules, only_named_or_tagged_disks_without_metadata_are_erased) {
    survey.named = {"rz1-a:/dev/vg0/red"};
    EXPECT_EQ(action(), Preparation::clear_start);
    survey.joining = {volume().device};
    EXPECT_EQ(action(), Preparation::zero);
    use_pool("vg0", lvs_line("red", 68, "LVM2_LV_TAGS=twinsite.new"));
    EXPECT_EQ(plan_preparation(topology, survey).at(1).action, Preparation::zero);
    disk().holds = {"drbd"};
    EXPECT_EQ(action(), Preparation::demand_zeros);
}

TEST_F(StorageRules, a_new_volume_is_zeroed_unless_its_pool_does_that) {
    disk().missing = true;
    EXPECT_EQ(action(), Preparation::zero);
    use_pool("vg0/thin", pool_line("0.00"));
    EXPECT_EQ(action(), Preparation::new_thin);
    use_pool("vg0/thin", pool_line("0.00", "twi-aot---"));
    EXPECT_EQ(action(), Preparation::zero);
}

TEST_F(StorageRules, a_replacement_needs_space_for_the_data_of_its_peer) {
    disk().missing = true;
    use_pool("vg0/thin", pool_line("50.00"));
    survey.reports["rz2-a"].mirrors.front().copy = Copy::data;
    for (const int percent : {50, 90}) {
        survey.lvm["rz2-a"] = Lvm(thin_line("red", fmt::format("LVM2_DATA_PERCENT={}", percent)));
        const auto disks = plan_preparation(topology, survey);
        EXPECT_EQ(disks.size(), 1U);
        EXPECT_EQ(check_preparation_space(disks, survey).has_value(), percent == 50);
    }
}

TEST_F(StorageRules, growth_is_checked_on_every_replica) {
    const auto grow_to = [&](std::int64_t mib) {
        volume().size_mib = mib;
        return check_growth(volume(), survey.lvm, drbd_data_bytes(68 * one_mib)).value_or(-1);
    };
    EXPECT_EQ(grow_to(164), 0);
    EXPECT_EQ(check_growth(volume(), survey.lvm, drbd_data_bytes(68 * one_mib), {"rz1-a"}), 0);
    EXPECT_EQ(check_growth(volume(), survey.lvm, drbd_data_bytes(68 * one_mib), {"rz1-a", "rz2-a"}),
              40960)
        << "zeroed extents need no resync";
    EXPECT_EQ(grow_to(165), -1);
    survey.lvm["rz2-a"] = Lvm(lvs_line("red", 68) + lvs_line("s", 16, "LVM2_ORIGIN=red"));
    EXPECT_EQ(grow_to(80), -1);
    use_pool("vg0/thin", pool_line("50.00") + thin_line("red"));
    EXPECT_EQ(grow_to(1000), 40960) << "the old metadata are zeroed instead of a resync";
}

TEST_F(StorageRules, a_replica_that_has_lost_any_peer_may_be_stale) {
    const auto current = [&](const char* states) {
        return backup::copy_from(topology.luns.front(), "n", "Secondary", states).current;
    };
    EXPECT_TRUE(current("UpToDate/UpToDate/UpToDate\n"));
    EXPECT_TRUE(current("UpToDate/UpToDate/Diskless\n"));
    EXPECT_FALSE(current("UpToDate/UpToDate/DUnknown\n"));
    EXPECT_FALSE(current("UpToDate/UpToDate/Outdated\n"));
}

} // namespace
} // namespace twinsite::deploy
