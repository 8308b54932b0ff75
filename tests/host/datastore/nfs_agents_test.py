"""The NFS agents with a real kernel. The node serves and mounts; a network namespace is a second host, "other"."""

import os
import re
import select
import subprocess
import time
import unittest
from pathlib import Path
from unittest import mock

STORES = {"one": ("/dev/drbd0", "192.0.2.111"), "two": ("/dev/ubdb", "192.0.2.112")}
OTHER = "nsenter --net=/run/netns/other --uts=/run/other-uts"
ONE = "/srv/twinsite/one"
MIRROR = """resource one { device /dev/drbd0; disk /dev/vg0/one; meta-disk internal;
    on solo { address 192.0.2.1:7789; } on other { address 192.0.2.2:7789; } }"""
TOPOLOGY = """{"cluster": "metro", "sites": {"a": {}, "b": {}}, "nodes": {
    "solo": {"site": "a", "roles": ["storage", "compute"], "addresses": {"cluster": ["192.0.2.1"]}},
    "other": {"site": "b", "roles": ["storage", "compute"], "addresses": {"cluster": ["192.0.2.2"]}}},
  "luns": {"one": {"home": "a", "datastore": true, "address": {"ip": "192.0.2.111", "prefix": 24},
    "mirror": {"nodes": {"solo": "/dev/vg0/one", "other": "/dev/vg0/one"}, "device": "/dev/drbd0", "port": 7789}}},
  "vms": {"a": {"home": "a", "luns": ["one"], "config": "/etc/twinsite/a.xml"}}}"""
DOMAIN = f"""<domain type='qemu'><name>a</name><devices><disk type='file'><driver type='qcow2' cache='none'/>
    <source file='{ONE}/a.qcow2'/><target dev='vda'/></disk></devices></domain>"""
CIB = """<cib validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1"><configuration><crm_config/>
    <nodes><node id="1" uname="solo"/></nodes><resources><primitive id="vm_a" class="ocf" provider="twinsite" type="vm"/>
    </resources><constraints/></configuration><status>
    <node_state id="1" uname="solo" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="2" uname="other" in_ccm="false" expected="member"/></status></cib>"""


# Knows one attribute: which host reports stale locks.
REPORT = Path("/run/stale-locks")
ATTRD = f"""#!/bin/sh
case "$*" in
*--query*stale-locks*) [ ! -e {REPORT} ] || echo "host=\\"$(cat {REPORT})\\" value=\\"yes\\"" ;;
*stale-locks*--delete*) rm -f {REPORT} ;;
esac
"""


def sh(line, check=True):
    done = subprocess.run(line, shell=True, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=60)
    if check and done.returncode != 0:
        raise AssertionError(f"{line}: {done.stdout}")
    return done


def agent(kind, action, name, status=0, **more):
    parameters = {"datastore": name, "ip": STORES[name][1], "directory": f"/mnt/{name}", "clients": "192.0.2.1 192.0.2.2", **more}
    parameters.setdefault("device", STORES[name][0])
    if kind == "vip":
        parameters.update(nic="nfs0", cidr_netmask="24", network_namespace=f"twinsite-{name}")
    words = " ".join(f"OCF_RESKEY_{key}='{value}'" for key, value in parameters.items())
    done = sh(f"{words} OCF_RESOURCE_INSTANCE={kind}_{name} OCF_RESKEY_CRM_meta_interval=10000 OCF_RESKEY_CRM_meta_timeout=40000 "
              f"/usr/lib/ocf/resource.d/twinsite/{kind} {action}", check=False)
    if done.returncode != status:
        raise AssertionError(f"{kind} {action} exited with {done.returncode}: {done.stdout}")
    return done.stdout


def serve(name, crashed=False):
    if crashed:
        sh(f"mount --mkdir {STORES[name][0]} /mnt/{name}")
        Path(f"/mnt/{name}/clients/stopped").unlink()
    agent("nfs-server", "start", name)
    agent("vip", "start", name)


