"""Sets up the quick start's cluster under any isolation policy, and updates its programs."""

import json
from pathlib import Path

from .. import power, programs, remote, root, witness
from ..layout import SOURCE
from ..quick_start.hosts import Hosts
from .lab import documented

TOPOLOGY = "/etc/twinsite/topology.json"
QDEVICE_DATABASE = "/etc/corosync/qdevice/net/nssdb"
WITNESSES = {
    "arbitrated": {"address": witness.ADDRESS, "host": witness.ADDRESS},
    "majority": {"address": witness.ADDRESS},
    "keep-home": {},
}
# Each file is replaced atomically, because Pacemaker may run an agent at any time.
UPDATE = """\
echo 2 >/proc/sys/vm/drop_caches
cd "/lab/state/stage/$1"
find . ! -type d ! -path './usr/share/*' | while read -r file; do
    cmp -s "$file" "/$file" && continue
    mkdir -p "/${file%/*}"
    cp -a "$file" "/$file.new"
    mv "/$file.new" "/$file"
done
cp -a usr/share /usr/
sync
systemctl daemon-reload
systemctl try-restart twinsited
"""


def machines(policy: str) -> str:
    """The lab's layout file."""
    return json.dumps({**json.loads((SOURCE / "config/stock-hosts.json").read_text()), "witness": WITNESSES[policy]})


def prepare(hosts: Hosts) -> None:
    """Root can log in from every node, and has curl, with which `deploy` tests the witness."""
    hosts.provide_prerequisites(None)
    remote.call(hosts.admin, "tar -cf /lab/state/ssh/client.tar .ssh")
    for node in hosts.layout.nodes.values():
        if node is not hosts.admin:
            remote.call(node, "tar -xf /lab/state/ssh/client.tar")
        if "host" in hosts.layout.topology["witness"]:
            remote.call(node, "dpkg-deb --fsys-tarfile /lab/state/node/witness/packages/curl_*.deb | tar -xC / ./usr/bin/curl")
        elif hosts.layout.topology["witness"]:  # the lab's corosync-qnetd does not use TLS
            remote.call(node, f"mkdir -p {QDEVICE_DATABASE} && certutil -N -d {QDEVICE_DATABASE} --empty-password")


def initialize(hosts: Hosts) -> None:
    third_site = hosts.layout.topology["witness"]
    option = f" --witness {third_site['host']}" if "host" in third_site else ""
    hosts.run(documented("quick-start.md", "twinsite init") + option)
    if not third_site:
        return
    topology = json.loads(remote.call(hosts.admin, "cat", TOPOLOGY).stdout)
    if not option:
        topology["witness"] = third_site
        topology.setdefault("policy", {})["isolation"] = "majority"
    for node in topology["nodes"].values():
        node["watchdog"] = "/dev/watchdog1"  # softdog; /dev/watchdog belongs to user-mode Linux
    remote.call(hosts.admin, f"cat >{TOPOLOGY}", input=json.dumps(topology, indent=2) + "\n")


def deploy(hosts: Hosts) -> None:
    hosts.run(documented("quick-start.md", "twinsite deploy"))


def update_programs(hosts: Hosts, build: Path) -> None:
    """Of the daemons, only twinsited is restarted."""
    programs.install(build, None)
    for node in filter(power.is_fed, hosts.layout.nodes.values()):
        remote.call(node, "sh -es", root.machine_suite(), input=UPDATE, timeout=300)
