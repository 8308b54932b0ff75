"""A VM's multipath volume on real LIO, open-iscsi and multipathd. The second storage node is down throughout."""

import subprocess
import time
import uuid
from pathlib import Path

from grant_node import IQN, Result, acquire, agent, attempt, disk_xml, domain_xml, expect, run, start_libvirt, wait_until
from kernel_initiator import prepare_node, set_role, write_secret

SECRET = Path("/run/chap.secret")
COMMON = {"iqn": IQN, "alua_portals": "a=127.0.1.1 b=127.0.0.1,127.0.0.2", "CRM_meta_on_node": "b",
          "incoming_username": "user", "incoming_password_file": str(SECRET)}
TARGET = {**COMMON, "implementation": "lio", "portals": "", "luns": "0=/dev/drbd0 1=/dev/drbd1", "grant_lun": "0"}
INITIATOR = {**COMMON, "grants": "true"}
DEVICE = Path("/dev/disk/by-id/dm-uuid-mpath-36001405" + uuid.uuid5(uuid.NAMESPACE_URL, f"{IQN},1").hex[:25])
DOMAIN = domain_xml("rot", f"""<disk type='block'><driver type='raw' cache='none' error_policy='stop'/>
    <source dev='{DEVICE}'/><target dev='vda' bus='virtio'/></disk>""")


def target(role: str, action: str) -> None:
    expect(agent("iscsi-target", action, {**TARGET, "alua_role": role}))


def initiator(action: str) -> Result:
    return agent("iscsi-initiator", action, INITIATOR)


def vm(action: str, **more: str) -> Result:
    began = time.monotonic()
    result = agent("vm", action, {"config": "/run/rot.xml", "force_stop": "true", **more})
    print(f"{action}: {time.monotonic() - began:.1f} s", flush=True)
    return result


def map_directory() -> Path:
    return Path("/sys/block") / DEVICE.resolve().name


def path_count() -> int:
    return len(list(map_directory().glob("slaves/*")))


def write(letter: str) -> subprocess.Popen[bytes]:
    Path("/run/block").write_text(letter * 4096)
    return subprocess.Popen(["dd", "if=/run/block", f"of={DEVICE}", "bs=4k", "oflag=direct", "conv=nocreat", "status=none"])


def queue_write() -> subprocess.Popen[bytes]:
    writer = write("q")
    wait_until(lambda: Path(f"/proc/{writer.pid}/stat").read_text().split()[2] == "D" and holds_device(writer.pid))
    return writer


def holds_device(pid: int) -> bool:
    return Path(f"/proc/{pid}/fd/1").resolve() == DEVICE.resolve()


def stored() -> str:
    return run("dd", "if=/dev/drbd1", "iflag=direct", "count=1", "status=none")[0]


def expect_detached() -> None:
    assert "mpath" not in run("dmsetup", "ls") and run("twinsite-multipath", "list") == ""
    assert not list(Path("/sys/class/iscsi_session").iterdir())
    assert attempt("grep", "-rs", "chap-password", "/etc/iscsi", "/var/lib/iscsi").stdout == ""


def prepare_host() -> None:
    prepare_node([512, 512])
    write_secret(SECRET, "chap-password")
    for kind, name in (("multipath", "multipath/conf.d/twinsite.conf"), ("udev", "udev/rules.d/59-twinsite-multipath.rules")):
        Path("/etc", name).parent.mkdir(parents=True, exist_ok=True)
        Path("/etc", name).write_text(run("twinsite-multipath", "configuration", kind))
    run("modprobe", "-a", "dm-multipath", "dm-service-time")
    with open("/run/daemons.log", "w") as log:
        for daemon in (["/lib/systemd/systemd-udevd", "--resolve-names=never"], ["multipathd", "-d"]):
            subprocess.Popen(daemon, stdout=log, stderr=log)
    start_libvirt()
    Path("/run/rot.xml").write_text(DOMAIN)
    set_role("primary", "--force")
    target("standby", "start")
    target("active", "start")


def check_start() -> None:
    expect(initiator("monitor"), 7)
    expect(agent("iscsi-initiator", "validate-all", {**INITIATOR, "alua_portals": "a=b"}), 6)
    expect(initiator("start"))
    began = time.monotonic()
    run("twinsite-multipath", "acquire", "rot", str(DEVICE))
    print(f"acquire: {time.monotonic() - began:.1f} s", flush=True)
    run("twinsite-multipath", "release", "rot")
    expect_detached()
    expect(vm("start"))
    assert path_count() == 2 and (map_directory() / "queue/write_cache").read_text() == "write back\n"
    assert len(list(Path("/dev/disk/twinsite").iterdir())) == 3
    assert write("a").wait(30) == 0 and stored() == "a"
    expect(attempt("twinsite-multipath", "standing", "rot"), 0, "held")


