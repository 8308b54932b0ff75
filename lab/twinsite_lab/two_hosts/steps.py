"""The steps, in order. Each host has a LUN and a guest."""

import contextlib
import re
import time
from collections.abc import Collection, Iterator

from .. import instances, network, pdu, power, witness
from ..features.counter import Counter
from ..features.lab import RECOVERY, Lab, documented, once, require, wait_for
from ..life_cycle import cluster

FIRST, SECOND = "rz1-a", "rz2-a"
GUESTS = {"web": "rz1/web", "db": "rz2/db"}
NEW_WITNESS = "10.77.1.8"
PRESUMED_DEAD = 45  # seconds; more than an armed host gets
# The same machine, with an empty disk and a new address.
REINSTALL = f"""\
systemctl disable --now etcd
rm -r /var/lib/etcd/* /etc/twinsite-witness /etc/systemd/system/etcd.service.d
systemctl daemon-reload
ip address add {NEW_WITNESS}/24 dev $(ip -o address show to {witness.ADDRESS} | cut -d" " -f2)"""

UNSTOPPABLE = f"""\
cibadmin --create --scope resources --xml-text '<primitive id="stuck" class="ocf" provider="pacemaker" type="Dummy">
    <meta_attributes id="stuck-meta"><nvpair id="stuck-role" name="target-role" value="Stopped"/></meta_attributes>
    <instance_attributes id="stuck-slow"><nvpair id="stuck-sleep" name="op_sleep" value="3"/></instance_attributes>
    <operations><op id="stuck-stop" name="stop" interval="0" timeout="1s"/></operations></primitive>'
cibadmin --create --scope constraints --xml-text '<rsc_location id="stuck-location" rsc="stuck" node="{SECOND}" score="100"/>'
crm_resource --resource stuck --meta --set-parameter target-role --parameter-value Started
crm_resource --wait
crm_resource --resource stuck --meta --set-parameter target-role --parameter-value Stopped"""


@contextlib.contextmanager
def expecting(lab: Lab, title: str, restarted: Collection[str] = (), reset: Collection[str] = ()) -> Iterator[None]:
    """Only these guests restart, and only these hosts. No write is lost."""
    guests = [Counter(lab, name) for name in GUESTS]
    boots, hosts = [each.boots() for each in guests], lab.hosts.boot_ids()
    yield
    instances.require_single(lab.layout)
    lab.repair()
    lab.hosts.wait_for_failback()
    wait_for("both hosts to be armed", lambda: are_armed(lab), RECOVERY)
    for each, before in zip(guests, boots):
        each.verify()
        restarts = each.boots() - before
        require(restarts == (each.name in restarted), f"{title}: {each.name} restarted {restarts} times")
    rebooted = {name for name, old, new in zip(lab.layout.nodes, hosts, lab.hosts.boot_ids()) if old != new}
    require(rebooted == set(reset), f"{title}: these hosts were reset: {sorted(rebooted)}")
    print(f"\nRESULT {title}: no write lost; restarted: {', '.join([*reset, *restarted]) or 'nothing'}", flush=True)


def are_armed(lab: Lab) -> bool:
    status = lab.query("status")
    heard = status["arbiter"]["witness"] and all(host["lease"] for host in status["arbiter"]["hosts"].values())
    return bool(heard) and all(each["code"] != "watchdog-unarmed" for each in status["findings"])


def wait_for_guests(lab: Lab) -> None:
    for name in GUESTS:
        Counter(lab, name).wait_for_writes(RECOVERY)


def connect_witness(lab: Lab, up: bool) -> None:
    for site in lab.layout.sites:
        witness.set_wire(site, up)


def deploy(lab: Lab) -> None:
    def create() -> None:
        cluster.prepare(lab.hosts)
        init = re.sub(r",rz.-b| --outlet rz.-b=\S+", "", documented("quick-start.md", "twinsite init"))
        lab.run(f"{init} --witness {witness.ADDRESS}")
        # softdog; /dev/watchdog belongs to user-mode Linux.
        edit = '.policy.failback_delay = 0 | .nodes[].watchdog = "/dev/watchdog1"'
        lab.run(f"jq '{edit}' {cluster.TOPOLOGY} >edited && cat edited >{cluster.TOPOLOGY}")
        cluster.deploy(lab.hosts)

    once("cluster", create)
    for name, volume in GUESTS.items():
        once(name, lambda: Counter(lab, name).create(volume))
    wait_for_guests(lab)
    wait_for("the witness to know both LUNs", lambda: not lab.query("status")["arbiter"]["unproven"], RECOVERY)


