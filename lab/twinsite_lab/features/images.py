"""The small guest's image on a datastore through the disk commands and a hung mount."""

from .counter import Counter
from .datastore import ON_FILE, STORE, create, guest, migrate, run_once
from .lab import Lab, require, wait_for

ADDRESS = "10.77.2.111"


def disks(lab: Lab) -> None:
    host = lab.hosts.location(f"vm_{ON_FILE}")
    lab.run(f"twinsite move disk {ON_FILE} --to {host.site} --yes")
    lab.run(f"rm {STORE}/{ON_FILE}.qcow2 && twinsite move disk {ON_FILE} --to store --yes")
    Counter(lab, ON_FILE).verify()
    other = next(node for node in lab.layout.nodes.values() if node.site != host.site)
    require("lock" in lab.run(f"qemu-io -c 'write 0 512' {STORE}/{ON_FILE}.qcow2", other, status=1), "no lock was reported")
    lab.run(f"twinsite volume grow store/{ON_FILE}.qcow2 --size 24M --yes")


def reports(lab: Lab) -> None:
    require("% used" in lab.run("twinsite status || true"), "the status lacks the usage")
    server = lab.hosts.location("target_store").name
    require("store" in lab.run(f"twinsite whatif --live --fail node:{server}"), "the prediction lacks the datastore")
    errors = [each for each in lab.query("check --live")["findings"] if each["severity"] == "error"]
    require(not errors, f"the check found errors: {errors}")


def backup(lab: Lab) -> None:
    image, backups = f"{STORE}/{ON_FILE}.qcow2", "/root/datastore-backups"
    lab.run(f"mkdir -p {backups} && twinsite backup {ON_FILE} --to {backups}")
    lab.run(f"twinsite restore {ON_FILE} --from {backups} --to spare/old.qcow2 --yes")
    lab.run(f"twinsite vm stop {ON_FILE} --force --yes && cp {image} /root/expected.qcow2")
    lab.run(f"twinsite backup {ON_FILE} --to {backups} && twinsite snapshot create {ON_FILE} before")
    compare = f"qemu-img compare {image} /root/expected.qcow2"
    lab.run(f"qemu-io -c 'write 0 8M' {image} && twinsite snapshot rollback {ON_FILE} before --yes && {compare}")
    lab.run(f"rm {image} && twinsite restore {ON_FILE} --from {backups} --yes && {compare}")
    lab.run(f"twinsite snapshot remove {ON_FILE} before --yes && twinsite vm start {ON_FILE} --yes")
    Counter(lab, ON_FILE).verify()
    for node in lab.layout.nodes.values():
        require("twinsite-image" not in lab.output("ls /var/tmp /dev/mapper", node), f"an export remains on {node.name}")


def hung_mount(lab: Lab) -> None:
    """Only the guest's host loses the server. A monitor or stop that timed out would be in the CIB, or fence the host."""
    resource = f"vm_{ON_FILE}"
    victim = lab.node(f"{lab.hosts.location(resource).site}-b")
    migrate(lab, ON_FILE, victim)
    boots = lab.hosts.boot_ids()
    lab.run(f"ip neighbor replace {ADDRESS} dev storage0 lladdr 02:00:00:00:00:01", victim)
    try:
        wait_for("the finding", lambda: "datastore-unavailable" in lab.findings(), 60)
        wait_for("the guest to restart elsewhere", lambda: lab.hosts.location(resource) is not victim, 180)
        Counter(lab, ON_FILE).wait_for_writes()
        timeouts = lab.hosts.status().findall(f"./failures/failure[@node='{victim.name}'][@status='Timed Out']")
        require(not timeouts, f"actions timed out: {[each.get('op_key') for each in timeouts]}")
        require(lab.hosts.boot_ids() == boots, "a node was fenced")
    finally:
        lab.run(f"ip neighbor flush to {ADDRESS} nud all", victim)
    wait_for("the finding to clear", lambda: "datastore-unavailable" not in lab.findings(), 60)
    lab.output(f"crm_resource --cleanup --resource {resource}")
    lab.hosts.settle()
    Counter(lab, ON_FILE).verify()


def stop(lab: Lab) -> None:
    lab.run(f"twinsite vm stop {ON_FILE} --force --yes")
    run_once(lab, "remove", "twinsite lun remove spare --confirm spare --delete-data --yes")
    for node in lab.layout.nodes.values():
        require("spare" not in lab.output("cat /proc/mounts", node), f"a mount remains on {node.name}")


STEPS = (create, guest, hung_mount, reports, disks, backup, stop)