def withdraw(name):
    agent("vip", "stop", name)
    agent("nfs-server", "stop", name)
    sh(f"! mountpoint -q /mnt/{name}")


def eventually(condition, seconds):
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.3)
    return time.monotonic() <= deadline


def is_mounted(directory):
    return f" {directory} " in Path("/proc/mounts").read_text()


def can_write(image):
    return sh(f"qemu-io -n -c 'write -P 7 0 4k' {image}", check=False).returncode == 0


def setUpModule():
    sh("""set -e; mount --make-rshared /; ip netns add other
        touch /run/other-uts; unshare --uts=/run/other-uts hostname other
        ip link add storage type veth peer name storage netns other; ip address add 192.0.2.1/24 dev storage
        ip link set storage up; ip -n other link set storage up; ip -n other address add 192.0.2.2/24 dev storage""")
    Path("/etc/drbd.d/one.res").write_text(MIRROR)
    sh("""set -e; modprobe -a drbd fuse loop dm-snapshot; vgcreate -s 1m vg0 /dev/ubda; lvcreate -y -n one -L 64m vg0
        drbdadm create-md --force one; drbdadm up one; drbdadm disconnect one; drbdadm primary --force one""")
    Path("/etc/twinsite").mkdir(exist_ok=True)
    for name, text in {"topology.json": TOPOLOGY, "a.xml": DOMAIN, "cib.xml": CIB}.items():
        Path("/etc/twinsite", name).write_text(text)
    os.environ["CIB_file"] = "/etc/twinsite/cib.xml"
    Path("/usr/local/sbin/attrd_updater").write_text(ATTRD)
    Path("/usr/local/sbin/attrd_updater").chmod(0o755)


