"""A LUN with fixed portals on two fabrics, through moves and failures (docs/admin/multipath.md)."""

import json
import time
from collections.abc import Callable

from .. import addresses, network, power, remote
from ..layout import FABRICS, STATE, Node
from . import multipath_lun as lun
from .counter import Counter
from .fio import Fio
from .lab import RECOVERY, Lab, once, require, wait_for
from .multipath_lun import GUEST, HOME, HOST, LUN, STORAGE_NODES

MIB = 1024 * 1024
PARTITION = 20  # seconds
OUTAGE = 30  # seconds; longer than it takes to detect and fail a path
SYNCED_WRITES = 50
DISCONNECT = ("systemctl stop 'twinsite-login-*'; multipathd disablequeueing maps; multipath -F; iscsiadm -m session --logout; "
              "iscsiadm -m node -o delete")


def run_once(lab: Lab, name: str, line: str) -> None:
    once(f"multipath-{name}", lambda: lab.run(line))


def add_command(lab: Lab, name: str) -> str:
    portals = " ".join(
        "--portals " + ",".join(f"{name}={addresses.on_fabric(lab.layout, lab.node(name), fabric)}"
                                for name in STORAGE_NODES.values())
        for fabric in FABRICS)
    return f"twinsite lun add {name} --home {HOME} --size 16M {portals} --yes"


def preflight(lab: Lab) -> None:
    host, foreign = lab.node("rz1-b"), "overrides {\n    no_path_retry fail\n}"
    before = lun.topology(lab)
    remote.call(host, "cat >/etc/multipath.conf && mv /sbin/multipathd /root/", input=foreign)
    try:
        refusal = lab.run(add_command(lab, "refused"), status=1)
        require("no_path_retry" in refusal and "multipath-tools" in refusal, "the preflight does not name both problems")
        require(lab.output("cat /etc/multipath.conf", host) == foreign and lun.topology(lab) == before, "a file was changed")
    finally:
        lab.output("rm /etc/multipath.conf && mv /root/multipathd /sbin/", host)


def create(lab: Lab) -> None:
    power.switch(lab.node("server"), "on")  # it boots meanwhile
    run_once(lab, "lun", add_command(lab, LUN))
    wait_for(f"the LUN to run in {HOME}", lambda: lun.active_node(lab).site == HOME, 120)


def export(lab: Lab) -> None:
    initiator = lab.output("sed -n 's/^InitiatorName=//p' /etc/iscsi/initiatorname.iscsi", lab.server())
    command = f"twinsite volume export {LUN}/data --initiator {initiator} --yes"
    shown = lab.run(command)
    lun.EXPORT.write_text(lab.output(f"{command} --json"))
    require(lab.output(f"cat {lun.exported()['chap_secret_file']}") not in shown, "the CHAP password was printed")
    lab.hosts.settle()
    # The standby node copies the ACLs every three seconds, and refuses the initiator's name until then.
    # wait_for() would retry after a login that succeeded.
    deadline = time.monotonic() + 10
    for portal in lun.exported()["portals"]:
        while "Authentication failure" not in inquire_without_chap(lab, portal):
            require(time.monotonic() < deadline, f"{portal} does not require CHAP")
            time.sleep(1)


def volume_url(portal: str) -> str:
    return f"iscsi://{portal}/{lun.exported()['target']}/{lun.exported()['lun']}"


def inquire_without_chap(lab: Lab, portal: str) -> str:
    return lab.run(f"! iscsi-inq -i {lun.exported()['initiator']} {volume_url(portal)}", lab.node("server"))


def count_flushes(lab: Lab, node: Node, flags: str) -> int:
    """The flushes that reach NODE's disk while the server writes."""
    def total() -> int:
        return int(lab.output("cat /sys/block/ubda/stat", node).split()[15])

    before = total()
    lab.output(f"dd if=/dev/urandom of={lun.exported()['device']} bs=4k count={SYNCED_WRITES} conv=nocreat oflag={flags}",
               lab.node("server"))
    return total() - before


def flushes(lab: Lab) -> None:
    """A host that logs in while both nodes are in standby must still see a write cache."""
    server = lab.server()
    remote.call(server, DISCONNECT, check=False)
    lab.run(f"crm_resource --resource lun_{LUN} --meta --set-parameter target-role --parameter-value Stopped")
    try:
        lab.hosts.settle()
        lun.run_with_password(lab, "CHAP_PASSWORD", lun.exported()["settings"])
        wait_for("four paths with a write cache",
                 lambda: lab.output("cat /sys/block/sd*/queue/write_cache", server).splitlines() == ["write back"] * 4, 60)
    finally:
        lab.run(f"crm_resource --resource lun_{LUN} --meta --delete-parameter target-role")
    lab.hosts.settle()
    wait_for("the multipath device", lambda: lab.output(f"realpath -e {lun.exported()['device']}", server), 60, interval=1)
    lab.run("multipath -ll", server)
    synced, unsynced = (count_flushes(lab, lun.active_node(lab), flags) for flags in ("direct,dsync", "direct"))
    print(f"{SYNCED_WRITES} writes caused {synced} flushes with O_DSYNC, and {unsynced} without", flush=True)
    require(unsynced < SYNCED_WRITES <= synced, "the flushes do not match the synchronous writes")


