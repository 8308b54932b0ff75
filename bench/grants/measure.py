"""Runs inside the node. Alternates between a target without and with grants, and prints the medians."""

import statistics
import sys
import time
from collections import defaultdict

from grant_node import IQN, acquire, agent, disk_xml, domain_xml, expect, prepare, start_libvirt

VOLUMES = 100
seconds: dict[str, dict[bool, list[float]]] = defaultdict(lambda: defaultdict(list))


def measure(name: str, action: str, parameters: dict[str, str], grants: bool) -> None:
    start = time.monotonic()
    expect(agent(name, action, parameters))
    seconds[f"{name} {action}"][grants].append(time.monotonic() - start)


def main(rounds: int) -> None:
    granting = {**prepare(VOLUMES + 1), "grant_lun": "0"}
    plain = {**granting, "grant_lun": "", "luns": granting["luns"].split(" ", 1)[1]}
    guest = start_libvirt()
    expect(agent("iscsi-target", "start", granting))
    expect(acquire(domain_xml("others", "".join(disk_xml(n) for n in range(2, VOLUMES + 1)))))
    expect(agent("iscsi-target", "stop", granting))
    for grants in (False, True) * rounds:
        target = granting if grants else plain
        vm = {**guest, "grant_targets": IQN if grants else ""}
        measure("iscsi-target", "start", target, grants)
        measure("iscsi-target", "monitor", target, grants)
        measure("vm", "start", vm, grants)
        expect(agent("vm", "stop", vm))
        measure("iscsi-target", "stop", target, grants)
    print(f"{VOLUMES} volumes, median of {rounds}; a LUN move is one stop and one start")
    print(f"{'seconds':22}{'without':>9}{'with':>9}{'added':>9}{'ratio':>9}")
    for label, samples in seconds.items():
        before, after = statistics.median(samples[False]), statistics.median(samples[True])
        print(f"{label:22}{before:9.3f}{after:9.3f}{after - before:9.3f}{after / before:9.2f}")


main(int(sys.argv[1]))
