"""twinsite's rendered CIB with the usual agents in place of ours: the same ids, intervals, scores and constraints."""
import xml.etree.ElementTree as tree

from twinsite_lab.pdu import WRITE_COMMUNITY

# What targetcli asks for even when it is not used.
AT_BOOT = "mkdir -p /etc/target /run/dbus && dbus-daemon --system --fork\n"
HANDLERS = """    handlers {
        fence-peer "/usr/lib/drbd/crm-fence-peer.sh";
        after-resync-target "/usr/lib/drbd/crm-unfence-peer.sh";
    }"""


def parameters_of(primitive):
    return {pair.get("name"): pair.get("value") for pair in primitive.findall("instance_attributes/nvpair")}


def become(primitive, agent, **parameters):
    """AGENT: PROVIDER:TYPE, or a fence agent."""
    provider, _, kind = agent.rpartition(":")
    primitive.set("type", kind)
    if provider:
        primitive.set("provider", provider)
    pairs = primitive.find("instance_attributes")
    pairs[:] = [tree.Element("nvpair", id=f"{pairs.get('id')}-{name}", name=name, value=value) for name, value in parameters.items()]
    for operation in primitive.iter("op"):  # scripts need longer on these nodes
        operation.set("timeout", f"{max(90, int(operation.get('timeout').removesuffix('s')))}s")


def copy_of(primitive, name):
    return tree.fromstring(tree.tostring(primitive, encoding="unicode").replace(primitive.get("id"), name))


def replace_lun(group):
    """The nodes' kernel has no iptables for portblock. The address comes last instead, which also shuts initiators out."""
    address, target = group.findall("primitive")
    ours, units = parameters_of(target), []
    for number, _, device in (lun.partition("=") for lun in ours["luns"].split()):
        units.append(copy_of(target, target.get("id").replace("target_", f"unit{number}_")))
        become(units[-1], "heartbeat:iSCSILogicalUnit", implementation="lio-t", target_iqn=ours["iqn"], lun=number, path=device)
    # Its default, 0.0.0.0:3260, makes no portal at all.
    become(target, "heartbeat:iSCSITarget", implementation="lio-t", iqn=ours["iqn"], portals="0.0.0.0:03260")
    become(address, "heartbeat:IPaddr2", **parameters_of(address))
    group[:] = [target, *units, address]


def replace_fencing(device):
    ours = parameters_of(device)
    become(device, "fence_apc_snmp", ip=ours["ip"], snmp_version="2c", community=WRITE_COMMUNITY,
           pcmk_host_map=f"{ours['pcmk_host_list']}:{ours['plug']}", pcmk_host_list=ours["pcmk_host_list"])  # fmt: skip


def configuration(cib_text):
    cib = tree.fromstring(cib_text)
    for group in cib.iter("group"):
        replace_lun(group)
    for primitive in cib.iter("primitive"):
        ours = parameters_of(primitive)
        if primitive.get("type") == "mirror":
            become(primitive, "linbit:drbd", drbd_resource=ours["drbd_resource"])
        elif primitive.get("type") == "vm":
            become(primitive, "heartbeat:VirtualDomain", config=ours["config"], hypervisor="qemu:///system", force_stop="true",
                   migration_transport="tcp", autoset_utilization_cpu="false", autoset_utilization_hv_memory="false",
                   autoset_utilization_host_memory="false")  # fmt: skip
        elif primitive.get("type") == "fence_netpdu":
            replace_fencing(primitive)
    return tree.tostring(cib.find("configuration"), encoding="unicode")


def with_stock_luns(cib_text: str, lun: str, servers: tuple[str, ...]) -> str:
    """Only LUN keeps running. Fencing remains, and nothing is probed on the nodes that have no replica.

    The logical units are not monitored: 40 of those monitors saturate a lab node, and slow each start to a minute.
    """
    cib = tree.fromstring(cib_text)
    for group in cib.iter("group"):
        replace_lun(group)
        if not group.get("id", "").endswith(lun):
            group.insert(0, tree.fromstring("<meta_attributes id='off'><nvpair id='off-role' name='target-role' value='Stopped'/></meta_attributes>"))
        for node in {each.get("uname") for each in cib.iterfind("configuration/nodes/node")} - set(servers):
            cib.findall("configuration/constraints")[0].append(tree.Element("rsc_location", {
                "id": f"{group.get('id')}-{node}", "rsc": group.get("id", ""), "node": str(node), "score": "-INFINITY", "resource-discovery": "never"}))
    for operations in cib.iterfind(".//primitive[@type='iSCSILogicalUnit']/operations"):
        operations[:] = [each for each in operations if each.get("name") != "monitor"]
    for primitive in cib.iterfind(".//primitive[@type='mirror']"):
        become(primitive, "linbit:drbd", drbd_resource=parameters_of(primitive)["drbd_resource"])
    for reference in cib.findall("configuration/tags/tag"):
        cib.findall("configuration/tags")[0].remove(reference)
    return tree.tostring(cib.findall("configuration")[0], encoding="unicode")
