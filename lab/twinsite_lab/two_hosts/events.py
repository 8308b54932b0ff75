"""What both parts require of an event."""

import contextlib
from collections.abc import Collection, Iterator

from .. import instances
from ..features.counter import Counter
from ..features.lab import RECOVERY, Lab, require, wait_for
from ..life_cycle.cluster import TOPOLOGY

FIRST, SECOND = "rz1-a", "rz2-a"
COUNTER = "web"  # its home is the second site


def edit_topology(lab: Lab, edit: str) -> None:
    lab.run(f"jq '{edit}' {TOPOLOGY} >edited && cat edited >{TOPOLOGY}")


def are_armed(lab: Lab) -> bool:
    status = lab.query("status")
    heard = status["arbiter"]["witness"] and all(host["lease"] for host in status["arbiter"]["hosts"].values())
    return bool(heard) and all(each["code"] != "watchdog-unarmed" for each in status["findings"])


@contextlib.contextmanager
def expecting(lab: Lab, title: str, reset: Collection[str] = (), drained: bool = False) -> Iterator[None]:
    """Only these hosts are reset. The counting guest restarts only with its host, and loses no write."""
    guest = Counter(lab, COUNTER)
    boots, hosts = guest.boots(), lab.hosts.boot_ids()
    yield
    instances.require_single(lab.layout)
    lab.repair()
    lab.hosts.wait_for_failback()
    wait_for("both hosts to be armed", lambda: are_armed(lab), RECOVERY)
    guest.verify()
    restarts = guest.boots() - boots
    require(restarts == (SECOND in reset and not drained), f"{title}: {COUNTER} restarted {restarts} times")
    rebooted = {name for name, old, new in zip(lab.layout.nodes, hosts, lab.hosts.boot_ids()) if old != new}
    require(rebooted == set(reset), f"{title}: these hosts were reset: {sorted(rebooted)}")
    print(f"\nRESULT {title}: no write lost; reset: {', '.join(reset) or 'nothing'}", flush=True)
