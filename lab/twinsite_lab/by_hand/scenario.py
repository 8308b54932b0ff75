"""The command `by-hand`: runs the page's commands on empty hosts, and then the selected events."""

import argparse
import concurrent.futures
import functools
import shlex
import time
from collections.abc import Callable
from pathlib import Path
from xml.etree import ElementTree

from .. import instances, remote
from ..features.counter import Counter
from ..features.lab import Lab, once, require
from ..layout import CACHE, LabError, current
from ..life_cycle import cluster
from ..life_cycle.scenario import boot
from ..quick_start import image
from ..quick_start.hosts import Hosts
from ..quick_start.page import Page
from . import page
from .events import GUESTS, STEPS, Events


def add_options(command: argparse.ArgumentParser) -> None:
    command.add_argument("tool", choices=page.TOOLS)
    command.add_argument("--step", action="append", choices=STEPS, help="run only this event; may be repeated")
    command.add_argument("--keep", action="store_true", help="leave the lab running afterwards")
    command.add_argument("--reuse", action="store_true", help="use the lab that was kept, after restoring its power and links")
    command.add_argument("--update", action="store_true", help="like --reuse, but install the build tree's programs first")
    command.add_argument("--logs", type=Path, default=CACHE / "failed-by-hand", help="directory for the logs of failures")
    command.set_defaults(policy="keep-home")


def prepare(lab: Lab) -> None:
    cluster.prepare(lab.hosts)
    lab.output("/lab/source/journal make >journal.raw && qemu-img convert -f raw -O qcow2 journal.raw debian.qcow2")


def shrink_guests(lab: Lab) -> None:
    """The lab has no KVM, and its guests report their writes. They keep the page's disks and interfaces."""
    for name in GUESTS:
        path = f"/etc/twinsite/vm/{name}.xml"
        documented = ElementTree.fromstring(lab.output(f"cat {path}"))
        domain = Counter(lab, name).domain()
        for devices in domain.iterfind("devices"):
            devices[:] = [each for each in devices if each.tag != "disk"]
            devices.extend([*documented.iterfind("devices/disk"), *documented.iterfind("devices/interface")])
            for interface in devices.iterfind("interface"):
                ElementTree.SubElement(interface, "rom", enabled="no")
        for node in lab.layout.nodes.values():
            remote.call(node, f"cat >{path}", input=ElementTree.tostring(domain, "unicode"))


def run_block(lab: Lab, place: str, text: str) -> None:
    nodes = {"On all nodes": list(lab.layout.nodes), "On the storage nodes": ["rz1-a", "rz2-a"], "On rz1-a": ["rz1-a"]}
    if place not in nodes:
        require(place.startswith("With "), f'the page has a block for "{place}"')
        lab.wait_for_nodes()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(lambda name: lab.run(f"bash -ec {shlex.quote(text)}", lab.node(name)), nodes.get(place, ["rz1-b"])))
    if "<domain " in text:
        shrink_guests(lab)


def play(lab: Lab, tool: str, steps: list[str]) -> None:
    once("prepared", lambda: prepare(lab))
    for number, (place, text) in enumerate(page.blocks(tool)):
        if place != page.SITE_FAILOVER:
            once(f"block-{number}", functools.partial(run_block, lab, place, text))
    for name in steps:
        print(f"\n== {name}", flush=True)
        began = time.monotonic()
        getattr(Events(lab, tool), name)()
        instances.require_single(lab.layout)
        print(f"\n== {name}: passed in {time.monotonic() - began:.0f} s", flush=True)
    lab.run("test ! -e /etc/twinsite/topology.json")


def run(arguments: argparse.Namespace, lab_command: Callable[[list[str]], None]) -> None:
    guest = image.ensure()
    began = time.monotonic()
    reuse = arguments.reuse or arguments.update
    if not reuse:
        boot(arguments, lab_command)
    lab = Lab(Hosts(current(), Page("")), guest)
    try:
        lab.reconnect()
        if arguments.update:
            cluster.update_programs(lab.hosts, arguments.build)
        play(lab, arguments.tool, arguments.step or list(STEPS))
        print(f"\nPassed in {time.monotonic() - began:.0f} s.", flush=True)
    except LabError as error:
        lab.hosts.keep_logs(arguments.logs)
        raise LabError(f"{error}\nthe nodes' logs are in {arguments.logs}") from None
    finally:
        if not (reuse or arguments.keep):
            lab_command(["down"])
