"""The multipath LUN of the scenario, with its guest and the server outside the cluster."""

import contextlib
import json
import re
import shlex
from collections.abc import Iterator
from typing import Any

from .. import network, remote
from ..layout import STATE, Node
from .counter import Counter
from .fio import Fio
from .lab import RECOVERY, Lab, require, wait_for

LUN = "green"
HOME = "rz2"
STORAGE_NODES = {"rz1": "rz1-a", "rz2": "rz2-a"}
HOST = "rz2-b"  # of the guest, so that the LUN's node can fail without it
GUEST = "web"
EXPORT = STATE / "multipath-export.json"


def exported() -> Any:
    """What `volume export` has printed."""
    return json.loads(EXPORT.read_text())["export"]


def run_with_password(lab: Lab, variable: str, script: str, timeout: float = 120, export: Any = None) -> None:
    """Runs SCRIPT on the server, with the export's CHAP password in VARIABLE."""
    password = shlex.quote(lab.output(f"cat {(export or exported())['chap_secret_file']}"))
    done = remote.call(lab.server(), "sh -s 2>&1", input=f"export {variable}={password}\n{script}\n", timeout=timeout,
                       check=False)
    print(f"\nserver# {script}\n{done.stdout}", flush=True)
    require(done.returncode == 0, f"the script exited with status {done.returncode}")


def active_node(lab: Lab) -> Node:
    return lab.hosts.location(f"target_{LUN}")


def guest_host(lab: Lab) -> Node:
    return lab.hosts.location(f"vm_{GUEST}")


def guest_device(lab: Lab) -> str:
    return lab.output(f"xmllint --xpath 'string(//disk/source/@dev)' /etc/twinsite/vm/{GUEST}.xml")


def topology(lab: Lab) -> Any:
    return json.loads(lab.output("cat /etc/twinsite/topology.json"))


def guest_volume(lab: Lab) -> str:
    return str(topology(lab)["vms"][GUEST]["luns"][0])


def guest_mirror(lab: Lab) -> str:
    """The DRBD device of the guest's volume."""
    lun, volume = guest_volume(lab).split("/")
    return str(topology(lab)["luns"][lun]["volumes"][volume]["device"])


def set_fabric(lab: Lab, fabric: str, up: bool) -> None:
    print(f"\n{fabric} is {'up' if up else 'down'}", flush=True)
    for node in lab.layout.machines.values():
        network.set_node_link(node, up, [fabric])


def fabrics_down_in_metrics(lab: Lab) -> list[int]:
    """The fabric of each path of the guest's host that twinsited reports as down."""
    metrics = lab.output("curl --silent --fail http://127.0.0.1:9943/metrics")
    pattern = rf'^ha_cluster_twinsite_path_up(?=.*host="{HOST}").*fabric="(\d)".* 0$'
    return list(map(int, re.findall(pattern, metrics, re.MULTILINE)))


def wait_for_paths(lab: Lab) -> None:
    """Until `status` and the server's multipathd show two active and two standby paths."""
    def reported() -> bool:
        host = guest_host(lab).name
        paths = next(lun for lun in lab.query("status")["luns"] if lun["name"] == LUN)["paths"]
        states = sorted(path["state"] for path in paths if path["host"] == host)
        require(states == ["active", "active", "standby", "standby"], f"status shows {paths}")
        states = sorted(lab.output("multipathd show paths raw format %T", lab.node("server")).split())
        require(states == ["ghost", "ghost", "ready", "ready"], f"the server has {states}")
        return True

    wait_for("all paths", reported, 90)


def return_home(lab: Lab) -> None:
    wait_for(f"the LUN and its guest to run in {HOME}", lambda: active_node(lab).site == guest_host(lab).site == HOME, RECOVERY)
    lab.hosts.settle()
    if guest_host(lab).name != HOST:
        unready = f"./node_attributes/node[@name='{HOST}']/attribute[@name='twinsite-readiness'][@value='unready']"
        wait_for(f"{HOST} to notice that its paths are back", lambda: not lab.hosts.status().findall(unready), 90)
        lab.run(f"twinsite vm migrate {GUEST} --to {HOST} --yes --wait 120")
    wait_for_paths(lab)


@contextlib.contextmanager
def under_load(lab: Lab, restarts: int | None = 0) -> Iterator[tuple[Counter, Fio]]:
    """The guest and fio must see no I/O error and lose no write. RESTARTS is None if any number is right."""
    guest = Counter(lab, GUEST)
    guest.wait_for_writes()
    boots = guest.boots()
    with Fio(lab.server(), exported()["device"]) as fio:
        fio.wait_for_writes()
        yield guest, fio
        guest.verify()
        require(restarts in (None, guest.boots() - boots), f"the guest restarted {guest.boots() - boots} times, not {restarts}")
        lab.output(f"/lab/source/journal check {guest_mirror(lab)}", active_node(lab))
