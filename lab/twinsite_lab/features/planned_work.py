"""Slow, failing and interrupted migrations restart no guest, and delay no recovery."""

import contextlib
import functools
import re
import time
from collections.abc import Callable, Iterator
from xml.etree import ElementTree

from .. import instances, power, remote, slow
from ..layout import Node
from .counter import Counter
from .lab import GUEST, RECOVERY, VM, Lab, once, require, wait_for
from .pauses import Pauses

SMALL = {f"{site}-{number}": site for site in ("rz1", "rz2") for number in range(5)}
SLOW_KBIT = 2000
LONG_MIGRATION = 310  # seconds
# Far less than the migration would take, and enough for a recovery on two busy cores.
LONGEST_RECOVERY = 120  # seconds


def host_of(lab: Lab, guest: str) -> Node:
    """Where its only process is, whatever Pacemaker says."""
    found = [each for node in lab.layout.nodes.values() for each in instances.on_node(node) if each.guest == guest]
    require(len(found) == 1, f"{guest} has {len(found)} processes")
    return lab.node(found[0].node)


def guests_on(node: Node) -> set[str]:
    return {each.guest for each in instances.on_node(node)}


def neighbour(lab: Lab, node: Node) -> Node:
    other: Node = next(each for each in lab.layout.nodes.values() if each.site == node.site and each is not node)
    return other


def finding(lab: Lab, code: str, where: str) -> str:
    findings = lab.query("status")["findings"]
    return next((each["problem"] for each in findings if (each["code"], each["where"]) == (code, where)), "")


def await_finding(lab: Lab, code: str, where: str, text: str = "") -> None:
    def shown() -> bool:
        problem = finding(lab, code, where)
        if problem and text in problem:
            print(f"{code}: {problem}", flush=True)
        return bool(problem) and text in problem

    wait_for(f"{code} for {where}", shown, 180, interval=1)


def await_arrival(lab: Lab, guest: str, node: Node) -> None:
    wait_for(f"{guest} to run on {node.name}", lambda: lab.hosts.location(f"vm_{guest}") is host_of(lab, guest) is node, RECOVERY)


def await_no_holds(lab: Lab) -> None:
    held = re.compile(r"twinsite\.lease\.(hold|block)-")
    wait_for("the waiting migrations to end", lambda: not held.search(lab.output("cibadmin -Q -o configuration")), 900)
    lab.hosts.settle()


def come_to_rest(lab: Lab) -> None:
    lab.repair()
    lab.hosts.wait_for_failback()
    await_no_holds(lab)


@contextlib.contextmanager
def slowly(lab: Lab, kbit: int = SLOW_KBIT) -> Iterator[None]:
    try:
        for node in lab.layout.nodes.values():
            slow.limit_migrations(node, kbit)
        yield
    finally:
        for node in lab.layout.nodes.values():
            slow.limit_migrations(node, 0)


def begin_migration(lab: Lab, target: Node) -> None:
    lab.run(f"crm_resource --move --resource {VM} --node {target.name}")
    await_finding(lab, "vm-migrating", VM, f"to {target.name}")


def end_migration(lab: Lab, target: Node) -> None:
    await_arrival(lab, GUEST, target)
    lab.hosts.settle()
    lab.run(f"crm_resource --clear --resource {VM}")


def event(lab: Lab, title: str, action: Callable[[], None], restarted: frozenset[str] = frozenset()) -> dict[str, float]:
    """Exactly the RESTARTED guests boot, once each. Returns the longest pause of each small guest."""
    counters = [Counter(lab, name) for name in SMALL]
    boots = {each.name: each.boots() for each in counters}
    with lab.committing() as measure, Pauses(SMALL) as pauses:
        measure(title, action, GUEST in restarted)
        for each in counters:
            each.verify()
    restarts = {each.name: each.boots() - boots[each.name] for each in counters if each.boots() != boots[each.name]}
    stayed = [pause for name, pause in pauses.longest.items() if name not in restarted]
    print(f"small guests: longest pause {max(pauses.longest.values()):.1f} s "
          f"({max(stayed, default=0):.1f} s without those restarted), "
          f"{sum(restarts.values())} restarts ({len(restarted - {GUEST})} required), no write lost", flush=True)
    require(restarts == dict.fromkeys(restarted - {GUEST}, 1), f"restarts: {restarts}, required: {sorted(restarted)}")
    return pauses.longest


