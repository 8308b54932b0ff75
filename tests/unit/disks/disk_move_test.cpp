#include "tests/support/topologies.hpp"

#include <twinsite/base/vm_conventions.hpp>
#include <twinsite/domain/editor.hpp>
#include <twinsite/domain/source.hpp>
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

class MovedLogin : public MovedDisk {
protected:
    static Lun with_chap(Lun lun) {
        lun.target.chap_user = lun.name;
        lun.target.chap_secret_file = "/etc/chap";
        return lun;
    }
    /// Of vda, as "USER SECRET".
    [[nodiscard]] std::string login_on(const Lun& lun) const {
        const auto source = domain::source_of(moved_disk(disk, {}, lun, lun.volumes.back()));
        return source.authenticated ? source.user + " " + source.secret : "none";
    }

    Xml& disk = *disk_called(domain, "vda");
};

TEST_F(MovedLogin, is_that_of_the_new_lun) {
    EXPECT_EQ(login_on(with_chap(blue)), "blue twinsite-blue");
    domain::add_login(disk, "red", "twinsite-red");
    EXPECT_EQ(login_on(with_chap(blue)), "blue twinsite-blue");
    EXPECT_EQ(login_on(with_chap(red)), "red twinsite-red");
    EXPECT_EQ(login_on(blue), "none");
}

TEST_F(MovedLogin, of_the_admin_stays_unless_another_lun_has_a_password_of_its_own) {
    domain::add_login(disk, "hosts", "san");
    for (const bool within_source : {true, false}) {
        SCOPED_TRACE(within_source);
        if (!within_source) {
            const Xml login = disk.ensure("source").ensure("auth");
            domain::remove_login(disk);
            disk.add(login);
        }
        EXPECT_EQ(login_on(with_chap(red)), "hosts san");
        EXPECT_EQ(login_on(blue), "hosts san");
        EXPECT_EQ(login_on(with_chap(blue)), "blue twinsite-blue");
        const Xml moved = moved_disk(disk, {}, with_chap(blue), blue.volumes[0]);
        EXPECT_EQ(moved.child("auth"), nullptr);
    }
}

TEST_F(MovedLogin, has_an_initiator_name_that_the_new_lun_admits) {
    Lun lun = blue;
    lun.target.initiators = {"iqn.2026-11.com.example:db", "iqn.2026-11.com.example:rot"};
    const auto initiator = [&] {
        return domain::source_of(moved_disk(disk, to(blue).value(), lun, lun.volumes[0])).initiator;
    };
    EXPECT_EQ(initiator(), "iqn.2026-11.com.example:rot");
    domain::set_initiator(disk, "iqn.2026-11.com.example:db");
    EXPECT_EQ(initiator(), "iqn.2026-11.com.example:db");
}

TEST_F(MovedLogin, keeps_the_default_initiator_name_if_the_new_lun_admits_it) {
    Lun lun = blue;
    lun.target.initiators = {"iqn.2026-11.com.example:db", "iqn.2008-11.org.linux-kvm:42"};
    domain.ensure("uuid").text = "42";
    EXPECT_EQ(domain::source_of(moved_disk(disk, {}, lun, lun.volumes[0], domain)).initiator, "");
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
