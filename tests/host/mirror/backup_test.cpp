// Snapshots and backups below a real DRBD, on real LVM. The cluster is a CIB in a file, and its
// other node does not answer.
#include "tests/host/mirror/pair.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

namespace twinsite::testing {
namespace {

using ::testing::HasSubstr;

constexpr const char* topology = R"({"cluster": "metro", "sites": {"a": {}, "b": {}},
"nodes": {
  "solo": {"site": "a", "roles": ["storage", "compute"], "addresses": {"cluster": ["10.0.0.1"]}},
  "other": {"site": "b", "roles": ["storage", "compute"], "addresses": {"cluster": ["10.0.0.2"]}}},
"luns": {"red": {"home": "a", "mirror": {
  "nodes": {"solo": "/dev/vg0/red", "other": "/dev/ubdb"}, "device": "/dev/drbd0", "port": 7789}}},
"vms": {"rot": {"home": "a", "luns": ["red"], "config": "/etc/twinsite/rot.xml"}}})";

/// Its file system is on NVMe, for which its kernel needs no module.
constexpr const char* domain = R"(<domain type='qemu'><name>rot</name>
<commandline xmlns='http://libvirt.org/schemas/domain/qemu/1.0'>
<arg value='-drive'/><arg value='file=/tmp/fs,format=raw,if=none,id=fs'/>
<arg value='-device'/><arg value='nvme,serial=1,drive=fs,addr=9'/></commandline>
<memory unit='MiB'>128</memory>
<os><type arch='x86_64' machine='pc'>hvm</type><kernel>/usr/share/twinsite-guest/vmlinuz</kernel>
<initrd>/tmp/initramfs</initrd><cmdline>console=ttyS0 quiet mitigations=off nokaslr</cmdline></os>
<features><acpi/></features><devices>
<disk type='block'><source dev='/dev/drbd0'/><target dev='vda' bus='virtio'/></disk>
<channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0'/></channel>
<controller type='usb' model='none'/><memballoon model='none'/></devices></domain>)";

constexpr const char* cib = R"(<cib validate-with="pacemaker-3.7" epoch="1" num_updates="0"
admin_epoch="0" have-quorum="1" dc-uuid="1"><configuration><crm_config><cluster_property_set id="p">
<nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="solo"><instance_attributes id="n">
<nvpair id="s" name="master-mirror_red" value="10"/></instance_attributes></node></nodes><resources>
<clone id="mirror_red-clone"><meta_attributes id="m"><nvpair id="c" name="promotable" value="true"/>
</meta_attributes><primitive id="mirror_red" class="ocf" provider="twinsite" type="mirror"/></clone>
<primitive id="vm_rot" class="ocf" provider="twinsite" type="vm"><meta_attributes id="v">
<nvpair id="r" name="target-role" value="Stopped"/></meta_attributes></primitive>
</resources><constraints/></configuration><status/></cib>)";

class Backups : public PairTest {
protected:
    static std::string run(const std::string& line, int code = 0) {
        const Ran ran = sh("export CIB_file=/root/cib PATH=$PATH:/lab/source; set -o pipefail; { " +
                               line + "; }",
                           Milliseconds(600000));
        EXPECT_EQ(ran.code, code) << line << "\n" << ran.out;
        return ran.out;
    }

    /// The copy here is unpromoted, on a logical volume that lvcreate makes with OPTIONS.
    static void mirror_on(const std::string& options) {
        run("rm -rf /backups; mkdir -p /etc/twinsite /backups; wipefs -a /dev/ubda; "
            "vgcreate -s 1m vg0 /dev/ubda && lvcreate -y -n red " +
            options);
        std::ofstream("/etc/twinsite/topology.json") << topology;
        std::ofstream("/etc/twinsite/rot.xml") << domain;
        std::ofstream("/root/cib") << cib;
        Pair::configure("protocol C;", "/dev/vg0/red");
        run("crm_simulate -x $CIB_file -u solo -S -O $CIB_file && drbdadm create-md --force red && "
            "drbdadm -c /etc/peer.conf create-md --force red-peer && drbdadm up red && "
            "drbdadm -c /etc/peer.conf up red-peer");
        EXPECT_TRUE(Pair::wait_for("Inconsistent/Inconsistent")) << Pair::state();
        run("drbdadm new-current-uuid --clear-bitmap red/0 && drbdsetup primary 1");
        write("/dev/drbd1", 9);
    }
    static void on_thin_pool() { mirror_on("-T -L 50m -V 18m vg0/thin"); }

