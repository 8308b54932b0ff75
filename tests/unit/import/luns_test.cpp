// What becomes a LUN, and what must not.
#include "tests/unit/import/cib_pieces.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace twinsite::site {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

/// One mirror with its group, bound as most clusters do it.
Cluster served(Xml group) {
    const std::string id(group.get("id"));
    Cluster cluster;
    cluster.resources = {drbd("r0"), std::move(group)};
    cluster.constraints = {colocation("c", id, "ms_r0"),
                           order("o", "ms_r0", id, {{"first-action", "promote"}}),
                           location("l", "ms_r0", "a", "100")};
    return cluster;
}

void set_parameter(Xml& resource, const std::string& name, const std::string& value) {
    Xml& set = resource.ensure("instance_attributes");
    for (Xml& pair : set.children) {
        if (pair.get("name") == name) {
            return pair.set("value", value);
        }
    }
    set.add({"nvpair", {{"id", name}, {"name", name}, {"value", value}}, {}});
}

TEST(ImportedLun, has_the_target_and_the_address_of_its_group) {
    const Imported imported = served(iscsi_group("r0", "10.0.0.9")).import();
    const Lun* lun = lun_named(imported, "r0");
    ASSERT_NE(lun, nullptr);
    EXPECT_EQ(lun->home, "s1");
    EXPECT_EQ(lun->address.ip, "10.0.0.9");
    EXPECT_EQ(lun->target.iqn, "iqn.2020-01.x:r0");
    EXPECT_EQ(lun->volumes.front().number, 1);
    EXPECT_THAT(findings_about(imported, "c") + findings_about(imported, "o"), IsEmpty());
}

TEST(ImportedLun, is_none_where_the_unit_exports_something_that_lies_on_the_mirror) {
    Xml group = iscsi_group("r0", "10.0.0.9");
    set_parameter(group.children[2], "path", "/dev/vg0/disk1");
    group.children.insert(group.children.begin(),
                          primitive("vg", "ocf:heartbeat:LVM-activate", {{"vgname", "vg0"}}));
    for (const bool with_files : {false, true}) {
        Cluster cluster = served(group);
        if (with_files) {
            cluster.sources.drbd = {{"r0.res", "resource r0 { device /dev/drbd0; disk /dev/x; on a "
                                               "{ address 10.1.0.1:7; } on b { address "
                                               "10.1.0.2:7; } }"}};
        }
        const Imported imported = cluster.import();
        EXPECT_THAT(imported.topology.luns, IsEmpty());
        for (const char* part : {"p_r0", "t_r0", "lu_r0"}) {
            EXPECT_THAT(findings_about(imported, part),
                        HasSubstr("lu_r0 exports /dev/vg0/disk1, not the device of the mirror r0"));
        }
    }
}

TEST(ImportedLun, is_none_where_the_mirror_carries_a_file_system) {
    for (const char* device : {"/dev/drbd0", "/dev/drbd/by-res/r0/0", "", "LABEL=web", "-U 47-11",
                               "/dev/disk/by-uuid/47-11"}) {
        const Imported imported =
            served(collection("group", "g",
                              {primitive("fs", "ocf:heartbeat:Filesystem", {{"device", device}}),
                               primitive("ip", "ocf:heartbeat:IPaddr2", {{"ip", "10.0.0.80"}}),
                               primitive("web", "ocf:heartbeat:apache")}))
                .import();
        EXPECT_THAT(imported.topology.luns, IsEmpty()) << device;
        EXPECT_THAT(findings_about(imported, "p_r0"), HasSubstr("holds fs (Filesystem)"));
        EXPECT_THAT(findings_about(imported, "web"), HasSubstr("resource type is not supported"));
    }
}

