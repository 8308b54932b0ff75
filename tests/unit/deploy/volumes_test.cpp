#include "tests/support/topologies.hpp"
#include "tests/unit/deploy/reports.hpp"

#include <twinsite/base/text.hpp>
#include <twinsite/deploy/disk_preparation.hpp>
#include <twinsite/deploy/volumes.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::deploy {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

constexpr const char* fresh = "AB12CD34EF567890";
constexpr const char* earlier = "1234567812345678";

std::vector<std::string> commands(const std::vector<Step>& steps) {
    std::vector<std::string> all;
    all.reserve(steps.size());
    for (const Step& step : steps) {
        all.push_back(step.node + "$ " + join(step.program.argv, " "));
    }
    return all;
}

class Volumes : public ::testing::Test {
protected:
    site::Topology topology = testing::example_topology();
    site::Lun lun = topology.luns.front();
    site::Volume volume{.name = "data",
                        .number = 1,
                        .size_mib = 64,
                        .device = "/dev/drbd5",
                        .replicas = {{"rz1-a", "/dev/vg0/red_data"}, {"rz2-a", "/dev/sdx"}}};
    std::vector<NewDisk> disks{{.at = volume.replicas.front(), .made_in_pool = true},
                               {.at = volume.replicas.back()}};

    [[nodiscard]] std::vector<std::string> metadata() const {
        const auto steps = metadata_steps(lun, volume, disks, fresh);
        return steps ? commands(*steps) : std::vector<std::string>{steps.error().message};
    }
    std::vector<RunningCopy> copies{
        {.node = "rz1-a", .promoted = true, .file = {.path = "/a", .content = {}}},
        {.node = "rz2-a", .promoted = false, .file = {.path = "/b", .content = {}}}};
};

/// As drbd-utils 9.22 answers.
TEST_F(Volumes, drbdadm_says_which_ones_a_mirror_lacks) {
    EXPECT_EQ(
        volume_changes("drbdsetup-84 new-minor red 5 1\n"
                       "drbdmeta 5 v08 /dev/vg0/red_data internal apply-al\n"
                       "drbdsetup-84 attach 5 /dev/vg0/red_data /dev/vg0/red_data internal\n"),
        (VolumeChanges{.joining = {5}, .leaving = {}}));
    EXPECT_EQ(volume_changes("drbdsetup-84 detach 5\ndrbdsetup-84 del-minor 5\n"),
              (VolumeChanges{.joining = {}, .leaving = {5}}));
    EXPECT_EQ(volume_changes("drbdsetup-84 new-resource red\ndrbdsetup-84 new-minor red 0 0\n"),
              (VolumeChanges{.runs = false, .joining = {}, .leaving = {}}));
    EXPECT_EQ(volume_changes(""), VolumeChanges());
}

TEST_F(Volumes, empty_disks_are_up_to_date_before_drbd_has_them) {
    EXPECT_THAT(metadata(),
                ElementsAre("rz1-a$ drbdmeta 5 v08 /dev/vg0/red_data internal create-md",
                            "rz2-a$ drbdmeta 5 v08 /dev/sdx internal create-md",
                            "rz1-a$ drbdmeta 5 v08 /dev/vg0/red_data internal set-gi --force "
                            "AB12CD34EF567890::::1:1::::1",
                            "rz2-a$ drbdmeta 5 v08 /dev/sdx internal set-gi --force "
                            "AB12CD34EF567890::::1:1::::1"));
    lun.mirror.drbd = "9";
    EXPECT_THAT(metadata(),
                ElementsAre("rz1-a$ drbdmeta 5 v09 /dev/vg0/red_data internal create-md 1",
                            "rz2-a$ drbdmeta 5 v09 /dev/sdx internal create-md 1",
                            "rz1-a$ drbdmeta 5 v09 /dev/vg0/red_data internal --node-id=0 set-gi "
                            "--force AB12CD34EF567890::::1:1",
                            "rz2-a$ drbdmeta 5 v09 /dev/sdx internal --node-id=0 set-gi --force "
                            "AB12CD34EF567890::::1:1"));
}

TEST_F(Volumes, an_interrupted_run_is_finished_with_its_own_generation) {
    disks.front().generation = earlier;
    disks.back().generation = "";
    EXPECT_THAT(metadata(), ElementsAre(HasSubstr("set-gi --force 1234567812345678:"),
                                        HasSubstr("set-gi --force 1234567812345678:")));
}

TEST_F(Volumes, the_size_of_the_smaller_disk_is_recorded_on_both) {
    disks.front().bytes = std::int64_t{48} << 20;
    disks.back().bytes = std::int64_t{44} << 20;
    const auto steps = metadata_steps(lun, volume, disks, fresh).value();
    for (const std::size_t i : {1U, 3U}) {
        // The capacity that DRBD 8.4.11 reports for a disk of 44 MiB.
        EXPECT_THAT(steps.at(i).files.at(0).content, HasSubstr("la-size-sect 90032;"));
    }
}

