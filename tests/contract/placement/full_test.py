"""On a full cluster, VMs that must move do not displace healthy ones. Usage: full_test.py [FIRST_SEED COUNT]"""

import random
import re
import sys
import unittest
from typing import Any
from xml.etree import ElementTree

from scheduler import CIB, TOPOLOGY, Cluster, add_lun, run, two_sites

SEEDS = range(15)
SLOTS = 4
SITES = ("rz1", "rz2")


def filled(hosts: int, used: dict[str, list[int]], **policy: object) -> Any:
    """USED: the sizes of each host's VMs, in GiB. Each site has a LUN with its own name."""
    topology = two_sites(hosts, SLOTS * 1024, failback_delay=300, **policy)
    for site in SITES:
        add_lun(topology, site, site)
    for host, sizes in used.items():
        for index, size in enumerate(sizes):
            topology["vms"][f"{host.replace('-', '')}{index}"] = {
                "home": host[:3], "luns": [host[:3]], "memory_mib": size * 1024, "host": host}
    return topology


def nearly_full(chance: random.Random, **policy: object) -> Any:
    hosts = chance.choice((2, 3))
    choices = ([1, 1, 1], [2, 1], [1, 2, 1], [1, 1, 1, 1], [2, 2], [1, 1])
    return filled(hosts, {f"{site}-{letter}": chance.choice(choices) for site in SITES for letter in "abc"[:hosts]}, **policy)


def at_rest(topology: Any) -> Cluster:
    cluster = Cluster(topology)
    cluster.rest()
    return cluster


class Faults(unittest.TestCase):
    """Each fault yields the VMs that it forces or invites to move."""

    def host_fails(self, cluster: Cluster, host: str) -> set[str]:
        affected = self.affected_by(cluster, host)
        cluster.rest(f"--node-fail={host}")
        return affected

    def standby(self, cluster: Cluster, host: str) -> set[str]:
        affected = self.affected_by(cluster, host)
        cluster.set_attribute(host, "standby", "on")
        cluster.rest()
        return affected

    def disk_fails_and_resyncs(self, cluster: Cluster, host: str) -> set[str]:
        site = host[:3]
        cluster.set_attribute(f"{site}-a", f"master-mirror_{site}", "10")
        cluster.rest()
        cluster.set_attribute(f"{site}-a", f"mirror-failback-{site}", "resync")
        for score in ("-INFINITY", "10000"):
            cluster.set_attribute(f"{site}-a", f"master-mirror_{site}", score)
            self.assertEqual(cluster.transition(), [])
        return self.affected_by(cluster, f"{site}-a")

    def drain_that_keeps_the_mirrors(self, cluster: Cluster, host: str) -> set[str]:
        CIB.write_bytes(ElementTree.tostring(cluster.cib))
        run("env", f"CIB_file={CIB}", "twinsite", "--topology", str(TOPOLOGY), "drain", "node", host, "--keep-mirrors",
            "--allow-restarts", "--yes")
        cluster.cib = ElementTree.parse(CIB).getroot()
        cluster.rest()
        return self.affected_by(cluster, host)

    def target_fails(self, cluster: Cluster, host: str) -> set[str]:
        site = host[:3]
        cluster.set_attribute(f"{site}-a", f"fail-count-target_{site}#start_0", "INFINITY")
        cluster.rest()
        self.assertNotEqual(cluster.hosts[f"target_{site}"], f"{site}-a")
        return self.affected_by(cluster, f"{site}-a")

    @staticmethod
    def affected_by(cluster: Cluster, host: str) -> set[str]:
        return {name for name, vm in cluster.topology["vms"].items()
                if vm["host"] == host or (host.endswith("-a") and vm["home"] == host[:3])}

    def try_faults(self, bystanders_stay: bool = True, rules: bool = False, multipath: bool = False, **policy: object) -> None:
        faults = (self.host_fails, self.standby, self.disk_fails_and_resyncs, self.drain_that_keeps_the_mirrors,
                  self.target_fails)
        for seed in SEEDS:
            chance = random.Random(seed)
            fault = faults[seed % len(faults)]
            with self.subTest(seed=seed, fault=fault.__name__):
                topology = nearly_full(chance, **policy)
                for site in SITES if rules else ():
                    names = [name for name, vm in topology["vms"].items() if vm["home"] == site]
                    topology["anti_affinity"] = {**topology.get("anti_affinity", {}), site: {"vms": [names[0], names[-1]]}}
                    for name in names[1:-1:2]:
                        topology["vms"][name]["group"] = site
                for number, lun in enumerate(topology["luns"].values() if multipath else ()):
                    del lun["address"]
                    lun["target"]["portals"] = [{"rz1-a": f"10.1.{number}.1", "rz2-a": f"10.2.{number}.1"}]
                cluster = at_rest(topology)
                before = cluster.vms()
                affected = fault(cluster, chance.choice(list(topology["nodes"])))
                if bystanders_stay:
                    self.assertEqual({vm: cluster.vms().get(vm) for vm in before if vm not in affected},
                                     {vm: host for vm, host in before.items() if vm not in affected})

    def test_with_the_defaults(self) -> None:
        self.try_faults()

    def test_without_overflow(self) -> None:
        self.try_faults(overflow=False)

    def test_with_multipath(self) -> None:
        self.try_faults(multipath=True)
        self.try_faults(multipath=True, overflow=False)

    def test_if_vms_do_not_follow_their_luns(self) -> None:
        self.try_faults(vm_follows_lun=False)

    def test_the_cluster_comes_to_rest_with_manual_failback(self) -> None:
        self.try_faults(bystanders_stay=False, failback="manual")

    def test_the_cluster_comes_to_rest_with_groups_and_anti_affinity(self) -> None:
        self.try_faults(bystanders_stay=False, rules=True)