TEST(ImportedLun, is_none_where_a_cluster_file_system_lies_on_both_copies) {
    for (const bool bound : {true, false}) {
        Cluster cluster;
        cluster.resources = {
            drbd("r0"),
            collection("clone", "fs-clone",
                       {primitive("fs", "ocf:heartbeat:Filesystem", {{"device", "/dev/drbd0"}})}),
            virtual_domain("v1")};
        cluster.constraints = {colocation("c1", "v1", "fs-clone")};
        if (bound) {
            cluster.constraints.push_back(order("o", "ms_r0", "fs-clone"));
        }
        const Imported imported = cluster.import();
        EXPECT_THAT(imported.topology.luns, IsEmpty()) << bound;
        EXPECT_THAT(findings_about(imported, "p_r0"), HasSubstr("holds fs (Filesystem)"));
    }
}

TEST(ImportedLun, is_none_where_a_volume_group_lies_on_several_mirrors) {
    Cluster cluster;
    cluster.resources = {drbd("r0"), drbd("r1"),
                         primitive("vg", "ocf:heartbeat:LVM-activate", {{"vgname", "data"}})};
    cluster.constraints = {colocation("c0", "vg", "ms_r0"), colocation("c1", "vg", "ms_r1")};
    const Imported imported = cluster.import();
    EXPECT_THAT(imported.topology.luns, IsEmpty());
    EXPECT_THAT(findings_about(imported, "p_r0"), HasSubstr("holds vg (LVM-activate)"));
    EXPECT_THAT(findings_about(imported, "p_r1"), HasSubstr("holds vg (LVM-activate)"));
}

TEST(ImportedLun, minds_no_file_system_that_lies_elsewhere) {
    Xml group = iscsi_group("r0", "10.0.0.9");
    group.add(primitive("fs", "ocf:heartbeat:Filesystem", {{"device", "nas:/export"}}));
    const Imported imported = served(group).import();
    EXPECT_NE(lun_named(imported, "r0"), nullptr);
    EXPECT_THAT(findings_about(imported, "fs"),
                HasSubstr("a topology does not support Filesystem"));
}

TEST(ImportedLun, keeps_the_access_list_of_the_unit) {
    Xml group = iscsi_group("r0", "10.0.0.9");
    set_parameter(group.children[2], "allowed_initiators", "iqn.2020-01.h:a iqn.2020-01.h:b");
    const Imported imported = served(group).import();
    ASSERT_NE(lun_named(imported, "r0"), nullptr);
    EXPECT_THAT(lun_named(imported, "r0")->target.initiators,
                ElementsAre("iqn.2020-01.h:a", "iqn.2020-01.h:b"));
    EXPECT_THAT(findings_about(imported, "/luns/r0/target/initiators"), IsEmpty());
    set_parameter(group.children[2], "allowed_initiators", "10.0.0.0/24"); // as tgt has them
    EXPECT_THAT(findings_about(served(group).import(), "/luns/r0/target/initiators"),
                HasSubstr("restricts access by IP address"));
}

TEST(ImportedLun, takes_the_engine_from_whoever_names_it) {
    Xml group = iscsi_group("r0", "10.0.0.9");
    set_parameter(group.children[1], "implementation", "");
    EXPECT_THAT(findings_about(served(group).import(), "/luns/r0/target/implementation"),
                HasSubstr("assuming lio"));
    set_parameter(group.children[2], "implementation", "tgt");
    const Imported imported = served(group).import();
    EXPECT_EQ(lun_named(imported, "r0")->target.implementation, "tgt");
    EXPECT_THAT(findings_about(imported, "/luns/r0/target/implementation"), IsEmpty());
}

TEST(ImportedLun, says_what_of_the_target_is_lost) {
    Xml group = iscsi_group("r0", "10.0.0.9");
    set_parameter(group.children[1], "portals", "10.0.0.9:3261");
    set_parameter(group.children[1], "outgoing_username", "xx");
    set_parameter(group.children[2], "scsi_sn", "4711");
    const Imported imported = served(group).import();
    set_parameter(group.children[1], "portals", "0.0.0.0:3262");
    EXPECT_THAT(findings_about(served(group).import(), "t_r0"), HasSubstr("on port 3262"));
    EXPECT_THAT(findings_about(imported, "t_r0"), HasSubstr("listens on port 3261"));
    EXPECT_THAT(findings_about(imported, "t_r0"), HasSubstr("does not store outgoing_username"));
    EXPECT_THAT(findings_about(imported, "lu_r0"), HasSubstr("does not store scsi_sn"));
}

