"""One node of an ALUA target on real LIO and DRBD, as the kernel's initiator sees it."""

import re
from pathlib import Path

from grant_node import IQN, Result, acquire, agent, attempt, disk_xml, domain_xml, expect, initiator_in, run, wait_until
from kernel_initiator import NOT_READY, Session, can_log_in, prepare_node, set_role, write_secret

CLIENT, PASSWORD, SECRET = "iqn.2026-11.example:server", "first-password", Path("/run/client.secret")
TARGET = {"implementation": "lio", "iqn": IQN, "luns": "0=/dev/drbd0 1=/dev/drbd1 2=/dev/drbd2", "grant_lun": "0",
          "alua_portals": "a=127.0.1.1,127.0.1.2 b=127.0.0.1,127.0.0.2", "CRM_meta_on_node": "b",
          "portals": "", "emulate_tpu": "true", "clients": f"{CLIENT},1,user,{SECRET}"}
LIO = Path("/sys/kernel/config/target")
DEGRADED = 190


def standby(action: str) -> Result:
    return agent("iscsi-target", action, {**TARGET, "alua_role": "standby"})


def active(action: str, depth: int = 0) -> Result:
    return agent("iscsi-target", action, {**TARGET, "alua_role": "active"}, depth)


def group_states(session: Session) -> list[str]:
    """Of the peer's group and this node's. Older kernels also list the empty default group."""
    report = expect(session.scsi("sg_rtpg"))
    return re.findall(r"group id : 0x[12] .*\n.*access state : 0x0(.)", report)


def check_standby() -> Session:
    expect(standby("monitor"), 7)
    expect(standby("start"))
    expect(standby("monitor"))
    expect(active("monitor"), 7)
    session = Session(CLIENT, PASSWORD)
    assert (session.disk() / "queue/write_cache").read_text() == "write back\n"
    assert group_states(session) == ["0", "2"]
    expect(session.write(), NOT_READY, "standby")
    expect(attempt("dd", "if=/dev/dm-1", "of=/dev/null", "iflag=direct", "count=1"), 1, "Input/output error")
    assert session.scsi("sg_persist", "--out", "--register", "--param-sark=1").returncode != 0
    assert active("start").returncode != 0  # the mirror is not promoted
    expect(active("stop"))
    expect(standby("monitor"))
    return session


def check_switching(session: Session) -> None:
    set_role("primary", "--force")
    for result in (active("start"), active("start"), standby("start"), active("monitor", 10), standby("monitor")):
        expect(result)
    assert group_states(session) == ["2", "0"]
    expect(session.write())
    assert run("dd", "if=/dev/drbd1", "iflag=direct", "count=1", "status=none") == "x" * 512
    expect(session.scsi("sg_unmap", "--force", "--lba=2048", "--num=2048"))
    assert Path("/sys/block/drbd1/stat").read_text().split()[13] == "2048"  # discarded sectors
    assert attempt("drbdsetup", "secondary", "1").returncode != 0
    expect(active("stop"))
    set_role("secondary")
    expect(session.write(), NOT_READY, "standby")
    set_role("primary")
    expect(active("start"))
    expect(session.write())


def check_grant_revoked_during_standby() -> None:
    """Restoring the newer record stands in for the peer that issued a grant meanwhile."""
    def new_instance() -> str:
        expect(acquire(domain_xml("rot", disk_xml(2))))
        return initiator_in(Path("/run/granted.xml").read_text())

    current = new_instance()
    run("dd", "if=/dev/drbd0", "of=/run/record", "iflag=direct", "bs=2M", "count=1")
    stale = new_instance()
    expect(active("stop"))
    assert list(LIO.glob(f"iscsi/*/tpgt_*/acls/{stale}"))
    run("dd", "if=/run/record", "of=/dev/drbd0", "oflag=direct", "bs=2M")
    expect(active("start"))
    assert can_log_in(current, lun=2) and not can_log_in(stale, lun=2)
    expect(acquire(domain_xml("rosa", disk_xml(1))), 1, "external initiators")


