// `twinsite volume` on four nodes whose programs are a script that remembers what it was told: in
// which order, and what an interrupted run leaves behind.
#include "tests/support/scratch_directory.hpp"
#include "tests/support/twinsite_run.hpp"

#include <twinsite/base/file.hpp>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace twinsite::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class VolumeCommands : public ::testing::Test {
protected:
    VolumeCommands() {
        for (const std::string file : {"a-program", "four-nodes"}) {
            std::filesystem::copy(std::filesystem::path(TWINSITE_VOLUMES) / file,
                                  scratch.path() / file);
        }
        std::filesystem::copy(std::filesystem::path(TWINSITE_LAB_CONFIG) / "volumes.json",
                              scratch.path() / "volumes.json");
    }
    void SetUp() override {
        if (const auto why = root_is_missing()) {
            GTEST_SKIP() << *why;
        }
        if (!std::filesystem::exists("/dev/loop-control")) {
            GTEST_SKIP() << "there are no loop devices here: docker run --privileged";
        }
    }
    /// What SCRIPT prints where everything runs.
    std::string run(const std::string& script) {
        const auto done = script_in_root("add='volume add red/data --size-mib 100 --yes'\n"
                                         ". /files/four-nodes || exit\n" +
                                             script,
                                         scratch.path(), Milliseconds(240'000));
        EXPECT_EQ(done.exit_code, 0) << done.out << done.err;
        return done.out + done.err;
    }

    ScratchDirectory scratch;
    const std::string with_data = "rz1-a has 0 1 3 and promotes 0 1 3 \n"
                                  "rz2-a has 0 1 3 and promotes \n"
                                  "0=/dev/drbd0 1=/dev/drbd1 2=/dev/drbd3\n"
                                  "the same everywhere\n";
};

TEST_F(VolumeCommands, a_disk_joins_a_lun_that_serves_and_leaves_it) {
    const std::string said =
        run("twinsite $add > /out; show; cut -d ' ' -f 1,2 /log | grep drbd | tr '\\n' ' '\n"
            "twinsite volume remove red/data --confirm red/data --delete-data --yes > /out; show\n"
            "ls /dev/vg0 /nodes/rz2-a/vg0 | grep -c data; true");
    EXPECT_THAT(said, HasSubstr(with_data));
    EXPECT_THAT(
        said,
        HasSubstr("rz1-a$ drbdmeta rz2-a$ drbdmeta rz1-a$ drbdmeta rz2-a$ drbdmeta "
                  "rz2-a$ drbdadm rz1-a$ drbdadm rz2-a$ drbdadm rz1-a$ drbdadm rz1-a$ drbdadm"));
    EXPECT_THAT(said, HasSubstr("rz1-a has 0 1 and promotes 0 1 \n"
                                "rz2-a has 0 1 and promotes \n"
                                "0=/dev/drbd0 1=/dev/drbd1\n"
                                "the same everywhere\n0\n"));
}

TEST_F(VolumeCommands, a_disk_with_data_between_the_samples_is_erased_only_when_named) {
    const std::string said = run(R"sh(
        for each in /dev /nodes/rz2-a; do cp -a /dev/disk-of-all $each/vg0/red_data; done
        echo payroll | dd of=/dev/disk-of-all bs=4k seek=25 conv=fsync status=none
        twinsite $add 2>&1; echo "found $(grep -c payroll /var/disk) $(grep -c red_data /etc/twinsite/topology.json)"
        twinsite $add --use-disk=rz{1,2}-a:/dev/vg0/red_data >/out
        echo "left $(grep -c payroll /var/disk)"; show)sh");
    EXPECT_THAT(said,
                HasSubstr("--use-disk rz1-a:/dev/vg0/red_data\nfound 1 0\nleft 0\n" + with_data));
}

/// Like DRBD, a write to the loop device's file bypasses the device's page cache.
TEST_F(VolumeCommands, deletion_checks_the_disk_rather_than_its_page_cache) {
    const std::string said = run(R"(
        twinsite $add >/out; touch /read-signatures
        for signature in ext4 drbd; do
            head --bytes 4 /dev/vg0/red_data >/dev/null
            printf $signature | dd of=/var/disk conv=notrunc status=none
            twinsite volume remove red/data --confirm red/data --delete-data --yes >/out
            echo "$signature: $(grep -c lvremove /log) deleted"
        done)");
    EXPECT_THAT(said, HasSubstr("ext4: 0 deleted\ndrbd: 2 deleted\n"));
}

TEST_F(VolumeCommands, a_volume_that_another_node_uses_is_not_removed) {
    const std::string said = run(R"(
        twinsite $add >/out
        remove='twinsite volume remove red/data --confirm red/data --delete-data --yes'
        echo "<domain id='1'><devices><disk type='network' device='disk'><target dev='vda'/>
            <source protocol='iscsi' name='iqn.2026-11.com.example:red/2'><host name='10.77.2.101'/>
            </source></disk></devices></domain>" >/guest-on-rz2-b
        $remove; rm /guest-on-rz2-b
        touch /unreachable; $remove; rm /unreachable
        sed -i s,red/rosa,red/data, /nodes/rz1-b/twinsite/topology.json; $remove
        show; ! grep lvremove /log)");
    EXPECT_THAT(said, HasSubstr("in use by domain stray, which is running on rz2-b"));
    EXPECT_THAT(said, HasSubstr("cannot verify that the disk is unused"));
    EXPECT_THAT(said, HasSubstr("belongs to rosa according to the topology on rz1-b"));
    EXPECT_THAT(said, HasSubstr(with_data));
}

TEST_F(VolumeCommands, a_volume_is_in_use_however_a_domain_refers_to_it) {
    const std::string said = run(R"sh(
        twinsite $add >/out
        remove() { twinsite volume remove red/data --confirm red/data --delete-data "$@" 2>&1; }
        domain() { echo "<domain id='1'><name>rot</name><devices>$1</devices></domain>"; }
        source="<source protocol='iscsi' name='iqn.2026-11.com.example:red/2'><host name='san'/></source>"
        backing="<disk><source file='/a'/><backingStore>$source</backingStore></disk>"
        for device in "<disk>$source</disk>" "$backing" "<hostdev type='scsi'>$source</hostdev>" \
            "<disk device='cdrom'>$source</disk>"; do
            domain "$device" >/guest-on-rz2-b
            remove --yes | grep -c 'in use by domain stray'
        done

        domain "<disk><source dev='/dev/mapper/alias'/></disk>" >/guest-on-rz2-b
        remove --yes | grep -o 'cannot determine whether /dev/mapper/alias'
        printf '#!/bin/sh\necho /dev/dm-1; echo /dev/sdb 3:0:0:2\n' >/programs/lsblk
        printf '#!/bin/sh\ncat /links\n' >/programs/udevadm
        chmod +x /programs/{lsblk,udevadm}
        echo /dev/disk/by-path/ip-san:3260-iscsi-iqn.2026-11.com.example:red-lun-2 >/links
        remove --yes | grep -c 'in use by domain stray'
        domain "<hostdev type='scsi'><source><adapter name='scsi_host3'/>
            <address bus='0' target='0' unit='2'/></source></hostdev>" >/guest-on-rz2-b
        remove --yes | grep -c 'in use by domain stray'
        sed -i s/lun-2/lun-1/ /links
        remove --dry-run | grep -o 'permanently delete'

        domain "$backing" | tee {/etc,/nodes/*}/twinsite/vm/rot.xml >/dev/null
        remove --yes | grep -o 'red/data is a disk of rot'
        twinsite check | grep vm-storage-unlisted | grep -o 'rot refers to red/data'
        ! grep lvremove /log)sh");
    EXPECT_EQ(said, "1\n1\n1\n1\ncannot determine whether /dev/mapper/alias\n1\n1\n"
                    "permanently delete\nred/data is a disk of rot\nrot refers to red/data\n");
}

TEST_F(VolumeCommands, sync_writes_nothing_to_a_node_of_another_cluster) {
    const std::string said =
        run("echo payroll > /cluster-of-rz2-b; echo theirs > /nodes/rz2-b/twinsite/topology.json\n"
            "twinsite sync --yes; echo exit $?; cat /nodes/rz2-b/twinsite/topology.json");
    EXPECT_THAT(said, HasSubstr("rz2-b: it belongs to the cluster \"payroll\""));
    EXPECT_THAT(said, HasSubstr("exit 1\ntheirs\n"));
}

TEST_F(VolumeCommands, the_same_command_again_finishes_an_interrupted_one) {
    // Metadata on one side only; one generation; one node with the volume; not promoted yet.
    for (const int command : {4, 6, 8, 9}) {
        const std::string said =
            run(fmt::format("echo {} > /fail-at; twinsite $add > /out; rm /fail-at; "
                            "twinsite $add > /out; show",
                            command));
        EXPECT_THAT(said, HasSubstr("not finished, run it again")) << command;
        EXPECT_THAT(said, HasSubstr(with_data)) << command;
    }
}

TEST_F(VolumeCommands, what_has_changed_the_topology_goes_on_when_it_is_run_again) {
    const std::string said = run(R"(
        twice() {
            touch /vanishes; twinsite "$@" --yes >/out 2>&1; rm /vanishes
            cmp -s /{etc,nodes/rz2-b}/twinsite/topology.json || echo -n "half done, "
            twinsite "$@" --yes >/out 2>&1
            cmp /{etc,nodes/rz2-b}/twinsite/topology.json && echo done || cat /out
        }
        twice vm remove cyan --confirm cyan
        ls /etc/twinsite | grep unfinished
        twice vm add cyan --like blau --memory-mib 16 --lun blue
        ls /etc/twinsite | grep unfinished
        twice lun add green --home rz1 --size-mib 32 --ip 10.77.2.103
        twinsite lun add green --home rz2 --size-mib 32 --ip 10.77.2.104 --yes; true)");
    EXPECT_EQ(said, "half done, done\nhalf done, done\nhalf done, done\n"
                    "twinsite: LUN green already exists\n");
}

TEST_F(VolumeCommands, a_refused_addition_leaves_the_topology_as_it_was) {
    const std::string said = run(R"(
        cp /etc/twinsite/topology.json /before
        flock /etc/twinsite/topology.json.lock twinsite $add --lock-timeout 0
        touch /unreachable; twinsite $add
        cmp /before /etc/twinsite/topology.json && ! ls -d /run/twinsite-preview*)");
    EXPECT_THAT(said, HasSubstr("another twinsite command is changing the cluster"));
    EXPECT_THAT(said, HasSubstr("nothing was changed"));
}

TEST_F(VolumeCommands, nodes_come_in_pairs_and_none_is_replaced_that_may_have_the_newest_data) {
    const std::string said = run(R"(
        one='rz1-c like=rz1-b addr=10.77.1.13 addr=10.77.2.13 outlet=pdu-rz1:4'
        other='rz2-c like=rz2-b addr=10.77.1.23 addr=10.77.2.23 outlet=pdu-rz2:4'
        mkdir -p /nodes/rz{1,2}-c/{drbd.d,twinsite,corosync,vg0}
        twinsite node add $one --yes
        twinsite node add $one $other
        twinsite node replace rz2-a --yes
        ! grep -e -c\" /etc/twinsite/topology.json)");
    EXPECT_THAT(said, HasSubstr("keep-home"));
    EXPECT_THAT(said, HasSubstr("rz2-c$ write /etc/corosync/authkey"));
    EXPECT_THAT(said,
                HasSubstr("red is not promoted on any node, so the old disks of rz2-a may have"));
}

TEST_F(VolumeCommands, vms_keep_the_disk_that_gets_a_name) {
    const std::string said =
        run("twinsite volume add blue/data --name-first system --size-mib 100 --yes > /out\n"
            "grep -c '\"luns\": .\"blue/system\".' /etc/twinsite/topology.json\n"
            "grep -o '0=/dev/drbd2[^\"]*' /cib.xml; twinsite check | grep -c error; true");
    EXPECT_EQ(said, "2\n0=/dev/drbd2 1=/dev/drbd3\n0\n");
}

TEST_F(VolumeCommands, status_names_nodes_with_other_files_when_it_is_asked_to) {
    const std::string said = run("echo >> /nodes/rz2-b/twinsite/topology.json\n"
                                 "twinsite status > /out; grep -c configuration-differs /out\n"
                                 "twinsite status --nodes; true");
    EXPECT_THAT(said, HasSubstr("files on rz2-b differ from those on this host: "
                                "/etc/twinsite/topology.json [configuration-differs]"));
    EXPECT_THAT(said, ::testing::StartsWith("0\n"));
    EXPECT_THAT(said, Not(HasSubstr("files on rz1-b differ")));
}

} // namespace
} // namespace twinsite::testing
