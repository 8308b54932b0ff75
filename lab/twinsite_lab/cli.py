"""The lab's commands."""

import argparse
import concurrent.futures
import json
import os
import shutil
import signal
import sys
import tempfile
import time
from pathlib import Path
from xml.etree import ElementTree

from . import bmc, files, instances, keeper, machine, modules, multipath, network, pdu, power, programs, release_upgrade, remote, root, slow, used_disk, witness
from . import node as nodes
from .by_hand import scenario as by_hand
from .drbd_9 import scenario as drbd_9
from .features import scenario as features
from .layout import CACHE, COMMAND, FULL, INSTALLED, NETWORKS, NODE_MIB, QEMU_HOSTS, SOURCE, STATE, STOCK, XEN_HOSTS, LabError, Layout, current, fabrics
from .life_cycle import scenario as life_cycle
from .long_outage import scenario as long_outage
from .qemu import emulator, system
from .quick_start import image, scenario
from .quick_start.hosts import Hosts
from .quick_start.page import Page
from .quick_start.recovery import Recovery
from .real_guest import RealGuests
from .stock_hosts import scenario as stock_hosts
from .two_hosts import scenario as two_hosts
from .xen import cluster as xen_cluster

LAB_MIB = 4096  # four nodes, or two compilers
QUICK_START_MIB = 6144
APPLY_LOG = CACHE / "apply.log"
SLOW_BOOT = 30  # seconds from power on; 5 to 15 are usual

USAGE = """\
A cluster of real nodes on this machine: each node its own kernel (user-mode Linux), two sites, a cluster and a
storage network, PDUs whose outlets are the nodes' power. Examples:

  ./run lab up                      everything up, configured by `twinsite apply`
  ./run lab exec rz1-a crm_mon -1   a command on a node;  ./run lab exec rz1-a  gives a shell
  ./run lab cut                     fail the inter-site link;  ./run lab join
  ./run lab cut rz1-b storage       one node loses one network
  ./run lab power rz1-b off         remove power (also: on, reset, hang, resume)
  ./run lab power all off           total power loss; also takes a site
  ./run lab upgrade rz1-b trixie    a node gets another Debian, as by apt full-upgrade and a reboot
  ./run lab clock rz1-b -- -7200    a node's clock is two hours slow;  ./run lab clock rz1-b  resets it
  ./run lab slow-migrations all 200 migrations get 200 kbit/s; 0 removes the limit
  ./run lab unfit rz1-b port        a node cannot receive guests (also: bridge);  ./run lab fit rz1-b port
  ./run lab status                  power states;  ./run lab console rz1-a  kernel messages
  ./run lab down
"""


def say(text):
    print(f"lab: {text}", flush=True)


def down(quiet=False):
    """Ends everything of the lab, whatever is left of it, also of one that crashed."""
    ended = False
    marks = [each.encode() for each in (f"uml_dir={STATE}/", f"file={STATE}/disks/", f"{STATE}/pdus/", f"{STATE}/wires/")]
    shutil.rmtree(STATE / "pids", ignore_errors=True)  # the keeper must not take for a reset what ends now
    for entry in Path("/proc").glob("[0-9]*"):
        try:
            command = (entry / "cmdline").read_bytes()
        except OSError:
            continue
        own = int(entry.name) in (os.getpid(), os.getppid())
        if not own and any(mark in command for mark in marks):
            try:
                os.killpg(os.getpgid(int(entry.name)), signal.SIGKILL)
                ended = True
            except (ProcessLookupError, PermissionError):
                pass
    if STATE.exists():
        shutil.rmtree(STATE, ignore_errors=True)
        ended = True
    if ended and not quiet:
        say("down")


def revive():
    """A reset is over when the node boots again; see keeper.keep()."""
    if (STATE / "topology.json").exists():
        layout = current()
        power.revive(layout)
        bmc.follow(layout)


def in_parallel(function, items):
    with concurrent.futures.ThreadPoolExecutor(max_workers=8) as pool:
        list(pool.map(function, items))


def check(arguments):
    """Whether one more lab can come up, without ending anybody's."""
    if keeper.is_at_work():
        raise LabError(f"another lab is up on this machine: {COMMAND} down")
    machine.require(arguments.memory_mib, arguments.disk_mib)
    if arguments.etcd:
        witness.find_etcd()


