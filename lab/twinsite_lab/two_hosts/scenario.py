"""The command `two-hosts`."""

import argparse
import json
import os
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from .. import instances
from ..features.lab import Lab
from ..layout import CACHE, LabError, current
from ..life_cycle import cluster
from ..quick_start.hosts import Hosts
from ..quick_start.page import Page
from .steps import FIRST, SECOND, STEPS


def add_options(command: argparse.ArgumentParser) -> None:
    command.add_argument("--step", action="append", choices=[step.__name__ for step in STEPS], help="may be repeated")
    command.add_argument("--keep", action="store_true", help="leave the lab running afterwards")
    command.add_argument("--reuse", action="store_true", help="use the lab that was kept")
    command.add_argument("--update", action="store_true", help="like --reuse, but install the build tree's programs first")
    command.add_argument("--logs", type=Path, default=CACHE / "failed-two-hosts", help="directory for the logs of failures")


def boot(arguments: argparse.Namespace, lab_command: Callable[[list[str]], None]) -> None:
    machines = json.loads(cluster.machines("arbitrated"))
    machines["nodes"] = {name: machines["nodes"][name] for name in (FIRST, SECOND)}
    options = [f"--{name}={getattr(arguments, name)}" for name in ("build", "packages") if getattr(arguments, name)]
    with tempfile.NamedTemporaryFile("w") as layout:
        print(json.dumps(machines), file=layout, flush=True)
        lab_command(["up", "--stock", f"--topology={layout.name}", f"--owner={0 if arguments.keep else os.getpid()}", *options])


def run(arguments: argparse.Namespace, lab_command: Callable[[list[str]], None]) -> None:
    reuse = arguments.reuse or arguments.update
    if not reuse:
        boot(arguments, lab_command)
    lab = Lab(Hosts(current(), Page("")), None)  # type: ignore[arg-type]
    try:
        if arguments.update:
            cluster.update_programs(lab.hosts, arguments.build)
        for step in STEPS:
            if step.__name__ in (arguments.step or [step.__name__]):
                print(f"\n== {step.__name__}", flush=True)
                started = time.monotonic()
                step(lab)
                instances.require_single(lab.layout)
                print(f"\n== {step.__name__}: passed in {time.monotonic() - started:.0f} s", flush=True)
    except LabError as error:
        lab.hosts.keep_logs(arguments.logs)
        raise LabError(f"{error}\nthe hosts' logs are in {arguments.logs}") from None
    finally:
        if not (reuse or arguments.keep):
            lab_command(["down"])
