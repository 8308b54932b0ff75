"""The wires: one process in user space (lab/wires) that nodes, PDUs and the witness are plugged into, so that a lab needs
neither privileges nor network devices of the machine."""

import json
import os
import socket
import subprocess
import time

from . import carrier
from .layout import ALL_NETWORKS, CLIENT_ADDRESS, GUEST_ADDRESS, MACHINE_ADDRESS, NETWORKS, STATE, LabError, fabrics

FOLDER = STATE / "wires"
SSH = 22
POSTGRESQL = 5432


def port_name(station, network):
    return f"{station}.{network}"


def wire(station, network, mac):
    """The option of user-mode Linux that plugs a network card in."""
    return f"transport=bess,dst={FOLDER}/{port_name(station, network)},depth=128,mac={mac}"


def free_ports(count, kind):
    """Ports of the loopback that nobody has now."""
    sockets = [socket.socket(socket.AF_INET, kind) for _ in range(count)]
    for each in sockets:
        each.bind(("127.0.0.1", 0))
    ports = [each.getsockname()[1] for each in sockets]
    for each in sockets:
        each.close()
    return ports


def plan(layout, stations):
    """What lab/wires/plan.hpp reads. STATIONS: of each small node its MAC, and the sites that it has a wire to."""
    first, *_ = layout.sites
    ports = [
        {"name": port_name(node.name, network), "network": network, "sites": [node.site], "mac": node.mac(network)}
        for node in layout.machines.values()
        for network in ALL_NETWORKS + fabrics()
    ]
    for number, (pdu, port) in enumerate(zip(layout.pdus.values(), free_ports(len(layout.pdus), socket.SOCK_DGRAM))):
        device = {"address": pdu.address, "port": pdu.port, "loopback_port": port}
        ports.append({"name": pdu.name, "network": "cluster", "sites": [pdu.site], "mac": f"02:77:ff:00:00:{number:02x}",
                      "device": device})  # fmt: skip
    for name, (mac, sites) in stations.items():
        ports.append({"name": port_name(name, "cluster"), "network": "cluster", "sites": sites, "mac": mac})
    database, *logins = free_ports(1 + len(layout.machines), socket.SOCK_STREAM)
    forward = [{"loopback_port": port, "node": node.management, "port": SSH} for node, port in zip(layout.machines.values(), logins)]
    ports.append(gateway_port("gateway", "management", [first], MACHINE_ADDRESS, forward))
    forward = [{"loopback_port": database, "node": GUEST_ADDRESS, "port": POSTGRESQL}]
    ports.append(gateway_port("clients", "guests", layout.sites, CLIENT_ADDRESS, forward))
    return {"ports": ports}


def gateway_port(name: str, network: str, sites: list[str], address: str, forward: list[dict]) -> dict:
    # libslirp's own address is made of its IP address.
    mac = "52:55:" + ":".join(f"{int(part):02x}" for part in address.split("."))
    return {"name": name, "network": network, "sites": sites, "mac": mac, "gateway": {"address": address, "forward": forward}}


def build(layout, program, stations):
    if len(layout.sites) != 2:
        raise LabError("the lab joins two sites")
    FOLDER.mkdir(parents=True)
    file = FOLDER / "plan.json"
    file.write_text(json.dumps(plan(layout, stations), indent=1) + "\n")
    with open(FOLDER / "log", "ab") as log:
        process = subprocess.Popen([str(program), str(file)], stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                   start_new_session=True)  # fmt: skip
    deadline = time.monotonic() + 10
    while not (FOLDER / "control").exists():
        if process.poll() is not None or time.monotonic() > deadline:
            raise LabError(f"there are no wires: {(FOLDER / 'log').read_text().strip()[-300:]}")
        time.sleep(0.01)
    prefer(process.pid)


def prefer(pid):
    """Before other work of this machine: a compiler must not make the cluster's token late (sched(7), autogroup)."""
    try:
        os.setpriority(os.PRIO_PROCESS, pid, -10)
        with open(f"/proc/{pid}/autogroup", "w") as group:
            group.write("-10")
    except OSError:
        pass  # no right to, or a kernel without autogroups


def command(text):
    with socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as control:
        control.settimeout(10)
        control.connect(str(FOLDER / "control"))
        control.send(text.encode())
        answer = control.recv(1024).decode()
    if answer != "done":
        raise LabError(f"the wires refuse: {answer}")


def set_intersite(up, networks=()):
    """The excavator, and the repair crew."""
    for network in networks or NETWORKS + fabrics():
        command(f"{'join' if up else 'cut'} sites {network}")


def set_latency(round_trip_ms: float) -> None:
    """Between the sites, on all networks."""
    command(f"latency {round(round_trip_ms * 1000)}")


def set_node_link(node, up, networks=()):
    """Takes the node's cable out of the switch, or puts it back. The node sees its carrier change."""
    set_links([node], up, networks)


def set_links(nodes, up, networks=()):
    """The same for several nodes at once, as when their switch reboots."""
    changed = set()
    for node in nodes:
        for network in networks or NETWORKS + fabrics():
            command(f"{'join' if up else 'cut'} {port_name(node.name, network)}")
            if carrier.note(node, network, up):
                changed.add(node.name)
    carrier.show([node for node in nodes if node.name in changed])


def planned():
    return json.loads((FOLDER / "plan.json").read_text())["ports"]


def ssh_port(node):
    """Where this machine reaches the node."""
    gateway = next(port["gateway"] for port in planned() if "gateway" in port)
    return next(each["loopback_port"] for each in gateway["forward"] if each["node"] == node.management)


def database_port() -> int:
    """The loopback port that leads to PostgreSQL in the Debian guest."""
    return next(port["gateway"]["forward"][0]["loopback_port"] for port in planned() if port["name"] == "clients")


def snmp_port(pdu):
    """Where the PDU's simulator has to listen."""
    return next(port["device"]["loopback_port"] for port in planned() if port["name"] == pdu.name)
