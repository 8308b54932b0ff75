"""Compares the rendered placement rules and whatif with Pacemaker's scheduler. Runs in the Debian root."""

import copy
import json
import os
import subprocess
import time
import unittest
from pathlib import Path
from xml.etree import ElementTree

CIB = "/tmp/cib.xml"
TOPOLOGY = Path("/tmp/topology.json")
os.environ["CIB_file"] = CIB


def run(*words, check=True):
    return subprocess.run(words, stdout=subprocess.PIPE, text=True, check=check, timeout=60).stdout


def twinsite(*words, check=True):
    return run("twinsite", "--topology", str(TOPOLOGY), *words, check=check)


def example(third_hosts=False, **rule):
    topology = json.loads(Path("/files/example.json").read_text())
    for site in "12" if third_hosts else "":
        node = topology["nodes"][f"rz{site}-c"] = copy.deepcopy(topology["nodes"][f"rz{site}-b"])
        node.pop("id", None)
        node["addresses"] = {"cluster": [f"10.77.1.{site}9", f"10.77.2.{site}9"]}
        node["power"][0]["outlet"] = "9"
    if rule:
        topology["anti_affinity"] = {"pair": {"vms": ["rot", "rosa"], **rule}}
    return topology


def set_attribute(node, name, value):
    run("crm_attribute", "-N", node, "-l", "reboot", "-n", name, "-v", value)


def transition(*events):
    """Executes one transition, and returns the host of each running VM."""
    status = run("crm_simulate", "-x", CIB, "-O", CIB, "-S", *events).partition("Revised Cluster Status")[2]
    rows = [line.split() for line in status.splitlines() if "ocf:twinsite:vm" in line and "Started" in line]
    return {row[1].removeprefix("vm_"): row[-1] for row in rows}


def start(topology):
    TOPOLOGY.write_text(json.dumps(topology))
    Path(CIB).write_text(twinsite("render", "--format", "cib"))
    transition("-q", "true", *[f"--node-up={node}" for node in topology["nodes"]])
    for node in ("rz1-a", "rz2-a"):
        for lun in topology["luns"]:
            set_attribute(node, f"master-mirror_{lun}", "10000")
    return transition()


def predicted(*failure):
    outcome = json.loads(twinsite("--json", "whatif", *failure, check=False))
    return {vm["vm"]: vm["to"] for vm in outcome.get("after_go_live", outcome)["vms"] if vm["to"]}


class Rules(unittest.TestCase):
    def compare(self, topology, expected):
        """EXPECTED: for each failure, the hosts of rot and rosa."""
        self.assertEqual(start(topology), predicted())
        healthy = Path(CIB).read_text()
        for failure, hosts in expected.items():
            with self.subTest(failure):
                Path(CIB).write_text(healthy)
                lost = [node for node in topology["nodes"] if node.startswith(failure.partition(":")[2])]
                actual = transition(*[f"--node-fail={node}" for node in lost])
                self.assertEqual((actual.get("rot"), actual.get("rosa")), hosts)
                self.assertEqual(predicted("--fail", failure), actual)
                self.assertEqual(transition(), actual, "the placement is not stable")

    def test_a_rule_gives_way_if_the_site_has_no_other_host(self):
        self.compare(example(scope="host"), {"node:rz1-b": ("rz1-a", "rz1-a"), "site:rz1": ("rz2-a", "rz2-b")})

    def test_a_rule_outweighs_free_memory(self):
        topology = example(third_hosts=True, scope="host")
        topology["nodes"]["rz1-a"]["memory_mib"] = topology["nodes"]["rz2-a"]["memory_mib"] = 9000
        self.compare(topology, {"node:rz1-b": ("rz1-a", "rz1-c"), "node:rz1-a": ("rz2-a", "rz2-b")})

    def test_a_rule_stops_nothing_if_the_other_host_is_full(self):
        topology = example(scope="host")
        topology["policy"]["overflow"] = False
        topology["nodes"]["rz2-b"]["memory_mib"] = 390
        self.compare(topology, {"site:rz1": ("rz2-a", "rz2-a")})

    def test_a_strict_rule_moves_a_vm_to_the_other_site(self):
        self.compare(example(strict=True), {"node:rz1-b": ("rz1-a", "rz2-b")})

    def test_a_strict_rule_stops_the_vm_of_lower_priority(self):
        topology = example(strict=True)
        topology["policy"]["overflow"] = False
        self.compare(topology, {"node:rz1-b": ("rz1-a", None)})
        topology["vms"]["rosa"]["priority"] = 20
        self.compare(topology, {"node:rz1-b": (None, "rz1-a")})

    def test_a_strict_rule_holds_in_a_group(self):
        topology = example(strict=True)
        topology["policy"]["overflow"] = False
        topology["vms"]["rot"]["group"] = "shop"
        topology["vms"]["rosa"].update(group="shop", priority=20)
        self.compare(topology, {"node:rz1-b": ("rz1-a", None)})

    def test_a_strict_rule_evicts_a_predictable_partner(self):
        topology = example(strict=True, vms=["rot", "blau", "cyan"])
        topology["vms"]["rosa"]["priority"] = 20
        self.compare(topology, {"site:rz1": ("rz2-a", "rz2-b")})

    def test_a_site_rule_falls_back_to_different_hosts(self):
        self.compare(example(scope="site", vms=["rot", "blau"]), {"site:rz1": ("rz2-b", "rz2-a")})

    def test_a_strict_site_rule_prevents_site_failover(self):
        topology = example(scope="site", strict=True, vms=["rot", "blau"])
        self.compare(topology, {"site:rz1": (None, "rz2-a"), "node:rz1-a": ("rz1-b", "rz2-a")})

    def test_allowed_hosts(self):
        topology = example()
        topology["vms"]["rot"]["allowed_hosts"] = ["rz1-b", "rz2-b"]
        topology["vms"]["rosa"]["allowed_hosts"] = ["rz1-b"]
        self.compare(topology, {"node:rz1-b": ("rz2-b", None), "node:rz1-a": ("rz2-b", "rz1-b")})

    def test_applying_a_rule_migrates_one_vm(self):
        topology = example(strict=True)
        topology["nodes"]["rz1-a"]["memory_mib"] = 9000
        start({**topology, "anti_affinity": {}})
        TOPOLOGY.write_text(json.dumps(topology))
        movements = json.loads(twinsite("--json", "apply", "--yes"))["movements"]
        self.assertEqual([(each["resource"], each["kind"], each["to"]) for each in movements], [("vm_rosa", "migrate", "rz1-b")])

    def test_live_whatif_knows_the_restart_policy(self):
        topology = example()
        topology["vms"]["rot"]["on_failure"] = "stop"
        start(topology)
        live = json.loads(twinsite("--json", "whatif", "--live", "--fail", "node:rz1-a", check=False))
        self.assertEqual((live["failed_nodes"], live["vms_down"]), (["rz1-a"], ["rot"]))
        self.assertEqual([vm["fate"] for vm in live["vms"]], ["stops", "migrates", "stays", "stays"])
        self.assertEqual([(lun["fate"], *lun["promoted_on"]) for lun in live["luns"]], [("moves", "rz2-a"), ("stays", "rz2-a")])


