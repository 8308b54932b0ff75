#include "tests/support/topologies.hpp"

#include <twinsite/base/vm_conventions.hpp>
#include <twinsite/site/addition.hpp>
#include <twinsite/site/disk_move.hpp>
#include <twinsite/site/marks.hpp>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::site {
namespace {

using ::testing::ElementsAre;
using Phase = DiskMove::Phase;

/// rot alone, with both volumes of red.
class MovedDisk : public ::testing::Test {
protected:
    MovedDisk() {
        topology.vms.resize(1);
        topology.vms[0].volumes.clear();
        for (const Volume& volume : red.volumes) {
            Xml disk{"disk",
                     {},
                     {{"target", {{"dev", volume.number == 0 ? "vda" : "vdb"}}, {}},
                      {"serial", {}, {}, "42"}}};
            set_source(disk, red, volume);
            domain.ensure("devices").add(disk);
        }
    }
    Result<DiskMove> to(const Lun& lun) const {
        return plan_disk_move(topology, topology.vms[0], domain, "vda", lun, lun.volumes.back());
    }

    Topology topology = testing::lab_topology("volumes.json");
    const Lun& red = topology.luns[0];
    const Lun& blue = topology.luns[1];
    Xml domain{"domain", {}, {}};
};

TEST_F(MovedDisk, is_named_without_doubt) {
    EXPECT_FALSE(choose_disk(topology, domain, ""));
    EXPECT_EQ(choose_disk(topology, domain, "red/rosa").value().device, "vdb");
    disk_called(domain, "vdb")->ensure("shareable");
    EXPECT_FALSE(choose_disk(topology, domain, "vdb"));
}

TEST_F(MovedDisk, takes_its_vm_to_the_other_site_when_it_is_the_last) {
    EXPECT_FALSE(to(red));
    EXPECT_THAT(to(blue).value().luns, ElementsAre("red/rosa", "blue"));
    EXPECT_EQ(to(blue).value().home, "rz1");
    domain.ensure("devices").children.pop_back();
    EXPECT_THAT(to(blue).value().luns, ElementsAre("blue"));
    EXPECT_EQ(to(blue).value().home, "rz2");
}

TEST_F(MovedDisk, frees_no_volume_that_an_unrecognized_disk_may_be_on) {
    disk_called(domain, "vdb")->ensure("source") = {"source", {{"dev", "/dev/mapper/mpatha"}}, {}};
    EXPECT_THAT(to(blue).value().luns, ElementsAre("red/rot", "red/rosa", "blue"));
}

TEST_F(MovedDisk, looks_the_same_to_its_guest) {
    DiskMove move = to(blue).value();
    move.slice = 4096;
    Xml& disk = *disk_called(domain, "vda");
    disk = moved_disk(disk, move, blue, blue.volumes[0]);
    EXPECT_EQ(disk.ensure("serial").text, "42");
    EXPECT_EQ(choose_disk(topology, domain, "blue").value().bytes, 4096);
}

TEST_F(MovedDisk, counts_once_its_guest_may_have_written_to_it) {
    using enum Ending;
    DiskMove move = to(blue).value();
    for (const auto& [phase, on_old, gone, may_start] :
         {std::tuple(Phase::copying, give_up, give_up, true),
          std::tuple(Phase::switching, give_up, give_up, false),
          std::tuple(Phase::switched, contradiction, complete, false),
          std::tuple(Phase::moved, contradiction, complete, true)}) {
        EXPECT_EQ(ending_of(phase, Guest::on_old_disk), on_old);
        EXPECT_EQ(ending_of(phase, Guest::on_new_disk), complete);
        EXPECT_EQ(ending_of(phase, Guest::gone), gone);
        move.phase = phase;
        EXPECT_EQ(disk_move_in("rot", to_mark(move)), move);
        EXPECT_NE(to_mark(move).contains(vm_attribute::start_refused), may_start);
        Xml cib{"cib", {}, {}};
        cib.ensure("configuration")
            .ensure("resources")
            .add({"primitive", {{"id", "vm_rot"}}, {mark_xml("rot", to_mark(move))}});
        const Finding told = check_marks(topology, cib).at(0);
        EXPECT_EQ(told.code, "vm-disk-busy");
        EXPECT_EQ(told.severity, may_start ? Severity::warning : Severity::error);
        EXPECT_THAT(told.remedy,
                    ::testing::HasSubstr("twinsite move disk rot:vda --to blue --yes"));
    }
}

} // namespace
} // namespace twinsite::site
