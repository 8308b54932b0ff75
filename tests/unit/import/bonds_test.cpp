// Colocations and orders, as Pacemaker's scheduler reads them.
#include "tests/unit/import/cib_pieces.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::site {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

Cluster two_luns_and_vms() {
    Cluster cluster;
    cluster.resources = {drbd("r0"), drbd("r1"), virtual_domain("v1"), virtual_domain("v2"),
                         virtual_domain("v3")};
    return cluster;
}

TEST(Colocation, of_a_set_that_is_no_sequence_binds_each_member_and_none_to_another) {
    Cluster cluster = two_luns_and_vms();
    Xml set{"rsc_colocation", {{"id", "cs"}, {"score", "INFINITY"}}, {}};
    set.add(resource_set("s1", {"v1", "v2", "v3"}, {{"sequential", "false"}}));
    set.add(resource_set("s2", {"ms_r0"}, {{"role", "Promoted"}}));
    cluster.constraints = {set};
    const Imported imported = cluster.import();
    for (const Vm& vm : imported.topology.vms) {
        EXPECT_THAT(vm.luns, ElementsAre("r0")) << vm.name;
        EXPECT_EQ(vm.group, "") << vm.name;
    }
}

TEST(Colocation, of_a_sequence_binds_one_to_the_next) {
    Cluster cluster = two_luns_and_vms();
    Xml set{"rsc_colocation", {{"id", "cs"}, {"score", "100"}}, {}};
    set.add(resource_set("s1", {"v1", "v2"}));
    set.add(resource_set("s2", {"ms_r0"}));
    cluster.constraints = {set};
    const Imported imported = cluster.import();
    EXPECT_THAT(vm_named(imported, "v1")->luns, ElementsAre("r0"));
    EXPECT_NE(vm_named(imported, "v1")->group, "");
    EXPECT_EQ(vm_named(imported, "v1")->group, vm_named(imported, "v2")->group);
}

TEST(Colocation, without_a_score_binds_nothing) {
    Cluster cluster = two_luns_and_vms();
    cluster.constraints = {
        {"rsc_colocation", {{"id", "c"}, {"rsc", "v1"}, {"with-rsc", "ms_r0"}}, {}}};
    EXPECT_THAT(vm_named(cluster.import(), "v1")->luns, IsEmpty());
}

TEST(Order, adds_no_lun_to_a_vm_that_a_colocation_binds) {
    Cluster cluster = two_luns_and_vms();
    Xml set{"rsc_order", {{"id", "os"}, {"kind", "Mandatory"}}, {}};
    set.add(
        resource_set("s1", {"ms_r0", "ms_r1"}, {{"action", "promote"}, {"sequential", "false"}}));
    set.add(resource_set("s2", {"v1", "v2"}, {{"action", "start"}, {"sequential", "false"}}));
    cluster.constraints = {colocation("c1", "v1", "ms_r0"), colocation("c2", "v2", "ms_r1"), set};
    const Imported imported = cluster.import();
    EXPECT_THAT(vm_named(imported, "v1")->luns, ElementsAre("r0"));
    EXPECT_THAT(vm_named(imported, "v2")->luns, ElementsAre("r1"));
    EXPECT_THAT(vm_named(imported, "v2")->after, IsEmpty());
    EXPECT_THAT(findings_about(imported, "os"), HasSubstr("not associated with"));
}

TEST(Order, of_vms_that_was_mandatory_says_less) {
    Cluster cluster = two_luns_and_vms();
    cluster.constraints = {order("strict", "v1", "v2", {{"kind", "Mandatory"}}),
                           order("soft", "v1", "v3", {{"kind", "Optional"}})};
    const Imported imported = cluster.import();
    EXPECT_THAT(vm_named(imported, "v2")->after, ElementsAre("v1"));
    EXPECT_THAT(vm_named(imported, "v3")->after, ElementsAre("v1"));
    EXPECT_THAT(findings_about(imported, "strict"), HasSubstr("means-less: it was mandatory"));
    EXPECT_THAT(findings_about(imported, "soft"), IsEmpty());
}

TEST(Order, that_only_keeps_two_from_starting_at_once_has_no_place) {
    Cluster cluster = two_luns_and_vms();
    cluster.constraints = {order("turns", "v1", "v2", {{"kind", "Serialize"}})};
    const Imported imported = cluster.import();
    EXPECT_THAT(vm_named(imported, "v2")->after, IsEmpty());
    EXPECT_THAT(findings_about(imported, "turns"),
                HasSubstr("not-placed: it serializes the start of two resources"));
}

