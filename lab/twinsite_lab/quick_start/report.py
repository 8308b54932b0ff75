"""The results of the events, as a table and as JSON."""

import json
from dataclasses import asdict, dataclass


@dataclass(frozen=True)
class Outcome:
    event: str
    seconds_without_commit: float
    commits: int
    rows_lost: int
    second_instances: int
    connection_kept: bool
    restart_expected: bool
    corruption: str
    node: str

    def failures(self) -> list[str]:
        checks = [
            (self.commits == 0, "no row was committed"),
            (self.rows_lost > 0, f"{self.rows_lost} acknowledged rows are missing"),
            (self.second_instances > 0, "the guest had a second instance"),
            (not self.connection_kept and not self.restart_expected, "the client lost its connection"),
            (bool(self.corruption), f"pg_amcheck: {self.corruption}"),
        ]
        return [f"{self.event}: {text}" for failed, text in checks if failed]


def table(outcomes: list[Outcome]) -> str:
    row = "{:<25}{:>14}{:>9}{:>11}{:>18}  {:<12}{:<12}{}"
    lines = [row.format("event", "no commit (s)", "commits", "rows lost", "second instances", "connection", "pg_amcheck", "host")]
    for each in outcomes:
        lines.append(row.format(
            each.event, f"{each.seconds_without_commit:.1f}", each.commits, each.rows_lost, each.second_instances,
            "kept" if each.connection_kept else "reopened", "FAILED" if each.corruption else "clean", each.node,
        ))  # fmt: skip
    return "\n".join(lines)


def to_json(outcomes: list[Outcome], failures: list[str]) -> str:
    return json.dumps({"passed": not failures, "failures": failures, "events": list(map(asdict, outcomes))}, indent=2) + "\n"
