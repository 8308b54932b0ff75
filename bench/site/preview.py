"""The time of a preview beyond that of Pacemaker's scheduler, which a wrapper measures in the same run."""
import pathlib
from collections.abc import Iterator
from typing import Any

import at_home
import pacemaker

CASES = {"preview drain": ("drain", "node", "rz1-1"), "preview move": ("move", "lun", "lun0", "--to", "rz2")}
TWINSITE = ("env", "PATH=/files/timed:/usr/bin:/bin", "twinsite", "--topology", "/files/bench.json")
WRAPPER = """#!/bin/bash
TIMEFORMAT='%R %U %S'
[[ $* == *--run ]] && touch /files/simulated
{ time /usr/sbin/crm_simulate "$@" 2>/dev/null; } 2>>/files/scheduler-times
"""


def measurements(scratch: str, twinsite: str, whole: dict[str, Any]) -> Iterator[tuple[str, dict[str, float], str]]:
    """Yields the case, twinsite's own time with the peak memory of all processes, and a remark."""
    at_home.write(scratch + "/bench.xml", whole, scratch + "/home.xml")
    wrapper, times = pathlib.Path(scratch, "timed/crm_simulate"), pathlib.Path(scratch, "scheduler-times")
    wrapper.parent.mkdir(exist_ok=True)
    wrapper.write_text(WRAPPER)
    wrapper.chmod(0o755)
    root, simulated = pacemaker.Root(scratch, twinsite), pathlib.Path(scratch, "simulated")
    reading = root.measure(1, "cibadmin", "--query", "--scope=nodes")
    floor = f"cibadmin alone loads this CIB in {reading['wall_s']:.1f} s and {reading['peak_mib']:.0f} MiB"
    for case, words in CASES.items():
        times.write_text("")
        simulated.unlink(missing_ok=True)
        seen = root.measure(1, *TWINSITE, *words, "--dry-run")
        runs = [[float(word) for word in line.split()] for line in times.read_text().splitlines()]
        if not simulated.exists():
            raise SystemExit(f"{case}: the command was refused before it simulated the change")
        scheduler = sum(run[0] for run in runs)
        seen["wall_s"] -= scheduler
        seen["cpu_s"] -= sum(run[1] + run[2] for run in runs)
        yield case, seen, f"beyond {scheduler:.1f} s in {len(runs)} scheduler runs ({seen['wall_s'] / scheduler:.0%}); {floor}"
