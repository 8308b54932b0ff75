"""The formats that need a kernel: grants, reservations, multipath records, firmware volumes and datastores.

volume_formats.py record|check DIRECTORY runs in a node of lab/node-run --full. See README.md.
"""

import gzip
import hashlib
import shutil
import subprocess
import sys
import uuid
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "host/target"))
from grant_node import IQN, agent, expect, run  # noqa: E402
from kernel_initiator import RESERVATION_CONFLICT, Session, can_log_in, prepare_node, set_role, write_secret  # noqa: E402

FILES = Path(sys.argv[2])
PASSWORD = "member-password"
MEMBERS = [f"iqn.2026-11.example:{name}" for name in ("one", "two")]
PORTALS = {"iqn": IQN, "alua_portals": "a=127.0.0.1 b=127.0.1.1", "CRM_meta_on_node": "a"}
TARGET = {"implementation": "lio", "iqn": IQN, "luns": "0=/dev/drbd0 1=/dev/drbd1 2=/dev/drbd2", "grant_lun": "0"}
RESERVING = {**TARGET, "portals": "127.0.0.1", "reservation_luns": "1",
             "clients": " ".join(f"{name},1,user,/run/member.secret" for name in MEMBERS)}
MULTIPATH = Path("/run/twinsite/multipath")
DATASTORE = {"datastore": "one", "ip": "192.0.2.111", "directory": "/mnt/one", "clients": "192.0.2.1", "device": "/dev/ubdb"}
IMAGE = Path("/mnt/one/images/a.raw")
UUID = "7d0f8a52-51f3-4a52-9d0e-0c2b7a000002"
STATE = Path("/var/lib/libvirt/swtpm", UUID)
FIRMWARE = {STATE / "uefi/VARS.fd": "variables" * 512, STATE / "tpm2/tpm2-00.permall": "keys" * 512}
FIRMWARE_DOMAIN = f"""<domain type='qemu'><name>efi</name><uuid>{UUID}</uuid><os><nvram>{STATE}/uefi/VARS.fd</nvram></os>
<metadata><firmware:state xmlns:firmware='urn:twinsite:firmware:1'><disk type='block'><source dev='/dev/ubdc'/>
<target dev='firmware'/></disk></firmware:state></metadata></domain>"""


def save(device, name):
    (FILES / name).write_bytes(gzip.compress(Path(device).read_bytes(), mtime=0))


def restore(name, device):
    Path(device).write_bytes(gzip.decompress((FILES / name).read_bytes()))
    run("sync", device)


def firmware(verb):
    subprocess.run(["twinsite-firmware-state", verb], input=FIRMWARE_DOMAIN, text=True, check=True, timeout=60)


def record_grant_and_multipath():
    for kind, name in (("multipath", "multipath/conf.d/twinsite.conf"), ("udev", "udev/rules.d/59-twinsite-multipath.rules")):
        Path("/etc", name).parent.mkdir(parents=True, exist_ok=True)
        Path("/etc", name).write_text(run("twinsite-multipath", "configuration", kind))
    run("modprobe", "-a", "dm-multipath", "dm-service-time")
    for daemon in (["/lib/systemd/systemd-udevd", "--resolve-names=never"], ["multipathd", "-d"]):
        subprocess.Popen(daemon, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    roles = [{**TARGET, **PORTALS, "alua_role": role} for role in ("standby", "active")]
    for role in roles:
        expect(agent("iscsi-target", "start", role))
    expect(agent("iscsi-initiator", "start", {**PORTALS, "grants": "true"}))
    wwid = "36001405" + uuid.uuid5(uuid.NAMESPACE_URL, f"{IQN},2").hex[:25]
    run("twinsite-multipath", "acquire", "rot", f"/dev/disk/by-id/dm-uuid-mpath-{wwid}")
    run("tar", "-czf", str(FILES / "multipath.tar.gz"), "-C", "/", str(MULTIPATH.relative_to("/")))
    shutil.copyfile(next(Path("/sys/class/iscsi_session").glob("*/initiatorname")), FILES / "granted-initiator")
    run("twinsite-multipath", "release", "rot")
    for role in reversed(roles):
        expect(agent("iscsi-target", "stop", role))


def record():
    record_grant_and_multipath()
    expect(agent("iscsi-target", "start", RESERVING))
    holder = Session(MEMBERS[0], PASSWORD)
    expect(holder.scsi("sg_persist", "--out", "--register", "--param-sark=1"))
    expect(holder.scsi("sg_persist", "--out", "--reserve", "--param-rk=1", "--prout-type=5"))
    expect(agent("iscsi-target", "stop", RESERVING))
    save("/dev/drbd0", "grant-volume.gz")

    with open("/dev/ubdc", "r+b") as volume:  # without any state yet; the server replaces all four slots
        for slot, part in enumerate([b"uefi", b"tpm"] * 2):
            header = b"twinsite-firmware-state 1 %s 1 0 " % part
            volume.seek(slot << 20)
            volume.write(header + hashlib.sha256(header).hexdigest().encode() + b"\n")
    firmware("prepare")
    for file, text in FIRMWARE.items():
        file.parent.mkdir(exist_ok=True)
        file.write_text(text)
        run("sync", str(file))
    firmware("release")
    save("/dev/ubdc", "firmware-volume.gz")

    run("mkfs.ext4", "-qF", "/dev/ubdb")
    expect(agent("nfs-server", "start", DATASTORE))
    IMAGE.write_text("a guest's data")
    expect(agent("nfs-server", "stop", DATASTORE))
    save("/dev/ubdb", "datastore.gz")


def check():
    restore("grant-volume.gz", "/dev/drbd0")
    expect(agent("iscsi-target", "start", RESERVING))
    granted = (FILES / "granted-initiator").read_text().strip()
    assert can_log_in(granted, lun=2) and not can_log_in(granted + "0", lun=2)
    holder, other = (Session(name, PASSWORD) for name in MEMBERS)
    expect(holder.scsi("sg_persist", "--read-reservation"), 0, "Key=0x1\n")
    expect(other.write(), RESERVATION_CONFLICT)

    restore("firmware-volume.gz", "/dev/ubdc")
    firmware("prepare")
    assert {file: file.read_text() for file in FIRMWARE} == FIRMWARE

    restore("datastore.gz", "/dev/ubdb")
    expect(agent("nfs-server", "start", DATASTORE))
    assert IMAGE.read_text() == "a guest's data"


prepare_node([512] * 3)
set_role("primary", "--force")
write_secret(Path("/run/member.secret"), PASSWORD)
for line in ("modprobe fuse", "mount --make-rshared /", "ip link add storage type veth peer name switch",
             "ip address add 192.0.2.1/24 dev storage", "ip link set storage up", "ip link set switch up"):
    run(*line.split())
{"record": record, "check": check}[sys.argv[1]]()
