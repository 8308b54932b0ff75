"""A rendered cluster in Pacemaker's scheduler. Runs in the Debian root."""

import json
import re
import subprocess
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

CIB = Path("/tmp/cib.xml")
TOPOLOGY = Path("/tmp/topology.json")
STORAGE = ("rz1-a", "rz2-a")
EMPTY_CLONES = ("twinsite-spread-", "twinsite-rank-")


def run(*words: str) -> str:
    done = subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=120)
    assert done.returncode == 0, f"{words} exited with {done.returncode}: {done.stdout[-2000:]}"
    return done.stdout


def two_sites(hosts: int, memory_mib: int, **policy: object) -> Any:
    """HOSTS compute hosts per site, named rz1-a, rz1-b..., and no LUNs or VMs yet."""
    topology: Any = {"cluster": "test", "sites": {"rz1": {}, "rz2": {}}, "nodes": {}, "pdus": {}, "luns": {}, "vms": {},
                     "policy": policy}
    witness = {"majority": {"address": "192.0.2.9"}, "arbitrated": {"host": "192.0.2.9"}}.get(str(policy.get("isolation")))
    if witness:
        topology["witness"] = witness
    for number, site in enumerate(topology["sites"], 1):
        topology["pdus"][f"pdu-{site}"] = {"site": site, "address": f"10.0.0.{number}",
                                           "snmp": {"version": "2c", "secret_file": "/secret"}}
        for index in range(hosts):
            topology["nodes"][f"{site}-{'abcd'[index]}"] = {
                "site": site, "roles": ["compute"] + ["storage"] * (index == 0), "memory_mib": memory_mib, "reserve_mib": 0,
                "addresses": {"cluster": [f"10.0.1.{number}{index}"]},
                "power": [{"pdu": f"pdu-{site}", "outlet": str(index + 1)}],
                **({"watchdog": "/dev/watchdog"} if witness else {})}
    return topology


def add_lun(topology: Any, name: str, home: str, converged: bool = False) -> None:
    index = len(topology["luns"])
    lun = topology["luns"][name] = {"home": home, "mirror": {
        "nodes": {node: f"/dev/vg0/{name}" for node in STORAGE}, "device": f"/dev/drbd{index}", "port": 7789 + index}}
    if not converged:
        lun.update(target={"iqn": f"iqn.2003-01.org.example:{name}"}, address={"ip": f"10.0.1.{100 + index}", "prefix": 24})


class Cluster:
    """All nodes are up and both replicas are good, but nothing has started."""

    def __init__(self, topology: Any) -> None:
        self.topology = topology
        self.hosts: dict[str, str] = {}  # of the VMs and LUN targets that run, by resource
        TOPOLOGY.write_text(json.dumps(topology))
        self.cib = ElementTree.fromstring(run("twinsite", "--topology", str(TOPOLOGY), "render", "--format", "cib"))
        self.cib.set("have-quorum", "1")
        for node in topology["nodes"]:
            self.join(node)

    def section(self, path: str) -> ElementTree.Element:
        found = self.cib.find(path)
        assert found is not None, path
        return found

    def join(self, node: str) -> None:
        """As after a boot and its probes, which would take most of a simulation's time."""
        status = self.section("status")
        status[:] = [each for each in status if each.get("uname") != node]
        number = self.section(f"configuration/nodes/node[@uname='{node}']").attrib["id"]
        state = ElementTree.SubElement(status, "node_state", id=number, uname=node, in_ccm="true", crmd="online",
                                       join="member", expected="member")
        attributes = ElementTree.SubElement(state, "transient_attributes", id=number)
        ElementTree.SubElement(attributes, "instance_attributes", id=f"status-{number}")
        history = ElementTree.SubElement(ElementTree.SubElement(state, "lrm", id=number), "lrm_resources")
        for primitive in self.cib.iterfind("configuration//primitive"):
            if not primitive.attrib["id"].startswith(EMPTY_CLONES):
                key = "1:1:7:00000000-0000-0000-0000-000000000000"
                ElementTree.SubElement(ElementTree.SubElement(history, "lrm_resource", primitive.attrib), "lrm_rsc_op", {
                    "id": primitive.attrib["id"] + "_last_0", "operation": "monitor", "interval": "0", "call-id": "1",
                    "rc-code": "7", "op-status": "0", "transition-key": key, "transition-magic": f"0:7;{key}",
                    "on_node": node})
        for lun in self.topology["luns"] if node in STORAGE else ():
            self.set_attribute(node, f"master-mirror_{lun}", "10000")

    def set_attribute(self, node: str, name: str, value: str) -> None:
        pairs = self.section(f"status/node_state[@uname='{node}']/transient_attributes/instance_attributes")
        pairs[:] = [pair for pair in pairs if pair.get("name") != name]
        ElementTree.SubElement(pairs, "nvpair", id=f"{node}-{name}", name=name, value=value)

    def add_constraint(self, xml: str) -> None:
        self.section("configuration/constraints").append(ElementTree.fromstring(xml))

    def transition(self, *events: str) -> list[str]:
        """Executes one transition, and returns the lines of its summary."""
        CIB.write_bytes(ElementTree.tostring(self.cib))
        output = run("crm_simulate", "-x", str(CIB), "-O", str(CIB), "-S", *events)
        self.cib = ElementTree.parse(CIB).getroot()
        summary, _, rest = output.partition("Transition Summary")[2].partition("Executing Cluster Transition")
        executed, _, status = rest.partition("Revised Cluster Status")
        assert not any(prefix in executed for prefix in EMPTY_CLONES), executed
        self.hosts = dict(re.findall(r"\* (vm_\w+|target_\w+)\s.*Started (\S+)", status))
        return [" ".join(line.split()) for line in re.findall(r"\* (.*)", summary)]

    def rest(self, *events: str) -> None:
        """Executes transitions until one is empty."""
        summaries = [self.transition(*events)]
        while summaries[-1]:
            assert len(summaries) < 6, f"the cluster does not come to rest: {summaries[-2:]}"
            summaries.append(self.transition())

    def vms(self) -> dict[str, str]:
        return {resource.removeprefix("vm_"): host for resource, host in self.hosts.items() if resource.startswith("vm_")}

    def preferred_hosts(self) -> dict[str, str]:
        return {each.attrib["rsc"].removeprefix("vm_"): each.attrib["node"] for each in self.cib.iter("rsc_location")
                if each.attrib["id"].startswith("twinsite-host-")}
