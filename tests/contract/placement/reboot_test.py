"""A storage host's reboot does not send its site's VMs there and back."""

import datetime
import os
import socket
import unittest
from pathlib import Path
from xml.etree import ElementTree

from scheduler import CIB, TOPOLOGY, Cluster, add_lun, run, two_sites

AT_HOME = {"near": "rz1-a", "far": "rz1-b", "other": "rz2-b"}
REBOOT = "211 reboot.target start waiting"


class Reboot(unittest.TestCase):
    def start(self, **policy: object) -> None:
        topology = two_sites(2, 8192, **{"failback_delay": 120, **policy})
        for site in topology["sites"]:
            add_lun(topology, site, site)
        topology["vms"] = {vm: {"home": host[:3], "luns": [host[:3]], "memory_mib": 1024, "host": host}
                           for vm, host in AT_HOME.items()}
        self.cluster = Cluster(topology)
        self.cluster.rest()

    def stop_pacemaker(self, jobs: str = REBOOT, node: str = "rz1-a") -> None:
        """As systemd does, while it has JOBS."""
        systemctl = Path("/tmp/bin/systemctl")
        systemctl.parent.mkdir(exist_ok=True)
        systemctl.write_text(f"#!/bin/sh\necho '{jobs}'\n")
        systemctl.chmod(0o755)
        socket.sethostname(node)
        CIB.write_bytes(ElementTree.tostring(self.cluster.cib))
        run("env", f"CIB_file={CIB}", f"PATH={systemctl.parent}:{os.environ['PATH']}",
            "twinsite", "--topology", str(TOPOLOGY), "before-reboot")
        self.cluster.cib = ElementTree.parse(CIB).getroot()
        self.cluster.set_attribute(node, "shutdown", "1")
        self.cluster.rest()

    def sites(self) -> set[str]:
        return {self.cluster.vms()[vm][:3] for vm in ("near", "far")}

    def stays(self) -> list[str]:
        return [each.attrib["id"] for each in self.cluster.cib.iter("rsc_location") if ".stay." in each.attrib["id"]]

    def test_only_the_guests_of_the_rebooting_host_move(self) -> None:
        self.start()
        for _ in range(2):
            self.stop_pacemaker()
            self.assertEqual(self.cluster.hosts["target_rz1"], "rz2-a")
            self.assertEqual(self.cluster.vms(), {**AT_HOME, "near": "rz1-b"})
            self.assertEqual(self.stays(), ["twinsite.stay.rz1"])
            self.cluster.join("rz1-a")
            self.cluster.rest()
            self.assertEqual(self.cluster.hosts["target_rz1"], "rz1-a")
            self.assertEqual(self.cluster.vms(), AT_HOME)

    def test_vms_follow_their_lun_if_the_host_does_not_return(self) -> None:
        self.start()
        self.stop_pacemaker()
        for minutes, site in ((31, "rz1"), (33, "rz2")):
            later = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(minutes=minutes)
            self.cluster.transition(f"--set-datetime={later:%Y-%m-%d %H:%M:%S}Z")
            self.assertEqual(self.sites(), {site})

    def test_vms_restart_in_the_other_site_if_their_last_host_fails_meanwhile(self) -> None:
        self.start()
        self.stop_pacemaker()
        self.cluster.rest("--node-fail=rz1-b")
        self.assertEqual(self.sites(), {"rz2"})

    def test_vms_follow_at_once_if_the_host_is_not_rebooting(self) -> None:
        self.start()
        self.stop_pacemaker(jobs="")
        self.assertEqual(self.sites(), {"rz2"})

    def test_vms_follow_at_once_if_they_must_or_their_lun_will_not_return(self) -> None:
        policies: tuple[dict[str, object], ...] = (
            {"isolation": "arbitrated"}, {"overflow": False}, {"failback": "manual"}, {"failback_delay": 0})
        for policy in policies:
            with self.subTest(policy=policy):
                self.start(**policy)
                self.stop_pacemaker()
                self.assertEqual((self.sites(), self.stays()), ({"rz2"}, []))

    def test_vms_do_not_stay_in_a_site_that_is_too_full_for_them(self) -> None:
        topology = two_sites(2, 8192, failback_delay=120)
        for site in topology["sites"]:
            add_lun(topology, site, site)
            for index in range(6):
                topology["vms"][f"{site}v{index}"] = {"home": site, "luns": [site], "memory_mib": 2048}
        self.cluster = Cluster(topology)
        self.cluster.rest()
        self.stop_pacemaker()
        self.assertEqual((len(self.cluster.vms()), self.stays()), (12, []))

    def test_a_compute_host_changes_nothing(self) -> None:
        self.start()
        self.stop_pacemaker(node="rz1-b")
        self.assertEqual(self.stays(), [])


if __name__ == "__main__":
    unittest.main()
