"""status, check --live and whatif --live on CIB files that crm and pcs have written. Runs in the Debian root."""

import json
import os
import re
import shutil
import socket
import subprocess
import sys
import unittest
from pathlib import Path
from xml.etree import ElementTree

SOURCE = Path("/source")
sys.path.append(str(SOURCE / "lab/twinsite_lab/by_hand"))
import page  # noqa: E402

CIB = Path("/tmp/cib.xml")
AGENTS = Path("/usr/lib/ocf/resource.d/twinsite")
NODES = ["rz1-a", "rz1-b", "rz2-a", "rz2-b"]
MISTAKES = {"monitor-missing", "timeout-too-short", "colocation-missing", "order-missing", "order-restarts-vm",
            "vm-not-tied-to-lun", "fence-handler-missing", "cib-not-understood"}
# The page's commands that need a real node.
WITHOUT_NODES = "".join(f"{name}() {{ :; }}\n" for name in ("lvcreate", "blkdiscard", "drbdadm", "modprobe")) + "ssh() { wc; }\n"


def shell(text):
    done = subprocess.run(["bash", "-ec", text], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                          text=True, timeout=200)
    assert done.returncode == 0, f"{text}\n{done.stdout}"
    return done.stdout


def twinsite(*words):
    before = CIB.read_bytes()
    done = subprocess.run(["twinsite", *words], capture_output=True, text=True, timeout=100)
    assert CIB.read_bytes() == before, "it changed the CIB"
    return done.returncode, done.stdout + done.stderr


def findings():
    return [each for each in json.loads(twinsite("status", "--json")[1])["findings"] if each["severity"] != "notice"]


def codes():
    return {(each["code"], each["where"]) for each in findings()}


def empty_cluster():
    nodes = "".join(f"<node id='{i}' uname='{name}'/>" for i, name in enumerate(NODES, 1))
    states = nodes.replace("<node ", "<node_state in_ccm='true' crmd='online' join='member' expected='member' ")
    cib = shell("cibadmin --empty").replace("<cib ", "<cib have-quorum='1' dc-uuid='1' ")
    CIB.write_text(cib.replace("<nodes/>", f"<nodes>{nodes}</nodes>").replace("<status/>", f"<status>{states}</status>"))


def settle(*options):
    shell(f"crm_simulate -x {CIB} -S -O {CIB} {' '.join(options)}")


def start():
    for mirror in ElementTree.parse(CIB).iterfind(".//primitive[@type='mirror']"):
        shell(f"for node in rz1-a rz2-a; do crm_attribute -N $node -l reboot -n master-{mirror.get('id')} -v 10000; done")
    settle()
    settle()


def delete(*paths):
    tree = ElementTree.parse(CIB)
    for path in paths:
        doomed = tree.findall(path)
        assert doomed, path
        for parent in tree.iter():
            parent[:] = [each for each in parent if each not in doomed]
    tree.write(CIB)


def setUpModule():
    assert socket.gethostname() == "in-root", "the page's commands would change this machine"
    os.environ |= {"CIB_file": str(CIB), "PATH": os.environ["PATH"] + ":/programs"}
    os.chdir("/tmp")
    AGENTS.mkdir()
    for name in ("vm", "mirror", "iscsi-target", "iscsi-initiator", "vip", "nfs-server", "nfs-mount"):
        shutil.copy(f"/programs/{name}", AGENTS)
    shutil.copy("/programs/fence_netpdu", "/usr/sbin")
    Path("/etc/twinsite/vm").mkdir(parents=True)
    empty_cluster()
    for place, text in page.blocks("crm"):
        if place == "With crm" or "/etc/drbd.d/" in text or "<domain " in text:
            shell(WITHOUT_NODES + text)
    shutil.copy(CIB, "/tmp/stopped.xml")
    shutil.copytree("/etc/drbd.d", "/tmp/drbd.d")
    start()
    shutil.copy(CIB, "/tmp/running.xml")