TEST(ImportedLun, has_the_address_that_its_target_listens_on) {
    Xml group = iscsi_group("r0", "10.0.0.9");
    group.add(primitive("ip2", "ocf:heartbeat:IPaddr2", {{"ip", "10.0.1.9"}}));
    set_parameter(group.children[1], "portals", "10.0.1.9:3260");
    const Imported imported = served(group).import();
    EXPECT_EQ(lun_named(imported, "r0")->address.ip, "10.0.1.9");
    EXPECT_THAT(findings_about(imported, "ip_r0"), HasSubstr("already has the address 10.0.1.9"));
}

TEST(ImportedLun, understands_every_way_to_write_a_netmask) {
    for (const auto& [mask, prefix] : std::vector<std::pair<std::string, std::int64_t>>{
             {"24", 24}, {"255.255.255.0", 24}, {"255.255.252.0", 22}, {"64", 64}}) {
        Xml group = iscsi_group("r0", "10.0.0.9");
        set_parameter(group.children[0], "cidr_netmask", mask);
        EXPECT_EQ(lun_named(served(group).import(), "r0")->address.prefix, prefix) << mask;
    }
    Xml group = iscsi_group("r0", "10.0.0.9");
    set_parameter(group.children[0], "cidr_netmask", "255.0.255.0");
    EXPECT_THAT(findings_about(served(group).import(), "ip_r0"), HasSubstr("cidr_netmask"));
}

TEST(ImportedLun, shares_its_address_with_no_other) {
    Cluster cluster;
    cluster.resources = {drbd("r0"), drbd("r1"),
                         primitive("ip", "ocf:heartbeat:IPaddr2", {{"ip", "10.0.0.9"}})};
    for (const char* name : {"r0", "r1"}) {
        const std::string n = name;
        cluster.resources.push_back(
            primitive("t_" + n, "ocf:heartbeat:iSCSITarget",
                      {{"iqn", "iqn.2020-01.x:" + n}, {"portals", "10.0.0.9:3260"}}));
        cluster.resources.push_back(primitive("lu_" + n, "ocf:heartbeat:iSCSILogicalUnit",
                                              {{"target_iqn", "iqn.2020-01.x:" + n},
                                               {"path", n == "r0" ? "/dev/drbd0" : "/dev/drbd1"}}));
        cluster.constraints.push_back(colocation("c_" + n, "t_" + n, "ms_" + n));
    }
    cluster.constraints.push_back(colocation("c_ip", "ip", "t_r0"));
    const Imported imported = cluster.import();
    ASSERT_EQ(imported.topology.luns.size(), 2U);
    for (const Lun& lun : imported.topology.luns) {
        EXPECT_EQ(lun.address.ip, "");
        EXPECT_EQ(lun.target.iqn, "iqn.2020-01.x:" + lun.name);
        EXPECT_THAT(findings_about(imported, "/luns/" + lun.name + "/address"), IsEmpty());
    }
    EXPECT_THAT(findings_about(imported, "ip"), HasSubstr("several LUNs share it"));
}

TEST(ImportedLun, is_told_apart_from_another_that_is_held_beside_it) {
    Cluster cluster;
    cluster.resources = {drbd("r0"), drbd("r1"), virtual_domain("v1")};
    cluster.constraints = {colocation("c1", "v1", "ms_r0"), colocation("c2", "v1", "ms_r1"),
                           colocation("c3", "ms_r1", "ms_r0"), location("l", "v1", "a", "100")};
    const Imported imported = cluster.import();
    EXPECT_EQ(imported.topology.luns.size(), 2U);
    EXPECT_THAT(vm_named(imported, "v1")->luns, ElementsAre("r0", "r1"));
    EXPECT_THAT(findings_about(imported, "c3"), HasSubstr("keeps LUNs on one node"));
    EXPECT_THAT(findings_about(imported, "p_r0"), HasSubstr("promoted on both"));
}

