"""The judge of the quick start scenario must notice what it is there for."""

import dataclasses
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "lab"))

from twinsite_lab import instances, programs  # noqa: E402
from twinsite_lab.instances import Instance  # noqa: E402
from twinsite_lab.layout import LabError  # noqa: E402
from twinsite_lab.quick_start import page  # noqa: E402
from twinsite_lab.quick_start.census import Census  # noqa: E402
from twinsite_lab.quick_start.client import Client, Commit, longest_pause  # noqa: E402
from twinsite_lab.quick_start.report import Outcome  # noqa: E402

FIRST = Instance("db", "a", 1, False)
STRAY = Instance("db", "b", 2, False)
ARRIVED = Instance("db", "c", 3, True)


def second_instances(*rounds):
    census = Census(None)
    for seen in rounds:
        census.record(seen)
    return census.second_instances


class Packages(unittest.TestCase):
    def test_the_nodes_get_only_those_of_the_quick_start(self):
        wanted = {"twinsite", "resource-agents-twinsite", "fence-agents-netpdu"}
        with tempfile.TemporaryDirectory() as directory, mock.patch.object(programs, "STATE", Path(directory)):
            for name in (*wanted, "libtwinsite-dev", "twinsite-dbgsym", "cockpit-twinsite"):
                Path(directory, f"{name}_1_amd64.deb").touch()
            programs.offer(Path(directory), "bookworm")
            self.assertEqual({file.name.partition("_")[0] for file in programs.stage("bookworm").rglob("*.deb")}, wanted)


class Instances(unittest.TestCase):
    def test_a_listing_names_guests_and_ignores_probes(self):
        listing = ("3 /usr/bin/qemu-system-x86_64 -name guest=db,debug-threads=on -S -incoming defer\n"
                   "4 /usr/bin/qemu-system-x86_64 -S -machine none\n")
        self.assertEqual(instances.parse("c", listing), {ARRIVED})

    def test_a_xen_listing_names_guests_and_ignores_dom0(self):
        listing = ("Name          ID   Mem VCPUs\tState\tTime(s)\n"
                   "Domain-0       0  1024     1     r-----     812.4\n"
                   "(null)         1     0     1     --psrd       9.0\n"
                   "web           12   256     1     -b----      10.2\n"
                   "db             3   256     0     --p---       0.0\n")
        self.assertEqual(instances.parse_domains("c", listing), {ARRIVED, Instance("web", "c", 12, False)})

    def test_duplicates_are_per_guest(self):
        web = Instance("web", "a", 9, False)
        self.assertEqual(instances.duplicates([FIRST, web]), [])
        self.assertEqual(instances.duplicates([FIRST, web, ARRIVED]), ["db has qemu processes on a and c"])

    def test_a_migration_or_restart_is_not_a_second_instance(self):
        self.assertEqual(second_instances({FIRST}, {FIRST, ARRIVED}, {FIRST, ARRIVED}, {ARRIVED}), set())
        self.assertEqual(second_instances({FIRST}, {FIRST, STRAY}, {STRAY}), set())

    def test_a_cold_start_beside_a_running_guest_is(self):
        for running in (FIRST, ARRIVED):
            self.assertEqual(second_instances({running}, {running, STRAY}, {running, STRAY}, {STRAY}), {STRAY})


class Verdict(unittest.TestCase):
    def test_pauses_include_both_ends(self):
        commits = [Commit(number, time, 0) for number, time in enumerate([1, 8, 9])]
        self.assertEqual(longest_pause(commits, 5, 10), 7)
        self.assertEqual(longest_pause(commits, 5, 20), 11)

    def test_only_acknowledged_rows_can_be_lost(self):
        client = Client(None, 0)
        client.psql = lambda timeout: ["echo", "1", "3", "4"]
        client.commits = [Commit(number, 0, 0) for number in (1, 2, 4)]
        self.assertEqual(client.lost_rows(), {2})

    def test_each_kind_of_harm_fails_an_event(self):
        good = Outcome("move", 1.0, 10, 0, 0, True, False, "", "a")
        self.assertEqual(good.failures(), [])
        self.assertEqual(dataclasses.replace(good, connection_kept=False, restart_expected=True).failures(), [])
        harms = {"commits": 0, "rows_lost": 1, "second_instances": 1, "connection_kept": False, "corruption": "bad"}
        for name, value in harms.items():
            self.assertEqual(len(dataclasses.replace(good, **{name: value}).failures()), 1, name)


class Commands(unittest.TestCase):
    def test_continuation_lines_are_joined_and_order_is_enforced(self):
        commands = page.Page("```text\nno\n```\n```sh\na \\\n    b\nc\n```\n")
        self.assertRaises(LabError, commands.take, "c")
        self.assertEqual([commands.take("a"), commands.take("c")], ["a b", "c"])
        self.assertRaises(LabError, commands.take, "c")

    def test_the_quick_start_needs_three_commands(self):
        commands = page.Page(page.PATH.read_text()).remaining
        self.assertEqual([line.split()[1] for line in commands[:4]], ["init", "deploy", "vm", "status"])


unittest.main()