def guest(lab: Lab) -> None:
    counter = Counter(lab, GUEST)
    once("multipath-guest", lambda: counter.create(f"{LUN}/{GUEST}"))
    lab.run(f"twinsite vm start {GUEST} --yes")
    counter.verify()
    lun.return_home(lab)
    lab.run("multipath -ll", lab.node(HOST))
    lab.run("twinsite status && twinsite whatif --fail fabric:1")


def moves(lab: Lab) -> None:
    with lun.under_load(lab) as (counter, fio):
        for site in ["rz1", HOME] * 5:
            lab.run(f"twinsite move lun {LUN} --to {site} --yes --wait 180")
            require(lun.active_node(lab).site == site, f"the LUN is not in {site}")
            counter.wait_for_writes()
            fio.wait_for_writes()
        lab.run("twinsite sync --yes")
        lun.return_home(lab)


def fabrics(lab: Lab) -> None:
    lun.return_home(lab)
    with lun.under_load(lab) as (counter, fio):
        for number, fabric in enumerate(FABRICS, 1):
            lun.set_fabric(lab, fabric, False)
            wait_for("the finding fabric-lost", lambda: "fabric-lost" in lab.findings(), 60)
            counter.wait_for_writes()
            fio.wait_for_writes()
            lab.run("twinsite status", status=1)
            wait_for("the metrics to show it", lambda: lun.fabrics_down_in_metrics(lab) == [number] * 2, 30)
            lun.set_fabric(lab, fabric, True)
            lun.wait_for_paths(lab)
            wait_for("the finding to clear", lambda: "fabric-lost" not in lab.findings(), 60)


def late_writes(lab: Lab) -> None:
    """A write that one fabric delivers late must not overwrite a newer one that took the other fabric."""
    def connected() -> bool:
        return lab.output("multipathd show paths raw format %T", lab.server()).split().count("ready") == 2

    for fabric, seconds in zip(FABRICS, (4.5, 14)):
        wait_for("the server's active paths", connected, 60)
        lab.run(f"/lab/source/late-writes {lun.exported()['device']} {fabric}0 {seconds}", lab.server())
    wait_for("the server's active paths", connected, 60)


def power_cut(lab: Lab) -> None:
    lun.return_home(lab)
    with lun.under_load(lab) as (counter, fio):
        lab.power_off(lun.active_node(lab))
        counter.wait_for_writes()
        fio.wait_for_writes()
        lab.repair()
        lun.return_home(lab)


def partition(lab: Lab) -> None:
    """Under keep-home the guest continues, and the server in the other site waits. With a witness, either site may win."""
    lun.return_home(lab)
    with lun.under_load(lab, restarts=0 if lab.policy == "keep-home" else None) as (counter, fio):
        network.set_intersite(False)
        counter.wait_for_writes(RECOVERY)
        before = fio.completed_writes()
        time.sleep(PARTITION)
        counter.wait_for_writes(RECOVERY)
        require(lab.policy != "keep-home" or fio.completed_writes() == before, "both sites acknowledged writes")
        lab.repair()
        lun.return_home(lab)


def strand_write(lab: Lab, then: Callable[[Node], object]) -> None:
    """Queues a write on the guest's host, which has lost all paths. It must never land, not even when the guest returns.

    dd writes to the guest's device, because the guest's own outstanding request is usually a read.
    """
    lun.return_home(lab)
    host, device = lab.node(HOST), lun.guest_device(lab)
    read = f"dd if={lun.guest_mirror(lab)} bs=1M skip=2 count=1 iflag=direct of=/tmp/block && sha256sum /tmp/block"
    write = f"dd if=/dev/urandom of={device} bs=4k seek=512 count=1 conv=nocreat oflag=direct"
    lab.output(write, host)
    before = lab.output(read, lun.active_node(lab))
    with lun.under_load(lab, restarts=1) as (counter, _):
        network.set_node_link(host, False, FABRICS)
        lab.run(f"echo queued >/tmp/write; ({write}; echo exit $? >/tmp/write) </dev/null >/dev/null 2>&1 &", host)
        time.sleep(10)
        require(lab.output("cat /tmp/write", host) == "queued", "the host did not queue the write")
        then(host)
        counter.wait_for_writes(RECOVERY)
        require(lab.output("cat /tmp/write", host) == "exit 1", "the guest restarted before the queued write had failed")
        network.set_node_link(host, True, FABRICS)
        lab.run(f"crm_resource --cleanup --resource vm_{GUEST}")
        lun.return_home(lab)
    require(lab.output(read, lun.active_node(lab)) == before, "the queued write reached the disk")


def lost_paths(lab: Lab) -> None:
    strand_write(lab, lambda host: print(f"waiting for the VM agent on {host.name} to notice", flush=True))


def killed_guest(lab: Lab) -> None:
    strand_write(lab, lambda host: lab.run(f"kill -9 $(cat /run/libvirt/qemu/{GUEST}.pid)", host))


