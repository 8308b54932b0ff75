"""lab/node-cost on a machine that has no root file system for its node yet."""

import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

PROGRAM = Path(__file__).resolve().parents[3] / "lab/node-cost"


class NodeCost(unittest.TestCase):
    def measure(self, lab):
        directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, text in {"lab": lab, "node-run": "test -e built && echo cost 12000"}.items():
            (directory / name).write_text(f"#!/bin/sh\n{text}\n")
            (directory / name).chmod(0o755)
        return subprocess.run([shutil.copy(PROGRAM, directory)], cwd=directory, capture_output=True, text=True, timeout=30)

    def test_the_root_is_built_before_the_timeout_of_the_node_starts(self):
        done = self.measure('test "$1" = root && touch built')
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("12.0 microseconds", done.stdout)

    def test_a_failed_build_is_an_error_and_does_not_skip_tests(self):
        done = self.measure("exit 77")
        self.assertEqual(done.returncode, 1)
        self.assertIn("root file system", done.stderr)


unittest.main()
