"""Runs in the node that ./run starts: a thin pool below a disconnected DRBD Primary, and a CIB in a file."""

import contextlib
import json
import os
import re
import statistics
import subprocess
import sys
import time
from pathlib import Path

MIB = 1024 * 1024
BACKUP = "twinsite backup red --to /backups"
# Each ends with its data on disk.
RIVALS = {
    "twinsite backup": BACKUP,
    "qemu-img convert": "qemu-img convert -T none -t writeback -f raw -O qcow2 /dev/vg0/red /backups/red.qcow2",
    "restic backup": "restic --no-cache backup --stdin </dev/vg0/red",
}


def sh(line: str) -> float:
    began = time.monotonic()
    done = subprocess.run(["bash", "-ec", line], capture_output=True, text=True)
    if done.returncode != 0 or "reading all of" in done.stderr:
        sys.exit(f"{line}\n{done.stdout}{done.stderr}")
    return time.monotonic() - began


def set_up(mib: int) -> None:
    os.environ.update(CIB_file="/root/cib", RESTIC_REPOSITORY="/backups/restic", RESTIC_PASSWORD="bench")
    sh(f"""mkdir -p /etc/twinsite /backups; modprobe drbd; mkfs.ext4 -q -E lazy_itable_init=0 /dev/ubdb; mount /dev/ubdb /backups
           vgcreate vg0 /dev/ubda; lvcreate -T -L {mib * 2 + 300}m vg0/thin; cibadmin --empty >$CIB_file
           restic init; mv /backups/restic /root""")
    addresses = {"solo": "127.0.0.1", "other": "127.0.0.2"}
    hosts = "".join(f"on {name} {{ address {address}:7789; }} " for name, address in addresses.items())
    Path("/etc/drbd.d/red.res").write_text(f"resource red {{ device /dev/drbd0; disk /dev/vg0/red; meta-disk internal; {hosts}}}")
    nodes = {name: {"site": name, "roles": ["storage", "compute"], "addresses": {"cluster": [f"10.0.0.{number}"]}}
             for number, name in enumerate(addresses, 1)}  # fmt: skip
    mirror = {"nodes": dict.fromkeys(nodes, "/dev/vg0/red"), "device": "/dev/drbd0", "port": 7789}
    sites: dict[str, object] = dict.fromkeys(nodes, {})
    topology = {"cluster": "bench", "sites": sites, "nodes": nodes, "luns": {"red": {"home": "solo", "mirror": mirror}}}
    Path("/etc/twinsite/topology.json").write_text(json.dumps(topology))


def new_volume(size_mib: int, data_mib: int) -> None:
    sh(f"""drbdadm down red; lvremove -y --select pool_lv=thin; lvcreate -T -V {size_mib}m -n red vg0/thin; rm -rf /backups/*
           drbdadm create-md --force red; drbdadm up red; drbdadm disconnect red; drbdadm primary --force red""")
    write(0, data_mib)


def write(offset_mib: int, mib: int) -> None:
    sh(f"openssl rand {mib * MIB} | dd of=/dev/drbd0 bs=1M iflag=fullblock oflag=direct seek={offset_mib}")


def disk_reads() -> int:
    return int(Path("/sys/block/ubda/stat").read_text().split()[2]) * 512


def peak_mib(line: str) -> float:
    """The sum over all twinsite processes, with shared pages counted once."""
    peak = 0
    with subprocess.Popen(line.split(), stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as command:
        while command.poll() is None:
            private, shared = 0, 0
            for path in Path("/proc").glob("[0-9]*/status"):
                with contextlib.suppress(OSError):
                    if sizes := re.match(r"Name:\ttwinsite\n.*RssAnon:\s*(\d+).*RssFile:\s*(\d+)", path.read_text(), re.DOTALL):
                        private, shared = private + int(sizes[1]), max(shared, int(sizes[2]))
            peak = max(peak, private + shared)
            time.sleep(0.02)
    if command.returncode != 0:
        sys.exit(f"{line} failed")
    return peak / 1024


def measure_restore() -> None:
    """Both end with the image on disk. qemu-img reads a qcow2 file, and verifies nothing."""
    restore = "twinsite restore red --from /backups --to /backups/restored --yes"
    sh("qemu-img convert -O qcow2 /dev/vg0/red /backups/red.qcow2")
    seconds = []
    for line in (restore, "qemu-img convert -t writeback -O raw /backups/red.qcow2 /backups/restored"):
        sh("rm -f /backups/restored; sync; echo 1 >/proc/sys/vm/drop_caches")
        seconds.append(sh(line))
    sh("rm /backups/restored /backups/red.qcow2")
    print(f"restore: {seconds[0]:.1f} s, {seconds[0] / seconds[1]:.2f} times qemu-img convert (aim: 1.2), "
          f"in {peak_mib(restore):.0f} MiB (aim: 200)")
    sh("rm /backups/restored")


def measure_single_file(data_mib: int) -> None:
    """Counts what the mount fetches from the store, including the manifest."""
    new_volume(100 * 1024, 0)
    sh(f"""mkdir -p tree/etc mount; echo small >tree/etc/file; openssl rand {data_mib * MIB} >tree/bulk; modprobe fuse
           mkfs.ext4 -q -O ^has_journal -T largefile4 -d tree /dev/drbd0; rm -r tree; {BACKUP}""")
    with subprocess.Popen("twinsite restore red --from /backups --mount mount".split(), stdout=subprocess.DEVNULL) as mount:
        sh("""timeout 60 sh -c 'until ls mount/*.img; do sleep 0.2; done'
              debugfs -c -R 'cat /etc/file' mount/*.img | grep small""")
        read = int(Path(f"/proc/{mount.pid}/io").read_text().split()[1])
        mount.terminate()
    print(f"one file of 100 GiB: {read / MIB:.0f} MiB read, {read / (100 * 1024 * MIB):.3%} (aim: 1 %)")


def main() -> None:
    mib, rounds = map(int, sys.argv[1:])
    set_up(mib)
    new_volume(mib + 1, mib)
    times: dict[str, list[float]] = {name: [] for name in RIVALS}
    for _ in range(rounds):
        for name, line in RIVALS.items():
            sh("rm -rf /backups/*; cp -a /root/restic /backups; sync")
            times[name].append(sh(line))
    ours, *others = medians = [statistics.median(each) for each in times.values()]
    for name, seconds in zip(RIVALS, medians):
        print(f"{name:<17}{seconds:6.1f} s for {mib} MiB")
    print(f"full backup: {ours / min(others):.2f} times the faster tool (aim: 1.3)")
    sh("rm -rf /backups/*")
    print(f"memory: {peak_mib(BACKUP):.0f} MiB (aim: 200)")
    measure_restore()
    write(mib // 2 + 3, -(-mib // 100))
    before = disk_reads()
    sh(BACKUP)
    print(f"1 % changed: {(disk_reads() - before) / (mib * MIB):.1%} read, including LVM's metadata (aim: 3 %)")
    print(f"nothing changed: {sh(BACKUP):.1f} s, the fixed cost of every backup")
    measure_single_file(100)
    new_volume(2 * 1024 * 1024, 100)
    print(f"memory, sparse 2 TiB: {peak_mib(BACKUP):.0f} MiB, incremental {peak_mib(BACKUP):.0f} MiB (aim: 200)")


if __name__ == "__main__":
    main()
