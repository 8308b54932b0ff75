"""Writes large.json and large.xml, a cluster with 1,000 running VMs, to the current directory."""

import json
import subprocess
from pathlib import Path

import at_home
import topologies

topology = topologies.topology(vms=1000, luns=20, hosts=4)
Path("large.json").write_text(json.dumps(topology))
with open("large.xml", "w") as cib:
    subprocess.run(["twinsite", "--topology=large.json", "render", "--format=cib"], stdout=cib, check=True, timeout=120)
at_home.write("large.xml", topology, "large.xml")
