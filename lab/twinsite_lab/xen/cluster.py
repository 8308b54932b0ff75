"""The command `xen-cluster`: docs/admin/xen.md on one qemu host in each site, with Pacemaker and DRBD in dom0."""

import argparse
import contextlib
import json
import os
import re
import shutil
import time
from collections.abc import Iterator

from .. import instances, slow, stepwise
from ..features.counter import Counter
from ..features.lab import RECOVERY, Lab, documented, once, require, wait_for
from ..layout import SOURCE, STATE, current, slowdown
from ..quick_start import image
from ..quick_start.census import Census
from ..quick_start.hosts import Hosts
from ..quick_start.page import Page
from . import system

FIRST, SECOND = "rz1-a", "rz2-a"
GUEST = "web"
LONGER_THAN_AN_ABORT = 45  # seconds


class XenCounter(Counter):
    def logs(self) -> list[str]:
        """The lines of xen/guest-init, without those of GRUB and the kernel."""
        return ["".join(re.findall(r"counter: (.*\n)", file.read_text(errors="replace")))
                for file in STATE.glob(f"serial/*/guest-{self.name}.log")]


@contextlib.contextmanager
def judged(lab: Lab, title: str, host: str, restarts: int = 0) -> Iterator[None]:
    """Afterwards, the guest must be writing on HOST."""
    guest = XenCounter(lab, GUEST)
    guest.wait_for_writes(RECOVERY)
    boots = guest.boots()
    with Census(lab.layout) as census:
        yield
        wait_for(f"the guest to run on {host}", lambda: [each.node for each in census.running] == [host], RECOVERY)
        lab.hosts.settle()
        guest.wait_for_writes(RECOVERY)
    guest.verify()
    require(lab.hosts.location(f"vm_{GUEST}").name == host, f"{title}: Pacemaker does not have the guest on {host}")
    require(not census.second_instances, f"{title}: second instances: {census.second_instances}")
    require(guest.boots() - boots == restarts, f"{title}: the guest restarted {guest.boots() - boots} times")
    print(f"\nRESULT {title}: none of {guest.latest()} writes lost, no second instance, {restarts} restarts", flush=True)


def boot_order(lab: Lab) -> None:
    def moment(unit: str, event: str) -> int:
        return int(lab.output(f"systemctl show --value -p {event}TimestampMonotonic {unit}", lab.node(SECOND)))

    for unit in ("libvirtd", "pacemaker"):
        require(unit in lab.output("systemctl show -p Before xen", lab.node(SECOND)), f"{unit} does not wait for Xen's daemons")
        require(0 < moment("xen", "ActiveEnter") <= moment(unit, "InactiveExit"), f"{unit} started before Xen's daemons")


def init(lab: Lab) -> None:
    once("prepared", lambda: lab.hosts.provide_prerequisites(None))
    command = re.sub(r",rz.-b| --outlet rz.-b=\S+| --lun-ip \S+", "", documented("quick-start.md", "twinsite init"))
    require("The hosts run Xen" in lab.run(f"{command} --portal-network 10.77.2.0/24"), "init did not detect Xen")


def preflight(lab: Lab) -> None:
    """Debian's default would restore a guest at boot that has run elsewhere since."""
    refusal = lab.run("twinsite deploy --yes", status=1)
    for node in lab.layout.nodes.values():
        require(bool(re.search(rf"{node.name} +ERROR .*XENDOMAINS_SAVE", refusal)), f"deploy accepts xendomains on {node.name}")
        lab.type("xen.md", "echo 'XENDOMAINS_SAVE", node)


def deploy(lab: Lab) -> None:
    lab.type("quick-start.md", "twinsite deploy")


def add_vm(lab: Lab) -> None:
    shutil.copy(system.ensure()[1] / "guest.raw", STATE)
    command = documented("xen.md", "twinsite vm add").replace("debian.qcow2", "/lab/state/guest.raw").replace("2G", "256M")
    lab.run(f"{command} --disk-size 96M --xen-type pv")
    with judged(lab, "first start", FIRST):
        lab.run("twinsite status")


def migration(lab: Lab) -> None:
    """Pacemaker gets other work meanwhile, for which a migration under KVM would be aborted."""
    source, destination = lab.node(FIRST), lab.node(SECOND)
    with judged(lab, "slow migration", SECOND):
        slow.limit_migrations(source, 4000)
        lab.run(f"crm_resource --ban --resource vm_{GUEST}")
        wait_for("the transfer to begin", lambda: instances.on_node(destination), RECOVERY)
        lab.run("cibadmin --create --scope resources --xml-text '<primitive id=\"other\" class=\"ocf\" provider=\"pacemaker\" "
                "type=\"Dummy\"/>'")
        time.sleep(LONGER_THAN_AN_ABORT * slowdown())
        require(bool(instances.on_node(source)), "the migration has ended too early")
        slow.limit_migrations(source, 0)
    lab.hosts.location("other")


def lun_move(lab: Lab) -> None:
    with judged(lab, "LUN move", SECOND):
        lab.type("quick-start.md", "twinsite move lun")
        lab.run(f"crm_resource --clear --resource vm_{GUEST}")


def host_failure(lab: Lab) -> None:
    """It is the only host of its site, so an operator confirms the failure."""
    with judged(lab, "power failure", FIRST, restarts=1):
        lab.power_off(lab.node(SECOND))
        wait_for(f"the cluster to lose {SECOND}", lambda: lab.hosts.online() == {FIRST}, RECOVERY)
        lab.type("quick-start.md", "twinsite go-live")


def failback(lab: Lab) -> None:
    with judged(lab, "failback", SECOND):
        lab.repair()
        lab.hosts.wait_for_failback()
    lab.run("twinsite status")


STEPS = (init, preflight, deploy, add_vm, migration, lun_move, host_failure, failback, boot_order)


def add_options(command: argparse.ArgumentParser) -> None:
    command.add_argument("--suite", default=os.environ.get("TWINSITE_SUITE"), help="Debian release of the hosts, as for up")
    stepwise.add_options(command, "xen-cluster", STEPS)


def run(arguments: argparse.Namespace, lab_command: stepwise.LabCommand) -> None:
    guest = image.ensure()
    system.ensure()
    if not arguments.reuse:
        machines = json.loads((SOURCE / "config/stock-hosts.json").read_text())
        machines["nodes"] = {name: machines["nodes"][name] for name in (FIRST, SECOND)}
        stepwise.boot(arguments, lab_command, machines, "--xen")
    stepwise.play(arguments, lab_command, Lab(Hosts(current(), Page("")), guest), stepwise.selected(arguments, STEPS))
