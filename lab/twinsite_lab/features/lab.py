"""What the parts of the scenario work with, in addition to the life cycle's commands."""

import contextlib
import itertools
from collections.abc import Callable, Iterator

from .. import network, power, remote
from ..layout import Node
from ..life_cycle import lab as life_cycle
from ..life_cycle.lab import GUEST, VM, documented, require, wait_for
from ..life_cycle.scenario import once
from ..quick_start import report
from ..quick_start.census import Census
from ..quick_start.client import Client
from ..quick_start.scenario import RECOVERY, Events

__all__ = ["GUEST", "RECOVERY", "VM", "Lab", "documented", "once", "require", "wait_for"]


class Lab(life_cycle.Lab):
    def node(self, name: str) -> Node:
        node: Node = self.layout.node(name)
        return node

    def output(self, line: str, on: Node | None = None) -> str:
        """Runs LINE without showing it. Raises LabError if it fails."""
        return str(remote.call(on or self.admin, line, timeout=120).stdout.strip())

    def script(self, text: str, on: Node | None = None) -> str:
        """The same for a bash script that may take minutes."""
        return str(remote.call(on or self.admin, "bash -es", input=f"{{\n{text}\n}} </dev/null\n", timeout=1200).stdout.strip())

    def findings(self) -> set[str]:
        """The codes of the warnings and errors of `twinsite status`."""
        return {each["code"] for each in self.query("status")["findings"] if each["severity"] != "notice"}

    def server(self) -> Node:
        """A Debian host outside the cluster, in the first site and on all networks. It boots on first use."""
        node = self.node("server")
        power.switch(node, "on")
        remote.wait_until_reachable(node, 180)
        remote.call(node, "systemctl is-system-running --wait", timeout=180, check=False)
        return node

    def power_off(self, node: Node) -> None:
        require(node is not self.admin, f"the commands run on {node.name}, so it must stay on")
        print(f"\n{node.name} loses power", flush=True)
        power.switch(node, "off")

    def reconnect(self) -> None:
        """Restores all links and the power of all nodes."""
        network.set_intersite(True)
        for node in self.layout.machines.values():
            network.set_node_link(node, True)
            network.set_node_link(node, True, ["guests"])
        for node in self.layout.nodes.values():
            power.switch(node, "on")
        for node in self.layout.nodes.values():
            remote.wait_until_reachable(node, 180)

    def provide_guest(self) -> None:
        """Creates or starts the quick start's VM."""
        states = {each["name"]: each["state"] for each in self.query("vm list")["vms"]}
        if GUEST not in states:
            self.type("quick-start.md", "twinsite vm add")
        elif states[GUEST] == "stopped":
            self.run(f"twinsite vm start {GUEST} --yes")
        self.wait_for_guest()

    def wait_for_nodes(self) -> None:
        wait_for("all nodes to be online", lambda: self.hosts.online() == set(self.layout.nodes), RECOVERY)

    def repair(self) -> None:
        """Ends all faults, and waits until the cluster is complete and idle."""
        self.reconnect()
        self.wait_for_nodes()
        wait_for("the mirrors to be in sync", self.hosts.mirrors_in_sync, RECOVERY)
        self.hosts.settle()

    @contextlib.contextmanager
    def committing(self) -> Iterator[Callable[[str, Callable[[], None], bool], report.Outcome]]:
        """Commits rows to the Debian guest.

        Yields measure(title, action, restarts), which applies the quick start's pass criteria to one event.
        """
        self.wait_for_guest()
        self.client = Client(self.image, network.database_port())
        self.client.numbers = itertools.count(max(self.client.stored_rows() | {0}) + 1)
        with self.client, Census(self.layout) as census:
            def measure(title: str, action: Callable[[], None], restarts: bool) -> report.Outcome:
                outcome = Events(self.hosts, self.client, census).measure(title, action, restarts)
                print(report.table([outcome]), flush=True)
                require(not outcome.failures(), "; ".join(outcome.failures()))
                return outcome

            yield measure
