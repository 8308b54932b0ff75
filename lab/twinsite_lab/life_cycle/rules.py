"""Manual moves, placement rules, restart policies and scheduled balancing."""

import json
import shlex
import time
from typing import Any

from .. import remote
from .lab import GUEST, VM, Lab, require, wait_for

PAGE = "placement-rules.md"
TOPOLOGY = "/etc/twinsite/topology.json"
PREFERRED, OTHER = "rz1-a", "rz1-b"


def write_topology(lab: Lab, text: str) -> None:
    remote.call(lab.admin, f"printf %s {shlex.quote(text)} >{TOPOLOGY}")


def with_settings(text: str, **settings: Any) -> str:
    topology = json.loads(text)
    topology["vms"][GUEST].update(settings)
    topology["balance"] = {"max_moves": 1}
    return json.dumps(topology, indent=2)


def apply(lab: Lab) -> None:
    lab.type(PAGE, "twinsite sync")
    lab.type(PAGE, "twinsite apply")


def wait_for_attribute(lab: Lab, name: str, host: str = PREFERRED) -> None:
    path = f"./node_attributes/node[@name='{host}']/attribute[@name='{name}']"
    wait_for(f"{name} on {host}", lambda: lab.hosts.status().findall(path), 90)


def wait_until_disabled(lab: Lab) -> None:
    path = f"./resources/resource[@id='{VM}'][@role='Stopped'][@target_role='Stopped']"
    wait_for("the VM to be disabled", lambda: lab.hosts.status().findall(path), 180)
    lab.hosts.settle()


def move_with_pcs(lab: Lab) -> None:
    if lab.host().name != PREFERRED:
        lab.run(f"twinsite vm migrate {GUEST} --to {PREFERRED} --yes")
    wait_for_attribute(lab, "twinsite-settled")
    lab.type(PAGE, "pcs resource move")
    wait_for_attribute(lab, f"twinsite-moved-{VM}")
    time.sleep(5)
    lab.hosts.settle()
    require(lab.host().name == OTHER, "the VM did not stay where pcs moved it")


def return_after_drain(lab: Lab, original: str) -> None:
    """A smaller storage host makes the other one the preferred host, whose drain moves no LUN."""
    topology = json.loads(original)
    topology["nodes"][PREFERRED]["memory_mib"] = topology["nodes"][OTHER]["memory_mib"] - 1
    write_topology(lab, json.dumps(topology, indent=2))
    apply(lab)
    wait_for_attribute(lab, "twinsite-settled", OTHER)
    lab.run(f"twinsite drain node {OTHER} --yes --wait 300")
    require(lab.host().name == PREFERRED, "the drain did not move the VM")
    lab.run(f"twinsite undrain node {OTHER} --yes --wait 300")
    wait_for("the VM to return", lambda: lab.host().name == OTHER, 120)
    lab.hosts.settle()


def restrict_hosts(lab: Lab, original: str) -> None:
    write_topology(lab, with_settings(original, allowed_hosts=[OTHER], host=PREFERRED))
    require("placement-rules-conflict" in lab.type(PAGE, "twinsite check", status=1), "check missed the contradiction")
    write_topology(lab, with_settings(original, allowed_hosts=[OTHER], on_failure="stop", on_shutdown="stop"))
    require("on_failure" in lab.type(PAGE, "twinsite whatif", status=1), "whatif ignored the restart policy")
    apply(lab)
    refusal = lab.run(f"! twinsite vm migrate {GUEST} --to {PREFERRED} --yes")
    require("allowed_hosts" in refusal, "the refusal does not name the rule")
    require("runs the schedule" in lab.type(PAGE, "twinsite balance --scheduled", on=lab.host()), "two nodes balance")


def stay_stopped(lab: Lab) -> None:
    lab.run(f"virsh shutdown {GUEST}", on=lab.host())
    wait_until_disabled(lab)
    lab.type(PAGE, "twinsite vm start")
    lab.run(f"kill -KILL $(cat /run/libvirt/qemu/{GUEST}.pid)", on=lab.host())
    wait_until_disabled(lab)


def run(lab: Lab) -> None:
    original = remote.call(lab.admin, f"cat {TOPOLOGY}").stdout
    try:
        with lab.uninterrupted():
            move_with_pcs(lab)
            return_after_drain(lab, original)
            restrict_hosts(lab, original)
        stay_stopped(lab)
    finally:
        write_topology(lab, original)
        apply(lab)
    lab.type(PAGE, "twinsite vm start")
    lab.wait_for_guest()
