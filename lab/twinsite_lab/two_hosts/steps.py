"""The quick start's two hosts without PDUs. PostgreSQL runs in the first site, and a counting guest in the second."""

import contextlib
import time
from collections.abc import Callable, Collection, Iterator

from .. import network, power, witness
from ..features.counter import Counter
from ..features.lab import RECOVERY, VM, Lab, documented, once, require, wait_for
from ..layout import current
from ..life_cycle import cluster
from .events import COUNTER, FIRST, SECOND, edit_topology, expecting

QUICK_START = "quick-start.md"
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


def play(lab: Lab, title: str, action: Callable[[], None], reset: Collection[str] = ()) -> None:
    """The database commits throughout, and restarts only with its host."""
    def with_repair() -> None:
        started = lab.guest_boot()
        with expecting(lab, title, reset):
            action()
            if FIRST in reset:
                wait_for("the database to restart", lambda: lab.guest_boot() != started, RECOVERY)
                lab.client.reconnect()

    with lab.committing() as measure:
        measure(title, with_repair, FIRST in reset)


@contextlib.contextmanager
def from_second_host(lab: Lab) -> Iterator[None]:
    lab.admin = lab.hosts.admin = lab.node(SECOND)
    try:
        yield
    finally:
        lab.admin = lab.hosts.admin = lab.node(FIRST)


def wait_for_guests(lab: Lab) -> None:
    Counter(lab, COUNTER).wait_for_writes(RECOVERY)
    lab.wait_for_guest()


def connect_witness(lab: Lab, up: bool) -> None:
    for site in lab.layout.sites:
        witness.set_wire(site, up)


def deploy(lab: Lab) -> None:
    def create() -> None:
        own, lab.layout.nodes = lab.layout.nodes, current().nodes
        cluster.prepare(lab.hosts)
        for name in lab.layout.nodes.keys() - own.keys():  # they join in the last step
            lab.output("sync", lab.node(name))
            lab.power_off(lab.node(name))
        lab.layout.nodes = own
        lab.hosts.provide_image(lab.image)
        init = documented(QUICK_START, f"twinsite init --site rz1={FIRST} ").replace("witness.example.com", witness.ADDRESS)
        require("--software-watchdog" in lab.run(init, status=1), "softdog was accepted without the option")
        init += " --software-watchdog"
        require("--single-link" in lab.run(f"{init} --cluster-network 10.77.1.0/24", status=1), "one link was accepted")
        require("a site failure" in lab.run(init).partition("An operator must")[0], "init does not say what survives")
        cluster.deploy(lab.hosts)

    once("cluster", create)
    once("guest", lambda: lab.hosts.run(documented(QUICK_START, "twinsite vm add")))
    once(COUNTER, lambda: Counter(lab, COUNTER).create(f"rz2/{COUNTER}"))
    wait_for_guests(lab)
    wait_for("the witness to know both LUNs", lambda: not lab.query("status")["arbiter"]["unproven"], RECOVERY)
    lab.run("twinsite status")
    edit_topology(lab, ".policy.failback_delay = 0")  # shortens the repairs
    lab.run("twinsite sync --yes && twinsite apply --yes")


def stop_in_maintenance(lab: Lab) -> None:
    """The guest outlives its host's cluster services, so that host must neither reset nor be presumed dead."""
    def action() -> None:
        lab.run("crm_attribute --name maintenance-mode --update true && crm_resource --wait")
        lab.run("systemctl stop corosync", lab.node(SECOND))
        time.sleep(PRESUMED_DEAD)
        require(not lab.query("status")["arbiter"]["hosts"][SECOND]["dead"], f"{SECOND} is presumed dead, but its guest runs")
        wait_for_guests(lab)
        lab.run("systemctl start pacemaker", lab.node(SECOND))
        lab.wait_for_nodes()
        lab.run("crm_resource --wait && crm_attribute --name maintenance-mode --delete")

    play(lab, "cluster stop in maintenance mode", action)