def designated_controller(lab: Lab) -> Node:
    return lab.node(lab.output("crmadmin --dc_lookup --quiet 2>&1"))


def elect(lab: Lab, wanted: Node) -> None:
    """A node that rejoins does not take over from the DC. In maintenance mode, the resources keep running meanwhile."""
    if designated_controller(lab) is wanted:
        return
    others = [node for node in lab.layout.nodes.values() if node is not wanted]
    lab.run("crm_attribute --name maintenance-mode --update true")
    for node in sorted(others, key=lambda node: node is lab.admin):
        lab.output("systemctl stop pacemaker", on=node)
    wait_for("the election", lambda: lab.output("crmadmin --dc_lookup --quiet 2>&1", on=wanted) == wanted.name, 120, interval=1)
    for node in others:
        lab.output("systemctl start pacemaker", on=node)
    lab.wait_for_nodes()
    lab.run("crm_attribute --name maintenance-mode --delete && crm_resource --wait")
    require(designated_controller(lab) is wanted, f"{wanted.name} did not become the DC")


def guests(lab: Lab) -> None:
    if GUEST not in {each["name"] for each in lab.query("vm list")["vms"]}:
        lab.type("quick-start.md", "twinsite vm add")
    for name, site in SMALL.items():
        once(f"planned-{name}", functools.partial(Counter(lab, name).create, f"{site}/{name}"))
    for each in lab.query("vm list")["vms"]:
        if each["state"] == "stopped" and each["name"] in (GUEST, *SMALL):
            lab.run(f"twinsite vm start {each['name']} --yes")
    lab.wait_for_guest()
    come_to_rest(lab)


def failure_during_migration(lab: Lab, title: str, victim: Node) -> None:
    target = next(each for each in (neighbour(lab, host_of(lab, GUEST)), lab.node("rz2-b")) if each is not victim)

    def action() -> None:
        with slowly(lab):
            begin_migration(lab, target)
            lab.power_off(victim)
            time.sleep(5)
            for name in SMALL:
                Counter(lab, name).wait_for_writes(RECOVERY)
            await_finding(lab, "vm-migrating", VM, f"to {target.name}")
        end_migration(lab, target)

    pauses = event(lab, title, action, frozenset(guests_on(victim)))
    require(max(pauses.values()) < LONGEST_RECOVERY, f"the recovery was delayed: {pauses}")
    lab.repair()


def storage_host_fails(lab: Lab) -> None:
    victim = lab.node("rz2-a")
    require(lab.hosts.location("target_rz2") is victim, "the LUN is not at home")
    if designated_controller(lab) is victim:
        elect(lab, lab.node("rz2-b"))
    failure_during_migration(lab, "storage host fails", victim)


def long_migration(lab: Lab) -> None:
    """The failback after the previous step waits for it, or interrupts it; so that comes first."""
    come_to_rest(lab)
    target = neighbour(lab, host_of(lab, GUEST))

    def receiver() -> set[instances.Instance]:
        return {each for each in instances.on_node(target) if each.guest == GUEST}

    def action() -> None:
        with slowly(lab):
            begin_migration(lab, target)
            first = receiver()
            time.sleep(LONG_MIGRATION)
            await_finding(lab, "vm-migrating", VM, "left")
        end_migration(lab, target)
        require(receiver() == first, "the migration began again")

    event(lab, "migration over 300 s", action)


def controller_fails(lab: Lab) -> None:
    if designated_controller(lab) in (lab.admin, host_of(lab, GUEST)):
        elect(lab, lab.node("rz2-b"))
    failure_during_migration(lab, "DC fails", designated_controller(lab))


