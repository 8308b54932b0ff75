"""One cable, one switch, one volume or one file takes down no LUN, fences no healthy host and loses no write."""

import functools
import time
from collections.abc import Callable, Iterable

from .. import network, power, slow
from .counter import Counter
from .events import measure
from .lab import RECOVERY, Lab, once, require, wait_for
from .planned_work import await_arrival, await_finding, come_to_rest, designated_controller, elect, guests_on, host_of, slowly

# The commands run on rz1-a, so the faults strike rz2. Each guest has its volume and its host.
STORAGE_HOST, COMPUTE_HOST = "rz2-a", "rz2-b"
GUESTS = {"local": ("rz2/local", STORAGE_HOST), "remote": ("rz2/remote", COMPUTE_HOST), "file": ("store", COMPUTE_HOST),
          "bystander": ("rz1/bystander", "rz1-b")}
TOPOLOGY = "/etc/twinsite/topology.json"
SWITCH_REBOOT = 180  # seconds
# Longer than every monitor's interval, and than the VM agent's storage_loss_timeout.
CABLE_OUTAGE = 45  # seconds
SHORT_OUTAGE = 18  # seconds
LABEL = "guest-root"
RAID_MEMBER = f"""set -e; truncate -s 16M /root/member; loop=$(losetup --find --show /root/member)
mdadm --create /dev/md9 --run --level=1 --raid-devices=2 --metadata=1.2 --homehost=guest $loop missing
udevadm settle; mdadm --stop /dev/md9; losetup --detach $loop; rm -f /root/ext4; mkfs.ext4 -q -L {LABEL} /root/ext4 8M"""


def edit_topology(lab: Lab, change: str) -> None:
    lab.run(f"jq '{change}' {TOPOLOGY} >/root/topology && cat /root/topology >{TOPOLOGY} && twinsite deploy --yes >/dev/null")


def await_writes(lab: Lab, names: Iterable[str] = GUESTS) -> None:
    for name in names:
        Counter(lab, name).wait_for_writes(RECOVERY)


def restore_placement(lab: Lab) -> None:
    """A failure bans a guest from its host for ten minutes, so the next fault would miss it."""
    lab.output("crm_resource --cleanup")
    for name, (_, host) in GUESTS.items():
        await_arrival(lab, name, lab.node(host))
    come_to_rest(lab)


def event(lab: Lab, title: str, action: Callable[[], None], may_restart: Iterable[str] = (),
          may_boot: Iterable[str] = ()) -> None:
    measure(lab, GUESTS, title, action, may_restart, may_boot)
    require(lab.hosts.location("target_rz2").name == STORAGE_HOST, "the LUN did not fail back")
    restore_placement(lab)


def pull_cable(lab: Lab, host: str, cable: str, meanwhile: Callable[[], None] = lambda: None) -> None:
    node = lab.node(host)

    def action() -> None:
        network.set_node_link(node, False, [cable])
        repair = time.monotonic() + CABLE_OUTAGE
        time.sleep(5)
        await_writes(lab)
        meanwhile()
        time.sleep(max(0.0, repair - time.monotonic()))
        await_writes(lab)

    event(lab, f"{cable} cable of {host}", action, guests_on(node) if cable == "storage" else ())


def guests(lab: Lab) -> None:
    once("fault-store",
         lambda: lab.hosts.run("twinsite lun add store --datastore --home rz2 --size 128M --ip 10.77.2.111/24 --yes"))
    for name, (volume, _) in GUESTS.items():
        once(f"fault-{name}", functools.partial(Counter(lab, name).create, volume, bridge="br0"))
    placement = " | ".join(f'.vms.{name}.host = "{host}"' for name, (_, host) in GUESTS.items())
    once("fault-placement", lambda: edit_topology(lab, f".policy.failback_delay = 10 | {placement}"))
    for each in lab.query("vm list")["vms"]:
        if each["state"] == "stopped" and each["name"] in GUESTS:
            lab.run(f"twinsite vm start {each['name']} --yes")
    restore_placement(lab)
    await_writes(lab)


