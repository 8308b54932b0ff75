"""A node: one user-mode Linux, its own process group, its disks as files that survive a power cut."""

import contextlib
import fcntl
import os
import signal
import subprocess
import time
from pathlib import Path

from . import full_root, kernel, network, root
from .layout import ALL_NETWORKS, CACHE, FULL, OWN_DISK, QEMU_HOSTS, SOURCE, STATE, LabError, fabrics
from .qemu import host as qemu_host


def own_disk(node):
    """What a node keeps besides its LUNs: /etc, /var and whatever else it writes outside /run and /tmp."""
    return STATE / "disks" / f"{node.name}.img"


def pid_file(node):
    return STATE / "pids" / node.name


def unplugged(node):
    """Somebody pulled the node's plug: its outlets do not matter until it is put back."""
    return STATE / "unplugged" / node.name


def process_of(node):
    """The node's process group, or None. A recycled process id is not taken for the node."""
    try:
        pid = int(pid_file(node).read_text())
        command = Path(f"/proc/{pid}/cmdline").read_bytes()
        state = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0]
    except (OSError, ValueError):
        return None
    in_the_middle_of_exec = not command and state not in "ZX"
    names = {f"umid=twinsite-{node.name}".encode(), f"twinsite-{node.name}".encode()}
    return pid if in_the_middle_of_exec or names.intersection(command.split(b"\0")) else None


def state_of(node):
    pid = process_of(node)
    if pid is None:
        return "off"
    state = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[0]
    return {"T": "hung", "Z": "off"}.get(state, "on")


def suite_file(node):
    return STATE / "suites" / node.name


def suite_of(node):
    """The Debian that the node boots."""
    return suite_file(node).read_text().strip() if suite_file(node).exists() else root.machine_suite()


def command_line(node):
    disks = [f"ubd{index}={STATE}/disks/{node.name}-{name}.img" for index, name in enumerate(node.disks[:OWN_DISK])]
    if own_disk(node).exists():
        disks += [f"ubd{OWN_DISK}={own_disk(node)}", f"lab_disk=/dev/ubd{chr(ord('a') + OWN_DISK)}"]
    wires = [
        f"vec{index}:{network.wire(node.name, name, node.mac(name))}" for index, name in enumerate(ALL_NETWORKS + fabrics())
    ]
    own = kernel.ensure()
    suite = suite_of(node)
    key = (full_root if FULL.exists() else root).key(suite)
    return [
        *own.command(node.number), f"umid=twinsite-{node.name}", f"uml_dir={STATE}/uml",
        f"mem={node.memory_mib}M", "rootfstype=hostfs", f"rootflags={CACHE}/root-{key}", "ro",
        "init=/sbin/lab-init", f"lab_source={SOURCE}/node", f"lab_state={STATE}", f"lab_node={node.name}", f"lab_suite={suite}",
        f"lab_modules={own.modules}", f"lab_cache={capabilities_cache(key)}", "con=null", "con0=null,fd:1", "con1=null", "ssl=null", "quiet", "panic=-1", "noreboot", "selinux=0",
        *disks, *wires,
    ]  # fmt: skip


def capabilities_cache(root_key):
    """What libvirt found out about its emulators: ten seconds of probing, the same in every node of this root."""
    folder = CACHE / f"qemu-capabilities-{root_key}"
    folder.mkdir(parents=True, exist_ok=True)
    return folder


@contextlib.contextmanager
def power_of(node):
    """One at a time changes whether a node runs: a command, a PDU, the keeper."""
    with open(STATE / "pids" / f"{node.name}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def ended_by_itself(node):
    """Reset by its watchdog, a panic, or reboot(8): nobody took its power."""
    if not pid_file(node).exists():
        return False
    with power_of(node):
        return pid_file(node).exists() and process_of(node) is None


def start(node):
    """Power comes on. Nothing happens to a node that runs, or whose plug is pulled."""
    with power_of(node):
        start_now(node)


def start_now(node):
    if process_of(node) is not None or unplugged(node).exists():
        return
    for folder in ("pids", "uml", "console", f"serial/{node.name}", f"node/{node.name}"):
        (STATE / folder).mkdir(parents=True, exist_ok=True)
    with open(STATE / "console" / f"{node.name}.log", "ab") as console, contextlib.ExitStack() as sockets:
        words, cables = qemu_host.command(node, own_disk(node), sockets) if QEMU_HOSTS.exists() else (command_line(node), [])
        process = subprocess.Popen(
            words, stdin=subprocess.DEVNULL, stdout=console, stderr=console, start_new_session=True,
            cwd="/", close_fds=True, pass_fds=cables, env=kernel.environment(STATE / "memory"),
        )  # fmt: skip
    pid_file(node).write_text(f"{process.pid}\n")
    # "taskset" becomes the kernel itself; only then process_of() recognises it.
    deadline = time.monotonic() + 5
    while process_of(node) is None:
        if process.poll() is not None or time.monotonic() > deadline:
            raise LabError(f"{node.name} did not start: see {STATE}/console/{node.name}.log")
        time.sleep(0.01)
    network.prefer(process.pid)


def kill(node):
    """Power goes off: the whole process group, or the disk helper would live on."""
    with power_of(node):
        kill_now(node)


def kill_now(node):
    pid = process_of(node)
    if pid is None:
        pid_file(node).unlink(missing_ok=True)
        return
    os.killpg(pid, signal.SIGKILL)
    # The next command must not wait in a connection to a dead node (remote.py).
    (STATE / "ssh" / f"{node.name}.sock").unlink(missing_ok=True)
    deadline = time.monotonic() + 10
    while group_alive(pid):
        if time.monotonic() > deadline:
            raise LabError(f"{node.name} (process group {pid}) does not die")
        time.sleep(0.01)
    pid_file(node).unlink(missing_ok=True)


def group_alive(group):
    """Zombies do not count: they hold nothing."""
    for stat in Path("/proc").glob("[0-9]*/stat"):
        try:
            fields = stat.read_text().rpartition(")")[2].split()
        except OSError:
            continue
        if int(fields[2]) == group and fields[0] not in "ZX":
            return True
    return False


def freeze(node, hung):
    """The kernel alone: its traced children wait for it. Signals of their own would look to it like theirs, and it dies of
    them when it resumes."""
    pid = process_of(node)
    if pid is None:
        raise LabError(f"{node.name} has no power")
    os.kill(pid, signal.SIGSTOP if hung else signal.SIGCONT)


def prepare(suite=None, full=False):
    kernel.ensure()
    root.ensure()  # disks are made, and the witness runs, with this machine's
    (full_root if full else root).ensure(suite)