def unfit_host(lab: Lab) -> None:
    """First twinsited keeps the guest off the host. Without its report, the migration fails."""
    constraint = lab.output(f"cibadmin -Q --xpath \"//rsc_location[@id='twinsite-host-{VM}']\"")
    home = lab.node(ElementTree.fromstring(constraint).attrib["node"])
    if host_of(lab, GUEST) is not home:  # an earlier step has moved it manually, so it would not return
        lab.run(f"crm_resource --move --resource {VM} --node {home.name}")
        end_migration(lab, home)
    # After `crm_resource --ban`, a manual move, the guest would not return. With -INFINITY, the host would not need its bridge.
    away = f"""--scope constraints --xml-text '<rsc_location id="away" rsc="{VM}" node="{home.name}" score="-1000"/>'"""

    def action() -> None:
        lab.run(f"cibadmin --create {away} && crm_resource --wait")
        slow.set_unfit(home, True)
        await_finding(lab, "node-unready", home.name, "br0")
        lab.run(f"cibadmin --delete {away} && crm_resource --wait")
        require(host_of(lab, GUEST) is not home and not finding(lab, "vm-migration-waiting", VM), "an unready host was tried")
        lab.output("systemctl stop twinsited; attrd_updater --name twinsite-readiness --delete", on=home)
        await_finding(lab, "vm-migration-waiting", VM, "still running")
        slow.set_unfit(home, False)
        await_arrival(lab, GUEST, home)
        lab.output("systemctl start twinsited", on=home)

    event(lab, "unfit host returns", action)
    come_to_rest(lab)


def plan_changes(lab: Lab) -> None:
    source = host_of(lab, GUEST)
    first, second = neighbour(lab, source), lab.node("rz2-b")

    def new_destination() -> None:
        with slowly(lab):
            begin_migration(lab, first)
            begin_migration(lab, second)
        await_arrival(lab, GUEST, second)

    def refresh() -> None:
        lab.hosts.settle()
        lab.run(f"crm_resource --refresh --resource {VM} --node {second.name} && crm_resource --wait")

    def standby() -> None:
        with slowly(lab):
            begin_migration(lab, lab.node("rz1-b"))
            lab.run("crm_standby --node rz1-b --update on")
            wait_for("the migration to end", lambda: not guests_on(lab.node("rz1-b")), RECOVERY)
        lab.run(f"crm_resource --clear --resource {VM}")
        await_arrival(lab, GUEST, lab.admin)
        lab.run("crm_standby --node rz1-b --delete")

    event(lab, "change of destination", new_destination)
    event(lab, "refresh after migration", refresh)
    event(lab, "destination's standby", standby)
    come_to_rest(lab)


def storage_host_reboots(lab: Lab) -> None:
    """Only its own guests migrate."""
    node = lab.node("rz2-a")
    bystanders = {each for other in lab.layout.nodes.values() if other is not node for each in instances.on_node(other)}
    require(any(SMALL.get(each.guest) == node.site for each in bystanders), "no guest of its LUN is on another host")

    def action() -> None:
        before = lab.output("cat /proc/sys/kernel/random/boot_id", on=node)
        with slowly(lab, 500):
            remote.call(node, "systemctl reboot", check=False)
            wait_for("the reboot", lambda: lab.output("cat /proc/sys/kernel/random/boot_id", on=node) != before, RECOVERY)
            lab.repair()
            require(lab.hosts.location("target_rz2") is not node, "the LUN did not wait for the failback delay")
        come_to_rest(lab)
        require(lab.hosts.location("target_rz2") is node, "the LUN did not fail back")
        moved = sorted(each.guest for each in bystanders if each not in instances.on_node(lab.node(each.node)))
        require(not moved, f"these guests went there and back: {moved}")

    event(lab, "storage host reboots", action)


def migrating(lab: Lab, among: set[str]) -> set[str]:
    found = {each["where"] for each in lab.query("status")["findings"] if each["code"] == "vm-migrating"}
    return {name for name in among if f"vm_{name}" in found}


def await_migration(lab: Lab, among: set[str]) -> None:
    wait_for("a migration", lambda: migrating(lab, among), 180, interval=1)


def crash_and_recover(lab: Lab, guest: str) -> None:
    lab.output(f"pkill -KILL -f '[g]uest={guest},'", on=host_of(lab, guest))
    Counter(lab, guest).wait_for_writes(LONGEST_RECOVERY)


def rejoin_when_empty(lab: Lab, node: Node) -> None:
    wait_for("the guests to leave", lambda: not guests_on(node), RECOVERY)
    lab.output("systemctl stop pacemaker && systemctl start pacemaker", on=node)


def host_shuts_down(lab: Lab) -> None:
    """Its migrations yield to a recovery, and it stays in the cluster until its guests have left."""
    node = lab.node("rz2-b")
    leaving = guests_on(node)
    victim = next(name for name in SMALL if name not in leaving)
    require(bool(leaving), f"{node.name} has no guest")

    def action() -> None:
        with slowly(lab, 20):
            lab.output("systemctl --no-block stop pacemaker", on=node)
            await_migration(lab, leaving)
            crash_and_recover(lab, victim)
            await_migration(lab, leaving)
            require(guests_on(node) == leaving, "no migration has yielded")
        rejoin_when_empty(lab, node)

    event(lab, "host shuts down during a recovery", action, frozenset({victim}))
    come_to_rest(lab)


