"""A topology's addresses on the lab's two wires: storage has one, all other networks share the other."""

from .layout import FABRICS, NETWORKS, Layout, Node, fabrics


def subnet(address):
    return address.rpartition(".")[0]


def on_fabric(layout: Layout, node: Node, fabric: str) -> str:
    """Each fabric has one subnet per site."""
    return f"10.{78 + FABRICS.index(fabric)}.{1 + layout.sites.index(node.site)}.{11 + node.number}"


def storage_wire(layout):
    """Where there is one network for everything, the storage wire stays empty."""
    return "storage" if all(node.storage not in ("", node.cluster) for node in layout.nodes.values()) else "cluster"


def own(layout, node):
    """Wire and address, by what the address is for."""
    if node.name not in layout.nodes:
        return {0: ("cluster", node.cluster), "storage": ("storage", node.storage)}
    said = layout.topology["nodes"][node.name]["addresses"]
    uses = {**dict(enumerate(said["cluster"])), "storage": node.storage or node.cluster}
    return {use: (storage_wire(layout) if address == node.storage else "cluster", address) for use, address in uses.items()}


def peers(layout, node, witness):
    """Every address that the node talks to, and the use of its own one for that."""
    found = {}
    for other in layout.nodes.values():
        if other is not node:
            found.update({address: use for use, (_, address) in own(layout, other).items()})
    found.update({lun["address"]["ip"]: "storage" for lun in layout.luns.values() if "address" in lun})
    found.update({pdu.address: 0 for pdu in layout.pdus.values()})
    return {**found, witness: 0} if witness else found


def commands(layout, node, witness):
    """For `ip -batch`. A topology states no prefixes: each network is a /24, and what lies outside gets a route."""
    mine = own(layout, node)
    lines = []
    wire = storage_wire(layout) + "0"
    nics = {lun.get("address", {}).get("nic", wire) for lun in layout.luns.values()}
    for nic in sorted(nics - {name + "0" for name in NETWORKS})[:1]:
        lines += [f"link set {wire} name {nic}", f"link property add dev {nic} altname {wire}"]
    lines += [f"address add {address}/24 dev {network}0" for network, address in dict.fromkeys(mine.values())]
    for peer, use in peers(layout, node, witness).items():
        if {each for each in mine.values() if subnet(each[1]) == subnet(peer)} != {mine[use]}:
            lines.append(f"route add {peer} dev {mine[use][0]}0 src {mine[use][1]}")
    for fabric in fabrics():
        address = on_fabric(layout, node, fabric)
        lines += [f"address add {address}/24 dev {fabric}0", f"route add {subnet(subnet(address))}.0.0/16 dev {fabric}0"]
    return "".join(line + "\n" for line in lines)