TEST(ImportedLun, is_refused_with_a_target_that_several_mirrors_claim) {
    Xml group = iscsi_group("r0", "10.0.0.9");
    set_parameter(group.children[2], "path", "/dev/drbd0"); // whose it is, no file says
    Cluster cluster = served(group);
    cluster.resources.push_back(drbd("r1"));
    cluster.constraints.push_back(colocation("c1", "g_r0", "ms_r1"));
    const Imported imported = cluster.import();
    EXPECT_THAT(imported.topology.luns, IsEmpty());
    EXPECT_THAT(findings_about(imported, "t_r0"),
                HasSubstr("associated with several mirrors: p_r0, p_r1"));
}

TEST(ImportedLun, is_told_by_the_members_of_its_group_that_have_a_place) {
    Xml group = iscsi_group("r0", "10.0.0.9");
    group.children.insert(group.children.begin(), primitive("block", "ocf:heartbeat:portblock"));
    group.add(primitive("unblock", "ocf:heartbeat:portblock"));
    Cluster cluster = served(group);
    cluster.resources.push_back(virtual_domain("v1"));
    cluster.constraints.back() = location("l", "g_r0", "a", "100");
    cluster.constraints.push_back(order("ov", "g_r0", "v1"));
    const Imported imported = cluster.import();
    EXPECT_EQ(lun_named(imported, "r0")->home, "s1");
    EXPECT_THAT(vm_named(imported, "v1")->luns, ElementsAre("r0"));
    EXPECT_EQ(vm_named(imported, "v1")->home, "s1");
    EXPECT_THAT(findings_about(imported, "block"), HasSubstr("opens its portal"));
    EXPECT_THAT(findings_about(imported, "l"), Not(HasSubstr("not-placed")));
}

TEST(ImportedLun, is_told_by_what_its_clone_and_its_group_hand_down) {
    Cluster cluster = served(iscsi_group("r0", "10.0.0.9"));
    set_parameter(cluster.resources[1].children[0], "ip", "");
    std::erase_if(cluster.resources[1].children[0].children, [](const Xml&) { return true; });
    set_parameter(cluster.resources[1], "ip", "10.0.0.7");
    std::erase_if(cluster.resources[0].children[0].children, [](const Xml&) { return true; });
    set_parameter(cluster.resources[0], "drbd_resource", "r0");
    const Imported imported = cluster.import();
    ASSERT_NE(lun_named(imported, "r0"), nullptr);
    EXPECT_EQ(lun_named(imported, "r0")->address.ip, "10.0.0.7");
}

TEST(ImportedLun, has_no_number_or_netmask_that_was_not_read) {
    Xml group = iscsi_group("r0", "10.0.0.9/24/eth0");
    set_parameter(group.children[2], "lun", "0x1");
    const Imported imported = served(group).import();
    EXPECT_THAT(findings_about(imported, "/luns/r0/target/lun"), HasSubstr("0x1"));
    EXPECT_THAT(findings_about(imported, "/luns/r0/address/prefix"), HasSubstr("24/eth0"));
    group.children[0] = primitive("ip_r0", "heartbeat:IPaddr", {{"1", "10.0.0.9/24"}});
    EXPECT_THAT(findings_about(served(group).import(), "/luns/r0/address/ip"),
                HasSubstr("ip_r0 does not specify it"));
}

TEST(ImportedLun, says_that_it_is_promoted_once) {
    Cluster cluster = served(iscsi_group("r0", "10.0.0.9"));
    cluster.resources[0] = collection(
        "master", "ms_r0", {primitive("p_r0", "ocf:linbit:drbd", {{"drbd_resource", "r0"}})},
        {{"master-max", "2"}});
    EXPECT_THAT(findings_about(cluster.import(), "p_r0"), HasSubstr("on two nodes at once"));
}

