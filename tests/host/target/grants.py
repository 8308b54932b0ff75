"""Volume grants on real LIO, judged by the blocks below the target. Usage: grants.py target|vm"""

import mmap
import os
import signal
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from grant_node import IQN, KEY, Result, acquire, agent, attempt, disk_xml, domain_xml, expect, initiator_in
from grant_node import prepare, run, start_libvirt, wait_until

TARGET = {**prepare(4), "grant_lun": "0"}
ROT = domain_xml("rot", disk_xml(1))
DEGRADED = 190


def target(action: str, depth: int = 0) -> Result:
    return agent("iscsi-target", action, TARGET, depth)


def restart_target(**changes: str) -> None:
    expect(target("stop"))
    TARGET.update(changes)
    expect(target("start"))


def new_instance() -> str:
    expect(acquire(ROT))
    return initiator_in(Path("/run/granted.xml").read_text())


def admitted(name: str, lun: int = 1, login: str = "") -> bool:
    """By the size, because LIO substitutes a dummy device for an unmapped LUN 0."""
    return "size:2097152" in attempt("iscsi-readcapacity16", "-i", name, f"iscsi://{login}127.0.0.1/{IQN}/{lun}").stdout


def first_byte(block: int) -> int:
    """Of a block of LUN 1, read below the target."""
    page = mmap.mmap(-1, 4096)
    disk = os.open("/dev/ubda", os.O_RDONLY | os.O_DIRECT)
    os.preadv(disk, [page], (2 << 20) + block * 4096)
    os.close(disk)
    return page[0]


class Writer:
    """Keeps writing changing patterns to one block of LUN 1, and reconnects as a guest does."""

    def __init__(self, name: str, block: int) -> None:
        self.name, self.block = name, block
        options = f"driver=iscsi,transport=tcp,portal=127.0.0.1,target={IQN},lun=1,initiator-name={name}"
        commands = [word for n in range(3000) for word in (f"-cwrite -P {n % 255 + 1} {block * 4096} 4k", "-csleep 100")]
        self.process = subprocess.Popen(["qemu-io", "--image-opts", options, *commands], stdout=subprocess.DEVNULL,
                                        stderr=subprocess.DEVNULL)
        self.expect_progress()

    def on_disk(self) -> int:
        return first_byte(self.block)

    def expect_progress(self) -> None:
        before = self.on_disk()
        wait_until(lambda: self.on_disk() != before)


def check_takeover() -> Writer:
    assert not admitted("iqn.2000-01.test:stranger")
    old = Writer(new_instance(), 1)
    assert not admitted(old.name, 0) and not admitted(old.name, 2)
    expect(acquire(domain_xml("rosa", disk_xml(1))), 1, "in use by rot")
    run("dmsetup", "--noudevsync", "suspend", "--nolockfs", "v1")
    time.sleep(1)  # a write is now held below the target
    with ThreadPoolExecutor() as pool:
        pending = pool.submit(new_instance)
        try:
            wait_until(lambda: not admitted(old.name))
            expect(target("monitor"))
            assert not pending.done()
        finally:
            run("dmsetup", "--noudevsync", "resume", "v1")
    last = old.on_disk()
    new = Writer(pending.result(), 2)
    restart_target()
    new.expect_progress()
    assert not admitted(old.name) and old.process.poll() is None and old.on_disk() == last
    old.process.kill()
    return new


def check_service_failures(writer: Writer) -> None:
    os.kill(int(Path(f"/run/twinsite/iscsi-target/{IQN}.grants").read_text()), signal.SIGKILL)
    expect(target("monitor", 10))
    for luns in (TARGET["luns"].rsplit(" ", 1)[0], TARGET["luns"]):
        TARGET["luns"] = luns
        expect(target("reload-agent"))
        expect(target("monitor", 10))
    KEY.rename("/etc/twinsite/other.key")
    expect(target("monitor"), DEGRADED, "grant key")
    expect(acquire(ROT, "--key-file", "/etc/twinsite/other.key"), 1, "missing or differs")
    Path("/etc/twinsite/other.key").rename(KEY)
    writer.expect_progress()


def primitive(kind: str, parameters: dict[str, str]) -> str:
    pairs = "".join(f"<nvpair id='{name}' name='{name}' value='{value}'/>" for name, value in parameters.items())
    return f"""<primitive id='{kind}' class='ocf' provider='twinsite' type='{kind}'>
        <instance_attributes id='{kind}-parameters'>{pairs}</instance_attributes></primitive>"""


