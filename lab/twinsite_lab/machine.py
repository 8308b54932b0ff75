"""Whether this machine, or this container, has what a lab needs: said before anything is built."""

import os
import platform
import signal
import subprocess
import tempfile
from dataclasses import dataclass
from pathlib import Path

from . import kernel, root
from .layout import CACHE, STATE, LabError

ROOT_MIB = 1600  # the nodes' root filesystem while it is made, and their kernel
NODES_MIB = 2000  # their disks, and their memory where /dev/shm cannot hold it
PROCESSES = 500  # each process of a node is one of the machine
CAP_SYS_CHROOT = 18  # capabilities(7)
CGROUPS = Path("/sys/fs/cgroup")


@dataclass
class Machine:
    """None: no limit."""

    architecture: str
    available_mib: int
    memory_limit_mib: int | None
    process_limit: int | None
    may_chroot: bool
    disks: list  # (folder, MiB needed, MiB free), one for each file system


def lack(machine, memory_mib):
    """One sentence, or None."""
    if machine.architecture != "x86_64":
        return f"the nodes' kernel is made for x86_64, and this machine is {machine.architecture}"
    if machine.memory_limit_mib is not None and machine.memory_limit_mib < memory_mib:
        return (f"this needs {memory_mib} MiB of memory, and the limit here is {machine.memory_limit_mib}: "
                f"docker run --memory {-(-memory_mib // 1024)}g")  # fmt: skip
    if machine.available_mib < memory_mib:
        return f"this needs {memory_mib} MiB of memory, and {machine.available_mib} are available"
    if machine.process_limit is not None and machine.process_limit < PROCESSES:
        return f"the nodes need {PROCESSES} processes, and the limit here is {machine.process_limit}: docker run --pids-limit -1"
    if not machine.may_chroot:
        return "the nodes' root filesystem is made with chroot, which is forbidden here: docker run --cap-add SYS_CHROOT"
    for folder, needed, free in machine.disks:
        if free < needed:
            return f"this needs {needed} MiB in {folder}, and {free} are free: make room, or docker run --volume FOLDER:{folder}"
    return None


def field(file, name):
    return Path(file).read_text().partition(f"\n{name}:")[2].split()[0]


def limit(file, controller, old_file):
    """The lowest of this process's control group and those above it: cgroups(7), both versions."""
    found = []
    for line in Path("/proc/self/cgroup").read_text().splitlines():
        _, controllers, path = line.split(":", 2)
        if controllers in ("", controller):
            own = Path(path.lstrip("/"))
            found += [CGROUPS / controllers / group / (old_file if controllers else file) for group in (own, *own.parents)]
    values = [each.read_text().strip() for each in found if each.exists()]
    return min((int(value) for value in values if value.isdigit()), default=None)


def disks(needs):
    """NEEDS: (folder, MiB). Those on one file system add up."""
    by_device = {}
    for folder, mib in needs:
        existing = next(each for each in (folder, *folder.parents) if each.exists())
        room = os.statvfs(existing)
        entry = by_device.setdefault(existing.stat().st_dev, [folder, 0, room.f_bavail * room.f_frsize >> 20])
        entry[1] += mib
    return [tuple(entry) for entry in by_device.values()]


def observe(images_mib, build_mib):
    has_root = (CACHE / f"root-{root.key()}").exists()
    memory = limit("memory.max", "memory", "memory.limit_in_bytes")
    return Machine(
        architecture=platform.machine(),
        available_mib=int(field("/proc/meminfo", "MemAvailable")) >> 10,
        memory_limit_mib=memory and memory >> 20,
        process_limit=limit("pids.max", "pids", "pids.max"),
        may_chroot=has_root or bool(int(field("/proc/self/status", "CapEff"), 16) >> CAP_SYS_CHROOT & 1),
        disks=disks([(STATE.parent, NODES_MIB + images_mib), (CACHE, 0 if has_root else ROOT_MIB), (Path.cwd(), build_mib)]),
    )


def try_a_node():
    """No list of system calls is as good as a kernel that boots, and runs this machine's /bin/true."""
    with tempfile.TemporaryDirectory(prefix="twinsite-trial-", dir=STATE.parent) as folder, tempfile.TemporaryFile() as console:
        command = [*kernel.ensure().command(0), f"uml_dir={folder}", "mem=64M", "rootfstype=hostfs", "rootflags=/", "ro",
                   "init=/bin/true", "con=null", "con0=null,fd:1", "ssl=null", "quiet", "panic=-1", "noreboot"]  # fmt: skip
        node = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=console, stderr=console, cwd=folder,
                                start_new_session=True, env=kernel.environment(Path(folder)))  # fmt: skip
        try:
            node.wait(60)
        except subprocess.TimeoutExpired:
            os.killpg(node.pid, signal.SIGKILL)
            node.wait()
        console.seek(0)
        said = console.read().decode(errors="replace")
    if "Attempted to kill init! exitcode=0x00000000" not in said:
        lines = [line.strip() for line in said.splitlines() if line.strip()] or ["nothing"]
        filtered = field("/proc/self/status", "Seccomp") != "0"
        raise LabError(f'a node\'s kernel does not boot here (it says "{lines[-1][:200]}")'
                       + (", under a seccomp filter: docker run --security-opt seccomp=unconfined" if filtered else ""))  # fmt: skip


def require(memory_mib, images_mib=0, build_mib=0):
    if sentence := lack(observe(images_mib, build_mib), memory_mib):
        raise LabError(sentence)
    try_a_node()
