"""The witness: corosync-qnetd or etcd on a small node at a third place, with its own wire to each site."""

import shutil
import subprocess
import time
from urllib.parse import urlsplit

from . import kernel, network, root
from .layout import CACHE, INSTALLED, SOURCE, STATE, LabError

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


def lay_out(layout, own):
    if not is_etcd(layout):
        (own / "command").write_text(COMMAND)
        return
    shutil.copy(find_etcd(), own / "etcd")
    (own / "command").write_text(ETCD_COMMAND)


def third_places(layout):
    return {NAME: MAC} if address_of(layout) else {}


def start(layout):
    if not address_of(layout):
        return
    own = STATE / "node" / NAME
    own.mkdir(parents=True)
    lay_out(layout, own)
    (STATE / "nodes" / f"{NAME}.env").write_text(f"export ADDRESS={address_of(layout)}\n")
    (STATE / "nodes" / f"{NAME}.ip").write_text(f"address add {address_of(layout)} dev cluster0\nroute add default dev cluster0\n")
    linux = kernel.ensure()
    command = [
        *linux.command(len(layout.nodes)), f"umid=twinsite-{NAME}", f"uml_dir={STATE}/uml", f"mem={MEMORY_MIB}M",
        "rootfstype=hostfs", f"rootflags={root.ensure()}", "ro", "init=/sbin/lab-init", f"lab_source={SOURCE}/node",
        f"lab_state={STATE}", f"lab_node={NAME}", "lab_suite=none", f"lab_modules={linux.modules}", "con=null",
        "con0=null,fd:1", "con1=null", "ssl=null", "quiet", "panic=-1", "noreboot", "selinux=0",
        f"vec1:{network.wire(NAME, 'cluster', MAC)}",
    ]  # fmt: skip
    log_path = STATE / "console" / f"{NAME}.log"
    log_path.parent.mkdir(parents=True, exist_ok=True)
    with open(log_path, "ab") as log:
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd="/",
                                   start_new_session=True, env=kernel.environment(STATE / "memory"))  # fmt: skip
    (STATE / "pids" / NAME).write_text(f"{process.pid}\n")
    network.prefer(process.pid)
    deadline = time.monotonic() + 60
    while not (own / "serves").exists():
        if process.poll() is not None or time.monotonic() > deadline:
            raise LabError(f"the witness does not serve: see {log_path}")
        time.sleep(0.05)


def set_wire(site, up):
    """The witness loses one site, or gets it back."""
    network.command(f"{'join' if up else 'cut'} {network.port_name(NAME, 'cluster')} {site}")
