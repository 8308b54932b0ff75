"""The steps, in order."""

import contextlib
import re
from collections.abc import Callable, Collection
from xml.etree import ElementTree

from .. import power, remote
from ..features import multipath, one_fault
from ..features.counter import Counter, acknowledged
from ..features.lab import GUEST, RECOVERY, Lab, documented, once, require, wait_for
from ..layout import STATE, slowdown
from ..life_cycle.cluster import TOPOLOGY
from ..quick_start import page
from ..quick_start.census import Census
from ..quick_start.scenario import NEW_HOME, Events
from ..real_guest import QEMU

QUICK_START = "quick-start.md"
BACKUPS = "/mnt/backup/metro"
SMALL_GUESTS = {"onfile": "store", "onpaths": "green/onpaths", "onlun": "rz1/onlun"}
# An emulated host's memory is corrupted within minutes by a KVM guest that takes interrupts. There, the page's guest is this
# boot sector (cli, hlt, jump back), and the small guests are emulated.
HALT = b"\xfa\xf4\xeb\xfc".ljust(510, b"\0") + b"\x55\xaa"
PROPERTIES = """\
uname -r | grep -v cloud | grep amd64 && test $(nproc) = 2 && test -c /dev/kvm && test -c /dev/watchdog &&
grep -x 'libvirtd (enforce)' /sys/kernel/security/apparmor/profiles && firewall-cmd --state && cat /proc/1/comm"""


class KvmCounter(Counter):
    def domain(self) -> ElementTree.Element:
        domain = super().domain()
        domain.set("type", "kvm")
        for workaround in domain.findall(f"{{{QEMU}}}*"):
            domain.remove(workaround)
        return domain


def require_confined(lab: Lab, guest: str) -> None:
    described = lab.output(f"virsh dumpxml {guest}; ps -o label= -C qemu-system-x86_64", lab.hosts.location(f"vm_{guest}"))
    require("(enforce)" in described and "unconfined" not in described, f"AppArmor does not confine {guest}")
    require("<domain type='kvm'" in described or (guest != GUEST and slowdown() > 1), f"{guest} is not a KVM guest")


def hosts(lab: Lab) -> None:
    once("prepared", lambda: lab.hosts.provide_prerequisites(lab.image))
    for node in lab.layout.nodes.values():
        lab.run(PROPERTIES, node)


def deploy(lab: Lab) -> None:
    """The page's commands without its second host in each site. firewalld has its default zone."""
    init = re.sub(r",rz.-b| --outlet rz.-b=\S+", "", documented(QUICK_START, "twinsite init"))
    require("every host failure requires an operator" in lab.run(init), "init does not say what two hosts lack")
    lab.run(f"jq '.policy.failback_delay = 10' {TOPOLOGY} >edited && cat edited >{TOPOLOGY}")
    refusal = lab.run(documented(QUICK_START, "twinsite deploy"), status=1)
    remedies = re.findall(r'^(\S+) +ERROR +firewall .*TCP 7789 .*UDP 5405 .* run "(.*)" there', refusal, re.MULTILINE)
    require(len(remedies) == len(lab.layout.nodes), "the preflight does not name the blocked ports of each host")
    for name, remedy in remedies:
        lab.run(remedy, lab.node(name))
    lab.hosts.run(documented(QUICK_START, "twinsite deploy"))


def watchdogs(lab: Lab) -> None:
    """q35's iTCO resets only when its timer expires for the second time."""
    def test(driver: str, status: int) -> str:
        lab.run(f"jq '.nodes[\"rz2-a\"].watchdog = \"/dev/twinsite-watchdog/{driver}\"' {TOPOLOGY} >edited && "
                f"cat edited >{TOPOLOGY}")
        return lab.run("twinsite deploy --yes --test-only rz2-a:watchdog", status=status)

    lab.repair()
    require("but the timeouts allow" in test("iTCO_wdt", 1), "a slow watchdog was not refused")
    lab.wait_for_nodes()
    lab.run("twinsite undrain node rz2-a --yes")
    require("reset rz2-a after" in test("i6300ESB_timer", 0), "the test does not report the time")
    lab.run("/usr/libexec/twinsite/twinsite-watchdog list", lab.node("rz2-a"))


def small_guests(lab: Lab, title: str, action: Callable[[], None], restarted: Collection[str] = ()) -> None:
    counters = [Counter(lab, name) for name in SMALL_GUESTS]
    boots = [each.boots() for each in counters]
    action()
    for each, before in zip(counters, boots):
        each.wait_for_writes(RECOVERY)
        each.verify()
        restarts = each.boots() - before
        require(restarts == (each.name in restarted), f"{title}: {each.name} restarted {restarts} times")
    print(f"\nRESULT {title}: no write lost; restarted: {', '.join(restarted) or 'none'}", flush=True)


def storage_kinds(lab: Lab) -> None:
    lab.repair()
    datastore = "twinsite lun add store --datastore --home rz2 --size 128M --ip 10.77.2.111/24 --yes"
    once("store", lambda: lab.hosts.run(datastore))
    once("green", lambda: lab.hosts.run(multipath.add_command(lab, "green")))
    for name, volume in SMALL_GUESTS.items():
        once(name, lambda: (KvmCounter if slowdown() == 1 else Counter)(lab, name).create(volume))
        Counter(lab, name).wait_for_writes(RECOVERY)
        require_confined(lab, name)
    for node in lab.layout.nodes.values():
        require(not lab.run("drbdadm --dry-run adjust all", node), f"DRBD on {node.name} does not agree with its files")


