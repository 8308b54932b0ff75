"""Runs Pacemaker's scheduler on the configuration of multipath LUNs and datastores. Runs in the Debian root."""

import json
import os
import re
import subprocess
import unittest
from functools import cache
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

CIB = Path("/tmp/cib.xml")
TOPOLOGY = Path("/tmp/topology.json")
os.environ["CIB_file"] = str(CIB)

LUN_MOVES = {"Demote mirror_red", "Promote mirror_red", "Move target_red", "Migrate vm_rot", "Migrate vm_rosa"}


def run(*words: str, status: int = 0) -> str:
    done = subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=120)
    assert done.returncode == status, f"{words} exited with {done.returncode}: {done.stdout[-2000:]}"
    return done.stdout


def twinsite(*words: str, status: int = 0) -> str:
    return run("twinsite", "--topology", str(TOPOLOGY), *words, status=status)


def example(**policy: object) -> Any:
    topology = json.loads(re.sub("(?m)^//.*", "", Path("/examples/multipath.json").read_text()))
    del topology["luns"]["blue"], topology["vms"]["blau"], topology["vms"]["cyan"]
    topology["policy"].update(policy)
    if policy.get("isolation") == "arbitrated":
        topology["witness"] = {"host": "192.0.2.9"}
        for node in topology["nodes"].values():
            node["watchdog"] = "/dev/watchdog"
    return topology


def set_attribute(node: str, name: str, value: str) -> None:
    run("crm_attribute", "-N", node, "-l", "reboot", "-n", name, "-v", value)


def transition(*events: str, execute: bool = True) -> set[str]:
    """Executes one transition, and returns its actions on the LUN and the VMs. An ordering loop fails."""
    output = run("crm_simulate", "-x", str(CIB), "-O", str(CIB), "-S" if execute else "-R", *events)
    summary = output.partition("Transition Summary")[2].partition("Executing Cluster Transition")[0]
    actions = re.findall(r"\* (\w+) +(\w+_red|vm_\w+)(.*)", summary)
    return {f"{action} {resource}" for action, resource, detail in actions if "blocked" not in detail}


@cache
def healthy_cib(topology: str) -> str:
    CIB.write_text(twinsite("render", "--format", "cib").replace("<cib ", '<cib have-quorum="1" '))
    transition(*[f"--node-up={node}" for node in json.loads(topology)["nodes"]])
    for node in ("rz1-a", "rz2-a"):
        set_attribute(node, "master-mirror_red", "10000")
    transition()
    return CIB.read_text()


def start(**policy: object) -> None:
    TOPOLOGY.write_text(json.dumps(example(**policy)))
    CIB.write_text(healthy_cib(TOPOLOGY.read_text()))


def fail_monitor(resource: str, node: str) -> set[str]:
    return transition(f"--op-inject={resource}_monitor_10000@{node}=1")


