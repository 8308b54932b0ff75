"""The steps, which build on each other. None of them edits or copies a file of the cluster."""

import json
import time
from collections.abc import Callable

from .. import network, power, remote
from ..features.counter import Counter
from ..features.lab import GUEST, RECOVERY, Lab, documented, once, require, wait_for
from ..layout import STATE

# With the node on which the commands of each are typed.
STEPS = {
    "interrupt_command": "rz1-a",
    "destroy_site": "rz2-a",
    "undo_command": "rz2-b",
    "add_vms": "rz2-b",
    "change_database": "rz2-a",
    "back_up_and_restore": "rz2-a",
    "return_storage_host": "rz2-a",
    "replace_compute_host": "rz2-a",
    "lose_other_site": "rz1-b",
}
NEW_VMS = {"new": "rz1/new", "other": "extra/other"}
HALF = "rz1/half"
COPIES = "/var/lib/twinsite/operations/others/*/record"
BACKUPS = "/lab/state/backups"
GROWN_MIB = 4352  # the mirror's bitmap grows too
COPIED = "cd /etc/twinsite && sha256sum topology.json vm/*.xml"


class Events:
    def __init__(self, lab: Lab, lab_command: Callable[[list[str]], None]) -> None:
        self.lab = lab
        self.lab_command = lab_command

    def lose(self, site: str) -> None:
        """Its PDU becomes unreachable too, so fencing cannot confirm the failure."""
        lab = self.lab
        for node in lab.layout.nodes.values():
            if node.site == site:
                lab.power_off(node)
        network.set_intersite(False)
        lab.client.reconnect()
        wait_for(f"the cluster to lose {site}", lambda: len(lab.hosts.online()) == 2, 120, interval=1)
        self.require_one_cause("unreachable")
        lab.run(f"twinsite go-live {lab.admin.site} --yes")

    def require_one_cause(self, words: str) -> None:
        self.lab.run("twinsite status", status=1)
        first = self.lab.query("status")["findings"][0]
        require(first["code"] == "site-down" and words in first["problem"], f"the first finding is {first}")

    def outdated(self) -> set[str]:
        attributes = self.lab.output("cibadmin --query --scope nodes")
        return {name for name in self.lab.layout.nodes if f'"twinsite.outdated.{name}"' in attributes}

    def require_same_files(self, name: str) -> None:
        lab = self.lab
        require(lab.output(COPIED, lab.node(name)) == lab.output(COPIED), f"{name} has other files than {lab.admin.name}")

    def interrupt_command(self) -> None:
        """As soon as the other members have its record."""
        lab = self.lab
        lab.output(f"systemd-run --unit=interrupted twinsite volume add {HALF} --size 16M --yes")
        wait_for("the copy of its record", lambda: "half" in lab.output(f"cat {COPIES} || true", lab.node("rz2-b")), 180, 0.3)
        lab.output("systemctl kill --signal=KILL interrupted")

    def undo_command(self) -> None:
        lab = self.lab
        require("operation-unfinished" in {each["code"] for each in lab.query("status")["findings"]}, "it is not reported")
        lab.run("twinsite history --dismiss --yes")
        lab.run(f"twinsite volume remove {HALF} --confirm {HALF} --delete-data --yes")
        require("half" not in lab.output("cat /etc/twinsite/topology.json && lvs", lab.node("rz2-a")), "the volume is left")

    def destroy_site(self) -> None:
        lab = self.lab
        with lab.committing() as measure:
            measure("site failure", lambda: self.lose("rz1"), True)
        self.require_one_cause("is down")
        lab.run("twinsite whatif --live --fail node:rz2-a", status=1)
        capacity = lab.query("check --live")["capacity"]["losses"]
        require(all(loss["verdict"] != "fits" for loss in capacity if loss["name"] == "rz2"), "the loss of rz2 would be fine")

    def add_vms(self) -> None:
        lab = self.lab
        with lab.uninterrupted():
            once("new-vm", lambda: Counter(lab, "new").create(NEW_VMS["new"]))
            once("new-lun", lambda: lab.run("twinsite lun add extra --home rz2 --size 16M --ip 10.77.2.103 --yes"))
            once("other-vm", lambda: Counter(lab, "other").create(NEW_VMS["other"]))
            for name in NEW_VMS:
                Counter(lab, name).verify()

    def change_database(self) -> None:
        lab = self.lab

        def change() -> None:
            output = lab.run(f"twinsite volume grow rz1/{GUEST} --size {GROWN_MIB}M --yes")
            require("only one replica" in output, "the plan does not say that the volume has one replica")
            lab.run(f"twinsite vm set {GUEST} --cpus 2 --yes")

        with lab.committing() as measure:
            measure("growth", change, False)
        require(int(lab.in_guest("cat /sys/block/vda/size")) >= GROWN_MIB << 11, "the guest's disk has not grown")

    def back_up_and_restore(self) -> None:
        lab = self.lab
        lab.wait_for_guest()
        rows = lab.client.stored_rows()
        (STATE / "backups").mkdir(exist_ok=True)
        lab.run(f"twinsite vm stop {GUEST} --yes")
        lab.run(f"twinsite backup {GUEST} --to {BACKUPS}")
        device = json.loads(lab.output("cat /etc/twinsite/topology.json"))["luns"]["rz1"]["volumes"][GUEST]["device"]
        lab.run(f"dd if=/dev/zero of={device} bs=1M count=32 oflag=direct")
        lab.run(f"twinsite restore {GUEST} --from {BACKUPS} --yes")
        lab.run(f"twinsite vm start {GUEST} --yes")
        lab.wait_for_guest()
        require(lab.client.stored_rows() == rows, "the restored database has other rows")
        require(lab.in_guest("nproc").strip() == "2", "the guest does not have its second CPU")

    def return_storage_host(self) -> None:
        lab = self.lab
        with lab.uninterrupted():
            network.set_intersite(True)
            power.switch(lab.node("rz1-a"), "on")
            wait_for("rz1-a to join", lambda: "rz1-a" in lab.hosts.online(), RECOVERY, interval=1)
            joined = time.monotonic()
            wait_for("rz1-a to catch up", lambda: "rz1-a" not in self.outdated(), 300, interval=1)
            print(f"\nRESULT rz1-a was current {time.monotonic() - joined:.0f} s after it joined", flush=True)
            self.require_same_files("rz1-a")
            require("half" not in lab.output("twinsite unfinished && lvs", lab.node("rz1-a")), "the undone command is back")
            lab.run("twinsite status", status=1)
            wait_for("the mirrors to be in sync", lab.hosts.mirrors_in_sync, RECOVERY)

    def replace_compute_host(self) -> None:
        lab = self.lab
        host = lab.node("rz1-b")
        once("new-host", lambda: self.lab_command(["replace", host.name]))
        remote.call(host, "systemctl is-system-running --wait", timeout=300, check=False)
        lab.run(documented("runbook.md", "ssh-keygen -R").replace("rz1-a", host.name))
        lab.run(f"ssh-keyscan -t ed25519 {host.name} >>.ssh/known_hosts")
        # With the line above, what the runbook's ssh-copy-id does; the lab's hosts have no passwords.
        key = documented("runbook.md", "ssh-copy-id -i").split()[2]
        remote.call(host, "cat >>.ssh/authorized_keys", input=lab.output(f"cat {key}.pub") + "\n")
        with lab.uninterrupted():
            lab.run(documented("runbook.md", "twinsite node replace").replace("rz1-a", host.name))
        self.require_same_files(host.name)
        require(not self.outdated(), "a node is still outdated")
        findings = lab.query("check --live")["findings"]
        require(all(each["code"] != "node-cannot-manage" for each in findings), "a node could not manage the cluster")

    def lose_other_site(self) -> None:
        lab = self.lab
        lab.hosts.settle()
        with lab.committing() as measure:
            measure("second site failure", lambda: self.lose("rz2"), True)
        for name in NEW_VMS:
            Counter(lab, name).verify()
        require(int(lab.in_guest("cat /sys/block/vda/size")) >= GROWN_MIB << 11, "the guest's disk has lost its size")