def up(arguments):
    began = time.monotonic()
    arguments.qemu |= arguments.xen
    arguments.stock |= arguments.qemu
    arguments.systemd |= arguments.stock
    arguments.empty |= arguments.systemd
    arguments.full |= bool(arguments.multipath)
    twinsite = programs.program(arguments.build, "twinsite")
    suite = arguments.suite or root.machine_suite()
    nodes.prepare(*(() if arguments.qemu else (suite, arguments.full)))
    down(quiet=True)
    layout = Layout(arguments.topology)
    STATE.mkdir(parents=True, mode=0o700)
    for folder in ("pids", "ssh"):
        (STATE / folder).mkdir()
    (STATE / "pids" / "up").write_text(f"{os.getpid()}\n")
    keeper.start(arguments.owner, arguments.seconds, SOURCE / "lab")
    lay_out_topology(arguments)
    if arguments.stock:
        STOCK.touch()
    if arguments.full:
        FULL.touch()
    if arguments.qemu:
        QEMU_HOSTS.write_text(f"{emulator.slowdown_for(arguments.xen)}\n")
    if arguments.xen:
        XEN_HOSTS.touch()
    if arguments.node_mib:
        NODE_MIB.write_text(f"{arguments.node_mib}\n")
    layout = current()
    say(f"laying out {len(layout.nodes)} nodes, {len(layout.luns)} LUNs, {len(layout.vms)} guests")
    programs.install(arguments.build, suite if arguments.qemu else arguments.suite, arguments.packages)
    remote.make_keys()
    real = arguments.guest_image and RealGuests(arguments.guest_image, arguments.guest_vm or list(layout.vms), arguments.guest_mib)
    files.make_disks(layout, arguments.empty, real, arguments.instance_sectors)
    if arguments.empty and not arguments.blank:
        for node in layout.nodes.values():
            for name in node.disks:
                used_disk.soil(STATE / "disks" / f"{node.name}-{name}.img")
    files.lay_out_etc(layout, twinsite, arguments.empty, real)
    files.lay_out_nodes(layout)
    for node in layout.machines.values():
        files.make_own_disk(node)
        files.write(nodes.suite_file(node), suite + "\n")
        if arguments.systemd:
            files.write(STATE / "node" / node.name / "systemd", "")
    if arguments.qemu:
        system.make_disks(layout, suite, programs.stage(suite) / programs.INBOX)
    network.build(layout, programs.program(arguments.build, "lab-switch"), witness.stations(layout) | bmc.stations(layout))
    pdu.start(layout, programs.program(arguments.build, "pdu-simulator"))
    witness.start(layout)
    bmc.start(layout)
    say("power on")
    powered = time.monotonic()
    for count, node in enumerate(layout.nodes.values(), 1):
        power.supply(node)
        if layout.is_crowded and not arguments.empty and not node.remote:
            wait_for_membership(node, min(count, len(layout.members)))
    boot_time = 180 if arguments.qemu else max(60, 15 * len(layout.nodes))
    in_parallel(lambda node: remote.wait_until_reachable(node, boot_time), layout.nodes.values())
    for node in layout.nodes.values():
        programs.check_installed(node)
    say(f"all nodes booted ({time.monotonic() - began:.0f} s)")
    if time.monotonic() - powered > SLOW_BOOT and not layout.is_crowded and not arguments.qemu:
        say("nodes are slow on this machine: Corosync and Pacemaker may miss their deadlines; lab/node-cost tells why")
    if not arguments.bare and not arguments.empty:
        wait_for_cluster(layout, max(180, 30 * len(layout.nodes)))
        say(f"the cluster has formed ({time.monotonic() - began:.0f} s)")
        first = next(iter(layout.members.values()))
        files.write(APPLY_LOG, remote.call(first, "twinsite", "apply", "--yes", timeout=60).stdout)
        say(f"the topology is applied; the plan is in {APPLY_LOG}")
        wait_until_settled(first, arguments.settle or max(180, 30 * len(layout.luns), 30 * len(layout.nodes)))
    say(f"up after {time.monotonic() - began:.0f} s; it stops automatically in {arguments.seconds // 60} minutes")


