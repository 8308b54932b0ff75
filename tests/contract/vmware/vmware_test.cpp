// `twinsite vm import` on simulated nodes, with the real tar, qemu-img, tgtd and libvirt.
// tests/host/vmware adds the real virt-v2v.
#include "tests/support/scratch_directory.hpp"
#include "tests/support/twinsite_run.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>

namespace twinsite::testing {
namespace {

using ::testing::HasSubstr;

void expect_import_script(const std::string& script) {
    if (root_is_missing() || !std::filesystem::exists("/dev/loop-control")) {
        GTEST_SKIP() << root_is_missing().value_or("there are no loop devices here");
    }
    const ScratchDirectory files;
    for (const char* path : {"tests/contract/volumes", "tests/contract/vm_add/with-target",
                             "tests/contract/vmware/with-guest", "tests/contract/vmware/guest.ovf",
                             "tests/contract/vmware/guest.vmx", "lab/config/volumes.json"}) {
        std::filesystem::copy(std::filesystem::path(TWINSITE_CHECKOUT) / path, files.path());
    }
    const auto done = script_in_root(". /files/with-guest; set -ex\n" + script, files.path(),
                                     Milliseconds(800'000));
    EXPECT_EQ(done.exit_code, 0) << done.err << done.out;
}

TEST(VmImport, an_ova_with_compressed_chunks_arrives_with_its_disks_and_network_cards) {
    expect_import_script(R"sh(
        gzip <vm/system.vmdk | split -b 400K -d -a 9 - vm/system.vmdk.
        rm vm/system.vmdk
        sed -i 's/"system.vmdk"/& ovf:compression="gzip" ovf:chunkSize="409600"/' vm/guest.ovf
        write_manifest; pack
        imports guest.ova --no-convert --boot-disk 2
        cmp -n 16M system.raw volume
        cmp data.raw volume2
        virt-xml-validate /etc/twinsite/vm/db.xml
        domain_has '//interface[mac/@address="00:50:56:aa:00:01"][source/@bridge="br0"][not(link)]'
        domain_has '//interface[mac/@address="00:50:56:00:00:02"][source/@bridge="br1"][link]'
        domain_has '//disk[target/@bus="sata"][boot/@order=1][contains(source/@name, "red/3")]'
        sed '/<interface/,/<.interface/d' /etc/twinsite/vm/db.xml >unplugged.xml
        virsh create --paused unplugged.xml
        refuses 'VM db already exists' vm/guest.ovf)sh");
}

TEST(VmImport, the_disks_can_go_to_a_datastore) {
    expect_import_script(R"sh(
        jq '.luns.blue |= (del(.target) | .datastore = true) | del(.vms.blau, .vms.cyan)' \
            /etc/twinsite/topology.json >new.json
        for each in /etc /nodes/*; do cp new.json $each/twinsite/topology.json; done
        install -D /bin/true /usr/lib/ocf/resource.d/twinsite/nfs-mount
        twinsite apply --yes --allow-restarts >out 2>&1
        mount --mkdir -t tmpfs images /srv/twinsite/blue
        printf '#!/bin/bash\nset -o pipefail; /usr/bin/stat "$@" | sed s/^tmpfs/nfs/\n' | install /dev/stdin /programs/stat
        twinsite vm import db vm/guest.ovf --lun blue --no-convert --bridge br0 --work-dir work --yes >out 2>&1 ||
            grep '"vm_db"' /cib.xml
        qemu-img compare system.raw /srv/twinsite/blue/db.qcow2
        qemu-img compare data.raw /srv/twinsite/blue/db-2.qcow2
        domain_has '//disk/source[@file="/srv/twinsite/blue/db-2.qcow2"]')sh");
}

TEST(VmImport, a_damaged_source_changes_nothing) {
    expect_import_script(R"sh(
        cp /etc/twinsite/topology.json before
        write_manifest; pack
        refuses 'install the packages virt-v2v' guest.ova
        refuses 'No such file' missing.ova
        head -c 1500K guest.ova >short.ova
        refuses 'damaged.*Unexpected EOF' short.ova
        refuses 'not an OVA' system.raw
        tar -cf partial.ova -C vm guest.ovf system.vmdk
        refuses 'data.*vmdk is missing' partial.ova
        ln -s data.raw link; tar -rf partial.ova link
        refuses 'contains a link' partial.ova
        head -c 900 vm/guest.ovf >vm/short.ovf
        refuses 'not well-formed' vm/short.ovf
        printf damage | dd of=guest.ova bs=1K seek=500 conv=notrunc
        refuses 'data 1.vmdk does not match its checksum' guest.ova --no-convert
        rm vm/guest.mf
        qemu-img create -f vmdk -b system.vmdk -F vmdk 'vm/data 1.vmdk'
        refuses 'refers to other files' vm/guest.ovf --no-convert
        qemu-img convert -f raw -O vmdk -o subformat=monolithicFlat data.raw 'vm/data 1.vmdk'
        refuses 'refers to other files' vm/guest.ovf --no-convert
        truncate -s 7M 'vm/data 1-flat.vmdk'
        refuses 'flat.vmdk is truncated' vm/guest.vmx
        truncate -s 500K vm/system.vmdk
        refuses 'system.vmdk is truncated or damaged' vm/guest.vmx
        touch vm/guest.vmx.lck
        refuses 'the VM is running' vm/guest.vmx
        cmp before /etc/twinsite/topology.json
        test ! -s /log -a -z "$(ls work)")sh");
}

TEST(VmImport, a_conversion_that_is_killed_or_fills_the_disk_leaves_no_process) {
    expect_import_script(R"sh(
        ln -s /bin/true /programs/nbdkit; ln -s /bin/true /programs/nbdcopy
        printf '%s\n' '#!/bin/bash' '[ $1 = --version ] && exit' 'exec 8>/tmp/alive; flock 8' \
            'setsid sleep 600 & head -c 20M /dev/zero >${@: -1}/guest-sda; wait' >/programs/virt-v2v
        chmod +x /programs/virt-v2v
        twinsite vm import db vm/guest.vmx --site rz1 --bridge br0 --work-dir work --yes >out &
        until test -s work/*/guest-sda; do kill -0 $!; sleep 0.2; done
        test -z "$(twinsite busy | grep busy)"
        kill -9 $!
        flock -w 30 alive true
        mount -t tmpfs -o size=1034M small work
        refuses 'cannot import.*MiB free.*--work-dir' vm/guest.vmx
        flock -w 30 alive true
        test ! -s /log -a -z "$(ls work)")sh");
}

TEST(Rvtools, its_vms_count_for_check_and_whatif) {
    const std::string topology = TWINSITE_CHECKOUT "/examples/two-sites.json";
    const auto run = [&](std::vector<std::string> words, const std::string& memory) {
        words.insert(words.end(), {"--topology", topology, "--rvtools", "-"});
        return run_twinsite(words, fmt::format("VM;Powerstate;CPUs;Memory\n"
                                               "a;poweredOn;2;{0}\nb;poweredOn;2;{0}\n",
                                               memory));
    };
    EXPECT_EQ(run({"check"}, "4.096").exit_code, 0);
    EXPECT_EQ(run({"whatif", "--fail", "site:rz1"}, "4.096").exit_code, 0);
    EXPECT_THAT(run({"check"}, "81.920").out, HasSubstr("site-loss-does-not-fit"));
    const auto tight = run({"whatif", "--fail", "site:rz1", "--output", "json"}, "81.920");
    EXPECT_EQ(tight.exit_code, 1);
    EXPECT_THAT(tight.out, HasSubstr(R"("memory_mib": 81920)"));
    const auto invalid = run({"check"}, "lots");
    EXPECT_EQ(invalid.exit_code, 2);
    EXPECT_THAT(invalid.err, HasSubstr(R"(line 2: Memory is "lots")"));
}

} // namespace
} // namespace twinsite::testing
