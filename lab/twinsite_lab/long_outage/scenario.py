"""The command `long-outage`."""

import argparse
import time
from collections.abc import Callable
from pathlib import Path

from .. import instances, remote
from ..features.lab import Lab, once
from ..layout import CACHE, LabError, current
from ..life_cycle import cluster
from ..life_cycle.scenario import boot
from ..quick_start import image, page
from ..quick_start.hosts import Hosts
from .events import STEPS, Events


def add_options(command: argparse.ArgumentParser) -> None:
    command.add_argument("--keep", action="store_true", help="leave the lab running afterwards")
    command.add_argument("--reuse", action="store_true", help="continue in the lab that was kept")
    command.add_argument("--update", action="store_true", help="like --reuse, but install the build tree's programs first")
    command.add_argument("--logs", type=Path, default=CACHE / "failed-long-outage", help="directory for the logs of failures")
    command.set_defaults(policy="keep-home")


def quick_start(hosts: Hosts, guest: image.Image) -> None:
    hosts.provide_prerequisites(guest)
    for node in hosts.layout.nodes.values():  # they share one host key otherwise
        remote.call(node, "cd /etc/ssh && rm ssh_host_ed25519_key && ssh-keygen -q -t ed25519 -N '' -f ssh_host_ed25519_key")
    remote.call(hosts.admin, f"ssh-keyscan -t ed25519 {' '.join(hosts.layout.nodes)} >.ssh/known_hosts")
    for command in ("twinsite init", "twinsite deploy", "twinsite vm add"):
        hosts.type(command)


def run(arguments: argparse.Namespace, lab_command: Callable[[list[str]], None]) -> None:
    guest = image.ensure()
    began = time.monotonic()
    reuse = arguments.reuse or arguments.update
    if not reuse:
        boot(arguments, lab_command)
    hosts = Hosts(current(), page.Page(page.PATH.read_text()))
    try:
        if arguments.update:
            cluster.update_programs(hosts, arguments.build)
        once("quick-start", lambda: quick_start(hosts, guest))
        for name, admin in STEPS.items():
            hosts.admin = hosts.layout.node(admin)
            print(f"\n== {name}", flush=True)
            start = time.monotonic()
            once(name, getattr(Events(Lab(hosts, guest), lab_command), name))
            instances.require_single(hosts.layout)
            print(f"\n== {name}: passed in {time.monotonic() - start:.0f} s", flush=True)
        print(f"\nPassed in {time.monotonic() - began:.0f} s.", flush=True)
    except LabError as error:
        hosts.keep_logs(arguments.logs)
        raise LabError(f"{error}\nthe nodes' logs are in {arguments.logs}") from None
    finally:
        if not (reuse or arguments.keep):
            lab_command(["down"])
