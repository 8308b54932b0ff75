"""`twinsite balance` on uneven clusters. Each node answers through a local stand-in for ssh, with the load of its own VMs."""
import json
import pathlib
import sys
import time
from collections.abc import Iterator
from typing import Any

import pacemaker
from topologies import topology

CASES = ("balance hosts", "balance sites")
TWINSITE = ("env", "PATH=/files/bin:/usr/bin:/bin", "twinsite", "--topology", "/files/uneven.json", "--output", "json")
SSH = """#!/bin/sh
for word; do case ${word#*@} in rz[12]-*) node=${word#*@} ;; esac; done
exec unshare --mount --propagation unchanged sh -c 'mount --bind "/files/nodes/$0" /var/lib && exec twinsite on-node' "$node"
"""


def uneven(case: str, vms: int, luns: int, hosts: int) -> dict[str, Any]:
    """Half of the hosts are 70% full and the others empty: in each site, or by site."""
    whole: dict[str, Any] = topology(vms, luns, hosts)
    memory = sum(vm["memory_mib"] for vm in whole["vms"].values())
    for node in whole["nodes"].values():
        node.update(memory_mib=node["reserve_mib"] + int(memory / hosts / 0.7), cpus=256)
    if case == "balance sites":
        for item in (*whole["luns"].values(), *whole["vms"].values()):
            item["home"] = "rz1"
    else:
        for i, vm in enumerate(whole["vms"].values()):
            vm["host"] = f"{vm['home']}-{i // 2 % (hosts // 2)}"
    return whole


def write_files(scratch: pathlib.Path, whole: dict[str, Any]) -> None:
    (scratch / "uneven.json").write_text(json.dumps(whole))
    (scratch / "bin").mkdir(exist_ok=True)
    (scratch / "bin/ssh").write_text(SSH)
    (scratch / "bin/ssh").chmod(0o755)
    hour, nodes, vms = int(time.time()) // 3600, list(whole["nodes"]), list(whole["vms"])
    mean = 0.35 * 256 * len(nodes) / len(vms)
    lines = [f"3600\t{3600 * mean * (0.5 + i % 11 / 10)}\t4\tcpu\t{vm}\t\n" for i, vm in enumerate(vms)]
    for i, node in enumerate(nodes):
        ring = scratch / "nodes" / node / "twinsite/load"
        ring.mkdir(parents=True, exist_ok=True)
        for old in ring.iterdir():
            old.unlink()
        (ring / f"{hour % 168:03}").write_text(f"hour {hour}\n" + "".join(lines[i::len(nodes)]))


def measurements(scratch: str, twinsite: str, size: tuple[int, int, int]) -> Iterator[tuple[str, dict[str, float], str]]:
    """Yields the case, its measurement and a remark. Exits unless the plan levels the cluster."""
    root = pacemaker.Root(scratch, twinsite)
    command = (*TWINSITE, "balance", "--min-hours", "0")
    for case in CASES:
        write_files(pathlib.Path(scratch), uneven(case, *size))
        plan = json.loads(root.run(*command))
        # Perfectly level hosts have half the imbalance.
        if not plan.get("moves") or plan["moves"][-1]["imbalance"] > 0.55 * plan["imbalance"]:
            sys.exit(f"{case}: the plan does not level {size[0]} VMs: {plan.get('error', '')}")
        seen = root.measure(3, *command)
        ratio = seen["cpu_s"] / root.measure(3, *TWINSITE, "check")["cpu_s"]
        yield case, seen, f"{len(plan['moves'])} moves, {ratio:.1f} times the CPU time of check"
