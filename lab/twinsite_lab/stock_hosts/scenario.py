"""The command `stock-hosts`: one qemu host in each site, through the selected steps."""

import argparse
import json
import os
import re
import tempfile
import time
from collections.abc import Callable
from pathlib import Path

from .. import instances
from ..features.lab import Lab, require
from ..layout import CACHE, SOURCE, LabError, current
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
    command.add_argument("--step", action="append", choices=[step.__name__ for step in STEPS], help="may be repeated")
    command.add_argument("--keep", action="store_true", help="leave the lab running afterwards")
    command.add_argument("--reuse", action="store_true", help="use the lab that was kept, after restoring its power and links")
    command.add_argument("--logs", type=Path, default=CACHE / "failed-stock-hosts", help="directory for the logs of failures")


def boot(arguments: argparse.Namespace, lab_command: Callable[[list[str]], None]) -> None:
    machines = json.loads((SOURCE / "config/stock-hosts.json").read_text())
    machines["nodes"] = {name: machines["nodes"][name] for name in HOSTS}
    options = [f"--{name}={getattr(arguments, name)}" for name in ("build", "packages", "suite") if getattr(arguments, name)]
    with tempfile.NamedTemporaryFile("w") as layout:
        print(json.dumps(machines), file=layout, flush=True)
        lab_command(["up", "--qemu", "--full", f"--topology={layout.name}", f"--owner={0 if arguments.keep else os.getpid()}",
                     *options])


def unexplained_denials(log: str) -> list[str]:
    return [line for line in log.splitlines()
            if 'apparmor="DENIED"' in line and not any(re.search(pattern, line) for pattern in EXPLAINED_DENIALS)]


def run(arguments: argparse.Namespace, lab_command: Callable[[list[str]], None]) -> None:
    guest = image.ensure()
    emulator.with_nested_guests()
    began = time.monotonic()
    if not arguments.reuse:
        boot(arguments, lab_command)
    lab = Lab(Hosts(current(), Page("")), guest)
    try:
        lab.reconnect()
        for step in STEPS:
            if step.__name__ in (arguments.step or [step.__name__]):
                print(f"\n== {step.__name__}", flush=True)
                started = time.monotonic()
                step(lab)
                instances.require_single(lab.layout)
                print(f"\n== {step.__name__}: passed in {time.monotonic() - started:.0f} s", flush=True)
        for node in lab.layout.nodes.values():
            log = lab.output("journalctl --output=cat _TRANSPORT=audit + _TRANSPORT=kernel", node)
            require('operation="profile_load"' in log, f"the journal of {node.name} lacks AppArmor's messages")
            require(not unexplained_denials(log), f"AppArmor on {node.name}: " + "\n".join(unexplained_denials(log)[:20]))
        print(f"\nPassed in {time.monotonic() - began:.0f} s, without an unexplained AppArmor denial.", flush=True)
    except LabError as error:
        lab.hosts.keep_logs(arguments.logs)
        raise LabError(f"{error}\nthe hosts' logs are in {arguments.logs}") from None
    finally:
        if not (arguments.reuse or arguments.keep):
            lab_command(["down"])
