"""A full resync of one volume, beside a plain copy over the same link to the same disk."""

import json
import statistics
import time
from collections.abc import Callable

from twinsite_lab.features.lab import Lab
from twinsite_lab.layout import Node
from twinsite_lab.life_cycle.cluster import TOPOLOGY
from writers import Writers

MIB = 512
RECEIVE = f"""
lvcreate --yes --quiet --thin --virtualsize {MIB}m --name plain vg0/twinsite
dd if=/dev/zero of=/dev/vg0/plain bs=1M count={MIB} oflag=direct status=none
systemd-run --quiet systemd-socket-activate --listen 0.0.0.0:9999 --accept --inetd \\
    dd of=/dev/vg0/plain bs=1M count={MIB} iflag=fullblock oflag=direct
timeout 60 sh -c 'until ss -Hltn sport = 9999 | grep -q .; do sleep 0.2; done'
"""
SEND = "exec 3<>/dev/tcp/{peer}/9999; dd if=/dev/vg0/rz2_large bs=1M count={mib} iflag=direct status=none >&3; cat <&3"
RESYNC = "drbdsetup invalidate-remote {minor} && drbdsetup wait-sync {minor}"


def measure(lab: Lab, start_writers: Callable[[], Writers], server_of_writers: Callable[[], Node]) -> dict[str, float]:
    lab.script(f"twinsite volume add rz2/large --size {MIB}M --yes")
    device = json.loads(lab.output(f"cat {TOPOLOGY}"))["luns"]["rz2"]["volumes"]["large"]["device"]
    lab.output("crm_resource --resource mirror_rz2-clone --move --promoted --node rz2-a || true")
    lab.hosts.settle()
    source, peer = lab.node("rz2-a"), lab.node("rz1-a")
    lab.script(f"yes | dd of={device} bs=1M count={MIB} iflag=fullblock oflag=direct status=none", source)
    lab.script(RECEIVE, peer)

    def rate(script: str) -> float:
        began = time.monotonic()
        lab.script(script.format(peer=peer.storage, mib=MIB, minor=device.removeprefix("/dev/drbd")), source)
        return MIB / (time.monotonic() - began)

    figures = {name: statistics.median(rate(script) for _ in range(3))
               for name, script in (("plain copy, MiB/s", SEND), ("resync, MiB/s", RESYNC))}
    figures["resync to plain copy (aim 0.8)"] = figures["resync, MiB/s"] / figures["plain copy, MiB/s"]
    writers = start_writers()
    for phase in ("at rest", "in a resync"):
        before = writers.counts()
        if phase == "at rest":
            time.sleep(10)
        else:
            figures["resync with writers, MiB/s"] = rate(RESYNC)
        latencies = [each * 1000 for durations in writers.since(before) for each in durations]
        figures |= {f"write {phase}, median ms": statistics.median(latencies), f"write {phase}, worst ms": max(latencies)}
    writers.stop_and_verify(server_of_writers())
    return figures