class Failures(unittest.TestCase):
    isolation = "keep-home"

    def setUp(self) -> None:
        start(isolation=self.isolation)

    def test_a_restart_of_the_standby_target_affects_nothing_else(self) -> None:
        self.assertEqual(fail_monitor("portals_red", "rz2-a"), {"Recover portals_red"})

    def test_a_restart_of_the_active_portals_restarts_no_vm(self) -> None:
        self.assertEqual(fail_monitor("portals_red", "rz1-a"), {"Recover portals_red", "Restart target_red"})

    def test_a_restart_of_an_initiator_restarts_no_vm(self) -> None:
        self.assertEqual(fail_monitor("initiator_red", "rz1-b"), {"Recover initiator_red"})

    def test_a_restart_of_the_secondary_leaves_the_lun_active(self) -> None:
        actions = transition("--op-inject=mirror_red_monitor_11000@rz2-a=1")
        self.assertEqual(actions, {"Recover mirror_red", "Restart portals_red"})

    def test_the_lun_leaves_portals_that_cannot_start_and_stays_mirrored(self) -> None:
        set_attribute("rz1-a", "fail-count-portals_red#start_0", "INFINITY")
        self.assertEqual(transition(), LUN_MOVES | {"Stop portals_red"})

    def test_the_portals_close_where_the_mirror_cannot_run(self) -> None:
        set_attribute("rz1-a", "fail-count-mirror_red#start_0", "INFINITY")
        self.assertEqual(transition(), LUN_MOVES - {"Demote mirror_red"} | {"Stop mirror_red", "Stop portals_red"})
        self.assertEqual(transition(), set())

    def test_a_site_that_has_quorum_takes_over(self) -> None:
        self.assertLessEqual({"Promote mirror_red", "Move target_red", "Move vm_rot", "Move vm_rosa"},
                             transition("--node-fail=rz1-a", "--node-fail=rz1-b"))

    def test_the_standby_node_fails_and_returns(self) -> None:
        self.assertEqual(transition("--node-fail=rz2-a"), {"Stop mirror_red", "Stop portals_red", "Stop initiator_red"})
        self.assertEqual(transition("--node-up=rz2-a"), {"Start mirror_red", "Start portals_red", "Start initiator_red"})

    def test_the_active_node_fails_and_returns(self) -> None:
        self.assertEqual(transition("--node-fail=rz1-a"), {
            "Stop mirror_red", "Stop portals_red", "Stop initiator_red",
            "Promote mirror_red", "Move target_red", "Move vm_rot", "Migrate vm_rosa"})
        self.assertEqual(transition("--node-up=rz1-a"), {"Start mirror_red", "Start portals_red", "Start initiator_red"})
        set_attribute("rz1-a", "master-mirror_red", "10000")
        self.assertEqual(transition(), LUN_MOVES)

    def test_the_home_site_continues_in_a_partition(self) -> None:
        quorum = f"--quorum={self.isolation == 'arbitrated':d}"
        self.assertLessEqual(transition(quorum, "--node-fail=rz2-a", "--node-fail=rz2-b"),
                             {"Stop mirror_red", "Stop portals_red", "Stop initiator_red"})

    def test_the_other_site_starts_nothing_in_a_partition(self) -> None:
        if self.isolation == "arbitrated":
            set_attribute("rz2-a", "master-mirror_red", "-INFINITY")  # as fence_arbiter does
        # Without quorum the lost VMs cannot be stopped, so the transition does not complete for any kind of LUN.
        quorum = self.isolation == "arbitrated"
        actions = transition(f"--quorum={quorum:d}", "--node-fail=rz1-a", "--node-fail=rz1-b", execute=quorum)
        self.assertEqual([action for action in actions if not action.startswith("Stop")], [])


class ArbitratedFailures(Failures):
    isolation = "arbitrated"


class Commands(unittest.TestCase):
    def setUp(self) -> None:
        start()

    def test_a_move_keeps_both_portals_open(self) -> None:
        twinsite("move", "lun", "red", "--to", "rz2", "--yes")
        self.assertEqual(transition(), LUN_MOVES)
        self.assertEqual(transition(), set())

    def test_a_move_needs_paths(self) -> None:
        set_attribute("rz2-b", "twinsite-paths-red", "10.78.3.21=down 10.78.4.21=down")
        self.assertIn("rz2-b has no path to red on rz2-a", twinsite("move", "lun", "red", "--to", "rz2", "--yes", status=1))

    def test_a_drain_that_keeps_the_mirrors_keeps_the_portals(self) -> None:
        twinsite("drain", "node", "rz1-a", "--keep-mirrors", "--yes")
        self.assertEqual(transition(), LUN_MOVES | {"Stop initiator_red"})
        set_attribute("rz2-a", "fail-count-portals_red#start_0", "INFINITY")
        self.assertIn("Move target_red", transition())

    def test_manual_failback_leaves_the_lun_away(self) -> None:
        start(failback="manual")
        twinsite("drain", "site", "rz1", "--yes")
        self.assertLessEqual({"Move target_red", "Migrate vm_rot", "Migrate vm_rosa"}, transition())
        twinsite("undrain", "site", "rz1", "--yes")
        self.assertEqual(transition() | transition(), {"Start mirror_red", "Start portals_red", "Start initiator_red"})

    def test_open_portals_do_not_promote_a_worse_replica(self) -> None:
        set_attribute("rz2-a", "master-mirror_red", "1000")
        set_attribute("rz1-a", "fail-count-portals_red#start_0", "INFINITY")
        self.assertEqual(transition(), {"Stop target_red", "Stop portals_red"})

    def test_open_portals_do_not_promote_a_replica_without_a_score(self) -> None:
        run("crm_attribute", "-N", "rz2-a", "-l", "reboot", "-n", "master-mirror_red", "-D")
        self.assertNotIn("Promote mirror_red", transition("--node-fail=rz1-a"))

    def test_the_kind_of_a_lun_cannot_change_under_running_vms(self) -> None:
        topology = example()
        del topology["luns"]["red"]["target"]["portals"]
        topology["luns"]["red"]["address"] = {"ip": "10.77.2.101"}
        TOPOLOGY.write_text(json.dumps(topology))
        self.assertIn("while rot is running", twinsite("apply", "--yes", "--allow-restarts", status=1))

    def test_status_is_clean_and_names_disabled_portals(self) -> None:
        twinsite("status")
        run("crm_resource", "-r", "portals_red-clone", "--meta", "-p", "target-role", "-v", "Stopped")
        transition()
        self.assertIn("its portals are disabled", twinsite("status", status=1))

    def test_the_pcs_script_has_the_role_of_each_colocation(self) -> None:
        self.assertIsNotNone(ElementTree.parse(CIB).find(".//rsc_colocation[@rsc-role='Promoted']"))
        self.assertIn("colocation add Promoted mirror_red-clone with portals_red-clone", twinsite("render", "--format", "pcs"))


