"""Both commands read the same CIB file: 1,000 running VMs and 20 LUNs on 8 hosts."""

import json
import subprocess
import sys
import tempfile
from pathlib import Path

import at_home
import pacemaker
from topologies import topology

VMS = 1000
LIST = ("twinsite", "--topology", "/files/bench.json", "vm", "list")


def main(twinsite: str, scratch: str) -> None:
    whole = topology(VMS, 20, 4)
    Path(scratch, "bench.json").write_text(json.dumps(whole))
    render = [twinsite, "--topology", f"{scratch}/bench.json", "render", "--format", "cib"]
    Path(scratch, "bench.xml").write_bytes(subprocess.check_output(render, timeout=300))
    at_home.write(f"{scratch}/bench.xml", whole, f"{scratch}/home.xml")
    root = pacemaker.Root(scratch, twinsite)
    if root.run(*LIST).count(" running ") != VMS:
        sys.exit("not all VMs are listed as running")
    ours, theirs = root.measure(3, *LIST), root.measure(3, "crm_mon", "--one-shot", "--inactive")
    for key, label in (("wall_s", "elapsed"), ("cpu_s", "CPU")):
        print(f"vm list, {label}: {ours[key]:.2f} s, crm_mon {theirs[key]:.2f} s, ratio {ours[key] / theirs[key]:.2f} (aim: 1.2)")


with tempfile.TemporaryDirectory() as directory:
    main(sys.argv[1], directory)