class ByHand(unittest.TestCase):
    def setUp(self):
        shutil.copy("/tmp/running.xml", CIB)
        shutil.copytree("/tmp/drbd.d", "/etc/drbd.d", dirs_exist_ok=True)
        Path("/etc/twinsite/topology.json").unlink(missing_ok=True)

    def test_the_page_is_healthy_with_and_without_drbds_files(self):
        for files in ("/nothing", "/etc/drbd.d/*.res"):
            shell(f"rm -f {files}")
            for words in (["status"], ["check", "--live"]):
                status, text = twinsite(*words)
                self.assertEqual(status, 0, text)
                self.assertIn("derived from the CIB", text)
                self.assertNotIn("notice:", text)
                self.assertEqual("fence handler not checked" in text, files != "/nothing")
        report = json.loads(twinsite("status", "--json")[1])
        self.assertEqual({vm["name"]: (vm["home"], vm["site"]) for vm in report["vms"]},
                         {"web": ("rz1", "rz1"), "db": ("rz2", "rz2")})
        self.assertEqual({lun["name"]: lun["served_on"] for lun in report["luns"]}, {"red": "rz1-a", "blue": "rz2-a"})

    def test_a_named_topology_must_exist(self):
        self.assertEqual(twinsite("--topology", "/missing.json", "status")[0], 2)
        self.assertEqual(twinsite("check")[0], 2)

    def test_any_ids_are_understood_and_reported(self):
        text = Path("/tmp/stopped.xml").read_text()
        for usual, own in {"mirror_blue-clone": "ms_drbd", "mirror_blue": "p_drbd", "lun_blue": "g_iscsi", "address_blue": "p_ip",
                           "target_blue": "lun_blue", "vm_db": "database"}.items():
            text = text.replace(usual, own)
        CIB.write_text(text)
        start()
        self.assertEqual(codes(), set())
        status, text = twinsite("whatif", "--live", "--fail", "storage:rz2-a")
        self.assertEqual(status, 0, text)
        self.assertIn("p_drbd: promote on rz1-a", text)
        status, text = twinsite("whatif", "--live", "--fail", "site:rz2")
        self.assertEqual(status, 1, text)
        self.assertIn("would be stopped: database", text)
        settle("-i lun_blue_start_0@rz2-a=6", "-i lun_blue_start_0@rz1-a=6")
        self.assertIn(("lun-unavailable", "g_iscsi"), codes())
        self.assertNotRegex(twinsite("status")[1], "target_blue|mirror_blue|vm_d|twinsite apply")

    def test_each_mistake_is_reported_and_either_tools_remedy_corrects_it(self):
        delete(".//primitive[@id='target_red']//op[@name='monitor']", ".//primitive[@id='mirror_red']//op[@role='Promoted']",
               ".//*[@id='lun_blue-with-mirror']", ".//*[@id='lun_blue-after-mirror']", ".//*[@id='vm_db-with-lun']",
               ".//*[@id='vm_db-after-lun']", ".//*[@id='vm_db-stops-first']")
        shell("crm configure order restarts Mandatory: lun_red vm_web")
        found = [each for each in findings() if each["code"] in MISTAKES]
        self.assertEqual(sorted((each["code"], each["where"]) for each in found), [
            ("colocation-missing", "lun_blue"), ("monitor-missing", "mirror_red"), ("monitor-missing", "target_red"),
            ("order-missing", "lun_blue"), ("order-missing", "vm_db"), ("order-missing", "vm_db"),
            ("order-restarts-vm", "restarts"), ("vm-not-tied-to-lun", "vm_db")])
        self.assertEqual(twinsite("whatif", "--live", "--fail", "node:rz1-b")[0], 1)
        broken = CIB.read_text()
        for tool in page.TOOLS:
            CIB.write_text(broken)
            for command in re.findall(rf'"({tool} [^"]+)"', " ".join(each["remedy"] for each in found)):
                shell(command.replace("pcs ", f"pcs -f {CIB} ", 1))
            self.assertEqual(codes(), set(), tool)

    def test_timeouts_come_from_the_operation_or_the_defaults(self):
        delete(".//primitive[@id='target_red']//op[@name='stop']")
        finding, = findings()
        self.assertEqual((finding["code"], finding["where"]), ("timeout-too-short", "target_red"))
        self.assertIn("after 20 s, but can need 60 s", finding["problem"])
        short = CIB.read_text()
        shell(re.findall(r'"(pcs [^"]+)"', finding["remedy"])[0].replace("pcs ", f"pcs -f {CIB} "))
        self.assertEqual(codes(), set())
        CIB.write_text(short)
        shell("crm configure op_defaults timeout=2min")
        self.assertEqual(codes(), set())

    def test_a_mirror_needs_its_fence_handler_and_policy(self):
        shell("sed -i /fence-peer/d /etc/drbd.d/red.res; sed -i 's/fencing [a-z-]*;//' /etc/drbd.d/blue.res")
        self.assertEqual(codes(), {("fence-handler-missing", "mirror_red"), ("fence-handler-missing", "mirror_blue")})

    def test_what_is_not_understood_is_not_healthy(self):
        CIB.write_text(CIB.read_text().replace('with-rsc="lun_red"', 'with-rsc="lun_red" with-rsc-role="Unpromoted"'))
        self.assertIn(("cib-not-understood", "vm_web-with-lun"), codes())
        shutil.copy("/tmp/running.xml", CIB)
        Path("/etc/drbd.d/red.res").write_text("resource red {")
        self.assertEqual({code for code, _ in codes()}, {"cib-not-understood"})

    def test_clusters_without_two_sites_are_shown(self):
        for sites in (["", "", "", ""], ["a", "a", "a", "a"], ["a", "b", "c", ""]):
            shutil.copy("/tmp/running.xml", CIB)
            for node, site in zip(NODES, sites):
                shell(f"crm_attribute -N {node} -n site {'-v ' + site if site else '-D'}")
            for words in (["status", "--output", "html"], ["status", "--output", "prometheus"],
                          ["whatif", "--live", "--fail", "link"], ["status"]):
                status, text = twinsite(*words)
                self.assertIn(status, (0, 1), text)
            self.assertRegex(text, r"VM +db +on ")
            self.assertEqual("node-without-site-attribute" in text, "" in sites)

    def test_the_examples_of_the_manual_pages_have_no_mistake(self):
        empty_cluster()
        for agent in ("mirror", "iscsi-target", "vm"):
            text = (SOURCE / f"share/man/ocf_twinsite_{agent}.7").read_text().replace("\\e\n", "").replace("\\-", "-")
            shell("\n".join(re.findall(r"(?m)^crm configure .*", text)).replace("crm ", "crm --force "))
        self.assertIn("target_red", CIB.read_text())
        self.assertEqual({each for each in codes() if each[0] in MISTAKES}, set())

    def test_what_twinsite_renders_has_no_mistake(self):
        shell("rm /etc/drbd.d/*.res /etc/drbd.d/*.conf")
        for topology in ("examples/multipath.json", "examples/converged-pair.json", "examples/two-sites.json"):
            CIB.write_text(shell(f"twinsite --topology {SOURCE / topology} render --format cib"))
            self.assertEqual({each for each in codes() if each[0] in MISTAKES}, set(), topology)

    def test_added_agents_are_checked_beside_a_topology(self):
        shutil.copy(SOURCE / "lab/config/topology.json", "/etc/twinsite/topology.json")
        shell("rm /etc/drbd.d/*.res")
        empty_cluster()
        shell("twinsite apply --yes")
        start()
        before = codes()
        shell("crm configure primitive extra ocf:twinsite:vm params config=/etc/twinsite/vm/web.xml")
        self.assertEqual({code for code, where in codes() - before if where == "extra"},
                         {"monitor-missing", "timeout-too-short", "order-missing", "vm-not-tied-to-lun", "resource-not-running"})
        self.assertEqual({where for _, where in codes() - before}, {"extra"})


