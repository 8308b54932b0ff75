"""A node that is no host: it runs one command, on the cluster's network."""

import subprocess
import time

from . import kernel, network, root
from .layout import SOURCE, STATE, LabError


def start(layout, name, mac, addresses, script, memory_mib):
    """Returns when SCRIPT has made /lab/own/serves."""
    own = STATE / "node" / name
    own.mkdir(parents=True, exist_ok=True)
    (own / "command").write_text(script)
    lines = [f"address add {address} dev cluster0\n" for address in addresses]
    (STATE / "nodes" / f"{name}.ip").write_text("".join(lines) + "route add default dev cluster0\n")
    linux = kernel.ensure()
    command = [
        *linux.command(len(layout.nodes)), f"umid=twinsite-{name}", f"uml_dir={STATE}/uml", f"mem={memory_mib}M",
        "rootfstype=hostfs", f"rootflags={root.ensure()}", "ro", "init=/sbin/lab-init", f"lab_source={SOURCE}/node",
        f"lab_state={STATE}", f"lab_node={name}", "lab_suite=none", f"lab_modules={linux.modules}", "con=null",
        "con0=null,fd:1", "con1=null", "ssl=null", "quiet", "panic=-1", "noreboot", "selinux=0",
        f"vec1:{network.wire(name, 'cluster', mac)}",
    ]  # fmt: skip
    log_path = STATE / "console" / f"{name}.log"
    log_path.parent.mkdir(parents=True, exist_ok=True)
    with open(log_path, "ab") as log:
        process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd="/",
                                   start_new_session=True, env=kernel.environment(STATE / "memory"))  # fmt: skip
    (STATE / "pids" / name).write_text(f"{process.pid}\n")
    network.prefer(process.pid)
    deadline = time.monotonic() + (240 if (own / "systemd").exists() else 60)
    while not (own / "serves").exists():
        if process.poll() is not None or time.monotonic() > deadline:
            raise LabError(f"{name} does not serve: see {log_path}")
        time.sleep(0.05)