class GuestShutdown(unittest.TestCase):
    """A command keeps rot in maintenance mode until its guest has shut down."""

    def setUp(self) -> None:
        start()
        run("crm_resource", "-r", "vm_rot", "--meta", "-p", "maintenance", "-v", "true")
        transition()

    def test_its_lun_moves(self) -> None:
        set_attribute("rz1-a", "fail-count-portals_red#start_0", "INFINITY")
        self.assertEqual(transition(), LUN_MOVES - {"Migrate vm_rot"} | {"Stop portals_red"})

    def test_its_lun_fails_over(self) -> None:
        self.assertLessEqual({"Promote mirror_red", "Move target_red", "Move vm_rosa"},
                             transition("--node-fail=rz1-a", "--node-fail=rz1-b"))

    def test_a_failed_monitor_leads_only_to_the_stop(self) -> None:
        self.assertEqual(transition("--op-inject=vm_rot_monitor_10000@rz1-a=7"), set())
        run("crm_resource", "-r", "vm_rot", "--meta", "-p", "target-role", "-v", "Stopped")
        run("crm_resource", "-r", "vm_rot", "--meta", "-d", "maintenance")
        self.assertEqual(transition(), {"Stop vm_rot"})


class Datastore(unittest.TestCase):
    def setUp(self) -> None:
        topology = example(failback="manual")
        disk = topology["luns"]["red"]["volumes"]["rot"]
        topology["luns"]["red"] = {"home": "rz1", "datastore": True, "address": {"ip": "10.77.2.111", "prefix": 8},
                                   "mirror": {"port": 7789, "device": disk["device"], "nodes": disk["nodes"]}}
        for vm in topology["vms"].values():
            vm["luns"] = ["red"]
        TOPOLOGY.write_text(json.dumps(topology))
        CIB.write_text(healthy_cib(TOPOLOGY.read_text()))

    def test_a_restart_of_its_resources_restarts_no_vm(self) -> None:
        self.assertEqual(fail_monitor("mount_red", "rz1-b"), {"Recover mount_red"})
        self.assertEqual(fail_monitor("target_red", "rz1-a"), {"Recover target_red", "Restart address_red"})

    def test_it_moves_with_its_vms_and_stays_away(self) -> None:
        twinsite("drain", "node", "rz1-a", "--keep-mirrors", "--yes")
        self.assertEqual(transition(), LUN_MOVES | {"Move address_red", "Stop mount_red"})
        twinsite("undrain", "node", "rz1-a", "--yes")
        self.assertEqual(transition(), {"Start mount_red"})

    def test_it_cannot_become_a_target_under_running_vms(self) -> None:
        TOPOLOGY.write_text(json.dumps(example()))
        self.assertIn("from NFS to multipath", twinsite("apply", "--yes", status=1))


if __name__ == "__main__":
    unittest.main()
