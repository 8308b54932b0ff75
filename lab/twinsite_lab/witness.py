"""The witness: corosync-qnetd or etcd on a small node at a third place, with its own wire to each site."""

import shutil
from urllib.parse import urlsplit

from . import network, small_node
from .layout import CACHE, INSTALLED, STATE, LabError

NAME = "witness"
MAC = "02:77:fe:00:00:01"
ADDRESS = "10.77.1.9"
PORT = 5403
ETCD_PORT = 2379
# Half of it is /tmp, where an etcd sets two logs of 64 MiB aside.
MEMORY_MIB = 512

# What lab/node/boot runs instead of the services of a host. It says when it serves.
COMMAND = f"""\
mkdir -p /run/corosync-qnetd
corosync-qnetd -f -s off -l $ADDRESS &
until ss -Hltn | grep -q ':{PORT} '; do sleep 0.1; done
touch /lab/own/serves
wait
"""


# The isolation policy "arbitrated" has it. Its disk is the node's memory: it forgets when it is switched off.
ETCD_COMMAND = f"""\
mkdir -p /tmp/etcd
GOMAXPROCS=1 /lab/own/etcd --name witness --data-dir /tmp/etcd \
    --listen-client-urls http://$ADDRESS:{ETCD_PORT} --advertise-client-urls http://$ADDRESS:{ETCD_PORT} &
until ss -Hltn | grep -q ':{ETCD_PORT} '; do sleep 0.1; done
touch /lab/own/serves
wait
"""


def is_etcd(layout):
    return "etcd" in layout.topology.get("witness", {})


def address_of(layout):
    said = layout.topology.get("witness", {})
    return urlsplit(said["etcd"][0]).hostname if is_etcd(layout) else said.get("address")


def find_etcd():
    program = shutil.which("etcd", path=f"{CACHE / 'bin'}:/usr/local/bin:/usr/bin")
    if not program:
        raise LabError("the policy arbitrated needs an etcd on this machine: "
                       + ("apt install etcd-server" if INSTALLED else "./run setup fetches one"))  # fmt: skip
    return program


def stations(layout):
    return {NAME: (MAC, list(layout.sites))} if address_of(layout) else {}


def start(layout):
    address = address_of(layout)
    if not address:
        return
    own = STATE / "node" / NAME
    own.mkdir(parents=True)
    if is_etcd(layout):
        shutil.copy(find_etcd(), own / "etcd")
    command = f"ADDRESS={address}\n" + (ETCD_COMMAND if is_etcd(layout) else COMMAND)
    small_node.start(layout, NAME, MAC, [address], command, MEMORY_MIB)


def set_wire(site, up):
    """The witness loses one site, or gets it back."""
    network.command(f"{'join' if up else 'cut'} {network.port_name(NAME, 'cluster')} {site}")
