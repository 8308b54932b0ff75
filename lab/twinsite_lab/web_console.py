"""Cockpit and the web console, for a lab node or a test root. Nothing is installed on this machine."""

import hashlib
import secrets
import shutil
import socket
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from . import network, remote, root
from .cache import locked
from .layout import CACHE, SOURCE, STATE, Node
from .process import run
from .quick_start.hosts import wait_for

COCKPIT = ["cockpit-bridge", "cockpit-system", "cockpit-ws", "sudo"]
BUILD_TOOLS = ["esbuild", "libjs-xterm", "node-react", "node-react-dom", "node-scheduler", "node-xterm", "novnc"]
GUEST_IMAGE = "/srv/echo.img"


def download(directory: Path) -> None:
    (directory / "packages/partial").mkdir(parents=True)
    run("apt-get", "--yes", "--download-only", "--no-install-recommends", "-o", "Debug::NoLocking=1",
        "-o", f"Dir::State::status={root.ensure()}/var/lib/dpkg/status", "-o", f"Dir::Cache::archives={directory}/packages",
        "-o", "Dir::Cache::pkgcache=", "install", *COCKPIT, timeout=600)
    run("env", "-C", directory, "apt-get", "download", *BUILD_TOOLS, timeout=600)
    for package in list(directory.glob("*.deb")):
        run("dpkg-deb", "--extract", package, directory / "tools", timeout=120)
        package.unlink()


def downloads() -> Path:
    key = hashlib.sha256(" ".join([root.key(), *COCKPIT, *BUILD_TOOLS]).encode()).hexdigest()[:12]
    cached = CACHE / f"cockpit-{key}"
    with locked("cockpit"):
        if not cached.exists():
            part = cached.with_suffix(".part")
            shutil.rmtree(part, ignore_errors=True)
            download(part)
            part.rename(cached)
    return cached


def stage(directory: Path) -> None:
    """Fills DIRECTORY with the script install-cockpit and everything that it installs."""
    cached = downloads()
    shutil.copytree(cached / "packages", directory / "packages")
    shutil.copy(SOURCE / "node/install-cockpit", directory)
    run(SOURCE.parent / "console/install", directory, cached / "tools", timeout=120)
    run("as", "--32", "-o", directory / "echo.o", SOURCE / "guest/echo.S")
    run("ld", "-m", "elf_i386", "-Ttext", "0x7c00", "--oformat", "binary", "-o", directory / "echo.img", directory / "echo.o")
    run("truncate", "--size=1M", directory / "echo.img")


def install(node: Node) -> str:
    """Returns the users' new password."""
    password = secrets.token_hex(8)
    with tempfile.TemporaryDirectory(dir=STATE) as directory:
        stage(Path(directory))
        remote.call(node, "sh", f"/lab/state/{Path(directory).name}/install-cockpit", input=password + "\n", timeout=600)
    return password


def is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


@contextmanager
def tunnel(node: Node) -> Iterator[str]:
    """Forwards a loopback port to the node's Cockpit, and yields the console's URL."""
    port = network.free_ports(1, socket.SOCK_STREAM)[0]
    ssh, *arguments = remote.command(node)
    options = ["-N", "-o", "ControlPath=none", "-o", "ExitOnForwardFailure=yes", "-L", f"127.0.0.1:{port}:127.0.0.1:9090"]
    with subprocess.Popen([ssh, *options, *arguments], stdin=subprocess.DEVNULL) as process:
        try:
            wait_for("the tunnel to Cockpit", lambda: is_listening(port), 60, interval=0.2)
            yield f"http://127.0.0.1:{port}/twinsite"
        finally:
            process.terminate()
