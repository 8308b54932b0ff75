"""The command `stock-hosts`: one qemu host in each site, through the selected steps."""

import argparse
import json
import os
import re

from .. import modules, stepwise
from ..features.lab import Lab, require
from ..layout import SOURCE, current
from ..qemu import emulator
from ..quick_start import image
from ..quick_start.hosts import Hosts
from ..quick_start.page import Page
from .steps import STEPS

HOSTS = ("rz1-a", "rz2-a")
EXPLAINED_DENIALS = (
    # libvirt's own profile for a guest lacks it, and swtpm does without.
    r'name="/etc/ssl/openssl.cnf" .*comm="swtpm"',
)


def add_options(command: argparse.ArgumentParser) -> None:
    command.add_argument("--suite", default=os.environ.get("TWINSITE_SUITE"), help="Debian release of the hosts, as for up")
    modules.add_option(command)
    stepwise.add_options(command, "stock-hosts", STEPS)


def unexplained_denials(log: str) -> list[str]:
    return [line for line in log.splitlines()
            if 'apparmor="DENIED"' in line and not any(re.search(pattern, line) for pattern in EXPLAINED_DENIALS)]


def apparmor(lab: Lab) -> None:
    for node in lab.layout.nodes.values():
        log = lab.output("journalctl --output=cat _TRANSPORT=audit + _TRANSPORT=kernel", node)
        require('operation="profile_load"' in log, f"the journal of {node.name} lacks AppArmor's messages")
        require(not unexplained_denials(log), f"AppArmor on {node.name}: " + "\n".join(unexplained_denials(log)[:20]))


def run(arguments: argparse.Namespace, lab_command: stepwise.LabCommand) -> None:
    guest = image.ensure()
    emulator.with_nested_guests()
    if not arguments.reuse:
        machines = json.loads((SOURCE / "config/stock-hosts.json").read_text())
        machines["nodes"] = {name: machines["nodes"][name] for name in HOSTS}
        stepwise.boot(arguments, lab_command, machines, "--qemu", "--full")
        if arguments.modules:
            modules.install(arguments.modules, current().nodes.values())
    lab = Lab(Hosts(current(), Page("")), guest)
    stepwise.play(arguments, lab_command, lab, [Lab.reconnect, *stepwise.selected(arguments, STEPS), apparmor])
