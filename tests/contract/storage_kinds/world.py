"""Two nodes, or four for three replicas, with a LUN "main" of the kind under test, and a LUN "other" of a different kind.

Real: twinsite, Pacemaker's tools on a CIB file, QEMU's tools, tgt, ext4 and loop devices. See programs.py for the rest.
The stopped VM "web" has a disk on main, "far" has one on other, and main has an unused disk with an earlier owner's data.
"""

import json
import os
import py_compile
import random
import subprocess
import time
import uuid
from pathlib import Path

import programs
from programs import EARLIER, FIRST, run

PAIR = [FIRST, "rz2-a"]
THREE = "three replicas"
MIB = 1 << 20
TOPOLOGY = Path("/etc/twinsite/topology.json")
IQN = "iqn.2026-11.com.example:"
LAUNCHER = "#!/usr/bin/python3 -IS\nimport sys; sys.path.append('/scratch'); import programs; programs.main()\n"
PER_NODE = ["/etc/twinsite", "/etc/drbd.d", "/etc/corosync", "/etc/multipath", "/var/lib/twinsite", "/dev/vg0", "/run"]


def sample(seed, mib=4):
    """Guest data with a hole in it."""
    return random.Random(seed).randbytes(MIB) + bytes((mib - 2) * MIB) + random.Random(-seed).randbytes(MIB)


def lun_entry(name, kind, port, minor, volumes):
    def disks(volume):
        return dict.fromkeys(PAIR + ["rz1-b"] * (kind == THREE), f"/dev/vg0/{name}_{volume}")

    lun = {"home": "rz1", "mirror": {"port": port}}
    if kind == THREE:
        lun["mirror"]["verify_days"] = 30
    if kind in ("floating", "datastore", THREE):
        lun["address"] = {"ip": f"10.77.2.{101 + (name == 'other')}", "prefix": 24, "nic": "storage0"}
    if kind == "datastore":
        lun["mirror"] |= {"nodes": disks("files"), "device": f"/dev/drbd{minor}"}
        return lun | {"datastore": True, "size_mib": 120}
    if kind != "converged":
        lun["target"] = {"iqn": IQN + name}
    if kind == "multipath":
        lun["target"]["portals"] = [{FIRST: "10.77.2.11", "rz2-a": "10.77.2.21"}]
    lun["volumes"] = {
        volume: {"number": i + 1, "size_mib": mib, "device": f"/dev/drbd{minor + i}", "nodes": disks(volume)}
        for i, (volume, mib) in enumerate(volumes.items())
    }
    return lun


