"""A scheduled backup under load, test restores, a single file, and the way back from restic, as backup.md has them."""

import json
from typing import Any

from ..layout import STATE
from ..life_cycle.cluster import TOPOLOGY
from ..quick_start.recovery import run_timer
from .lab import GUEST, RECOVERY, Lab, documented, once, require, wait_for

PAGE = "backup.md"
STORE = "/lab/state/metro"
RESTIC = "export RESTIC_REPOSITORY_FILE=/root/restic.url RESTIC_PASSWORD_FILE=/root/restic.key"
ROWS = STATE / "backed-up-rows.json"
LEFTOVERS = "virsh list --all --name | grep ^test-; ls /var/lib/libvirt/images | grep test-; grep twinsite-test /proc/mounts"


def adapted(start: str) -> str:
    line: str = documented(PAGE, start)
    return line.replace("/mnt/backup/metro", STORE).replace("web", GUEST).replace("/var/tmp/offsite", "/lab/state/offsite")


def vm_status(lab: Lab, name: str) -> dict[str, Any]:
    return dict(lab.query(f"vm show {name}"))


def require_no_leftovers(lab: Lab) -> None:
    wait_for("the test guest to be removed", lambda: not lab.output(f"{LEFTOVERS}; true"), 60)


def scheduled(lab: Lab) -> None:
    """One run of the timer makes the backup, its off-site copy and its test restore."""
    lab.provide_guest()
    lab.output(f"mkdir -p {STORE}; echo /lab/state/restic >restic.url; echo example >restic.key")
    once("restic", lambda: lab.type(PAGE, "restic --repository-file"))
    settings = ", ".join(documented(PAGE, start) for start in ('"test":', '"offsite":'))
    check = lab.in_guest("ls /usr/lib/postgresql/*/bin/pg_isready").strip()
    edit = f'.backup = {{"to": "{STORE}", "keep_monthly": 12, {settings}}} | .vms.{GUEST}.guest_check = ["{check}"]'

    def back_up() -> None:
        wait_for("rows to back up", lambda: len(lab.client.commits) >= 50, RECOVERY)
        ROWS.write_text(json.dumps(sorted(lab.client.stored_rows())))
        # Only now, because the timer may also fire by itself.
        lab.run(f"jq '{edit}' {TOPOLOGY} >edited && cat edited >{TOPOLOGY} && twinsite sync --yes")
        run_timer(lab.hosts)

    with lab.committing() as measure:
        measure("backup, copy and test under load", back_up, False)
    shown = vm_status(lab, GUEST)
    require(shown["last_restore_test"] >= shown["last_offsite_backup"] == shown["last_backup"] > 0, "it is not all recorded")
    require("restore tested 0 d ago" in lab.run("twinsite status || true"), "status lacks the test")
    lab.run("twinsite status --output prometheus | grep '^ha_cluster.*last_restore_test'")
    require("No backup is due" in lab.run("twinsite backup --scheduled"), "something is repeated")
    require_no_leftovers(lab)


def killed_test(lab: Lab) -> None:
    lab.output(f"nohup {adapted('twinsite restore web --from /mnt/backup/metro --test')} >test.log 2>&1 & echo $! >test.pid")
    wait_for("the test guest", lambda: lab.output("virsh list --name | grep ^test-"), RECOVERY, interval=1)
    domain = lab.run("virsh dumpxml $(virsh list --name | grep ^test-)")
    require("<interface" not in domain and "iscsi" not in domain, "the test guest can reach production")
    lab.output("kill -9 $(cat test.pid)")
    require_no_leftovers(lab)


def unbootable(lab: Lab) -> None:
    """With UEFI and a TPM, whose saved state the test guest gets."""
    once("blank", lambda: lab.run("twinsite vm add blank --site rz2 --memory 128M --disk-size 16M --bridge none "
                                  "--firmware uefi --tpm --yes && twinsite vm stop blank --force --yes"))
    lab.run(f"twinsite backup blank --to {STORE}")
    refusal = lab.run(f"twinsite restore blank --from {STORE} --test --boot-timeout 20", status=1)
    require("the guest agent does not respond after 20 s" in refusal, "the failure is not explained")
    require("restore-test-failed" in lab.findings(), "status does not report the failure")
    require_no_leftovers(lab)
    lab.run(f"twinsite restore blank --from {STORE} --test --check /bin/true")
    require("restore-test-failed" not in lab.findings(), "a check that passed has not cleared the failure")
    lab.run("twinsite vm remove blank --confirm blank --delete-data --yes")


def single_file(lab: Lab) -> None:
    """debugfs stands in for libguestfs, which needs a VM of its own."""
    lab.output(f"({adapted('mkdir web && twinsite restore')} & echo $! >mount.pid) >mount.log 2>&1 </dev/null")
    wait_for("the mount", lambda: lab.output(f"ls {GUEST}/vda.img"), 60, interval=1)
    saved = lab.output(f"debugfs -c -R 'cat /etc/inittab' '{GUEST}/vda.img?offset=1048576'")
    lab.output(f"umount {GUEST} && rmdir {GUEST}")
    require(saved == lab.in_guest("cat /etc/inittab").strip() != "", "the file differs")
    print(f"\nRESULT /etc/inittab was read from the backup: {len(saved)} bytes", flush=True)


def from_off_site(lab: Lab) -> None:
    lab.run(f"twinsite vm remove {GUEST} --confirm {GUEST} --delete-data --yes && rm -r {STORE}")
    lab.run(f"{RESTIC}; {adapted('restic restore latest')}")
    lab.run(adapted("twinsite restore web --from /var/tmp/offsite"))
    lab.wait_for_guest()
    rows = set(json.loads(ROWS.read_text()))
    lost, corruption = rows - lab.client.stored_rows(), lab.client.corruption()
    require(not lost and not corruption, f"the restore lacks {len(lost)} of {len(rows)} rows; pg_amcheck: {corruption}")
    print(f"\nRESULT all {len(rows)} rows came back from restic; pg_amcheck is clean", flush=True)


def stop(lab: Lab) -> None:
    lab.run(f"jq 'del(.backup)' {TOPOLOGY} >edited && cat edited >{TOPOLOGY} && twinsite sync --yes")
    lab.run(f"twinsite vm stop {GUEST} --force --yes")


STEPS = (scheduled, killed_test, unbootable, single_file, from_off_site, stop)
