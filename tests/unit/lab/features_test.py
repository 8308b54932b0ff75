"""The pass criteria and the step selection of `lab features`."""

import sys
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "lab"))

from twinsite_lab.features import counter, scenario  # noqa: E402
from twinsite_lab.layout import LabError  # noqa: E402


class Counter(unittest.TestCase):
    def test_restart_that_continues_the_count_passes(self):
        self.assertEqual(counter.repeated(["\nboot\n1.\n2.\n3", "\nboot\n4.\n5.\n"]), [])

    def test_lost_write_is_found(self):
        self.assertEqual(counter.repeated(["\nboot\n1.\n2.\n3.\n", "\nboot\n3.\n4.\n"]), [3])
        self.assertEqual(counter.repeated(["\nboot\n1.\n2.\n2.\n3.\n"]), [2])

    def test_line_split_by_a_migration_is_ignored(self):
        first = "".join(f"{number}.\n" for number in range(1, 12))
        self.assertEqual(counter.repeated([first + "1", "2.\n13.\n14.\n"]), [])


class Selection(unittest.TestCase):
    def test_steps_run_in_the_given_order(self):
        names = [name for name, _ in scenario.select("multipath:guest,create,floating_client+")]
        self.assertEqual(names, ["multipath:guest", "multipath:create", "multipath:floating_client", "multipath:stop"])

    def test_unknown_names_are_refused(self):
        for selection in ("multipat", "multipath:mvoes"):
            with self.assertRaises(LabError):
                scenario.select(selection)


if __name__ == "__main__":
    unittest.main()