    void TearDown() override {
        PairTest::TearDown();
        if (!IsSkipped()) {
            sh("vgremove -ff vg0");
        }
    }

    static std::string sum(const std::string& device) {
        return run("dd iflag=direct bs=1M status=none if=" + device + " | md5sum");
    }
    static bool has_snapshots() { return run("lvs -o tags").find("twinsite") != std::string::npos; }

    const std::string backup = "twinsite backup rot --to /backups";
    const std::string restore = "twinsite restore rot --from /backups";
    const std::string fail_over = "drbdsetup secondary 1 && drbdsetup primary 0";
};

TEST_F(Backups, each_restores_what_the_disk_held) {
    on_thin_pool();
    const std::string first = sum("/dev/drbd1");
    run(backup + " && twinsite snapshot create rot monday");
    write("/dev/drbd1", 1);
    const std::string second = sum("/dev/drbd1");
    EXPECT_THAT(run(backup + " --no-base"),
                HasSubstr("Backup 2 of rot: 18 MiB, of which 4 MiB are new."));
    EXPECT_EQ(run("twinsite backup red --to - 2>/dev/null | md5sum"), second);
    EXPECT_EQ(run(R"(cd /backups/vm-rot; awk '$1 == "disk" { on = $2 == "vda" } on && NF == 1 {
        print "blocks/" substr($1,1,2) "/" $1 }' 000002.manifest | xargs cat | md5sum)"),
              second)
        << "as the docs say";
    EXPECT_THAT(run("twinsite snapshot create rot monday", 1), HasSubstr("already"));

    run(fail_over + " && " + restore + " --backup 1", 1);
    EXPECT_EQ(sum("/dev/drbd0"), second) << "without --yes";
    run(restore + " --backup 1 --yes");
    EXPECT_EQ(sum("/dev/drbd0"), first);
    run("at-step 'write vda' 'kill -9 $1' " + restore + " --yes && grep start_refused $CIB_file");
    EXPECT_THAT(run("twinsite status", 1), HasSubstr("partly restored"));
    EXPECT_THAT(run(backup, 1), HasSubstr("has not finished"));
    run(restore + " --yes && ! grep start_refused $CIB_file");
    EXPECT_EQ(sum("/dev/drbd0"), second);
    run("twinsite snapshot rollback rot monday --yes");
    EXPECT_THAT(run("truncate -s 5 /backups/vm-rot/blocks/*/* && " + restore + " --yes", 1),
                HasSubstr("damaged"));
    run("drbdsetup secondary 0 && drbdsetup primary 1");
    EXPECT_EQ(sum("/dev/drbd1"), first) << "on the other copy, too";
    EXPECT_THAT(run("twinsite snapshot remove rot monday --yes", 1), HasSubstr("does not answer"));
    EXPECT_FALSE(has_snapshots());
}