def quick_start(arguments: argparse.Namespace) -> None:
    machine.require(QUICK_START_MIB, QUICK_START_MIB)
    guest = image.ensure()
    hosts = parser().parse_args(["up", "--stock", "--topology", str(SOURCE / "config" / "stock-hosts.json")])
    hosts.build, hosts.packages, hosts.suite = arguments.build, arguments.packages, arguments.suite
    hosts.owner = 0 if arguments.keep else os.getpid()
    hosts.full = arguments.minimal_qemu

    def boot() -> None:
        up(hosts)
        if arguments.modules:
            modules.install(arguments.modules, current().nodes.values())

    try:
        boot()
        if arguments.minimal_qemu:
            in_parallel(scenario.reduce_qemu, current().nodes.values())
        with tempfile.TemporaryDirectory(dir="/var/tmp") as storage:
            recovery = Recovery(Path(storage)) if arguments.restore else None
            scenario.run(guest, arguments.logs, arguments.json, recovery)
            if recovery:
                down()
                boot()
                recovery.restore(guest)
    finally:
        if not arguments.keep:
            down()


def prepare_images(arguments: argparse.Namespace) -> None:
    nodes.prepare(arguments.suite, arguments.full)
    if arguments.guest:
        image.ensure()


def run_command(words: list[str]) -> None:
    arguments = parser().parse_args(words)
    arguments.function(arguments)


def lay_out_topology(arguments):
    if not (arguments.majority or arguments.arbitrated or arguments.two_feeds or arguments.bmc
            or arguments.no_grants or arguments.default_timeouts or arguments.multipath):
        shutil.copyfile(arguments.topology, STATE / "topology.json")
        return
    topology = json.loads(Path(arguments.topology).read_text())
    if arguments.majority or arguments.arbitrated:
        topology["policy"]["isolation"] = "majority" if arguments.majority else "arbitrated"
        members = [f"http://{witness.ADDRESS}:{witness.ETCD_PORT + each}" for each in range(arguments.etcd_members)]
        topology["witness"] = {"address": witness.ADDRESS} if arguments.majority else {"etcd": members}
        for node in topology["nodes"].values():
            if not node.get("remote"):
                node["watchdog"] = "/dev/watchdog1"
    if arguments.no_grants:
        for lun in topology["luns"].values():
            lun.get("target", {}).pop("grant_volume", None)
    if arguments.multipath:
        multipath.convert(topology, Layout(arguments.topology), arguments.multipath)
    if arguments.default_timeouts:
        for vm in topology["vms"].values():
            vm.pop("shutdown_timeout", None)
    if arguments.two_feeds:
        pdu.add_second_feeds(topology)
    if arguments.bmc:
        bmc.add_to(topology)
    (STATE / "topology.json").write_text(json.dumps(topology, indent=2) + "\n")


def wait_for_membership(node, count):
    """Corosync spins while a membership forms: many at once on few cores never finish."""
    remote.wait_until_reachable(node, 120)
    line = f"until [ \"$(corosync-quorumtool -l | grep -c '^ *[0-9]')\" -ge {count} ]; do sleep 1; done"
    remote.call(node, line + " 2>/dev/null", timeout=180)
    say(f"{node.name} has joined")


def view_of(node):
    """What a node sees of the cluster: its DC, and the members that take part in it."""
    try:
        text = remote.call(node, "crm_mon", "-1", "--output-as=xml", timeout=30, check=False).stdout
        view = ElementTree.fromstring(text)
    except (LabError, ElementTree.ParseError):  # while the cluster forms, crm_mon may wait for its CIB
        return None, frozenset()
    dc = view.find("./summary/current_dc")
    members = (entry for entry in view.iterfind("./nodes/node[@type='member']")
               if (entry.get("online"), entry.get("pending"), entry.get("unclean")) == ("true", "false", "false"))  # fmt: skip
    return dc.get("name") if dc is not None else None, frozenset(entry.get("name") for entry in members)


