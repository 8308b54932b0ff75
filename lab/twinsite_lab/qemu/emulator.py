"""Debian's qemu, unpacked into the cache and run on this machine."""

import os
from pathlib import Path

from ..bootstrap import mmdebstrap
from ..cache import cached
from ..layout import SOURCE
from ..process import run

SLOWDOWN = 2  # of a host that runs a cluster without hardware virtualization
XEN_SLOWDOWN = 4  # each system call of a PV domain flushes the emulator's TLB twice
SLOW_CLOCK = SOURCE / "qemu/slow-clock.c"


def has_nested_kvm() -> bool:
    nested = Path("/sys/module").glob("kvm_*/parameters/nested")
    return os.access("/dev/kvm", os.R_OK | os.W_OK) and any(file.read_text().strip() in ("1", "Y") for file in nested)


def slowdown_for(xen: bool) -> int:
    return 1 if has_nested_kvm() else XEN_SLOWDOWN if xen else SLOWDOWN


def slow_clock(slowdown: int) -> Path:
    def build(directory: Path) -> None:
        run("gcc", "-O2", "-shared", "-fPIC", f"-DSLOWDOWN={slowdown}", "-o", directory / "clock.so", SLOW_CLOCK, timeout=300)

    return cached("slow-clock", [SLOW_CLOCK.read_text(), str(slowdown)], build) / "clock.so"


def with_nested_guests() -> Path:
    """The same qemu on every machine: its emulation of nested guests is fragile."""
    def unpack(tree: Path) -> None:
        run(*mmdebstrap("trixie", tree, "--variant=extract", "--include=qemu-system-x86"), timeout=1800)

    return cached("emulator", ["trixie"], unpack)


def command(tree: Path, name: str, memory_mib: int, slowdown: int = 1) -> list[str]:
    """A machine without devices, whose console is the standard output. A reset ends the process."""
    libraries = tree / "usr/lib/x86_64-linux-gnu"
    preload = ["--preload", str(slow_clock(slowdown))] if slowdown > 1 else []
    return [
        "env", f"QEMU_MODULE_DIR={libraries}/qemu", f"{libraries}/ld-linux-x86-64.so.2", "--library-path", str(libraries),
        *preload, f"{tree}/usr/bin/qemu-system-x86_64", "-L", f"{tree}/usr/share/qemu", "-L", f"{tree}/usr/share/seabios",
        "-name", name, "-m", str(memory_mib), "-nodefaults", "-display", "none", "-no-reboot", "-serial", "stdio",
    ]  # fmt: skip


def share(directory: Path, tag: str, writable: bool = False) -> list[str]:
    access = "off" if writable else "on"
    return ["-virtfs", f"local,security_model=none,multidevs=remap,readonly={access},path={directory},mount_tag={tag}"]


def disk(file: Path) -> list[str]:
    """What the machine has written survives the end of its process, without a flush."""
    return ["-drive", f"file={file},format=raw,if=virtio,cache=unsafe,discard=unmap,file.locking=off"]
