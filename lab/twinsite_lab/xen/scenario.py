"""The VM agent with a PV guest on real Xen (docs/admin/xen.md).

An emulated cluster is slow, so this calls the agents as Pacemaker would. The guest is on a multipath LUN with
grants, which both hosts present. Disks that they share take the place of DRBD.
"""

import argparse
import json
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

from ..layout import LabError
from .hosts import MIB, Host, prepare, wait_until
from .system import GUEST_FILE_SYSTEM_MIB

ERROR, NOT_RUNNING, DEGRADED = 1, 7, 190
PORTALS = ("iqn=iqn.2026-11.example:red", "alua_portals='xen1=192.0.2.1 xen2=192.0.2.2'")
TARGET = (*PORTALS, "implementation=lio", "luns='0=/dev/vda 1=/dev/vdb'", "grant_lun=1", "alua_id=1")
VM = ("config=/lab/pv.xml", "hypervisor=xen:///system", "migration_transport=tcp")


def agent(program: str, action: str, *parameters: str) -> str:
    words = " ".join(f"OCF_RESKEY_{each}" for each in ("CRM_meta_timeout=180000", *parameters))
    return f"OCF_RESOURCE_INSTANCE={program}_pv {words} {program} {action}"


def vm(action: str, *parameters: str) -> str:
    return agent("vm", action, *VM, *parameters)


MONITOR = vm("monitor", "CRM_meta_interval=10000")


def require(condition: object, problem: str) -> None:
    if not condition:
        raise LabError(problem)


class Scenario:
    def __init__(self, one: Host, two: Host, directory: Path) -> None:
        self.one, self.two, self.directory = one, two, directory
        self.boot_id = ""

    def record(self, block: int) -> list[str]:
        """A boot ID and a counter; see xen/guest-init."""
        with open(self.directory / "guest.raw", "rb") as disk:
            disk.seek(GUEST_FILE_SYSTEM_MIB * MIB + block * 4096)
            return disk.read(64).strip(b"\0").decode().split() or ["", ""]

    def expect_boot(self) -> None:
        wait_until(lambda: self.record(0)[0] != self.boot_id, "the guest has booted")
        self.boot_id = self.record(0)[0]

    def expect_writes(self) -> None:
        before = self.record(0)
        wait_until(lambda: self.record(0) != before, "the guest writes")
        require(self.record(0)[0] == self.boot_id, "the guest was restarted")

    def stop_gracefully(self, host: Host) -> None:
        host.run(vm("stop"))
        require(self.record(1)[0] == self.boot_id, "the guest was destroyed without a shutdown")
        require(len(host.run("xl list").splitlines()) == 2, "a domain remains")
        host.run(MONITOR, NOT_RUNNING)

    def storage(self) -> None:
        def set_up(host: Host) -> None:
            host.run("/lab/host-services")
            host.run(agent("iscsi-target", "start", *TARGET, "alua_role=standby"))
            host.run(agent("iscsi-initiator", "start", *PORTALS, "grants=true"))

        with ThreadPoolExecutor() as pool:
            list(pool.map(set_up, (self.one, self.two)))
        self.one.run(agent("iscsi-target", "start", *TARGET, "alua_role=active"))

    def probe(self) -> None:
        """What init and deploy learn about a host."""
        request = json.dumps({"twinsite": "0.1.0", "write": [], "look": {}})
        report = json.loads(self.two.run(f"twinsite on-node <<<'{request}'"))["report"]
        require("Xen" in report["versions"] and report["xen"]["default_uri"] == "xen:///system", "Xen was not detected")
        require(0 < report["xen"]["dom0_mib"] <= 1024 < report["memory_mib"], "the machine's memory was not detected")

    def start(self) -> None:
        self.one.run(vm("start", "config=/lab/large.xml"), ERROR, "needs 700 MiB")
        self.one.run(vm("start"))
        self.expect_boot()
        self.one.run(MONITOR)

    def migrate(self) -> None:
        self.one.run(vm("migrate_to", "CRM_meta_migrate_target=xen2"))
        self.two.run(vm("migrate_from", "CRM_meta_migrate_source=xen1"))
        self.one.run(vm("stop"))
        self.expect_writes()

    def reboot(self) -> None:
        self.two.run("xl reboot pv")
        wait_until(lambda: self.two.run(MONITOR) is not None and self.record(0)[0] != self.boot_id, "the guest has rebooted")
        self.expect_boot()

    def stop(self) -> None:
        self.two.run("xl pause pv")
        self.two.run(MONITOR, DEGRADED, "xl unpause")
        self.two.run("xl unpause pv")
        self.stop_gracefully(self.two)

    def without_libvirtd(self) -> None:
        self.one.run(vm("start", "config=/lab/guest.xml"))
        self.expect_boot()
        self.one.run("kill -KILL $(</run/libvirtd.pid)")
        self.one.run(MONITOR, DEGRADED, "is running, but")
        self.expect_writes()
        self.stop_gracefully(self.one)
        self.one.run("libvirtd --daemon --listen && virsh list")
        self.one.run(MONITOR, NOT_RUNNING)

    def started_by_xl(self) -> None:
        """Without the UUID, as is usual in xl's files."""
        self.two.run("virsh domxml-to-native xen-xl --xml /lab/pv.xml | grep -v -e ^uuid -e ^vif >/tmp/pv.cfg")
        self.two.run("twinsite-multipath acquire pv $(grep -o '/dev/disk/[^\"]*' /lab/guest.xml) && xl create /tmp/pv.cfg")
        self.expect_boot()
        self.two.run(MONITOR, ERROR, "exists as Xen domain")
        self.stop_gracefully(self.two)


STEPS = (Scenario.storage, Scenario.probe, Scenario.start, Scenario.migrate, Scenario.reboot, Scenario.stop,
         Scenario.without_libvirtd, Scenario.started_by_xl)  # fmt: skip


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--build", type=Path, required=True, help="the build directory")
    build = parser.parse_args().build
    with ExitStack() as cleanup:
        directory = Path(cleanup.enter_context(tempfile.TemporaryDirectory()))
        root = prepare(directory, build)
        scenario = Scenario(Host(1, root, directory, cleanup), Host(2, root, directory, cleanup), directory)
        for step in STEPS:
            try:
                step(scenario)
            except LabError as error:
                print(f"FAILED: {step.__name__}: {error}", flush=True)
                for host in (scenario.one, scenario.two):
                    host.attempt("dmesg | tail -n 30; tail -n 30 /var/log/{messages,services,libvirt/libxl/*,xen/console/*}")
                return 1
            print(f"PASSED: {step.__name__}", flush=True)
    return 0


if __name__ == "__main__":
    sys.exit(main())
