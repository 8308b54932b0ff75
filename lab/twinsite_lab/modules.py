"""Kernel modules that the tester supplies, such as those of DRBD 9, which Debian does not ship."""

import argparse
import os
import shutil
from collections.abc import Iterable
from pathlib import Path

from . import remote
from .layout import STATE, LabError, Node


def directory(text: str) -> Path:
    if not any(Path(text).glob("*.ko")):
        raise argparse.ArgumentTypeError(f"{text} is not a directory with .ko files")
    return Path(text)


def add_option(command: argparse.ArgumentParser) -> None:
    command.add_argument("--modules", type=directory, default=os.environ.get("TWINSITE_MODULES") or None, metavar="DIRECTORY",
                         help="kernel modules to install on the nodes, built for their kernel (default: $TWINSITE_MODULES)")


def install(source: Path, nodes: Iterable[Node]) -> None:
    (STATE / "modules").mkdir(exist_ok=True)
    for file in source.glob("*.ko"):
        shutil.copy(file, STATE / "modules")
    for node in nodes:
        release = remote.call(node, "uname -r").stdout.strip()
        for line in remote.call(node, "modinfo -F vermagic /lab/state/modules/*").stdout.splitlines():
            if line.split()[0] != release:
                raise LabError(f"a module in {source} was built for Linux {line.split()[0]}, but {node.name} runs {release}")
        remote.call(node, "/lab/source/install-modules", timeout=600)
