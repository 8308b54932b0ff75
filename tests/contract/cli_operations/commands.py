"""The contract of every changing command, on four mock nodes. The rows of a table run in order, on one cluster."""

import fcntl
import json
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple


class Row(NamedTuple):
    command: str
    arguments: str = ""
    locks: bool = True
    error: str = ""  # if set, it must fail with this text
    setup: str = ""
    proof: str = ""  # a shell line that succeeds afterwards
    starts: bool = False  # nothing starts in a CIB file, so it ends with findings


TOPOLOGY = Path("/etc/twinsite/topology.json")
LOAD = r"""mkdir -p /var/lib/twinsite/load; hour=$(($(date +%s) / 3600))
    printf 'hour %s\n3600\t60\t1\tcpu\trot\t\n' $hour >/var/lib/twinsite/load/$(printf %03d $((hour % 168)))"""
CROWD = f"""jq '.vms["rot", "rosa"] += {{host: "rz1-a", memory_mib: 100}}' {TOPOLOGY} >/new; cp /new {TOPOLOGY}"""
DISK = """echo "<domain><name>rot</name><devices><disk type='network' device='disk'><target dev='vda'/>
    <source protocol='iscsi' name='iqn.2026-11.com.example:red/0'><host name='10.77.2.101'/></source>
    </disk></devices></domain>" >/etc/twinsite/vm/rot.xml"""
NO_LINKS = "mv /programs/ip /tmp/ip; printf '#!/bin/sh\\necho []\\n' >/programs/ip; chmod +x /programs/ip"
ROWS = [
    Row("drain", "node rz1-b"),
    Row("undrain", "node rz1-b --wait 5"),
    Row("maintain", "--each true --nodes rz2-b --wait 5"),
    Row("volume add", "red/data --size 100M"),
    Row("volume grow", "red/data --size 1M", error="cannot be shrunk"),
    Row("volume export", "red/data --initiator iqn.2026-11.com.example:db1", error="does not enforce grants"),
    Row("volume unexport", "red/data --initiator iqn.2026-11.com.example:db1", error="is not exported"),
    Row("volume remove", "red/data --confirm red/data --delete-data"),
    Row("lun add", "green --home rz3 --size 1G", error="rz3"),
    Row("lun grow", "blue --size 1M", error="cannot be shrunk"),
    Row("lun remove", "red --confirm red", error="rot"),
    Row("deploy", setup=f"echo >>{TOPOLOGY}"),
    Row("sync", setup=CROWD),
    Row("apply"),
    Row("balance", "--min-hours 0", setup=LOAD),
    Row("network add", "dmz --bridge absent0 --vlan 20", error="the hosts are not ready", setup=NO_LINKS),
    Row("network remove", "dmz", error="there is no network", setup="mv /tmp/ip /programs/ip"),
    Row("vm tag", "rot --add test", proof="grep -q twinsite-tags /cib.xml"),
    Row("vm remove", "cyan --confirm cyan"),
    Row("vm add", "new --config /missing.xml --lun blue", error="missing.xml"),
    Row("vm fix", "rot", setup=DISK),
    Row("vm restart", "nobody", error="there is no VM"),
    Row("shutdown", "site rz3", error="there is no site"),
    Row("startup", "site rz3", error="there is no site"),
    Row("ups", error="specify the site's UPS"),
    Row("vm set", "nobody --cpus 2", error="nobody"),
    Row("vm import", "new /missing.ova --site rz1", locks=False, error="missing.ova"),
    Row("snapshot create", "rosa", locks=False, error="has no disk"),
    Row("snapshot remove", "rot old", error="there is no snapshot"),
    Row("snapshot rollback", "rot old", error="there is no snapshot"),
    Row("backup", "rosa --to /tmp", locks=False, error="has no disk"),
    Row("restore", "rot --from /tmp", error="/tmp/vm-rot"),
    Row("clone", "rosa copy --to blue", error="has no disk"),
    Row("move", "disk rosa --to blue", error="it has none"),
    Row("certificate renew", error="manages no certificates"),
    Row("witness add", error="at a third site"),
    Row("node add", "rz1-c like=nobody", error="like=NODE"),
    Row("node replace", "nobody", error="nobody"),
    Row("node remove", "rz1-b rz2-b --confirm rz1-b,rz2-b", setup="ln -s /bin/true /programs/crm_node"),
    Row("move", "lun blue --to rz1 --allow-restarts"),
    Row("history", "--dismiss", setup=f"(echo twinsite sync --yes; cat {TOPOLOGY}) >{TOPOLOGY}.unfinished"),
    Row("init", "--site a --topology /new.json", locks=False, error="--site"),
    Row("go-live", "rz1", locks=False, error="it is not dead"),
    Row("resolve", "red --keep rz3", locks=False, error="there is no site"),
    Row("grant recover", "red", locks=False, error="that issues grants"),
    Row("grant acquire", "/missing.xml --to /tmp/new.xml", locks=False, error="missing.xml"),
    Row("reservation reset", "red", locks=False, error="that issues grants"),
    Row("alert test", locks=False, error="has no recipient"),
    Row("report", "/etc/passwd", locks=False, error="already exists"),
]
SETTLE = "for _ in 1 2; do crm_simulate -x /cib.xml -S -O /next.xml >/dev/null; cp /next.xml /cib.xml; done"
THIN_HOSTS = """for each in blkdiscard drbdadm drbdsetup ip lvchange lvcreate lvremove lvs modinfo vgs wipefs; do
        ln -sf /files/thin-host /programs/$each
    done
    mkdir /nodes/{rz1-b,rz2-a,rz2-b}/run
    mount -t tmpfs mirrors /sys/block
    for n in 0 1 2; do
        mkdir /sys/block/drbd$n; echo 2048 >/sys/block/drbd$n/size; cp -a /dev/disk-of-all /dev/drbd$n
    done"""