def wait_for_cluster(layout, timeout):
    """Until all nodes agree: one DC, and everybody has joined it. Before that a change could be lost in a merge."""
    deadline = time.monotonic() + timeout
    while True:
        first, *others = layout.members.values()
        dc, members = view_of(first)
        views = {(dc, members)}
        if members == set(layout.members):  # before that, asking all only keeps them from joining
            views.update(map(view_of, others))
        if len(views) == 1 and dc and members == set(layout.members):
            return
        if time.monotonic() > deadline:
            raise LabError(f"after {timeout} s the nodes see: " + "; ".join(
                f"DC {dc or 'none'} with {', '.join(sorted(members)) or 'nobody'}" for dc, members in views))  # fmt: skip
        time.sleep(1)


def wait_until_settled(node, timeout):
    """Until Pacemaker has nothing left to do."""
    deadline = time.monotonic() + timeout
    while True:
        done = remote.call(node, "crm_resource --wait --timeout=10s", timeout=60, check=False)
        if done.returncode == 0:
            return
        if time.monotonic() > deadline:
            shown = remote.call(node, "crm_mon -1rf", timeout=60, check=False).stdout
            print(shown)
            why = shown.partition("Failed Resource Actions:")[2] or done.stdout + done.stderr
            raise LabError(f"the cluster has not settled after {timeout} s: {' '.join(why.split())[:400]} "
                           f"(the nodes' logs are in {keep_logs()})")  # fmt: skip


def keep_logs():
    """Whoever started the lab takes it down next."""
    folder = CACHE / "failed-start"
    shutil.rmtree(folder, ignore_errors=True)
    for node in current().nodes.values():
        said = remote.call(node, "dmesg; cat /var/log/pacemaker/pacemaker.log", timeout=60, check=False)
        files.write(folder / f"{node.name}.log", said.stdout + said.stderr)
    return folder


def exec_on(arguments):
    if arguments.node == witness.NAME:
        code, said = witness.execute(" ".join(arguments.words))
        print(said, end="")
        sys.exit(code)
    remote.replace_by_session(current().node(arguments.node), arguments.words)


def cut_or_join(arguments):
    layout = current()
    join = arguments.command == "join"
    if arguments.node == "witness":
        for site in [arguments.network] if arguments.network else layout.sites:
            witness.set_wire(site, join)
        say(f"the witness is {'connected to' if join else 'disconnected from'} {arguments.network or 'both sites'}")
        return
    known = NETWORKS + fabrics()
    networks = arguments.network.split("/") if arguments.network else known
    if not set(networks) <= {*known, "guests"}:
        raise LabError(f"there is no network {arguments.network}: {', '.join(known)}, guests")
    if arguments.node in (None, "sites"):
        network.set_intersite(join, networks)
        say(f"the inter-site link is {'up' if join else 'down'} ({', '.join(networks)})")
    elif arguments.node in layout.sites:
        network.set_links([node for node in layout.nodes.values() if node.site == arguments.node], join, networks)
        say(f"the switch of {arguments.node} is {'up' if join else 'down'} ({', '.join(networks)})")
    else:
        network.set_node_link(layout.node(arguments.node), join, networks)
        say(f"{arguments.node} is {'on' if join else 'off'} the network again" if join else f"{arguments.node} is disconnected")


def switch_power(arguments):
    if arguments.node in current().pdus:
        pdu.freeze(arguments.node, arguments.action)
        say(f"{arguments.node}: {arguments.action}")
        return
    layout = current()
    chosen = [node for node in layout.nodes.values() if {node.name, node.site, "all"} & set(arguments.node.split(","))]
    if not chosen:
        raise LabError(f"there is no node, site or PDU {arguments.node}: {', '.join(layout.nodes)}")
    in_parallel(lambda node: power.switch(node, arguments.action), chosen)
    for node in chosen:
        say(f"{node.name}: {arguments.action}; it is now {nodes.state_of(node)}")


def upgrade(arguments):
    """What `apt full-upgrade` and a reboot do: /etc and /var stay. The node should have left the cluster before."""
    node = current().node(arguments.node)
    nodes.prepare(arguments.suite, FULL.exists())
    programs.install(arguments.build, arguments.suite, arguments.packages)
    remote.call(node, "sync")
    nodes.kill(node)
    files.write(nodes.suite_file(node), arguments.suite + "\n")
    power.supply(node)
    remote.wait_until_reachable(node, 120)
    programs.check_installed(node)
    say(f"{node.name} runs Debian {arguments.suite}")


