"""After one failure, `whatif --live` predicts the second as Pacemaker's scheduler then handles it."""

import copy
import itertools
import json
import os
import re
import subprocess
import unittest
from typing import Any
from xml.etree import ElementTree

from scheduler import CIB, TOPOLOGY, Cluster, add_lun, two_sites


def healthy(**policy: object) -> Cluster:
    topology = two_sites(2, 8192, **policy)
    for site in topology["sites"]:
        add_lun(topology, site, site)
    topology["vms"] = {node.replace("-", ""): {"home": node[:3], "luns": [node[:3]], "memory_mib": 1024, "host": node}
                       for node in topology["nodes"]}
    cluster = Cluster(topology)
    cluster.rest()
    return cluster


def predict(cluster: Cluster, failure: str) -> Any:
    CIB.write_bytes(ElementTree.tostring(cluster.cib))
    words = ["twinsite", "--topology", str(TOPOLOGY), "--json", "whatif", "--live", "--fail", failure]
    return json.loads(subprocess.run(words, env={**os.environ, "CIB_file": str(CIB)}, stdout=subprocess.PIPE, timeout=60).stdout)


def after(cluster: Cluster, *nodes: str) -> Cluster:
    """With quorum, which for a whole site takes a `go-live`."""
    cluster = copy.deepcopy(cluster)
    cluster.rest(*(f"--node-fail={node}" for node in nodes))
    return cluster


def survivors(cluster: Cluster, node: str, quorum: bool) -> dict[str, str]:
    """The VMs that run after Pacemaker's reaction. Without quorum, crm_simulate reports its blocked actions as an error."""
    CIB.write_bytes(ElementTree.tostring(cluster.cib))
    words = ["crm_simulate", "-x", str(CIB), "-S", f"--quorum={int(quorum)}", f"--node-fail={node}"]
    output = subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=60).stdout
    started = re.findall(r"\* vm_(\w+)\s.*Started (\S+)", output.split("Revised Cluster Status")[1])
    return {vm: host for vm, host in started if host != node}


class Pairs(unittest.TestCase):
    def compare(self, present: Cluster, lost: str, quorum: bool) -> None:
        actual = survivors(present, lost, quorum)
        predicted = predict(present, f"node:{lost}")
        self.assertEqual(predicted["quorum_lost"], not quorum)
        self.assertEqual(set(present.vms()) - set(actual), set(predicted["vms_down"]))
        self.assertEqual({vm["vm"]: vm["to"][:3] for vm in predicted["vms"] if vm["to"]},
                         {vm: host[:3] for vm, host in actual.items()})

    def test_every_pair_of_hosts(self) -> None:
        # Two of four votes are no quorum. With a witness, three of five are.
        for policy, quorum in (({}, False), ({"isolation": "majority"}, True)):
            cluster = healthy(**policy)
            for first, seconds in itertools.groupby(itertools.permutations(cluster.topology["nodes"], 2), lambda pair: pair[0]):
                present = after(cluster, first)
                for _, second in seconds:
                    with self.subTest(policy=policy, first=first, second=second):
                        self.compare(present, second, quorum)

    def test_the_other_site_and_the_link_after_a_site_failover(self) -> None:
        present = after(healthy(), "rz1-a", "rz1-b")
        self.assertEqual(set(predict(present, "site:rz2")["vms_down"]), set(present.topology["vms"]))
        self.assertEqual(predict(present, "link")["vms_down"], [])
        self.assertFalse(predict(present, "link")["quorum_lost"])
        self.compare(present, "rz2-b", False)

    def test_a_backlog_bans_only_its_vm(self) -> None:
        cluster = healthy()
        cluster.add_constraint('<rsc_location id="twinsite.outdated.rz1-b.ban.vm_rz1b" rsc-pattern="^vm_rz1b$" '
                               'node="rz1-b" score="-INFINITY"/>')
        hosts = after(cluster, "rz1-a").vms()
        self.assertNotEqual(hosts["rz1b"], "rz1-b")


if __name__ == "__main__":
    unittest.main()
