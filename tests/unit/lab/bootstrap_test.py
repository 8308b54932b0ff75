"""The build of a root filesystem is killed, or runs in a container that may not create namespaces."""

import fcntl
import os
import subprocess
import sys
import tempfile
import time
import unittest
from pathlib import Path

LAB = Path(__file__).resolve().parents[3] / "lab"
BUILD = [sys.executable, "-B", "-c", "from twinsite_lab import root; root.ensure('trixie')"]
HAS_NAMESPACES = subprocess.run(["unshare", "--mount", "--pid", "--fork", "true"], capture_output=True).returncode == 0

# Like the real program, it refuses a directory that is not empty, mounts in it, and has children.
MMDEBSTRAP = """
for word; do case $word in *.part) tree=$word ;; esac; done
[ ! -e "$tree" ] || exit 25
mkdir -p "$tree/dev/shm"
[ -e "$TWINSITE_CACHE/hang" ] || exit 0
mount -t tmpfs none "$tree/dev/shm"
flock "$TWINSITE_CACHE/child" sh -c 'touch "$TWINSITE_CACHE/started"; exec sleep 20'
"""


def eventually(condition):
    deadline = time.monotonic() + 15
    while not condition() and time.monotonic() < deadline:
        time.sleep(0.05)
    return condition()


def is_unlocked(path):
    with path.open() as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return False
    return True


class Bootstrap(unittest.TestCase):
    def setUp(self):
        self.cache = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.environment = os.environ | {"TWINSITE_CACHE": str(self.cache), "PYTHONPATH": str(LAB),
                                         "PATH": f"{self.cache}:{os.environ['PATH']}"}
        self.provide("mmdebstrap", MMDEBSTRAP)

    def provide(self, name, text):
        (self.cache / name).write_text(f"#!/bin/sh\n{text}\n")
        (self.cache / name).chmod(0o755)

    def mounts(self):
        points = [line.split()[1] for line in Path("/proc/self/mounts").read_text().splitlines()]
        return [point for point in points if Path(point).is_relative_to(self.cache)]

    def unmount(self):
        for point in self.mounts():
            subprocess.run(["umount", point], check=True, timeout=30)

    def assert_builds(self):
        done = subprocess.run(BUILD, env=self.environment, capture_output=True, text=True, timeout=30)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual([path.suffix for path in self.cache.glob("root-trixie-*/")], [""])

    @unittest.skipUnless(HAS_NAMESPACES, "needs mount and PID namespaces")
    def test_a_killed_build_does_not_block_the_next(self):
        self.addCleanup(self.unmount)
        (self.cache / "hang").touch()
        with subprocess.Popen(BUILD, env=self.environment, stdout=subprocess.DEVNULL) as build:
            started = eventually((self.cache / "started").exists)
            build.kill()
        self.assertTrue(started)
        self.assertEqual(self.mounts(), [])
        self.assertTrue(eventually(lambda: is_unlocked(self.cache / "child")), "a process of the build still runs")
        (self.cache / "hang").unlink()
        self.assert_builds()

    def test_namespaces_are_optional(self):
        self.provide("unshare", "echo 'unshare failed: Operation not permitted' >&2; exit 1")
        self.assert_builds()


if __name__ == "__main__":
    unittest.main()
