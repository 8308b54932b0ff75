"""Persistent reservations on real LIO: across a restart, a crash and damage to the saved state."""

import os
from pathlib import Path

from grant_node import IQN, Result, agent, expect, run
from kernel_initiator import RESERVATION_CONFLICT, Session, can_log_in, prepare_node, set_role, write_secret

PASSWORD = "member-password"
MEMBERS = {f"iqn.2026-11.example:{name}": Path(f"/run/{name}.secret") for name in ("one", "two")}
TARGET = {"implementation": "lio", "iqn": IQN, "portals": "127.0.0.1", "luns": "0=/dev/drbd0 1=/dev/drbd1 2=/dev/drbd2",
          "grant_lun": "0", "reservation_luns": "1 2",
          "clients": " ".join(f"{name},1+2,user,{file}" for name, file in MEMBERS.items())}
RESET = Path(f"/run/twinsite/iscsi-target/{IQN}.reset-reservations")


def target(action: str) -> Result:
    return agent("iscsi-target", action, TARGET)


def stop() -> None:
    expect(target("stop"))
    set_role("secondary")  # nothing holds the volumes
    set_role("primary")


def saved_file(lun: int) -> Path:
    return Path(run("findmnt", "-no", "TARGET", "-O", "sync", "-t", "ext4").strip()) / "luns" / str(lun)


def reservation(lun: int) -> str:
    return next(Path("/sys/kernel/config/target/core").glob(f"iblock_*/*+lun{lun}/pr/res_pr_type")).read_text()


def restore_crash_image() -> None:
    stop()
    run("dd", "if=/run/image", "of=/dev/drbd0", "oflag=direct", "bs=1M")


def check_crash() -> None:
    one, two = (Session(name, PASSWORD) for name in MEMBERS)
    for lun, kind in ((2, "--prout-type=8"), (1, "--prout-type=5")):
        expect(one.scsi("sg_persist", "--out", "--register", "--param-sark=fedcba9876543210", lun=lun))
        expect(two.scsi("sg_persist", "--out", "--register", "--param-sark=2", lun=lun))
        expect(two.scsi("sg_persist", "--out", "--reserve", "--param-rk=2", kind, lun=lun))
    expect(one.scsi("sg_persist", "--out", "--preempt-abort", "--param-rk=fedcba9876543210", "--param-sark=2", "--prout-type=5"))
    run("dd", "if=/dev/drbd0", "of=/run/image", "iflag=direct", "bs=1M")  # what a power failure would leave
    expect(target("monitor"))
    restore_crash_image()
    expect(target("start"))
    expect(two.write(), RESERVATION_CONFLICT)
    expect(one.write())
    expect(two.write(2))
    assert ": Exclusive Access, All Registrants" in reservation(2)
    run("iscsiadm", "-m", "session", "--logout")


def check_stop_while_suspended() -> None:
    run("sync", "--file-system", str(saved_file(1)))  # a stop does wait for writes that are under way
    run("drbdsetup", "suspend-io", "0")
    expect(target("stop"))
    set_role("secondary")
    run("drbdsetup", "resume-io", "0")
    assert "twinsite" not in run("dmsetup", "ls")
    set_role("primary")
    expect(target("start"))
    assert "Registrants Only" in reservation(1)


def check_holder_without_password() -> None:
    name, file = next(iter(MEMBERS.items()))
    file.unlink()
    stop()
    expect(target("start"))
    assert "Registrants Only" in reservation(1) and not can_log_in(name) and not can_log_in(name, f"user%{PASSWORD}@")
    write_secret(file, PASSWORD)


def expect_reset_required() -> None:
    stop()
    expect(target("start"), 1, "damaged reservations")
    expect(target("monitor"), 7)
    RESET.touch()
    os.utime(RESET, (1, 1))  # expired
    expect(target("start"), 1, "damaged reservations")
    RESET.touch()
    expect(target("start"))
    assert reservation(1).startswith("No ") and not RESET.exists()


def check_damage() -> None:
    saved_file(1).write_text("")
    expect_reset_required()
    saved_file(1).unlink()
    expect_reset_required()
    assert "All Registrants" in reservation(2)
    for block in (512, 513):  # the list of LUNs, and the superblock
        restore_crash_image()
        run("dd", "if=/dev/zero", "of=/dev/drbd0", "oflag=direct", "bs=4k", "count=1", f"seek={block}")
        expect_reset_required()
    run("umount", str(saved_file(1).parents[1]))
    expect(target("monitor"), 1, "not being saved")


def check_outdated_reservations_do_not_return() -> None:
    restore_crash_image()
    expect(agent("iscsi-target", "start", {**TARGET, "reservation_luns": ""}))
    stop()
    expect(target("start"))
    assert reservation(1).startswith("No ")


prepare_node([512, 512, 512])
for secret in MEMBERS.values():
    write_secret(secret, PASSWORD)
set_role("primary", "--force")
expect(target("start"))
check_crash()
check_stop_while_suspended()
check_holder_without_password()
check_damage()
check_outdated_reservations_do_not_return()
stop()
print("all checks passed")