TEST(ImportedLun, is_none_where_something_else_than_a_vm_uses_the_mirror) {
    const auto with = [](Xml user) {
        Cluster cluster;
        const std::string id(user.get("id"));
        cluster.resources = {drbd("r0"), std::move(user)};
        cluster.constraints = {colocation("c", id, "ms_r0")};
        return cluster.import();
    };
    const Imported imported = with(primitive("db", "ocf:heartbeat:oracle", {{"sid", "x"}}));
    EXPECT_THAT(imported.topology.luns, IsEmpty());
    EXPECT_THAT(findings_about(imported, "p_r0"), HasSubstr("holds db (oracle)"));
    EXPECT_NE(lun_named(with(virtual_domain("v1")), "r0"), nullptr);
    EXPECT_THAT(findings_about(with(primitive("p", "stonith:fence_xvm")), "/luns/r0/target"),
                HasSubstr("no VM depends on it"));
}

TEST(ImportedLun, gets_another_serial_number_unless_one_is_given) {
    Xml group = iscsi_group("r0", "10.0.0.9");
    EXPECT_THAT(findings_about(served(group).import(), "lu_r0"), HasSubstr("serial number"));
    set_parameter(group.children[2], "scsi_sn", "4711");
    EXPECT_THAT(findings_about(served(group).import(), "lu_r0"), Not(HasSubstr("serial number")));
}

TEST(ImportedLun, must_keep_fua_for_connected_initiators_of_lio) {
    const auto findings_with = [](const char* implementation) {
        Xml group = iscsi_group("r0", "10.0.0.9");
        set_parameter(group.children[1], "implementation", implementation);
        return findings_about(served(group).import(), std::string(group.children[1].get("id")));
    };
    for (const char* implementation : {"lio", "lio-t", "scst", "iet"}) {
        EXPECT_THAT(findings_with(implementation), HasSubstr("FUA")) << implementation;
    }
    EXPECT_THAT(findings_with("tgt"), Not(HasSubstr("FUA")));
}

TEST(ImportedLun, is_what_the_only_mirror_exports_without_any_constraint) {
    Xml group = iscsi_group("r0", "10.0.0.9");
    set_parameter(group.children[2], "path", "/dev/drbd3");
    Cluster cluster = served(group);
    cluster.constraints.clear();
    const Imported imported = cluster.import();
    const Lun* lun = lun_named(imported, "r0");
    ASSERT_NE(lun, nullptr);
    EXPECT_EQ(lun->target.iqn, "iqn.2020-01.x:r0");
    EXPECT_EQ(lun->volumes.front().device, "/dev/drbd3");
}

TEST(ImportedLun, needs_no_portblock) {
    Xml group = iscsi_group("r0", "10.0.0.9");
    group.add(primitive("block", "ocf:heartbeat:portblock", {{"ip", "10.0.0.9"}}));
    EXPECT_THAT(findings_about(served(group).import(), "block"),
                HasSubstr("twinsite's target opens its portal"));
}

TEST(ImportedLun, needs_a_mirror_that_the_cluster_manages) {
    Cluster cluster; // as LINSTOR's gateway has it: DRBD promotes by itself
    cluster.resources = {iscsi_group("r0", "10.0.0.9"),
                         primitive("block", "ocf:heartbeat:portblock", {{"ip", "10.0.0.9"}})};
    cluster.sources.drbd = {{"r0.res", "resource r0 { device /dev/drbd0; disk /dev/vg/r0; "
                                       "on a { address 10.1.0.1:7789; } "
                                       "on b { address 10.1.0.2:7789; } }"}};
    const Imported imported = cluster.import();
    for (const char* part : {"lu_r0", "t_r0"}) {
        EXPECT_THAT(findings_about(imported, part),
                    HasSubstr("exports the DRBD resource r0, which no cluster resource"));
    }
    EXPECT_THAT(findings_about(imported, "block"), HasSubstr("resource type is not supported"));
}

