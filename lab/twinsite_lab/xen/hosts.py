"""Emulated machines that run Xen. They share one network, which has no connection to this machine."""

import os
import re
import secrets
import shutil
import socket
import subprocess
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

from .. import full_root
from ..layout import SOURCE, LabError
from ..qemu import emulator
from . import system

MIB = 1024 * 1024
TIMEOUT = 300.0
XEN_OPTIONS = "console=com1 com1=115200 dom0_mem=1024M,max:1024M spec-ctrl=no xpti=no bootscrub=off noreboot"


def wait_until(condition: Callable[[], object], what: str) -> None:
    deadline = time.monotonic() + TIMEOUT
    while not condition():
        if time.monotonic() > deadline:
            raise LabError(f"timed out after {TIMEOUT:.0f} s waiting until {what}")
        time.sleep(0.3)


def write_guest_variants(directory: Path) -> None:
    """guest.xml boots through GRUB, which is slow under emulation. These load the kernel from dom0."""
    kernel = f"<kernel>/boot/vmlinux</kernel><initrd>/lab/guest-initrd</initrd><cmdline>{system.KERNEL_OPTIONS}</cmdline>"
    pv = re.sub("<kernel>.*</kernel>", kernel, (directory / "guest.xml").read_text()).replace(">256<", ">192<")
    for name, text in {"pv": pv, "large": pv.replace(">192<", ">700<")}.items():
        (directory / f"{name}.xml").write_text(text)


def prepare(directory: Path, build: Path) -> Path:
    """Fills DIRECTORY, which the hosts see as /lab. Returns their root."""
    root, boot = system.ensure()
    shutil.copytree(boot, directory, dirs_exist_ok=True)
    shutil.copytree(system.FILES, directory, dirs_exist_ok=True)
    shutil.copytree(SOURCE.parent / "share/libvirt", directory / "hooks")
    write_guest_variants(directory)
    (directory / "bin").mkdir()
    for pattern in ("vm*", "iscsi-target", "iscsi-initiator", "twinsite", "twinsite-libvirt-hook", "twinsite-multipath"):
        for program in (build / "bin").glob(pattern):
            shutil.copy(program, directory / "bin")
    os.truncate(directory / "guest.raw", (system.GUEST_FILE_SYSTEM_MIB + 1) * MIB)
    (directory / "grants.raw").write_bytes(bytes(16 * MIB))
    (directory / "grant.key").write_text(secrets.token_hex(32))
    return root


class Host:
    def __init__(self, number: int, root: Path, directory: Path, cleanup: ExitStack) -> None:
        """Starts the machine without waiting for its boot. Host 1 must be started first."""
        self.name = f"xen{number}"
        self.console = directory / f"{self.name}.log"
        command = [
            *emulator.command(full_root.ensure(), self.name, 1536), "-accel", "tcg", "-cpu", "qemu64,+npt",
            "-kernel", f"{root}/boot/xen", "-append", XEN_OPTIONS,
            "-initrd", f"{root}/boot/vmlinux {system.KERNEL_OPTIONS} lab_host={number},{directory}/initrd",
            *emulator.share(root, "root"), *emulator.share(directory, "lab"),
            *emulator.disk(directory / "guest.raw"), *emulator.disk(directory / "grants.raw"),
            "-netdev", f"stream,id=net,addr.type=unix,addr.path={directory}/network,server={'on' if number == 1 else 'off'}",
            "-device", f"virtio-net,netdev=net,romfile=,mac=52:54:00:00:00:0{number}",
            "-chardev", f"socket,id=shell,path={directory}/{self.name},server=on,wait=off",
            "-device", "virtio-serial", "-device", "virtserialport,chardev=shell",
        ]  # fmt: skip
        with open(self.console, "w") as log:
            process = subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *command], stdin=subprocess.DEVNULL, stdout=log,
                                       stderr=log)  # fmt: skip
        cleanup.callback(process.wait, TIMEOUT)
        cleanup.callback(process.kill)
        self.shell = cleanup.enter_context(socket.socket(socket.AF_UNIX))
        self.shell.settimeout(TIMEOUT)
        wait_until(lambda: process.poll() is not None
                   or (directory / "network").exists() and self.shell.connect_ex(str(directory / self.name)) == 0,
                   f"{self.name} starts")  # fmt: skip
        self.started = time.monotonic()

    def attempt(self, command: str) -> tuple[int, str]:
        """Runs one line of bash in dom0. Returns its exit status and output."""
        print(f"[{time.monotonic() - self.started:3.0f} s] {self.name}# {command}", flush=True)
        answer = b""
        try:
            self.shell.sendall(command.encode() + b"\n")
            while not answer.endswith(b"\0"):
                part = self.shell.recv(MIB)
                if not part:
                    raise ConnectionResetError("the machine has stopped")
                answer += part
        except OSError as error:
            raise LabError(f"{self.name}: {error}; its console: {self.console.read_text(errors='replace')[-2000:]}") from None
        output, _, status = answer[:-1].decode(errors="replace").rpartition("\n")
        if output:
            print(output, flush=True)
        return int(status), output

    def run(self, command: str, status: int = 0, says: str = "") -> str:
        actual, output = self.attempt(command)
        if actual != status or says not in output:
            raise LabError(f"{self.name}: {command}: exit status {actual}, expected {status} and {says!r} in the output")
        return output
