"""Makes planned work as slow and as fallible as it is with real guests and hosts."""

from . import files, remote
from . import node as nodes
from .layout import STATE, STOCK, LabError, Node
from .quick_start.hosts import Hosts

NEEDS = ("bridge", "port")
STOP_SCRIPT = "/usr/local/sbin/stop-system"  # of the Debian guest


def limit_migrations(node: Node, kbit: int) -> None:
    """Limits the migrations that leave NODE, also running ones. 0 removes the limit, which otherwise survives a reboot."""
    if kbit < 0:
        raise LabError("the limit must be a positive number of kbit/s, or 0 for none")
    files.write(STATE / "node" / node.name / "migration-kbit", f"{kbit}\n")
    if nodes.state_of(node) != "off":
        remote.call(node, "/lab/source/limit-migrations", str(kbit))


def set_unfit(node: Node, unfit: bool, lacks: str = "bridge") -> None:
    """Takes away NODE's bridge or libvirt's migration port until it boots. Changing the port restarts libvirtd."""
    if lacks == "bridge" and not STOCK.exists():
        raise LabError("only the nodes of `lab up --stock` have a bridge")
    remote.call(node, "/lab/source/unfit", "on" if unfit else "off", lacks, timeout=120)


def delay_shutdown(hosts: Hosts, guest: str, seconds: int) -> None:
    """The Debian guest works on for SECONDS after each request to shut down. 0 removes the delay, which survives a reboot."""
    if seconds < 0:
        raise LabError("the delay must be a positive number of seconds, or 0 for none")
    hosts.run_in_guest(guest, "/bin/sh", "-c", f"sed -i -e '/^sleep /d' -e '1a sleep {seconds}' {STOP_SCRIPT} && sync")
