"""The command `features`: deploys the quick start's cluster on hosts with the optional packages, and runs the selected steps."""

import argparse
import importlib
import time
import traceback
from collections.abc import Callable
from pathlib import Path

from .. import instances
from ..layout import CACHE, LabError, current
from ..life_cycle import cluster
from ..life_cycle.scenario import boot
from ..quick_start import image
from ..quick_start.hosts import Hosts
from ..quick_start.page import Page
from .lab import Lab, once, require

# Modules of this package with STEPS, a sequence of functions that take a Lab. The last step stops the part's VMs.
PARTS = ("multipath", "datastore", "images", "tpm", "reservations", "planned_work", "one_fault", "networks", "backups",
         "restores", "automation")

Step = tuple[str, Callable[[Lab], None]]


def add_options(command: argparse.ArgumentParser) -> None:
    command.add_argument("--part", action="append", required=True, metavar="PART[:STEP,...]",
                         help=f"{', '.join(PARTS)} or none; may be repeated. STEP+ includes the steps after it")
    command.add_argument("--policy", choices=list(cluster.WITNESSES), default="keep-home", help="default: keep-home")
    command.add_argument("--keep", action="store_true", help="leave the lab running afterwards")
    command.add_argument("--reuse", action="store_true", help="use the lab that was kept, after restoring its power and links")
    command.add_argument("--update", action="store_true", help="like --reuse, but install the build tree's programs first")
    command.add_argument("--logs", type=Path, default=CACHE / "failed-features", help="directory for the logs of failures")


def select(selection: str) -> list[Step]:
    part, _, wanted = selection.partition(":")
    require(part in PARTS, f"there is no part {part}: {', '.join(PARTS)}")
    steps = {step.__name__: step for step in importlib.import_module(f"{__package__}.{part}").STEPS}
    names = list(steps)
    chosen: list[str] = []
    for word in wanted.split(",") if wanted else names:
        name = word.removesuffix("+")
        require(name in steps, f"{part} has no step {name}: {', '.join(names)}")
        chosen += [name] if name == word else names[names.index(name):]
    return [(f"{part}:{name}", steps[name]) for name in chosen]


def play(lab: Lab, steps: list[Step]) -> None:
    once("prepared", lambda: cluster.prepare(lab.hosts))
    once("initialized", lambda: cluster.initialize(lab.hosts))
    once("deployed", lambda: cluster.deploy(lab.hosts))
    once("image", lambda: lab.hosts.provide_image(lab.image))
    lab.wait_for_nodes()
    for name, step in steps:
        print(f"\n== {name}", flush=True)
        began = time.monotonic()
        step(lab)
        instances.require_single(lab.layout)
        print(f"\n== {name}: passed in {time.monotonic() - began:.0f} s", flush=True)


def run(arguments: argparse.Namespace, lab_command: Callable[[list[str]], None]) -> None:
    steps = [step for part in arguments.part if part != "none" for step in select(part)]
    guest = image.ensure()
    began = time.monotonic()
    reuse = arguments.reuse or arguments.update
    if not reuse:
        boot(arguments, lab_command, "--full")
    lab = Lab(Hosts(current(), Page("")), guest)
    try:
        lab.reconnect()
        if arguments.update:
            cluster.update_programs(lab.hosts, arguments.build)
        play(lab, steps)
        print(f"\nPassed in {time.monotonic() - began:.0f} s.", flush=True)
    except LabError as error:
        traceback.print_exc()
        lab.hosts.keep_logs(arguments.logs)
        raise LabError(f"{error}\nthe nodes' logs are in {arguments.logs}") from None
    finally:
        if not (reuse or arguments.keep):
            lab_command(["down"])
