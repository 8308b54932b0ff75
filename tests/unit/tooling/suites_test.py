"""The suite runner with a real CTest: what it runs, what it reports, and what --resume repeats."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

RUNNER = Path(__file__).resolve().parents[3] / "tools/suites/suites.py"
SKIP = r"printf 'a.cpp:1: Skipped\nneeds FUSE\n[  SKIPPED ] A.b (0 ms)\n'"
DEFAULT = ["cluster.short", "contract.b", "host.Truth.eaton_g3", "host.c", "unit.a", "unlabelled.d"]
LONG = ["host.Ocf", "host.Truth.other", "moves.e", "scenarios.f"]


class Suites(unittest.TestCase):
    def setUp(self):
        self.top = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.build = self.top / "build/release"
        self.build.mkdir(parents=True)
        (self.top / "lab").mkdir()
        self.script("lab/node-cost", "exit 0")
        self.script("run", 'echo "$1" >>build/release/ran')
        for name in DEFAULT + LONG:
            self.add(name, "true")

    def script(self, name, text):
        (self.top / name).write_text(f"#!/bin/sh\n{text}\n")
        (self.top / name).chmod(0o755)

    def add(self, name, text, properties=""):
        self.script(name, f"echo {name} >>ran; {text}")
        with open(self.build / "CTestTestfile.cmake", "a") as file:
            file.write(f"add_test({name} {self.top / name})\n"
                       f"set_tests_properties({name} PROPERTIES LABELS {name.split('.')[0]} {properties})\n")

    def run_suites(self, status, *options):
        (self.build / "ran").write_text("")
        done = subprocess.run([sys.executable, "-B", RUNNER, *options], cwd=self.top, capture_output=True, text=True)
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        self.ran = sorted((self.build / "ran").read_text().split())
        return done.stdout.partition("== summary")[2]

    def test_default_and_all(self):
        self.assertRegex(self.run_suites(0), "Not selected.*scenarios")
        self.assertEqual(self.ran, DEFAULT)
        self.assertNotIn("Not selected", self.run_suites(0, "--all"))
        self.assertLess({*DEFAULT, *LONG, "sanitize", "upgrade-release"}, set(self.ran))

    def test_resume_repeats_only_what_did_not_pass(self):
        self.add("unit.bad", r"test -e fixed || ! printf '/x/a.cpp:7: Failure\nFailed\nlost a write\n'")
        self.assertIn("FAILED: unit.bad: a.cpp:7: lost a write", self.run_suites(1, "--all"))
        (self.build / "fixed").touch()
        self.run_suites(0, "--all", "--resume")
        self.assertEqual(self.ran, ["unit.bad"])

    def test_skips_are_reported_with_their_reasons(self):
        self.add("unit.skips", SKIP, "SKIP_REGULAR_EXPRESSION SKIPPED")
        self.add("host.program", SKIP)
        self.script("lab/node-cost", "exit 77")
        summary = self.run_suites(0)
        self.assertIn("Skipped: unit.skips, host.program: A.b: needs FUSE", summary)
        self.assertIn("Skipped: cluster.short: lab nodes are too slow", summary)

    def test_a_missing_program_a_timeout_and_a_killed_ctest_are_failures(self):
        (self.top / "unit.a").unlink()
        self.add("host.hangs", "exec sleep 30", "TIMEOUT 1")
        self.add("cluster.kills", "kill -9 $PPID")
        summary = self.run_suites(1)
        for name in ("unit.a", "host.hangs", "cluster.kills"):
            self.assertIn(f"FAILED: {name}", summary)

    def test_binary_output(self):
        self.add("unit.binary", r"printf '\033[1m\377\001<&'")
        self.assertIn("Result: passed", self.run_suites(0))


if __name__ == "__main__":
    unittest.main()
