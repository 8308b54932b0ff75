"""Lists, migrates, stops and starts the guest from a node in the other site."""

from .. import remote, slow
from .lab import GUEST, Lab, require, wait_for

PAGE = "vms.md"
POWER_BUTTON = "/etc/acpi/PWRF/00000080"


def typed(lab: Lab, start: str, status: int = 0) -> str:
    return lab.type(PAGE, start, on=lab.layout.node("rz2-b"), status=status)


def expect(lab: Lab, state: str, node: str | None = None) -> None:
    lab.hosts.settle()
    vm = next(each for each in lab.query("vm list")["vms"] if each["name"] == GUEST)
    require(vm["state"] == state and node in (None, vm["node"]), f"expected {state} on {node}, found {vm}")
    configuration = remote.call(lab.admin, "cibadmin --query --scope configuration").stdout
    require("cli-prefer" not in configuration and "twinsite.lease" not in configuration, "a temporary entry remains in the CIB")


def listings(lab: Lab) -> None:
    for command, text in (("vm list", "running"), ("vm show", "serial, vnc"), ("vm load", "HOUR"),
                          ("lun list", "rz1-a: up to date"), ("volume list", "ALLOCATED"), ("node list", "FREE")):  # fmt: skip
        require(text in typed(lab, f"twinsite {command}"), f'"{command}" does not show "{text}"')


def migrations(lab: Lab) -> None:
    target = lab.layout.node("rz1-b")
    slow.set_unfit(target, True)
    try:
        wait_for("rz1-b to be unready", lambda: "twinsite-readiness-reason" in attributes(lab, "rz1-b"), 120)
        require("br0" in typed(lab, "twinsite vm migrate db --to", 1), "the refusal is not explained")
    finally:
        slow.set_unfit(target, False)
    lab.hosts.wait_for_failback()
    expect(lab, "running", "rz1-a")
    wait_for("rz1-a to be settled", lambda: "twinsite-settled" in attributes(lab), 120)
    typed(lab, "pcs resource move")
    expect(lab, "running", "rz1-b")
    typed(lab, "twinsite vm migrate db --yes")
    expect(lab, "running", "rz1-a")


def attributes(lab: Lab, node: str = "rz1-a") -> list[str | None]:
    return [each.get("name") for each in lab.hosts.status().iterfind(f"node_attributes/node[@name='{node}']/attribute")]


def ignored_shutdown(lab: Lab) -> None:
    lab.in_guest(f"chmod -x {POWER_BUTTON}")
    try:
        require("--force" in lab.run(f"twinsite vm stop {GUEST} --timeout 8 --yes", status=1), "no remedy is shown")
    finally:
        lab.in_guest(f"chmod +x {POWER_BUTTON}")
    expect(lab, "running", "rz1-a")


def run(lab: Lab) -> None:
    listings(lab)
    lab.run(f"twinsite vm migrate {GUEST} --to rz1-a --yes")
    with lab.uninterrupted():
        migrations(lab)
        ignored_shutdown(lab)
    typed(lab, "twinsite vm stop db --yes")
    expect(lab, "stopped")
    typed(lab, "twinsite vm start")
    typed(lab, "twinsite vm restart db --force")  # while it boots, which saves a minute
    expect(lab, "running", "rz1-a")
