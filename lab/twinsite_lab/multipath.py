"""`lab up --multipath`: gives LUNs fixed portals on the two fabrics instead of a floating address."""

import uuid
from typing import Any

from . import addresses
from .layout import FABRICS, LabError, Layout

FIRST_GRANT_PORT = 3261
# What `twinsite deploy` would write below /etc, by the format of `twinsite render`.
HOST_FILES = {"multipath": "multipath/conf.d/twinsite.conf", "udev": "udev/rules.d/59-twinsite-multipath.rules"}


def convert(topology: dict[str, Any], layout: Layout, selection: str) -> None:
    """SELECTION is "all", or LUN names separated by commas. LAYOUT is that of the unchanged TOPOLOGY."""
    for index, name in enumerate(layout.luns if selection == "all" else selection.split(",")):
        lun = topology["luns"].get(name, {})
        if not lun.pop("address", None):
            raise LabError(f"there is no LUN {name} with a floating address")
        replicas = next(volume.nodes for key, volume in layout.volumes.items() if key.partition("/")[0] == name)
        lun["target"]["portals"] = [
            {node: addresses.on_fabric(layout, layout.node(node), fabric) for node in replicas} for fabric in FABRICS
        ]
        if "grant_volume" in lun["target"]:
            lun["target"]["grant_port"] = FIRST_GRANT_PORT + index


def has_portals(lun: dict[str, Any]) -> bool:
    return "portals" in lun.get("target", {})


def device(iqn: str, number: int) -> str:
    """See include/twinsite/base/scsi_identity.hpp."""
    return f"/dev/disk/by-id/dm-uuid-mpath-36001405{uuid.uuid5(uuid.NAMESPACE_URL, f'{iqn},{number}').hex[:25]}"
