"""The two storage nodes, as seen from the first."""

import hashlib
import json
import subprocess
import time
from pathlib import Path
from typing import Any

MIB = 1024 * 1024
TOPOLOGY = Path("/etc/twinsite/topology.json")
PEER = "rz2-a"


class Failure(Exception):
    pass


def require(holds: object, failure: str) -> None:
    if not holds:
        raise Failure(failure)


def sh(line: str, data: bytes = b"") -> str:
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
    return bytearray(subprocess.check_output(["dd", f"if={device(volume)}", "iflag=direct", "bs=1M", "status=none"], timeout=120))


def write(volume: str, offset: int, data: bytes) -> None:
    sh(f"dd of={device(volume)} bs=1M iflag=fullblock oflag=direct,seek_bytes seek={offset}", data)


def allocated_mib(volume: str) -> float:
    """On the fuller replica."""
    return max(int(status.split()[3]) for status in both(f"dmsetup status {entry(volume)['nodes'][PEER]}")) / 2048


def compare(model: dict[str, bytearray]) -> None:
    """Reads the backing disks of both nodes, below DRBD."""
    wait_for_sync()
    script = "\n".join(
        f"dd if={entry(name)['nodes'][PEER]} bs=1M iflag=direct,count_bytes count={len(data)} status=none | md5sum"
        for name, data in model.items()
    )
    for node, output in zip(("this node", PEER), both(script)):
        for (name, data), digest in zip(model.items(), output.split()[::2], strict=True):
            require(digest == hashlib.md5(data).hexdigest(), f"{name} on {node} differs from the model")


def deploy(thin: bool) -> None:
    """The guest has no boot sector, so it never writes."""
    with open("/root/.ssh/config", "a") as config:
        config.write("ControlMaster auto\nControlPath /run/ssh-%h\nControlPersist 1h\n")
    sh(f"ssh {PEER} true &>/dev/null; tar -C /root -c .ssh | ssh {PEER} tar -C /root -x")
    require(len(set(both("head -c 8M /dev/ubda | md5sum"))) == 2, "the lab's disks are blank")
    both("vgcreate vg0 /dev/ubd[abc]" + ("; lvcreate -y -T -L 250m vg0/thin" if thin else ""))
    new = topology()
    for node in new["nodes"].values():
        node["pool"] = "vg0/thin" if thin else "vg0"
    for name, volume in new["luns"]["red"]["volumes"].items():
        volume.update(size_mib=6, nodes=dict.fromkeys(new["nodes"], f"/dev/vg0/red_{name}"))
    new["luns"]["blue"].update(size_mib=6, home="rz1")
    new["luns"]["blue"]["mirror"]["nodes"] = dict.fromkeys(new["nodes"], "/dev/vg0/blue")
    TOPOLOGY.write_text(json.dumps(new, indent=2))
    sh("sed -i /slices/d /etc/twinsite/vm/rot.xml; mkdir -p /lab/own/backups; twinsite deploy --yes")
