"""A restore finishes although the other replica fails meanwhile, and both replicas end up with the backup's data."""

import contextlib
import time
from collections.abc import Callable, Iterator

from ..life_cycle.cluster import TOPOLOGY
from .lab import RECOVERY, Lab, once, require, wait_for

# The commands run on rz1-a, which serves the LUN, so the faults strike rz2.
NAME, LUN, PEER = "noise", "rz1", "rz2-a"
DATASTORE = "images"
MIB = 256
STORE = "/lab/state/noise"
LINK_OUTAGE = 8  # seconds; DRBD gives up after 3.5
LAGS = f"the replica of {LUN} on {PEER} is not in sync"


def of_volume(lab: Lab, key: str) -> str:
    return lab.output(f"jq -r '.luns.{LUN}.volumes.{NAME}{key}' {TOPOLOGY}")


def overwrite(lab: Lab) -> None:
    lab.script(f"dd if=/dev/urandom of={of_volume(lab, '.device')} bs=1M count={MIB} iflag=fullblock oflag=direct")


def digests(lab: Lab) -> set[str]:
    """Of the backing disks."""
    disks = {name: of_volume(lab, f'.nodes["{name}"]') for name in (lab.admin.name, PEER)}
    return {lab.script(f"set -o pipefail; dd if={disk} bs=1M count={MIB} iflag=direct | md5sum", lab.node(name))
            for name, disk in disks.items()}


@contextlib.contextmanager
def restoring(lab: Lab, title: str, options: str, has_begun: Callable[[], bool], warns: bool) -> Iterator[None]:
    """The body runs once the restore has begun to write."""
    began = time.monotonic()
    lab.output(f"rm -f restore.status; (twinsite restore {NAME} --from {STORE} {options} --yes; echo $? >restore.status) "
               ">restore.log 2>&1 </dev/null &")
    wait_for("the first write", has_begun, RECOVERY, interval=0.2)
    yield
    require(lab.output("cat restore.status 2>/dev/null; true") != "0", "the restore finished before the fault took effect")
    wait_for("the restore", lambda: lab.output("cat restore.status"), 600, interval=1)
    print(f"\nRESULT {title}: the restore ended after {time.monotonic() - began:.0f} s", flush=True)
    log = lab.run("cat restore.log; exit $(cat restore.status)")
    require((LAGS in log) == warns, f"the restore {'lacks' if warns else 'has'} a warning about {PEER}")
    lab.repair()


@contextlib.contextmanager
def restoring_volume(lab: Lab, title: str, warns: bool) -> Iterator[None]:
    overwrite(lab)
    first_block = f"dd if={of_volume(lab, '.device')} bs=4k count=1 iflag=direct | md5sum"
    before = lab.output(first_block)
    with restoring(lab, title, "", lambda: lab.output(first_block) != before, warns):
        yield
    require(digests(lab) == {lab.output("cat noise.md5")}, "a replica differs from the backup")


def backup(lab: Lab) -> None:
    require(lab.hosts.location(f"target_{LUN}").name == lab.admin.name, f"another part has moved {LUN}; use a new lab")
    once(NAME, lambda: lab.run(f"twinsite vm add {NAME} --lun {LUN}/{NAME} --memory 64M --disk-size {MIB}M --bridge none "
                               f"--yes && twinsite vm stop {NAME} --force --yes"))
    overwrite(lab)
    lab.run(f"mkdir -p {STORE} && twinsite backup {NAME} --to {STORE} --no-base")
    (digest,) = digests(lab)
    lab.output(f"echo '{digest}' >noise.md5")


def link_interruption(lab: Lab) -> None:
    port = lab.output(f"jq -r .luns.{LUN}.mirror.port {TOPOLOGY}")
    peer = lab.node(PEER)
    lab.output("modprobe -a sch_ingress cls_u32 act_gact", peer)
    drops = [f"tc filter add dev storage0 ingress protocol ip u32 match ip {end} {port} 0xffff action drop"
             for end in ("sport", "dport")]
    with restoring_volume(lab, f"replication interrupted for {LINK_OUTAGE} s", warns=False):
        lab.output(" && ".join(["tc qdisc add dev storage0 ingress", *drops]), peer)
        try:
            time.sleep(LINK_OUTAGE)
            require("DUnknown" in lab.output(f"drbdadm dstate {LUN}", peer), "DRBD did not notice the fault")
        finally:
            lab.output("tc qdisc delete dev storage0 ingress", peer)


def peer_failure(lab: Lab) -> None:
    with restoring_volume(lab, f"{PEER} loses power", warns=True):
        lab.power_off(lab.node(PEER))


def peer_failure_on_datastore(lab: Lab) -> None:
    once(DATASTORE, lambda: lab.run(f"twinsite lun add {DATASTORE} --datastore --home rz1 --size {2 * MIB}M "
                                    "--ip 10.77.2.113/24 --yes"))
    image = f"/srv/twinsite/{DATASTORE}/{NAME}.qcow2"
    lab.output(f"rm -f {image}")
    with restoring(lab, f"{PEER} loses power during a restore to an image", f"--to {DATASTORE}/{NAME}.qcow2",
                   lambda: int(lab.output(f"stat --format=%s {image}")) > 4 << 20, warns=False):
        lab.power_off(lab.node(PEER))
    lab.run(f"qemu-img compare -T none -f qcow2 -F raw {image} {of_volume(lab, '.device')} && rm {image}")


def remove(lab: Lab) -> None:
    lab.hosts.wait_for_failback()
    lab.run(f"twinsite vm remove {NAME} --confirm {NAME} --delete-data --yes && rm -r {STORE}")
    lab.run(f"twinsite lun remove {DATASTORE} --confirm {DATASTORE} --delete-data --yes")


STEPS = (backup, link_interruption, peer_failure, peer_failure_on_datastore, remove)