def recover(vm: dict[str, str] | None = None) -> Result:
    """Without a topology, on a CIB file in which VM is running on this node."""
    node, cib = os.uname().nodename, "/run/cib.xml"
    resources = primitive("iscsi-target", TARGET) + (primitive("vm", vm) if vm else "")
    empty = run("cibadmin", "--empty").replace("<nodes/>", f"<nodes><node id='1' uname='{node}'/></nodes>")
    Path(cib).write_text(empty.replace("<resources/>", f"<resources>{resources}</resources>"))
    if vm:
        run("crm_simulate", "--xml-file", cib, "--node-up", node, "--op-inject", f"vm_start_0@{node}=0", "--save-input", cib)
    env = {**os.environ, "CIB_file": cib}
    expect(attempt("twinsite", "grant", "recover", IQN, "--yes", env=env))
    return attempt("twinsite", "grant", "list", env=env)


def check_target() -> None:
    writer = check_takeover()
    check_service_failures(writer)
    writer.process.kill()
    with open("/dev/mapper/v0", "r+b", buffering=0) as record:
        for copy in (0, 1 << 20):
            os.pwrite(record.fileno(), b"#", copy + 100)
        os.fsync(record.fileno())
    restart_target()
    assert not admitted(writer.name) and not admitted("iqn.2000-01.test:stranger")
    expect(target("monitor"), DEGRADED, "twinsite grant recover")
    expect(acquire(ROT), 1, "damaged")
    expect(recover())
    assert admitted(new_instance()) and not admitted(writer.name)
    restart_target(grant_enforce="false", portals="0.0.0.0")
    assert admitted(new_instance()) and admitted(writer.name)
    expect(target("monitor", 10))
    restart_target(grant_enforce="true", incoming_username="user", incoming_password_file=str(KEY))
    name, login = new_instance(), f"user%{KEY.read_text().strip()}@"
    assert admitted(name, login=login) and not admitted(name) and not admitted(writer.name, login=login)
    expect(target("monitor", 10))


def check_enabling(vm: dict[str, str]) -> None:
    restart_target(grant_lun="")
    expect(agent("vm", "start", {**vm, "grant_targets": ""}))
    restart_target(grant_lun="0", grant_enforce="false")
    expect(recover(vm), 0, "iqn.2008-11.org.linux-kvm:")
    restart_target(grant_enforce="true")
    run("virsh", "qemu-monitor-command", "rot", "--hmp", 'qemu-io -d virtio-disk0/virtio-backend "write -P 77 0 4k"')
    assert first_byte(0) == 77
    expect(agent("vm", "monitor", vm))


def check_vm() -> None:
    vm = {**start_libvirt(), "grant_targets": IQN, "force_stop": "false", "snapshot": "/run", "snapshot_local": "true",
          "save_config_on_stop": "true"}
    expect(attempt("virsh", "create", vm["config"]), 1, "Authorization failure")
    check_enabling(vm)
    run("virsh", "destroy", "rot")
    expect(agent("vm", "start", vm))
    expect(agent("vm", "monitor", vm))
    first = initiator_in(run("virsh", "dumpxml", "rot"))
    expect(agent("vm", "stop", vm), 0, "was saved")
    assert first not in Path(vm["config"]).read_text()
    KEY.chmod(0o644)
    expect(agent("vm", "start", vm), 1, "no grant")
    KEY.chmod(0o600)
    assert "booting" not in expect(agent("vm", "start", vm), 0, "restoring")
    assert admitted(initiator_in(run("virsh", "dumpxml", "rot"))) and not admitted(first)
    expect(acquire(disk_xml(2), "--domain", "rot"))
    run("virsh", "blockcopy", "rot", "vda", "--xml", "/run/granted.xml", "--reuse-external", "--transient-job", "--pivot")
    Path(vm["config"]).write_text(domain_xml("rot", disk_xml(2)))
    expect(agent("vm", "monitor", vm))
    expect(acquire(domain_xml("rot", disk_xml(2))))
    expect(agent("vm", "monitor", vm), 1, "lost its grant")
    expect(agent("vm", "stop", vm))
    assert not Path("/run/rot.state").exists()


expect(target("start"))
{"target": check_target, "vm": check_vm}[sys.argv[1]]()
expect(target("stop"))
expect(target("monitor"), 7)
run("dmsetup", "--noudevsync", "remove", "v0")  # nothing holds the grant volume
print("all checks passed")