STOP_ROT = f"crm_resource -r vm_rot --meta -p target-role -v Stopped >/dev/null; {SETTLE}"
REMOVE = "twinsite vm remove {0} --confirm {0} --yes >/dev/null; " + SETTLE
DAMAGE = "dd if=/dev/urandom of=/dev/drbd0 bs=1M count=1 oflag=direct status=none"
FILL, RESTORED = f"{DAMAGE}; head -c 1M /var/disk >/original", "cmp -n 1M /original /var/disk"
MEMORY = "sed -i \"s,</name>,&<memory unit='MiB'>16</memory>,\" /etc/twinsite/vm/rot.xml"
STORAGE_ROWS = [
    Row("snapshot create", "rot old", locks=False, setup="\n".join((THIN_HOSTS, FILL, DISK, MEMORY, STOP_ROT))),
    Row("snapshot rollback", "rot old", setup=DAMAGE, proof=RESTORED),
    Row("snapshot remove", "rot old", proof="ls /nodes/rz2-a/vg0 >/left && ! grep old /left"),
    Row("backup", "rot --to /tmp", locks=False),
    Row("restore", "rot --from /tmp", setup=DAMAGE, proof=RESTORED),
    Row("volume grow", "red/rosa --size 100M", proof="grep -q 262000 /sys/block/drbd1/size"),
    Row("lun grow", "blue --size 100M", proof="grep -q 262000 /sys/block/drbd2/size"),
    Row("lun add", "green --home rz1 --size 100M --ip 10.77.2.103", starts=True, proof="test -e /state/rz2-a/green"),
    Row("lun remove", "green --confirm green", proof="! grep green /cib.xml"),
    Row("clone", "rot copy --to red/rosa", setup=REMOVE.format("rosa"), starts=True,
        proof="grep -q vm_copy /cib.xml"),
    Row("vm add", "new --like rot --lun red/rosa", setup=REMOVE.format("copy"), starts=True,
        proof="grep -q vm_new /cib.xml"),
    Row("vm set", "rot --cpus 2", setup=SETTLE, proof="grep -q '>2</vcpu' /nodes/rz2-b/twinsite/vm/rot.xml"),
]
ALERT = """printf '#!/bin/sh\\ncat >/tmp/alert\\n' >/twinsite-alert; chmod 755 /twinsite-alert
    cibadmin --modify --allow-create -o configuration -X '<configuration><alerts><alert id="a" path="/twinsite-alert">
        <recipient id="r" value="root"/></alert></alerts></configuration>'"""
