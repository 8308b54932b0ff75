"""The nodes' BMCs: lab/node/redfish on one small node in each site. It cannot end a process of this machine, so it says
through files what it wants, and the lab's keeper does it."""

from . import node as nodes
from . import power, small_node
from .layout import STATE

PASSWORD = "lab-secret-of-bmc"
SECRET_FILE = "/etc/twinsite/bmc.secret"


def add_to(topology):
    for number, node in enumerate(topology["nodes"].values()):
        address = f"{node['addresses']['cluster'][0].rpartition('.')[0]}.{201 + number}"
        node.setdefault("power", []).insert(0, {"bmc": address, "type": "redfish", "user": "fencer",
                                                "secret_file": SECRET_FILE, "self_signed": True})  # fmt: skip


def addresses(layout, site):
    return {name: supply["bmc"] for name, node in layout.topology["nodes"].items()
            for supply in node.get("power", []) if "bmc" in supply and node["site"] == site}  # fmt: skip


def stations(layout):
    return {f"bmc-{site}": (f"02:77:fd:00:00:{number:02x}", [site])
            for number, site in enumerate(layout.sites) if addresses(layout, site)}  # fmt: skip


def start(layout):
    for name, (mac, (site,)) in stations(layout).items():
        (STATE / "bmc").mkdir(exist_ok=True)
        served = addresses(layout, site)
        command = f"/lab/source/redfish fencer:{PASSWORD} " + " ".join(f"{address}={node}" for node, address in served.items())
        small_node.start(layout, name, mac, served.values(), command, memory_mib=128)


def follow(layout):
    """Does what the BMCs want, and then tells them how things are."""
    if not (STATE / "bmc").exists():
        return
    for node in layout.nodes.values():
        wish, done, dark = (power.bmc_flag(node, name) for name in ("switched-off", "is-off", "unpowered"))
        if not power.is_fed(node):
            dark.touch()
            continue
        dark.unlink(missing_ok=True)
        if wish.exists() != done.exists():
            power.supply(node)
            if nodes.state_of(node) == "off":
                done.touch()
            else:
                done.unlink(missing_ok=True)