class Datastores(unittest.TestCase):
    def setUp(self):
        REPORT.unlink(missing_ok=True)
        self.reconnect_other()
        self.create("one")
        sh(f"qemu-img create -f qcow2 {ONE}/a.qcow2 1M")

    def create(self, name):
        # Initializing the inode tables later takes a third of a default snapshot, so a rollback would ask for lvextend.
        lazy = not self.id().endswith("fits_into_its_snapshot")
        sh(f"mkfs.ext4 -qF -E lazy_itable_init={lazy:d} {STORES[name][0]}")
        self.addCleanup(withdraw, name)
        serve(name)
        self.addCleanup(agent, "nfs-mount", "stop", name)
        agent("nfs-mount", "start", name)
        self.assertTrue(is_mounted(f"/srv/twinsite/{name}"))

    def reconnect_other(self):
        sh("ip -n other neighbor flush dev storage nud all")

    def guest(self, directory):
        guest = subprocess.Popen(["unshare", "--mount", "--propagation=slave", "qemu-io", "-n", f"{directory}/a.qcow2"],
                                 text=True, bufsize=1, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        self.enterContext(guest)
        self.addCleanup(guest.kill)
        self.assertTrue(self.writes(guest))
        return guest

    def writes(self, guest):
        guest.stdin.write("write -P 1 0 4k\n")
        return "wrote" in guest.stdout.readline() and "ops" in guest.stdout.readline()

    def mount_on_other(self):
        sh(f"{OTHER} mount --mkdir -t nfs4 -o vers=4.2,timeo=10 192.0.2.111:/ /mnt/other")
        self.addCleanup(sh, "umount -cil /mnt/other", check=False)

    def isolate_other(self):
        sh("ip -n other neighbor replace 192.0.2.111 dev storage lladdr 02:00:00:00:00:01")
        self.addCleanup(self.reconnect_other)

    def isolated_guest(self, after_move=False):
        self.mount_on_other()
        guest = self.guest("/mnt/other")
        if after_move:
            withdraw("one")
            serve("one")
            self.assertTrue(self.writes(guest))
        self.assertFalse(can_write(f"{ONE}/a.qcow2"))
        self.isolate_other()
        return guest

    def test_a_guest_keeps_its_lock_through_a_move_even_if_the_datastore_is_full(self):
        guest = self.guest(ONE)
        self.create("two")
        sh("dd if=/dev/zero of=/mnt/one/images/filler bs=64k; sync -f /mnt/one")
        shell = subprocess.Popen(["sleep", "60"], cwd="/mnt/one/images")
        withdraw("one")
        self.assertEqual(shell.wait(), -9)
        agent("nfs-server", "monitor", "one", status=7)
        sh("timeout 5 touch /srv/twinsite/two/unaffected")
        serve("one")
        self.assertTrue(self.writes(guest))
        self.assertFalse(can_write(f"{ONE}/a.qcow2"))

    def assert_lock_is_kept(self, guest):
        self.assertTrue(self.writes(guest))
        self.assertFalse(can_write(f"{ONE}/a.qcow2"))

    def test_a_host_does_not_wait_for_the_retransmissions_of_a_dead_connection(self):
        def connections():
            return sh("ss -Htn state established dst 192.0.2.111:2049 sport lt :1024 | awk '{print $3}'").stdout.split()

        before = connections()
        agent("nfs-mount", "monitor", "one")
        self.assertEqual(connections(), before)
        self.assertEqual(len(before), 1)
        for action in ("monitor", "stop"):
            with self.subTest(action):
                guest = self.guest(ONE)
                sh("ip -n twinsite-one rule add sport 2049 blackhole")  # ARP is still answered
                try:
                    started = time.monotonic()
                    agent("nfs-mount", action, "one")
                    time.sleep(started + 31 - time.monotonic())  # the kernel's next packet is over 10 s away
                finally:
                    sh("ip -n twinsite-one rule delete sport 2049 blackhole")
                found = sh(f"timeout -s KILL 8 stat --file-system {ONE}", check=False)
                self.assert_lock_is_kept(guest)
                guest.communicate()
                self.assertEqual(found.returncode, 0)

    def test_a_host_does_not_wait_for_the_retransmissions_to_a_cached_hardware_address(self):
        attempts = set()

        def keeps_trying():
            attempts.update(re.findall(r" sk:(\w+)", sh("ss -Htne state syn-sent dst 192.0.2.111:2049 sport lt :1024").stdout))
            return len(attempts) >= 3

        sh("ip ntable change name arp_cache dev storage base_reachable 600000")
        self.addCleanup(sh, "ip ntable change name arp_cache dev storage base_reachable 30000; ip neighbor flush dev storage")
        for action in ("monitor", "stop"):
            with self.subTest(action):
                guest = self.guest(ONE)
                sh("ip neighbor replace 192.0.2.111 dev storage lladdr 02:00:00:00:00:01 nud reachable")
                withdraw("one")
                sh("echo 192.0.2.111 | tee /sys/kernel/sunrpc/xprt-switches/*/*/dstaddr")  # as after the kernel's timeout
                attempts.clear()
                agent("nfs-mount", action, "one")
                tried = eventually(keeps_trying, 25)
                serve("one")
                self.assert_lock_is_kept(guest)
                guest.communicate()
                self.assertTrue(tried, attempts)

    def test_a_guest_keeps_its_lock_if_the_server_hangs_before_it_fails(self):
        guest = self.guest(ONE)
        sh(f"truncate -s 16M {ONE}/busy")
        bench = f"qemu-img bench -w -f raw -t none -i native -d 128 -c 9999999 {ONE}/busy"  # more than the server has threads
        load = self.enterContext(subprocess.Popen(bench.split(), stdout=subprocess.DEVNULL))
        self.addCleanup(load.kill)
        time.sleep(2)
        sh("fsfreeze --freeze /mnt/one")
        try:  # TCP acknowledges all requests, so the host has nothing to retransmit.
            time.sleep(5)
            agent("vip", "stop", "one")
        finally:
            sh("fsfreeze --unfreeze /mnt/one")
        agent("nfs-server", "stop", "one")
        serve("one")
        time.sleep(35)  # the grace period
        self.assert_lock_is_kept(guest)

    def test_an_isolated_host_that_has_read_an_image_does_not_delay_its_writer(self):
        sh("cp /mnt/one/images/a.qcow2 /mnt/one/images/b.qcow2")
        self.mount_on_other()
        self.guest("/mnt/other")
        sh("qemu-img info /mnt/other/b.qcow2")
        self.isolate_other()
        sh(f"timeout -s KILL 20 qemu-io -n -c 'write 0 4k' {ONE}/b.qcow2")

    def test_the_monitor_disables_the_delegations_of_a_running_server(self):
        switch = Path("/proc/sys/fs/leases-enable")
        switch.write_text("1")
        agent("nfs-server", "monitor", "one")
        self.assertEqual(switch.read_text(), "0\n")

    def monitor_without_address(self, seconds):
        """As Pacemaker does, on a server that is short of memory."""
        for _ in range(seconds // 5):
            time.sleep(5)
            Path("/proc/sys/vm/drop_caches").write_text("2\n")
            agent("nfs-server", "monitor", "one")

    def test_a_guest_keeps_its_lock_if_the_address_starts_after_the_grace_time(self):
        guest = self.guest(ONE)
        withdraw("one")
        agent("nfs-server", "start", "one")
        self.monitor_without_address(40)
        agent("vip", "start", "one")
        self.assert_lock_is_kept(guest)

    def test_a_guest_keeps_its_lock_if_the_server_stops_long_after_the_address(self):
        guest = self.guest(ONE)
        agent("vip", "stop", "one")
        self.monitor_without_address(30)
        withdraw("one")
        serve("one")
        self.assert_lock_is_kept(guest)

    def test_a_guest_keeps_its_lock_if_a_move_is_reversed_or_the_address_restarts(self):
        guest = self.guest(ONE)
        withdraw("one")
        agent("nfs-server", "start", "one")
        agent("nfs-server", "start", "one")
        withdraw("one")
        sh("drbdadm secondary one && drbdadm primary one")
        serve("one")
        self.assert_lock_is_kept(guest)
        agent("vip", "stop", "one")
        self.monitor_without_address(5)
        agent("vip", "start", "one")
        self.assert_lock_is_kept(guest)
        agent("nfs-server", "monitor", "one")

    def test_a_server_that_no_longer_waits_for_its_address_has_failed(self):
        withdraw("one")
        agent("nfs-server", "start", "one")
        watcher = Path("/run/twinsite-nfs/one/address-watcher")
        self.assertTrue(eventually(watcher.read_text, 10))
        os.kill(int(watcher.read_text()), 9)
        time.sleep(1)
        self.assertIn("no threads", agent("nfs-server", "monitor", "one", status=1))
        withdraw("one")
        serve("one")
        self.assertTrue(eventually(lambda: can_write(f"{ONE}/a.qcow2"), 40))

    def test_a_guest_on_a_standby_host_keeps_its_lock_through_a_move(self):
        guest = self.guest(ONE)
        agent("nfs-mount", "stop", "one")
        withdraw("one")
        time.sleep(5)
        serve("one")
        self.assert_lock_is_kept(guest)
        guest.kill()
        self.assertTrue(eventually(lambda: not is_mounted(ONE), 10))

    def test_an_isolated_host_keeps_its_lock_on_a_server_that_is_short_of_memory(self):
        guest = self.isolated_guest()
        self.monitor_without_address(25)
        self.reconnect_other()
        self.assert_lock_is_kept(guest)

    def test_an_isolated_host_that_gives_up_a_guest_loses_its_lock_and_writes_no_more(self):
        guest = self.isolated_guest()
        REPORT.write_text("other")
        self.assertTrue(eventually(lambda: can_write(f"{ONE}/a.qcow2"), 15))
        self.reconnect_other()
        self.assertFalse(self.writes(guest))
        sh(f"qemu-io -n -c 'read -P 7 0 4k' {ONE}/a.qcow2")

    def test_a_host_that_is_fenced_just_after_a_move_loses_its_lock(self):
        self.isolated_guest(after_move=True)
        cib = Path(os.environ["CIB_file"])
        self.addCleanup(cib.write_text, CIB)
        # What a new DC records for a node beyond a network partition.
        history = '<lrm id="2"><lrm_resources><lrm_resource id="vm_a" class="ocf" type="vm"/></lrm_resources></lrm>'
        cib.write_text(CIB.replace('"false" expected="member"/>', f'"false" expected="down">{history}</node_state>'))
        self.assertFalse(eventually(lambda: can_write(f"{ONE}/a.qcow2"), 10))
        cib.write_text(CIB.replace('"false" expected="member"', '"false" expected="down"'))
        self.assertTrue(eventually(lambda: can_write(f"{ONE}/a.qcow2"), 5))

    def kill_isolated_guest(self, disconnected=False):
        """As the VM agent does. Unless the host is DISCONNECTED, its socket can still deliver cancelled requests."""
        guest = self.isolated_guest()
        if disconnected:
            sh("ip netns exec other sh -c 'echo 192.0.2.111 | tee /sys/kernel/sunrpc/xprt-switches/*/xprt-*/dstaddr'")
        guest.stdin.write("write -P 1 0 4k\n")
        time.sleep(1)
        guest.kill()
        self.addCleanup(os.close, os.open("/mnt/other", os.O_PATH))
        force = "! umount --force --no-canonicalize --internal-only /mnt/other"
        self.assertTrue(eventually(lambda: sh(force) and guest.poll() is not None, 5))
        for _ in range(5):  # its unlock and close come later
            time.sleep(0.1)
            sh(force)
        REPORT.write_text("other")

    def test_a_forced_unmount_cancels_the_writes_of_a_killed_guest(self):
        self.kill_isolated_guest()
        self.assertTrue(eventually(lambda: can_write(f"{ONE}/a.qcow2"), 15))
        self.reconnect_other()
        time.sleep(5)
        sh(f"qemu-io -n -c 'read -P 7 0 4k' {ONE}/a.qcow2")

    def test_a_host_that_returns_at_once_keeps_no_lock_of_a_killed_guest(self):
        sh(f"mkdir {ONE}/second && qemu-img create -f qcow2 {ONE}/second/a.qcow2 1M")
        bystander = self.guest(f"{ONE}/second")
        self.kill_isolated_guest(disconnected=True)
        self.reconnect_other()
        sh("stat -f /mnt/other")
        self.assertFalse(can_write(f"{ONE}/a.qcow2"))
        with mock.patch.dict(os.environ, PCMK_service="pacemaker-execd"):
            self.assertIn("restarting the server", agent("nfs-server", "monitor", "one", CRM_meta_on_node="solo"))
        sh("stat -f /mnt/other")
        self.assertTrue(eventually(lambda: can_write(f"{ONE}/a.qcow2"), 15))
        self.assertTrue(self.writes(bystander))
        self.assertFalse(REPORT.exists())
        self.assertFalse(can_write(f"{ONE}/second/a.qcow2"))

    def test_a_busy_server_stops_while_its_mirror_is_suspended_manually(self):
        guest = self.guest(ONE)
        sh("drbdadm suspend-io one")
        self.addCleanup(sh, "drbdadm resume-io one")
        guest.stdin.write("write -P 5 0 4k\n")
        time.sleep(1)
        withdraw("one")
        serve("one")
        self.assertIn("wrote", guest.stdout.readline())
        guest.communicate(timeout=30)  # which writes the image's metadata
        sh(f"qemu-io -n -c 'read -P 5 0 4k' {ONE}/a.qcow2")

    def test_a_write_that_a_handover_drops_is_repeated_on_the_next_server(self):
        guest = self.guest(ONE)
        sh("drbdadm suspend-io one && mkdir -p /run/twinsite/mirror && printf 999999999 >/run/twinsite/mirror/one.handover")
        self.addCleanup(sh, "rm -f /run/twinsite/mirror/one.*; drbdadm resume-io one")
        guest.stdin.write("write -P 5 0 4k\n")
        time.sleep(1)
        self.assertIn("dropping suspended writes", agent("nfs-server", "stop", "one"))
        self.assertEqual(select.select([guest.stdout], [], [], 1)[0], [])
        agent("vip", "stop", "one")
        sh("drbdadm secondary one && drbdadm attach one && drbdadm primary --force one")
        serve("one")
        self.assertIn("wrote", guest.stdout.readline())
        guest.communicate(timeout=30)  # which writes the image's metadata
        sh(f"qemu-io -n -c 'read -P 5 0 4k' {ONE}/a.qcow2")

    def test_an_image_is_restored_and_rolled_back(self):
        image = f"{ONE}/a.qcow2"
        sh("twinsite volume grow one/a.qcow2 --size 13M --yes")
        sh(f"qemu-io -c 'write -P 3 5M 1M' {image} && cp {image} /root/expected")
        self.assertIn("Read 5 MiB", sh("mkdir /backups && twinsite backup a --to /backups").stdout)
        sh("twinsite snapshot create a before")
        self.addCleanup(sh, "lvremove -y --select origin=one")
        sh("lvextend -L 40m vg0/one+vm.a+before")  # the restores write more than its default of 20%
        restore = "twinsite restore a --from /backups --yes"
        for line in (f"qemu-io -c 'write 4M 2M' {image} && twinsite snapshot rollback a before --yes",
                     f"echo damaged >{image} && {restore}", f"{restore} --to one/old/b.qcow2 && mv {ONE}/old/b.qcow2 {image}"):
            sh(f"{line} && qemu-img compare {image} /root/expected")
        self.assertIn("as a whole", sh("twinsite backup one --to /backups; twinsite restore one --from /backups", False).stdout)
        self.guest(ONE)
        self.assertIn("Is another process using the image", sh(f"! {restore}").stdout)
        self.assertNotIn("twinsite-image", sh("ls /var/tmp; dmsetup ls; losetup").stdout)

    def snapshot_of_a_full_image(self):
        """The image is larger than the snapshot."""
        image = f"{ONE}/a.qcow2"
        sh(f"qemu-img create -f qcow2 {image} 24M && qemu-io -n -c 'write -P 1 0 24M' {image} && cp {image} /root/expected")
        sh("twinsite snapshot create a before")
        self.addCleanup(sh, "lvremove -y --select origin=one")
        self.addCleanup(Path(os.environ["CIB_file"]).write_text, CIB)
        return image

    def test_a_rollback_of_scattered_writes_fits_into_its_snapshot(self):
        image = self.snapshot_of_a_full_image()
        sh(f"seq -f 'write -q -P 2 %gk 4k' 0 64 24575 | qemu-io -n {image}")
        sh(f"twinsite snapshot rollback a before --yes && qemu-img compare {image} /root/expected")

    def test_a_rollback_that_would_overflow_its_snapshot_writes_nothing(self):
        image = self.snapshot_of_a_full_image()
        for damage in (f"qemu-io -n -c 'write -z 0 24M' {image}", f"qemu-io -n -f raw -c 'write 0 4k' {image}"):
            sh(f"{damage} && cp {image} /root/damaged")
            self.assertIn("not enough space in snapshot", sh("! twinsite snapshot rollback a before --yes").stdout)
            sh(f"cmp {image} /root/damaged")
        # The data now fits, but perhaps not ext4's own writes. The snapshot must survive either way.
        sh("lvextend -L 40m vg0/one+vm.a+before")
        self.assertNotIn("overflowed", sh("twinsite snapshot rollback a before --yes", check=False).stdout)
        sh("lvextend -L 65m vg0/one+vm.a+before")
        sh(f"twinsite snapshot rollback a before --yes && qemu-img compare {image} /root/expected")

    def test_a_rollback_stops_before_other_writes_overflow_its_snapshot(self):
        image = self.snapshot_of_a_full_image()
        sh(f"lvextend -L 40m vg0/one+vm.a+before && qemu-io -n -c 'write -z 0 24M' {image}")
        # Another guest writes after the estimate, when the image is opened for writing.
        wrapper = Path("/usr/local/bin/qemu-storage-daemon")
        wrapper.write_text(f"""#!/bin/sh
            case "$*" in *writable?:true*) dd if=/dev/urandom of={ONE}/other bs=1M count=16 conv=fsync; rm "$0";; esac
            exec /usr/bin/qemu-storage-daemon "$@" """)
        wrapper.chmod(0o755)
        rollback = "twinsite snapshot rollback a before --yes"
        self.assertRegex(sh(f"! PATH={wrapper.parent}:$PATH {rollback}").stdout, "not finished.*not enough space in snapshot")
        sh(f"lvextend -L 65m vg0/one+vm.a+before && {rollback} && qemu-img compare {image} /root/expected")

    def test_the_grace_period_does_not_wait_for_a_lost_host(self):
        self.isolated_guest()
        withdraw("one")
        serve("one", crashed=True)
        self.assertTrue(eventually(lambda: can_write(f"{ONE}/a.qcow2"), 10))

    def test_another_mount_namespace_does_not_prevent_the_demotion(self):
        with subprocess.Popen(["unshare", "--mount", "sh", "-c", "echo; cat"], stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE) as holder:
            holder.stdout.readline()
            withdraw("one")
            demotion = sh("drbdadm secondary one && drbdadm primary one", check=False)
            serve("one")
        self.assertEqual(demotion.returncode, 0, demotion.stdout)
        self.assertTrue(eventually(lambda: can_write(f"{ONE}/a.qcow2"), 40))

    def test_a_mount_in_use_is_released_later(self):
        guest = self.guest(ONE)
        agent("nfs-mount", "stop", "one")
        agent("nfs-mount", "monitor", "one", status=7)
        self.assertTrue(is_mounted(ONE) and self.writes(guest))
        guest.kill()
        self.assertTrue(eventually(lambda: not is_mounted(ONE), 10))

    def test_no_action_of_a_host_fails_without_the_server(self):
        withdraw("one")
        for action in ("monitor", "stop", "start"):
            began = time.monotonic()
            agent("nfs-mount", action, "one")
            self.assertLess(time.monotonic() - began, 15, action)
        self.assertFalse(is_mounted(ONE))
        serve("one")
        self.assertTrue(eventually(lambda: agent("nfs-mount", "monitor", "one") is not None and is_mounted(ONE), 30))

    def test_the_server_is_monitored_and_reloaded(self):
        agent("nfs-server", "start", "one")
        sh("kill -9 $(ps -o pid=,comm= $(ip netns pids twinsite-one) | awk '/mountd|nfsdcld/ { print $1 }')")
        agent("nfs-server", "monitor", "one")
        agent("nfs-server", "reload-agent", "one", clients="192.0.2.1")
        self.assertTrue(can_write(f"{ONE}/a.qcow2"))
        sh(f"! {OTHER} mount --mkdir -t nfs4 -o vers=4.2,retry=0 192.0.2.111:/ /mnt/other")
        agent("nfs-mount", "stop", "one")
        Path("/run/twinsite-nfs/one/nfsd/threads").write_text("0\n")
        self.assertIn("no threads", agent("nfs-server", "monitor", "one", status=1))
        Path("/mnt/one/version").write_text("2\n")
        self.assertIn("format version 2", agent("nfs-server", "start", "one", status=1))
        withdraw("one")
        self.assertIn("no file system", agent("nfs-server", "start", "one", status=1, device=""))
        sh("wipefs -a /dev/drbd0")
        self.assertIn("superblock", agent("nfs-server", "start", "one", status=1))


if __name__ == "__main__":
    unittest.main()
