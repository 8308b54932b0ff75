"""cell.py KIND COMMAND: runs one disk command against all rules, and prints the result as JSON. Runs in the Debian root."""

import json
import re
import sys
from collections.abc import Callable
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from programs import run
from world import MIB, TOPOLOGY, World, sample

COMMANDS = {}
NEW_VM = ["vm", "add", "new", "--like", "web", "--no-start"]


@dataclass
class Case:
    words: list
    expected: dict = field(default_factory=dict)  # the contents of disks afterwards; zeros may follow them
    destroys: str = ""  # the disk that is overwritten or deleted
    allocates: bool = False
    source: str = ""  # a file that the data comes from
    verify: Callable = lambda: True


def command(title):
    def register(function):
        COMMANDS[title] = function
        return function

    return register


def image():
    Path("image.raw").write_bytes(sample(3))
    run("qemu-img", "convert", "-f", "raw", "-O", "qcow2", "image.raw", "image.qcow2")
    return "image.qcow2"


def backed_up(world):
    """Returns the largest file of the backup."""
    Path("backups").mkdir()
    world.must("backup", "web", "--to", "/scratch/backups")
    return str(max((path for path in Path("backups").rglob("*") if path.is_file()), key=lambda path: path.stat().st_size))


def uses(world, vm, disk):
    source = re.search("<source [^>]*?='([^']*)'(?: name='([^']*)')?", world.domain(vm, disk))
    return (source[2] or source[1]) in Path(f"/etc/twinsite/vm/{vm}.xml").read_text()


def is_gone(world, disk):
    name = disk.replace("/", "_")
    return not world.path(disk).exists() and not list(Path("/lvm").glob(f"*/{name}*"))


@command("volume add")
def volume_add(world):
    return Case(["volume", "add", "main/new", "--size", "4M"], {"main/new": bytes(4 * MIB)}, allocates=True)


@command("volume grow")
def volume_grow(world):
    disk = world.disk("web")
    allocates = world.kind != "datastore"  # an image is sparse
    return Case(["volume", "grow", disk, "--size", "12M"], {disk: sample(1) + bytes(8 * MIB)}, allocates=allocates)


@command("volume remove --delete-data")
def volume_remove(world):
    disk = world.disk("spare")
    words = ["volume", "remove", disk, "--confirm", disk, "--delete-data"]
    return Case(words, destroys=disk, verify=lambda: is_gone(world, disk))


@command("vm add --disk-size")
def vm_add_empty(world):
    disk = world.disk("new")
    words = [*NEW_VM, "--lun", disk, "--disk-size", "4M"]
    return Case(words, {disk: bytes(4 * MIB)}, allocates=True, verify=lambda: uses(world, "new", disk))


@command("vm add --image")
def vm_add_image(world):
    disk = world.disk("new")
    words = [*NEW_VM, "--lun", disk, "--disk-size", "6M", "--image", image()]
    return Case(words, {disk: sample(3)}, allocates=True, source=words[-1], verify=lambda: uses(world, "new", disk))


@command("vm add --image onto an existing disk")
def vm_add_over(world):
    disk = world.disk("spare")
    words = [*NEW_VM, "--lun", disk, "--image", image()]
    return Case(words, {disk: sample(3)}, destroys=disk, source=words[-1], verify=lambda: uses(world, "new", disk))


@command("vm import")
def vm_import(world):
    world.start_libvirt()
    run("qemu-img", "convert", "-O", "vmdk", image(), "new.vmdk")
    settings = {"config.version": 8, "virtualHW.version": 13, "displayName": "new", "guestOS": "debian10-64", "memSize": 32}
    settings |= {"scsi0.present": "TRUE", "scsi0.virtualDev": "pvscsi", "scsi0:0.present": "TRUE", "scsi0:0.fileName": "new.vmdk"}
    Path("new.vmx").write_text("".join(f'{key} = "{value}"\n' for key, value in settings.items()))
    disk = world.disk("new")
    words = ["vm", "import", "new", "new.vmx", "--lun", "main", "--no-convert"]
    return Case(words, {disk: sample(3)}, allocates=True, source="new.vmdk", verify=lambda: uses(world, "new", disk))


@command("vm set --add-disk")
def add_disk(world):
    disk = world.disk("web-2")
    words = ["vm", "set", "web", "--add-disk", "4M"]
    return Case(words, {disk: bytes(4 * MIB)}, allocates=True, verify=lambda: uses(world, "web", disk))


