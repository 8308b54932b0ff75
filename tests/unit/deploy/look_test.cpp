#include "lib/deploy/look.hpp"
#include "tests/support/fake_clock.hpp"
#include "tests/support/scratch_directory.hpp"
#include "tests/unit/deploy/scripted_runner.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::deploy {
namespace {

using ::testing::HasSubstr;

class Look : public ::testing::Test {
protected:
    testing::FakeClock clock;
    ScriptedRunner runner;
};

/// As drbd-utils 9.22 with DRBD 8.4.11 answers.
TEST_F(Look, tells_new_metadata_from_data) {
    const std::string fresh =
        "0000000000000004:0000000000000000:0000000000000000:0000000000000000:0:0:0:0:0:0:0\n";
    const std::string data =
        "7A5E0F0D2C3B4A58:0000000000000000:0000000000000000:0000000000000000:1:1:0:0:0:0:0\n";
    struct Row {
        process::Output said;
        Copy copy{};
    };
    for (const Row& row :
         {Row{{.exit_code = 0, .out = fresh, .err = {}}, Copy::fresh},
          Row{{.exit_code = 0, .out = fresh + fresh, .err = {}}, Copy::fresh},
          Row{{.exit_code = 0, .out = fresh + data, .err = {}}, Copy::data},
          Row{{.exit_code = 0, .out = data, .err = {}}, Copy::data},
          Row{{.exit_code = 1, .out = {}, .err = {}}, Copy::none},
          Row{{.exit_code = 10,
          .out = {},
          .err = "'red' not defined in your config (for this host)."},
              Copy::not_configured},
          Row{{.exit_code = 1, .out = {}, .err = "no resources defined!"}, Copy::not_configured},
          Row{{.exit_code = 20, .out = {}, .err = "open(/dev/vda) failed"}, Copy::unknown}}) {
        runner.answers["drbdadm"] = row.said;
        const auto report = look_at_mirror("red", runner, clock);
        EXPECT_EQ(report.copy, row.copy) << row.said.out << row.said.err;
    }
    runner.answers.clear();
    EXPECT_EQ(look_at_mirror("red", runner, clock).copy, Copy::not_configured);
}

TEST_F(Look, a_machine_is_without_a_cluster_only_on_evidence) {
    using Said = Result<process::Output>;
    using File = Result<std::string>;
    const Said running = process::Output{0, "totem.cluster_name (str) = metro\n", ""};
    const Said stopped =
        process::Output{1, "", "Failed to initialize the cmap API. Error CS_ERR_LIBRARY"};
    const File none = fail(ErrorKind::not_found, "none");
    const File unreadable = fail(ErrorKind::internal, "Input/output error");
    struct Row {
        Said said;
        File file;
        std::string cluster;
        std::string error;
    };
    for (const Row& row :
         {Row{running, unreadable, "metro", ""}, Row{stopped, none, "", ""},
          Row{stopped, "", "", ""}, Row{fail(ErrorKind::not_installed, ""), none, "", ""},
          Row{stopped, "totem {\ncluster_name: payroll\n", "payroll", ""},
          Row{stopped, unreadable, "", "Input/output error"},
          Row{stopped, "totem {\nversion: 2\n}\n", "", "no cluster_name"},
          Row{process::Output{0, "", ""}, none, "", "no cluster_name"},
          Row{process::Output{1, "", "Error CS_ERR_TRY_AGAIN"}, none, "", "does not answer"},
          Row{fail(ErrorKind::timeout, "too late"), none, "", "does not answer"}}) {
        NodeReport report;
        judge_cluster(report, row.said, row.file, none);
        EXPECT_EQ(report.cluster, row.cluster);
        EXPECT_THAT(report.cluster_error, HasSubstr(row.error));
        EXPECT_EQ(report.cluster_error.empty(), row.error.empty()) << report.cluster_error;
    }
}

/// 8.4 promotes each volume by itself.
TEST_F(Look, sees_a_volume_that_joined_and_is_not_promoted) {
    runner.answers["drbdadm get-gi red"] = {
        .exit_code = 0, .out = "7A5E0F0D2C3B4A58:0:0:0:1:1:0:0:0:0:0\n", .err = {}};
    struct Row {
        const char* roles;
        Promoted promoted;
    };
    for (const Row& row : {Row{"Primary/Secondary\nPrimary/Secondary\n", Promoted::yes},
                           Row{"Primary/Secondary\nSecondary/Secondary\n", Promoted::partly},
                           Row{"Secondary/Primary\n", Promoted::no}, Row{"", Promoted::no}}) {
        runner.answers["drbdadm role red"] = {.exit_code = 0, .out = row.roles, .err = {}};
        EXPECT_EQ(look_at_mirror("red", runner, clock).promoted, row.promoted) << row.roles;
    }
}

TEST_F(Look, finds_out_whether_large_packets_come_back) {
    EXPECT_EQ(look_for("192.0.2.7", runner, clock).error, "there is no route to this address");
    runner.answers["ip"] = {
        .exit_code = 0, .out = "192.0.2.7 dev lo src 127.0.0.1 uid 0\n", .err = {}};
    EXPECT_THAT(look_for("192.0.2.7", runner, clock).error, HasSubstr("ping is missing"));
    runner.answers["ping"] = {.exit_code = 1, .out = {}, .err = {}};
    EXPECT_EQ(look_for("192.0.2.7", runner, clock).error, "unreachable through lo");
    runner.answers["ping -n -q -c 2 -i 0.2 -W 1 -M do -s 56 192.0.2.7"] = {
        .exit_code = 0, .out = {}, .err = {}};
    EXPECT_THAT(look_for("192.0.2.7", runner, clock).error,
                HasSubstr("bytes, the MTU of lo, are dropped"));
    runner.answers["ping"] = {.exit_code = 0, .out = {}, .err = {}};
    EXPECT_EQ(look_for("192.0.2.7", runner, clock).error, "");
}

TEST_F(Look, reads_versions_as_the_programs_print_them) {
    runner.answers = {
        {"pacemakerd", {.exit_code = 0, .out = "Pacemaker 2.1.5\nWritten by Andrew", .err = {}}},
        {"corosync",
         {.exit_code = 0, .out = "Corosync Cluster Engine, version '3.1.7'\n", .err = {}}},
        {"modinfo", {.exit_code = 0, .out = "8.4.11\n", .err = {}}},
        {"drbdadm",
         {.exit_code = 0,
          .out = "DRBD_KERNEL_VERSION=8.4.11\nDRBDADM_VERSION_CODE=0x091600\n"
                 "DRBDADM_VERSION=9.22.0\n",
          .err = {}}},
        {"libvirtd", {.exit_code = 0, .out = "libvirtd (libvirt) 9.0.0\n", .err = {}}},
        {"qemu-system-x86_64",
         {.exit_code = 0,
          .out = "QEMU emulator version 7.2.22 (Debian 1:7.2+dfsg-7)\n",
          .err = {}}}};
    auto versions = look_for_programs(runner, clock);
    versions.erase("loaded DRBD"); // on this machine
    EXPECT_EQ(versions, (std::map<std::string, std::string>{
                            {"Pacemaker", "2.1.5"},
                            {"Corosync", "3.1.7"},
                            {"DRBD", "8.4.11"},
                            {"drbd-utils", "9.22.0"},
                            {"libvirt", "9.0.0"},
                            {"QEMU", "7.2.22"},
                        }));
}

TEST_F(Look, libvirt_names_a_qemu_that_is_not_in_the_path) {
    runner.answers = {
        {"virtqemud", {.exit_code = 0, .out = "virtqemud (libvirt) 10.5.0\n", .err = {}}},
        {"virsh",
         {.exit_code = 0,
          .out = "<domainCapabilities><path>/usr/libexec/qemu-kvm</path></domainCapabilities>",
          .err = {}}},
        {"/usr/libexec/qemu-kvm",
         {.exit_code = 0,
          .out = "QEMU emulator version 9.0.0 (qemu-kvm-9.0.0-10.el9)",
          .err = {}}}};
    EXPECT_EQ(look_for_programs(runner, clock),
              (std::map<std::string, std::string>{
                  {"drbd-utils", ""}, {"libvirt", "10.5.0"}, {"QEMU", "9.0.0"}}));
}

TEST_F(Look, sbd_is_configured_where_its_package_has_its_file) {
    const testing::ScratchDirectory root;
    EXPECT_EQ(path_on_this_host("/etc/default/sbd", root.path()), "/etc/default/sbd");
    std::filesystem::create_directories(root.path() / "etc/sysconfig/sbd");
    EXPECT_EQ(path_on_this_host("/etc/default/sbd", root.path()), "/etc/sysconfig/sbd");
    EXPECT_EQ(path_on_this_host("/etc/default/other", root.path()), "/etc/default/other");
}

TEST_F(Look, says_why_nothing_is_known_of_a_disk) {
    EXPECT_THAT(look_at_disk("/dev/no-such-disk", runner, clock).error,
                HasSubstr("/dev/no-such-disk: No such file"));
    EXPECT_THAT(look_at_disk("/dev/null", runner, clock).error, HasSubstr("not a block device"));
}

} // namespace
} // namespace twinsite::deploy