def check_client(session: Session) -> None:
    assert can_log_in(CLIENT, f"user%{PASSWORD}@") and not can_log_in(CLIENT, f"user%{PASSWORD}@", 2)
    assert not can_log_in(CLIENT) and not can_log_in(CLIENT, "user%other-password@")
    SECRET.unlink()
    expect(active("monitor"), DEGRADED, "password of")
    write_secret(SECRET, "other-password")
    expect(active("monitor"))
    assert can_log_in(CLIENT, "user%other-password@") and not can_log_in(CLIENT, f"user%{PASSWORD}@")
    expect(session.write())


def check_volume_changes(session: Session) -> None:
    """SESSION could not log in again, because its password has changed."""
    before = dict(TARGET)
    TARGET.update(luns=before["luns"] + " 3=/dev/drbd3", clients=f"{CLIENT},1+3,user,{SECRET}")
    expect(active("monitor"), DEGRADED, "same luns")
    for result in (standby("reload-agent"), active("reload-agent"), active("monitor", 10)):
        expect(result)
    run("iscsiadm", "-m", "session", "--rescan")
    expect(session.scsi("sg_readcap", lun=3), 0, "length=4096")
    expect(session.write(3))
    for mib, action in ((13, "stop"), (14, "start")):
        expect(active(action))
        run("drbdsetup", "resize", "1", f"--size={mib}M", "--assume-peer-has-space")
        expect(standby("monitor"))
        expect(standby("monitor"))  # waits for the first one's resize
        expect(session.scsi("sg_readcap"), 0, f"{mib << 20} bytes")
    TARGET.update(before)
    expect(active("reload-agent"))
    run("drbdsetup", "secondary", "3")
    expect(session.write())
    run("iscsiadm", "-m", "session", "--logout")


def check_faults() -> None:
    state = next(LIO.glob("core/iblock_*/*+lun1/alua/local/alua_access_state"))
    state.write_text("2")
    expect(active("monitor"), 1, "instead of active")
    expect(active("stop"))
    state.write_text("0")
    expect(standby("monitor"), 1, "is not mapped")
    expect(active("start"))
    expect(standby("monitor"))


def check_interrupted_activation() -> None:
    """A table that was loaded but not resumed holds the mirror open."""
    expect(active("stop"))
    run("dmsetup", "load", Path("/sys/block/dm-1/dm/name").read_text().strip(), "--table", "0 8 linear /dev/drbd1 0")
    expect(active("monitor"), 1)
    expect(active("stop"))
    set_role("secondary")
    set_role("primary")
    expect(active("start"))


def check_removal() -> None:
    for result in (standby("stop"), active("stop"), standby("stop")):
        expect(result)
    expect(standby("monitor"), 7)
    set_role("secondary")
    assert "twinsite" not in run("dmsetup", "ls") and not list(Path("/run/twinsite/iscsi-target").glob("*.grants"))
    wait_until(lambda: "memfd" not in run("losetup"))


def check_first_node_without_grants() -> None:
    run("modprobe", "veth")
    run("ip", "link", "add", "fabric", "up", "type", "veth", "peer", "name", "switch")
    run("ip", "link", "set", "switch", "up")
    run("ip", "address", "add", "192.0.2.1/32", "dev", "fabric")
    TARGET.update(alua_portals="b=192.0.2.1 c=127.0.1.1", grant_lun="", clients="")
    expect(standby("start"))
    expect(active("start"), 1, "promoted")
    set_role("primary")
    expect(active("start"))
    expect(active("monitor", 10))
    run("ip", "link", "set", "switch", "down")
    wait_until(lambda: "NO-CARRIER" in run("ip", "link", "show", "fabric"))
    expect(active("monitor"), 1, "carrier")
    expect(active("start"), 1, "carrier")
    expect(standby("monitor"))


prepare_node([512, 512, 512, 4096])
write_secret(SECRET, PASSWORD)
server = check_standby()
check_switching(server)
check_grant_revoked_during_standby()
check_client(server)
check_volume_changes(server)
check_faults()
check_interrupted_activation()
check_removal()
check_first_node_without_grants()
check_removal()
print("all checks passed")
