"""A scheduled backup of the guest under load, and its restore into a new cluster as docs/admin/backup.md describes it."""

import json
import shutil
from collections.abc import Callable
from pathlib import Path

from .. import network, remote
from ..layout import STATE, LabError, current
from . import page
from .client import Client
from .hosts import Hosts, wait_for
from .image import Image

DIRECTORY = "/lab/state/backups"
TOPOLOGY = "/etc/twinsite/topology.json"
BOOT = 600  # seconds


def run_timer(hosts: Hosts) -> None:
    """Makes the timer elapse now instead of at the next quarter of an hour, and waits for its service."""
    def service(name: str) -> str:
        return str(remote.call(hosts.admin, f"systemctl show twinsite-backup.service --value -p {name}").stdout.strip())

    previous, overrides = service("ExecMainExitTimestampMonotonic"), "/run/systemd/system/twinsite-backup.timer.d"
    remote.call(hosts.admin, f"mkdir -p {overrides} && cat >{overrides}/now.conf",
                input="[Timer]\nOnActiveSec=1\nAccuracySec=1\n")
    hosts.run("systemctl daemon-reload && systemctl restart twinsite-backup.timer")
    wait_for("the scheduled backup", lambda: service("ExecMainExitTimestampMonotonic") not in (previous, "0"), BOOT)
    hosts.run("systemctl list-timers twinsite-backup.timer; journalctl -u twinsite-backup.service -n 30")
    if service("ExecMainStatus") != "0":
        raise LabError("twinsite-backup.service failed")


class Recovery:
    def __init__(self, storage: Path) -> None:
        self.saved = storage / "backups"  # outlives the lab
        self.rows = storage / "rows.json"

    def back_up(self, hosts: Hosts, client: Client) -> None:
        wait_for("rows to back up", lambda: len(client.commits) >= 50, BOOT)
        self.rows.write_text(json.dumps(sorted(client.stored_rows() | {commit.number for commit in client.commits.copy()})))
        for old in (self.saved, STATE / "backups"):
            shutil.rmtree(old, ignore_errors=True)
        (STATE / "backups").mkdir()
        hosts.run(f"""jq '.backup.to = "{DIRECTORY}"' {TOPOLOGY} >scheduled && cp scheduled {TOPOLOGY} && twinsite sync --yes""")
        run_timer(hosts)
        hosts.run(f"twinsite restore db --from {DIRECTORY} --list | grep frozen")
        hosts.run("""twinsite --json status | jq -en 'input.findings | all(.code != "vm-backup-overdue")'""")
        shutil.copytree(STATE / "backups", self.saved)

    def restore(self, image: Image, prepare: Callable[[Hosts], None] = lambda hosts: hosts.provide_prerequisites(None)) -> None:
        """Runs on stock hosts that have just booted."""
        hosts = Hosts(current(), page.Page(page.PATH.read_text()))
        prepare(hosts)
        shutil.copytree(self.saved, STATE / "backups")
        for line in (
            f"twinsite restore db --from {DIRECTORY} --config-to saved",
            f"install -D -m 644 saved/topology-without-vms.json {TOPOLOGY}",
            "twinsite deploy --yes",
            f"twinsite restore --all --from {DIRECTORY} --yes",
        ):
            hosts.run(line)
        client = Client(image, network.database_port())  # not started: it must not write the rows again
        wait_for("PostgreSQL to start", client.stored_rows, BOOT)
        rows = set(json.loads(self.rows.read_text()))
        lost, corruption = rows - client.stored_rows(), client.corruption()
        if lost or corruption:
            raise LabError(f"the restore lacks {len(lost)} of {len(rows)} rows; pg_amcheck: {corruption or 'clean'}")
        print(f"\nThe new cluster has all {len(rows)} rows committed before the backup; pg_amcheck is clean.", flush=True)
