"""The two storage nodes, as seen from the first."""

import functools
import hashlib
import json
import re
import select
import subprocess
import time
from pathlib import Path
from typing import Any

import storage_device

MIB = 1024 * 1024
TOPOLOGY = Path("/etc/twinsite/topology.json")
PEER = "rz2-a"
BEGAN = time.monotonic()


class Failure(Exception):
    pass


def require(holds: object, failure: str) -> None:
    if not holds:
        raise Failure(failure)


def say(text: str) -> None:
    print(f"[{time.monotonic() - BEGAN:6.1f} s] {text}")


def sh(line: str, data: bytes = b"") -> str:
    if line.startswith(("twinsite", "crm_resource")):
        say(f"  {line}")
    done = subprocess.run(["bash", "-o", "pipefail", "-ec", line], input=data, capture_output=True, timeout=600)
    require(done.returncode == 0, f"{line}: exit {done.returncode}\n{(done.stdout + done.stderr).decode()[-3000:]}")
    return done.stdout.decode()


def both(line: str) -> list[str]:
    return [sh(line), sh(f"ssh {PEER} bash -e", line.encode())]


def refused(arguments: str, reason: str) -> None:
    output = sh(f"! twinsite {arguments} --yes 2>&1")
    require(reason in output, f'{arguments}: expected "{reason}" in\n{output}')


def wait_until(condition: str) -> None:
    sh(f"until {condition}; do ((SECONDS < 240)); sleep 0.5; done")


def wait_for_sync() -> None:
    deadline = time.monotonic() + 240
    while (state := Path("/proc/drbd").read_text()).count("ds:") != state.count("ds:UpToDate/UpToDate"):
        require(time.monotonic() < deadline, state)
        time.sleep(0.5)


def topology() -> Any:
    return json.loads(TOPOLOGY.read_text())


def entry(volume: str) -> Any:
    lun, _, name = volume.partition("/")
    found = topology()["luns"][lun]
    return found["volumes"][name] if name else found["mirror"]


def device(volume: str) -> str:
    return str(entry(volume)["device"])


def size(volume: str) -> int:
    return int(Path(f"/sys/block/{Path(device(volume)).name}/size").read_text()) * 512


def read(volume: str) -> bytearray:
    return storage_device.read(device(volume), size(volume))


def write(volume: str, offset: int, data: bytes) -> None:
    storage_device.write(device(volume), offset, data)


def allocated_mib(volume: str) -> float:
    """On the fuller replica."""
    return max(int(status.split()[3]) for status in both(f"dmsetup status {entry(volume)['nodes'][PEER]}")) / 2048


@functools.cache
def peer_reader() -> subprocess.Popen[bytes]:
    command = ["ssh", PEER, "python3", "storage/storage_device.py"]
    return subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0)


def compare(model: dict[str, bytearray], wait: bool = True) -> None:
    """Reads the backing disks of both nodes, below DRBD."""
    if wait:
        wait_for_sync()
    peer = peer_reader()
    assert peer.stdin and peer.stdout
    for name, data in model.items():
        disk, expected = entry(name)["nodes"][PEER], hashlib.sha1(data).hexdigest()
        peer.stdin.write(f"{disk} {len(data)}\n".encode())
        require(storage_device.digest(disk, len(data)) == expected, f"{name} on this node differs from the model")
        require(select.select([peer.stdout], [], [], 120)[0], f"{PEER} does not answer")
        require(peer.stdout.readline().decode().strip() == expected, f"{name} on {PEER} differs from the model")


def deploy(thin: bool) -> None:
    """The guest has no boot sector, so it never writes."""
    with open("/root/.ssh/config", "a") as config:
        config.write("ControlMaster auto\nControlPath /run/ssh-%h\nControlPersist 1h\n")
    sh(f"ssh {PEER} true &>/dev/null; tar -C /root -c .ssh | ssh {PEER} tar -C /root -x")
    require(len(set(both("head -c 8M /dev/ubda | md5sum"))) == 2, "the lab's disks are blank")
    both("! vgs vg0 || exit 0; vgcreate vg0 /dev/ubd[abc]" + ("; lvcreate -y -T -L 250m vg0/thin" if thin else ""))
    new = topology()
    for node in new["nodes"].values():
        node["pool"] = "vg0/thin" if thin else "vg0"
    for name, volume in new["luns"]["red"]["volumes"].items():
        volume.update(size_mib=6, nodes=dict.fromkeys(new["nodes"], f"/dev/vg0/red_{name}"))
    new["luns"]["blue"].update(size_mib=6, home="rz1")
    new["luns"]["blue"]["mirror"]["nodes"] = dict.fromkeys(new["nodes"], "/dev/vg0/blue")
    TOPOLOGY.write_text(json.dumps(new, indent=2))
    domain = Path("/etc/twinsite/vm/rot.xml")
    domain.write_text(re.sub("(?s)<slices>.*</slices>", "", domain.read_text()))
    sh("twinsite deploy --yes; mkdir -p /lab/own/backups")