def defaults(lab: Lab) -> None:
    """What `init` has chosen: CHAP, and a verification that completes."""
    secret = lab.output("cat /etc/twinsite/chap.secret")
    for node in lab.layout.nodes.values():
        visible = lab.output("ps -eww -o args; journalctl; cat /var/log/libvirt/qemu/* /var/log/pacemaker/*.log; true", node)
        require(secret not in visible, f"the CHAP password is visible on {node.name}")
    host = host_of(lab, "remote")
    name = lab.output("ps -eww -o args | grep -o 'iqn[.]2026-12[.]invalid[.]twinsite:remote[.a-z0-9]*'", host).split()[0]
    target = lab.output(f"jq -r '.luns.rz2 | .address.ip + \"/\" + .target.iqn' {TOPOLOGY}")
    said = lab.run(f"! timeout 20 qemu-img info --image-opts driver=iscsi,transport=tcp,portal={target.replace('/', ',target=')},"
                   f"lun=2,initiator-name={name} 2>&1", host)
    require("Authentication" in said, "the initiator name alone was not refused for lack of a password")
    wait_for("the verification", lambda: "value=\"1" in lab.output("attrd_updater -Q -A -n mirror-verified-rz2"), 180)
    codes = {each["code"] for each in lab.query("check --live")["findings"]}
    require("replication-single-port" in codes, "no finding for one port")


def storage_host_cables(lab: Lab) -> None:
    def moved() -> None:
        require(lab.hosts.location("target_rz2").site == lab.hosts.location("target_store").site == "rz1", "the LUNs stayed")
        await_finding(lab, "replica-cannot-serve", "mirror_rz2", "no carrier")

    pull_cable(lab, STORAGE_HOST, "storage", moved)
    pull_cable(lab, STORAGE_HOST, "cluster")


def compute_host_cables(lab: Lab) -> None:
    pull_cable(lab, COMPUTE_HOST, "storage")
    pull_cable(lab, COMPUTE_HOST, "cluster")


def short_outage(lab: Lab) -> None:
    """The server runs short of memory meanwhile, which discards the locks of a client whose lease has expired."""
    def action() -> None:
        network.set_node_link(host_of(lab, "file"), False, ["storage"])
        time.sleep(SHORT_OUTAGE)
        lab.output("echo 2 >/proc/sys/vm/drop_caches", lab.hosts.location("target_store"))

    event(lab, f"storage cable for {SHORT_OUTAGE} s", action)


def guest_uplinks(lab: Lab) -> None:
    for host in (COMPUTE_HOST, STORAGE_HOST):
        def evacuated(name: str = host) -> None:
            await_finding(lab, "node-unready", name, "uplink")
            wait_for(f"the guests to leave {name}", lambda: not guests_on(lab.node(name)), RECOVERY)

        require(bool(guests_on(lab.node(host))), f"{host} has no guests")
        pull_cable(lab, host, "guests", evacuated)


def switch_reboot(lab: Lab) -> None:
    site = [node for node in lab.layout.nodes.values() if node.site == "rz2"]

    def action() -> None:
        network.set_links(site, False, ["cluster", "storage", "guests"])
        time.sleep(SWITCH_REBOOT)
        network.set_links(site, True, ["cluster", "storage", "guests"])

    event(lab, f"switch reboot of {SWITCH_REBOOT} s", action)


def broken_grant_key(lab: Lab) -> None:
    node = lab.node(STORAGE_HOST)

    def action() -> None:
        lab.run("chmod 644 /etc/twinsite/grant.key", node)
        try:
            lab.run("pkill -KILL -f '[g]uest=remote,'", host_of(lab, "remote"))
            await_finding(lab, "replica-cannot-serve", "mirror_rz2", "grant service")
            await_writes(lab)
            require(lab.hosts.location("target_rz2") is not node, "the LUN stayed")
        finally:
            lab.run("chmod 600 /etc/twinsite/grant.key", node)
        wait_for("the failback", lambda: lab.hosts.location("target_rz2") is node, RECOVERY)

    event(lab, "broken grant key and a crashed guest", action, ["remote"])


def full_site(lab: Lab) -> None:
    """A LUN leaves its host for a site that has no room for its guests."""
    node = lab.node(STORAGE_HOST)
    memory = {each["name"]: each["memory_mib"] for each in lab.query("vm list")["vms"]}

    def set_capacity(host: str, mib: int) -> None:
        lab.output(f"crm_attribute --node {host} --utilization --name hv_memory --update {mib}")

    def processes() -> list[str]:
        return [lab.output("pgrep qemu-system; true", each) for each in lab.layout.nodes.values()]

    def action() -> None:
        hosts = [each for each in lab.layout.nodes.values() if each.site == "rz1"]
        capacity = {each.name: int(lab.output(f"crm_attribute --node {each.name} --utilization --name hv_memory --query --quiet"))
                    for each in hosts}
        before = processes()
        try:
            for each in hosts:
                set_capacity(each.name, sum(memory[name] for name in guests_on(each)))
            lab.run("drbdadm detach rz2", node)
            wait_for("the LUN to move", lambda: lab.hosts.location("target_rz2").site == "rz1", RECOVERY)
            time.sleep(CABLE_OUTAGE)
            require(processes() == before, "guests displaced each other")
        finally:
            for host, mib in capacity.items():
                set_capacity(host, mib)
            lab.run("drbdadm adjust rz2", node)

    event(lab, "disk failure while the other site is full", action)


