"""Storage stacks that run side by side in one lab, without Pacemaker's monitors."""

import copy
import json
import re
import shlex
from dataclasses import dataclass
from typing import Any
from xml.etree import ElementTree

from twinsite_lab import remote
from twinsite_lab.layout import SOURCE, current, device_of

PRIMARY, SECONDARY = "rz1-a", "rz2-a"
LUN_MIB = 256
RAW_DISK = device_of(0)


def on(node: str, line: str, stdin: str | None = None) -> str:
    return str(remote.call(current().node(node), line, input=stdin, timeout=180).stdout)


def start_agent(agent: str, instance: str, parameters: dict[str, str]) -> None:
    variables = [f"OCF_RESKEY_{name}={value}" for name, value in parameters.items()]
    on(PRIMARY, shlex.join(["env", "OCF_ROOT=/usr/lib/ocf", f"OCF_RESOURCE_INSTANCE={instance}", *variables,
                            f"/usr/lib/ocf/resource.d/{agent}", "start"]))


@dataclass
class Stack:
    """The one named "stock" has the defaults of DRBD and the stock agents. The others have what twinsite renders."""

    name: str
    number: int
    session_parameters: str = ""
    drbd_options: str = ""

    @property
    def disk(self) -> str:
        return str(device_of(self.number))

    @property
    def mirror(self) -> str:
        return f"/dev/drbd{self.number}"

    @property
    def address(self) -> str:
        return f"10.77.2.{101 + self.number}"

    @property
    def iqn(self) -> str:
        return f"iqn.2026-11.com.example:{self.name}"

    @property
    def iscsi_device(self) -> str:
        return f"/dev/sd{chr(ord('a') + self.number - 1)}"  # the stacks log in one after the other

    @property
    def qemu_device(self) -> str:
        return f"/dev/nbd{self.number}"

    def start_mirror(self) -> None:
        for node in (PRIMARY, SECONDARY):
            text = re.sub(r" *resync-after .*\n", "", on(node, f"drbdadm dump {self.name}"))
            if self.name == "stock":
                text = re.sub(r"\n    (net|disk|handlers) \{.*?\}", "", text, flags=re.S)
            file = f"/run/{self.name}.conf"
            on(node, f"cat >{file} && modprobe drbd && drbdadm -c {file} up {self.name}", "global { usage-count no; }\n" + text)
            if self.drbd_options:
                on(node, f"drbdadm -c {file} disconnect {self.name}")
                on(node, shlex.join(["drbdadm", "-c", file, "connect", *self.drbd_options.split(), self.name]))
        on(PRIMARY, f"until drbdadm dstate {self.name} | grep -q UpToDate/UpToDate; do sleep 0.5; done")
        on(PRIMARY, f"drbdadm primary {self.name}")

    def export(self) -> None:
        on(PRIMARY, f"ip address add {self.address}/24 dev storage0")
        if self.name == "stock":
            on(PRIMARY, "mkdir -p /etc/target /run/dbus /run/resource-agents && dbus-daemon --system --fork")  # for targetcli
            start_agent("heartbeat/iSCSITarget", "target",
                        {"implementation": "lio-t", "iqn": self.iqn, "portals": f"{self.address}:3260"})
            start_agent("heartbeat/iSCSILogicalUnit", "unit",
                        {"implementation": "lio-t", "target_iqn": self.iqn, "lun": "0", "path": self.mirror})
            return
        cib = ElementTree.fromstring(on(PRIMARY, "twinsite render --format cib"))
        pairs = cib.findall(f".//primitive[@id='target_{self.name}']/instance_attributes/nvpair")
        parameters = {pair.attrib["name"]: pair.attrib["value"] for pair in pairs}
        if self.session_parameters:
            parameters["session_parameters"] = self.session_parameters
        start_agent("twinsite/iscsi-target", f"target_{self.name}", parameters)

    def attach(self, host: str) -> None:
        on(host, "modprobe -a nbd sd_mod iscsi_tcp && { pgrep iscsid || iscsid; }")
        record = f"iscsiadm -m node -T {self.iqn} -p {self.address}"
        on(host, f"{record} -o new && {record} --login && until test -b {self.iscsi_device}; do sleep 0.2; done")
        on(host, f"qemu-nbd --fork -c {self.qemu_device} -f raw --cache=none iscsi://{self.address}/{self.iqn}/0 >/dev/null 2>&1")
        on(host, f"echo 1024 >/sys/block/nbd{self.number}/queue/max_sectors_kb")


def topology(stacks: list[Stack]) -> Any:
    """The lab's default topology without VMs, with a LUN for each stack and one that only provides the raw disk."""
    result = json.loads((SOURCE / "config/topology.json").read_text())
    template = result["luns"]["red"]
    result.update(luns={}, vms={})
    for stack in [Stack("raw", 0), *stacks]:
        lun = result["luns"][stack.name] = copy.deepcopy(template)
        lun["size_mib"] = LUN_MIB
        lun["mirror"].update(nodes=dict.fromkeys((PRIMARY, SECONDARY), stack.disk), device=stack.mirror, port=7789 + stack.number)
        lun["target"]["iqn"] = stack.iqn
        lun["address"]["ip"] = stack.address
    return result
