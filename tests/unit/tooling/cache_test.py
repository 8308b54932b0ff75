"""Concurrent first runs create each cache entry exactly once."""

import os
import sys
import tempfile
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import mock

SCRATCH = tempfile.TemporaryDirectory()
unittest.addModuleCleanup(SCRATCH.cleanup)
os.environ["TWINSITE_CACHE"] = SCRATCH.name
sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "lab"))

from twinsite_lab import cache, kernel, root  # noqa: E402
from twinsite_lab.layout import LabError  # noqa: E402


def create_slowly(directory, *_):
    time.sleep(0.3)
    directory.mkdir(exist_ok=True)


class Cache(unittest.TestCase):
    def count_creations(self, module, function):
        with mock.patch.object(module, function, side_effect=create_slowly) as create, ThreadPoolExecutor(3) as pool:
            list(pool.map(lambda _: module.ensure(), range(3)))
        return create.call_count

    def test_kernel_is_fetched_once(self):
        self.assertEqual(self.count_creations(kernel, "fetch"), 1)

    def test_root_is_built_once(self):
        self.assertEqual(self.count_creations(root, "build"), 1)
        self.assertEqual(os.readlink(Path(SCRATCH.name, "root")), f"root-{root.key()}")

    def test_wait_has_a_deadline(self):
        with mock.patch.object(cache, "TIMEOUT", 0.1), cache.locked("entry"), cache.locked("other"):
            with self.assertRaisesRegex(LabError, "timed out.*entry.lock"), cache.locked("entry"):
                pass


if __name__ == "__main__":
    unittest.main()