class Parameters(unittest.TestCase):
    def test_a_wrong_or_missing_one_has_its_exit_code_and_a_whole_reason(self):
        for agent in AGENTS.iterdir():
            metadata = ElementTree.fromstring(shell(f"{agent} meta-data"))
            required = {each.get("name"): "x" for each in metadata.iterfind(".//parameter[@required='1']")}
            cases = [(name, "") for name in required]
            cases += [(each.get("name"), value) for each in metadata.iterfind(".//parameter")
                      if each.find("content").get("type") != "string" for value in ("wrong", "w" * 300)]
            for name, value in cases:
                self.require_refusal(Path("/programs/vm-agent") if agent.name == "vm" else agent, required, name, value)

    def require_refusal(self, agent, required, name, value):
        given = {f"OCF_RESKEY_{key}": text for key, text in (required | {name: value}).items()}
        done = subprocess.run([agent, "validate-all"], env={"OCF_RESOURCE_INSTANCE": "trial", **given},
                              capture_output=True, text=True, timeout=60)
        with self.subTest(agent=agent.name, name=name, value=value[:5]):
            self.assertEqual(done.returncode, 6, done.stderr)
            reason, = re.findall("ocf-exit-reason:(.*)", done.stderr)
            self.assertIn(name, reason)
            self.assertFalse(reason.endswith("..."), reason)


if __name__ == "__main__":
    unittest.main()
