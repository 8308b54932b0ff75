// `twinsite vm add` and `vm fix` on simulated nodes, with the real qemu-img, tgtd and libvirt.
#include "tests/support/scratch_directory.hpp"
#include "tests/support/twinsite_run.hpp"

#include <gtest/gtest.h>

namespace twinsite::testing {
namespace {

class VmCommands : public ::testing::Test {
protected:
    void SetUp() override {
        if (const auto why = root_is_missing()) {
            GTEST_SKIP() << *why;
        }
        if (!std::filesystem::exists("/dev/loop-control")) {
            GTEST_SKIP() << "there are no loop devices here: docker run --privileged";
        }
        for (const char* path : {"tests/contract/volumes", "tests/contract/vm_add/with-target",
                                 "lab/config/volumes.json"}) {
            std::filesystem::copy(std::filesystem::path(TWINSITE_CHECKOUT) / path, scratch.path());
        }
    }

    /// Every command of SCRIPT has to succeed. No VM starts in a CIB file, so `adds` judges by the
    /// resource and not by the exit code.
    void expect_success(const std::string& script) const {
        const auto done = script_in_root(R"sh(
            . /files/with-target
            topology=/etc/twinsite/topology.json
            head -c 3M /dev/urandom >image.raw; truncate -s 32M image.raw
            qemu-img convert -O qcow2 image.raw ./a:b,c.qcow2
            adds() { twinsite vm add db "$@" --yes >out 2>&1 || true; grep -q '"vm_db"' /cib.xml; }
            refuses() { ! twinsite vm add db "${@:2}" --yes >out 2>&1 && grep -q -e "$1" out; }
            touch out; trap 'cat out' EXIT
            set -ex
            )sh" + script,
                                         scratch.path(), Milliseconds(400'000));
        EXPECT_EQ(done.exit_code, 0) << done.err << done.out;
    }

    ScratchDirectory scratch;
};

TEST_F(VmCommands, a_generated_vm_starts_on_a_target_with_chap_and_an_acl) {
    expect_success(R"sh(
        start_libvirt
        (umask 077; echo example-only-12 >/etc/twinsite/chap)
        sed -i 's#example:red"#&, "chap_secret_file": "/etc/twinsite/chap", "initiators": ["iqn.2026-11.com.example:guests"]#' \
            $topology /nodes/*/twinsite/topology.json
        tgtadm --op new --mode account --user red --password example-only-12
        tgtadm --op bind --mode account --tid 1 --user red
        tgtadm --op unbind --mode target --tid 1 -I ALL
        tgtadm --op bind --mode target --tid 1 -Q iqn.2026-11.com.example:guests
        ssh-keygen -q -t ed25519 -N '' -f key
        printf '\357\273\277#cloud-config\n' >marked
        adds --user-data marked --site rz1 --memory 16M --disk-size 64M --bridge br0 --image a:b,c.qcow2 --ssh-key key.pub
        grep 'KVM is not available' out
        grep 'imported 100%' out
        cmp -n 32M image.raw volume
        test $(du -m volume | cut -f 1) -le 4
        xorriso -osirrox on -indev /var/lib/libvirt/images/twinsite-db-cidata.iso -extract /meta-data meta -extract /user-data user
        grep -x '#cloud-config' user
        grep -F -f key.pub meta
        xml=/nodes/rz2-b/twinsite/vm/db.xml
        virt-xml-validate $xml
        grep 'memballoon model=.none' $xml
        test -z "$(twinsite check | grep db.xml)"
        sed '/<interface/,/<.interface/d' $xml >unplugged.xml
        virsh create --paused unplugged.xml
        test -z "$(ss -ltnp | grep qemu)"
        sed -i 's#<features>#<cpu><model>Icelake-Server</model></cpu>&#' /etc/twinsite/vm/db.xml
        twinsite check --live | grep vm-cpu-unavailable)sh");
}

TEST_F(VmCommands, a_vm_boots_its_installer_and_starts_with_changed_hardware) {
    expect_success(R"sh(
        start_libvirt
        mkdir cd
        # mov dx, 0x3f8; mov al, '@'; out dx, al; cli; hlt
        printf '\272\370\003\260@\356\372\364' >cd/boot; truncate -s 2K cd/boot
        xorriso -as mkisofs -quiet -b boot -no-emul-boot -o 'my "CD".iso' cd
        head -c 9M /dev/urandom >cd/driver
        xorriso -as mkisofs -quiet -o drivers.iso cd
        head -c 1M drivers.iso >short.iso
        new='--site rz1 --memory 16M --disk-size 64M --bridge none'
        refuses 'not an ISO image' $new --cdrom image.raw
        refuses truncated $new --cdrom short.iso
        refuses 'at most 255' $new --max-cpus 9999
        adds $new --cdrom 'my "CD".iso' --cdrom drivers.iso --max-cpus 2 --max-memory 1G
        cmp drivers.iso /var/lib/libvirt/images/*-drivers.iso
        xml=/nodes/rz2-b/twinsite/vm/db.xml
        virt-xml-validate $xml
        test -z "$(twinsite check | grep db.xml)"
        sed 's#<console type=.pty./>#<serial type="file"><source path="/tmp/serial"/></serial>#' $xml >logged.xml
        virsh create logged.xml
        timeout 90 sh -c 'until grep -q @ serial; do sleep 0.2; done'
        virsh destroy db

        crm_attribute --type crm_config --name maintenance-mode --delete
        sed -i 's/<cib /&have-quorum="1" /' /cib.xml
        twinsite vm set db --max-cpus 9999 --yes 2>&1 | grep 'libvirt does not accept'
        twinsite vm set db --memory 24M --cpus 2 --eject sdb --add-nic br0 --yes
        test "$(ls /var/lib/libvirt/images | cut -c 30-)" = my--CD-.iso
        virt-xml-validate $xml
        rm /var/lib/libvirt/images/*
        sed '/<interface/,/<.interface/d' $xml >unplugged.xml
        virsh create --paused unplugged.xml
        virsh dominfo db | grep 'Max memory: *24576 KiB'
        test $(virsh vcpucount db --live --active) = 2)sh");
}

TEST_F(VmCommands, each_further_disk_gets_a_volume) {
    expect_success(R"sh(
        adds --like rot --site rz1 --image image.raw --add-disk 8M --add-disk 9M --disk-bus scsi
        for part in example:red/{2,3,4} 'dev=.sdc' virtio-scsi; do
            grep "$part" /nodes/rz2-b/twinsite/vm/db.xml
        done
        test -e /nodes/rz2-a/vg0/red_db-3
        cmp -n 32M image.raw volume)sh");
}

TEST_F(VmCommands, bad_input_is_refused_before_anything_is_written) {
    expect_success(R"sh(
        start_libvirt
        cp $topology before
        gzip -k image.raw
        qemu-img create -f qcow2 -b image.raw -F raw overlay.qcow2
        head -c 1M a:b,c.qcow2 >truncated.qcow2
        ssh-keygen -q -t ed25519 -N '' -f key
        new='--like rot --site rz1 --image'
        refuses gunzip $new image.raw.gz
        refuses 'backing file' $new overlay.qcow2
        refuses 'truncated or damaged' $new truncated.qcow2
        refuses 'No such file' $new missing
        refuses 'smaller than the image' $new image.raw --disk-size 31M
        refuses 'with a unit' $new image.raw --memory 4096
        refuses 'not an OpenSSH public key' $new image.raw --ssh-key key
        refuses '^twinsite: .*rosa' --like rot --lun red/rosa --image image.raw
        refuses 'no bridge br7' --site rz1 --memory 16M --bridge br7 --image image.raw
        cp -a /dev/disk-of-all /nodes/rz2-a/vg0/red_db
        refuses 'red_db already exists on rz2-a' $new image.raw
        rm /nodes/rz2-a/vg0/red_db
        touch /unreachable
        refuses 'No route to host' $new image.raw
        cmp before $topology
        test ! -s /log -a ! -e /etc/twinsite/vm/db.xml
        cmp -n 64M volume /dev/zero)sh");
}

TEST_F(VmCommands, a_truncated_image_of_any_format_is_refused) {
    expect_success(R"sh(
        new='--like rot --site rz1 --image'
        check() { # IMAGE FILE
            twinsite vm add db $new $1 --dry-run >out 2>&1
            for size in -4096 2M; do
                truncate -s $size $2
                refuses 'cannot import.*\(truncated\|Could not open\)' $new $1
            done
        }
        head -c 8M /dev/urandom >full.raw
        for format in qcow2 qed vdi vpc vhdx parallels vmdk; do
            qemu-img convert -O $format $([ $format != vpc ] || echo -o force_size) full.raw a.$format
            check a.$format a.$format
        done
        for each in monolithicFlat:-flat twoGbMaxExtentFlat:-f001 twoGbMaxExtentSparse:-s001; do
            qemu-img convert -O vmdk -o subformat=${each%:*} full.raw b.vmdk
            check b.vmdk b${each#*:}.vmdk
        done
        for label in dos gpt; do
            truncate -s 8M $label.raw
            echo 2048,8192 | sfdisk -q --label $label $label.raw
            truncate -s 5M $label.raw
            check $label.raw $label.raw
        done
        echo 'config.version = "8"' >web.vmx
        refuses 'text file' $new web.vmx
        printf 'VMA\0\0\0\0\1' | cat - full.raw >backup.vma
        refuses 'vma extract' $new backup.vma
        test ! -s /log)sh");
}

TEST_F(VmCommands, a_killed_import_leaves_no_vm_and_no_writer_and_is_resumed) {
    expect_success(R"sh(
        printf '%s\n' '#!/bin/bash' '[ $1 = convert ] || exec /usr/bin/qemu-img "$@"' \
            'yes | head -c 64M >/tmp/volume; kill -9 $PPID; exec flock -F /tmp/writer sleep 100' >/programs/qemu-img
        chmod +x /programs/qemu-img
        refuses 'import /tmp/image.raw' --like rot --site rz1 --image image.raw
        rm /programs/qemu-img
        test -z "$(grep vm_db /cib.xml; grep db.xml $topology)"
        refuses interrupted --like rot --lun red/db
        ssh -- rz2-b twinsite vm add db --like rot --lun red/db 2>&1 | grep "red/db was interrupted"
        refuses 'already exists' --like rot --site rz1 --disk-size 32M
        flock -w 10 writer true
        twinsite vm add db --like rot --lun red/db --image image.raw | grep 'overwrites all data on red/db'
        adds --like rot --site rz1 --image image.raw
        test -z "$(find /etc/twinsite /nodes -name '*.importing.*')"
        cmp -n 32M image.raw volume)sh");
}

TEST_F(VmCommands, the_xml_of_a_standalone_guest_is_pointed_at_the_new_volume) {
    expect_success(R"sh(
        echo "<domain type='kvm' id='3'><!-- mine --><name>db</name><devices><disk type='file'>
              <driver type='qcow2'/><source file='/srv/db.qcow2'/><target dev='vda'/></disk>
              </devices></domain>" >db.xml
        adds --config db.xml --site rz1 --image a:b,c.qcow2
        for part in mine "type='raw'" example:red/2 '<uuid>' "error_policy='stop'"; do
            grep "$part" /nodes/rz2-b/twinsite/vm/db.xml
        done)sh");
}

TEST_F(VmCommands, fix_shows_the_difference_and_then_writes_it_on_every_node) {
    expect_success(R"sh(
        sed -i "s#</name>#&<devices><disk><source protocol='iscsi'/></disk></devices>#" {/etc,/nodes/*}/twinsite/vm/rot.xml
        cp -r /etc/twinsite/vm copies
        twinsite vm fix rot | grep '^+.*error_policy'
        diff -r copies /etc/twinsite/vm
        twinsite vm fix rot --yes
        grep LIBISCSI /nodes/rz2-b/twinsite/vm/rot.xml
        touch /unreachable
        twinsite vm fix --all --vm-config-dir copies --yes
        diff -r copies /etc/twinsite/vm)sh");
}

TEST_F(VmCommands, the_journal_of_a_newer_release_is_left_untouched) {
    expect_success(R"sh(
        printf 'version 2\nunknown\n' | tee newer >$topology.unfinished
        refuses 'topology.json.unfinished has format version 2' --like rot --site rz1 --disk-size 8M
        cmp newer $topology.unfinished)sh");
}

} // namespace
} // namespace twinsite::testing
