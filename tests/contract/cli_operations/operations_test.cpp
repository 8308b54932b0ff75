// What all changing commands have in common, with the real program on four mock nodes.
#include "tests/support/rooted_test.hpp"
#include "tests/support/twinsite_run.hpp"

#include <gmock/gmock.h>

namespace twinsite::testing {
namespace {

using ::testing::ContainsRegex;
using ::testing::HasSubstr;

constexpr const char* healthy_mock_nodes = R"sh(
. /files/four-nodes || exit
crm_attribute --type crm_config --name maintenance-mode --delete >/dev/null
sed -i 's/<cib /<cib have-quorum="1" dc-uuid="1" /' /cib.xml
for each in {rz1-a,rz2-a}:{red,blue}; do
    crm_attribute -N ${each%:*} -n master-mirror_${each#*:} -v 10000 -l reboot
done
for _ in 1 2 3; do crm_simulate -x /cib.xml -S -O /next.xml >/dev/null; cp /next.xml /cib.xml; done
set -e
)sh";

class Operations : public RootedTest {
protected:
    void SetUp() override {
        RootedTest::SetUp();
        if (!std::filesystem::exists("/dev/loop-control")) {
            GTEST_SKIP() << "loop devices are not available";
        }
        for (const char* file :
             {"tests/contract/volumes/a-program", "tests/contract/volumes/four-nodes",
              "tests/contract/cli_operations/commands.py",
              "tests/contract/cli_operations/thin-host", "lab/config/volumes.json"}) {
            copy(std::filesystem::path(TWINSITE_SOURCE_DIR) / file, scratch.path());
        }
    }
    std::string succeeds(const std::string& script) {
        const auto done =
            script_in_root(healthy_mock_nodes + script, scratch.path(), Milliseconds(500'000));
        EXPECT_EQ(done.exit_code, 0) << done.out << done.err;
        return done.out;
    }
};

TEST_F(Operations, every_changing_command_keeps_the_contract) {
    succeeds("python3 /files/commands.py cluster");
}

TEST_F(Operations, storage_commands_keep_the_contract) {
    succeeds("python3 /files/commands.py storage");
}

TEST_F(Operations, host_commands_keep_the_contract) {
    succeeds("python3 /files/commands.py hosts");
}

TEST_F(Operations, a_disk_move_does_not_take_kept_data_for_a_new_volume) {
    EXPECT_EQ(succeeds(R"sh(
echo "<domain><name>blau</name><devices><disk type='network'><target dev='vda'/>
    <source protocol='iscsi' name='iqn.2026-11.com.example:blue/0'><host name='10.77.2.102'/></source>
    </disk></devices></domain>" | tee {/etc,/nodes/*}/twinsite/vm/blau.xml >/dev/null
rm /programs/virsh
printf '#!/bin/sh\ncase $1 in dumpxml) cat /etc/twinsite/vm/blau.xml;; *) echo Capacity: 1048576;; esac\n' >/programs/virsh
chmod +x /programs/virsh
twinsite move disk blau --to red --dry-run | grep -o 'red/blau, a new volume'
for each in /dev /nodes/rz2-a; do cp -a /dev/disk-of-all $each/vg0/red_blau; done
twinsite move disk blau --to red --dry-run 2>&1 | grep -o 'red_blau already exists'
)sh"),
              "red/blau, a new volume\nred_blau already exists\n");
}

/// All volumes are one disk here: rot has its first MiB, and rosa nine.
constexpr const char* volume_of_a_removed_vm = R"sh(
eval "$(cd /files; python3 -Bc 'from commands import *
print(THIN_HOSTS, DISK, MEMORY, STOP_ROT, REMOVE.format("rosa"), sep="\n")')"
sed -i s/Vwi-aotz--/Vwi-aot---/ /files/thin-host # so that a discard proves nothing
echo 18432 >/sys/block/drbd1/size
fill() { yes payroll | dd of=/dev/drbd1 bs=1M seek=1 count=8 iflag=fullblock oflag=direct status=none; }
left() { echo "$1: $(dd if=/dev/drbd1 bs=1M count=9 iflag=direct status=none | grep -ac payroll)"; }
)sh";

TEST_F(Operations, a_restore_or_clone_leaves_nothing_of_the_previous_owner) {
    EXPECT_EQ(succeeds(std::string(volume_of_a_removed_vm) + R"sh(
twinsite backup rot --to /tmp >&2
fill; twinsite restore rot --from /tmp --to red/rosa --yes >&2; left restore
fill; twinsite clone rot copy --to red/rosa --yes >&2 || grep -q vm_copy /cib.xml; left clone
)sh"),
              "restore: 0\nclone: 0\n");
}

TEST_F(Operations, an_import_leaves_nothing_of_the_previous_owner) {
    EXPECT_EQ(succeeds(std::string(volume_of_a_removed_vm) + R"sh(
/sbin/ip address add 10.77.2.101/32 dev lo
mkdir -p /run/tgtd; setsid tgtd -f >/dev/null 2>&1 &
target="--op new --mode target --tid 1 -T iqn.2026-11.com.example:red"
timeout 30 sh -c "until tgtadm $target; do sleep 0.1; done"
tgtadm --op new --mode logicalunit --tid 1 --lun 1 -b /dev/drbd1
tgtadm --op bind --mode target --tid 1 -I ALL
head -c 1049088 /dev/urandom >/image.raw
fill; twinsite vm add new --like rot --lun red/rosa --image /image.raw --yes >&2 || grep -q vm_new /cib.xml
cmp -n 1049088 /image.raw /dev/drbd1; left import
)sh"),
              "import: 0\n");
}

TEST_F(Operations, growing_a_volume_says_that_a_slice_keeps_its_size) {
    const std::string said = succeeds(std::string(volume_of_a_removed_vm) + R"sh(
twinsite volume grow red/rot --size 900M --dry-run 2>&1 | grep -c slice || true
sed -i "s,</source>,<slices><slice type='storage' offset='0' size='524288'/></slices>&," /etc/twinsite/vm/rot.xml
twinsite volume grow red/rot --size 900M --dry-run 2>&1
)sh");
    EXPECT_THAT(said, ::testing::StartsWith("0\n"));
    EXPECT_THAT(said, HasSubstr("vda of rot is a slice of red/rot, and keeps its size"));
}

TEST_F(Operations, connections_are_reused_and_replaced_without_repeating_a_request) {
    EXPECT_EQ(succeeds(R"sh(
mkdir /first; PATH=/first:$PATH
cat >/first/ssh <<'END'
#!/bin/bash
echo "$*" >>/connections
[[ -e /earlier-release && $* == *--stream ]] && exit 2
[[ $* == *rz2-b*--stream ]] && echo $$ >/stream
exec /programs/ssh "$@"
END
cat >/first/lvchange <<'END'
#!/bin/bash
[[ $HOSTNAME != rz1-a || ! -e /disconnect ]] || kill "$(</stream)"
END
printf '#!/bin/sh\necho ran >>/runs; kill $PPID\n' >/first/upgrade
chmod +x /first/*
touch /disconnect
twinsite volume add red/data --size 100M --yes >/dev/null
grep -c rz2-a /connections; grep -c rz2-b /connections
twinsite maintain --each upgrade --nodes rz2-b --wait 5 --yes >/dev/null 2>&1 || cat /runs
touch /earlier-release; : >/connections; echo >>/etc/twinsite/topology.json
twinsite sync --yes >/dev/null
cmp {/etc,/nodes/rz2-a}/twinsite/topology.json
grep -c 'rz2-a.*--stream' /connections
)sh"),
              "2\n4\nran\n1\n");
}

TEST_F(Operations, a_killed_command_is_shown_and_continues_with_reordered_options) {
    const std::string output = succeeds(R"sh(
cat >/programs/upgrade <<'END'
#!/bin/sh
hostname >>/upgraded
[ "$(wc -l </upgraded)" != 2 ] || kill -9 "$(cat /pid)"
END
chmod +x /programs/upgrade
SUDO_USER=admin twinsite maintain --each 'upgrade -y' --nodes rz1-b,rz2-b --wait 5 --yes >/dev/null &
echo $! >/pid
wait $! || twinsite status || echo "status: $?"
twinsite --json maintain --yes --nodes=rz1-b --wait 6 --nodes rz2-b --each 'upgrade -y' | jq -e .resumed
xargs </upgraded
twinsite unfinished | jq -e '.operations == []'
mkdir -p /var/log/pacemaker
date '+%b %d %T.000 rz1-a pacemaker-controld [1] (f) notice: Peer x was terminated (off) by a on behalf of b: OK' |
    gzip >/var/log/pacemaker/pacemaker.log-1.gz
twinsite history --local
echo "fencings: $(twinsite history --kind fencing | grep -c 'fencing of x')"
)sh");
    EXPECT_THAT(
        output,
        HasSubstr("twinsite maintain --each 'upgrade -y' --nodes rz1-b --nodes rz2-b --yes"));
    EXPECT_THAT(output, HasSubstr("status: 1\ntrue\nrz1-b rz2-b rz2-b\n"));
    EXPECT_THAT(output, ContainsRegex("rz1-a +admin as root +interrupted +twinsite maintain"));
    EXPECT_THAT(output, HasSubstr("fencings: 1\n"));
}

TEST_F(Operations, a_command_that_the_previous_release_left_continues_in_any_spelling) {
    EXPECT_THAT(succeeds(R"sh(
cd /etc/twinsite
jq 'del(.vms.cyan)' topology.json >/new; cp /new topology.json
(echo twinsite --output json vm remove --yes cyan --confirm=cyan; cat /new) >topology.json.unfinished
twinsite status || true
twinsite vm remove cyan --confirm cyan --yes
cmp /new /nodes/rz2-b/twinsite/topology.json
test ! -e topology.json.unfinished
)sh"),
                HasSubstr("vm remove cyan --confirm=cyan --yes"));
}

TEST_F(Operations, a_report_contains_no_secret) {
    const std::string output = succeeds(R"sh(
touch /unreachable
echo hidden-pdu >/etc/twinsite/pdu-rz1.secret
echo 'net { shared-secret "hidden-drbd"; }' >/etc/drbd.d/other.res
echo "<domain><graphics passwd='hidden-vnc'/></domain>" >/etc/twinsite/vm/rot.xml
crm_resource -r vm_rot -p community -v hidden-cib >/dev/null
mkdir -p /var/lib/pacemaker/{cib,pengine} /var/log/corosync /unpacked
cp /cib.xml /var/lib/pacemaker/cib
bzip2 </cib.xml >/var/lib/pacemaker/pengine/pe-input-1.bz2
echo '# tried hidden-pdu, hidden-cib' >>/etc/corosync/corosync.conf
printf '#!/bin/sh\n' | tee /programs/{dmesg,top,df,dpkg,debsums,crm,pcs} >/dev/null; chmod +x /programs/*
twinsite report --since 1h /report.tar.gz 2>&1 || echo "exit: $?"
stat -c 'mode: %a' /report.tar.gz
test ! -e /var/lib/twinsite/report
cd /unpacked; tar --strip-components 1 -xf /report.tar.gz
bzip2 -d crm_report/rz1-a/pengine/pe-input-1.bz2
grep -rl '\*\*\*\*'
! grep -r 'hidden-[a-z]'
)sh");
    for (const char* text : {"Missing from the report: rz2-b", "exit: 1\nmode: 600", "pe-input-1\n",
                             "other.res\n", "rot.xml\n", "corosync.conf\n"}) {
        EXPECT_THAT(output, HasSubstr(text));
    }
}

TEST_F(Operations, usage_errors_are_json_and_a_full_log_does_not_abort) {
    EXPECT_EQ(succeeds(R"sh(
twinsite drain node --output json | jq -r .error.message
twinsite lun grow blue --size 40 --json | jq -r .error.message | cut -d , -f 1
twinsite volume add red/data --size-mib 0100 --yes >/dev/full 2>/dev/full || echo "exit: $?"
jq .luns.red.volumes.data.size_mib /nodes/rz2-a/twinsite/topology.json
)sh"),
              "NAME is required\n--size: expected a positive number with a unit\nexit: 2\n100\n");
}

} // namespace
} // namespace twinsite::testing