class Examples(unittest.TestCase):
    def test_a_replica_that_cannot_be_promoted_causes_no_scheduler_warning(self) -> None:
        cluster = at_rest(filled(2, {"rz1-a": [1], "rz2-a": [1]}))
        cluster.set_attribute("rz2-a", "master-mirror_rz1", "-INFINITY")
        CIB.write_bytes(ElementTree.tostring(cluster.cib))
        self.assertEqual(re.findall("warning: .*", run("crm_simulate", "-x", str(CIB), "-R", "-VVV")), [])

    def test_two_vms_do_not_take_turns_on_their_host(self) -> None:
        topology = filled(3, {"rz1-b": [2, 2], "rz1-c": [2]})
        topology["vms"]["rz1c0"].update(priority=10, allowed_hosts=["rz1-b", "rz1-c"])
        cluster = at_rest(topology)
        cluster.rest("--node-fail=rz1-c")
        self.assertEqual(sorted(cluster.vms().values()), ["rz1-a", "rz1-b", "rz1-b"])

    def test_a_recovering_vm_stops_only_a_vm_of_lower_priority(self) -> None:
        topology = filled(2, {host: [4] for host in ("rz1-a", "rz1-b", "rz2-a", "rz2-b")})
        for lost in topology["nodes"]:
            with self.subTest(lost):
                cluster = at_rest(topology)
                others = {vm: host for vm, host in cluster.vms().items() if host != lost}
                cluster.rest(f"--node-fail={lost}")
                self.assertEqual(cluster.vms(), others)
        topology["vms"]["rz1a0"]["priority"] = 10
        cluster = at_rest(topology)
        cluster.rest("--node-fail=rz1-a")
        self.assertIn("rz1a0", cluster.vms())

    def test_banning_the_group_of_a_lun_displaces_no_vm_of_the_other_site(self) -> None:
        cluster = at_rest(filled(2, {"rz1-a": [2, 2], "rz1-b": [2, 2], "rz2-a": [2, 2], "rz2-b": [2]}))
        before = cluster.vms()
        cluster.add_constraint('<rsc_location id="cli-ban-lun_rz1-on-rz1-a" rsc="lun_rz1" role="Started" node="rz1-a" '
                               'score="-INFINITY"/>')
        cluster.rest()
        self.assertEqual(cluster.hosts["target_rz1"], "rz2-a")
        self.assertEqual(cluster.vms().keys(), before.keys())
        self.assertEqual([(vm[:3], host) for vm, host in cluster.vms().items() if host[:3] != vm[:3]], [("rz1", "rz2-b")])
        self.assertEqual({vm: host for vm, host in cluster.vms().items() if vm.startswith("rz2")},
                         {vm: host for vm, host in before.items() if vm.startswith("rz2")})

    def test_the_ranking_changes_no_score(self) -> None:
        def scores(cib: ElementTree.Element) -> set[str]:
            CIB.write_bytes(ElementTree.tostring(cib))
            lines = run("crm_simulate", "-x", str(CIB), "-s", "--node-fail=rz1-b").splitlines()
            return {line for line in lines if re.search("(allocation|promotion) score", line) and "twinsite-rank-" not in line}

        for failback in ("automatic", "manual"):
            cluster = at_rest(filled(2, {"rz1-b": [1], "rz2-b": [1]}, failback=failback))
            ranked = scores(cluster.cib)
            self.assertTrue(ranked)
            constraints = cluster.section("configuration/constraints")
            ranking = [each for each in constraints if each.attrib["id"].startswith("twinsite-rank-")]
            self.assertTrue(ranking)
            constraints[:] = [each for each in constraints if each not in ranking]
            cluster.section("configuration").remove(cluster.section("configuration/tags"))
            self.assertEqual(scores(cluster.cib), ranked)

    def test_a_lun_leaves_a_host_on_which_one_of_its_resources_has_failed(self) -> None:
        for resource in ("address_rz1", "target_rz1"):
            with self.subTest(resource):
                cluster = at_rest(filled(3, {"rz1-b": [1]}))
                cluster.set_attribute("rz1-a", f"fail-count-{resource}#start_0", "INFINITY")
                cluster.rest()
                self.assertEqual(cluster.hosts["target_rz1"], "rz2-a")


if __name__ == "__main__":
    if len(sys.argv) == 3:
        SEEDS = range(int(sys.argv[1]), int(sys.argv[1]) + int(sys.argv[2]))
    unittest.main(argv=sys.argv[:1])