def witness_outage(lab: Lab) -> None:
    def action() -> None:
        connect_witness(lab, False)
        time.sleep(10)
        lab.run("systemctl kill twinsite-watchdog")
        refusal = lab.run(f"twinsite maintain --reboot --nodes {SECOND} --yes", status=1)
        require("restore the witness's vote" in refusal, "maintain does not name the witness")
        connect_witness(lab, True)
        wait_for("the witness's vote", lambda: "A,V" in lab.output("corosync-quorumtool | grep local"), 8, interval=0.5)

    play(lab, "maintenance without the witness", action)


def partition(lab: Lab) -> None:
    def action() -> None:
        network.set_intersite(False)
        time.sleep(PRESUMED_DEAD)
        Counter(lab, COUNTER).wait_for_writes()
        require(lab.client.committed_since(time.monotonic() - 10), "the database does not commit")

    play(lab, "partition", action)


def power_failure(lab: Lab) -> None:
    def fail(host: str, vm: str) -> None:
        began = time.monotonic()
        lab.power_off(lab.node(host))
        wait_for(f"{vm} to start", lambda: lab.hosts.location(vm).name != host, RECOVERY, interval=1)
        print(f"\nRESULT {vm} runs {time.monotonic() - began:.0f} s after the power failure", flush=True)

    play(lab, f"power failure of {SECOND}", lambda: fail(SECOND, f"vm_{COUNTER}"), [SECOND])
    with from_second_host(lab):
        play(lab, f"power failure of {FIRST}", lambda: fail(FIRST, VM), [FIRST])


def frozen_kernel(lab: Lab) -> None:
    """The lab resets the host, because softdog freezes with it."""
    def action() -> None:
        power.switch(lab.node(FIRST), "hang")
        wait_for("the guest to start", lambda: lab.host().name == SECOND, RECOVERY)
        power.switch(lab.node(FIRST), "reset")

    with from_second_host(lab):
        play(lab, "frozen kernel", action, [FIRST])


def failed_stop(lab: Lab) -> None:
    """The host has quorum, so its arbiter has to reset it."""
    def action() -> None:
        boots = Counter(lab, COUNTER).boots()
        lab.script(UNSTOPPABLE)
        wait_for("the guest to restart", lambda: Counter(lab, COUNTER).boots() > boots, RECOVERY)
        lab.repair()
        lab.script("for id in stuck-location stuck; do cibadmin --delete --xpath \"//*[@id='$id']\"; done")

    play(lab, "failed stop", action, [SECOND])


def host_and_witness(lab: Lab) -> None:
    def action() -> None:
        boot = lab.output("cat /proc/sys/kernel/random/boot_id")
        lab.run(f"ssh {witness.ADDRESS} sh -e <<'END'\n{REINSTALL}\nEND")
        lab.power_off(lab.node(SECOND))
        wait_for("the survivor to reset", lambda: lab.output("cat /proc/sys/kernel/random/boot_id") != boot, RECOVERY)
        wait_for("Pacemaker", lambda: FIRST in lab.output("crm_mon -1 | grep 'Current DC'"), RECOVERY)
        require("--new-witness" in lab.run(f"twinsite go-live --without {SECOND} --yes", status=3), "go-live gives no remedy")
        command = documented("isolation.md", "twinsite go-live --without").replace("witness2.example.com", NEW_WITNESS)
        lab.run(command)
        wait_for_guests(lab)

    play(lab, "loss of a host and the witness", action, [FIRST, SECOND])


def growth(lab: Lab) -> None:
    def action() -> None:
        lab.type(QUICK_START, "twinsite node add")
        require(set(lab.query("status")["arbiter"]["hosts"]) == set(lab.layout.nodes), "the arbiter does not know all hosts")

    lab.layout.nodes = current().nodes
    lab.reconnect()
    for node in lab.layout.nodes.values():
        lab.output("systemctl is-system-running --wait || true", node)
    play(lab, "growth to four hosts", action)


STEPS = (deploy, stop_in_maintenance, witness_outage, partition, power_failure, frozen_kernel, failed_stop, host_and_witness,
         growth)
