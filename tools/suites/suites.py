"""Runs test suites in a tree that is already built, and ends with a summary."""

import argparse
import json
import os
import re
import subprocess
import sys
import time
from functools import cache
from pathlib import Path

import selection
import tree
from results import FAILED, NOT_APPLICABLE, PASSED, SKIPPED, Result, Results, duration, load, of_tests, read_junit, save, summary
from selection import SUITES, Piece, Suite

BUILD = Path("build/release")
TIMEOUT = 12 * 3600  # seconds per command; each test has a shorter timeout of its own
SLICE_TIMEOUT = 14 * 60
NEEDS_NODES = re.compile(r"host\.(mirror|Lio|systemd|released)|cluster\.|scenarios\.|.*\./run (upgrade|campaign|autopkgtest)")
TOO_SLOW = 77  # exit status of lab/node-cost


@cache
def registered_tests() -> dict[str, str]:
    """The labels of each test, in the order in which CTest numbers them."""
    tests = json.loads(subprocess.check_output(["ctest", "--show-only=json-v1"], cwd=BUILD, timeout=600))["tests"]
    labels = {test["name"]: " ".join(label for each in test.get("properties", []) if each["name"] == "LABELS"
                                     for label in each["value"]) for test in tests}
    if len(labels) < len(tests):
        names = [test["name"] for test in tests]
        sys.exit(f"Several tests have the same name: {', '.join(name for name in labels if names.count(name) > 1)}")
    return labels


@cache
def nodes_are_too_slow() -> bool:
    """If the measurement itself fails, the tests run and show why."""
    return subprocess.run(["lab/node-cost"], timeout=TIMEOUT).returncode == TOO_SLOW


def reason_to_skip(suite: Suite, name: str) -> str:
    if suite.name in ("packages", "upgrades") and tree.is_modified():
        return "packages are built from HEAD, and the tree has local changes"
    return "lab nodes are too slow on this machine (lab/node-cost)" if NEEDS_NODES.match(name) and nodes_are_too_slow() else ""


def run_ctest(suite: Suite, names: list[str], deadline: float | None) -> Results:
    report = BUILD.resolve() / "test-results.xml"
    report.unlink(missing_ok=True)
    numbers = ",".join(str(number) for number, name in enumerate(registered_tests(), 1) if name in names)
    limit = ["timeout", "--verbose", "--kill-after=10", f"{max(deadline - time.monotonic(), 1):.0f}"] if deadline else []
    status = subprocess.run(
        [*limit, "ctest", "-I", f"0,0,0,{numbers}", "-j", str(suite.jobs or len(os.sched_getaffinity(0))),
         "--output-junit", report, "--test-output-size-passed", "3000000",
         "--verbose" if names[0].startswith("cluster.") else "--output-on-failure"],
        env={name: value for name, value in os.environ.items() if not name.startswith("GTEST_")},  # a filter would omit cases
        cwd=BUILD, timeout=TIMEOUT).returncode
    results = read_junit(report, suite.name) if report.exists() else {}
    if status != 0 and all(result.status != FAILED for result in results.values()):
        results = {}
    return {name: Result(suite.name, FAILED, f"no result; ctest exited with status {status}") for name in names} | results


def run_commands(suite: Suite, line: str) -> Results:
    began = time.monotonic()
    for command in line.split(" && "):
        if status := subprocess.run(command.split(), timeout=TIMEOUT).returncode:
            return {line: Result(suite.name, FAILED, f"{command} exited with status {status}", time.monotonic() - began)}
    return {line: Result(suite.name, PASSED, "", time.monotonic() - began)}


def run_piece(piece: Piece, reused: set[str], deadline: float | None) -> Results:
    suite = piece.suite
    if not piece.names:
        return {suite.name: Result(suite.name, FAILED, "the suite has no tests")}
    reasons = {name: reason_to_skip(suite, name) for name in piece.names if name not in reused}
    results = {name: Result(suite.name, SKIPPED, reason) for name, reason in reasons.items() if reason}
    if pending := [name for name in reasons if name not in results]:
        results |= run_commands(suite, pending[0]) if suite.commands else run_ctest(suite, pending, deadline)
    return results


def shard_option(text: str) -> tuple[int, int]:
    found = re.fullmatch(r"([0-9]{1,3})/([0-9]{1,3})", text)
    if not found or not 1 <= int(found[1]) <= int(found[2]):
        raise argparse.ArgumentTypeError(f'expected I/N with I between 1 and N, not "{text}"')
    return int(found[1]), int(found[2])


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="./run test", description=__doc__, allow_abbrev=False)
    parser.add_argument("--all", action="store_true", help="run every suite")
    parser.add_argument("--resume", action="store_true", help="do not repeat tests that have passed on the same tree")
    part = parser.add_mutually_exclusive_group()
    part.add_argument("--shard", type=shard_option, metavar="I/N", help="run one of N parts of --all")
    part.add_argument("--slice", action="store_true", help="run the slice of the longer suites that CI runs for this commit")
    part.add_argument("--suite", action="append", choices=[suite.name for suite in SUITES], help="run only these suites")
    parser.add_argument("--finish-by", type=int, metavar="UNIX_TIME",
                        help="after the first suite, omit those that are not expected to end by then")
    parser.add_argument("--list", action="store_true", help="only print what would run, with estimated durations")
    parser.add_argument("--tree", help=argparse.SUPPRESS)  # the digest from before the build
    parser.add_argument("--check-options", action="store_true", help=argparse.SUPPRESS)
    return parser.parse_args()


