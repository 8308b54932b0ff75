"""A guest cluster's shared volume (docs/admin/guest-clusters.md).

The two member VMs are boot-sector guests, so the server outside the cluster logs in under their initiator names.
"""

import functools
import shlex

from .. import remote
from .counter import Counter
from .lab import RECOVERY, Lab, documented, once, require, wait_for

PAGE = "guest-clusters.md"
MEMBERS = ("db1", "db2")
TARGET = "target_rz2"
RESERVATION_CONFLICT = 24  # an exit status of sg3_utils
WAIT_TIMED_OUT = 124  # of crm_resource


def initiator(member: str) -> str:
    return f"iqn.2026-11.com.example:{member}"


def export_command(member: str) -> str:
    return documented(PAGE, f"twinsite volume export rz2/shared --initiator {initiator(member)}")


def scsi(lab: Lab, member: str, command: str, status: int = 0) -> str:
    """Runs COMMAND on MEMBER's disk, once that is connected and has reported its unit attentions."""
    server = lab.node("server")
    session = f"$(dirname $(grep -lx {initiator(member)} /sys/class/iscsi_session/*/initiatorname))"
    disk = f"/dev/$(ls {session}/device/target*/*/block)"
    wait_for(f"the disk of {member}", lambda: lab.output(f"sg_turs {disk} && echo ready", server), RECOVERY, interval=0.5)
    return lab.run(f"{command} {lab.output(f'echo {disk}', server)}", server, status)


def write(lab: Lab, member: str, status: int = 0) -> None:
    scsi(lab, member, "sh -c 'sg_raw -s 512 -i /dev/urandom $0 2a 0 0 0 0 0 0 0 1 0'", status)


def expect_preempted(lab: Lab, site: str) -> None:
    wait_for(f"the target to run in {site}", lambda: lab.hosts.location(TARGET).site == site, RECOVERY, interval=1)
    write(lab, "db2", RESERVATION_CONFLICT)
    write(lab, "db1")


def create(lab: Lab) -> None:
    once("reservations-volume", lambda: lab.type(PAGE, "twinsite volume add"))
    for member in MEMBERS:
        once(f"reservations-{member}", functools.partial(Counter(lab, member).create, f"rz2/{member}"))
        lab.run(export_command(member))


def separation(lab: Lab) -> None:
    lab.hosts.settle()
    first, second = (lab.hosts.location(f"vm_{member}") for member in MEMBERS)
    require(first is not second, f"both members run on {first.name}")
    lab.run(f"! twinsite vm migrate db2 --to {first.name} --yes")
    for member in MEMBERS:
        Counter(lab, member).verify()
        lab.run(f"twinsite vm stop {member} --force --yes")


def preempt(lab: Lab) -> None:
    for member in MEMBERS:
        export = lab.query(export_command(member).removeprefix("twinsite "))["export"]
        password = shlex.quote(lab.output(f"cat {export['chap_secret_file']}"))
        remote.call(lab.server(), "sh -s", input=f"export CHAP_PASSWORD={password}\n{export['settings']}\n", timeout=120)
    scsi(lab, "db1", "sg_persist -n --out --register-ignore --param-sark=1")
    scsi(lab, "db1", "sg_persist -n --out --clear --param-rk=1")  # an earlier run's session may hold the reservation
    scsi(lab, "db1", "sg_persist -n --out --register-ignore --param-sark=1")
    scsi(lab, "db1", "sg_persist -n --out --reserve --param-rk=1 --prout-type=5")
    scsi(lab, "db2", "sg_persist -n --out --register-ignore --param-sark=2")
    write(lab, "db2")
    scsi(lab, "db1", "sg_persist -n --out --preempt-abort --param-rk=1 --param-sark=2 --prout-type=5")
    expect_preempted(lab, "rz2")


def power_failure(lab: Lab) -> None:
    """Before any move, so that no clean unmount has saved the reservation."""
    lab.power_off(lab.hosts.location(TARGET))
    expect_preempted(lab, "rz1")
    lab.repair()
    lab.hosts.wait_for_failback()


def move(lab: Lab) -> None:
    for site in ("rz2", "rz1", "rz2"):
        if lab.hosts.location(TARGET).site != site:
            lab.run(f"twinsite move lun rz2 --to {site} --yes --wait 120")
        expect_preempted(lab, site)


def stops_while_suspended(lab: Lab, busy: bool) -> bool:
    """Resumes I/O before the stop times out, which would fence the node."""
    node = lab.hosts.location(TARGET)
    lab.run("udevadm settle", lab.node("server"))
    lab.run("sync --file-system $(cat /sys/kernel/config/target/dbroot)/pr/twinsite-* && drbdadm suspend-io rz2", node)
    try:
        if busy:
            scsi(lab, "db1", "sh -c 'setsid -f dd if=/dev/urandom of=$0 count=1 oflag=direct >/dev/null 2>&1; "
                             "sleep 2; grep [1-9] /sys/block/${0#/dev/}/inflight'")
        lab.run(f"crm_resource --resource {TARGET} --meta --set-parameter target-role --parameter-value Stopped")
        status = remote.call(lab.admin, "crm_resource --wait --timeout=40s", timeout=90, check=False).returncode
        require(status in (0, WAIT_TIMED_OUT), f"crm_resource exited with status {status}")
        stopped = status == 0 and "drbd" not in lab.output("losetup", node)
    finally:
        lab.run("drbdadm resume-io rz2", node)
        lab.run(f"crm_resource --resource {TARGET} --meta --delete-parameter target-role")
    lab.hosts.settle()
    expect_preempted(lab, "rz2")
    return bool(stopped)


def suspension(lab: Lab) -> None:
    require(stops_while_suspended(lab, busy=False), "an idle target did not stop while its mirror suspended I/O")
    require(stops_while_suspended(lab, busy=True), "a busy target did not stop while its mirror suspended I/O")


def damage(lab: Lab) -> None:
    lab.run("truncate -s 0 $(cat /sys/kernel/config/target/dbroot)/pr/twinsite-*/luns/*", lab.hosts.location(TARGET))
    for role in ("Stopped", "Started"):
        lab.run(f"crm_resource --resource {TARGET} --meta --set-parameter target-role --parameter-value {role}")
        lab.hosts.settle()
    lab.run(f"crm_resource --resource {TARGET} --meta --delete-parameter target-role")
    require("damaged reservations" in lab.run("twinsite status || true"), "status does not name the damage")
    lab.type(PAGE, "twinsite reservation reset")
    lab.hosts.settle()
    write(lab, "db2")


def stop(lab: Lab) -> None:
    export = lab.query(export_command("db1").removeprefix("twinsite "))["export"]
    node = f"iscsiadm -m node -T {export['target']}"
    lab.run(f"{node} --logout && {node} -o delete", lab.node("server"))


STEPS = (create, separation, preempt, power_failure, move, suspension, damage, stop)
