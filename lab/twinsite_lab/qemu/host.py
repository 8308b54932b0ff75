"""A node as a qemu machine with two CPUs, KVM and two watchdogs, plugged into the lab's switch."""

import socket
import time
from contextlib import ExitStack
from pathlib import Path

from .. import network
from ..layout import ALL_NETWORKS, QEMU_HOSTS, SOURCE, STATE, XEN_HOSTS, Node, fabrics, slowdown
from . import emulator


def processor(node: Node) -> list[str]:
    """The emulated hosts differ, so that guests need a CPU baseline."""
    if slowdown() == 1:
        return ["-accel", "kvm", "-cpu", "host"]
    if XEN_HOSTS.exists():
        return ["-accel", "tcg,tb-size=1024", "-cpu", "qemu64,+npt"]
    # With one thread for both CPUs, qemu delivers interrupts to a nested guest twice.
    return ["-accel", "tcg,tb-size=1024,thread=multi", "-cpu", "EPYC,+svm,+npt" + ",-sha-ni,-rdseed" * (node.number % 2)]


def time_of_day() -> str:
    """As the hosts that are running have it."""
    began = QEMU_HOSTS.stat().st_mtime
    return time.strftime("%Y-%m-%dT%H:%M:%S", time.gmtime(began + (time.time() - began) / slowdown()))


def command(node: Node, own_disk: Path, sockets: ExitStack) -> tuple[list[str], list[int]]:
    """The command line, and the descriptors of the cables, which it must inherit."""
    words = [
        *emulator.command(emulator.with_nested_guests(), f"twinsite-{node.name}", node.memory_mib, slowdown()),
        *processor(node), "-smp", "1" if XEN_HOSTS.exists() else "2",
        "-machine", "q35,smm=off", "-rtc", f"base={time_of_day()},clock=vm", "-device", "i6300esb", "-device", "virtio-rng",
        *emulator.share(STATE, "state", writable=True), *emulator.share(SOURCE / "node", "source"), *emulator.disk(own_disk),
    ]  # fmt: skip
    for name in node.disks:
        words += emulator.disk(STATE / "disks" / f"{node.name}-{name}.img")
    cables = []
    for name in ALL_NETWORKS + fabrics():
        cable = sockets.enter_context(socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET))
        cable.connect(str(network.FOLDER / network.port_name(node.name, name)))
        cables.append(cable.fileno())
        words += ["-netdev", f"dgram,id={name},local.type=fd,local.str={cable.fileno()}",
                  "-device", f"virtio-net,netdev={name},mac={node.mac(name)},romfile="]  # fmt: skip
    return words, cables