TEST(ImportedLun, has_the_target_that_its_unit_names_in_any_order) {
    Xml group = iscsi_group("r0", "10.0.0.9");
    set_parameter(group.children[1], "portals", "10.0.0.9:3260");
    group.add(primitive("idle", "ocf:heartbeat:iSCSITarget",
                        {{"iqn", "iqn.2020-01.x:idle"}, {"portals", "10.0.0.9:3260"}}));
    const auto id = [](const Xml& resource) { return resource.get("id"); };
    std::ranges::sort(group.children, {}, id);
    do {
        const Imported imported = served(group).import();
        const Lun& lun = imported.topology.luns.at(0);
        EXPECT_EQ(lun.target.iqn, "iqn.2020-01.x:r0");
        EXPECT_EQ(lun.volumes.front().number, 1);
        EXPECT_EQ(lun.address.ip, "10.0.0.9");
        EXPECT_THAT(findings_about(imported, "idle"), HasSubstr("exports no logical unit"));
        EXPECT_THAT(findings_about(imported, "idle"), Not(HasSubstr("does not support")));
        EXPECT_THAT(findings_about(imported, "t_r0"), Not(HasSubstr("import-not-placed")));
    } while (std::ranges::next_permutation(group.children, {}, id).found);
}

TEST(ImportedLun, never_joins_the_units_of_different_targets) {
    Xml group = iscsi_group("r0", "10.0.0.9");
    group.add(
        primitive("lu2", "ocf:heartbeat:iSCSILogicalUnit",
                  {{"target_iqn", "iqn.2020-01.x:two"}, {"lun", "0"}, {"path", "/dev/drbd0"}}));
    EXPECT_THAT(findings_about(served(group).import(), "p_r0"),
                HasSubstr("lu2 belongs to the target iqn.2020-01.x:two"));
    group.add(primitive("t2", "ocf:heartbeat:iSCSITarget", {{"iqn", "iqn.2020-01.x:two"}}));
    const Imported imported = served(group).import();
    EXPECT_THAT(imported.topology.luns, IsEmpty());
    EXPECT_THAT(findings_about(imported, "p_r0"), HasSubstr("both t2 and t_r0 export"));
}

TEST(ImportedLun, has_its_addresses_in_the_order_of_the_portals_in_any_spelling) {
    Xml group = iscsi_group("r0", "10.0.0.9");
    group.add(primitive("six", "ocf:heartbeat:IPv6addr", {{"ipv6addr", "fd00::9"}}));
    set_parameter(group.children[1], "portals", "[FD00:0::09]:3260 10.0.0.9");
    const Lun lun = served(group).import().topology.luns.at(0);
    EXPECT_EQ(lun.address.ip, "fd00::9");
    EXPECT_EQ(lun.second_address.ip, "10.0.0.9");
}

TEST(ImportedLun, keeps_its_grant_settings) {
    Cluster cluster = served(primitive("t", "ocf:twinsite:iscsi-target",
                                       {{"iqn", "iqn.2020-01.x:r0"},
                                        {"luns", "0=/dev/drbd0 1=/dev/drbd1"},
                                        {"grant_lun", "1"},
                                        {"grant_enforce", "false"},
                                        {"external_luns", "0"}}));
    EXPECT_THAT(findings_about(cluster.import(), "/luns/r0/target/grant_volume"),
                HasSubstr("volume 1"));
    cluster.sources.drbd = {
        {"r0.res",
         "resource r0 { volume 0 { device /dev/drbd0; disk /dev/x; } volume 1 { device /dev/drbd1; "
         "disk /dev/y; } on a { address 10.1.0.1:7; } on b { address 10.1.0.2:7; } }"}};
    const Lun lun = cluster.import().topology.luns.at(0);
    EXPECT_TRUE(lun.is_grant_volume(lun.volumes.at(1)));
    EXPECT_FALSE(lun.target.grant_enforce);
    EXPECT_THAT(lun.target.external_volumes, ElementsAre(lun.volumes.at(0).name));
}

} // namespace
} // namespace twinsite::site