TEST_F(Backups, one_that_fails_leaves_no_snapshot_and_takes_none_of_another_tool) {
    on_thin_pool();
    run("lvcreate -s -n red+vm.rot+theirs vg0/red");
    run("twinsite snapshot create rot theirs", 1);
    run("at-step 'write to' 'kill -9 $1' " + backup);
    EXPECT_TRUE(eventually([] { return !has_snapshots(); }));
    run("at-step 'write to' 'pkill -9 -P $1; kill -9 $1' " + backup);
    EXPECT_THAT(run("twinsite snapshot list", 1), HasSubstr("unfinished"))
        << "as after a power cut";
    EXPECT_THAT(run("at-step 'write to' '" + backup + "' " + backup), HasSubstr("under way"));
    EXPECT_THAT(run("mount -t tmpfs -o size=6m none /backups; " + backup +
                    "; find /backups -size +1M | wc -l; umount /backups"),
                ::testing::AllOf(HasSubstr("No space"), ::testing::ContainsRegex("(^|\n)0\n")));
    EXPECT_THAT(run(backup + "/unmounted", 1), HasSubstr("No such file"));
    EXPECT_THAT(run("drbdadm disconnect red; " + backup, 1), HasSubstr("no copy of red"));
    run("drbdadm connect red");
    EXPECT_TRUE(Pair::wait_for("cs:Connected"));
    EXPECT_THAT(run("at-step 'write to' '" + fail_over + "; sleep 2' " + backup),
                HasSubstr("red has moved to solo"));
    run("lvcreate -T -V 32m -n filler vg0/thin");
    write("/dev/vg0/filler", 32);
    EXPECT_THAT(run(backup, 1), HasSubstr("% full"));
    EXPECT_FALSE(has_snapshots());
    run("lvs vg0/red+vm.rot+theirs");
}

TEST_F(Backups, an_increment_reads_what_changed_and_everything_when_in_doubt) {
    on_thin_pool();
    const std::string pool = "dmsetup message vg0-thin-tpool 0 ";
    // The last block, of 2 MiB, shares a chunk with DRBD's metadata and may count as changed.
    const std::vector<std::pair<std::string, std::string>> cases{
        {"true", "Read 14 MiB"},
        {"dd if=/dev/urandom of=/dev/drbd1 bs=512 seek=9000 count=1 oflag=direct", "Read [46] MiB"},
        {"drbdadm disconnect red; blkdiscard -f -z -l 1M /dev/drbd1; drbdadm connect red; until "
         "drbdadm dstate red | grep UpToDate/UpToDate; do sleep 0.2; done",
         "Read [46] MiB"},
        {"rm /backups/vm-rot/000003.manifest", "Read 14 MiB"},
        {"find /backups -size 4M -delete", "Read 1[24] MiB"},
        {"lvchange -p rw --select origin=red", "Read 14 MiB"},
        {pool + "reserve_metadata_snap", "Read 18 MiB"}};
    for (const auto& [change, read] : cases) {
        EXPECT_THAT(run(change + " && " + backup), ::testing::ContainsRegex(read)) << change;
        EXPECT_EQ(run(restore + " --to - --yes 2>/dev/null | md5sum"), sum("/dev/drbd1")) << change;
    }
    run(pool + "release_metadata_snap");
    EXPECT_EQ(run("lvs --noheadings --select origin=red | wc -l"), "1\n");
}

/// The volume has 75% of the pool, as in a new cluster, so its old and new data do not both fit.
TEST_F(Backups, a_base_is_dropped_before_a_write_fails) {
    mirror_on("-T -L 40m -V 30m vg0/thin");
    write("/dev/drbd1", 29);
    expect("start", 0);
    run(backup);
    Pair::agent("monitor");
    ASSERT_TRUE(has_snapshots()) << "the base stays while the pool has room";
    run("rm -f /root/written; (dd if=/dev/urandom of=/dev/drbd1 bs=1M count=29 oflag=direct; "
        "echo $? >/root/written) >/dev/null 2>&1 & true");
    EXPECT_TRUE(eventually([] { return run("lvs vg0/thin").find("100.00") != std::string::npos; }));
    EXPECT_TRUE(eventually(
        [] {
            Pair::agent("monitor");
            return sh("cat /root/written").out == "0\n";
        },
        Milliseconds(100000)));
    EXPECT_FALSE(has_snapshots());
    EXPECT_THAT(Pair::state(), HasSubstr("ds:UpToDate/UpToDate"));
    run(backup + " --no-base");
    EXPECT_EQ(run(restore + " --to - --yes 2>/dev/null | md5sum"), sum("/dev/drbd1"));
}

