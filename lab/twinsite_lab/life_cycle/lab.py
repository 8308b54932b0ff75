"""What the parts of the scenario work with: the quick start's hosts and guest, and the manual."""

import contextlib
import json
import re
import time
from collections.abc import Iterator
from typing import Any

from .. import network, remote
from ..layout import SOURCE, LabError, Node
from ..process import run
from ..quick_start.client import Client
from ..quick_start.hosts import COMMAND_TIMEOUT, Hosts, wait_for
from ..quick_start.image import Image
from ..quick_start.scenario import GUEST, RECOVERY, VM, require

__all__ = ["GUEST", "VM", "Lab", "require", "wait_for"]

MANUAL = SOURCE.parent / "docs/admin"


def documented(page: str, start: str) -> str:
    """The first line of the manual's PAGE that begins with START, with its continuation lines."""
    for line in re.sub(r" *\\\n *", " ", (MANUAL / page).read_text()).splitlines():
        if line.strip().startswith(start):
            return line.partition("  #")[0].strip()
    raise LabError(f'{page} has no command that begins with "{start}"')


class Lab:
    def __init__(self, hosts: Hosts, image: Image) -> None:
        self.hosts = hosts
        self.layout = hosts.layout
        self.admin = hosts.admin
        self.image = image
        self.client = Client(image, network.database_port())

    def run(self, line: str, on: Node | None = None, status: int = 0) -> str:
        """Shows and runs LINE, which must exit with STATUS. Returns its standard output and error."""
        node = on or self.admin
        print(f"\n{node.name}# {line}", flush=True)
        began = time.monotonic()
        done = remote.call(node, "exec 2>&1;", line, timeout=COMMAND_TIMEOUT, check=False)
        print(f"{done.stdout}({time.monotonic() - began:.1f} s)", flush=True)
        require(done.returncode == status, f'"{line}" exited with status {done.returncode} instead of {status}')
        return str(done.stdout)

    def type(self, page: str, start: str, on: Node | None = None, status: int = 0) -> str:
        return self.run(documented(page, start), on, status)

    def query(self, arguments: str) -> Any:
        """The JSON document of a twinsite command, whatever its exit status."""
        return json.loads(remote.call(self.admin, "twinsite --json", arguments, timeout=300, check=False).stdout)

    @property
    def policy(self) -> str:
        topology = json.loads(remote.call(self.admin, "cat /etc/twinsite/topology.json").stdout)
        return str(topology.get("policy", {}).get("isolation", "keep-home"))

    def host(self) -> Node:
        return self.hosts.location(VM)

    def sql(self, statement: str) -> str:
        return str(run(*self.client.psql(20), input=statement, timeout=180).stdout.strip())

    def wait_for_guest(self) -> None:
        wait_for("the guest's database", lambda: self.sql("select 1;") == "1", RECOVERY)

    def in_guest(self, script: str) -> str:
        return self.hosts.run_in_guest(GUEST, "/bin/sh", "-c", script)

    def guest_boot(self) -> str:
        """Changes whenever the guest restarts."""
        self.wait_for_guest()
        return self.sql("select pg_postmaster_start_time();")

    @contextlib.contextmanager
    def uninterrupted(self) -> Iterator[None]:
        before = self.guest_boot()
        yield
        require(self.guest_boot() == before, "the guest was restarted")
