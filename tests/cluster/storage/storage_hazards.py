"""Fixed sequences in which careless commands lose data or fill a pool."""

import json
import os
import re
import select
import signal
import subprocess
from collections.abc import Callable

import storage_lab as lab
from storage_lab import MIB, compare, refused, require, sh

ADD_GREEN = "twinsite lun add green --home rz1 --ip 10.77.2.103 --yes --size 40M"
REMOVE_GREEN = "twinsite lun remove green --confirm green --delete-data --yes"


def restore_onto_used_extents() -> None:
    lab.write("red/rot", MIB, os.urandom(MIB))
    sh(f"{ADD_GREEN}; twinsite backup rot --to /var/backups; twinsite restore rot --from /var/backups --to green --yes")
    compare({"green": lab.read("red/rot").ljust(lab.size("green"), b"\0")})


def rollback_of_scattered_writes() -> None:
    before = lab.read("green")
    sh("twinsite snapshot create green before")
    for block in range(10):
        lab.write("green", block * 4 * MIB, os.urandom(4096))
    sh("twinsite snapshot rollback green before --yes; twinsite snapshot list | grep good")
    compare({"green": before})


def grow_under_a_snapshot() -> None:
    before = lab.read("green")
    refused("lun grow green --size 48M", "cannot grow while snapshot")
    require(lab.topology()["luns"]["green"]["size_mib"] == 40, "a refused grow changed the topology")
    sh("twinsite snapshot remove green before --yes; twinsite lun grow green --size 48M --yes")
    compare({"green": before.ljust(lab.size("green"), b"\0")})


def reuse_of_extents() -> None:
    lab.write("green", 0, os.urandom(MIB))
    sh(f"{REMOVE_GREEN}; {ADD_GREEN}")
    compare({"green": bytearray(lab.size("green"))})
    sh(REMOVE_GREEN)


def volume_group_of_a_guest() -> None:
    sh("""modprobe loop; truncate -s 5M /tmp/guest; loop=$(losetup --find --show /tmp/guest)
          vgcreate -s 1m guest $loop; lvcreate -an -Zn -L 1m -n root guest; losetup --detach $loop""")
    sh(f"dd if=/tmp/guest of={lab.device('blue')} bs=1M oflag=direct")
    require("guest" in sh("""vgs --config 'devices { global_filter = ["a|.*|"] hints = "none" }'"""), "it has no volume group")
    require("guest" not in sh("pvscan --cache; vgs"), "the host sees the guest's volume group")


def require_thin(volume: str, most_mib: int) -> None:
    require((used := lab.allocated_mib(volume)) <= most_mib, f"{volume} has allocated {used} MiB")


def image_larger_than_the_pool() -> None:
    sh("""qemu-img create -f qcow2 /tmp/empty.qcow2 300M
          twinsite vm add web --like rot --lun red/big --disk-size 300M --image /tmp/empty.qcow2 --yes""")
    require_thin("red/big", 1)
    sh("twinsite vm remove web --confirm web --yes; twinsite volume remove red/big --confirm red/big --delete-data --yes")


def guest_io(vm: str, request: str) -> None:
    """Submits REQUEST where the guest's disk controller does."""
    sh(f"""virsh qemu-monitor-command {vm} --hmp 'qemu-io -d /machine/peripheral/virtio-disk0/virtio-backend "{request}"'""")


def delay_discards(command: subprocess.Popen[str], device: str) -> subprocess.Popen[bytes]:
    """Its standard error shows each discard by the sessions of COMMAND three seconds before it takes effect."""
    command.send_signal(signal.SIGSTOP)
    try:
        sessions = sh(f"pgrep -x twinsite -P {command.pid}").split()
        tracer = subprocess.Popen(["strace", "-qq", "-P", device, "--signal=none", "--trace=ioctl", "-p", ",".join(sessions),
                                   "--inject=ioctl:delay_enter=3s"], stderr=subprocess.PIPE, bufsize=0)  # fmt: skip
        for pid in sessions:
            lab.wait_until(f"grep 'TracerPid:.[1-9]' /proc/{pid}/status")
    finally:
        command.send_signal(signal.SIGCONT)
    return tracer


