"""The readiness of hosts decides where VMs go, and never moves or stops a running one."""

import unittest
from typing import Any

from scheduler import Cluster, add_lun, two_sites

AT_HOME = {"first": "rz1-a", "free": "rz1-b", "fixed": "rz1-b", "third": "rz1-c"}


def example(**policy: object) -> Any:
    """Only "fixed" names its host. The memory of the others spreads them as in AT_HOME."""
    topology = two_sites(3, 65536, **policy)
    add_lun(topology, "red", "rz1")
    topology["vms"] = {"first": {"memory_mib": 4096, "host": "rz1-a"}, "fixed": {"memory_mib": 1024, "host": "rz1-b"},
                       "third": {"memory_mib": 2048, "host": "rz1-c"}, "free": {"memory_mib": 1024}}
    for vm in topology["vms"].values():
        vm.update(home="rz1", luns=["red"])
    return topology


class Readiness(unittest.TestCase):
    def start(self, topology: Any, **states: str) -> None:
        self.cluster = Cluster(topology)
        self.report(**states)

    def report(self, *events: str, **states: str) -> None:
        """STATES: by node, with "_" for "-"."""
        for node, state in states.items():
            self.cluster.set_attribute(node.replace("_", "-"), "twinsite-readiness", state)
        self.cluster.transition(*events)

    def hosts(self) -> set[str]:
        """Of the VMs that prefer rz1-b."""
        return {self.cluster.vms()["free"], self.cluster.vms()["fixed"]}

    def test_failback_waits_until_the_host_is_ready(self) -> None:
        for isolation in ("keep-home", "arbitrated"):
            self.start(example(isolation=isolation))
            self.report("--node-fail=rz1-b")
            displaced = self.cluster.vms()
            self.cluster.join("rz1-b")
            for state, others in (("unready", "ready"), ("settling", "ready"), ("settling", "unready")):
                self.report(rz1_b=state, rz1_a=others, rz1_c=others)
                self.assertEqual(self.cluster.vms(), displaced, (state, others))
            self.report(rz1_b="ready")
            self.assertEqual(self.cluster.vms(), AT_HOME)

    def test_a_host_that_reports_nothing_attracts_its_vms(self) -> None:
        self.start(example(), rz1_a="ready", rz1_c="ready")
        self.report("--node-fail=rz1-b")
        self.cluster.join("rz1-b")
        self.report()
        self.assertEqual(self.cluster.vms(), AT_HOME)

    def test_a_running_vm_stays_whatever_its_host_reports(self) -> None:
        for policy in ({}, {"isolation": "arbitrated"}, {"failback": "manual"}, {"vm_follows_lun": False}):
            self.start(example(**policy))
            for state in ("unready", "settling"):
                self.report(rz1_b=state)
                self.assertEqual(self.cluster.vms(), AT_HOME, (policy, state))

    def test_a_cold_start_uses_the_preferred_hosts(self) -> None:
        for state in ("unready", "settling"):
            self.start(example(), rz1_a=state, rz1_b=state, rz1_c=state)
            self.assertEqual(self.cluster.vms(), AT_HOME)
            for node in ("rz1_c", "rz1_a", "rz1_b"):
                self.report(**{node: "ready"})
                self.assertEqual(self.cluster.vms(), AT_HOME, (state, node))

    def test_a_start_prefers_a_settling_host_but_avoids_an_unready_one(self) -> None:
        self.start(example(), rz1_b="settling")
        self.assertEqual(self.hosts(), {"rz1-b"})
        for failback in ("automatic", "manual"):
            self.start(example(failback=failback), rz1_b="unready", rz1_c="unready", rz1_a="settling")
            self.assertEqual(set(self.cluster.vms().values()), {"rz1-a"})

    def test_a_displaced_vm_avoids_an_unready_host(self) -> None:
        for unready, other in (("rz1_a", "rz1-c"), ("rz1_c", "rz1-a")):
            self.start(example(), **{unready: "ready"})
            self.cluster.set_attribute("rz1-b", "standby", "on")
            self.report(**{unready: "unready"})
            self.assertEqual(self.hosts(), {other})

    def test_a_vm_that_follows_its_lun_avoids_unready_hosts(self) -> None:
        self.start(example(isolation="arbitrated"))
        self.report("--node-fail=rz1-a", rz2_a="unready", rz2_b="unready", rz2_c="settling")
        self.assertEqual(self.cluster.vms(), dict.fromkeys(AT_HOME, "rz2-c"))

    def test_a_restart_uses_an_unready_host_if_there_is_no_other(self) -> None:
        self.start(example(isolation="arbitrated"))
        self.report("--node-fail=rz1-b", rz1_a="unready", rz1_c="unready")
        self.assertLessEqual(self.hosts(), {"rz1-a", "rz1-c"})

    def test_a_manual_move_lasts_whatever_the_hosts_report(self) -> None:
        self.start(example())
        self.cluster.add_constraint('<rsc_location id="cli-prefer-vm_free" rsc="vm_free" node="rz1-a" score="INFINITY"/>')
        self.cluster.set_attribute("rz1-b", "twinsite-moved-vm_free", "rz1-b")
        self.report()
        del self.cluster.section("configuration/constraints")[-1]
        for preferred, current in (("ready", "unready"), ("settling", "ready"), ("ready", "ready")):
            self.report(rz1_b=preferred, rz1_a=current)
            self.assertEqual(self.cluster.vms()["free"], "rz1-a")

    def test_a_vm_on_a_converged_lun_waits_in_the_other_site(self) -> None:
        topology = two_sites(1, 8192)
        add_lun(topology, "red", "rz1", converged=True)
        topology["vms"]["db"] = {"home": "rz1", "luns": ["red"], "memory_mib": 1024}
        self.start(topology, rz1_a="settling", rz2_a="ready")
        self.report(rz1_a="unready")
        self.assertEqual(self.cluster.vms(), {"db": "rz1-a"})
        self.report("--node-fail=rz1-a")
        self.cluster.join("rz1-a")
        for state, host in (("unready", "rz2-a"), ("settling", "rz2-a"), ("ready", "rz1-a")):
            self.report(rz1_a=state)
            self.cluster.rest()
            self.assertEqual(self.cluster.vms(), {"db": host}, state)


if __name__ == "__main__":
    unittest.main()
