"""A healthy cluster comes to rest, and VMs keep to their LUN's site. Usage: rest_test.py [FIRST_SEED COUNT]"""

import random
import sys
import unittest
from typing import Any

from scheduler import Cluster, add_lun, two_sites

SEEDS = range(12)
POLICIES = ("arbitrated", "keep-home", "majority")


def random_topology(chance: random.Random, isolation: str) -> Any:
    hosts = chance.choice((2, 3))
    sizes = [chance.choice((2048, 4096, 16384, 32768)) for _ in range(chance.randint(6, 12))]
    # Each VM fits on its preferred host, but a failure may leave too little memory.
    memory = max(sum(sizes[0::2]), sum(sizes[1::2])) // hosts + max(sizes) * chance.choice((1, 2))
    topology = two_sites(hosts, memory, isolation=isolation, overflow=chance.random() < 0.5)
    for site in topology["sites"]:
        add_lun(topology, site, site)
    if chance.random() < 0.3:
        add_lun(topology, "logs", "rz1")
    for index, size in enumerate(sizes):
        home = f"rz{index % 2 + 1}"
        luns = [home] + ["logs"] * ("logs" in topology["luns"] and index % 4 == 0)
        topology["vms"][f"v{index}"] = {"home": home, "luns": luns, "memory_mib": size, "priority": chance.choice((0, 0, 0, 10))}
    return topology


class Rest(unittest.TestCase):
    def assert_with_their_luns(self, cluster: Cluster) -> None:
        policy, nodes = cluster.topology["policy"], cluster.topology["nodes"]
        if policy["isolation"] == "arbitrated" or not policy["overflow"]:
            for vm, host in cluster.vms().items():
                for lun in cluster.topology["vms"][vm]["luns"]:
                    self.assertEqual(nodes[host]["site"], nodes[cluster.hosts[f"target_{lun}"]]["site"], vm)

    def test_random_clusters_at_rest_after_a_failure_and_after_its_repair(self) -> None:
        for seed in SEEDS:
            with self.subTest(seed=seed):
                chance = random.Random(seed)
                cluster = Cluster(random_topology(chance, POLICIES[seed % len(POLICIES)]))
                cluster.rest()
                self.assertEqual(cluster.vms(), cluster.preferred_hosts())
                lost = chance.choice(list(cluster.topology["nodes"]))
                cluster.rest(f"--node-fail={lost}")
                self.assert_with_their_luns(cluster)
                cluster.join(lost)
                cluster.rest()
                self.assertEqual(cluster.vms(), cluster.preferred_hosts())

    def test_a_host_that_could_hold_the_remaining_vms_does_not_attract_them(self) -> None:
        topology = two_sites(3, 103424, isolation="arbitrated")
        add_lun(topology, "red", "rz2")
        for index, size in enumerate((16384, 32768, 4096, 2048, 32768, 16384)):
            topology["vms"][f"v{index}"] = {"home": "rz2", "luns": ["red"], "memory_mib": size}
        cluster = Cluster(topology)
        cluster.rest()
        self.assertEqual(cluster.vms(), cluster.preferred_hosts())


class Arbitrated(unittest.TestCase):
    """No preference takes a VM away from its LUNs."""

    def setUp(self) -> None:
        topology = two_sites(2, 8192, isolation="arbitrated")
        add_lun(topology, "red", "rz1")
        add_lun(topology, "logs", "rz1")
        topology["vms"] = {"web": {"home": "rz1", "luns": ["red"], "memory_mib": 1024, "host": "rz1-b"},
                           "db": {"home": "rz1", "luns": ["red", "logs"], "memory_mib": 1024, "host": "rz1-b"}}
        self.cluster = Cluster(topology)
        self.cluster.rest()

    def pin_web(self, host: str) -> None:
        self.cluster.add_constraint(f'<rsc_location id="cli-prefer-vm_web" rsc="vm_web" node="{host}" score="INFINITY"/>')

    def test_a_move_to_the_other_site_has_no_effect_while_the_secondary_is_down(self) -> None:
        self.pin_web("rz2-b")
        self.cluster.rest("--node-fail=rz2-a")
        self.assertEqual(self.cluster.vms()["web"], "rz1-b")

    def test_a_pinned_vm_follows_its_lun(self) -> None:
        self.pin_web("rz1-b")
        self.cluster.rest("--node-fail=rz1-a")
        self.assertRegex(self.cluster.vms()["web"], "^rz2-")

    def test_pinned_vms_stop_in_a_partition_without_their_lun(self) -> None:
        self.pin_web("rz1-b")
        self.cluster.rest("--node-down=rz2-b", "--node-fail=rz2-a", "--node-fail=rz1-a")
        self.assertEqual(self.cluster.vms(), {})

    def test_a_vm_stops_while_its_luns_are_in_different_sites(self) -> None:
        self.cluster.add_constraint('<rsc_location id="ban" rsc="mirror_logs-clone" node="rz1-a" score="-INFINITY"/>')
        self.cluster.rest()
        self.assertEqual(self.cluster.vms(), {"web": "rz1-b"})


if __name__ == "__main__":
    if len(sys.argv) == 3:
        SEEDS = range(int(sys.argv[1]), int(sys.argv[1]) + int(sys.argv[2]))
    unittest.main(argv=sys.argv[:1])
