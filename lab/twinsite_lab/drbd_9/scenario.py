"""The command `drbd-9`."""

import argparse
import json
import sys

from .. import modules, stepwise
from ..features.lab import Lab
from ..layout import current
from ..life_cycle import cluster
from ..quick_start import image
from ..quick_start.hosts import Hosts
from ..quick_start.page import Page
from . import three_replicas, two_replicas
from .lab import Drbd9Lab

SKIPPED = 77
STEPS = (*two_replicas.STEPS, *three_replicas.STEPS)


def add_options(command: argparse.ArgumentParser) -> None:
    modules.add_option(command)
    stepwise.add_options(command, "drbd-9", STEPS)
    command.add_argument("--update", action="store_true", help="like --reuse, but install the build tree's programs first")


def run(arguments: argparse.Namespace, lab_command: stepwise.LabCommand) -> None:
    if not arguments.modules:
        print("not applicable: Debian ships no DRBD 9; set TWINSITE_MODULES to a directory with its modules")
        sys.exit(SKIPPED)
    guest = image.ensure()
    arguments.reuse |= arguments.update
    if not arguments.reuse:
        machines = json.loads(cluster.machines("keep-home"))
        machines["nodes"][three_replicas.THIRD]["pool"] = "vg0"
        stepwise.boot(arguments, lab_command, machines, "--stock")
    lab = Drbd9Lab(Hosts(current(), Page("")), guest, arguments.modules, lab_command)
    if arguments.update:
        cluster.update_programs(lab.hosts, arguments.build)
    stepwise.play(arguments, lab_command, lab, [Lab.reconnect, *stepwise.selected(arguments, STEPS)])