TEST(Constraint, on_a_tag_or_a_template_is_about_those_that_it_stands_for) {
    Cluster cluster = two_luns_and_vms();
    cluster.resources.push_back({"template",
                                 {{"id", "pattern"},
                                  {"class", "ocf"},
                                  {"provider", "heartbeat"},
                                  {"type", "VirtualDomain"}},
                                 {}});
    cluster.resources.push_back({"primitive", {{"id", "v4"}, {"template", "pattern"}}, {}});
    Xml tag{"tag", {{"id", "all"}}, {}};
    tag.add({"obj_ref", {{"id", "v1"}}, {}});
    tag.add({"obj_ref", {{"id", "v2"}}, {}});
    cluster.more = {{"tags", {}, {tag}}};
    cluster.constraints = {location("lt", "all", "a", "100"), location("lp", "pattern", "b", "100"),
                           colocation("ct", "all", "ms_r0")};
    const Imported imported = cluster.import();
    EXPECT_EQ(vm_named(imported, "v1")->home, "s1");
    EXPECT_EQ(vm_named(imported, "v2")->home, "s1");
    EXPECT_EQ(vm_named(imported, "v4")->home, "s2");
    EXPECT_THAT(vm_named(imported, "v2")->luns, ElementsAre("r0"));
    EXPECT_EQ(vm_named(imported, "v2")->group, "");
}

TEST(Constraint, on_something_that_is_not_there_has_no_effect) {
    Cluster cluster = two_luns_and_vms();
    cluster.constraints = {colocation("c", "v1", "gone"), order("o", "gone", "v1"),
                           location("l", "gone", "a", "1")};
    const Imported imported = cluster.import();
    for (const char* id : {"c", "o", "l"}) {
        EXPECT_THAT(findings_about(imported, id), HasSubstr("\"gone\", which is not in the CIB"));
    }
}

TEST(Constraint, between_huge_sets_is_left_to_the_admin) {
    Cluster cluster = two_luns_and_vms();
    Xml one = resource_set("s1", {}, {{"sequential", "false"}});
    for (std::size_t i = 0; i < 1000; ++i) {
        one.add({"resource_ref", {{"id", "v1"}}, {}});
    }
    Xml other = one;
    other.set("id", "s2");
    cluster.constraints = {{"rsc_order", {{"id", "o"}}, {one, other}}};
    EXPECT_THAT(findings_about(cluster.import(), "o"), HasSubstr("too many resources"));
}

TEST(Order, that_any_of_several_satisfies_makes_no_lun_a_vm_s) {
    Cluster cluster = two_luns_and_vms();
    Xml set{"rsc_order", {{"id", "any"}}, {}};
    set.add(resource_set("s1", {"ms_r0", "ms_r1"},
                         {{"sequential", "false"}, {"require-all", "false"}}));
    set.add(resource_set("s2", {"v1"}));
    cluster.constraints = {set};
    const Imported imported = cluster.import();
    EXPECT_THAT(vm_named(imported, "v1")->luns, IsEmpty());
    EXPECT_THAT(findings_about(imported, "any"), HasSubstr("require-all=false"));
    Xml last{"rsc_order", {{"id", "last"}}, {}};
    last.add(resource_set("s1", {"ms_r0"}));
    last.add(resource_set("s2", {"v1", "v2"}, {{"sequential", "false"}, {"require-all", "false"}}));
    cluster.constraints = {last};
    const Imported nobody_waits = cluster.import();
    EXPECT_THAT(vm_named(nobody_waits, "v2")->luns, ElementsAre("r0"));
}

TEST(Colocation, with_a_copy_that_is_not_promoted_binds_no_vm) {
    for (const char* role : {"Slave", "Unpromoted"}) {
        Cluster cluster = two_luns_and_vms();
        cluster.constraints = {colocation("beside", "v1", "ms_r0")};
        cluster.constraints[0].set("with-rsc-role", role);
        const Imported imported = cluster.import();
        EXPECT_THAT(vm_named(imported, "v1")->luns, IsEmpty()) << role;
        EXPECT_THAT(findings_about(imported, "beside"), HasSubstr("unpromoted")) << role;
    }
}

TEST(Colocation, of_a_time_is_none) {
    Cluster cluster = two_luns_and_vms();
    cluster.constraints = {colocation("once", "v1", "ms_r0")};
    cluster.constraints[0].add({"lifetime", {{"id", "x"}}, {}});
    const Imported imported = cluster.import();
    EXPECT_THAT(vm_named(imported, "v1")->luns, IsEmpty());
    EXPECT_THAT(findings_about(imported, "once"), HasSubstr("only for a limited time"));
}

TEST(Vm, that_needs_other_storage_by_way_of_others_is_said_so) {
    Cluster cluster;
    cluster.resources = {
        collection("clone", "c_fs",
                   {primitive("fs", "ocf:heartbeat:Filesystem",
                              {{"device", "/dev/sdb"}, {"fstype", "gfs2"}})}),
        collection("clone", "c_libvirt", {primitive("libvirt", "systemd:libvirtd")}),
        virtual_domain("v1"), virtual_domain("v2"), virtual_domain("v3")};
    cluster.constraints = {colocation("1", "c_libvirt", "c_fs"), order("2", "c_libvirt", "v1"),
                           order("3", "v2", "c_libvirt", {{"first-action", "stop"}})};
    const Imported imported = cluster.import();
    for (const char* vm : {"v1", "v2"}) {
        EXPECT_THAT(findings_about(imported, std::string("/vms/") + vm + "/luns"),
                    HasSubstr("depends on fs, which was not imported as a LUN"));
    }
    EXPECT_THAT(findings_about(imported, "/vms/v3/luns"),
                HasSubstr("not associated with an imported LUN"));
}

} // namespace
} // namespace twinsite::site