/// The recipes of docs/admin/backup.md.
TEST_F(Backups, a_single_file_comes_back_from_restic) {
    on_thin_pool();
    EXPECT_THAT(
        run(R"(set -e; cd $(mktemp -d); mkdir -p files/etc part; echo payroll >files/etc/motd
        truncate -s 9M disk; echo 2048 | sfdisk disk; mkfs.ext4 -d files -E offset=1048576 disk 8M
        dd if=disk of=/dev/drbd1 bs=1M oflag=direct; twinsite backup rot --to /backups
        export RESTIC_REPOSITORY=$PWD/repository RESTIC_PASSWORD=example; restic init
        for dir in /backups/*/; do flock --shared $dir/lock restic backup $dir; done
        rm -r /backups /etc/twinsite; unset CIB_file
        restic restore latest --path /backups/vm-rot --target ./offsite
        twinsite restore rot --from ./offsite/backups --to ./rot.raw --yes
        twinsite restore rot --from ./offsite/backups --to ./rot.qcow2 --yes
        qemu-img compare rot.raw rot.qcow2; sfdisk --list rot.raw | grep ' 2048 '; modprobe loop
        mount -o loop,nodev,nosuid,offset=$((2048 * 512)) rot.raw part; cat part/etc/motd
        umount part)"),
        HasSubstr("payroll"));
}

TEST_F(Backups, a_snapshot_that_overflows_is_used_for_nothing) {
    mirror_on("-L 18m vg0");
    run(backup + " && twinsite snapshot create red monday");
    EXPECT_THAT(
        run("at-step 'write to' 'dd if=/dev/urandom of=/dev/drbd1 bs=1M count=9 oflag=direct' " +
            backup),
        HasSubstr("overflowed"));
    EXPECT_EQ(run(restore + " --list | wc -l"), "1\n");
    EXPECT_THAT(run(fail_over + "; twinsite snapshot rollback red monday --yes", 1),
                HasSubstr("overflowed"));
}

TEST_F(Backups, a_guest_is_frozen_for_the_snapshot_and_always_thawed) {
    on_thin_pool();
    run(fail_over + " && linux-guest/make-initramfs /tmp/initramfs && sed -i s/Stopped/Started/ "
                    "$CIB_file && crm_simulate -x $CIB_file -S -O $CIB_file");
    run("HOST_UUID=$(cat /proc/sys/kernel/random/uuid) setsid sh /lab/source/services/20-libvirt "
        "&>/dev/null; "
        "mke2fs -t ext4 /tmp/fs 8m && virsh create /etc/twinsite/rot.xml");
    const auto thawed = [] { return sh("virsh domfsinfo rot").code == 0; };
    ASSERT_TRUE(eventually(thawed, Milliseconds(400000)));
    for (const std::string fate : {"true", "kill -9 $1"}) {
        EXPECT_THAT(run("at-step 'take a snapshot' 'virsh domfsinfo rot; " + fate + "' " + backup),
                    HasSubstr("frozen state"));
        EXPECT_TRUE(eventually(thawed));
    }
    // It answers the first question, and then not for longer than a freeze may take.
    EXPECT_THAT(run("at-step 'freeze the' 'pkill -STOP qemu; (sleep 35; pkill -CONT qemu) &' " +
                    backup + " --freeze-timeout 30"),
                HasSubstr("rot could not be frozen"));
    EXPECT_TRUE(thawed());
    run("virsh domfsfreeze rot && " + backup);
    EXPECT_FALSE(thawed()) << "another tool has frozen it";
    run("virsh destroy rot");
}

} // namespace
} // namespace twinsite::testing