def failing_standby(lab: Lab) -> None:
    """No guest can leave a host in standby. They stay protected, also without twinsited."""
    node = lab.node("rz2-b")
    held = sorted(guests_on(node))
    require(len(held) > 1, f"{node.name} has too few guests")

    def stay() -> None:
        lab.output("pkill -KILL -x twinsited; systemctl stop twinsited; ip rule add dport 49152-49215 prohibit", on=node)
        said = lab.run(f"twinsite drain node {node.name} --yes --wait 600", status=1)
        require("still running" in said, "the cause is not named")
        for name in held:
            await_finding(lab, "vm-migration-waiting", f"vm_{name}", "still running")

    def crash() -> None:
        lab.output(f"pkill -KILL -f '[g]uest={held[0]},'", on=node)
        wait_for("the recovery", lambda: host_of(lab, held[0]) is not node, LONGEST_RECOVERY, interval=1)

    def power_cut() -> None:
        power.switch(node, "off")
        for name in held[1:]:
            wait_for("the recovery", functools.partial(host_of, lab, name), LONGEST_RECOVERY, interval=1)
        lab.repair()
        lab.run(f"twinsite undrain node {node.name} --yes")

    event(lab, "migrations fail in standby", stay)
    event(lab, "a waiting guest crashes", crash, frozenset(held[:1]))
    event(lab, "their host fails", power_cut, frozenset(held[1:]))


@contextlib.contextmanager
def stalled(lab: Lab, names: set[str], source: Node) -> Iterator[None]:
    """Suspends the processes that receive these guests, so that their migrations cannot end on the destination."""
    others = [node for node in lab.layout.nodes.values() if node is not source]
    receivers = [each for node in others for each in instances.on_node(node) if each.guest in names]
    require(bool(receivers), f"no host is receiving {sorted(names)}")
    try:
        for each in receivers:
            lab.output(f"kill -STOP {each.pid}", on=lab.node(each.node))
        yield
    finally:
        for each in receivers:  # libvirt may have ended it
            remote.call(lab.node(each.node), f"kill -CONT {each.pid}", timeout=20, check=False)


def destination_stalls(lab: Lab) -> None:
    """A host shuts down, and Pacemaker repeats a migration before the interrupted one has ended."""
    come_to_rest(lab)
    node = lab.node("rz2-b")
    leaving = guests_on(node)
    victim = next(name for name in SMALL if name not in leaving)
    require(bool(leaving), f"{node.name} has no guest")

    def waits() -> int:
        return int(lab.output("grep -a 'waiting for the previous migration' /var/log/pacemaker/pacemaker.log | wc -l", on=node))

    def lasting_actions() -> set[str]:
        """The guests whose migrate_to has been running for longer than a refusal takes."""
        listing = lab.output("for each in $(pgrep --older 20 --full ' migrate_to$'); do "
                             "grep -z ^OCF_RESOURCE_INSTANCE= /proc/$each/environ; done | tr '\\0' ' '", on=node)
        return set(re.findall(r"=vm_(\S+)", listing))

    def action() -> None:
        with contextlib.ExitStack() as stall:
            with slowly(lab, 20):
                lab.output("systemctl --no-block stop pacemaker", on=node)
                await_migration(lab, leaving)
                interrupted = migrating(lab, leaving)
                stall.enter_context(stalled(lab, interrupted, node))
                crash_and_recover(lab, victim)
            wait_for("a repeated migration", lambda: interrupted & lasting_actions() or interrupted - guests_on(node),
                     RECOVERY, interval=1)
        rejoin_when_empty(lab, node)

    before = waits()
    event(lab, "destination stalls during a shutdown", action, frozenset({victim}))
    require(waits() > before, "no migration had to wait")
    come_to_rest(lab)


def stop(lab: Lab) -> None:
    for name in (GUEST, *SMALL):
        lab.run(f"twinsite vm stop {name} --force --yes")


STEPS = (guests, storage_host_fails, long_migration, controller_fails, unfit_host, plan_changes, storage_host_reboots,
         host_shuts_down, failing_standby, destination_stalls, stop)
