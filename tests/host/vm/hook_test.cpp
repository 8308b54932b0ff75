// The libvirt hook on two real libvirt hosts. Pacemaker is down, so the hook reads its saved CIB.
#include "tests/host/vm/migration_fixture.hpp"

#include <twinsite/base/file.hpp>

#include <gmock/gmock.h>

namespace twinsite::testing {
namespace {

constexpr const char* hook_program = "/usr/sbin/twinsite-libvirt-hook";
constexpr const char* guarded_config = "/etc/twinsite/vm/rot.xml";

class LibvirtHook : public MigrationHosts {
protected:
    void SetUp() override {
        MigrationHosts::SetUp();
        if (IsSkipped() || HasFatalFailure()) {
            return;
        }
        ASSERT_TRUE(replace_file("/var/lib/pacemaker/cib/cib.xml", R"(
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration>
<crm_config/><nodes/><resources><primitive id="vm_rot" class="ocf" provider="twinsite" type="vm">
<instance_attributes id="a"><nvpair id="c" name="config" value="/etc/twinsite/vm/rot.xml"/>
</instance_attributes><meta_attributes id="m"><nvpair id="h" name="libvirt_hook" value="true"/>
</meta_attributes></primitive></resources><constraints/></configuration></cib>)"));
        std::filesystem::copy_file(agent_program("twinsite-libvirt-hook"), hook_program);
        std::filesystem::create_directories("/etc/libvirt/hooks/qemu.d");
        std::filesystem::copy(TWINSITE_SOURCE_DIR "/share/libvirt", "/etc/libvirt/hooks/qemu.d");
        for (const char* host : {"a", "b"}) {
            send(host, "HUP", daemon_pid(host));
        }
        expect("a", "start", 0);
    }

    void expect_refusal(const std::string& host, const std::vector<std::string>& command) {
        EXPECT_THAT(virsh(host, command), ::testing::HasSubstr("rot is managed by Pacemaker"))
            << command.front();
    }

    void expect_other_vm_starts(const std::string& host) {
        ASSERT_TRUE(
            replace_file("/tmp/other.xml",
                         "<domain type='qemu'><name>other</name><memory "
                         "unit='MiB'>16</memory><os><type machine='pc'>hvm</type></os></domain>"));
        EXPECT_EQ(virsh(host, {"create", "--paused", "--autodestroy", "/tmp/other.xml"}), "");
    }
};

TEST_F(LibvirtHook, admits_the_agent_and_other_vms_but_not_virsh) {
    ASSERT_TRUE(replace_file("/tmp/dump.xml", virsh("a", {"dumpxml", "rot"})));
    expect_refusal("b", {"create", guarded_config});
    expect_refusal("b", {"create", "/tmp/dump.xml"});
    expect_refusal("a", {"migrate", "--live", "rot", "qemu+tcp://b/system"});
    expect_running_only_on("a");
    expect_other_vm_starts("b");

    expect("a", "migrate_to", 0);
    expect("b", "migrate_from", 0);
    expect_refusal("b", {"migrate", "--live", "--p2p", "rot", "qemu+tcp://a/system"});
    EXPECT_EQ(virsh("a", {"define", guarded_config}), "");
    expect_refusal("a", {"start", "rot"});
    expect_running_only_on("b");

    EXPECT_EQ(virsh("b", {"save", "rot", "/tmp/saved"}), "");
    expect_refusal("b", {"restore", "/tmp/saved"});
    EXPECT_TRUE(on("b", {"touch", "/run/twinsite-override"}).ok());
    EXPECT_EQ(virsh("b", {"restore", "/tmp/saved"}), "");
}

TEST_F(LibvirtHook, a_broken_program_harms_no_guest) {
    const std::string guest = guest_pid("a");
    ASSERT_TRUE(replace_file(hook_program, "#!/bin/sh\nexit 77\n", 0755));
    kill_daemon("a");
    start_daemon("a");
    expect("a", "monitor", 0);
    EXPECT_TRUE(is_writing("a"));
    EXPECT_EQ(guest_pid("a"), guest);
    ASSERT_TRUE(replace_file(hook_program, "#!/bin/sh\nexit 127\n", 0755));
    expect_other_vm_starts("a");
}

} // namespace
} // namespace twinsite::testing
