"""Powers the whole cluster off and starts it again. The nodes boot at once, because their outlets stay on."""

import re

from .. import remote
from .lab import Lab, require, wait_for

PAGE = "power.md"


def run(lab: Lab) -> None:
    nodes = list(lab.layout.nodes.values())
    lab.hosts.settle()
    wait_for("the mirrors", lab.hosts.mirrors_in_sync, 300)
    # PostgreSQL empties an unlogged table unless it was shut down cleanly.
    lab.sql("drop table if exists clean_shutdown; create unlogged table clean_shutdown as select 1;")
    before = set(lab.hosts.boot_ids())
    lab.type(PAGE, "twinsite shutdown all")
    wait_for("all nodes to power off and boot", lambda: before.isdisjoint(lab.hosts.boot_ids()), 600, interval=5)
    booted = lab.hosts.boot_ids()
    for node in nodes:
        remote.call(node, "systemctl is-system-running --wait", timeout=300, check=False)
        require(remote.call(node, "pidof corosync", check=False).returncode == 1, f"{node.name} started Corosync at boot")

    lab.type(PAGE, "twinsite startup all", on=nodes[-1])
    lab.wait_for_guest()
    require(lab.sql("select count(*) from clean_shutdown;") == "1", "the guest was not shut down cleanly")
    require(lab.hosts.boot_ids() == booted, "a node was reset during the startup")
    require("<fence_event" not in lab.run("stonith_admin --history '*' --output-as=xml"), "a node was fenced")
    require(lab.hosts.mirrors_in_sync(), "the mirrors are not in sync")
    resynchronized = re.findall(r"will sync (\d+) KB", remote.call(lab.admin, "dmesg").stdout)
    require(not any(map(int, resynchronized)), f"DRBD resynchronized {resynchronized} KiB")
    for node in nodes:
        states = remote.call(node, "systemctl is-enabled corosync pacemaker", check=False).stdout.split()
        require(states == ["enabled", "enabled"], f"the cluster services of {node.name} are {states}")
