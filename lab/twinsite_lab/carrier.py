"""Lets a node see that its cable is pulled, also after it boots. lab/node/carrier is the node's part."""

import contextlib
import subprocess
from collections.abc import Iterable

from .layout import STATE, Node

# A node that is booting or hung learns it later.
RETRY = 'for _ in $(seq 60); do "$@" && break; sleep 1; done'
PATIENCE = 3  # seconds


def note(node: Node, network: str, present: bool) -> bool:
    """Returns whether that is a change."""
    file = STATE / "node" / node.name / f"no-carrier-{network}"
    changed = bool(file.exists() == present)
    file.parent.mkdir(parents=True, exist_ok=True)
    if present:
        file.unlink(missing_ok=True)
    else:
        file.touch()
    return changed


def show(nodes: Iterable[Node]) -> None:
    from . import remote  # it imports network, which imports this module

    logins = [subprocess.Popen(["sh", "-c", RETRY, "sh", *remote.command(node, "/lab/source/carrier")], stdin=subprocess.DEVNULL,
                               stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL, start_new_session=True)
              for node in nodes if (STATE / "pids" / node.name).exists()]
    for login in logins:
        with contextlib.suppress(subprocess.TimeoutExpired):
            login.wait(PATIENCE)
