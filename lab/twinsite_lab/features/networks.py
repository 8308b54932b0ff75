"""The guests' networks: VLANs on each kind of bridge and uplink, the probe, and rate limits."""

import time

from .. import network, power, remote
from ..layout import GUEST_ADDRESS, Node
from .lab import GUEST, RECOVERY, Lab, once, require, wait_for

PAGE = "vms.md"
NEIGHBOUR = "neighbour"
# Each kind of parent reaches the hosts' trunk through a veth pair and br0.
PARENTS = """\
modprobe -a bonding veth
for name in bond0 aware0 ovs0; do
    ip link add $name-in up address fe:00:00:00:00:01 master br0 type veth peer name $name-out
done
ip link add bond0 up type bond mode active-backup
ip link set bond0-out master bond0
ip link add aware0 up type bridge vlan_filtering 1
ip link set aware0-out master aware0 up
bridge vlan add dev aware0-out vid 50
ip address add 203.0.113.1/32 dev aware0
systemctl start openvswitch-switch
ovs-vsctl add-br ovs0 -- add-port ovs0 ovs0-out
ip link set ovs0-out up"""
NO_PARENTS = """\
ovs-vsctl --timeout=5 del-br ovs0
systemctl stop openvswitch-switch
for name in bond0 aware0 bond0-in aware0-in ovs0-in; do ip link delete $name; done"""
KINDS = {"bonded": "--uplink bond0 --vlan 40", "aware": "--bridge aware0 --vlan 50", "switched": "--bridge ovs0 --vlan 60"}
OWN_ADDRESSES = "ip -json address | jq -c 'map(select(any(.addr_info[]; .scope == \"global\")) | [.ifname, .address, .mtu])'"


def problems(lab: Lab) -> list[str]:
    found = [each["problem"] for each in lab.query("check --live")["findings"] if each["code"] == "network-disconnected"]
    print(f"network-disconnected: {found}", flush=True)
    return found


def spare_host(lab: Lab) -> Node:
    return next(node for node in lab.layout.nodes.values() if node.name.endswith("-b") and node is not lab.host())


def tagged_guest(lab: Lab) -> None:
    lab.provide_guest()
    lab.type(PAGE, "twinsite network add dmz")
    with lab.uninterrupted():
        lab.type(PAGE, "twinsite vm set db --network")
        network.command("access clients 20")
    require(GUEST in lab.type(PAGE, "twinsite network list"), "the listing lacks the VM")
    require("is used by" in lab.run("twinsite network remove dmz --yes", status=1), "a network in use was removed")
    away = "rz2" if lab.host().site == "rz1" else "rz1"

    def migrate() -> None:
        lab.run(f"twinsite move lun rz1 --to {away} --yes")
        wait_for("the guest to follow its LUN", lambda: lab.host().site == away, RECOVERY)

    with lab.committing() as measure:
        require(measure("tagged, to the other site", migrate, False).connection_kept, "the connection was lost")


def other_vlan(lab: Lab) -> None:
    """The same guest reaches the database once it is on its VLAN."""
    def reaches_database() -> bool:
        script = ("ip address flush dev eth0; ip address add 192.0.2.11/24 dev eth0; "
                  f"/usr/lib/postgresql/*/bin/pg_isready --timeout 20 --host {GUEST_ADDRESS} || true")
        network.command("cut clients")  # the gateway gets the guests' frames too, and would reset their connection
        reply = lab.hosts.run_in_guest(NEIGHBOUR, "/bin/sh", "-c", script)
        network.command("join clients")
        print(reply, flush=True)
        return "accepting connections" in reply

    lab.run("twinsite network add office --uplink guests0 --vlan 30 --yes")
    create = f"twinsite vm add {NEIGHBOUR} --site rz2 --memory 384M --network office --image debian.qcow2 --yes"
    once("neighbour", lambda: lab.run(create))
    wait_for("its guest agent", lambda: lab.hosts.run_in_guest(NEIGHBOUR, "/bin/echo", "up"), RECOVERY)
    require(not reaches_database(), "a guest on another VLAN reaches the database")
    lab.run(f"twinsite vm set {NEIGHBOUR} --network dmz --yes")
    require(reaches_database(), "a guest on the same VLAN does not reach the database")
    lab.run(f"twinsite vm stop {NEIGHBOUR} --force --yes")
    lab.run(f"twinsite vm remove {NEIGHBOUR} --confirm {NEIGHBOUR} --delete-data --yes")
    lab.run("twinsite network remove office --yes && test ! -e /sys/class/net/ts-office -a ! -e /sys/class/net/tv-office")


