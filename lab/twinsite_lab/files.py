"""What is laid out for the nodes: disks with guests on them, and configuration files."""

import secrets
import shlex
import uuid

from . import addresses, bmc, multipath, real_guest, root, witness
from . import pdu as pdus
from .cache import locked
from .layout import CACHE, GUEST_OFFSET, OWN_DISK, POOL_DISK, SOURCE, STATE, STOCK, LabError, device_of
from .node import own_disk
from .process import run

SMALL_GUEST_MIB = 16
OWN_DISK_MIB = 1024  # sparse
POOL_DISK_MIB = 8192  # sparse
# Nobody may rely on equal or whole-hour offsets: one east of UTC, one far east, one west, and UTC.
TIME_ZONES = ("Europe/Berlin", "Asia/Kolkata", "America/St_Johns", "UTC")
NAMES = uuid.UUID("4b4c8f0a-6f0c-4a1e-9c55-77e1ab000000")


def guest_image(name="counter", *options):
    """The 512 bytes of lab/guest/counter.S, which nodes find in /lab/state/guest."""
    folder = STATE / "guest"
    folder.mkdir(parents=True, exist_ok=True)
    compiled, image = folder / f"{name}.o", folder / f"{name}.bin"
    run("as", "--32", *options, "-o", compiled, SOURCE / "guest" / "counter.S")
    run("ld", "-m", "elf_i386", "-Ttext", "0x7c00", "--oformat", "binary", "-o", image, compiled)
    return image.read_bytes()


def guests_on(layout, volume):
    return [name for name, vm in layout.vms.items() if vm["luns"][0] == volume]


def new_mirror(size_mib):
    """A file that is one half of a new mirror of this size, made once by DRBD's own tools and cached."""
    made = CACHE / f"mirror-{size_mib}-{root.key()}.img"
    with locked(made.name):
        if not made.exists():
            part = made.with_suffix(".part")
            part.unlink(missing_ok=True)
            run(SOURCE / "node-run", "--disk", size_mib, "--share", CACHE, "--", "sh", "/lab/source/new-mirror",
                f"/lab/share/{part.name}", timeout=120)  # fmt: skip
            part.rename(made)
    return made


def make_empty(path, size):
    path.parent.mkdir(parents=True, exist_ok=True)
    with open(path, "wb") as disk:
        disk.truncate(size)


def make_disks(layout, empty, real=None, instance_sectors=False):
    """Both halves of a mirror begin as the same bytes: every guest's boot sector in its slice. EMPTY: as bought."""
    image = guest_image("counter", *(["--defsym", "INSTANCES=1"] if instance_sectors else []))
    guest_image("journal", "--defsym", "JOURNAL=1")
    (STATE / "disks").mkdir(parents=True, exist_ok=True)
    for node in layout.nodes.values():
        if POOL_DISK in node.disks:
            make_empty(STATE / "disks" / f"{node.name}-{POOL_DISK}.img", POOL_DISK_MIB * 1024 * 1024)
    for name, volume in layout.volumes.items():
        for node in volume.nodes:
            path = STATE / "disks" / f"{node}-{volume.name}.img"
            if empty:
                make_empty(path, volume.size_mib * 1024 * 1024)
                continue
            run("cp", "--sparse=always", new_mirror(volume.size_mib), path)
            with open(path, "r+b") as disk:
                for index, guest in enumerate(guests_on(layout, name)):
                    disk.seek(GUEST_OFFSET * (index + 1))
                    if real and guest in real.names:
                        disk.write(real_guest.counter_disk())
                        real.install(disk, real.offset(layout, guest))
                    else:
                        disk.write(image)


def make_own_disk(node):
    make_empty(own_disk(node), OWN_DISK_MIB * 1024 * 1024)
    run("mke2fs", "-q", "-F", "-t", "ext4", "-m", "0", own_disk(node))


def empty_disks(node):
    make_own_disk(node)
    for name in node.disks:
        path = STATE / "disks" / f"{node.name}-{name}.img"
        make_empty(path, path.stat().st_size)


def guest_disk(lun, volume):
    """Through iSCSI, or, where the LUN has no target, the mirror's device of the guest's own host."""
    if "target" not in lun:
        return {"DISK_TYPE": "block", "SOURCE": f"dev='{volume.device}'>"}
    if multipath.has_portals(lun):
        return {"DISK_TYPE": "block", "SOURCE": f"dev='{multipath.device(lun['target']['iqn'], volume.number)}'>"}
    target, address = lun["target"], lun["address"]["ip"]
    return {"DISK_TYPE": "network", "SOURCE": f"protocol='iscsi' name='{target['iqn']}/{volume.number}'>"
            f"<host name='{address}' port='3260'/>"}  # fmt: skip


