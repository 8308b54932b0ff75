"""Changes the guest's hardware, lets it fail over with a CD inserted, and boots an installer."""

import re

from .. import power, remote
from ..layout import Node
from ..quick_start.scenario import RECOVERY
from .lab import GUEST, Lab, documented, require, wait_for

PAGE = "vms.md"
SET = f"twinsite vm set {GUEST}"
XML = f"/etc/twinsite/vm/{GUEST}.xml"
MAC = "52:54:00:12:34:56"
# The installer is: mov eax, 0x41414141; cli; hlt
MAKE_IMAGES = r"""mkdir -p cd
printf '\146\270AAAA\372\364' >cd/boot
truncate -s 2K cd/boot
xorriso -as mkisofs -quiet -b boot -no-emul-boot -o installer.iso cd
xorriso -as mkisofs -quiet -V DRIVERS -o drivers.iso cd
xorriso -as mkisofs -quiet -V LAB_TOOLS -o tools.iso cd
"""
SURVEY = """/sbin/modprobe -qa virtio_scsi sr_mod
cat /sys/class/net/*/address; grep MemTotal /proc/meminfo; ls /sys/block
for device in /dev/vd[b-z] /dev/sr*; do
    dd if=$device bs=2048 skip=16 count=1 iflag=direct 2>/dev/null | tr -cd A-Z_
done"""
WRITE = "echo LAB_DATA | dd of=$(ls /dev/vd[b-z]) bs=2048 seek=16 conv=sync,fsync"


def wait_until_guest_has(lab: Lab, *marks: str) -> None:
    def has_all() -> bool:
        seen = lab.in_guest(SURVEY)
        require(all(mark in seen for mark in marks), f"it has:\n{seen}")
        return True

    wait_for(f"the guest to have {', '.join(marks)}", has_all, 120)


def guest_memory_mib(lab: Lab) -> int:
    return int(lab.in_guest("grep MemTotal /proc/meminfo").split()[1]) // 1024


def change_live(lab: Lab, *options: str) -> None:
    """Combines the manual's commands that begin with OPTIONS."""
    words = (documented(PAGE, f"{SET} {option}").removeprefix(SET).removesuffix(" --yes") for option in options)
    output = lab.run(f"{SET}{''.join(words).replace('100G', '32M')} --yes")
    require(output.count("(live)") == len(options), "not all changes were made live")


def add_memory(lab: Lab) -> None:
    """The lab's virt-install repeats the size in qemu's arguments, so these change too."""
    old_kib = int(re.findall(r"size=(\d+)k", remote.call(lab.admin, "cat", XML).stdout)[0])
    new_kib = old_kib + 32 * 1024
    remote.call(lab.admin, f"sed -i s/{old_kib}k/{new_kib}k/g {XML}")
    line = documented(PAGE, f"{SET} --memory")
    require("does-not-fit" in lab.run(line, status=1), "8 GiB were not refused for lack of capacity")
    lab.run(line.replace("8G --cpus 4", f"{new_kib // 1024}M"))
    require("restart pending" in lab.run(f"twinsite vm show {GUEST}").lower(), "no pending restart is shown")


def migrate_off_the_admin_node(lab: Lab) -> Node:
    lab.run(f"twinsite vm migrate {GUEST} --yes")
    if lab.host() is lab.admin:
        lab.run(f"twinsite vm migrate {GUEST} --yes")
    require(lab.host() is not lab.admin, "the VM has not moved")
    return lab.host()


def fail_over(lab: Lab, victim: Node) -> None:
    power.switch(victim, "off")
    wait_for("the VM to start on another host", lambda: lab.host() is not victim, RECOVERY)
    power.switch(victim, "on")
    lab.wait_for_guest()
    wait_for("all nodes to be online", lambda: lab.hosts.online() == set(lab.layout.nodes), RECOVERY)
    lab.hosts.wait_for_failback()


def install(lab: Lab) -> None:
    lab.run(documented(PAGE, "twinsite vm add erp").replace("8G", "32M").replace("80G", "32M"))
    host = lab.hosts.location("vm_erp")
    registers = "virsh qemu-monitor-command erp --hmp info registers"
    wait_for("the installer to run", lambda: "EAX=41414141" in remote.call(host, registers).stdout, 120)
    require("drivers.iso" in lab.run("virsh domblklist erp", on=host), "the driver CD is missing")
    lab.run("crm_resource --resource vm_erp --set-parameter force_stop --parameter-value true")  # it ignores ACPI
    lab.hosts.settle()
    lab.run("twinsite vm remove erp --confirm erp --yes")


def run(lab: Lab) -> None:
    remote.call(lab.admin, "sh -es", input=MAKE_IMAGES)
    memory = guest_memory_mib(lab)
    with lab.uninterrupted():
        change_live(lab, "--add-disk 100G", "--add-nic", "--cdrom")
        wait_until_guest_has(lab, MAC, "LAB_TOOLS", "vdb")
        add_memory(lab)
        victim = migrate_off_the_admin_node(lab)
        lab.in_guest(WRITE)
    fail_over(lab, victim)
    wait_until_guest_has(lab, MAC, "LAB_TOOLS", "LAB_DATA")
    require(guest_memory_mib(lab) > memory + 16, "the failover has not started the changed VM")
    require("restart pending" not in lab.run(f"twinsite vm show {GUEST}").lower(), "a restart is still pending")
    with lab.uninterrupted():
        install(lab)
        change_live(lab, "--remove-disk", "--remove-nic", "--eject")
        require("+cd-" not in lab.run("ls /var/lib/libvirt/images", on=victim), "unused ISO images were kept")
        for volume in ("rz1/db-2", "rz1/erp"):
            lab.run(f"twinsite volume remove {volume} --confirm {volume} --delete-data --yes")