def grow(lab: Lab) -> None:
    def capacity() -> int:
        return int(lab.output(f"virsh domblkinfo {GUEST} vda", lun.guest_host(lab)).split()[1])

    with lun.under_load(lab):
        before = capacity()
        lab.run(f"twinsite volume grow {lun.guest_volume(lab)} --size {before // MIB + 16}M --yes")
        require(capacity() >= before + 15 * MIB, f"the guest's disk has {capacity()} bytes after growing from {before}")
        lun.wait_for_paths(lab)


def backup(lab: Lab) -> None:
    (STATE / "multipath-backups").mkdir(exist_ok=True)
    with lun.under_load(lab) as (counter, _):
        written = counter.latest()
        lab.run(f"twinsite snapshot create {GUEST} at-{written}")
        lab.run(f"twinsite snapshot remove {GUEST} at-{written} --yes")
        lab.run(f"twinsite backup {GUEST} --to /lab/state/multipath-backups")
        lab.run(f"twinsite restore {GUEST} --from /lab/state/multipath-backups --to ./{written}.raw --yes")
        require(int(lab.output(f"/lab/source/journal check {written}.raw")) >= written, "the backup lacks acknowledged writes")


def move_disk(lab: Lab) -> None:
    """To a LUN with a floating address and back."""
    lun.return_home(lab)
    run_once(lab, "floating", f"twinsite volume add {HOME}/{GUEST} --size 64M --yes")
    run_once(lab, "second", f"twinsite volume add {LUN}/{GUEST}-2 --size 64M --yes")
    with lun.under_load(lab) as (counter, _):
        for volume, kind, sessions in ((f"{HOME}/{GUEST}", "network", 0), (f"{LUN}/{GUEST}-2", "block", 4)):
            lab.run(f"twinsite move disk {GUEST} --to {volume} --yes")
            host = lun.guest_host(lab)
            require(kind in lab.run(f"virsh domblklist {GUEST} --details", host), f"the disk is not of type {kind}")
            found = lab.output("ls /sys/class/iscsi_session", host).split()
            require(len(found) == sessions, f"{host.name} has {len(found)} iSCSI sessions instead of {sessions}")
            counter.wait_for_writes()
        lab.run(f"twinsite vm migrate {GUEST} --yes --wait 120")


def conformance(lab: Lab) -> None:
    portal = addresses.on_fabric(lab.layout, lun.active_node(lab), FABRICS[0])
    script = (f"LIBISCSI_CHAP_USERNAME={lun.exported()['chap_user']} "
              f"/lab/source/compare-with-lio {volume_url(portal)} {lun.exported()['initiator']}")
    lun.run_with_password(lab, "LIBISCSI_CHAP_PASSWORD", script, timeout=1800)
    Counter(lab, GUEST).verify()


def unexport(lab: Lab) -> None:
    server = lab.server()
    lab.run(f"twinsite volume unexport {LUN}/data --initiator {lun.exported()['initiator']} --yes")
    wait_for("the server's sessions to end",
             lambda: "LOGGED_IN" not in lab.output("grep -rs . /sys/class/iscsi_session/*/state; true", server), 60)
    Counter(lab, GUEST).verify()
    remote.call(server, DISCONNECT, check=False)


def floating_client(lab: Lab) -> None:
    """A client's multipathd must also wait for a LUN with a floating address."""
    server, access = lab.server(), f"{HOME}/{GUEST} --initiator {lun.exported()['initiator']} --yes"
    run_once(lab, "floating", f"twinsite volume add {HOME}/{GUEST} --size 64M --yes")
    settings = json.loads(lab.output(f"twinsite volume export {access} --json"))["export"]
    device = f"/dev/disk/by-id/dm-uuid-mpath-{settings['wwid']}"
    lab.run(f"rm -f /etc/multipath/conf.d/twinsite-* && multipath -a {settings['wwid']} && multipathd reconfigure", server)
    lab.hosts.settle()
    lun.run_with_password(lab, "CHAP_PASSWORD", settings["settings"], export=settings)
    wait_for("the multipath device", lambda: lab.output(f"realpath -e {device}", server), 60, interval=1)
    with Fio(server, device) as fio:
        fio.wait_for_writes()
        network.set_node_link(server, False, ["storage"])
        time.sleep(OUTAGE)
        network.set_node_link(server, True, ["storage"])
        fio.wait_for_writes()
    require(fio.longest > OUTAGE - 5, "the outage did not affect fio")
    remote.call(server, DISCONNECT, check=False)
    lab.run(f"twinsite volume unexport {access}")


def stop(lab: Lab) -> None:
    lab.run(f"twinsite vm stop {GUEST} --force --yes --wait 120")
    for node in lab.layout.nodes.values():
        require("mpath-" not in lab.output("dmsetup info -c -o uuid", node), f"{node.name} still has a multipath device")


STEPS = (preflight, create, export, flushes, guest, moves, fabrics, late_writes, power_cut, partition, lost_paths, killed_guest,
         grow, backup, move_disk, conformance, unexport, floating_client, stop)
