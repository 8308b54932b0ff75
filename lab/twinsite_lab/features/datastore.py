"""Two datastores with the Debian guest and a small one, through the moves and failures of docs/admin/datastores.md."""

import contextlib
import time
from collections.abc import Iterator

from ..layout import STATE, Node
from .counter import Counter
from .lab import GUEST, RECOVERY, VM, Lab, documented, once, require, wait_for

PAGE = "datastores.md"
STORE = "/srv/twinsite/store"
ON_FILE, ON_VOLUME = "onfile", "onvolume"
GRACE_PERIOD = 30  # seconds
# Holds a lock as qemu does, so that losing it is a write error.
WRITER = f"""
import fcntl, mmap, os, time
file = os.open("{STORE}/probe", os.O_RDWR | os.O_CREAT | os.O_DIRECT | os.O_DSYNC)
fcntl.lockf(file, fcntl.LOCK_EX)
block, longest = mmap.mmap(-1, 4096), 0
print("ready", flush=True)
while not os.path.exists("/run/writer.stop"):
    began = time.monotonic()
    os.pwrite(file, block, 0)
    longest = max(longest, time.monotonic() - began)
    time.sleep(0.2)
print(f"longest pause: {{longest:.1f}} s")
"""


@contextlib.contextmanager
def writing(lab: Lab) -> Iterator[None]:
    """Writes from a host that only mounts the datastore, and from one that also serves it at times."""
    nodes = [lab.node("rz1-b"), lab.admin]
    for node in nodes:
        (STATE / f"writer-{node.name}.py").write_text(WRITER.replace("probe", f"probe-{node.name}"))
        lab.output(f"rm -f /run/writer.*; setsid -f python3 /lab/state/writer-{node.name}.py >/run/writer.log 2>&1 </dev/null; "
                   "until [ -s /run/writer.log ]; do sleep 0.3; done", node)
    try:
        yield
    finally:
        for node in nodes:
            lab.output("touch /run/writer.stop", node)
    for node in nodes:
        log = lab.output("until [ $(wc -l </run/writer.log) -gt 1 ]; do sleep 0.3; done; tail -n +2 /run/writer.log", node)
        print(f"{node.name}: {log}", flush=True)
        require(log.startswith("longest pause"), f"a write failed on {node.name}")


def run_once(lab: Lab, name: str, line: str) -> None:
    once(f"datastore-{name}", lambda: lab.hosts.run(line))


def move_to(lab: Lab, site: str) -> None:
    lab.run(f"twinsite move lun store --to {site} --yes")
    wait_for(f"the datastore to run in {site}", lambda: lab.hosts.location("address_store").site == site, RECOVERY)
    lab.hosts.settle()


def migrate(lab: Lab, vm: str, node: Node) -> None:
    if lab.hosts.location(f"vm_{vm}") is not node:
        lab.run(f"twinsite vm migrate {vm} --to {node.name} --yes")


def create(lab: Lab) -> None:
    run_once(lab, "store", documented(PAGE, "twinsite lun add").replace("198.51.100", "10.77.2").replace("500G", "2G"))
    run_once(lab, "spare", "twinsite lun add spare --datastore --home rz1 --size 64M --ip 10.77.2.112/24 --yes")
    for node in lab.layout.nodes.values():
        lab.output(f"mountpoint {STORE} && mountpoint /srv/twinsite/spare", node)
    # Without this record, the other agents take the address for unmonitored and have the whole node reprobed.
    lab.output("test -e /run/twinsite/roll-call/address_store.monitored", lab.hosts.location("address_store"))


def pause(lab: Lab) -> None:
    for site in ("rz2", "rz1"):
        with writing(lab):
            move_to(lab, site)


def guest(lab: Lab) -> None:
    counter = Counter(lab, ON_FILE)
    once("datastore-onfile", lambda: counter.create("store"))
    lab.run(f"twinsite vm start {ON_FILE} --yes")
    counter.wait_for_writes()


def move(lab: Lab) -> None:
    run_once(lab, "db", documented(PAGE, "twinsite vm add"))
    once("datastore-onvolume", lambda: Counter(lab, ON_VOLUME).create(f"rz2/{ON_VOLUME}"))
    with lab.committing() as measure, writing(lab):
        measure("datastore move", lambda: move_to(lab, "rz2"), False)


def fail_host(lab: Lab, name: str, title: str) -> None:
    victim = lab.node(name)
    guests = [Counter(lab, ON_FILE), Counter(lab, ON_VOLUME)]
    for vm in (ON_FILE, ON_VOLUME, GUEST):
        migrate(lab, vm, victim)
    restarted: dict[str, float] = {}

    def cut_power() -> None:
        boots = [each.boots() for each in guests]
        lab.power_off(victim)
        began = time.monotonic()
        lab.client.reconnect()

        def have_restarted() -> bool:
            for each, before in zip(guests, boots):
                if each.boots() > before:
                    restarted.setdefault(each.name, time.monotonic() - began)
            return len(restarted) == len(guests)

        wait_for("the small guests to restart", have_restarted, RECOVERY, interval=0.2)
        print(f"Restarted after {restarted[ON_FILE]:.1f} s on the datastore, {restarted[ON_VOLUME]:.1f} s on a volume.")
        wait_for("the VM to start on another host", lambda: lab.hosts.location(VM) is not victim, RECOVERY)

    with writing(lab), lab.committing() as measure:
        measure(title, cut_power, True)
    guests[0].verify()
    require(restarted[ON_FILE] - restarted[ON_VOLUME] < GRACE_PERIOD / 2, "the restart waited for the failed host")


def compute_host(lab: Lab) -> None:
    fail_host(lab, "rz2-b", "compute host failure")
    lab.repair()
    lab.hosts.wait_for_failback()


def storage_host(lab: Lab) -> None:
    fail_host(lab, "rz2-a", "storage host failure")
    require(lab.hosts.location("target_store") is lab.hosts.location("target_spare"), "the datastores are on different nodes")
    lab.output("touch /srv/twinsite/spare/writable", lab.node("rz2-b"))
    lab.repair()
    wait_for("the failback", lambda: lab.host().site == "rz2", RECOVERY)
    lab.hosts.settle()


def full(lab: Lab) -> None:
    with lab.uninterrupted():
        host = lab.host()
        free_mib = int(lab.output(f"df --block-size=1M --output=avail {STORE}").split()[-1])
        lab.run(f"fallocate -l {free_mib - 16}M {STORE}/filler")
        lab.in_guest("setsid -f sh -c 'sleep 8; yes | head -c 64M >/var/tmp/data; sync' >/dev/null 2>&1")
        wait_for("the guest to be paused", lambda: lab.output(f"virsh domstate {GUEST}", host) == "paused", 120)
        wait_for("the finding", lambda: "datastore-full" in lab.findings(), 60)
        size = int(lab.output("jq .luns.store.size_mib /etc/twinsite/topology.json"))
        lab.run(f"twinsite lun grow store --size {size + 256}M --yes")
    lab.output(f"rm {STORE}/filler")
    wait_for("the finding to clear", lambda: "datastore-full" not in lab.findings(), 60)


def stop(lab: Lab) -> None:
    for vm in (ON_FILE, ON_VOLUME):
        lab.run(f"twinsite vm stop {vm} --force --yes")
    run_once(lab, "remove-db", f"twinsite vm remove {GUEST} --confirm {GUEST} --yes")


STEPS = (create, pause, guest, move, compute_host, storage_host, full, stop)
