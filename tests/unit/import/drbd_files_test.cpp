// DRBD's files in the forms that admins, LINSTOR and the versions 8 and 9 write.
#include "tests/unit/import/cib_pieces.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

namespace twinsite::site {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

const std::string hosts = "on a { address 10.1.0.1:7789; } on b { address 10.1.0.2:7789; }";
const std::string plain = "device /dev/drbd0; disk /dev/vg/r0; meta-disk internal; ";
const std::string subject = "DRBD resource r0";

Cluster mirror_with(const std::string& text) {
    Cluster cluster;
    cluster.resources = {drbd("r0")};
    cluster.constraints = {location("l", "ms_r0", "a", "100")};
    cluster.sources.drbd = {{"r0.res", text}};
    return cluster;
}

TEST(DrbdFile, in_each_of_its_forms_says_the_same) {
    const std::vector<std::string> texts{
        "resource r0 { " + plain + hosts + " }",
        "resource \"r0\" { net { protocol C; } on \"a\" { node-id 0; volume 0 { device minor "
        "0; "
        "disk /dev/vg/r0; meta-disk internal; } } on \"b\" { node-id 1; volume 0 { device "
        "minor "
        "0; disk /dev/vg/r0; } } connection { host \"a\" address ipv4 10.1.0.1:7789; host "
        "\"b\" "
        "address ipv4 10.1.0.2:7789; } }",
        "resource r0 { volume 0 { device /dev/drbd_r0 minor 0; disk /dev/vg/r0; } on a { } on "
        "b "
        "{ } connection { path { host a address 10.1.0.1 port 7789; host b address 10.1.0.2 "
        "port 7789; } } }",
        "# of old\nresource r0 {\n  protocol C;\n  on a.example.org {\n device /dev/drbd0; "
        "disk "
        "/dev/vg/r0; address 10.1.0.1:7789; flexible-meta-disk internal; }\n  on "
        "b.example.org "
        "{\n device /dev/drbd0; disk /dev/vg/r0; address 10.1.0.2:7789; } }",
    };
    for (const std::string& text : texts) {
        const Imported imported = mirror_with(text).import();
        const Lun* lun = lun_named(imported, "r0");
        ASSERT_NE(lun, nullptr) << text;
        EXPECT_EQ(lun->volumes.front().device, "/dev/drbd0") << text;
        EXPECT_EQ(lun->mirror.port, 7789) << text;
        EXPECT_EQ(lun->mirror.protocol, "C") << text;
        ASSERT_EQ(lun->replicas().size(), 2U) << text;
        for (const Replica& replica : lun->replicas()) {
            EXPECT_EQ(replica.disk, "/dev/vg/r0") << text;
            EXPECT_THAT(replica.node, testing::AnyOf("a", "b")) << text;
        }
        EXPECT_EQ(imported.topology.node("a")->storage_address, "10.1.0.1") << text;
        EXPECT_EQ(imported.topology.node("b")->storage_address, "10.1.0.2") << text;
    }
}

TEST(DrbdFile, with_other_data_than_twinsite_would_use_makes_no_lun) {
    const std::map<std::string, std::string> cases{
        {"device /dev/drbd0; disk /dev/vg/r0; meta-disk /dev/vg/md; ", "metadata on /dev/vg/md"},
        {"device /dev/drbd0; disk /dev/vg/r0; meta-disk /dev/vg/md[0]; ", "create-md"},
        {"device /dev/drbd0; disk /dev/vg/r0; flexible-meta-disk /dev/vg/md; ", "/dev/vg/md"},
        {"volume x { device minor 0; disk /dev/x; } ", "has no number"},
        {"stacked-on-top-of r1 { device /dev/drbd9; } " + plain, "stacked"}};
    for (const auto& [settings, why] : cases) {
        const Imported imported = mirror_with("resource r0 { " + settings + hosts + " }").import();
        EXPECT_THAT(imported.topology.luns, IsEmpty()) << settings;
        EXPECT_THAT(findings_about(imported, "p_r0"), HasSubstr(why)) << settings;
    }
}

TEST(DrbdFile, that_drbdadm_would_not_read_is_named_with_its_line) {
    const std::map<std::string, std::string> cases{
        {"common {\n  net { protocol C; }\n\nresource r0 { " + plain + hosts + " }\n",
         "r0.res:1: the \"{\" in this line is not closed before line 4"},
        {"resource r0 {\n" + plain + hosts, "r0.res:1: the \"{\" in this line is never closed"},
        {"resource r0 { " + plain + hosts + " }\n}\n", "r0.res:2: unmatched \"}\""},
        {"resource r0 { device /dev/drbd0 }", "r0.res:1: a semicolon is missing"},
        {"resource \"r0 {\n }", "r0.res:1: unterminated quoted string"},
        {"resource r0", "r0.res:1: the file ends within a statement"},
        {std::string(1000, '{'), "nested too deep"}};
    for (const auto& [text, sentence] : cases) {
        const Cluster cluster = mirror_with(text);
        const auto imported = import_cib(cluster.cib(), cluster.sources);
        ASSERT_FALSE(imported) << text;
        EXPECT_EQ(imported.error().kind, ErrorKind::invalid_config);
        EXPECT_THAT(imported.error().message, HasSubstr(sentence));
    }
}

TEST(DrbdFile, options_are_carried_or_named_and_secrets_are_neither) {
    const Imported imported =
        mirror_with("resource r0 { net { protocol B; cram-hmac-alg sha256; shared-secret "
                    "\"s3cret\"; data-integrity-alg crc32c; } disk { resync-rate 200M; al-extents "
                    "6007; disk-barrier yes; } handlers { fence-peer "
                    "\"/usr/lib/drbd/crm-fence-peer.9.sh\"; } " +
                    plain + hosts + " }")
            .import();
    const Lun* lun = lun_named(imported, "r0");
    ASSERT_NE(lun, nullptr);
    EXPECT_EQ(lun->mirror.protocol, "B");
    EXPECT_TRUE(lun->mirror.integrity);
    EXPECT_EQ(lun->mirror.resync_mib, 200);
    EXPECT_EQ(lun->mirror.al_extents, 6007);
    EXPECT_THAT(findings_about(imported, subject),
                AllOf(HasSubstr("net shared-secret"), HasSubstr("disk disk-barrier"),
                      HasSubstr("handlers fence-peer"), Not(HasSubstr("s3cret")),
                      Not(HasSubstr("protocol")), Not(HasSubstr("resync-rate"))));
}

TEST(DrbdFile, common_options_hold_for_all_and_stay_in_force) {
    Cluster cluster = mirror_with("resource r0 { " + plain + hosts + " }");
    cluster.sources.drbd.push_back(
        {"global_common.conf",
         "global { usage-count no; } common { net { protocol A; cram-hmac-alg "
         "sha1; ping-int 9; } disk { resync-rate 51200; } }"});
    const Imported imported = cluster.import();
    EXPECT_EQ(lun_named(imported, "r0")->mirror.protocol, "A");
    EXPECT_EQ(lun_named(imported, "r0")->mirror.resync_mib, 50);
    EXPECT_THAT(findings_about(imported, subject),
                AllOf(HasSubstr("net ping-int"), Not(HasSubstr("cram-hmac"))));
}

TEST(DrbdFile, of_three_copies_leaves_the_choice) {
    const std::string third = " on q { disk %; address 10.1.0.3:7789; }";
    for (const bool diskless : {false, true}) {
        std::string more = third;
        more.replace(more.find('%'), 1, diskless ? "none" : "/dev/vg/r0");
        const Imported imported =
            mirror_with("resource r0 { " + plain + hosts + more + " }").import();
        ASSERT_NE(lun_named(imported, "r0"), nullptr);
        EXPECT_EQ(lun_named(imported, "r0")->replicas().size(), diskless ? 2U : 0U);
        EXPECT_THAT(findings_about(imported, diskless ? subject : "/luns/r0/mirror/nodes"),
                    HasSubstr(diskless ? "a diskless member" : "keeps 3 copies"));
    }
}

TEST(DrbdFile, of_another_resource_is_no_help) {
    const Imported imported = mirror_with("resource other { " + plain + hosts + " }").import();
    EXPECT_THAT(findings_about(imported, "/luns/r0/mirror"),
                HasSubstr("no DRBD configuration file defines it"));
    EXPECT_THAT(findings_about(imported, "DRBD resource other"), HasSubstr("no mirror"));
}

TEST(DrbdFile, of_linstor_is_said_to_be_its) {
    const Imported imported =
        mirror_with(
            "# This file was generated by linstor(1), do not edit manually.\nresource r0 { " +
            plain + hosts + " }")
            .import();
    EXPECT_THAT(findings_about(imported, subject),
                HasSubstr("LINSTOR manages its configuration file"));
}

TEST(DrbdFile, names_what_it_includes) {
    EXPECT_THAT(drbd_includes({"drbd.conf", "include \"drbd.d/global_common.conf\";\ninclude "
                                            "drbd.d/*.res;\n"}),
                testing::ElementsAre("drbd.d/global_common.conf", "drbd.d/*.res"));
    Cluster cluster = mirror_with("resource r0 { " + plain + hosts + " }");
    cluster.sources.missing_includes = {"/var/lib/linstor.d/*.res"};
    EXPECT_THAT(findings_about(cluster.import(), "--drbd"), HasSubstr("/var/lib/linstor.d/*.res"));
}

TEST(DrbdFile, says_its_options_also_in_volumes_and_meshes) {
    const Imported imported =
        mirror_with("resource r0 { volume 0 { device minor 0; disk /dev/vg/r0; disk { resync-rate "
                    "80M; disk-flushes no; } } on a { node-id 0; address 10.1.0.1:7789; } on b { "
                    "node-id 1; address 10.1.0.2:7789; } connection-mesh { hosts a b; net { "
                    "protocol A; } } }")
            .import();
    EXPECT_EQ(lun_named(imported, "r0")->mirror.protocol, "A");
    EXPECT_EQ(lun_named(imported, "r0")->mirror.resync_mib, 80);
    EXPECT_THAT(findings_about(imported, subject), HasSubstr("disk disk-flushes"));
}

TEST(DrbdFile, of_copies_and_a_diskless_member_has_the_protocol_of_the_copies) {
    const Imported imported =
        mirror_with("resource r0 { " + plain + hosts +
                    " on q { disk none; address 10.1.0.3:7789; } connection { host a; host b; net "
                    "{ protocol C; } } connection { host a; host q; net { protocol A; } } }")
            .import();
    EXPECT_EQ(lun_named(imported, "r0")->mirror.protocol, "C");
}

TEST(DrbdFile, may_skip_whole_resources) {
    const Imported imported =
        mirror_with("skip { resource old { } common { } }\nresource r0 { " + plain + hosts + " }")
            .import();
    EXPECT_EQ(lun_named(imported, "r0")->mirror.port, 7789);
    EXPECT_THAT(findings_about(imported, "DRBD resource old"), IsEmpty());
}

TEST(DrbdFile, names_what_no_lun_has) {
    const Imported imported =
        mirror_with("resource r0 { template-file \"/etc/t\"; " + plain +
                    "on a { address 10.1.0.1:7789; proxy on a { inside 127.0.0.1:1; } } on b { "
                    "address 10.1.0.2:7789; } }")
            .import();
    EXPECT_THAT(findings_about(imported, subject),
                AllOf(HasSubstr("template-file"), HasSubstr("proxy")));
}

TEST(DrbdFile, has_the_address_that_the_connection_uses) {
    const Imported imported =
        mirror_with("resource r0 { " + plain + hosts +
                    " connection { path { host a address 10.2.0.1:7800; host b address "
                    "10.2.0.2:7800; } path { host a address [fd00::1]:7800; host b address "
                    "[fd00::2]:7800; } } }")
            .import();
    EXPECT_EQ(imported.topology.node("a")->storage_address, "10.2.0.1");
    EXPECT_EQ(lun_named(imported, "r0")->mirror.port, 7800);
    EXPECT_THAT(findings_about(imported, subject), HasSubstr("path"));
}

TEST(DrbdFile, knows_its_device_by_every_name) {
    for (const char* path :
         {"/dev/drbd0", "/dev/drbd_mail", "/dev/drbd/by-disk/vg/r0", "/dev/drbd/by-res/r0/0"}) {
        Cluster cluster = mirror_with(
            "resource r0 { device /dev/drbd_mail minor 0; disk /dev/vg/r0; " + hosts + " }");
        cluster.resources.push_back(primitive("t", "ocf:heartbeat:iSCSITarget", {{"iqn", "i"}}));
        cluster.resources.push_back(primitive("u", "ocf:heartbeat:iSCSILogicalUnit",
                                              {{"target_iqn", "i"}, {"lun", "3"}, {"path", path}}));
        const Imported imported = cluster.import();
        ASSERT_NE(lun_named(imported, "r0"), nullptr) << path;
        EXPECT_EQ(lun_named(imported, "r0")->volumes.front().number, 3) << path;
    }
}

TEST(DrbdFile, of_two_nodes_that_differ_is_not_mixed) {
    Cluster cluster = mirror_with("resource r0 { " + plain + hosts + " }");
    cluster.sources.drbd.push_back(cluster.sources.drbd.front());
    EXPECT_THAT(findings_about(cluster.import(), "--drbd"), IsEmpty());
    cluster.sources.drbd.back().text = "resource r0 { protocol A; " + plain + hosts + " }";
    EXPECT_THAT(findings_about(cluster.import(), "--drbd"),
                HasSubstr("r0 has two different definitions"));
}

TEST(DrbdFile, is_for_one_version_or_says_so) {
    const auto version = [](const std::string& more, int module = 0) {
        Cluster cluster = mirror_with("resource r0 { " + more + plain + hosts + " }");
        cluster.sources.drbd_module = module;
        const Imported imported = cluster.import();
        return lun_named(imported, "r0")->mirror.drbd +
               (findings_about(imported, "/luns/r0/mirror/drbd").empty() ? "" : "?");
    };
    EXPECT_EQ(version("disk { fencing resource-and-stonith; } "), "8.4");
    EXPECT_EQ(version("net { fencing resource-and-stonith; } "), "9");
    EXPECT_EQ(version("options { quorum majority; } "), "9");
    EXPECT_EQ(version("net { transport rdma; } "), "9");
    EXPECT_EQ(version("connection-mesh { hosts a b; } "), "9");
    EXPECT_EQ(version(""), "8.4?");
    EXPECT_EQ(version("", 9), "9");
    EXPECT_EQ(version("", 8), "8.4");
}

TEST(DrbdFile, has_numbers_for_its_copies_that_must_stay) {
    const auto numbered = [](int a, int b) {
        return mirror_with(fmt::format("resource r0 {{ {} on a {{ node-id {}; address "
                                       "10.1.0.1:7789; }} on b {{ node-id {}; address "
                                       "10.1.0.2:7789; }} }}",
                                       plain, a, b))
            .import();
    };
    const std::string wrong = "would not attach them";
    EXPECT_THAT(numbered(0, 1).topology.sites, testing::ElementsAre("s1", "s2"));
    EXPECT_THAT(numbered(1, 0).topology.sites, testing::ElementsAre("s2", "s1"));
    EXPECT_THAT(findings_about(numbered(1, 0), subject), Not(HasSubstr(wrong)));
    EXPECT_THAT(findings_about(numbered(1, 2), subject), HasSubstr(wrong));
}

TEST(DrbdFile, may_be_written_with_odd_blanks_names_and_quotes) {
    const Imported imported =
        mirror_with("resource r0 {" + plain +
                    "handlers{split-brain \"echo \\\"r0; {\\\" | mail root\";}on A.example.org{}on "
                    "b{address ipv6 [ fd00::2 ] : 7790;}connection{host a address 10.1.0.1 : "
                    "7790;host b.example.org;}}")
            .import();
    const Lun* lun = lun_named(imported, "r0");
    ASSERT_NE(lun, nullptr);
    EXPECT_EQ(lun->replicas().size(), 2U);
    EXPECT_EQ(lun->mirror.port, 7790);
    EXPECT_EQ(imported.topology.node("a")->storage_address, "10.1.0.1");
    EXPECT_EQ(imported.topology.node("b")->storage_address, "fd00::2");
}

TEST(DrbdFile, of_8_3_has_its_options_elsewhere) {
    const Imported imported =
        mirror_with("resource r0 { syncer { rate 30M; al-extents 257; verify-alg md5; } disk { "
                    "no-disk-flushes; } " +
                    plain + hosts + " }")
            .import();
    EXPECT_EQ(lun_named(imported, "r0")->mirror.resync_mib, 30);
    EXPECT_EQ(lun_named(imported, "r0")->mirror.al_extents, 257);
    EXPECT_THAT(findings_about(imported, subject),
                AllOf(HasSubstr("disk disk-flushes"), HasSubstr("net verify-alg"),
                      Not(HasSubstr("syncer"))));
}

TEST(DrbdFile, that_states_a_default_loses_nothing) {
    const std::string usual = "resource r0 { net { allow-two-primaries no; } disk { disk-flushes "
                              "yes; } startup { wfc-timeout 0; } " +
                              plain + hosts + " }";
    Cluster cluster = mirror_with(usual);
    cluster.resources = {drbd("r0"), iscsi_group("r0", "10.0.0.9")};
    EXPECT_THAT(findings_about(cluster.import(), subject), IsEmpty());
    // Here it takes back what holds for all others.
    cluster.sources.drbd.push_back({"global_common.conf", "common { disk { disk-flushes no; } }"});
    EXPECT_THAT(findings_about(cluster.import(), subject), HasSubstr("disk disk-flushes"));
}

TEST(DrbdFile, with_both_copies_in_one_site_makes_no_complete_lun) {
    Cluster cluster = mirror_with("resource r0 { " + plain +
                                  "on a { node-id 0; address 10.1.0.1:7789; } "
                                  "on b { node-id 1; address 10.1.0.2:7789; } }");
    cluster.nodes = {{"a", "s1"}, {"b", "s1"}, {"c", "s2"}};
    const Imported imported = cluster.import();
    EXPECT_THAT(findings_about(imported, "/luns/r0/mirror/nodes"),
                HasSubstr("both replicas are in the site s1"));
    EXPECT_THAT(findings_about(imported, subject), Not(HasSubstr("would not attach")));
}

TEST(DrbdFile, has_a_port_also_where_its_hosts_are_no_nodes) {
    const Imported imported = mirror_with("resource r0 { " + plain +
                                          "floating 10.1.0.1:7790 { } floating 10.1.0.2:7790 { } }")
                                  .import();
    EXPECT_EQ(lun_named(imported, "r0")->mirror.port, 7790);
}

} // namespace
} // namespace twinsite::site