def replace(arguments):
    """Another machine with the old name and addresses: all of its disks are empty."""
    node = current().node(arguments.node)
    power.switch(node, "off")
    files.empty_disks(node)
    power.switch(node, "on")
    remote.wait_until_reachable(node, 60)
    say(f"{node.name} is a new machine")


def set_clock(arguments):
    """Each node's kernel keeps a clock of its own, read from the machine's at boot."""
    node = current().node(arguments.node)
    remote.call(node, "date", "-u", "-s", f"@{time.time() + arguments.seconds:.3f}")
    say(f"{node.name}'s clock is {arguments.seconds:+d} s off")


def slow_migrations(arguments: argparse.Namespace) -> None:
    layout = current()
    for node in layout.nodes.values() if arguments.node == "all" else [layout.node(arguments.node)]:
        slow.limit_migrations(node, arguments.kbit)
        say(f"migrations from {node.name} are " + (f"limited to {arguments.kbit} kbit/s" if arguments.kbit else "not limited"))


def slow_shutdown(arguments: argparse.Namespace) -> None:
    slow.delay_shutdown(Hosts(current(), Page("")), arguments.guest, arguments.seconds)
    say(f"{arguments.guest} delays its shutdown by {arguments.seconds} s")


def set_fitness(arguments: argparse.Namespace) -> None:
    unfit = arguments.command == "unfit"
    slow.set_unfit(current().node(arguments.node), unfit, arguments.lacks)
    say(f"{arguments.node} {'lacks' if unfit else 'has'} its {arguments.lacks}")


def status(arguments):
    layout = current()
    state = {
        "nodes": {
            node.name: {
                "site": node.site, "state": nodes.state_of(node), "plugged": not nodes.unplugged(node).exists(),
                "outlets": {f"{name}/{number}": "on" if power.outlet_on(name, number) else "off"
                            for name, number in node.outlets},
            }
            for node in layout.nodes.values()
        }
    }  # fmt: skip
    if arguments.json:
        print(json.dumps(state, indent=1))
        return
    for name, node in state["nodes"].items():
        outlets = ", ".join(f"{outlet} {value}" for outlet, value in node["outlets"].items())
        print(f"{node['site']}  {name:8} {node['state']:5} {'' if node['plugged'] else 'plug pulled  '}{outlets}")


def console(arguments):
    print((STATE / "console" / f"{current().node(arguments.node).name}.log").read_text(errors="replace"), end="")


def add_programs(command):
    command.add_argument("--build", default=programs.BUILD, help="the build tree whose programs the nodes run")
    command.add_argument("--packages", help="a directory with the packages that the nodes run instead")


def play(verb, words):
    """A program of the installed lab; in a checkout ./run builds it first."""
    os.execv(programs.HELPERS / f"twinsite-{verb}", [f"{COMMAND} {verb}", *words])