def missing_vlan(lab: Lab) -> None:
    require(not problems(lab), "an intact network is reported")
    host = spare_host(lab)
    port = network.port_name(host.name, "guests")
    network.command(f"deny {port} 20")
    try:
        found = problems(lab)
    finally:
        network.command(f"allow {port} 20")
    require(len(found) == 1 and f"does not connect {host.name} to" in found[0], f"the check does not name {host.name}")


def kinds(lab: Lab) -> None:
    hosts = lab.layout.nodes.values()
    for node in hosts:
        lab.script(f"set +e\n{NO_PARENTS}\nset -e\n{PARENTS}", node)
    before = lab.output(OWN_ADDRESSES)
    require("has an address of the host" in lab.run("twinsite network add bad --uplink storage0 --yes", status=1),
            "an interface with the host's address was taken")
    for name, options in KINDS.items():
        lab.run(f"twinsite network add {name} {options} --yes")
    require(lab.output(OWN_ADDRESSES) == before, "an interface with the host's address has changed")
    port = network.port_name(spare_host(lab).name, "guests")
    for vlan in (40, 50, 60):
        network.command(f"deny {port} {vlan}")
    require(len(problems(lab)) == len(KINDS), "not every network uses its VLAN")
    for vlan in (40, 50, 60):
        network.command(f"allow {port} {vlan}")
    with lab.uninterrupted():
        mac = "52:54:00:00:00:99"
        require("(live)" in lab.run(f"twinsite vm set {GUEST} --add-nic ovs0,mac={mac} --yes"), "no NIC on Open vSwitch")
        require("vnet" in lab.run("ovs-vsctl list-ports ovs0", lab.host()), "the guest has no port there")
        lab.run(f"twinsite vm set {GUEST} --remove-nic {mac} --yes")
    for name in KINDS:
        lab.run(f"twinsite network remove {name} --yes")
    for node in hosts:
        require(lab.output("ls /sys/class/net | grep '^t[spv]-'", node).split() == ["ts-dmz", "tv-dmz"], "interfaces are left")
        lab.script(NO_PARENTS, node)


def reboot(lab: Lab) -> None:
    """The host also misses the addition of a network."""
    host = spare_host(lab)
    lab.power_off(host)
    wait_for("the host to be fenced", lambda: host.name not in lab.hosts.online(), RECOVERY)
    lab.hosts.settle()
    lab.run("twinsite network add late --bridge br0 --vlan 70 --yes")
    power.switch(host, "on")
    remote.wait_until_reachable(host, 180)
    lab.repair()
    lab.run("journalctl -u twinsite-networks.service -b | grep Finished", host)
    wait_for("the host to have both networks", lambda: not problems(lab), 180)
    lab.run("twinsite network remove late --yes")


def rate_limits(lab: Lab) -> None:
    def seconds_to_read() -> float:
        began = time.monotonic()
        lab.in_guest("dd if=/dev/vda of=/dev/null bs=256k count=48 iflag=direct")
        return time.monotonic() - began

    with lab.uninterrupted():
        shown = lab.run(f"twinsite vm set {GUEST} --disk-rate 1M --disk-iops vda=500 --nic-rate 2M --yes")
        require(shown.count("(live)") == 3, "not all limits are in effect")
        require(seconds_to_read() > 10, "12 MiB were read faster than the limit allows")
        lab.run("tc class show dev $(ls /sys/class/net/ts-dmz/brif | grep vnet) | grep 'rate 16...Kbit'", lab.host())
        require("1 MiB/s" in lab.run(f"twinsite vm show {GUEST}"), "vm show lacks the limit")
        lab.run(f"twinsite vm set {GUEST} --disk-rate 0 --disk-iops 0 --nic-rate 0 --yes")
        lab.run(f"! virsh dumpxml {GUEST} | grep -e _sec -e bandwidth", lab.host())


def untag(lab: Lab) -> None:
    mac = next(each["device"] for each in lab.query(f"vm show {GUEST}")["hardware"] if each["kind"] == "nic")
    lab.run(f"twinsite vm set {GUEST} --set-nic {mac}=br0 --yes && twinsite network remove dmz --yes")
    network.command("access clients 0")
    lab.wait_for_guest()


STEPS = (tagged_guest, other_vlan, missing_vlan, kinds, reboot, rate_limits, untag)
