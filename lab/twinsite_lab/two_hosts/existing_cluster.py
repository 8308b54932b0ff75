"""A keep-home cluster with PDUs gains a witness, and tests its fence devices."""

import re

from .. import pdu, witness
from ..features.counter import Counter
from ..features.lab import RECOVERY, Lab, documented, once, require, wait_for
from ..life_cycle import cluster
from .events import COUNTER, FIRST, SECOND, are_armed, edit_topology, expecting

# When the hosts have their new configuration, but no arbiter yet.
KILLED = f"""\
{{command}} &
until ssh {SECOND} grep -q 'model: arbiter' /etc/corosync/corosync.conf; do kill -0 $!; sleep 0.2; done
kill -KILL $!"""
RESULTS = "/var/lib/twinsite/fencing-tests"
WATCHDOG = "/usr/libexec/twinsite/twinsite-watchdog"


def keep_home(lab: Lab) -> None:
    def create() -> None:
        cluster.prepare(lab.hosts)
        lab.run(re.sub(r",rz.-b| --outlet rz.-b=\S+", "", documented("quick-start.md", "twinsite init")))
        edit_topology(lab, ".policy.failback_delay = 0")
        cluster.deploy(lab.hosts)

    once("cluster", create)
    once(COUNTER, lambda: Counter(lab, COUNTER).create(f"rz2/{COUNTER}"))
    Counter(lab, COUNTER).wait_for_writes(RECOVERY)


def add_witness(lab: Lab) -> None:
    command = documented("deployment.md", "twinsite witness add").replace("witness.example.com", witness.ADDRESS)
    with expecting(lab, "witness add, killed once"):
        require("--software-watchdog" in lab.run(command, status=1), "softdog was accepted without the option")
        command += " --software-watchdog"
        require("cluster node" in lab.run(command.replace(witness.ADDRESS, SECOND), status=1), "a node can be the witness")
        print(lab.script(KILLED.format(command=command)), flush=True)
        Counter(lab, COUNTER).wait_for_writes()
        lab.run(command)
        lab.run("twinsite status")


def site_failover(lab: Lab) -> None:
    with expecting(lab, "site failure", [SECOND]):
        pdu.freeze("pdu-rz2", "hang")
        lab.power_off(lab.node(SECOND))
        Counter(lab, COUNTER).wait_for_writes(RECOVERY)
        pdu.freeze("pdu-rz2", "resume")


def untested(lab: Lab) -> dict[str, str]:
    return {each["where"]: each["problem"] for each in lab.query("check --live")["findings"]
            if each["code"] == "fencing-untested"}


def fencing_tests(lab: Lab) -> None:
    def wire(outlet: int) -> None:
        edit_topology(lab, f'.nodes["{SECOND}"].power[1].outlet = "{outlet}"')

    require(set(untested(lab)) == {FIRST, SECOND}, "a device counts as tested although it never reset its host")
    with expecting(lab, "fencing test", [SECOND], drained=True):
        lab.run("twinsite deploy --yes --test-fencing")
    require(set(untested(lab)) == {FIRST}, "the tests were not recorded")
    with expecting(lab, "fencing test with a wrong outlet"):
        wire(5)
        require(untested(lab).get(SECOND, "").endswith("its outlets"), "the result has outlasted the wiring")
        require("kept running" in lab.run(f"twinsite deploy --yes --test-only {SECOND}:pdu", status=1), "the test passed")
        wire(2)
        lab.wait_for_nodes()
        lab.run(f"twinsite undrain node {SECOND} --yes && twinsite deploy --yes")


def slow_watchdog(lab: Lab) -> None:
    """The result is that of a slow device; stock_hosts measures one."""
    def record(milliseconds: int) -> None:
        lab.run(f"echo '{milliseconds} watchdog /dev/watchdog1' >{RESULTS} && {WATCHDOG} end-test /dev/watchdog1",
                lab.node(SECOND))

    with expecting(lab, "slow watchdog"):
        record(19_000)
        wait_for("the host to be unarmed", lambda: not are_armed(lab), 30)
        require("watchdog-too-slow" in lab.run("twinsite check --live", status=1), "check does not report it")
        record(10_100)


STEPS = (keep_home, add_witness, site_failover, fencing_tests, slow_watchdog)