REPORT = """printf '#!/bin/bash\\nmkdir "${*: -1}"\\n' >/programs/crm_report; chmod +x /programs/crm_report
    ln -s /bin/true /programs/dmesg"""
TLS = f"sed -i 's/\"tcp\"/\"tls\"/' {TOPOLOGY}"
NEW_NODES = """for n in 1 2; do
        mkdir -p /nodes/rz$n-c/{drbd.d,twinsite,corosync,vg0}
        cibadmin -C -o nodes -X "<node id='$((n + 4))' uname='rz$n-c'/>"
        cibadmin -C -o status -X "<node_state id='$((n + 4))' uname='rz$n-c' in_ccm='true' crmd='online'
            join='member' expected='member'/>"
    done"""
LOSE_RZ2 = """crm_simulate -x /cib.xml -f rz2-a -f rz2-b -f rz2-c -O /next.xml >/dev/null; cp /next.xml /cib.xml
    ln -s /bin/true /programs/stonith_admin; ln -s /bin/true /programs/attrd_updater"""
UNDEPLOY = """rm /programs/corosync-cmapctl {/etc,/nodes/*}/corosync/corosync.conf
    printf '10.77.2.11 rz1-a\\n10.77.2.21 rz2-a\\n' >>/etc/hosts"""
DRBD_MODULE = """mkdir /tmp/{proc,real-proc}; echo 'version: 8.4.11 (api:1/proto:86-101)' >/tmp/proc/drbd
    mount --rbind /proc /tmp/real-proc; mkdir /tmp/proc/self; ln -s /tmp/real-proc/self/{exe,maps} /tmp/proc/self
    printf 'ASAN_OPTIONS=detect_leaks=0\\0' >/tmp/proc/self/environ; mount --bind /tmp/proc /proc"""
HOST_ROWS = [
    Row("alert test", locks=False, setup=f"{THIN_HOSTS}\n{ALERT}", proof="grep -q recipient=root /tmp/alert"),
    Row("report", "/report.tar.gz", locks=False, setup=REPORT, proof="tar -tf /report.tar.gz | grep -q rz2-b/status.txt"),
    Row("node replace", "rz2-b", setup="rm -r /nodes/rz2-b/twinsite/*",
        proof=f"cmp {TOPOLOGY} /nodes/rz2-b/twinsite/topology.json"),
    Row("node add", " ".join(f"rz{n}-c like=rz{n}-b addr=10.77.1.{n}3 addr=10.77.2.{n}3 outlet=pdu-rz{n}:5" for n in (1, 2)),
        setup=NEW_NODES, proof="grep -q rz1-c /nodes/rz2-c/corosync/corosync.conf"),
    Row("vm migrate", "rot --to nobody", error="there is no host"),
    Row("vm stop", "rosa", proof="grep -q Stopped /cib.xml"),
    Row("vm start", "rosa", setup=SETTLE, proof="! grep Stopped /cib.xml"),
    Row("certificate renew", setup=TLS, proof="test -s /etc/pki/libvirt/servercert.pem"),
    Row("go-live", "rz1 --force", locks=False, setup=LOSE_RZ2),
    Row("init", "--topology /new.json --fence-user u --fence-secret-file /etc/twinsite/pdu-rz1.secret " + " ".join(
        f"--site rz{n}=rz{n}-a --pdu rz{n}=10.77.1.3{n} --outlet rz{n}-a=1 --lun-ip rz{n}=10.77.2.10{n}" for n in (1, 2)),
        locks=False, setup=UNDEPLOY, proof="grep -q vg0 /new.json"),
    Row("resolve", "red --keep rz1", locks=False, setup=DRBD_MODULE,
        proof="grep -q discard /state/rz2-a/connected && grep -qv discard /state/rz1-a/connected"),
]
TABLES = {"cluster": ROWS, "storage": STORAGE_ROWS, "hosts": HOST_ROWS}
IMMEDIATE = {"init", "backup", "snapshot create", "alert test", "report"}


