"""What the scenarios have in common whose steps can be selected, and repeated on a lab that was kept."""

import argparse
import json
import os
import tempfile
import time
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import Any, TypeVar

from . import instances
from .features.lab import Lab
from .layout import CACHE, LabError

AnyLab = TypeVar("AnyLab", bound=Lab)
Step = Callable[[AnyLab], None]
LabCommand = Callable[[list[str]], None]


def add_options(command: argparse.ArgumentParser, name: str, steps: Sequence[Step[AnyLab]]) -> None:
    command.add_argument("--step", action="append", choices=[step.__name__ for step in steps], help="may be repeated")
    command.add_argument("--keep", action="store_true", help="leave the lab running afterwards")
    command.add_argument("--reuse", action="store_true", help="use the lab that was kept")
    command.add_argument("--logs", type=Path, default=CACHE / f"failed-{name}", help="directory for the logs of failures")


def selected(arguments: argparse.Namespace, steps: Sequence[Step[AnyLab]]) -> list[Step[AnyLab]]:
    return [step for step in steps if step.__name__ in (arguments.step or [step.__name__])]


def boot(arguments: argparse.Namespace, lab_command: LabCommand, machines: dict[str, Any], *options: str) -> None:
    given = [f"--{name}={getattr(arguments, name)}" for name in ("build", "packages", "suite") if getattr(arguments, name, None)]
    owner = 0 if arguments.keep else os.getpid()
    with tempfile.NamedTemporaryFile("w") as layout:
        print(json.dumps(machines), file=layout, flush=True)
        lab_command(["up", *options, f"--topology={layout.name}", f"--owner={owner}", *given])


def play(arguments: argparse.Namespace, lab_command: LabCommand, lab: AnyLab, steps: Sequence[Step[AnyLab]]) -> None:
    try:
        for step in steps:
            print(f"\n== {step.__name__}", flush=True)
            started = time.monotonic()
            step(lab)
            instances.require_single(lab.layout)
            print(f"\n== {step.__name__}: passed in {time.monotonic() - started:.0f} s", flush=True)
    except LabError as error:
        lab.hosts.keep_logs(arguments.logs)
        raise LabError(f"{error}\nthe hosts' logs are in {arguments.logs}") from None
    finally:
        if not (arguments.reuse or arguments.keep):
            lab_command(["down"])
