"""Gives the lab's four nodes two properties of a large cluster: many LUNs, and a slow scheduler."""

import contextlib
import copy
import shlex
from collections.abc import Iterator
from typing import Any

from twinsite_lab import remote
from twinsite_lab.layout import OWN_DISK, current, device_of
from twinsite_lab.node import state_of

LUN_COUNTS = range(2, OWN_DISK + 1)


def add_luns(topology: Any, total: int) -> None:
    """They have no VMs, and alternate between the sites."""
    templates = list(topology["luns"].values())
    for index in range(len(templates), total):
        name = f"idle{index}"
        lun = topology["luns"][name] = copy.deepcopy(templates[index % len(templates)])
        lun["mirror"]["nodes"] = dict.fromkeys(lun["mirror"]["nodes"], device_of(index))
        lun["mirror"].update(device=f"/dev/drbd{index}", port=7789 + index)
        lun["target"]["iqn"] = f"iqn.2026-11.com.example:{name}"
        lun["address"]["ip"] = f"10.77.2.{101 + index}"


@contextlib.contextmanager
def slow_scheduler(seconds: float) -> Iterator[None]:
    """The scheduler calls fsync once per run, when it saves its input before it replies. strace delays that call."""
    nodes = list(current().nodes.values()) if seconds else []
    strace = shlex.join(["strace", "--output=/dev/null", "--trace=fsync", f"--inject=fsync:delay_enter={seconds * 1000:.0f}ms"])
    for node in nodes:
        remote.call(node, f"pid=$(pidof pacemaker-schedulerd) || exit; {strace} --attach=$pid </dev/null >/dev/null 2>&1 & "
                          "echo $! >/run/strace.pid; until grep -q 'TracerPid:.[1-9]' /proc/$pid/status; do sleep 0.1; done")
    try:
        yield
    finally:
        for node in filter(lambda each: state_of(each) == "on", nodes):
            remote.call(node, "pkill --pidfile /run/strace.pid", check=False)