def twinsite(line: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["twinsite", *line.split()], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)


def as_json(line: str) -> tuple[int, Any]:
    done = twinsite(line + " --json --progress json")
    document = json.loads(re.sub(r"\b[0-9A-F]{16}:", "", done.stdout))  # without random DRBD generation IDs
    events = [json.loads(event) for event in done.stderr.splitlines()]
    document["started"] = [(event["node"], event["step"]) for event in events if "step" in event]
    return done.returncode, document


def changing_commands(path: str = "") -> Iterator[str]:
    text = twinsite(path + " --help").stdout
    if "\n  --yes " in text:
        assert "\n  --dry-run " in text and "\n  --wait " in text, path
        yield path.strip()
    for child in re.findall(r"^  ([a-z][a-z-]+) ", text, re.MULTILINE):
        yield from changing_commands(f"{path} {child}")


def state() -> list[str]:
    return [Path(file).read_text() for file in (str(TOPOLOGY), "/cib.xml", "/log")]


def while_locked(row: Row) -> tuple[int, Any]:
    with open("/nodes/rz2-a/twinsite/topology.json.lock" if row.command != "history" else f"{TOPOLOGY}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        return as_json(f"{row.command} {row.arguments} --yes --lock-timeout 0")


def check(row: Row) -> None:
    line = f"{row.command} {row.arguments}"
    subprocess.run(["bash", "-ec", row.setup], check=True)
    before = state()
    if row.locks or row.error:
        locked_code, locked = while_locked(row)
        assert ("another twinsite command" in locked["error"]["message"]) == row.locks, locked
        assert locked_code == 1 or not row.locks, locked_code
    code, preview = as_json(line + " --dry-run")
    immediate = row.command in IMMEDIATE and not row.error
    text = twinsite(line + " --dry-run" * immediate)
    assert state() == before and preview["applied"] is False and not preview["started"], preview
    if row.error:
        assert row.error in text.stderr and preview["error"]["message"] in text.stderr, text.stderr
        assert code == text.returncode != 0, (code, text.returncode)
        return
    assert code == 0, preview
    assert text.returncode == (0 if immediate or row.command == "balance" else 1), text
    assert text.stdout.count("[DESTRUCTIVE]") == sum(step["destructive"] for step in preview["steps"]), text.stdout
    code, done = as_json(line + " --yes") if row.locks else while_locked(row)
    assert code == int(row.starts) and done["applied"] is True, (code, done.get("error"), done.get("findings"))
    assert done["steps"] == [step | {"state": "done"} for step in preview["steps"]], (done["steps"], preview["steps"])
    assert done["started"] == [(step["node"], step["step"]) for step in preview["steps"]], done["started"]
    assert subprocess.run(["bash", "-ec", row.proof]).returncode == 0, row.proof


def main() -> int:
    covered = {row.command for table in TABLES.values() for row in table}
    failures = [f"{command} has no row" for command in set(changing_commands()) - covered] if sys.argv[1] == "cluster" else []
    for row in TABLES[sys.argv[1]]:
        try:
            check(row)
        except (AssertionError, KeyError, ValueError, subprocess.SubprocessError) as problem:
            failures.append(f"{row.command} {row.arguments}: {problem!r}")
    print(*failures, sep="\n")
    return 1 if failures else 0


if __name__ == "__main__":
    raise SystemExit(main())
