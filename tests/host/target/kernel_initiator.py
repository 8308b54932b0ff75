"""open-iscsi sessions and a DRBD resource without a peer, on one node of lab/node-run --full."""

import os
import subprocess
from pathlib import Path

from grant_node import IQN, KEY, Result, attempt, run, wait_until

# Exit codes of sg3_utils.
NOT_READY, RESERVATION_CONFLICT = 2, 24


def write_secret(path: Path, text: str) -> None:
    path.parent.mkdir(exist_ok=True)
    path.touch(0o600)
    path.write_text(text + "\n")


def prepare_node(block_sizes: list[int]) -> None:
    """Leaves the resource red as Secondary, with a volume of 12 MiB for each block size."""
    write_secret(KEY, os.urandom(32).hex())
    run("modprobe", "-a", "loop", "sd_mod", "iscsi_tcp")
    run("modprobe", "drbd", "usermode_helper=/bin/true")
    run("drbdsetup", "new-resource", "red")
    for number, size in enumerate(block_sizes):
        minor = str(number)
        disk = run("losetup", "--find", "--show", f"--offset={16 * number}M", "--sizelimit=16M", "/dev/ubda").strip()
        run("drbdmeta", "--force", minor, "v08", disk, "internal", "create-md")
        run("losetup", f"--sector-size={size}", disk)
        run("drbdsetup", "new-minor", "red", minor, minor)
        run("drbdsetup", "attach", minor, disk, disk, "internal", "--size=12M")
    Path("/etc/iscsi/initiatorname.iscsi").write_text("InitiatorName=iqn.2026-11.example:host\n")
    subprocess.run(["iscsid"], check=True, timeout=60, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)


def set_role(*role: str) -> None:
    for device in Path("/sys/block").glob("drbd*"):
        run("drbdsetup", role[0], device.name.removeprefix("drbd"), *role[1:])


def can_log_in(name: str, login: str = "", lun: int = 1) -> bool:
    return "TWINSITE" in attempt("iscsi-inq", "-i", name, f"iscsi://{login}127.0.0.1/{IQN}/{lun}").stdout


class Session:
    def __init__(self, name: str, password: str = "") -> None:
        iface = os.urandom(4).hex()
        self.node = ("iscsiadm", "-m", "node", "-T", IQN, "-p", "127.0.0.1:3260,1", "-I", iface)
        run("iscsiadm", "-m", "iface", "-I", iface, "-o", "new")
        run("iscsiadm", "-m", "iface", "-I", iface, "-o", "update", "-n", "iface.initiatorname", "-v", name)
        run(*self.node, "-o", "new")
        if password:
            for key, value in (("authmethod", "CHAP"), ("username", "user"), ("password", password)):
                run(*self.node, "-o", "update", "-n", f"node.session.auth.{key}", "-v", value)
        run(*self.node, "--login")
        sessions = Path("/sys/class/iscsi_session").iterdir()
        self.sysfs = next(each for each in sessions if (each / "ifacename").read_text().strip() == iface)

    def disk(self, lun: int = 1) -> Path:
        """Its directory in sysfs."""
        pattern = f"device/target*/*:{lun}/block/*/queue"
        wait_until(lambda: list(self.sysfs.glob(pattern)))
        return next(self.sysfs.glob(pattern)).parent

    def scsi(self, *argv: str, lun: int = 1) -> Result:
        """Runs a program of sg3_utils when the session is connected and has no unit attention left."""
        device = f"/dev/{self.disk(lun).name}"
        wait_until(lambda: attempt("sg_turs", device).returncode in (0, NOT_READY, RESERVATION_CONFLICT))
        return attempt(*argv, device)

    def write(self, lun: int = 1) -> Result:
        """Fills the first block with the letter x."""
        Path("/run/block").write_text("x" * 4096)
        Path("/run/write10").write_text("2a 00 00 00 00 00 00 00 01 00\n")
        size = (self.disk(lun) / "queue/logical_block_size").read_text().strip()
        return self.scsi("sg_raw", "-s", size, "-i", "/run/block", "--cmdfile=/run/write10", lun=lun)
