"""The command `life-cycle`: sets up the cluster and runs the selected parts."""

import argparse
import importlib
import itertools
import os
import tempfile
import time
import traceback
from collections.abc import Callable
from pathlib import Path

from .. import instances
from ..layout import CACHE, STATE, LabError, current
from ..quick_start import image
from ..quick_start.hosts import Hosts
from ..quick_start.page import Page
from ..quick_start.recovery import Recovery
from . import cluster
from .lab import Lab, documented, require

# Modules of this package with a function run(lab). Each leaves a healthy cluster with the guest running.
PARTS = ("control", "console", "devices", "rules", "power")
# Only on request: the restore replaces the lab.
DRILL = ("backup", "restore")
BACKUPS = CACHE / "quick-start-backup"


def add_options(command: argparse.ArgumentParser) -> None:
    command.add_argument("--part", action="append", choices=(*PARTS, *DRILL, "none"), help="run only this part; may be repeated")
    command.add_argument("--policy", choices=list(cluster.WITNESSES), default="arbitrated", help="default: arbitrated")
    command.add_argument("--no-guest", action="store_true", help="only deploy the cluster")
    command.add_argument("--keep", action="store_true", help="leave the lab running afterwards")
    command.add_argument("--reuse", action="store_true", help="use the lab that was kept, and finish its setup if necessary")
    command.add_argument("--update", action="store_true", help="like --reuse, but install the build tree's programs first")
    command.add_argument("--logs", type=Path, default=CACHE / "failed-life-cycle", help="directory for the logs of failures")


def once(name: str, step: Callable[[], object]) -> None:
    marker = STATE / f"life-cycle.{name}"
    if not marker.exists():
        step()
        marker.touch()


def run_part(lab: Lab, name: str) -> None:
    lab.wait_for_guest()
    lab.hosts.wait_for_failback()
    lab.sql("insert into numbers select least(min(n), 0) - 1 from numbers;")  # a client's rows are positive
    rows = lab.client.stored_rows()
    if name == "backup":
        BACKUPS.mkdir(exist_ok=True)
        lab.client.numbers = itertools.count(max(*rows, 0) + 1)
        with lab.client:
            Recovery(BACKUPS).back_up(lab.hosts, lab.client)
    else:
        importlib.import_module(f"{__package__}.{name}").run(lab)
    lab.wait_for_guest()
    require(rows <= lab.client.stored_rows(), "committed rows were lost")
    instances.require_single(lab.layout)


def play(hosts: Hosts, guest: image.Image | None, parts: list[str]) -> None:
    once("prepared", lambda: cluster.prepare(hosts))
    once("initialized", lambda: cluster.initialize(hosts))
    once("deployed", lambda: cluster.deploy(hosts))
    if not guest:
        return
    lab = Lab(hosts, guest)
    once("image", lambda: hosts.provide_image(lab.image))
    once("guest", lambda: hosts.run(documented("quick-start.md", "twinsite vm add")))
    for name in parts:
        print(f"\n== {name}", flush=True)
        began = time.monotonic()
        run_part(lab, name)
        print(f"\n== {name}: passed in {time.monotonic() - began:.0f} s", flush=True)


def boot(arguments: argparse.Namespace, lab_command: Callable[[list[str]], None], *options: str) -> None:
    with tempfile.NamedTemporaryFile("w") as layout:
        print(cluster.machines(arguments.policy), file=layout, flush=True)
        packages = [f"--packages={arguments.packages}"] if arguments.packages else []
        owner = 0 if arguments.keep or arguments.reuse or arguments.update else os.getpid()
        lab_command(["up", "--stock", f"--topology={layout.name}", f"--owner={owner}", f"--build={arguments.build}", *packages,
                     *options])


def run(arguments: argparse.Namespace, lab_command: Callable[[list[str]], None]) -> None:
    guest = None if arguments.no_guest else image.ensure()
    began = time.monotonic()
    reuse = arguments.reuse or arguments.update
    if not reuse:
        boot(arguments, lab_command)
    hosts = Hosts(current(), Page(""))
    try:
        if arguments.update:
            cluster.update_programs(hosts, arguments.build)
        parts = arguments.part or PARTS
        if parts != ["restore"]:
            play(hosts, guest, [name for name in parts if name not in ("none", "restore")])
        if guest and "restore" in parts:
            boot(arguments, lab_command)
            Recovery(BACKUPS).restore(guest, cluster.prepare)
        print(f"\nPassed in {time.monotonic() - began:.0f} s.", flush=True)
    except LabError as error:
        traceback.print_exc()
        hosts.keep_logs(arguments.logs)
        raise LabError(f"{error}\nthe nodes' logs are in {arguments.logs}") from None
    finally:
        if not (reuse or arguments.keep):
            lab_command(["down"])