def domain_xml(name: str, memory_mib: int, disk: dict[str, object]) -> str:
    values = {"NAME": name, "UUID": uuid.uuid5(NAMES, name), "MEMORY": memory_mib, "ODD_KIB": memory_mib * 1024 + 8, **disk}
    text = (SOURCE / "config" / "guest.xml.in").read_text()
    for key, value in values.items():
        text = text.replace(f"@{key}@", str(value))
    return text


def guest_xml(layout, name, real):
    vm = layout.vms[name]
    is_real = real and name in real.names
    memory_mib = real.memory_mib if is_real else SMALL_GUEST_MIB if layout.node_mib else vm["memory_mib"]
    disk = vm["luns"][0]
    lun = layout.luns[disk.split("/")[0]]
    text = domain_xml(name, memory_mib, {
        **guest_disk(lun, layout.volumes[disk]),
        "OFFSET": GUEST_OFFSET * (guests_on(layout, disk).index(name) + 1), "SIZE": GUEST_OFFSET,
    })  # fmt: skip
    return real.adapt(text, layout, name) if is_real else text


def write(path, text, mode=0o644):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text)
    path.chmod(mode)


def render(twinsite, layout, kind):
    return run(twinsite, "--topology", layout.path, "render", "--format", kind, timeout=30).stdout


def lay_out_etc(layout, twinsite, empty, real=None):
    """EMPTY: no node is configured; the first has what an admin writes before `twinsite deploy`, and may log in to all."""
    etc = STATE / "etc"
    write(etc / "hosts", "127.0.0.1 localhost\n" + "".join(
        f"{node.cluster} {node.name}\n" for node in layout.nodes.values()))  # fmt: skip
    if empty:
        etc = STATE / "admin" / "etc"
        write(STATE / "admin" / "node", next(iter(layout.members)))
    if STOCK.exists():
        etc.mkdir()
        return
    write(etc / "twinsite" / "topology.json", layout.path.read_text())
    for name, pdu in layout.topology.get("pdus", {}).items():
        write(etc / "twinsite" / f"{name}.secret", pdus.secret_of(name, pdu) + "\n", 0o600)
    if bmc.stations(layout):
        write(etc / bmc.SECRET_FILE.removeprefix("/etc/"), bmc.PASSWORD + "\n", 0o600)
    for name in layout.vms:
        write(etc / "twinsite" / "vm" / f"{name}.xml", guest_xml(layout, name, real))
    if layout.vms:
        run(twinsite, "--topology", layout.path, "vm", "fix", "--all", "--vm-config-dir", etc / "twinsite" / "vm", "--yes")
    if empty:
        return
    # At real-time priority its main thread, when it spins, keeps its own network's threads from a node's one CPU.
    no_priority = "system {\n    sched_rr: no\n}\n" if layout.is_crowded else ""
    write(etc / "corosync" / "corosync.conf", render(twinsite, layout, "corosync") + no_priority)
    key = etc / "corosync" / "authkey"
    key.write_bytes(secrets.token_bytes(256))
    key.chmod(0o400)
    write(etc / "twinsite" / "grant.key", secrets.token_hex(32) + "\n", 0o600)
    write(etc / "drbd.d" / "twinsite.res", render(twinsite, layout, "drbd"))
    if any(map(multipath.has_portals, layout.luns.values())):
        for kind, path in multipath.HOST_FILES.items():
            write(etc / path, render(twinsite, layout, kind))


def host_identity(node) -> uuid.UUID:
    return uuid.uuid5(NAMES, "host-" + node.name)


def lay_out_nodes(layout):
    for node in layout.machines.values():
        identity = host_identity(node)
        values = {
            "STATE": STATE, "MANAGEMENT": node.management, "REMOTE": "yes" if node.remote else "",
            "DISK_ALIASES": shlex.quote(" ".join(f"{device}:{alias}" for alias, device in node.aliases.items())),
            "HOST_UUID": identity, "MACHINE_ID": identity.hex, "TIME_ZONE": TIME_ZONES[node.number % len(TIME_ZONES)],
            "LOOP_DISKS": ",".join(f"{device_of(index)}:{name}" for index, name in enumerate(node.disks) if index >= OWN_DISK),
        }  # fmt: skip
        write(STATE / "nodes" / f"{node.name}.env", "".join(f"{key}={value}\n" for key, value in values.items()))
        write(STATE / "nodes" / f"{node.name}.ip", addresses.commands(layout, node, witness.address_of(layout)))
