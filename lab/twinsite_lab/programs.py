"""The programs of twinsite: of a build tree, of packages, or those that are installed here."""

import os
import shutil
import subprocess
from pathlib import Path

from . import root
from .layout import INSTALLED, SOURCE, STATE, LabError
from .process import run

BUILD = None if INSTALLED else SOURCE.parent / "build" / "release"
HELPERS = Path("/usr/libexec/twinsite-lab")
INBOX = "var/cache/lab-packages"
PACKAGES = ("twinsite", "resource-agents-twinsite", "fence-agents-netpdu")


def program(build, name):
    """NAME as this machine runs it."""
    if build:
        return Path(build).resolve() / "bin" / name
    return HELPERS / name if (HELPERS / name).exists() else Path("/usr/bin") / name


def stage(suite):
    """What is laid over the root of every node of SUITE at its first boot."""
    return STATE / "stage" / suite


def install(build, suite, packages=None):
    """For the nodes of SUITE: the packages of a folder, or those made for it. Without a SUITE: what this machine has."""
    if suite and not packages and not INSTALLED:
        packages = SOURCE.parent / "build" / "packages" / suite
    suite = suite or root.machine_suite()
    shutil.rmtree(stage(suite), ignore_errors=True)
    if packages:
        offer(Path(packages), suite)
    elif suite != root.machine_suite():
        raise LabError(f"twinsite's packages for Debian {suite} are needed: --packages FOLDER")
    elif build:
        install_tree(build, suite)
    else:
        copy_installed(suite)


def install_tree(build, suite):
    done = subprocess.run(
        ["cmake", "--install", str(Path(build).resolve()), "--strip", "--component", "Unspecified"],  # not the headers
        env={"PATH": os.environ["PATH"], "DESTDIR": str(stage(suite))},
        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=120,
    )  # fmt: skip
    if done.returncode != 0:
        raise LabError(f"cmake --install failed: {done.stdout.strip().splitlines()[-1]}; run ./run build first")


def copy_installed(suite):
    listed = run("dpkg-query", "--listfiles", *PACKAGES).stdout.splitlines()
    for file in map(Path, listed):
        if file.is_absolute() and file.is_file():  # no folder, and nothing that dpkg was told to leave out
            target = stage(suite) / file.relative_to("/")
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(file, target, follow_symlinks=False)


def offer(folder, suite):
    """lab/node/boot installs them."""
    packages = [file for file in folder.glob("*.deb") if file.name.partition("_")[0] in PACKAGES]
    if not packages:
        raise LabError(f"there are no packages of twinsite for Debian {suite} in {folder}"
                       + ("" if INSTALLED else f": ./run package {suite}"))  # fmt: skip
    inbox = stage(suite) / INBOX
    inbox.mkdir(parents=True)
    for package in packages:
        shutil.copy(package, inbox)


def check_installed(node):
    refusal = STATE / "node" / node.name / "dpkg-refuses"
    if refusal.exists():
        raise LabError(f"{node.name} cannot install twinsite's packages: {refusal.read_text().strip()[-1000:]}")