@command("vm set --remove-disk")
def remove_disk(world):
    disk = world.disk("spare")
    world.write(disk, sample(4, 8))
    world.must("vm", "set", "web", "--add-disk", disk, "--yes")
    return Case(["vm", "set", "web", "--remove-disk", "vdb"], {disk: sample(4, 8)}, verify=lambda: not uses(world, "web", disk))


@command("vm remove --delete-data")
def vm_remove(world):
    disk = world.disk("web")

    def verify():
        return is_gone(world, disk) and "web" not in json.loads(TOPOLOGY.read_text())["vms"]

    return Case(["vm", "remove", "web", "--confirm", "web", "--delete-data"], destroys=disk, verify=verify)


@command("clone")
def clone(world):
    disks = {world.disk("new"): sample(1), world.disk("new-2"): sample(4, 8)}
    world.write(world.disk("spare"), sample(4, 8))
    world.must("vm", "set", "web", "--add-disk", world.disk("spare"), "--yes")
    Path("user-data").write_text("#cloud-config\n")

    def verify():
        seed = Path("/var/lib/libvirt/images/twinsite-new-cidata.iso").read_bytes()
        is_stopped = run("crm_resource", "-r", "vm_new", "--meta", "-g", "target-role") == "Stopped"
        return all(uses(world, "new", disk) for disk in disks) and re.search(b'local-hostname"?: ?"?new', seed) and is_stopped

    words = ["clone", "web", "new", "--no-start", "--user-data", "user-data"]
    return Case(words, disks | {world.disk("spare"): sample(4, 8)}, allocates=True, verify=verify)


@command("clone --to an existing disk")
def clone_over(world):
    disk = world.disk("spare")
    words = ["clone", "web", "new", "--to", disk, "--no-start"]
    return Case(words, {disk: sample(1)}, destroys=disk, allocates=True, verify=lambda: uses(world, "new", disk))


@command("move disk to it")
def move_in(world):
    disk = world.disk("far")
    words = ["move", "disk", "far", "--to", "main"]
    return Case(words, {disk: sample(2)}, allocates=True, verify=lambda: uses(world, "far", disk))


@command("move disk to an existing disk")
def move_over(world):
    disk = world.disk("spare")
    return Case(["move", "disk", "far", "--to", disk], {disk: sample(2)}, destroys=disk, verify=lambda: uses(world, "far", disk))


@command("move disk from it")
def move_out(world):
    words = ["move", "disk", "web", "--to", "other"]
    return Case(words, {"other/web": sample(1)}, allocates=True, verify=lambda: uses(world, "web", "other/web"))


@command("snapshot create and rollback")
def rollback(world):
    disk = world.disk("web")
    world.must("snapshot", "create", "web", "before")
    world.write(disk, sample(5))
    return Case(["snapshot", "rollback", "web", "before"], {disk: sample(1)}, destroys=disk)


@command("backup and restore")
def restore(world):
    disk, source = world.disk("web"), backed_up(world)
    world.write(disk, sample(5))
    return Case(["restore", "web", "--from", "/scratch/backups"], {disk: sample(1)}, destroys=disk, source=source)


@command("restore --to an existing disk")
def restore_over(world):
    disk, source = world.disk("spare"), backed_up(world)
    return Case(["restore", "web", "--from", "/scratch/backups", "--to", disk], {disk: sample(1)}, destroys=disk, source=source)


def with_second_disk(world):
    disk = world.disk("web-2")
    world.must("vm", "set", "web", "--add-disk", "8M", "--yes")
    world.write(disk, sample(4, 8))
    return disk


def identity(vm):
    return re.search("<uuid>(.*?)<", Path(f"/etc/twinsite/vm/{vm}.xml").read_text())[1]


@command("restore --as")
def restore_beside(world):
    with_second_disk(world)
    source, disks = backed_up(world), {world.disk("new"): sample(1), world.disk("new-2"): sample(4, 8)}

    def verify():
        is_stopped = run("crm_resource", "-r", "vm_new", "--meta", "-g", "target-role") == "Stopped"
        return all(uses(world, "new", disk) for disk in disks) and identity("new") != identity("web") and is_stopped

    return Case(["restore", "web", "--from", "/scratch/backups", "--as", "new"], disks,
                allocates=True, source=source, verify=verify)


