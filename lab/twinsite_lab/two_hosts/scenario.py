"""The command `two-hosts`. Each part has its own lab."""

import argparse
import json

from .. import stepwise
from ..features.lab import Lab
from ..layout import current
from ..life_cycle import cluster
from ..quick_start import image
from ..quick_start.hosts import Hosts
from ..quick_start.page import Page
from . import existing_cluster, steps
from .events import FIRST, SECOND


def add_options(command: argparse.ArgumentParser) -> None:
    stepwise.add_options(command, "two-hosts", [*steps.STEPS, *existing_cluster.STEPS])
    command.add_argument("--update", action="store_true", help="like --reuse, but install the build tree's programs first")


def run(arguments: argparse.Namespace, lab_command: stepwise.LabCommand) -> None:
    guest = image.ensure()
    arguments.reuse |= arguments.update
    for part in (existing_cluster, steps):
        selected = stepwise.selected(arguments, part.STEPS)
        if not selected:
            continue
        if not arguments.reuse:
            machines = json.loads(cluster.machines("arbitrated"))
            if part is existing_cluster:
                machines["nodes"] = {name: machines["nodes"][name] for name in (FIRST, SECOND)}
            stepwise.boot(arguments, lab_command, machines, "--stock")
        lab = Lab(Hosts(current(), Page("")), guest)
        lab.layout.nodes = {name: lab.layout.nodes[name] for name in (FIRST, SECOND)}
        if arguments.update:
            cluster.update_programs(lab.hosts, arguments.build)
        stepwise.play(arguments, lab_command, lab, selected)
