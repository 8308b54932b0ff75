"""Runs test suites in a tree that is already built, and ends with a summary."""

import argparse
import json
import os
import re
import subprocess
import sys
import time
from dataclasses import dataclass
from functools import cache
from pathlib import Path

from results import FAILED, PASSED, SKIPPED, Result, Results, load, read_junit, save, summary

BUILD = Path("build/release")
CORES = len(os.sched_getaffinity(0))
TIMEOUT = 12 * 3600  # seconds per command; each test has a shorter timeout of its own
NEEDS_NODES = re.compile(r"host\.(mirror|Lio|systemd)|cluster\.|scenarios\.|\./run (upgrade|campaign|autopkgtest)")
TOO_SLOW = 77  # exit status of lab/node-cost


@dataclass
class Suite:
    name: str
    pattern: str = ""  # matched against "LABELS NAME" of each CTest test
    jobs: int = 1
    default: bool = False  # runs without --all
    commands: tuple[str, ...] = ()  # run instead of CTest, because they need other builds or packages


# In order of execution. A test belongs to the last suite that matches it, so no test is left without one.
SUITES = [
    Suite("unit", ".", CORES, default=True),
    Suite("host", "host ", 2, default=True),
    Suite("cluster", "cluster ", default=True),
    Suite("conformance", "host .*Ocf"),
    Suite("truth", "host .*Truth", CORES),
    Suite("truth-sample", "host .*Truth.*(apc_rpdu2|eaton_g3|netio_json)", 2, default=True),
    Suite("scenarios", "scenarios "),
    Suite("moves", "moves "),
    Suite("vmware", commands=("./run vmware",)),
    Suite("sanitize", commands=("./run sanitize",)),
    Suite("fuzz", commands=("./run fuzz",)),
    Suite("packages", commands=("./run package bookworm", "./run package trixie", "./run autopkgtest")),
    Suite("upgrades", "upgrade", commands=("./run upgrade", "./run upgrade-release")),
    Suite("campaign", commands=("./run campaign",)),
]


@cache
def registered_tests() -> list[tuple[str, str]]:
    """The name and suite of each test, in the order in which CTest numbers them."""
    tests = []
    for test in json.loads(subprocess.check_output(["ctest", "--show-only=json-v1"], cwd=BUILD, timeout=600))["tests"]:
        labels = [label for each in test.get("properties", []) if each["name"] == "LABELS" for label in each["value"]]
        line = " ".join([*labels, test["name"]])
        tests.append((test["name"], [suite.name for suite in SUITES if suite.pattern and re.match(suite.pattern, line)][-1]))
    return tests


@cache
def nodes_are_too_slow() -> bool:
    """If the measurement itself fails, the tests run and show why."""
    return subprocess.run(["lab/node-cost"], timeout=TIMEOUT).returncode == TOO_SLOW


def run_ctest(suite: Suite, names: list[str]) -> Results:
    report = BUILD.resolve() / "test-results.xml"
    report.unlink(missing_ok=True)
    numbers = ",".join(str(number) for number, (name, _) in enumerate(registered_tests(), 1) if name in names)
    status = subprocess.run(
        ["ctest", "-I", f"0,0,0,{numbers}", "-j", str(suite.jobs), "--output-junit", report,
         "--test-output-size-passed", "300000", "--verbose" if names[0].startswith("cluster.") else "--output-on-failure"],
        cwd=BUILD, timeout=TIMEOUT).returncode
    results = read_junit(report, suite.name) if report.exists() else {}
    if status != 0 and all(result.status != FAILED for result in results.values()):
        results = {}
    return {name: Result(suite.name, FAILED, f"no result; ctest exited with status {status}") for name in names} | results


def run_command(suite: Suite, command: str) -> Results:
    status = subprocess.run(command.split(), timeout=TIMEOUT).returncode
    return {command: Result(suite.name, FAILED, f"exited with status {status}") if status else Result(suite.name, PASSED)}


def run_suite(suite: Suite, results: Results, state: Path) -> None:
    names = suite.commands or [name for name, owner in registered_tests() if owner == suite.name]
    if not names:
        results[suite.name] = Result(suite.name, FAILED, "the suite has no tests")
    for name in names:
        if name not in results and NEEDS_NODES.match(name) and nodes_are_too_slow():
            results[name] = Result(suite.name, SKIPPED, "lab nodes are too slow on this machine (lab/node-cost)")
    pending = [name for name in names if name not in results]
    # Long tests run one at a time, so that an interruption loses only the current one.
    is_serial = suite.jobs == 1 and suite.name != "unit"
    for batch in filter(None, [[name] for name in pending] if is_serial else [pending]):
        results.update(run_command(suite, batch[0]) if suite.commands else run_ctest(suite, batch))
        save(state, results)


def main() -> int:
    parser = argparse.ArgumentParser(prog="./run test", description=__doc__)
    parser.add_argument("--all", action="store_true", help="run every suite")
    parser.add_argument("--resume", action="store_true", help="do not repeat tests that passed in the previous run")
    parser.add_argument("--suite", action="append", choices=[suite.name for suite in SUITES], help="run only these suites")
    options = parser.parse_args()
    chosen = [suite for suite in SUITES if (suite.name in options.suite if options.suite else options.all or suite.default)]
    # Running a single suite in between must not discard the results of an interrupted full run.
    state = BUILD / ("suite-results.json" if options.suite else "test-results.json")
    previous = load(state) if options.resume else {}
    passed = {name for name, result in previous.items() if result.status == PASSED}
    results = {name: result for name, result in previous.items() if name.partition(": ")[0] in passed}
    save(state, results)
    began, interruption = time.monotonic(), ""
    try:
        for suite in chosen:
            print(f"\n== suite: {suite.name} (+{time.monotonic() - began:.0f}s)", flush=True)
            run_suite(suite, results, state)
    except (KeyboardInterrupt, subprocess.TimeoutExpired):
        interruption = f"INTERRUPTED in suite {suite.name}; continue with --resume"
    print(f"\n== summary (+{time.monotonic() - began:.0f}s)\n{summary(results)}")
    if passed:
        print(f"Passed in the previous run and not repeated: {len(passed)}")
    if chosen != SUITES:
        print("Not selected (./run test --all runs them):", ", ".join(suite.name for suite in SUITES if suite not in chosen))
    failed = any(result.status == FAILED for result in results.values())
    print("Result:", interruption or ("FAILED" if failed else "passed"))
    return 1 if failed or interruption else 0


if __name__ == "__main__":
    sys.exit(main())
