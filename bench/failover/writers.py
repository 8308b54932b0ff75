"""One qemu-io for each volume of a LUN, with the initiator settings and the grant that a VM would have."""

import re

from twinsite_lab.features.lab import Lab, require, wait_for
from twinsite_lab.layout import Node

SECTORS = 4096
# Write number K fills sector K % SECTORS with 1 + K % 251.
START = r"""
mkdir -p /run/writers && cd /run/writers
export LIBISCSI_TCP_USER_TIMEOUT=5000 LIBISCSI_TCP_KEEPIDLE=2 LIBISCSI_TCP_KEEPINTVL=1 LIBISCSI_TCP_KEEPCNT=3
tr -d '\n' <{secret} >secret
awk 'BEGIN {{ for (k = 0; k < 30000; k++)
    printf "write -P %d %d 512\nsleep {interval}\n", 1 + k % 251, k % {sectors} * 512 }}' >commands
for n in {numbers}; do
    name=iqn.2026-11.com.example:w$n
    if {grants}; then
        echo "<disk type='network' device='disk'><source protocol='iscsi' name='{iqn}/$n'>" \
            "<host name='{address}' port='3260'/></source></disk>" >disk.xml
        [ -e granted$n.xml ] || twinsite grant acquire disk.xml --domain w$n --to granted$n.xml --yes >/dev/null
        name=$(sed -n 's/.*<iqn name="\([^"]*\)".*/\1/p' granted$n.xml)
    fi
    disk=driver=iscsi,transport=tcp,portal={address}:3260,target={iqn},lun=$n,initiator-name=$name
    setsid -f stdbuf -oL qemu-io -t none --object secret,id=chap,file=secret \
        --image-opts "$disk,user={user},password-secret=chap" >out$n 2>&1 <commands
done
"""
READ_BACK = """
import os, sys
for device in sys.argv[1:]:
    disk = os.open(device, os.O_RDONLY)
    os.posix_fadvise(disk, 0, 0, os.POSIX_FADV_DONTNEED)
    print(os.pread(disk, {size}, 0)[::512].hex())
"""


def seconds(text: str) -> float:
    """As qemu-io prints them: 00.25 or 0:01:02.50."""
    return sum(float(part) * 60.0**place for place, part in enumerate(reversed(text.split(":"))))


class Writers:
    """Together they write about 50 times a second, and at most ten times each."""

    def __init__(self, lab: Lab, node: Node, devices: dict[int, str]) -> None:
        self.lab = lab
        self.node = node
        self.devices = devices

    def start(self, **settings: str) -> None:
        interval = max(100, 20 * len(self.devices))
        script = START.format(numbers=" ".join(map(str, self.devices)), sectors=SECTORS, interval=interval, **settings)
        self.lab.script(script, self.node)
        self.await_writes(dict.fromkeys(self.devices, 0))

    def durations(self) -> dict[int, list[float]]:
        """Of each acknowledged write."""
        text = self.lab.output("cd /run/writers && grep -HE 'ops;|failed' out* || true", self.node)
        require("write failed" not in text, "a writer saw an I/O error")
        found: dict[int, list[float]] = {number: [] for number in self.devices}
        for number, duration in re.findall(r"^out(\d+):.* ops; ([\d:.]+) ", text, re.MULTILINE):
            found[int(number)].append(seconds(duration))
        return found

    def counts(self) -> dict[int, int]:
        return {number: len(each) for number, each in self.durations().items()}

    def await_writes(self, before: dict[int, int]) -> None:
        wait_for("all writers", lambda: all(count > before[number] + 1 for number, count in self.counts().items()), 900, 4)

    def since(self, before: dict[int, int]) -> list[list[float]]:
        return [each[before[number]:] for number, each in self.durations().items()]

    def stop_and_verify(self, server: Node) -> None:
        self.lab.output("pkill -KILL qemu-io", self.node)
        counts = self.counts()
        script = f"python3 - {' '.join(self.devices.values())} <<'END'\n{READ_BACK.format(size=SECTORS * 512)}END\n"
        for (number, count), line in zip(counts.items(), self.lab.script(script, server).split(), strict=True):
            stored = bytes.fromhex(line)
            lost = [k for k in range(max(0, count + 2 - SECTORS), count) if stored[k % SECTORS] != 1 + k % 251]
            require(not lost, f"volume {number} has lost the writes {lost[:10]}")
        self.lab.output("rm /run/writers/out*", self.node)