class CountedEvents(Events):
    def wait_for_commit(self) -> None:
        """small_guests() waits for the guests' writes instead."""


def quick_start(lab: Lab) -> None:
    lab.repair()
    lab.hosts.page = page.Page(page.PATH.read_text())
    for command in ("twinsite init", "twinsite deploy"):
        lab.hosts.page.take(command)
    if slowdown() > 1:
        (STATE / "halt.raw").write_bytes(HALT)
        lab.output("rm -f debian.qcow2 && qemu-img convert -O qcow2 /lab/state/halt.raw debian.qcow2")
    create = lab.hosts.page.take("twinsite vm add")
    once("guest", lambda: lab.hosts.run(create))
    lab.hosts.settle()
    lab.hosts.type("twinsite status")
    require_confined(lab, GUEST)
    warnings = lab.output(f"grep 'warning:' /var/log/libvirt/qemu/{GUEST}.log || true", lab.host())
    require("depends on other features" not in warnings, f"the CPU baseline is inconsistent: {warnings}")
    emulated = slowdown() > 1
    with contextlib.nullcontext(lambda _title, action, _restarts: action()) if emulated else lab.committing() as measure:
        events = (CountedEvents if emulated else Events)(lab.hosts, lab.client, Census(lab.layout))

        def play(title: str, action: Callable[[], None], restarted: Collection[str] = ()) -> None:
            def measured() -> None:
                measure(title, action, action == events.site_failure)

            small_guests(lab, title, measured, restarted)
            lab.hosts.settle()

        play("live migration", events.live_migration)
        play("LUN move", events.lun_move)
        victims = [name for name in SMALL_GUESTS if lab.hosts.location(f"vm_{name}").site == NEW_HOME]
        play("power failure", events.site_failure, victims)
    require_confined(lab, GUEST)
    require(not lab.hosts.page.remaining, f"not run: {lab.hosts.page.remaining}")
    lab.run(f"twinsite vm stop {GUEST} --yes" + " --force" * emulated)  # a boot sector ignores the power button
    lab.repair()
    lab.hosts.wait_for_failback()


def backup(lab: Lab) -> None:
    """The commands of backup.md. The guest must continue from the time of the backup."""
    guest = Counter(lab, "onlun")

    def follow(start: str) -> None:
        lab.hosts.run(documented("backup.md", start).replace("web", guest.name))

    lab.output(f"mkdir -p {BACKUPS}")
    guest.verify()
    earliest = guest.latest()
    follow("twinsite backup web")
    latest = guest.latest()
    guest.wait_for_writes()
    lab.run(f"twinsite vm stop {guest.name} --force --yes")  # it ignores the power button
    for log in STATE.glob(f"serial/*/{guest.name}.log"):
        log.unlink()
    for start in ("twinsite vm stop", f"twinsite restore web --from {BACKUPS} --yes", "twinsite vm start"):
        follow(start)
    guest.wait_for_writes(RECOVERY)
    first = min(number for log in guest.logs() for number in acknowledged(log))
    print(f"\nRESULT restore: backed up between writes {earliest} and {latest}, continued with {first}", flush=True)
    require(earliest < first <= latest + 1, "the restore has other data than the backup")


def reboot(lab: Lab) -> None:
    """Without a drain. All three guests migrate away and back."""
    def action() -> None:
        before = lab.hosts.boot_ids()
        remote.call(lab.node("rz2-a"), "systemctl reboot", check=False)
        wait_for("the host to boot", lambda: lab.hosts.boot_ids() != before, RECOVERY, interval=10)
        lab.repair()
        lab.hosts.wait_for_failback()

    small_guests(lab, "reboot", action)


def abandoned_writes(lab: Lab) -> None:
    def action() -> None:
        lab.run(f"/lab/source/abandoned-writes rz1 {GUEST}", lab.hosts.location("target_rz1"))

    small_guests(lab, "suspended mirror", action)


def cold_start(lab: Lab) -> None:
    """The stopped guest's volume holds a member of a RAID, and the hosts boot with an initramfs that has mdadm."""
    def action() -> None:
        for state in ("off", "on"):
            for node in lab.layout.nodes.values():
                power.switch(node, state)
        lab.repair()

    device = lab.output(f"jq -r .luns.rz1.volumes.{GUEST}.device {TOPOLOGY}")
    lab.run(f"{one_fault.RAID_MEMBER}; dd if=/root/member of={device} bs=1M oflag=direct", lab.hosts.location("target_rz1"))
    for node in lab.layout.nodes.values():
        found = lab.run("lsinitramfs $(realpath /initrd.img) | grep -e sbin/mdadm -e twinsite && sync", node)
        require("mdadm" in found and "twinsite" in found, f"the initramfs of {node.name} lacks mdadm or twinsite's rules")
    small_guests(lab, "cold start with a guest's RAID member", action, SMALL_GUESTS)
    for node in lab.layout.nodes.values():
        require("md12" not in lab.run("modprobe md_mod && cat /proc/mdstat", node), f"{node.name} has assembled the guest's RAID")


STEPS = (hosts, deploy, watchdogs, storage_kinds, quick_start, backup, abandoned_writes, reboot, cold_start)