def parser():
    top = argparse.ArgumentParser(prog=COMMAND, description=USAGE.replace("./run lab", COMMAND), formatter_class=argparse.RawDescriptionHelpFormatter)
    commands = top.add_subparsers(dest="command", required=True, metavar="COMMAND")

    def add(name, function, help):
        command = commands.add_parser(name, help=help)
        command.set_defaults(function=function)
        return command

    command = add("up", up, "build the lab and bring it up")
    command.add_argument("--topology", default=str(SOURCE / "config" / "topology.json"))
    add_programs(command)
    command.add_argument("--suite", default=os.environ.get("TWINSITE_SUITE"),
                         help="the nodes' Debian, with twinsite's packages for it: bookworm, trixie, forky; "
                              "default: this machine's, with the programs of the build tree")
    command.add_argument("--majority", action="store_true",
                         help='isolation policy "majority": a witness at a third site, watchdogs')
    command.add_argument("--arbitrated", action="store_true",
                         help='isolation policy "arbitrated": an etcd at a third site, watchdogs')
    command.add_argument("--etcd-members", type=int, choices=(1, 3), default=1, help="number of etcd members")
    command.add_argument("--two-feeds", action="store_true",
                         help="nodes with two supplies take the second from a second PDU of their site")
    command.add_argument("--bmc", action="store_true", help="every node has a Redfish BMC, which is tried before its outlets")
    command.add_argument("--no-grants", action="store_true", help="ignore the topology's grant volumes")
    command.add_argument("--multipath", metavar="all|LUN,...", help="these LUNs get fixed portals on two fabrics; implies --full")
    command.add_argument("--default-timeouts", action="store_true", help="ignore the topology's shutdown timeouts")
    command.add_argument("--instance-sectors", action="store_true", help="each boot of a guest also writes to its own sector")
    command.add_argument("--node-mib", type=int,
                         help="memory of each node; guests are tiny then, and the topology's sizes only place them")
    command.add_argument("--guest-image", type=Path, help="guests boot this raw image; their disks need room for it")
    command.add_argument("--guest-vm", action="append", help="boot the image in this VM only")
    command.add_argument("--guest-mib", type=int, default=256, help="their memory")
    command.add_argument("--bare", action="store_true", help="a cluster without resources")
    command.add_argument("--empty", action="store_true",
                         help="machines with packages and used disks, for `twinsite deploy` on the first")
    command.add_argument("--blank", action="store_true", help="with --empty: new disks instead of used ones")
    command.add_argument("--systemd", action="store_true",
                         help="like --empty, but they boot with systemd and run what Debian's packages enable")
    command.add_argument("--stock", action="store_true",
                         help="like --systemd, with Debian's libvirt settings, a bridge and no topology, for `twinsite init`")
    command.add_argument("--qemu", action="store_true",
                         help="like --stock, as qemu machines with Debian's kernel, KVM and AppArmor; needs twinsite's packages")
    command.add_argument("--xen", action="store_true", help="like --qemu, with Xen instead of KVM")
    command.add_argument("--full", action="store_true", help="the nodes also have multipath-tools, the NFS server, OVMF and swtpm")
    command.add_argument("--owner", type=int, default=0, help="end the lab when this process ends")
    command.add_argument("--for", dest="seconds", type=int, default=4 * 3600, help="end the lab after this many seconds")
    command.add_argument("--settle", type=int, help="seconds to wait for the resources: 30 for each LUN or node, 180 at least")
    command = add("quick-start", quick_start, "run the quick start on stock hosts, with a PostgreSQL guest")
    add_programs(command)
    command.add_argument("--suite", default=os.environ.get("TWINSITE_SUITE"), help="Debian release of the nodes, as for up")
    command.add_argument("--json", type=Path, help="write the results to this file")
    command.add_argument("--logs", type=Path, default=CACHE / "failed-quick-start", help="directory for the logs of a failed run")
    command.add_argument("--minimal-qemu", action="store_true", help="QEMU is /usr/libexec/qemu-kvm, and has no iSCSI driver")
    modules.add_option(command)
    command.add_argument("--restore", action="store_true", help="also back up the guest and restore it into a new lab")
    command.add_argument("--keep", action="store_true", help="leave the lab running afterwards")
    if not INSTALLED:  # it reads the manual
        command = add("life-cycle", lambda a: life_cycle.run(a, run_command), "take a Debian guest through its life cycle")
        add_programs(command)
        life_cycle.add_options(command)
        command = add("features", lambda a: features.run(a, run_command), "test multipath, datastores, TPMs and reservations")
        add_programs(command)
        features.add_options(command)
        command = add("by-hand", lambda a: by_hand.run(a, run_command), "configure empty hosts with pcs or crm, and inject faults")
        add_programs(command)
        by_hand.add_options(command)
        command = add("long-outage", lambda a: long_outage.run(a, run_command), "manage the cluster without a site, then rebuild it")
        add_programs(command)
        long_outage.add_options(command)
        command = add("stock-hosts", lambda a: stock_hosts.run(a, run_command), "test on Debian's kernel, KVM and AppArmor")
        add_programs(command)
        stock_hosts.add_options(command)
        command = add("two-hosts", lambda a: two_hosts.run(a, run_command), "test self-fencing with two hosts and a witness")
        add_programs(command)
        two_hosts.add_options(command)
        command = add("drbd-9", lambda a: drbd_9.run(a, run_command), "upgrade to DRBD 9, and use three replicas")
        add_programs(command)
        drbd_9.add_options(command)
        command = add("xen-cluster", lambda a: xen_cluster.run(a, run_command), "run a cluster in dom0 of two Xen hosts")
        add_programs(command)
        xen_cluster.add_options(command)
        command = add("release-upgrade", lambda a: release_upgrade.run(a, run_command), "upgrade the cluster of an earlier release")
        add_programs(command)
        release_upgrade.add_options(command)
    add("instances", lambda arguments: instances.require_single(current()), "fail if a guest has more than one qemu process")
    command = add("check", check, "whether a lab can come up here")
    command.add_argument("--memory-mib", type=int, default=LAB_MIB)
    command.add_argument("--disk-mib", type=int, default=0)
    command.add_argument("--etcd", action="store_true", help='for the isolation policy "arbitrated"')
    command = add("machine", lambda a: machine.require(LAB_MIB, 0, a.build_mib), "whether this machine has what a lab needs")
    command.add_argument("--build-mib", type=int, default=0, help="disk for a build in the current directory")
    add("down", lambda arguments: down(), "stop the lab and remove its state")
    command = add("exec", exec_on, "run a command on a node, or on the witness when that is an etcd")
    command.add_argument("node")
    command.add_argument("words", nargs=argparse.REMAINDER)
    for name, help in (("cut", "fail the inter-site link or a node's links"), ("join", "restore a link")):
        command = add(name, cut_or_join, help)
        command.add_argument("node", nargs="?", help="a node, a site (its switch) or witness (default: the inter-site link)")
        command.add_argument("network", nargs="?", help="cluster, storage, guests, fabric-a or fabric-b (several with /); for the witness, a site")
    command = add("power", switch_power, "change a node's power state; hang or resume a PDU")
    command.add_argument("node", help="nodes (with commas), a site, all, or a PDU")
    command.add_argument("action", choices=("off", "on", "reset", "hang", "resume"))
    command = add("upgrade", upgrade, "a node gets another Debian, keeps /etc and /var, and boots")
    command.add_argument("node")
    command.add_argument("suite")
    add_programs(command)
    add("replace", replace, "a new machine with empty disks takes a node's place").add_argument("node")
    command = add("clock", set_clock, "offset or reset a node's clock")
    command.add_argument("node")
    command.add_argument("seconds", type=int, nargs="?", default=0, help="offset (default: 0)")
    command = add("slow-migrations", slow_migrations, "limit the migrations that leave a node")
    command.add_argument("node", help="a node, or all")
    command.add_argument("kbit", type=int, help="kbit/s; 0 removes the limit")
    command = add("slow-shutdown", slow_shutdown, "make the Debian guest take longer to shut down")
    command.add_argument("guest")
    command.add_argument("seconds", type=int, help="0 removes the delay")
    for name, help in (("unfit", "take away a node's bridge or libvirt's migration port"), ("fit", "give it back")):
        command = add(name, set_fitness, help)
        command.add_argument("node")
        command.add_argument("lacks", choices=slow.NEEDS)
    add("status", status, "which nodes and outlets have power").add_argument("--json", action="store_true")
    add("console", console, "show a node's console log").add_argument("node")
    if INSTALLED:
        add("demo", None, "run the demonstration (demo --help)")
        add("campaign", None, "inject random faults (campaign --help)")
    command = add("root", prepare_images, "build the nodes' root filesystem")
    command.add_argument("--guest", action="store_true", help="also the image of the Debian guest")
    command.add_argument("--full", action="store_true", help="also the one with the optional packages, which tests use")
    command.add_argument("--suite", default=os.environ.get("TWINSITE_SUITE"))
    command = add("keep", lambda a: keeper.keep(a.owner, a.seconds, revive, down), "(internal) end the lab when it is time")
    command.add_argument("--owner", type=int, default=0)
    command.add_argument("--for", dest="seconds", type=int, required=True)
    return top


def main():
    if INSTALLED and sys.argv[1:2] in (["demo"], ["campaign"]):
        play(sys.argv[1], sys.argv[2:])
    arguments = parser().parse_args()
    if os.geteuid() != 0:
        print("lab: needs root", file=sys.stderr)
        return 1
    try:
        arguments.function(arguments)
    except LabError as error:
        print(f"lab: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        return 130
    return 0
