"""The suite runner with a real CTest: what it runs, what it reports, and what --resume repeats."""

import os
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

RUNNER = Path(__file__).resolve().parents[3] / "tools/suites/suites.py"
SKIP = r"printf 'a.cpp:1: Skipped\nneeds FUSE\n[  SKIPPED ] A.b (0 ms)\n'"
DEFAULT = ["cluster.quick_start", "contract.b", "contract.storage_kinds", "host.Truth.eaton_g3", "host.c", "unit.a",
           "unlabelled.d"]
LONG = ["cluster.policies", "host.Ocf", "host.Truth.other", "host.xen", "moves.e", "scenarios.fencing"]
LABELS = {"cluster.quick_start": "quick-start", "host.xen": "scenarios"}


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
                       f"set_tests_properties({name} PROPERTIES LABELS {LABELS.get(name, name.split('.')[0])} {properties})\n")

    def run_suites(self, status, *options, ci=""):
        (self.build / "ran").write_text("")
        done = subprocess.run([sys.executable, "-B", RUNNER, *options], cwd=self.top, capture_output=True, text=True,
                              env={**os.environ, "CI": ci})
        self.assertEqual(done.returncode, status, done.stdout + done.stderr)
        self.ran = sorted((self.build / "ran").read_text().split())
        return done.stdout.partition("== summary")[2]

    def test_default_and_all(self):
        self.assertRegex(self.run_suites(0), "Result: passed; tree [0-9a-f]{12}; not tested: .*scenarios.*\n$")
        self.assertEqual(self.ran, DEFAULT)
        self.assertIn("every suite has run", self.run_suites(0, "--all"))
        self.assertLess({*DEFAULT, *LONG, "sanitize", "upgrade-release"}, set(self.ran))

    def test_a_suite_that_would_end_too_late_is_omitted_and_named(self):
        summary = self.run_suites(0, "--finish-by", str(int(time.time()) + 22 * 60), ci="true")
        self.assertEqual(self.ran, [name for name in DEFAULT if name not in ("host.c", "cluster.quick_start")])
        self.assertIn("not tested: host, conformance, quick-start, truth,", summary)
        self.add("unit.bad", "false")
        self.assertIn("FAILED: unit.bad", self.run_suites(1, "--finish-by", "1"))
        self.assertEqual(self.ran, ["contract.b", "unit.a", "unit.bad", "unlabelled.d"])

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
        self.assertIn("Skipped: cluster.quick_start: lab nodes are too slow", summary)
        self.assertRegex(summary.splitlines()[-1], r"not tested: unit \(1 of 4\), host \(1 of 2\), .*quick-start")
        self.assertIn("CI must not skip", self.run_suites(1, "--resume", ci="true"))
        self.assertEqual(self.ran, ["host.program", "unit.skips"])

    def test_a_missing_program_a_timeout_and_a_killed_ctest_are_failures(self):
        (self.top / "unit.a").unlink()
        self.add("host.hangs", "exec sleep 30", "TIMEOUT 1")
        self.add("cluster.kills", "kill -9 $PPID")
        summary = self.run_suites(1, "--all")
        for name in ("unit.a", "host.hangs", "cluster.kills"):
            self.assertIn(f"FAILED: {name}", summary)

    def test_results_belong_to_one_tree(self):
        self.run_suites(0)
        (self.top / "new.cpp").write_text("int changed;")
        self.run_suites(0, "--resume")
        self.assertEqual(self.ran, DEFAULT)
        (self.top / "new.cpp").unlink()
        self.run_suites(0, "--resume")
        self.assertEqual(self.ran, [])

    def test_no_result_is_stored_if_the_source_changes_meanwhile(self):
        self.assertIn("source changed", self.run_suites(1, "--tree", "0123456789ab"))
        self.add("unit.edits", "touch ../../new.cpp")
        self.assertIn("source changed", self.run_suites(1))
        self.assertFalse((self.build / "results").exists())

    def test_shards_add_up_to_all(self):
        self.add("unit.bad", "false")
        self.run_suites(1, "--suite", "unit")
        self.assertIn("failed earlier: unit.bad", self.run_suites(0, "--suite", "host"))
        self.script("unit.bad", "true")
        ran = []
        for number in (1, 2, 3):
            self.assertEqual("every suite has run" in self.run_suites(0, "--shard", f"{number}/3"), number == 3)
            ran += self.ran
        self.run_suites(0, "--all")
        self.assertEqual(sorted(ran), self.ran)
        for wrong in ("0/3", "4/3", "1/0", "2", "a/b"):
            self.run_suites(2, "--shard", wrong)

    def test_commits_rotate_through_the_short_suites(self):
        def git(*words):
            dates = {f"GIT_{role}_DATE": "2026-01-01T00:00Z" for role in ("AUTHOR", "COMMITTER")}
            subprocess.run(["git", "-c", "user.name=t", "-c", "user.email=t@example.com", *words], cwd=self.top, check=True,
                           capture_output=True, env={"PATH": os.environ["PATH"], **dates})

        (self.top / ".gitignore").write_text("build\n")
        git("init")
        seen = set()
        for _ in range(16):
            git("commit", "--allow-empty", "--message=next")
            self.assertIn("with local changes", self.run_suites(0, "--slice", ci="true"))
            seen.add(tuple(self.ran))
        self.assertEqual(seen, {("cluster.policies",), ("host.Ocf",), ("scenarios.fencing",)})
        self.assertIn("packages are built from HEAD", self.run_suites(0, "--suite", "packages"))

    def test_ci_accepts_a_test_that_does_not_apply(self):
        self.add("unit.other", SKIP.replace("needs FUSE", "not applicable: Debian 13"), "SKIP_REGULAR_EXPRESSION SKIPPED")
        self.assertIn("Skipped: unit.other: not applicable", self.run_suites(0, ci="true"))

    def test_expected_failures_are_listed(self):
        self.add("host.known", "echo EXPECTED FAILURE: it hangs")
        self.assertIn("Expected failure: host.known: it hangs", self.run_suites(0, ci="true"))

    def test_binary_output(self):
        self.add("unit.binary", r"printf '\033[1m\377\001<&'")
        self.assertIn("Result: passed", self.run_suites(0))


if __name__ == "__main__":
    unittest.main()