def check_repair_and_growth() -> None:
    run("iscsiadm", "-m", "node", "-p", "127.0.0.2", "--logout")
    wait_until(lambda: path_count() == 1)
    wait_until(lambda: initiator("monitor").returncode == 0 and path_count() == 2)
    run("drbdsetup", "resize", "1", "--size=14M", "--assume-peer-has-space")
    target("standby", "monitor")
    run("twinsite-multipath", "resize", str(DEVICE), str(14 << 20))
    assert int((map_directory() / "size").read_text()) == 14 << 11


def check_path_events() -> None:
    """They run no program, and change none of the map's links."""
    def links() -> set[str]:
        run("udevadm", "settle")
        return {link.name for link in DEVICE.parent.iterdir() if link.resolve() == DEVICE.resolve()}

    before, probe, called = links(), Path("/lib/udev/kpartx_id"), Path("/run/kpartx_id.called")
    script = probe.read_text()
    probe.write_text(script.replace("\n", f"\ntouch {called}\n", 1))
    path = next(map_directory().glob("slaves/*")).name
    for action in ("fail", "reinstate"):
        run("multipathd", action, "path", path)
        assert links() == before and len(before) == 4
    probe.write_text(script)
    assert not called.exists()


def check_stop_during_standby() -> None:
    target("active", "stop")
    writer = queue_write()
    run("virsh", "qemu-monitor-command", "--hmp", "rot", 'qemu-io -d virtio-disk0/virtio-backend "aio_write -P 113 0 4k"')
    expect(vm("monitor", CRM_meta_timeout="6000"))
    assert list(Path("/run/twinsite").glob("*.storage-loss"))
    expect(vm("stop"))
    assert writer.wait(30) != 0
    expect_detached()
    target("active", "start")
    expect(vm("start"))
    assert stored() == "a"


def check_return_after_a_revocation() -> None:
    run("virsh", "suspend", "rot")  # so that qemu exits, and only the host still has a write
    expect(acquire(domain_xml("rot", disk_xml(1))))
    writer = queue_write()
    expect(vm("monitor"), 1, "lost its grant")
    run("kill", "-9", Path("/run/libvirt/qemu/rot.pid").read_text().strip())
    wait_until(lambda: "rot" not in run("virsh", "list"))
    expect(vm("monitor", CRM_meta_interval="0"), 1, "may still hold its writes")
    expect(vm("start"))
    assert writer.wait(30) != 0 and stored() == "a"


def check_revocation_of_a_busy_guest() -> None:
    """Its queued requests keep qemu from exiting, even when it is killed."""
    process = Path("/proc", Path("/run/libvirt/qemu/rot.pid").read_text().strip())
    expect(acquire(domain_xml("rot", disk_xml(1))))
    for request in ("aio_read 8k 4k", "aio_write -P 113 0 4k"):
        run("virsh", "qemu-monitor-command", "--hmp", "rot", f'qemu-io -d virtio-disk0/virtio-backend "{request}"')
    expect(vm("monitor"), 1, "lost its grant")
    run("kill", "-9", process.name)
    time.sleep(2)
    assert process.exists()
    assert vm("monitor", CRM_meta_interval="0").returncode in (0, 1), "a probe must find it active"
    expect(vm("monitor"), 1)
    expect(vm("stop"))
    wait_until(lambda: not process.exists())
    expect_detached()
    expect(vm("start"))
    assert stored() == "a"


def check_stop_without_a_target() -> None:
    target("standby", "stop")
    writer = queue_write()
    expect(initiator("stop"))
    expect(vm("stop"))
    assert writer.wait(30) != 0 and stored() == "a"
    expect_detached()


def check_failed_migration_without_grants() -> None:
    TARGET["grant_lun"], INITIATOR["grants"] = "", "false"
    target("standby", "start")
    target("active", "start")
    expect(initiator("start"))
    hook = ["/etc/libvirt/hooks/qemu.d/twinsite-multipath", "rot", "migrate", "begin", "-"]
    assert subprocess.check_output(hook, input=DOMAIN, text=True, timeout=60) == ""
    assert write("b").wait(30) == 0 and stored() == "b"
    assert len(list(Path("/sys/block").glob("sd*"))) == 2  # none for the other LUN
    expect(vm("stop"))
    expect_detached()


try:
    prepare_host()
    check_start()
    check_repair_and_growth()
    check_path_events()
    check_stop_during_standby()
    check_return_after_a_revocation()
    check_revocation_of_a_busy_guest()
    check_stop_without_a_target()
    check_failed_migration_without_grants()
except (AssertionError, OSError, subprocess.SubprocessError):
    for command in ("tail -60 /run/daemons.log", "iscsiadm -m session -P1", "dmsetup table", "ls -lR /dev/disk"):
        print(attempt(*command.split()).stdout)
    raise
print("all checks passed")
