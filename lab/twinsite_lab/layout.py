"""What the lab consists of, taken from a topology file: names, addresses, wiring."""

import json
import os
import zlib
from dataclasses import dataclass, field
from pathlib import Path

SOURCE = Path(__file__).resolve().parent.parent  # lab/ of the checkout, or where the package has it
INSTALLED = not (SOURCE.parent / "CMakeLists.txt").exists()
COMMAND = "twinsite-lab" if INSTALLED else "./run lab"
CACHE = Path(os.environ.get("TWINSITE_CACHE", "/var/cache/twinsite"))
# One lab a machine, so that any checkout can clean up after any other; a second one needs a name of its own.
NAME = "twinsite" + (f".{os.environ['TWINSITE_LAB']}" if os.environ.get("TWINSITE_LAB") else "")
STATE = Path(f"/var/tmp/{NAME}-lab")

MANAGEMENT = "198.18.77"  # RFC 2544: for tests, so in nobody's topology
MACHINE_ADDRESS = MANAGEMENT + ".1"  # the lab's side of the management network
GUEST_OFFSET = 1024 * 1024  # of the first guest's slice in a LUN, and their distance
SNMP = 161
NODE_MIB = STATE / "node-mib"  # there when the topology's memory is only for placing VMs
NETWORKS = ("cluster", "storage")  # those that faults touch
ALL_NETWORKS = ("management", *NETWORKS, "guests")
FABRICS = ("fabric-a", "fabric-b")  # for multipath LUNs; only if FULL exists
CLIENT_ADDRESS = "192.0.2.1"  # the lab's side of the guests' network
GUEST_ADDRESS = "192.0.2.10"  # of the Debian guest
STOCK = STATE / "stock"  # exists if the nodes keep Debian's settings and have no twinsite configuration
FULL = STATE / "full"  # exists if the nodes have the packages of the optional features
QEMU_HOSTS = STATE / "qemu"  # exists if the nodes are qemu machines, and holds their slowdown()
XEN_HOSTS = STATE / "xen"  # exists if those machines boot Xen
POOL_DISK = "pool"
OWN_DISK = 15  # the last of the sixteen disks that user-mode Linux has; the LUNs' come from 0 on


def device_of(index):
    """A node's disk for a LUN. Those beyond the kernel's own are loop devices (lab/node/services)."""
    if QEMU_HOSTS.exists():
        return f"/dev/vd{chr(ord('b') + index)}"
    return f"/dev/ubd{chr(ord('a') + index)}" if index < OWN_DISK else f"/dev/loop{index}"


def slowdown() -> int:
    """The nodes' time passes this many times more slowly than the machine's."""
    return int(QEMU_HOSTS.read_text()) if QEMU_HOSTS.exists() else 1


def fabrics() -> tuple[str, ...]:
    return FABRICS if FULL.exists() else ()


class LabError(Exception):
    """Something the person at the keyboard should read; no stack trace."""


@dataclass
class Node:
    name: str
    number: int
    site: str
    cluster: str
    storage: str
    management: str
    memory_mib: int
    remote: bool = False  # runs Pacemaker Remote instead of Corosync
    disks: list = field(default_factory=list)  # names of volumes, in the order of /dev/ubda, /dev/ubdb, ...
    outlets: list = field(default_factory=list)  # (PDU, outlet)
    aliases: dict = field(default_factory=dict)  # what the topology calls a disk -> the device that it is

    def mac(self, network):
        number = zlib.crc32(self.name.encode()) & 0xFFFF
        return f"02:77:{number >> 8:02x}:{number & 255:02x}:00:{(ALL_NETWORKS + FABRICS).index(network):02x}"


@dataclass
class Pdu:
    name: str
    site: str
    address: str
    port: int


@dataclass
class Volume:
    """A disk of a LUN. A LUN without named volumes has one."""

    name: str  # of the LUN and, when it has one, of the volume: red, red-data
    number: int
    device: str
    nodes: dict
    size_mib: int


def volumes_of(lun, spec):
    only = {**spec["mirror"], "number": spec.get("target", {}).get("lun", 0), "size_mib": spec.get("size_mib")}
    return {
        f"{lun}/{name}" if name else lun: Volume(
            f"{lun}-{name}" if name else lun, said.get("number", 0), said["device"], said["nodes"], said["size_mib"]
        )
        for name, said in spec.get("volumes", {"": only}).items()
    }


class Layout:
    def __init__(self, path):
        self.path = Path(path)
        self.topology = json.loads(self.path.read_text())
        self.sites = list(self.topology["sites"])
        self.node_mib = int(NODE_MIB.read_text()) if NODE_MIB.exists() else None
        self.nodes = {}
        for index, (name, spec) in enumerate(self.topology["nodes"].items()):
            self.nodes[name] = Node(
                name=name,
                number=index,
                site=spec["site"],
                cluster=spec["addresses"]["cluster"][0],
                storage=spec["addresses"].get("storage", ""),
                management=f"{MANAGEMENT}.{11 + index}",
                memory_mib=self.node_mib or spec.get("memory_mib", 640),
                remote=spec.get("remote", False),
                outlets=[(supply["pdu"], supply["outlet"]) for supply in spec.get("power", []) if "pdu" in supply],
            )
        self.machines = dict(self.nodes)
        if FULL.exists() and STOCK.exists() and not QEMU_HOSTS.exists():  # a host outside the cluster, which is off until a scenario needs it
            self.machines["server"] = Node("server", len(self.nodes), self.sites[0], "10.77.1.50", "10.77.2.50",
                                           f"{MANAGEMENT}.{11 + len(self.nodes)}", 512)
        self.members = {name: node for name, node in self.nodes.items() if not node.remote}
        self.is_crowded = len(self.members) > 4 * os.cpu_count()
        self.pdus = {
            name: Pdu(name, spec["site"], spec["address"], spec.get("port", SNMP))
            for name, spec in self.topology.get("pdus", {}).items()
        }
        self.luns = self.topology.get("luns", {})
        self.vms = self.topology.get("vms", {})
        self.volumes = {}  # as VMs name them: red, red/data
        for lun, spec in self.luns.items():
            self.volumes.update(volumes_of(lun, spec))
        for name, volume in self.volumes.items():
            for node, device in volume.nodes.items():
                disks = self.nodes[node].disks
                expected = device_of(len(disks))
                if not device.startswith(("/dev/ubd", "/dev/loop")):
                    self.nodes[node].aliases[device] = expected
                elif device != expected:
                    raise LabError(f"{self.path}: {name} on {node} must be {expected} in the lab, not {device}")
                disks.append(volume.name)
        for name, node in self.nodes.items():
            if "pool" in self.topology["nodes"][name] and not self.luns:
                node.disks.append(POOL_DISK)

    def node(self, name):
        try:
            return self.machines[name]
        except KeyError:
            raise LabError(f"there is no node {name}: {', '.join(self.nodes)}") from None

    def nodes_of(self, pdu, outlet=None):
        return [
            node
            for node in self.nodes.values()
            if any(supply == pdu and outlet in (None, number) for supply, number in node.outlets)
        ]


def current():
    """The layout of the lab that is up."""
    path = STATE / "topology.json"
    if not path.exists():
        raise LabError(f"the lab is not up: {COMMAND} up")
    return Layout(path)
