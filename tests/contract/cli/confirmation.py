"""Confirmation, terminal output and the JSON of scripts, on a running cluster in a file. Runs in the Debian root.

Every document is saved in /files/documents under the name of its definition in the schema.
"""

import fcntl
import itertools
import json
import os
import pty
import re
import shutil
import subprocess
import unittest
from pathlib import Path

TWINSITE = ["twinsite", "--topology", "/files/topology.json"]
CIB = Path("/files/cib.xml")
DOCUMENTS = Path("/files/documents")
DOCUMENTS.mkdir()
os.environ["CIB_file"] = str(CIB)
for node, lun in itertools.product(("rz1-a", "rz2-a"), ("red", "blue")):
    subprocess.run(["crm_attribute", "-N", node, "-l", "reboot", "-n", f"master-mirror_{lun}", "-v", "10000"], check=True)
HEALTHY = CIB.read_text()


def text(*words, answer="", **variables):
    return subprocess.run([*TWINSITE, *words], input=answer, capture_output=True, text=True, timeout=60,
                          env={**os.environ, **variables})


def document(*words, kind="change"):
    done = text("--json", *words)
    (DOCUMENTS / f"{kind}.{len(list(DOCUMENTS.iterdir()))}").write_text(done.stdout)
    return {**json.loads(done.stdout), "exit": done.returncode}


def at_terminal(*words):
    ours, theirs = pty.openpty()
    with subprocess.Popen([*TWINSITE, *words], stdin=subprocess.DEVNULL, stdout=theirs, env={**os.environ, "NO_COLOR": "1"}):
        os.close(theirs)
        return subprocess.run(["cat"], stdin=ours, capture_output=True, text=True, timeout=60).stdout


def settle():
    subprocess.run(["crm_simulate", "-x", CIB, "-S", "-O", "/files/next.xml"], check=True, stdout=subprocess.DEVNULL)
    shutil.move("/files/next.xml", CIB)


def vms():
    return {vm["name"]: vm for vm in document("vm", "list", kind="vm-list")["vms"]}


def is_unchanged():
    return CIB.read_text() == HEALTHY


