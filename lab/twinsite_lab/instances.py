"""Counts the qemu processes or Xen domains of each guest, so that a second instance is found even if it never writes."""

import re
import time
from collections.abc import Iterable
from dataclasses import dataclass

from . import node as nodes
from . import remote
from .layout import XEN_HOSTS, LabError, Layout, Node

NO_MATCH = 1  # exit status of pgrep


@dataclass(frozen=True)
class Instance:
    guest: str
    node: str
    pid: int  # or the ID of a Xen domain
    incoming: bool  # started as the destination of a live migration


def parse(node: str, listing: str) -> set[Instance]:
    """LISTING is the output of `pgrep --list-full`. The processes with which libvirt probes qemu have no name."""
    found = re.finditer(r"^(\d+) .* -name guest=([^, ]+).*$", listing, re.MULTILINE)
    return {Instance(line[2], node, int(line[1]), " -incoming " in line[0]) for line in found}


def parse_domains(node: str, listing: str) -> set[Instance]:
    """LISTING is the output of `xl list`. The destination of a migration is paused, and a dying domain has no name."""
    found = re.finditer(r"^(\w\S*) +([1-9]\d*) +\d+ +\d+ +(\S{6}) ", listing, re.MULTILINE)
    return {Instance(line[1], node, int(line[2]), "p" in line[3]) for line in found}


def on_node(node: Node) -> set[Instance]:
    """Raises LabError if the node runs and cannot be queried."""
    if nodes.state_of(node) != "on":
        return set()
    if XEN_HOSTS.exists():
        return parse_domains(node.name, remote.call(node, "exec xl list", timeout=20).stdout)
    done = remote.call(node, "exec pgrep --list-full '^qemu-(system|kvm)'", timeout=20, check=False)
    if done.returncode not in (0, NO_MATCH):
        raise LabError(f"cannot list the qemu processes of {node.name}: {done.stderr.strip()}")
    return parse(node.name, done.stdout)


def duplicates(instances: Iterable[Instance]) -> list[str]:
    hosts: dict[str, list[str]] = {}
    for instance in instances:
        hosts.setdefault(instance.guest, []).append(instance.node)
    return [f"{guest} has qemu processes on {' and '.join(sorted(on))}" for guest, on in sorted(hosts.items()) if len(on) > 1]


def unexplained(oldest_first: list[Instance]) -> set[Instance]:
    """Of one guest's simultaneous processes: all but the oldest and the destination of one live migration."""
    migrating = len(oldest_first) > 1 and oldest_first[1].incoming
    return set(oldest_first[2 if migrating else 1:])


def require_single(layout: Layout, timeout: float = 60) -> None:
    """Raises LabError if a guest still has two processes when a live migration would have ended."""
    deadline = time.monotonic() + timeout
    while True:
        try:
            problems = duplicates(instance for node in layout.nodes.values() for instance in on_node(node))
        except LabError as error:
            problems = [str(error)]
        if not problems:
            return
        if time.monotonic() > deadline:
            raise LabError("; ".join(problems))
        time.sleep(1)
