"""The command `release-upgrade`: an earlier release's quick start, then docs/admin/upgrade.md while PostgreSQL commits."""

import argparse
import json
import shutil
from collections.abc import Callable
from pathlib import Path

from . import power, programs, stepwise
from .features.lab import GUEST, RECOVERY, VM, Lab, documented, require, wait_for
from .layout import SOURCE, STATE, current
from .process import run as run_program
from .quick_start import image
from .quick_start.hosts import Hosts
from .quick_start.page import Page
from .quick_start.scenario import TARGET

BACKUPS = "/mnt/backup/metro"
BACKED_UP_ROWS = STATE / "backed-up-rows.json"
NEW_PACKAGES = STATE / "new-packages"
# The options of crm_resource that name a parameter, and its value.
OWN_PARAMETERS = {
    (f"--resource {VM}", "migration_speed"): "900",
    (f"--resource {VM} --meta", "owner"): "accounting",
    ("--resource fence_rz1-b", "ipport"): "161",
}


def package(directory: Path, name: str) -> Path:
    found = list(directory.glob(f"{name}_*.deb"))
    require(len(found) == 1, f"{directory} has {len(found)} packages named {name}")
    return found[0]


def is_upgraded(lab: Lab, name: str) -> bool:
    version = run_program("dpkg-deb", "--field", package(NEW_PACKAGES, "twinsite"), "Version").stdout.strip()
    return version in lab.output("twinsite --version", lab.node(name)).split()


def undisturbed(lab: Lab, title: str, action: Callable[[], None]) -> None:
    boots = lab.hosts.boot_ids()
    with lab.uninterrupted(), lab.committing() as measure:
        measure(title, action, False)
    require(lab.hosts.boot_ids() == boots, f"{title}: a node was fenced")


def upgrade(lab: Lab, *names: str) -> None:
    def action() -> None:
        lab.hosts.run(f"NODE={','.join(names)}; {documented('upgrade.md', 'twinsite maintain')}")

    require(not any(is_upgraded(lab, name) for name in names), "a node already runs the new release")
    for node in lab.layout.nodes.values():
        lab.output("cp -rT /lab/state/new-packages /var/tmp/twinsite-upgrade && sync", node)
    undisturbed(lab, f"upgrade {', '.join(names)}", action)
    require(all(is_upgraded(lab, name) for name in names), "a node still runs the old release")


def old_cluster(lab: Lab) -> None:
    lab.hosts.provide_prerequisites(lab.image)
    for command in ("twinsite init", "twinsite deploy", "twinsite vm add"):
        lab.hosts.type(command)
    lab.wait_for_guest()
    for (options, name), value in OWN_PARAMETERS.items():
        lab.run(f"crm_resource {options} --set-parameter {name} --parameter-value {value}")
    lab.hosts.settle()


def old_backup(lab: Lab) -> None:
    def action() -> None:
        wait_for("rows to back up", lambda: len(lab.client.commits) >= 50, RECOVERY)
        BACKED_UP_ROWS.write_text(json.dumps(sorted(lab.client.stored_rows())))
        lab.run(f"mkdir -p /lab/state/backups /mnt/backup && ln -sfn /lab/state/backups {BACKUPS}")
        lab.run(f"twinsite backup {GUEST} --to {BACKUPS}")

    undisturbed(lab, "backup", action)


def first_half(lab: Lab) -> None:
    upgrade(lab, "rz2-a", "rz2-b")


def host_failure(lab: Lab) -> None:
    """The LUN and its VM go from the old release to the new one, and back."""
    victim = lab.hosts.location(TARGET)
    restarts = lab.host() is victim

    def wait_until_in(site: str) -> None:
        wait_for(f"the LUN and the VM to run in {site}",
                 lambda: lab.hosts.location(TARGET).site == lab.host().site == site, RECOVERY)

    def fail() -> None:
        power.switch(victim, "off")
        if restarts:
            lab.client.reconnect()
        wait_until_in("rz2")

    def fail_back() -> None:
        lab.repair()
        wait_until_in("rz1")

    lab.hosts.admin = lab.node("rz2-a")
    with lab.committing() as measure:
        measure("storage host failure", fail, restarts)
        require(victim.name in lab.run("twinsite status", lab.hosts.admin, status=1), "status does not report the failure")
        measure("failback", fail_back, False)
    lab.hosts.admin = lab.admin


def second_half(lab: Lab) -> None:
    """The old command upgrades its own node, and the new one the last."""
    upgrade(lab, "rz1-a")
    upgrade(lab, "rz1-b")


def configuration(lab: Lab) -> None:
    def action() -> None:
        require("[setting-recommended]" in lab.run("twinsite check"), "check recommends none of the new settings")
        for command in ("twinsite sync", "twinsite apply"):
            lab.type("upgrade.md", command)

    undisturbed(lab, "sync and apply", action)
    for (options, name), value in OWN_PARAMETERS.items():
        require(lab.run(f"crm_resource {options} --get-parameter {name}").strip() == value, f"{name} has changed")
    for command in ("sync", "plan", "status", "check --live"):
        lab.run(f"twinsite {command}")


def restore(lab: Lab) -> None:
    saved, newest = set(json.loads(BACKED_UP_ROWS.read_text())), max(lab.client.stored_rows())
    for command in (f"vm stop {GUEST}", f"restore {GUEST} --from {BACKUPS}", f"vm start {GUEST}"):
        lab.run(f"twinsite {command} --yes")
    lab.wait_for_guest()
    rows, corruption = lab.client.stored_rows(), lab.client.corruption()
    require(saved <= rows, f"the restore lacks {len(saved - rows)} of {len(saved)} rows")
    require(newest not in rows, "the disk was not restored")
    require(not corruption, f"pg_amcheck: {corruption}")
    print(f"\nRESULT restore: all {len(saved)} rows of the old backup; pg_amcheck is clean", flush=True)


STEPS = (old_cluster, old_backup, first_half, host_failure, second_half, configuration, restore)


def add_options(command: argparse.ArgumentParser) -> None:
    command.add_argument("--to", type=Path, required=True, metavar="DIRECTORY", help="the packages to upgrade to")
    stepwise.add_options(command, "release-upgrade", STEPS)


def run(arguments: argparse.Namespace, lab_command: stepwise.LabCommand) -> None:
    require(bool(arguments.packages), "--packages must name the directory with the earlier release")
    old_lab = package(Path(arguments.packages), "twinsite-lab")
    new = [package(arguments.to, name) for name in programs.PACKAGES]
    guest = image.ensure()
    if not arguments.reuse:
        stepwise.boot(arguments, lab_command, json.loads((SOURCE / "config/stock-hosts.json").read_text()), "--stock")
    NEW_PACKAGES.mkdir(exist_ok=True)
    for file in new:
        shutil.copy(file, NEW_PACKAGES)
    run_program("dpkg-deb", "--extract", old_lab, STATE / "old-lab")
    page = Page((STATE / "old-lab/usr/share/twinsite-lab/quick-start.md").read_text())
    stepwise.play(arguments, lab_command, Lab(Hosts(current(), page), guest), stepwise.selected(arguments, STEPS))
