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
    ours, unit = parameters_of(target), copy_of(target, target.get("id").replace("target_", "unit_"))
    number, _, device = ours["luns"].partition("=")
    # Its default, 0.0.0.0:3260, makes no portal at all.
    become(target, "heartbeat:iSCSITarget", implementation="lio-t", iqn=ours["iqn"], portals="0.0.0.0:03260")
    become(unit, "heartbeat:iSCSILogicalUnit", implementation="lio-t", target_iqn=ours["iqn"], lun=number, path=device)
    become(address, "heartbeat:IPaddr2", **parameters_of(address))
    group[:] = [target, unit, address]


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
