"""A UEFI variable and a TPM value that a guest has written, through everything that can happen to its VM."""

import re

from ..layout import SOURCE, STATE
from ..process import run
from .lab import RECOVERY, Lab, once, require, wait_for

BACKUPS = "/root/efi-backups"
MIB = 1 << 20
TPM_SLOTS = (MIB, 3 * MIB)  # offsets on the firmware volume


def send(lab: Lab, key: str, vm: str = "efi") -> list[tuple[int, int]]:
    """Types KEY on the console of lab/guest/efi/counter.c. Returns the counters that it prints."""
    shown = lab.output(
        f"rm -f /tmp/efi; (printf '{key}'; timeout 15 sh -c 'until grep -qsa \"tpm=...\" /tmp/efi; do sleep 0.2; done') | "
        f"timeout 30 twinsite vm console {vm} --force --stdio >/tmp/efi; cat -v /tmp/efi")
    return [(int(uefi), int(tpm)) for uefi, tpm in re.findall(r"uefi=(\d{3}) tpm=(\d{3})", shown)]


def counters(lab: Lab, vm: str = "efi") -> tuple[int, int]:
    seen: list[tuple[int, int]] = []

    def answers() -> bool:
        seen.extend(send(lab, "?", vm))
        return bool(seen)

    wait_for(f"the console of {vm}", answers, RECOVERY)
    print(f"{vm}: the UEFI variable and the TPM value are {seen[-1]}", flush=True)
    return seen[-1]


def expect(lab: Lab, values: tuple[int, int], vm: str = "efi") -> None:
    require(counters(lab, vm) == values, f"{vm} should have {values}")


def increment(lab: Lab, vm: str = "efi") -> tuple[int, int]:
    uefi, tpm = counters(lab, vm)
    written = uefi + 1, tpm + 1
    if written not in send(lab, "+", vm):
        expect(lab, written, vm)
    return written


def hide_smm_firmware(lab: Lab) -> None:
    """OVMF with SMM needs whole MiB of memory, but lab/node/virt-install adds 8 KiB. An empty descriptor masks Debian's."""
    for node in lab.layout.nodes.values():
        lab.output("cd /usr/share/qemu/firmware && mkdir -p /etc/qemu/firmware && "
                   "grep -l requires-smm *.json | (cd /etc/qemu/firmware && xargs touch) && sync", node)


def create(lab: Lab) -> None:
    hide_smm_firmware(lab)
    run(SOURCE / "guest/efi/build", STATE / "efi")
    lab.output("qemu-img convert fat:12:/lab/state/efi /root/efi.raw")
    once("tpm-add", lambda: lab.run("twinsite vm add efi --site rz2 --memory 128M --cpus 1 --disk-size 32M --bridge none "
                                    "--image /root/efi.raw --firmware uefi --tpm --yes"))
    increment(lab)


def deploy(lab: Lab) -> None:
    before = counters(lab)
    require("vm-tied-to-host" not in str(lab.query("check")), "check reports state that does not fail over")
    lab.type("quick-start.md", "twinsite deploy")
    expect(lab, before)


def migrate(lab: Lab) -> None:
    before = counters(lab)
    other = "rz2-a" if lab.hosts.location("vm_efi").name == "rz2-b" else "rz2-b"
    lab.run(f"twinsite vm migrate efi --to {other} --yes")
    expect(lab, before)


def power_cut(lab: Lab) -> None:
    """The host also serves the LUN, so the state must come from the other replica."""
    host = lab.node("rz2-a")
    if lab.hosts.location("vm_efi").name != host.name:
        migrate(lab)
    written = increment(lab)
    lab.power_off(host)
    wait_for("the VM to restart", lambda: lab.hosts.location("vm_efi").name != host.name, RECOVERY)
    expect(lab, written)
    lab.repair()
    lab.hosts.wait_for_failback()


def move_disk(lab: Lab) -> None:
    lab.run("twinsite move disk efi --to rz1 --yes")
    lab.hosts.settle()
    volumes = lab.output("jq -c '.vms.efi.luns | sort' /etc/twinsite/topology.json")
    require(volumes == '["rz1/efi","rz1/efi-firmware"]', f"the VM uses {volumes}")
    increment(lab)


def restore(lab: Lab) -> None:
    saved = counters(lab)
    lab.run(f"mkdir -p {BACKUPS} && twinsite backup efi --to {BACKUPS}")
    increment(lab)
    lab.run("twinsite vm stop efi --yes")
    lab.run(f"twinsite restore efi --from {BACKUPS} --yes")
    lab.run("twinsite vm start efi --yes")
    expect(lab, saved)


def damage(lab: Lab) -> None:
    """Damaged and empty TPM state fail the start and stay as they are, until a snapshot is rolled back."""
    saved = increment(lab)
    lab.run("twinsite vm stop efi --yes")
    once("tpm-snapshot", lambda: lab.run("twinsite snapshot create efi intact"))
    device = lab.output("""jq -r '.luns.rz1.volumes["efi-firmware"].device' /etc/twinsite/topology.json""")
    checksum = f"dd if={device} bs=1M count=4 iflag=direct status=none | sha256sum"
    for reason, source, offset, length in (("damaged", "urandom", 512, 512), ("empty", "zero", 0, MIB)):
        for slot in TPM_SLOTS:
            lab.run(f"dd if=/dev/{source} of={device} bs={length} count=1 seek={slot + offset}B conv=nocreat oflag=direct")
        before = lab.output(checksum)
        require(f"TPM state is {reason}" in lab.run("twinsite vm start efi --yes", status=1), "the reason is not shown")
        require(lab.output(checksum) == before, "the failed start has changed the volume")
    lab.run("twinsite snapshot rollback efi intact --yes")
    lab.run("twinsite vm start efi --yes")
    expect(lab, saved)
    lab.run("twinsite snapshot remove efi intact --yes")


def clone(lab: Lab) -> None:
    uefi, tpm = counters(lab)
    lab.run("twinsite volume add rz1/efi2 --size 48M --yes")
    once("tpm-clone", lambda: lab.run("twinsite clone efi efi2 --to rz1/efi2 --yes"))
    expect(lab, (uefi, 0), "efi2")
    increment(lab, "efi2")  # a missing TPM also reads as 0
    lab.run("twinsite vm stop efi2 --yes")
    expect(lab, (uefi, tpm))


def move_stopped_disk(lab: Lab) -> None:
    """Each LUN has its own CHAP user, which is not tried before the next start."""
    written = increment(lab)
    lab.run("twinsite vm stop efi --yes")
    lab.run("twinsite move disk efi --to rz2/efi --yes")
    lab.run("twinsite vm start efi --yes")
    expect(lab, written)


def stop(lab: Lab) -> None:
    lab.run("twinsite vm stop efi --yes")
    for node in lab.layout.nodes.values():
        require("twinsite-firmware-state" not in lab.output("cat /proc/mounts", node), f"{node.name} still has the state")


STEPS = (create, deploy, migrate, power_cut, move_disk, restore, damage, clone, move_stopped_disk, stop)
