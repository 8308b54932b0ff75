"""What the manually configured cluster must withstand. Most faults strike the LUN blue and its guest db."""

import time
from collections.abc import Callable, Iterable

from .. import network, power, slow
from ..features.counter import Counter
from ..features.events import measure
from ..features.lab import RECOVERY, Lab, require, wait_for
from ..features.planned_work import await_arrival, await_finding, guests_on, host_of, neighbour
from . import page

GUESTS = ("web", "db")
COMMANDS = {
    "move": {"pcs": "pcs resource move-with-constraint vm_db {}", "crm": "crm resource move vm_db {}"},
    "clear": {"pcs": "pcs resource clear vm_db", "crm": "crm resource clear vm_db"},
    "standby": {"pcs": "pcs node standby {}", "crm": "crm node standby {}"},
    "online": {"pcs": "pcs node unstandby {}", "crm": "crm node online {}"},
}
SECRET = "/etc/twinsite/chap.secret"
PARTITION = 20  # seconds
# Longer than the VM agent's storage_loss_timeout and a monitor's interval.
REFUSAL = 45  # seconds


class Events:
    def __init__(self, lab: Lab, tool: str) -> None:
        self.lab = lab
        self.tool = tool

    def type(self, command: str, node: str = "") -> None:
        self.lab.run(COMMANDS[command][self.tool].format(node))

    def await_writes(self) -> None:
        for name in GUESTS:
            Counter(self.lab, name).wait_for_writes(RECOVERY)

    def event(self, title: str, action: Callable[[], None], may_restart: Iterable[str] = (),
              may_boot: Iterable[str] = ()) -> None:
        measure(self.lab, GUESTS, title, action, may_restart, may_boot)
        self.require_health()

    def require_health(self) -> None:
        def healthy() -> bool:
            codes = self.lab.findings() - {"mirror-link-flapping"}  # these events do interrupt the link that often
            require(not codes, ", ".join(codes))
            return True

        wait_for("status to have no warning", healthy, 180)
        for resource, site in {"target_red": "rz1", "vm_web": "rz1", "target_blue": "rz2", "vm_db": "rz2"}.items():
            require(self.lab.hosts.location(resource).site == site, f"{resource} is not in {site}")

    def checks(self) -> None:
        self.await_writes()
        self.require_health()
        for node in ("rz1-a", "rz1-b"):
            require("derived from the CIB" in self.lab.run("twinsite status", self.lab.node(node)), "status names no source")
        self.lab.run("twinsite check --live")
        require("promote on rz1-a" in self.lab.run("twinsite whatif --live --fail node:rz2-a"), "blue would not fail over")

    def migration(self) -> None:
        def action() -> None:
            destination = neighbour(self.lab, host_of(self.lab, "db"))
            self.type("move", destination.name)
            await_arrival(self.lab, "db", destination)
            self.type("clear")

        self.event("live migration", action)

    def failed_migration(self) -> None:
        source = host_of(self.lab, "db")
        destination = neighbour(self.lab, source)

        def action() -> None:
            slow.limit_migrations(source, 50)
            try:
                self.type("move", destination.name)
                wait_for("the migration", lambda: "Memory processed" in self.lab.output("virsh domjobinfo db", source), 120, 1)
                self.lab.run("pkill -KILL -f '[g]uest=db,'", destination)
                await_finding(self.lab, "vm-migration-waiting", "vm_db")
            finally:
                slow.limit_migrations(source, 0)
            await_arrival(self.lab, "db", destination)
            self.type("clear")

        self.event("failed migration", action)

    def killed_guests(self) -> None:
        def action() -> None:
            for name in GUESTS:
                self.lab.run(f"pkill -KILL -f '[g]uest={name},'", host_of(self.lab, name))
            self.await_writes()

        self.event("two guests killed", action, GUESTS)

    def standby(self) -> None:
        def action() -> None:
            self.type("standby", "rz2-a")
            wait_for("blue to move", lambda: self.lab.hosts.location("target_blue").name == "rz1-a", RECOVERY)
            self.lab.hosts.settle()
            self.await_writes()
            self.type("online", "rz2-a")

        self.event("standby of a storage host", action)

    def power_failures(self) -> None:
        lab = self.lab
        for name, survivor in (("rz1-a", "rz2-a"), ("rz2-a", "rz1-a")):
            lab.admin = lab.hosts.admin = lab.node(survivor)

            def action(victim: str = name) -> None:
                lab.power_off(lab.node(victim))
                time.sleep(2)
                self.await_writes()

            self.event(f"power failure of {name}", action, guests_on(lab.node(name)), [name])

    def partition(self) -> None:
        def action() -> None:
            network.set_intersite(False)
            time.sleep(PARTITION)
            self.await_writes()

        self.event("network partition", action)

    def disabled_targets(self) -> None:
        def action() -> None:
            for lun in ("red", "blue"):
                self.lab.run(f"echo 0 >/sys/kernel/config/target/iscsi/iqn.2026-11.com.example:{lun}/tpgt_1/enable",
                             self.lab.hosts.location(f"target_{lun}"))
            time.sleep(2)
            self.await_writes()

        self.event("both targets disabled", action)

    def storage_cable(self) -> None:
        node = self.lab.node("rz2-a")

        def action() -> None:
            network.set_node_link(node, False, ["storage"])
            time.sleep(5)
            self.await_writes()
            require(self.lab.hosts.location("target_blue").name == "rz1-a", "the LUN stayed")

        self.event("storage cable of rz2-a", action, guests_on(node))

    def chap_secret(self) -> None:
        lab = self.lab
        server = lab.hosts.location("target_blue")

        def is_reported() -> bool:
            return any(each["where"] == "vm_db" and each["severity"] != "notice" for each in lab.query("status")["findings"])

        def action() -> None:
            lab.run(f"cp -p {SECRET} /root/secret && echo another-password >{SECRET}", server)
            try:
                lab.run("crm_resource --restart --resource target_blue")
                wait_for("the VM to be reported", is_reported, 180)
                end = time.monotonic() + REFUSAL
                while time.monotonic() < end:
                    require(is_reported(), "a VM without its disks is reported as healthy")
                    time.sleep(5)
                lab.run("twinsite status", status=1)
            finally:
                lab.run(f"cp -p /root/secret {SECRET}", server)
            lab.run("crm_resource --restart --resource target_blue")
            self.await_writes()

        self.event("changed CHAP secret", action)

    def site_failure(self) -> None:
        victims = [node for node in self.lab.layout.nodes.values() if node.site == "rz2"]

        def action() -> None:
            for node in victims:
                power.switch(node, "off")
            await_finding(self.lab, "cluster-waits", "quorum")
            self.lab.run("set -e\n" + dict(page.blocks(self.tool))[page.SITE_FAILOVER])
            self.await_writes()

        self.event("site failure", action, ["db"], [node.name for node in victims])


STEPS = ("checks", "migration", "failed_migration", "killed_guests", "standby", "power_failures", "partition", "disabled_targets",
         "storage_cable", "chap_secret", "site_failure")