class Confirmation(unittest.TestCase):
    def setUp(self):
        CIB.write_text(HEALTHY)

    def test_only_the_reviewed_plan_runs(self):
        reviewed = document("drain", "node", "rz1-b", "--dry-run")["plan"]
        self.assertTrue(document("drain", "node", "rz1-b", "-y", "--expect-plan", reviewed)["applied"])
        self.setUp()
        document("drain", "node", "rz1-a", "--yes")
        settle()
        before = CIB.read_text()
        refused = document("drain", "node", "rz1-b", "--yes", "--expect-plan", reviewed)
        self.assertEqual((refused["error"]["code"], refused["exit"], refused["applied"]), ("plan-changed", 1, False))
        self.assertEqual(CIB.read_text(), before)

    def test_a_question_needs_a_yes(self):
        for answer in ("", "\n", "n\n", "yep\n"):
            done = text("vm", "stop", "rot", "--ask", answer=answer)
            self.assertEqual(done.returncode, 1)
            self.assertIn("Proceed? [y/N]", done.stderr)
        self.assertEqual(text("vm", "stop", "rot", "--force", "--ask", answer="y\n").returncode, 1)
        self.assertNotIn("Proceed", text("vm", "stop", "rot", answer="y\n").stderr)
        self.assertEqual(text("--json", "vm", "stop", "rot", answer="y\n", TWINSITE_ASK="1").returncode, 1)
        self.assertNotIn("Proceed", text("vm", "start", "rot", "--ask").stderr)
        self.assertTrue(is_unchanged())
        done = text("node", "drain", "rz1-b", answer="y\n", TWINSITE_ASK="1")
        self.assertEqual((done.returncode, done.stdout.count("would change")), (0, 1))
        self.assertFalse(is_unchanged())

    def test_a_plan_that_changes_during_the_question_is_asked_again(self):
        with subprocess.Popen([*TWINSITE, "drain", "node", "rz1-b", "--ask"], text=True, stdin=subprocess.PIPE,
                              stdout=subprocess.DEVNULL, stderr=subprocess.PIPE) as process:
            self.assertEqual(process.stderr.read(8), "Proceed?")
            document("drain", "node", "rz1-a", "--yes")
            settle()
            before = CIB.read_text()
            process.stdin.write("y\nn\n")
            process.stdin.close()
            self.assertRegex(process.stderr.read(), "(?s)The plan has changed.*Proceed")
        self.assertEqual((process.returncode, CIB.read_text()), (1, before))

    def test_a_terminal_shows_effects_instead_of_the_cib(self):
        brief = at_terminal("drain", "node", "rz1-a", "--dry-run")
        self.assertRegex(brief, r"VM rot migrates from rz1-a to rz2-., with a short pause")
        self.assertIn("LUN red moves to rz2-a, and its I/O pauses", brief)
        self.assertIn("warning: The replica of LUN red on rz1-a stops", brief)
        self.assertNotIn("standby: on", brief)
        piped = text("drain", "node", "rz1-a", "--dry-run").stdout
        self.assertIn("standby: on", piped)
        self.assertEqual(at_terminal("drain", "node", "rz1-a", "--dry-run", "--verbose"), piped)

    def test_errors_have_specific_codes(self):
        def failure(*words, kind="change"):
            result = document(*words, kind=kind)
            return result["error"]["code"], result["exit"]

        self.assertEqual(failure("vm", "stop", "rot"), ("confirmation-required", 1))
        self.assertEqual(failure("vm", "show", "none", kind="failure"), ("no-such-object", 2))
        self.assertEqual(failure("vm", "remove", "none", "--confirm", "none"), ("no-such-object", 1))
        self.assertEqual(failure("node", "drain", "none"), ("no-such-object", 2))
        self.assertEqual(failure("vm", "add", "rot", "--site", "rz1", "--memory", "1G", "--disk-size", "1G")[0], "already-exists")
        self.assertEqual(failure("vm", "stop", "--forse", kind="failure"), ("invalid-request", 2))
        with open("/files/topology.json.lock", "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            self.assertEqual(failure("vm", "stop", "rot", "--yes", "--lock-timeout", "0"), ("lock-busy", 1))
        CIB.write_text(HEALTHY.replace('have-quorum="1"', 'have-quorum="0"'))
        self.assertEqual(failure("vm", "stop", "rot", "--yes"), ("no-quorum", 1))

    def test_adding_and_removing_can_be_repeated(self):
        for line in ("vm add rot --site rz1 --if-missing", "lun add red --home rz1 --size 1G --if-missing",
                     "vm remove none --confirm none --if-exists", "lun remove none --confirm none --if-exists",
                     "volume remove red/none --confirm red/none --if-exists", "network remove none --if-exists", "vm start rot"):
            result = document(*line.split(), "--yes")
            self.assertEqual((result["exit"], result["would_change"], result["applied"]), (0, False, False), line)
        self.assertTrue(document("vm", "stop", "rot", "--dry-run")["would_change"])
        self.assertIsNone(document("vm", "stop", "none", "--dry-run")["would_change"])

    def test_several_vms_are_checked_before_one_is_touched(self):
        self.assertEqual(document("vm", "stop", "rot", "none", "--yes")["exit"], 2)
        self.assertTrue(is_unchanged())
        self.assertEqual(document("vm", "stop", "rot", "blau", "rot", "--yes")["steps"][0]["step"], "shut down rot, blau")
        settle()
        self.assertEqual({name for name, vm in vms().items() if vm["state"] == "stopped"}, {"rot", "blau"})
        self.assertEqual(document("vm", "start", "rot", "rosa", "blau", "--yes")["vms"], ["rot", "blau"])
        settle()
        self.assertEqual({vm["state"] for vm in vms().values()}, {"running"})

    def test_tags_stay_text_and_survive_apply(self):
        tag = "<b>\"Büro\" & $(x) 100%41"
        self.assertTrue(document("vm", "tag", "rot", "blau", "--add", tag, "--add", "old", "--yes")["applied"])
        self.assertTrue(document("vm", "tag", "rot", "--remove", "old", "--yes")["applied"])
        self.assertFalse(document("vm", "tag", "rot", "--add", tag, "--yes")["would_change"])
        self.assertFalse(document("apply", "--yes")["would_change"])
        self.assertEqual([vms()[name]["tags"] for name in ("rot", "blau", "rosa")], [[tag], [tag, "old"], []])
        for bad in ("a,b", "", " a", "#default", "a\nb", "a" * 65, os.fsdecode(b"\xff")):
            self.assertEqual(document("vm", "tag", "rot", "--add", bad, "--yes")["exit"], 2, bad)

    def test_a_value_that_would_corrupt_the_cib_is_refused(self):
        topology = json.loads(re.sub(r"(?m)^\s*//.*", "", Path("/files/topology.json").read_text()))
        topology["vms"]["rot"]["config"] = "/etc/twinsite/vm/büro&co.xml"
        Path("/files/other.json").write_text(json.dumps(topology))
        done = subprocess.run(["twinsite", "--topology", "/files/other.json", "apply", "--yes", "--allow-restarts"],
                              capture_output=True, text=True, timeout=60)
        self.assertNotEqual(done.returncode, 0)
        self.assertIn("büro&co", done.stdout + done.stderr)
        self.assertTrue(is_unchanged())

    def test_nouns_lead_to_the_same_commands(self):
        for new, old in (("node drain rz1-b", "drain node rz1-b"), ("site --progress none drain rz2", "drain site rz2"),
                         ("lun move red --to rz2", "move lun red --to rz2"), ("cluster apply", "apply")):
            self.assertEqual(document(*new.split(), "--dry-run"), document(*old.split(), "--dry-run"))
        self.assertIn('did you mean "vm start"', text("start", "rot").stderr)
        self.assertIn('did you mean "drain"', text("site", "drian").stderr)

    def test_printed_sizes_are_accepted(self):
        for size, mib in (("4 TiB", 4 << 20), ("1.5T", 3 << 19), ("2.25 TiB", 9 << 18)):
            result = document("lun", "grow", "blue", "--size", size, "--dry-run")
            self.assertIn(f" {mib} MiB", json.dumps(result))
        for size in ("1.2.3G", ".G", "0.0G", "1.5", "1e3G"):
            self.assertIn("--size: ", text("lun", "grow", "blue", "--size", size).stderr)

    def test_the_listings_are_documents(self):
        for words in (["lun", "list"], ["volume", "list"], ["node", "list"], ["network", "list"], ["status"], ["check"]):
            self.assertNotIn("error", document(*words, kind="-".join(words)))
        self.assertEqual(document("vm", "show", "rot", kind="vm-show")["name"], "rot")


unittest.main()