class World:
    def __init__(self, kind):
        self.kind = kind
        self.nodes = PAIR + ["rz1-b", "rz2-b"] * (kind == THREE)
        self.lay_out_root()
        self.write_configuration()
        self.boot_nodes()
        self.start_cluster()
        self.write(self.disk("web"), sample(1))
        self.write("other/far", sample(2))
        self.write(self.disk("spare"), EARLIER * (MIB // 2))

    def disk(self, stem):
        return f"main/{stem}" + (".qcow2" if self.kind == "datastore" else "")

    def lay_out_root(self):
        run("hostname", FIRST)
        of_nodes = [f"/{top}/{node}" for top in ("lvm", "state") for node in self.nodes]
        for directory in ["/programs", "/devices", "/scratch", "/etc/twinsite/vm", *of_nodes]:
            os.makedirs(directory)
        if self.kind == THREE:
            Path("/state/drbd-9").touch()
        py_compile.compile(programs.__file__, "/scratch/programs.pyc")  # it is started hundreds of times
        Path("/programs/any").write_text(LAUNCHER)
        Path("/programs/any").chmod(0o755)
        for name in programs.NAMES:
            os.symlink("any", f"/programs/{name}")
        run("install", "-D", "/bin/true", "/usr/lib/ocf/resource.d/twinsite/nfs-mount")  # a deployment looks for it
        os.environ |= {"PATH": "/programs:" + os.environ["PATH"], "CIB_file": "/cib.xml"}
        os.chdir("/scratch")
        run("mount", "-t", "tmpfs", "devices", "/devices")  # those of the machine stay as they are
        run("cp", "-a", *(f"/dev/{name}" for name in ("null", "zero", "random", "urandom", "loop-control", "fuse")), "/devices")
        for number in range(256):
            os.mknod(f"/devices/loop{number}", 0o60600, os.makedev(7, number))
        os.symlink("/proc/self/fd", "/devices/fd")
        os.symlink("fd/0", "/devices/stdin")
        os.mkdir("/devices/mapper")
        run("mount", "--move", "/devices", "/dev")
        for directory in [*PER_NODE, "/run/lock", "/run/tgtd"]:
            os.makedirs(directory, exist_ok=True)
        for bridge in ("storage0", "br0"):
            run("ip", "link", "add", bridge, "up", "type", "bridge")
        for host in (11, 12, 21, 22, 101, 102):
            run("ip", "address", "add", f"10.77.2.{host}/24", "dev", "storage0")

    def write_configuration(self):
        topology = json.loads(Path("/checkout/lab/config/volumes.json").read_text())
        topology["nodes"] = {name: topology["nodes"][name] | {"pool": "vg0", "roles": ["storage", "compute"]}
                             for name in self.nodes}
        if self.kind == THREE:
            topology["drbd"] = "9"
        topology["luns"] = {
            "main": lun_entry("main", self.kind, 7789, 0, {"web": 4, "spare": 8}),
            "other": lun_entry("other", "converged" if self.kind == "floating" else "floating", 7790, 10, {"far": 4}),
        }
        listed = "main" if self.kind == "datastore" else "main/web"
        topology["vms"] = {
            name: {"home": "rz1", "luns": [lun], "config": f"/etc/twinsite/vm/{name}.xml", "memory_mib": 16, "cpus": 1}
            for name, lun in {"web": listed, "far": "other/far"}.items()
        }
        TOPOLOGY.write_text(json.dumps(topology, indent=1))
        for name in ("twinsite/pdu-rz1.secret", "twinsite/pdu-rz2.secret", "corosync/authkey"):
            Path("/etc", name).write_text("mock-password" * 20 if "authkey" in name else "mock-password")
            Path("/etc", name).chmod(0o400)
        run("twinsite", "render", "--format", "drbd", "--output-dir", "/etc/drbd.d")
        Path("/etc/corosync/corosync.conf").write_text(run("twinsite", "render", "--format", "corosync") + "\n")
        for name, disk in {"web": self.disk("web"), "far": "other/far"}.items():
            Path(f"/etc/twinsite/vm/{name}.xml").write_text(self.domain(name, disk))

    def volume(self, disk):
        """The entries of the LUN and of the volume in the topology."""
        lun, _, name = disk.partition("/")
        entry = json.loads(TOPOLOGY.read_text())["luns"][lun]
        return entry, entry.get("volumes", {}).get(name)

    def path(self, disk):
        lun, volume = self.volume(disk)
        return Path("/srv/twinsite", disk) if lun.get("datastore") else Path(volume["device"] if volume else "/missing")

    def domain(self, name, disk):
        lun, volume = self.volume(disk)
        if lun.get("datastore"):
            kind, source = "file", f"<source file='{self.path(disk)}'><seclabel model='dac' relabel='no'/></source>"
        elif "target" not in lun:
            kind, source = "block", f"<source dev='{volume['device']}'/>"
        elif "portals" in lun["target"]:
            serial = uuid.uuid5(uuid.NAMESPACE_URL, f"{lun['target']['iqn']},{volume['number']}")
            kind, source = "block", f"<source dev='/dev/disk/by-id/dm-uuid-mpath-36001405{serial.hex[:25]}'/>"
        else:
            place = f"name='{lun['target']['iqn']}/{volume['number']}'><host name='{lun['address']['ip']}' port='3260'/>"
            kind, source = "network", f"<source protocol='iscsi' {place}</source>"
        return f"""<domain type='qemu'><name>{name}</name><uuid>{uuid.uuid4()}</uuid>
<memory unit='MiB'>16</memory><vcpu>1</vcpu><os><type arch='x86_64'>hvm</type></os><devices>
<disk type='{kind}' device='disk'><driver name='qemu' type='{"qcow2" if kind == "file" else "raw"}' cache='none'/>
{source}<target dev='vda' bus='virtio'/></disk></devices></domain>"""

    def boot_nodes(self):
        subprocess.Popen(["tgtd", "-f"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.wait_until(lambda: "State: ready" in run("tgtadm", "--op=show", "--mode=system", check=False))
        for tid, lun in enumerate(("main", "other"), 1):
            run("tgtadm", "--op=new", "--mode=target", f"--tid={tid}", "--targetname", IQN + lun)
            run("tgtadm", "--op=bind", "--mode=target", f"--tid={tid}", "--initiator-address=ALL")
        Path(f"/state/{FIRST}/pid").write_text(str(os.getpid()))
        for node in self.nodes[1:]:
            self.boot_other_node(node)
        for name, lun in json.loads(TOPOLOGY.read_text())["luns"].items():
            for volume in lun.get("volumes", {"": lun["mirror"] | lun}).values():
                for node, disk in volume["nodes"].items():
                    file = f"/lvm/{node}/{os.path.basename(disk)}"
                    size = volume["size_mib"] * MIB + programs.EXTENT_BYTES
                    with open(file, "wb") as data:
                        data.seek(size - 4096 + 8)
                        data.write(bytes.fromhex("abcd").ljust(52, b"\0") + bytes.fromhex("8374026b"))
                        data.truncate(size)
                    programs.attach(file, disk if node == FIRST else f"/dev/{node}{disk}")
            for node in volume["nodes"]:
                self.on(node, "/programs/drbdadm", "adjust", name)
        if self.kind == "datastore":
            run("mkfs.ext4", "-q", "-b", "4096", "-m", "0", "-E", "nodiscard", "/dev/drbd0")
            run("mount", "--mkdir", "/dev/drbd0", "/server")
            os.mkdir("/server/images")
            run("mount", "--mkdir", "--bind", "/server/images", "/srv/twinsite/main")

    def boot_other_node(self, node):
        holder = subprocess.Popen(["unshare", "--uts", "--mount", "--propagation=unchanged", "sleep", "3600"])
        self.wait_until(lambda: Path(f"/proc/{holder.pid}/comm").read_text() == "sleep\n")
        Path(f"/state/{node}/pid").write_text(str(holder.pid))
        self.on(node, "hostname", node)
        for directory in PER_NODE:
            os.makedirs(f"/dev/{node}{os.path.dirname(directory)}", exist_ok=True)
            run("cp", "-a", directory, f"/dev/{node}{directory}")
            self.on(node, "mount", "--bind", f"/dev/{node}{directory}", directory)

    def on(self, node, *words):
        return run("/programs/ssh", "--", node, *words)

    def on_each_node(self, path):
        return [path, *(f"/dev/{node}{path}" for node in self.nodes[1:])]

    def start_cluster(self):
        nodes = "".join(f"<node id='{i}' uname='{name}'/>" for i, name in enumerate(self.nodes, 1))
        states = nodes.replace("<node ", "<node_state in_ccm='true' crmd='online' join='member' expected='member' ")
        cib = run("cibadmin", "--empty").replace("<cib ", "<cib have-quorum='1' dc-uuid='1' ")
        cib = cib.replace("<nodes/>", f"<nodes>{nodes}</nodes>").replace("<status/>", f"<status>{states}</status>")
        Path("/cib.xml").write_text(cib)
        run("twinsite", "apply", "--yes")
        for lun in ("main", "other"):
            for node in PAIR + ["rz1-b"] * (lun == "main" and self.kind == THREE):
                run("crm_attribute", "-N", node, "-n", f"master-mirror_{lun}", "-v", "10000", "-l", "reboot")
        for vm in ("web", "far"):
            run("crm_resource", "-r", f"vm_{vm}", "--meta", "-p", "target-role", "-v", "Stopped")
        self.settle()
        self.settle()

    def start_libvirt(self):
        """It only answers questions about the host; it runs no guest."""
        settings = ['user="root"', 'group="root"', 'security_driver="none"', "cgroup_controllers=[]", "namespaces=[]"]
        Path("/etc/libvirt/qemu.conf").write_text("\n".join(settings) + "\n")
        Path("/etc/libvirt/open.conf").write_text('auth_unix_rw="none"\n')
        for directory in self.on_each_node("/run/libvirt"):  # one daemon answers for all
            run("rm", "-rf", directory)
            os.symlink("/state", directory)
        run("libvirtd", "--daemon", "--config=/etc/libvirt/open.conf")

    def settle(self):
        run("crm_simulate", "--xml-file=/cib.xml", "--simulate", "--save-output=/cib.xml")

    def wait_until(self, condition):
        deadline = time.monotonic() + 120
        while not condition():
            assert time.monotonic() < deadline, "timed out after: " + programs.read("/state/output")
            time.sleep(0.02)

    def calls(self):
        return programs.read("/state/calls").splitlines()

    def twinsite(self, *words, kill_at=0):
        """The completed process. It is killed when it starts program number KILL_AT of programs.py."""
        Path("/state/calls").write_text("")
        with open("/state/output", "w+") as output:
            process = subprocess.Popen(["twinsite", *words], stdin=subprocess.DEVNULL, stdout=output, stderr=output)
            Path("/state/kill-at").write_text(f"{kill_at} {process.pid}")
            self.wait_until(lambda: process.poll() is not None)
            self.wait_until(lambda: not run("pgrep", "--runstates=R,S,D", "twinsite|lv[a-z]*$|drbd|qemu-(img|nbd)", check=False))
            Path("/state/kill-at").write_text("")
            output.seek(0)
            return subprocess.CompletedProcess(words, process.returncode, output.read())

    def must(self, *words):
        done = self.twinsite(*words)
        assert done.returncode == 0, f"{words}: {done.stdout}"
        self.settle()
        return done.stdout

    def write(self, disk, data):
        if disk.endswith(".qcow2"):
            Path("plain").write_bytes(data)
            run("qemu-img", "convert", "-t", "none", "-f", "raw", "-O", "qcow2", "plain", str(self.path(disk)))
        else:
            with open(self.path(disk), "r+b") as device:
                device.write(data)
                os.fsync(device.fileno())

    def read(self, disk):
        form = "qcow2" if disk.endswith(".qcow2") else "raw"
        run("qemu-img", "convert", "-T", "none", "-f", form, "-O", "raw", str(self.path(disk)), "plain")
        return Path("plain").read_bytes()

    def exhaust_space(self, is_full):
        if not is_full:
            run("rm", "-f", "/state/full", "/server/filler")
            return
        Path("/state/full").touch()
        if self.kind == "datastore":
            run("fallocate", "--length=1G", "/server/filler", check=False)

    def fingerprint(self):
        """Of the configuration and of all data."""
        run("sync", "--file-system", "/lvm")
        places = [*self.on_each_node("/etc/twinsite"), "/lvm", "/srv/twinsite"]
        found = run("find", *places, "-type", "f", "-not", "-name", "main_files", "-exec", "cksum", "{}", "+", check=False)
        return sorted(found.splitlines())
