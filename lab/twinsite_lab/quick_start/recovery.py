"""A backup of the guest under load, and its restore into a new cluster as docs/admin/backup.md describes it."""

import shutil
from pathlib import Path

from .. import network
from ..layout import STATE, LabError, current
from . import page
from .client import Client
from .hosts import Hosts, wait_for
from .image import Image

DIRECTORY = "/lab/state/backups"
BOOT = 600  # seconds


class Recovery:
    def __init__(self, storage: Path) -> None:
        self.saved = storage / "backups"  # outlives the lab
        self.rows: set[int] = set()

    def back_up(self, hosts: Hosts, client: Client) -> None:
        wait_for("rows to back up", lambda: len(client.commits) >= 50, BOOT)
        self.rows = {commit.number for commit in client.commits.copy()}
        (STATE / "backups").mkdir()
        hosts.run(f"twinsite backup db --to {DIRECTORY}")
        shutil.move(STATE / "backups", self.saved)

    def restore(self, image: Image) -> None:
        """Runs on stock hosts that have just booted."""
        hosts = Hosts(current(), page.Page(page.PATH.read_text()))
        hosts.provide_prerequisites(image)
        shutil.move(self.saved, STATE / "backups")
        for line in (
            f"twinsite restore db --from {DIRECTORY} --config-to saved",
            "mkdir -p /etc/twinsite && jq '.vms = {}' saved/topology.json >/etc/twinsite/topology.json",
            "for file in $(jq -r '.pdus[].snmp.secret_file' saved/topology.json); do cp -u pdu.secret $file; done",
            "twinsite deploy --yes",
            f"twinsite restore db --from {DIRECTORY} --to rz1/db --yes",
            "cp saved/*-cidata.iso /var/lib/libvirt/images/",
            "twinsite vm add db --lun rz1/db --config saved/db.xml --yes",
        ):
            hosts.run(line)
        client = Client(image, network.database_port())  # not started: it must not write the rows again
        wait_for("PostgreSQL to start", client.stored_rows, BOOT)
        lost, corruption = self.rows - client.stored_rows(), client.corruption()
        if lost or corruption:
            raise LabError(f"the restore lacks {len(lost)} of {len(self.rows)} rows; pg_amcheck: {corruption or 'clean'}")
        print(f"\nThe new cluster has all {len(self.rows)} rows committed before the backup; pg_amcheck is clean.", flush=True)
