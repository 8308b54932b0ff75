"""The witness: corosync-qnetd or etcd on a small node at a third place, with its own wire to each site."""

import shutil
import time
import uuid
from urllib.parse import urlsplit

from . import network, small_node, witness_host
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


# The isolation policy "arbitrated" has it, with a member for each URL of the topology. Its disk is the node's memory, in
# /tmp/etcd. Each is started again when it ends. The node has no ssh: it takes its orders from a folder.
# With /tmp/etcd/unrelated, a member that starts without data forms a cluster of its own.
ETCD_COMMAND = """\
mkdir -p /tmp/etcd /lab/own/orders
members=$(for port in $PORTS; do printf 'etcd%s=http://127.0.0.1:1%s,' $port $port; done)
for port in $PORTS; do
    while :; do
        peers=${members%,}
        [ ! -e /tmp/etcd/unrelated ] || peers=etcd$port=http://127.0.0.1:1$port
        GOMAXPROCS=1 /lab/own/etcd --name etcd$port --data-dir /tmp/etcd/$port --quota-backend-bytes 16777216 \
            --listen-client-urls http://$ADDRESS:$port --advertise-client-urls http://$ADDRESS:$port \
            --listen-peer-urls http://127.0.0.1:1$port --initial-advertise-peer-urls http://127.0.0.1:1$port \
            --initial-cluster "$peers"
        sleep 1
    done &
done
for port in $PORTS; do
    until ss -Hltn | grep -q ":$port "; do sleep 0.1; done
done
touch /lab/own/serves
while sleep 0.5; do
    for order in /lab/own/orders/*.sh; do
        [ -e "$order" ] || continue
        sh "$order" >"${order%.sh}.said" 2>&1
        echo $? >"$order.exit" && rm "$order" && mv "$order.exit" "${order%.sh}.exit"
    done
done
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
    if "host" in layout.topology["witness"]:
        witness_host.start(layout, NAME, MAC, address)
        return
    if is_etcd(layout):
        shutil.copy(find_etcd(), own / "etcd")
    ports = [str(urlsplit(url).port or ETCD_PORT) for url in layout.topology["witness"].get("etcd", [])]
    command = f"ADDRESS={address} PORTS='{' '.join(ports)}'\n" + (ETCD_COMMAND if ports else COMMAND)
    small_node.start(layout, NAME, MAC, [address], command, MEMORY_MIB * max(1, len(ports)))


def execute(line, timeout=120):
    """A shell line on the etcd's node. Returns its exit code and what it printed."""
    folder = STATE / "node" / NAME / "orders"
    if not folder.exists():
        raise LabError("only the witness of the policy arbitrated takes commands")
    order = folder / uuid.uuid4().hex
    order.write_text(line + "\n")
    order.rename(order.with_suffix(".sh"))
    deadline = time.monotonic() + timeout
    while not order.with_suffix(".exit").exists():
        if time.monotonic() > deadline:
            raise LabError(f"the witness did not finish within {timeout} s: {line}")
        time.sleep(0.05)
    return int(order.with_suffix(".exit").read_text()), order.with_suffix(".said").read_text(errors="replace")


def set_wire(site, up):
    """The witness loses one site, or gets it back."""
    network.command(f"{'join' if up else 'cut'} {network.port_name(NAME, 'cluster')} {site}")
