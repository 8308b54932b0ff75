"""What the lab says of a machine before anything is built, and where it takes Debian from."""

import dataclasses
import sys
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "lab"))

from twinsite_lab import machine, mirror  # noqa: E402

ENOUGH = machine.Machine("x86_64", 8000, None, None, True, [("/var/tmp", 2000, 2000)])


class Machine(unittest.TestCase):
    def test_each_lack_is_one_sentence_with_its_remedy(self):
        self.assertIsNone(machine.lack(ENOUGH, 4096))
        for change, words in (
            ({"architecture": "aarch64"}, "x86_64"),
            ({"memory_limit_mib": 2048}, "docker run --memory 4g"),
            ({"available_mib": 3000}, "3000 are available"),
            ({"process_limit": 100}, "docker run --pids-limit"),
            ({"may_chroot": False}, "docker run --cap-add SYS_CHROOT"),
            ({"disks": [("/var/tmp", 2000, 1999)]}, "docker run --volume FOLDER:/var/tmp"),
        ):
            self.assertIn(words, machine.lack(dataclasses.replace(ENOUGH, **change), 4096))

    def test_needs_on_one_file_system_add_up(self):
        here = Path(__file__).parent
        [(_, needed, _)] = machine.disks([(here, 1), (here / "not" / "yet", 2)])
        self.assertEqual(needed, 3)


class Mirror(unittest.TestCase):
    def test_it_is_the_main_archive_on_a_server(self):
        own = "http://mirror.example/debian"
        for uris, expected in (
            (["cdrom://[Debian]/", "http://security.example/debian-security/", own + "/"], own),
            (["mirror+file:/etc/apt/mirrors/debian.list/"], own),
            (["file:/srv/debian"], mirror.USUAL),
            ([], mirror.USUAL),
        ):
            self.assertEqual(mirror.choose(uris, lambda _: f"{own}\tpriority:1\n"), expected)


unittest.main()
