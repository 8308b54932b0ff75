"""Test results: read from CTest, saved for --resume, and summarized."""

import json
import re
from collections import Counter, defaultdict
from dataclasses import asdict, dataclass
from pathlib import Path
from xml.etree import ElementTree

PASSED, FAILED, SKIPPED = "passed", "failed", "skipped"
EXPECTED, NOT_APPLICABLE = "expected failure", "not applicable"


@dataclass
class Result:
    suite: str
    status: str
    reason: str = ""
    seconds: float = 0


Results = dict[str, Result]  # by test; "TEST: CASE" for a case within a test


def load(file: Path) -> Results:
    return {name: Result(**fields) for name, fields in json.loads(file.read_text()).items()} if file.exists() else {}


def save(file: Path, results: Results) -> None:
    file.parent.mkdir(exist_ok=True)
    partial = file.with_suffix(".part")
    partial.write_text(json.dumps({name: asdict(result) for name, result in results.items()}, indent=1))
    partial.replace(file)


def of_tests(results: Results, tests: set[str]) -> Results:
    return {name: result for name, result in results.items() if name.partition(": ")[0] in tests}


def duration(seconds: float) -> str:
    return f"{int(seconds) // 60}:{int(seconds) % 60:02}"


def skipped_cases(output: str) -> dict[str, str]:
    """The GoogleTest cases that OUTPUT reports as skipped, with their reasons."""
    found = re.findall(r": Skipped\n(.*?)\[  SKIPPED \] ([^\s,]+)", output, re.DOTALL)
    return {name: " ".join(reason.split())[:200] or "no reason given" for reason, name in found}


def failure_reason(output: str) -> str:
    first = re.search(r"([^/\s]+): Failure\n(?:Failed\n)?(.*)", output)
    last_line = output.strip().rpartition("\n")[2]
    return (f"{first[1]}: {first[2]}" if first else f"error, crash or timeout; last output: {last_line or 'none'}")[:200]


def read_junit(file: Path, suite: str) -> Results:
    results = {}
    for case in ElementTree.parse(file).iter("testcase"):
        name, output = case.attrib["name"], case.findtext("system-out") or ""
        skips = skipped_cases(output)
        # CTest also marks a test as skipped when its program is missing or its fixture has failed.
        not_run = "".join(each.get("message", "") for each in case.iter("skipped"))
        if case.get("status") == "run":
            status, reason = PASSED, ""
            results.update({f"{name}: {part}": Result(suite, SKIPPED, why) for part, why in skips.items()})
            known = re.findall(r"^ *EXPECTED FAILURE: (.+)", output, re.MULTILINE)
            results.update({f"{name}: {fault}": Result(suite, EXPECTED) for fault in known})
        elif not_run.startswith("SKIP_") or case.get("status") == "disabled":
            status, reason = SKIPPED, next(iter(skips.values()), output.strip().rpartition("\n")[2])
        else:
            status, reason = FAILED, not_run or failure_reason(output)
        results[name] = Result(suite, status, reason, float(case.get("time", 0)))
    for result in results.values():
        if result.status == SKIPPED and result.reason.startswith(NOT_APPLICABLE):
            result.status = NOT_APPLICABLE
    return results


def summary(results: Results) -> str:
    counts: dict[str, Counter[str]] = defaultdict(Counter)
    skipped = defaultdict(list)
    for name, result in results.items():
        counts[result.suite][result.status] += 1
        if result.status in (SKIPPED, NOT_APPLICABLE):
            skipped[result.reason].append(name)
    lines = [f"{suite:16}" + ",".join(f"{count[status]:5} {status}" for status in (PASSED, FAILED, SKIPPED))
             for suite, count in counts.items()]
    for reason, names in skipped.items():
        lines.append(f"Skipped: {', '.join(names[:3])}{f' and {len(names) - 3} more' if names[3:] else ''}: {reason}")
    lines += [f"Expected failure: {name}" for name, result in results.items() if result.status == EXPECTED]
    lines += [f"FAILED: {name}: {result.reason}" for name, result in results.items() if result.status == FAILED]
    return "\n".join(lines)