def growth(lab: Lab) -> None:
    """A thick volume, which DRBD would otherwise synchronize."""
    node = lab.node(STORAGE_HOST)

    def add_thick_volume() -> None:
        for each in (lab.admin, node):
            lab.output("lvcreate --yes --name thick --size 20m vg0", each)
        disks = " ".join(f"--{option} {each.name}:/dev/vg0/thick"
                         for option in ("disk", "use-disk") for each in (lab.admin, node))
        lab.run(f"twinsite volume add rz2/spare --size 16M {disks} --yes")

    once("fault-spare", add_thick_volume)
    come_to_rest(lab)

    def action() -> None:
        size = int(lab.output(f"jq .luns.rz2.volumes.spare.size_mib {TOPOLOGY}"))
        lab.run(f"twinsite volume grow rz2/spare --size {size + 64}M --yes")
        lab.power_off(node)
        require("SyncTarget" not in lab.output("drbdadm cstate rz2"), "the new space is being synchronized")
        time.sleep(5)
        await_writes(lab)

    event(lab, "power cut after volume grow", action, guests_on(node), [STORAGE_HOST])


def switchover(lab: Lab) -> None:
    """The storage host fails while guests are paused for the last pages of their migration."""
    node, source, target = lab.node(STORAGE_HOST), lab.node(COMPUTE_HOST), lab.node("rz1-b")
    migrating = sorted(guests_on(source))
    require(bool(migrating), f"{source.name} has no guests")
    if designated_controller(lab) is node:  # a new one would not wait for the migrations
        elect(lab, lab.admin)
    moves = "".join(f'<rsc_location id="cli-prefer-vm_{name}" rsc="vm_{name}" node="{target.name}" score="INFINITY"/>'
                    for name in migrating)

    def paused() -> list[str]:
        return sorted(lab.output("virsh list --name --state-paused", source).split())

    def action() -> None:
        with slowly(lab, 100):
            lab.output(f"cibadmin --modify --scope constraints --xml-text '<constraints>{moves}</constraints>'")
            for name in migrating:
                await_finding(lab, "vm-migrating", f"vm_{name}", "MiB")
            # The datastore's server has its own network namespace.
            lab.output("ip rule add sport 3260 blackhole && ip -all netns exec ip rule add sport 2049 blackhole", node)
            slow.limit_migrations(source, 0)
            wait_for("the last pages", lambda: paused() == migrating, 30, interval=0.5)
            lab.power_off(node)
        await_writes(lab)
        for name in migrating:
            lab.output(f"grep 'vm_{name}.*may end later' /var/log/pacemaker/pacemaker.log", source)
            await_arrival(lab, name, target)
        lab.hosts.settle()
        for name in migrating:
            lab.output(f"crm_resource --clear --resource vm_{name}")

    event(lab, "power cut at the end of migrations", action, guests_on(node), [STORAGE_HOST])


def cold_start(lab: Lab) -> None:
    """One volume holds a member of a guest's RAID, and another a file system with a label."""
    server = lab.hosts.location("target_rz2")
    once("fault-labeled", lambda: lab.hosts.run("twinsite volume add rz2/labeled --size 16M --yes"))
    raid, labeled = lab.output(f"jq -r '.luns.rz2.volumes | .spare.device, .labeled.device' {TOPOLOGY}").split()
    lab.run(f"{RAID_MEMBER}; dd if=/root/member of={raid} bs=1M oflag=direct; dd if=/root/ext4 of={labeled} bs=1M oflag=direct",
            server)

    def action() -> None:
        for state in ("off", "on"):
            for node in lab.layout.nodes.values():
                power.switch(node, state)
        lab.repair()
        await_writes(lab)
        for node in lab.layout.nodes.values():
            seen = lab.output("cat /proc/mdstat; ls /dev/disk/by-label; journalctl -b | grep 'had assembled'; true", node)
            require(not any(word in seen for word in ("md12", LABEL, "had assembled")),
                    f"{node.name} scanned a guest's disk: {seen}")

    event(lab, "cold start with a guest's RAID member", action, GUESTS, lab.layout.nodes)


def stop(lab: Lab) -> None:
    for name in GUESTS:
        lab.run(f"twinsite vm stop {name} --force --yes")


STEPS = (guests, defaults, storage_host_cables, compute_host_cables, short_outage, guest_uplinks, switch_reboot, broken_grant_key,
         full_site, growth, switchover, cold_start, stop)