TEST_F(Volumes, metadata_have_a_bitmap_for_each_peer) {
    lun.mirror.drbd = "9";
    volume.replicas.push_back({"rz2-b", "/dev/sdy"});
    disks.push_back({.at = volume.replicas.back()});
    EXPECT_THAT(metadata(),
                ::testing::Contains("rz2-b$ drbdmeta 5 v09 /dev/sdy internal create-md 2"));
}

TEST_F(Volumes, on_drbd_9_the_promoted_copy_attaches_first) {
    lun.mirror.drbd = "9";
    EXPECT_THAT(commands(joining_steps(lun, {copies.back(), copies.front()})),
                ElementsAre("rz1-a$ drbdadm adjust red", "rz2-a$ drbdadm adjust red",
                            "rz2-a$ drbdadm wait-connect red"));
}

TEST_F(Volumes, a_copy_fits_whatever_the_number_of_replicas) {
    const std::int64_t bytes = drbd_data_bytes(backing_bytes(volume));
    EXPECT_EQ(volume_mib_for(bytes, &lun), volume.size_mib);
    volume.replicas.push_back({"rz2-b", "/dev/sdy"});
    lun.volumes = {volume};
    EXPECT_EQ(volume_mib_for(drbd_data_bytes(backing_bytes(volume), 2), &lun), volume.size_mib);
    volume.size_mib = volume_mib_for(bytes, &lun);
    EXPECT_GE(drbd_data_bytes(backing_bytes(volume), 2), bytes);
}

TEST_F(Volumes, a_disk_with_data_is_refused_even_in_a_pool) {
    disks.front().blank = false;
    EXPECT_THAT(metadata(), ElementsAre(HasSubstr("--use-disk rz1-a:/dev/vg0/red_data")));
    disks.front().blank = true;
    disks.back().blank = false;
    EXPECT_THAT(metadata(), ElementsAre(HasSubstr("/dev/sdx on rz2-a was used before")));
}

TEST_F(Volumes, data_that_were_kept_are_taken_up_only_when_both_sides_have_the_same) {
    for (NewDisk& disk : disks) {
        disk.blank = false;
        disk.generation = earlier;
    }
    EXPECT_EQ(metadata().size(), 2U);
    disks.back().generation = fresh;
    EXPECT_THAT(metadata(), ElementsAre(HasSubstr("has data of an earlier mirror")));
    disks.back() = {.at = volume.replicas.back()};
    EXPECT_THAT(metadata(), ElementsAre(HasSubstr("has data of an earlier mirror")));
}

/// As drbdmeta of drbd-utils 9.22 answers.
TEST_F(Volumes, what_drbdmeta_does_not_say_is_not_nothing) {
    const auto said = [](int code, const char* out, const char* err = "") {
        return generation_in({.exit_code = code, .out = out, .err = err});
    };
    EXPECT_EQ(said(0, "AB12CD34EF567890:0000000000000000:0:0:1:1:0:0:0:1:0\n").value(), fresh);
    EXPECT_EQ(said(0, "0000000000000004:0000000000000000:0:0:0:0:0:0:0:0:0\n").value(), "");
    EXPECT_EQ(said(1, "").value(), std::nullopt);
    EXPECT_FALSE(said(20, "", "Device '5' is configured!"));
    EXPECT_FALSE(said(0, ""));
}

TEST_F(Volumes, the_promoted_side_takes_a_volume_last_and_lets_it_go_first) {
    EXPECT_THAT(commands(joining_steps(lun, copies)),
                ElementsAre("rz2-a$ drbdadm adjust red", "rz1-a$ drbdadm adjust red",
                            "rz1-a$ drbdadm wait-connect red", "rz2-a$ drbdadm adjust red",
                            "rz1-a$ drbdadm adjust red"));
    EXPECT_EQ(joining_steps(lun, copies).front().files.front().path, "/b");
    copies.front().changes.leaving = {5};
    copies.back().changes.leaving = {5};
    EXPECT_THAT(commands(leaving_steps(lun, volume, copies)),
                ElementsAre("rz1-a$ drbdsetup secondary 5", "rz1-a$ drbdadm adjust red",
                            "rz2-a$ drbdadm adjust red"));
    // An interrupted run has done it here; and nothing is started that does not run.
    copies.front().changes.leaving = {};
    copies.back().changes.runs = false;
    EXPECT_THAT(commands(leaving_steps(lun, volume, copies)),
                ElementsAre("rz1-a$ drbdadm adjust red"));
}

TEST_F(Volumes, a_volume_that_joined_is_promoted_with_the_others) {
    Reports reports = new_machines(topology);
    mirror_of(reports, "rz1-a", "red").promoted = Promoted::yes;
    EXPECT_THAT(promotion_steps(topology, reports), IsEmpty());
    mirror_of(reports, "rz1-a", "red").promoted = Promoted::partly;
    EXPECT_THAT(commands(promotion_steps(topology, reports)),
                ElementsAre("rz1-a$ drbdadm primary red"));
}

TEST_F(Volumes, only_what_lies_in_a_pool_is_deleted) {
    topology.nodes.front().pool = "vg0/thin";
    EXPECT_THAT(commands(deletion_steps(topology, volume)),
                ElementsAre("rz1-a$ lvremove --yes --select lv_name=\"red_data\" vg0"));
}

} // namespace
} // namespace twinsite::deploy
