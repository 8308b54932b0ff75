"""A LUN with two replicas in its home site and one in the other, through the everyday commands."""

import json
import shlex

from .. import modules, remote
from ..features.counter import Counter
from ..features.lab import RECOVERY, documented, once, require, wait_for
from ..layout import STATE, device_of
from ..life_cycle.cluster import TOPOLOGY
from .lab import Drbd9Lab

THIRD = "rz2-b"
REPLICAS = ("rz2-a", THIRD, "rz1-a")
GUEST = "three"
VOLUME = f"triple/{GUEST}"
BACKUPS = "/lab/state/backups"


def require_equal_replicas(lab: Drbd9Lab, name: str) -> None:
    size = lab.output(f"blockdev --getsize64 {lab.device('triple/' + name)}", lab.hosts.location("target_triple"))
    line = f"dd if=/dev/vg0/triple_{name} bs=1M count={size} iflag=direct,count_bytes status=none | sha256sum"
    require(len({lab.output(line, lab.node(node)) for node in REPLICAS}) == 1, f"the replicas of {name} differ")


def add_lun(lab: Drbd9Lab) -> None:
    """Like rz2, with another address, port and device."""
    topology = json.loads(lab.output(f"cat {TOPOLOGY}"))
    lun = json.loads(json.dumps(topology["luns"]["rz2"]).replace(':rz2"', ':triple"'))
    lun["address"]["ip"], lun["mirror"]["port"] = "10.77.2.103", 7799
    nodes = dict.fromkeys(REPLICAS, "/dev/vg0/triple_reserved")
    lun["volumes"] = {"reserved": lun["volumes"]["reserved"] | {"device": "/dev/drbd20", "nodes": nodes}}
    topology["luns"]["triple"] = lun
    remote.call(lab.admin, f"cat >{TOPOLOGY}", input=json.dumps(topology, indent=2) + "\n")
    if "8.4" in lab.output("modinfo -F version drbd", lab.node(THIRD)):
        refusal = lab.run("twinsite deploy --yes", status=1)
        require(f"{THIRD}" in refusal and "the installed module is 8.4" in refusal, "the preflight accepts DRBD 8.4")
        modules.install(lab.modules, [lab.node(THIRD)])
    lab.run("twinsite deploy --yes")


def everyday_commands(lab: Drbd9Lab) -> None:
    once(GUEST, lambda: Counter(lab, GUEST).create(VOLUME))
    once("in-sync", lambda: lab.require_no_resync(VOLUME))
    with lab.writing("grow, backup, restore and removal", GUEST):
        lab.run(f"twinsite volume grow {VOLUME} --size 64M --yes")
        wait_for("the mirrors to be in sync", lab.hosts.mirrors_in_sync, RECOVERY)
        (STATE / "backups").mkdir(exist_ok=True)
        lab.run(f"twinsite backup {GUEST} --to {BACKUPS}")
        lab.run(f"twinsite restore {GUEST} --from {BACKUPS} --as copy --yes")
        require_equal_replicas(lab, "copy")
        lab.run(f"/lab/source/journal check {lab.device('triple/copy')}", lab.hosts.location("target_triple"))
        lab.run("twinsite vm remove copy --confirm copy --delete-data --yes")
    for name in REPLICAS:
        require("triple_copy" not in lab.output("lvs", lab.node(name)), f"the removed volume is left on {name}")
        require(not lab.run("drbdadm --dry-run adjust all", lab.node(name)), f"DRBD on {name} does not agree with its files")


def printed_in_rz1() -> int:
    return sum(log.stat().st_size for log in STATE.glob(f"serial/rz1-*/{GUEST}.log"))


def storage_host_failure(lab: Drbd9Lab) -> None:
    """The guest runs on the site's other host, and must stay there."""
    lab.repair()
    lab.hosts.wait_for_failback()
    victim = lab.hosts.location("target_triple")
    survivor = lab.node(THIRD if victim.name != THIRD else "rz2-a")
    if lab.hosts.location(f"vm_{GUEST}") is not survivor:
        lab.run(f"twinsite vm migrate {GUEST} --to {survivor.name} --yes")
    before = printed_in_rz1()
    with lab.writing("power failure of the storage host", GUEST):
        lab.power_off(victim)
        wait_for("the LUN to fail over", lambda: lab.hosts.location("target_triple") is not victim, RECOVERY)
        Counter(lab, GUEST).wait_for_writes(RECOVERY)
        lab.hosts.settle()
        require(lab.hosts.location("target_triple") is survivor, "the LUN has left its site")
    with lab.writing("return of the storage host", GUEST):
        lab.repair()
        lab.hosts.wait_for_failback()
    require(printed_in_rz1() == before, "the guest has run in the other site")
    print("\nRESULT inter-site migrations: 0", flush=True)


def replace_storage_host(lab: Drbd9Lab) -> None:
    host = lab.node(THIRD)
    lab.repair()
    with lab.writing("replacement of a storage host", GUEST):
        once("drained", lambda: lab.run(f"twinsite drain node {THIRD} --yes --wait 600"))
        once("replaced", lambda: prepare_new_host(lab))
        lab.run(documented("runbook.md", "twinsite node replace").replace("rz1-a", host.name))
        lab.run(f"twinsite undrain node {THIRD} --yes")
        lab.repair()
        wait_for("a healthy cluster", lambda: not lab.findings(), RECOVERY)
    lab.run(f"twinsite vm stop {GUEST} --force --yes")
    require_equal_replicas(lab, GUEST)


def prepare_new_host(lab: Drbd9Lab) -> None:
    """What the runbook asks for, apart from the host key, which the lab's hosts share."""
    host = lab.node(THIRD)
    remote.call(host, "systemctl stop corosync", timeout=300)
    lab.lab_command(["replace", THIRD])
    remote.call(host, "systemctl is-system-running --wait", timeout=300, check=False)
    remote.call(host, shlex.join(["vgcreate", "vg0", device_of(0)]))
    remote.call(host, "cat >>.ssh/authorized_keys", input=lab.output("cat /etc/twinsite/ssh/id_ed25519.pub") + "\n")
    modules.install(lab.modules, [host])


STEPS = (add_lun, everyday_commands, storage_host_failure, replace_storage_host)
