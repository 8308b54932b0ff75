"""The quick start from its first command to the loss of a site."""

import time
from collections.abc import Callable
from functools import partial
from pathlib import Path

from .. import instances, network, power, remote
from ..layout import STATE, LabError, Node, current
from . import page, report
from .census import Census
from .client import Client, longest_pause
from .hosts import Hosts, wait_for
from .image import Image
from .recovery import Recovery

GUEST = "db"
VM = f"vm_{GUEST}"
TARGET = "target_rz1"
NEW_HOME = "rz2"
RECOVERY = 600  # seconds; an emulated guest can take minutes to boot on a busy machine
PARTITION = 30  # seconds during which the guest must work without the other site


def require(holds: bool, failure: str) -> None:
    if not holds:
        raise LabError(failure)


def reduce_qemu(node: Node) -> None:
    """As on Red Hat Enterprise Linux."""
    remote.call(node, "dpkg --remove --force-depends qemu-block-extra && rm -rf /run/qemu && "
                      "mv /usr/bin/qemu-system-x86_64 /usr/libexec/qemu-kvm && rm /usr/bin/qemu-system-* /usr/bin/kvm && "
                      "systemctl try-restart libvirtd", timeout=300)


class Events:
    def __init__(self, hosts: Hosts, client: Client, census: Census) -> None:
        self.hosts = hosts
        self.client = client
        self.census = census
        self.unpowered: list[Node] = []

    def all(self) -> list[tuple[str, Callable[[], None], bool]]:
        """Each event's title and action, and whether it restarts the guest."""
        return [
            ("live migration", self.live_migration, False),
            ("LUN move", self.lun_move, False),
            ("host power failure", self.host_failure, True),
            ("failback", self.failback, False),
            ("inter-site link failure", self.link_failure, False),
            ("site failure", self.site_failure, True),
        ]

    def wait_for_commit(self) -> None:
        now = time.monotonic()
        wait_for("a commit", lambda: self.client.committed_since(now), RECOVERY, interval=0.2)

    def wait_until_home(self) -> None:
        hosts = self.hosts
        wait_for("all nodes to be online", lambda: hosts.online() == set(hosts.layout.nodes), RECOVERY)
        wait_for("the mirrors to be in sync", hosts.mirrors_in_sync, RECOVERY)
        wait_for(f"the LUN and the VM to run in {NEW_HOME}",
                 lambda: hosts.location(TARGET).site == hosts.location(VM).site == NEW_HOME, RECOVERY)  # fmt: skip

    def cut_power(self, victims: list[Node]) -> None:
        self.unpowered = victims
        for node in victims:
            power.switch(node, "off")
        self.client.reconnect()

    def first_boot(self) -> None:
        self.wait_for_commit()
        user = remote.call(self.hosts.location(VM), "ps -o user:32= -C qemu-system-x86_64,qemu-kvm").stdout.strip()
        require(user == "libvirt-qemu", f'qemu runs as "{user}" instead of libvirt-qemu')
        key = (STATE / "ssh" / "id.pub").read_text().split()[1]
        require(key in self.hosts.run_in_guest(GUEST, "/usr/local/sbin/run-cloud-init"), "cloud-init did not install the ssh key")
        print("PostgreSQL commits, the guest agent responds, and cloud-init has installed the ssh key.", flush=True)
        self.hosts.type("twinsite status")

    def live_migration(self) -> None:
        source = self.hosts.location(VM)
        self.hosts.type("crm_resource --ban")
        wait_for("the VM to leave its host", lambda: self.hosts.location(VM) is not source, RECOVERY)
        self.hosts.settle()
        self.wait_for_commit()

    def lun_move(self) -> None:
        self.hosts.type("twinsite move lun")
        self.wait_until_home()
        self.hosts.type("crm_resource --clear")

    def host_failure(self) -> None:
        victim = self.hosts.location(VM)
        self.cut_power([victim])
        wait_for("the VM to start on another host", lambda: self.hosts.location(VM) is not victim, RECOVERY)

    def failback(self) -> None:
        for node in self.unpowered:
            power.switch(node, "on")
        self.wait_until_home()

    def wait_for_partition(self) -> None:
        local = {node.name for node in self.hosts.layout.nodes.values() if node.site != NEW_HOME}
        wait_for(f"the cluster to lose {NEW_HOME}", lambda: self.hosts.online() == local, 120, interval=1)

    def link_failure(self) -> None:
        boots = self.hosts.boot_ids()
        network.set_intersite(False)
        self.wait_for_partition()
        self.wait_for_commit()
        time.sleep(PARTITION)
        self.wait_for_commit()
        network.set_intersite(True)
        self.wait_until_home()
        self.hosts.settle()
        require(self.hosts.boot_ids() == boots, "a node was fenced")

    def site_failure(self) -> None:
        """The site's PDU becomes unreachable too, so fencing cannot confirm the failure."""
        self.cut_power([node for node in self.hosts.layout.nodes.values() if node.site == NEW_HOME])
        network.set_intersite(False)
        self.wait_for_partition()
        self.hosts.type("twinsite go-live")

    def measure(self, title: str, action: Callable[[], None], restarts: bool) -> report.Outcome:
        print(f"\n== {title}", flush=True)
        self.wait_for_commit()
        start, first = time.monotonic(), len(self.client.commits) - 1
        action()
        self.wait_for_commit()
        self.hosts.settle()
        self.wait_for_commit()
        commits = self.client.commits[first:]
        pause = longest_pause(commits, start, time.monotonic())
        instances.require_single(self.hosts.layout)
        wait_for("the guest's process to be counted", lambda: self.census.running, 60)
        return report.Outcome(
            event=title, seconds_without_commit=round(pause, 1), commits=len(commits) - 1,
            rows_lost=len(self.client.lost_rows()), corruption=self.client.corruption(),
            second_instances=len(self.census.second_instances), connection_kept=commits[0].connection == commits[-1].connection,
            restart_expected=restarts, node=self.hosts.location(VM).name,
        )  # fmt: skip


def run(image: Image, logs: Path, json_file: Path | None, recovery: Recovery | None = None) -> None:
    """Runs the scenario on a lab of stock hosts that has just booted. Raises LabError if anything fails."""
    hosts = Hosts(current(), page.Page(page.PATH.read_text()))
    outcomes: list[report.Outcome] = []
    failures: list[str] = []
    try:
        hosts.provide_prerequisites(image)
        for command in ("twinsite init", "twinsite deploy", "twinsite vm add"):
            hosts.type(command)
        with Client(image, network.database_port()) as client, Census(hosts.layout) as census:
            events = Events(hosts, client, census)
            events.first_boot()
            sequence = list(events.all())
            if recovery:
                sequence.insert(0, ("backup under load", partial(recovery.back_up, hosts, client), False))
            for event in sequence:
                outcomes.append(events.measure(*event))
                print(report.table(outcomes[-1:]), flush=True)
                require(not outcomes[-1].failures(), "; ".join(outcomes[-1].failures()))
        failures += [f"not run: {command}" for command in hosts.page.remaining]
    except LabError as error:
        failures.append(str(error))
    print(f"\n{report.table(outcomes)}", flush=True)
    if json_file:
        json_file.write_text(report.to_json(outcomes, failures))
    if failures:
        hosts.keep_logs(logs)
        raise LabError("\n".join([*failures, f"the nodes' logs are in {logs}"]))
