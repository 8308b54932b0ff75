// Guests that do not run on the disks of their file, and a host that lost its way to them.
#include "tests/host/vm/hosts.hpp"

#include <twinsite/base/file.hpp>

#include <filesystem>

namespace twinsite::testing {
namespace {

class VmDisks : public Hosts {
protected:
    static constexpr const char* base = "/tmp/rot.qcow2";
    static constexpr const char* overlay = "/tmp/rot.backup";

    void start_on_a_file() {
        ASSERT_TRUE(
            run({"qemu-img", "convert", "-f", "raw", "-O", "qcow2", "/tmp/storage/disk", base})
                .ok());
        use_domain("<domain type='qemu'><name>rot</name>"
                   "<uuid>11111111-2222-3333-4444-555555555555</uuid><memory unit='MiB'>32</memory>"
                   "<vcpu>1</vcpu><os><type arch='x86_64' machine='pc'>hvm</type></os><devices>"
                   "<emulator>/usr/bin/qemu-system-x86_64</emulator><disk type='file' "
                   "device='disk'><driver name='qemu' type='qcow2'/><source file='/tmp/rot.qcow2'/>"
                   "<target dev='vda' bus='virtio'/></disk><serial type='file'><source "
                   "path='/run/rot.log' append='on'/></serial><memballoon model='none'/></devices>"
                   "</domain>");
        expect("a", "start", 0);
        ASSERT_TRUE(is_writing("a"));
        expect("a", "monitor", 0);
    }
    void take_snapshot() {
        const std::string said =
            virsh("a", {"snapshot-create-as", "rot", "backup", "--disk-only", "--atomic",
                        "--no-metadata", "--diskspec", std::string("vda,file=") + overlay});
        ASSERT_TRUE(std::filesystem::exists(overlay)) << said;
        ASSERT_TRUE(is_writing("a"));
    }
    std::string disk_of_the_guest() { return virsh("a", {"domblklist", "rot"}); }
};

TEST_F(VmDisks, a_forgotten_snapshot_is_told_and_never_loses_what_was_written) {
    start_on_a_file();
    take_snapshot();
    const AgentRun seen = agent("a", "monitor");
    EXPECT_EQ(seen.exit_code, 190) << seen.err;
    EXPECT_NE(seen.reason.find("blockcommit rot vda"), std::string::npos) << seen.reason;
    const long last = written("a");
    expect("a", "stop", 0);
    EXPECT_EQ(agent("a", "start").exit_code, 1);
    // Host b shares the folder, and nobody told it.
    const AgentRun other = agent("b", "start");
    EXPECT_EQ(other.exit_code, 1) << other.err;
    EXPECT_NE(other.reason.find("rot.backup"), std::string::npos) << other.reason;
    ASSERT_TRUE(run({"qemu-img", "commit", overlay}).ok());
    std::filesystem::remove(overlay);
    expect("a", "start", 0);
    EXPECT_TRUE(is_writing("a"));
    EXPECT_GT(written("a"), last);
    expect("a", "monitor", 0);
}

TEST_F(VmDisks, a_merged_snapshot_is_no_finding) {
    start_on_a_file();
    take_snapshot();
    const std::string merged =
        virsh("a", {"blockcommit", "rot", "vda", "--active", "--wait", "--pivot"});
    ASSERT_NE(disk_of_the_guest().find(base), std::string::npos) << merged;
    expect("a", "monitor", 0);
    expect("a", "stop", 0);
    expect("a", "start", 0);
    EXPECT_TRUE(is_writing("a"));
}

class StorageLoss : public Hosts {
protected:
    void SetUp() override {
        Hosts::SetUp();
        if (IsSkipped() || HasFatalFailure()) {
            return;
        }
        // There is no cluster here that could name its members.
        ASSERT_TRUE(replace_file("/usr/sbin/crm_node", "#!/bin/sh\necho a b\n", 0755));
        parameters["CRM_meta_on_node"] = "a";
        parameters["storage_loss_timeout"] = "10";
        make_target();
        expect("a", "start", 0);
        ASSERT_TRUE(is_writing("a"));
        expect("a", "monitor", 0);
    }
};

TEST_F(StorageLoss, of_one_host_moves_its_guest_to_another) {
    // Only the storage: the daemons still reach each other.
    ASSERT_TRUE(on("a", {"ip", "route", "add", "blackhole", "10.99.0.1"}).ok());
    AgentRun seen;
    ASSERT_TRUE(eventually(
        [&] {
            seen = agent("a", "monitor");
            return seen.exit_code == 1;
        },
        Milliseconds(120000)))
        << seen.exit_code << seen.err;
    EXPECT_NE(seen.reason.find("other hosts can reach it"), std::string::npos) << seen.reason;
    expect("a", "stop", 0);
    expect("a", "monitor", 7);
    EXPECT_EQ(agent("a", "start").exit_code, 1);
    parameters["CRM_meta_on_node"] = "b";
    expect("b", "start", 0);
    EXPECT_TRUE(is_writing("b"));
    EXPECT_EQ(virsh("b", {"list", "--all", "--name"}), "rot") << "the trial was left behind";
}

TEST_F(StorageLoss, of_the_lun_itself_moves_nobody) {
    remove_lun();
    for (int look = 0; look < 8; ++look) {
        const AgentRun seen = agent("a", "monitor");
        EXPECT_NE(seen.exit_code, 1) << seen.err;
        static_cast<void>(run({"sleep", "2"})); // as Pacemaker's interval
    }
    make_lun();
    EXPECT_TRUE(eventually([&] { return agent("a", "monitor").exit_code == 0; }));
    EXPECT_TRUE(is_writing("a"));
}

TEST_F(StorageLoss, by_a_refused_login_is_reported_until_the_guest_writes_again) {
    remove_target();
    ASSERT_TRUE(
        eventually([&] { return agent("a", "monitor").exit_code == 190; }, Milliseconds(60000)));
    // qemu tries again at least every 30 s.
    EXPECT_FALSE(
        eventually([&] { return agent("a", "monitor").exit_code != 190; }, Milliseconds(35000)));
    make_target();
    EXPECT_TRUE(
        eventually([&] { return agent("a", "monitor").exit_code == 0; }, Milliseconds(60000)));
    EXPECT_TRUE(is_writing("a"));
}

} // namespace
} // namespace twinsite::testing
