"""The upgrade of docs/admin/drbd-9.md, a network partition and a split brain."""

import time

from .. import modules, network, remote
from ..features.counter import Counter
from ..features.lab import RECOVERY, once, require, wait_for
from ..layout import Node
from ..life_cycle import cluster
from ..life_cycle.cluster import TOPOLOGY
from .lab import Drbd9Lab

GUEST = "two"
SPARE = "rz2/spare"
COPY = "/lab/state/topology-for-drbd-9.json"


def deploy_with_8_4(lab: Drbd9Lab) -> None:
    cluster.prepare(lab.hosts)
    cluster.initialize(lab.hosts)
    lab.run(f"jq '.policy.failback_delay = 10' {TOPOLOGY} >edited && cat edited >{TOPOLOGY}")
    cluster.deploy(lab.hosts)
    Counter(lab, GUEST).create(f"rz1/{GUEST}")


def upgrade_node(lab: Drbd9Lab, node: Node) -> None:
    lab.run(f"twinsite drain node {node.name} --yes --wait 600")
    lab.run("! grep cs: /proc/drbd && drbdadm apply-al rz1 && drbdadm apply-al rz2", node)
    modules.install(lab.modules, [node])
    boot = lab.output("cat /proc/sys/kernel/random/boot_id", node)
    remote.call(node, "systemctl reboot", check=False)
    wait_for("its reboot", lambda: lab.output("cat /proc/sys/kernel/random/boot_id", node) != boot, RECOVERY)
    lab.wait_for_nodes()
    lab.run(f"twinsite --topology {COPY} render --format drbd --output-dir /etc/drbd.d", node)
    for lun in ("rz1", "rz2"):
        answers = "while sleep 1; do echo yes; done"
        said = lab.run(f"{answers} | script --quiet --return --command 'drbdadm create-md {lun}' /dev/null", node)
        require("convert" in said, f"no conversion of {lun} was offered")
    lab.run(f"twinsite undrain node {node.name} --yes")
    lab.repair()
    lab.hosts.wait_for_failback()


def upgrade(lab: Drbd9Lab) -> None:
    lab.run(f"""jq '.drbd = "9" | del(.luns[].mirror.drbd)' {TOPOLOGY} >{COPY}""")
    with lab.writing("upgrade from DRBD 8.4", GUEST):
        for name in ("rz2-a", "rz1-a"):
            once(f"upgraded-{name}", lambda: upgrade_node(lab, lab.node(name)))
        lab.run(f"cat {COPY} >{TOPOLOGY} && twinsite sync --yes")
        lab.run("twinsite status && grep 'version: 9' /proc/drbd")


def add_volume(lab: Drbd9Lab) -> None:
    lab.run(f"twinsite volume add {SPARE} --size 16M --yes")
    lab.require_no_resync(SPARE)


def cut_link(lab: Drbd9Lab) -> None:
    network.set_intersite(False)
    wait_for("the cluster to lose rz2", lambda: lab.hosts.online() == {"rz1-a", "rz1-b"}, 120, interval=1)


def write_spare(lab: Drbd9Lab, name: str) -> None:
    lab.run(f"echo {name} | timeout 120 dd of={lab.device(SPARE)} bs=4096 conv=sync oflag=direct status=none", lab.node(name))


def first_line_of_spare(lab: Drbd9Lab, name: str) -> str:
    return lab.output("dd if=/dev/vg0/rz2_spare bs=4096 count=1 iflag=direct status=none | head -n 1", lab.node(name))


def partition(lab: Drbd9Lab) -> None:
    """Each site keeps writing to its own LUN."""
    lab.repair()
    boots = lab.hosts.boot_ids()
    with lab.writing("network partition", GUEST):
        cut_link(lab)
        write_spare(lab, "rz2-a")
        Counter(lab, GUEST).wait_for_writes()
        time.sleep(15)
        lab.repair()
    require(lab.hosts.boot_ids() == boots, "a node was fenced")
    require(first_line_of_spare(lab, "rz1-a") == "rz2-a", "the write in rz2 was not resynchronized")


def split_brain(lab: Drbd9Lab) -> None:
    """The operator confirms the failure of a site that is running."""
    lab.repair()
    with lab.writing("split brain of the other LUN", GUEST):
        cut_link(lab)
        write_spare(lab, "rz2-a")
        lab.run("twinsite go-live rz1 --yes")
        wait_for("rz2 to be served in rz1", lambda: lab.hosts.location("target_rz2").site == "rz1", RECOVERY)
        write_spare(lab, "rz1-a")
        lab.reconnect()
        wait_for("the split brain to be reported", lambda: "mirror-split-brain" in lab.findings(), RECOVERY)
        lab.wait_for_nodes()
        lab.hosts.settle()
        require("choose with --keep" in lab.run("twinsite resolve rz2 --yes", status=1), "resolve chose a side itself")
        survivor = lab.hosts.location("target_rz2")
        lab.run(f"twinsite resolve rz2 --keep {survivor.site} --yes")
        lab.repair()
        lab.hosts.wait_for_failback()
    found = {first_line_of_spare(lab, name) for name in ("rz1-a", "rz2-a")}
    require(found == {survivor.name}, "the discarded replica has kept its write")


STEPS = (deploy_with_8_4, upgrade, add_volume, partition, split_brain)