@command("restore --all")
def restore_all(world):
    """The disks of web are gone, and that of far is empty, as in a new cluster."""
    second = with_second_disk(world)
    topology = json.loads(TOPOLOGY.read_text())
    topology["luns"]["other"]["home"] = "rz2"
    topology["vms"]["far"] |= {"home": "rz2", "priority": 7, "after": ["web"]}
    topology["anti_affinity"] = {"apart": {"vms": ["web", "far"], "scope": "site", "strict": False}}
    TOPOLOGY.write_text(json.dumps(topology))
    world.must("sync", "--yes")
    world.must("apply", "--yes")
    before = [identity("web"), identity("far")]
    backed_up(world)
    world.must("backup", "far", "--to", "/scratch/backups")
    world.must("vm", "remove", "far", "--confirm", "far", "--yes")
    world.must("vm", "remove", "web", "--confirm", "web", "--delete-data", "--yes")
    world.write("other/far", bytes(len(world.read("other/far"))))

    def verify():
        now = json.loads(TOPOLOGY.read_text())
        settings = now["vms"]["far"]["priority"], now["vms"]["far"]["after"]
        same = [identity("web"), identity("far")] == before and settings == (7, ["web"])
        same = same and now["anti_affinity"] == topology["anti_affinity"]
        return same and uses(world, "web", second) and uses(world, "far", "other/far")

    disks = {world.disk("web"): sample(1), second: sample(4, 8), "other/far": sample(2)}
    return Case(["restore", "--all", "--from", "/scratch/backups", "--no-start"], disks, verify=verify)


@contextmanager
def stray_guest(world, case):
    Path("/state/rz2-a/guest").write_text(world.domain("stray", case.destroys).replace("<domain ", "<domain id='1' "))
    yield
    Path("/state/rz2-a/guest").unlink()


@contextmanager
def no_space(world, _):
    world.exhaust_space(True)
    yield
    world.exhaust_space(False)


@contextmanager
def truncated_source(_, case):
    whole = Path(case.source).read_bytes()
    Path(case.source).write_bytes(whole[: len(whole) * 3 // 4])
    yield
    Path(case.source).write_bytes(whole)


def check_refused(world, case, reason):
    """Nothing at all may change."""
    before = world.fingerprint()
    done = world.twinsite(*case.words, "--yes")
    assert done.returncode in (1, 2) and re.search(reason, done.stdout), f"not refused with /{reason}/: {done.stdout}"
    changed = set(before) ^ set(world.fingerprint())
    assert not changed, f"refused, but changed {sorted(changed)}: {done.stdout}"


def run_with_kills(world, case, calls_of_preview):
    """Each run gets further than the previous one. Returns how many were killed."""
    kills = 0
    for kill_at in (calls_of_preview * 6 // 5 + 1, calls_of_preview * 5 // 3 + 4, 0):
        done = world.twinsite(*case.words, "--yes", kill_at=kill_at)
        world.settle()
        if done.returncode != -9:
            awaits_start = case.words[:2] == ["vm", "import"] and "holds back vm_new [vm-down]" in done.stdout
            assert done.returncode == 0 or awaits_start, f"failed after {kills} kills: {done.stdout}"
            return kills
        kills += 1
    raise AssertionError("something else has killed it")


def examine(kind, title):
    world = World(kind)
    bystanders = {disk: world.read(disk) for disk in (world.disk("web"), world.disk("spare"), "other/far")}
    case = COMMANDS[title](world)
    preview = world.twinsite(*case.words, "--dry-run")
    calls_of_preview = len(world.calls())
    if preview.returncode != 0:
        reason = preview.stdout.strip().splitlines()[-1].removeprefix("twinsite: ")
        check_refused(world, case, re.escape(reason))
        return {"works": False, "reason": reason}
    rules = []
    for name, applies, hazard, reason in [
        ("in use", case.destroys, stray_guest, "in use by domain stray"),
        ("space", case.allocates, no_space, "not enough space|lacks .* of free space|needs .* free in the volume group"),
        ("truncated", case.source, truncated_source, "truncated|damaged"),
    ]:
        if applies:
            with hazard(world, case):
                check_refused(world, case, reason)
            rules.append(name)
    kills = run_with_kills(world, case, calls_of_preview)
    assert kills > 0, "it was never killed"
    assert case.verify(), "the configuration is not as expected"
    bystanders.pop(case.destroys, None)
    for disk, expected in (bystanders | case.expected).items():
        found = world.read(disk)
        assert found.startswith(expected), f"{disk} has the wrong contents"
        assert not found[len(expected):].strip(b"\0"), f"{disk} has earlier data after its contents"
    return {"works": True, "rules": [*rules, f"killed {kills}x"]}


if __name__ == "__main__":
    print(json.dumps(examine(*sys.argv[1:])))