def stop_in_maintenance(lab: Lab) -> None:
    """The guest outlives its host's cluster services, so that host must neither reset nor be presumed dead."""
    with expecting(lab, "cluster stop in maintenance mode"):
        lab.run("crm_attribute --name maintenance-mode --update true && crm_resource --wait")
        lab.run("systemctl stop corosync", lab.node(SECOND))
        time.sleep(PRESUMED_DEAD)
        require(not lab.query("status")["arbiter"]["hosts"][SECOND]["dead"], f"{SECOND} is presumed dead, but its guest runs")
        wait_for_guests(lab)
        lab.run("systemctl start pacemaker", lab.node(SECOND))
        lab.wait_for_nodes()
        lab.run("crm_resource --wait && crm_attribute --name maintenance-mode --delete")


def witness_outage(lab: Lab) -> None:
    with expecting(lab, "maintenance without the witness"):
        connect_witness(lab, False)
        time.sleep(10)
        lab.run("systemctl kill twinsite-watchdog")
        refusal = lab.run(f"twinsite maintain --reboot --nodes {SECOND} --yes", status=1)
        require("restore the witness's vote" in refusal, "maintain does not name the witness")
        connect_witness(lab, True)
        wait_for("the witness's vote", lambda: "A,V" in lab.output("corosync-quorumtool | grep local"), 8, interval=0.5)


def partition(lab: Lab) -> None:
    with expecting(lab, "partition"):
        network.set_intersite(False)
        time.sleep(PRESUMED_DEAD)
        wait_for_guests(lab)


@contextlib.contextmanager
def without_pdus(lab: Lab) -> Iterator[None]:
    for name in lab.layout.topology["pdus"]:
        pdu.freeze(name, "hang")
    try:
        yield
    finally:
        for name in lab.layout.topology["pdus"]:
            pdu.freeze(name, "resume")


def power_failure(lab: Lab) -> None:
    with expecting(lab, "power failure", ["db"], [SECOND]), without_pdus(lab):
        began = time.monotonic()
        lab.power_off(lab.node(SECOND))
        wait_for_guests(lab)
        print(f"\nRESULT both guests write {time.monotonic() - began:.0f} s after the power failure", flush=True)


def frozen_kernel(lab: Lab) -> None:
    """The lab resets the host, because softdog freezes with it."""
    with expecting(lab, "frozen kernel", ["db"], [SECOND]), without_pdus(lab):
        power.switch(lab.node(SECOND), "hang")
        wait_for_guests(lab)
        power.switch(lab.node(SECOND), "reset")


def failed_stop(lab: Lab) -> None:
    """The host has quorum, so its arbiter has to reset it."""
    with expecting(lab, "failed stop", ["db"], [SECOND]), without_pdus(lab):
        boots = Counter(lab, "db").boots()
        lab.script(UNSTOPPABLE)
        wait_for("the guest to restart", lambda: Counter(lab, "db").boots() > boots, RECOVERY)
        lab.repair()
        lab.script("for id in stuck-location stuck; do cibadmin --delete --xpath \"//*[@id='$id']\"; done")


def host_and_witness(lab: Lab) -> None:
    with expecting(lab, "loss of a host and the witness", GUESTS, [FIRST, SECOND]), without_pdus(lab):
        boot = lab.output("cat /proc/sys/kernel/random/boot_id")
        lab.run(f"ssh {witness.ADDRESS} sh -e <<'END'\n{REINSTALL}\nEND")
        lab.power_off(lab.node(SECOND))
        wait_for("the survivor to reset", lambda: lab.output("cat /proc/sys/kernel/random/boot_id") != boot, RECOVERY)
        wait_for("Pacemaker", lambda: FIRST in lab.output("crm_mon -1 | grep 'Current DC'"), RECOVERY)
        require("--new-witness" in lab.run(f"twinsite go-live --without {SECOND} --yes", status=3), "go-live gives no remedy")
        command = documented("isolation.md", "twinsite go-live --without").replace("witness2.example.com", NEW_WITNESS)
        lab.run(command)
        wait_for_guests(lab)


STEPS = (deploy, stop_in_maintenance, witness_outage, partition, power_failure, frozen_kernel, failed_stop, host_and_witness)