def write_between_zero_check_and_discard() -> None:
    lab.write("red/rot", MIB, os.urandom(MIB))
    expected, overtaken = lab.read("red/rot"), 0
    with subprocess.Popen("twinsite move disk rot --to red/rosa --yes".split(), text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as move:  # fmt: skip
        assert move.stdout
        output = ""
        while "copy vda to" not in output:
            require(line := move.stdout.readline(), output)
            output += line
        with delay_discards(move, lab.device("red/rosa")) as tracer:
            assert tracer.stderr
            while trace := tracer.stderr.read(4096):
                if found := re.search(rb"BLKDISCARD, \[(\d+), ", trace):
                    offset = int(found[1]) + 4096
                    guest_io("rot", f"write -P 90 {offset} 4096")
                    expected[offset:offset + 4096] = b"Z" * 4096
                    overtaken += not select.select([tracer.stderr], [], [], 0)[0]
        output += move.stdout.read()
    require(move.returncode == 0, output)
    require(overtaken, "no write came before its discard")
    lab.say(f"  {overtaken} writes were discarded on the destination and had to be copied again")
    compare({"red/rot": expected, "red/rosa": expected})
    require_thin("red/rosa", 2)


def thin_through_every_copy() -> None:
    for command, volume in [
        ("twinsite backup rot --to /var/backups; twinsite restore rot --from /var/backups --to blue --yes", "blue"),
        ("twinsite lun grow blue --size 40M --yes", "blue"),
        ("drbdadm invalidate-remote blue", "blue"),
        ("twinsite volume add red/twin --size 6M --yes; twinsite clone rot twin --to red/twin --yes", "red/twin"),
    ]:
        sh(command)
        compare({volume: lab.read("red/rot").ljust(lab.size(volume), b"\0")})
        require_thin(volume, 2)


def discard_by_a_guest() -> None:
    lab.write("red/twin", 0, b"x" * 4 * MIB)
    guest_io("twin", "discard 0 4M")
    require_thin("red/twin", 1)


def increment_after_migration_and_restart() -> None:
    sh(f"""crm_resource -r vm_rot --move -N {lab.PEER}; crm_resource --wait; crm_resource -r vm_rot --clear; crm_resource --wait
           crm_resource -r vm_rot --restart""")
    lab.write("red/rosa", 4096, os.urandom(4096))
    result = json.loads(sh("twinsite --output json backup rot --to /var/backups"))
    require(result["read_bytes"] == 4 * MIB, f"it read more than one block: {result}")


def schedule_without_its_node() -> None:
    sh("""cibadmin --delete --xml-text '<nvpair id="last-backup-rot"/>'""")  # of an earlier sequence
    schedule = {"to": "ssh://rz1-a/lab/own", "nodes": [lab.PEER, "rz1-a"]}
    lab.TOPOLOGY.write_text(json.dumps(lab.topology() | {"backup": schedule}, indent=2))
    sh(f"twinsite sync --yes; twinsite backup --scheduled | grep 'run on {lab.PEER}'")
    require("vm-backup-overdue" in sh("twinsite --output json status || true"), "status misses a VM without a backup")
    sh(f"ssh {lab.PEER} pacemakerd --shutdown; crm_resource --wait")  # two nodes need its Corosync for quorum
    lab.wait_until(f"! ssh {lab.PEER} pidof pacemakerd")
    sh("twinsite backup --scheduled | grep 'Backup 1 of vm:rot'")
    sh(f"ssh {lab.PEER} 'setsid --fork pacemakerd >/dev/null 2>&1'")
    lab.wait_for_sync()
    require("back up" not in sh(f"ssh {lab.PEER} twinsite backup --scheduled"), "the other node repeated the backups")
    require("vm-backup-overdue" not in sh("twinsite --output json status || true"), "the backups were not recorded")
    sh("crm_resource --wait; twinsite plan")


def sequence(thin: bool) -> list[Callable[[], None]]:
    """Each builds on those before it."""
    if thin:
        return [image_larger_than_the_pool, write_between_zero_check_and_discard, thin_through_every_copy, discard_by_a_guest,
                increment_after_migration_and_restart]  # fmt: skip
    return [restore_onto_used_extents, rollback_of_scattered_writes, grow_under_a_snapshot, reuse_of_extents,
            volume_group_of_a_guest, schedule_without_its_node]  # fmt: skip