class ManualMoves(unittest.TestCase):
    """rosa prefers rz1-b, whose twinsited is real. Its attributes are written to the CIB file."""

    def setUp(self):
        for name, script in (("crm_node", "echo rz1-b"), ("attrd_updater", 'exec crm_attribute -N rz1-b -l reboot "$@"')):
            Path("/usr/sbin", name).write_text(f"#!/bin/sh\n{script}\n")
        self.topology = example(third_hosts=True)
        start(self.topology)
        run("cibadmin", "--modify", "--xml-text", '<cib dc-uuid="1"/>')
        self.daemon_sets({"twinsite-settled"})

    def daemon_sets(self, expected):
        def attributes():
            try:
                pairs = ElementTree.parse(CIB).findall("status/node_state[@uname='rz1-b']//nvpair")
            except ElementTree.ParseError:  # it is being written
                return None
            return {pair.get("name") for pair in pairs if pair.get("name").startswith("twinsite-")}

        deadline = time.monotonic() + 25
        with subprocess.Popen(["twinsited"]) as daemon:
            while attributes() != expected and time.monotonic() < deadline:
                time.sleep(0.05)
            daemon.kill()
        self.assertEqual(attributes(), expected)

    @staticmethod
    def move(host):
        run("crm_resource", "--move", "-r", "vm_rosa", "-N", host)
        transition()

    @staticmethod
    def host_after_clear():
        run("crm_resource", "--clear", "-r", "vm_rosa")
        return transition()["rosa"]

    def test_the_simulation_that_pcs_runs_before_a_move_passes(self):
        for host in ("rz1-a", "rz1-c", "rz1-b"):
            self.move(host)
            self.assertEqual(self.host_after_clear(), host)

    def test_a_moved_vm_stays_through_a_standby_of_its_old_host(self):
        self.move("rz1-a")
        self.daemon_sets({"twinsite-settled", "twinsite-moved-vm_rosa"})
        self.assertEqual(self.host_after_clear(), "rz1-a")
        set_attribute("rz1-b", "standby", "on")
        self.daemon_sets({"twinsite-moved-vm_rosa"})
        set_attribute("rz1-b", "standby", "off")
        self.assertEqual(transition()["rosa"], "rz1-a")
        self.move("rz1-b")
        self.daemon_sets({"twinsite-settled"})

    def test_a_displaced_vm_returns(self):
        set_attribute("rz1-b", "standby", "on")
        self.assertEqual(transition()["rosa"], "rz1-c")
        set_attribute("rz1-b", "standby", "off")
        self.daemon_sets(set())
        self.assertEqual(transition()["rosa"], "rz1-b")

    def test_a_vm_with_a_host_returns(self):
        self.topology["vms"]["rosa"]["host"] = "rz1-b"
        TOPOLOGY.write_text(json.dumps(self.topology))
        twinsite("apply", "--yes")
        self.move("rz1-a")
        self.assertEqual(self.host_after_clear(), "rz1-b")


if __name__ == "__main__":
    unittest.main()