def choose(pieces: list[Piece], options: argparse.Namespace) -> list[Piece]:
    if options.shard:
        number, count = options.shard
        if count < (needed := selection.fewest_parts(pieces, selection.SHARD_MINUTES)):
            print(f"Shards of under an hour require N of at least {needed}.")
        return selection.divide(pieces, count)[int(number) - 1]
    if options.slice:
        slices = selection.slices(pieces)
        return slices[int(tree.commit() or options.tree, 16) % len(slices)]
    if options.suite:
        return [each for each in pieces if each.suite.name in options.suite]
    return [each for each in pieces if options.all or each.suite.default]


def completely_passed(results: Results) -> set[str]:
    incomplete = {name.partition(": ")[0] for name, result in results.items() if result.status == SKIPPED}
    return {name for name, result in results.items() if result.status in (PASSED, NOT_APPLICABLE)} - incomplete


def untested(pieces: list[Piece], results: Results) -> list[str]:
    """The suites that have tests without a result."""
    tested = completely_passed(results) | {name for name, result in results.items() if result.status == FAILED}
    found = []
    for suite in SUITES:
        names = {name for piece in pieces if piece.suite is suite for name in piece.names}
        if missing := names - tested:
            found.append(suite.name if missing == names else f"{suite.name} ({len(missing)} of {len(names)})")
    return found


class Run:
    """Results are stored by tree, so that resumed runs and shards add up only for the same code."""

    def __init__(self, digest: str, chosen: list[Piece], resume: bool) -> None:
        self.digest, self.chosen = digest, chosen
        self.file = BUILD / "results" / f"{digest}.json"
        self.stored = load(self.file)
        self.reused = completely_passed(self.stored) & {name for piece in chosen for name in piece.names} if resume else set()
        self.results = of_tests(self.stored, self.reused)
        self.times: list[str] = []

    def execute(self, deadline: float | None, finish_by: int | None) -> str:
        """Returns why the run is incomplete, if it is."""
        for index, piece in enumerate(self.chosen):
            if index > 0 and finish_by is not None and not selection.fits(piece, finish_by - time.time()):
                print(f"\n== {piece.title} (about {piece.minutes} min) is omitted for lack of time", flush=True)
                continue
            later = self.chosen[index + 1:]
            titles = ", ".join([each.title for each in later[:4]] + ["..."] * bool(later[4:]))
            outlook = f"; still to come: {titles} (about {selection.minutes_of(later)} min)" if later else ""
            print(f"\n== {piece.title} (about {piece.minutes} min){outlook}", flush=True)
            began = time.monotonic()
            try:
                new = run_piece(piece, self.reused, deadline)
            except (KeyboardInterrupt, subprocess.TimeoutExpired):
                return f"INTERRUPTED in {piece.title} (continue with --resume)"
            self.results |= new
            self.times.append(f"{piece.title} {duration(time.monotonic() - began)}")
            print(f"== {piece.title} took {duration(time.monotonic() - began)}", flush=True)
            if tree.digest() != self.digest:
                return "ABORTED because the source changed during the run"
            self.stored = of_tests(self.stored, self.stored.keys() - new.keys()) | new
            save(self.file, self.stored)
        return ""

    def verdict(self) -> str:
        statuses = {result.status for result in self.results.values()}
        if FAILED in statuses:
            return "FAILED"
        in_ci = os.environ.get("CI", "").lower() not in ("", "0", "false")
        return "FAILED because CI must not skip tests" if in_ci and SKIPPED in statuses else PASSED


def main() -> int:
    options = parse_options()
    if options.check_options:
        return 0
    options.tree = options.tree or tree.digest()
    pieces = selection.all_pieces(registered_tests())
    chosen = choose(pieces, options)
    if options.list:
        print(*(f"{each.minutes:4} min  {each.title}" for each in chosen), f"{selection.minutes_of(chosen):4} min", sep="\n")
        return 0
    run, name = Run(options.tree, chosen, options.resume), tree.describe(options.tree)
    verdict = run.execute(time.monotonic() + SLICE_TIMEOUT if options.slice else None, options.finish_by) or run.verdict()
    print(f"\n== summary\n{summary(run.results)}\nDurations: {', '.join(run.times)}")
    if run.reused:
        print(f"Passed earlier on this tree and not repeated: {len(run.reused)}")
    remarks = {"failed earlier": [test for test, result in run.stored.items()
                                  if result.status == FAILED and test not in run.results],
               "not tested": untested(pieces, run.stored)}
    details = [f"{title}: {', '.join(items)}" for title, items in remarks.items() if items] or ["every suite has run"]
    print(f"Result: {verdict}", name, *details, sep="; ")
    return 0 if verdict == PASSED else 1


if __name__ == "__main__":
    sys.exit(main())
