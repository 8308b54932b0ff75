"""Random storage operations, some of them killed, beside a plain model of every volume's bytes."""

import json
import random
import re
import subprocess
import time
import zlib
from collections import Counter
from collections.abc import Callable
from pathlib import Path

import storage_lab as lab
from storage_lab import MIB, require, sh

BACKUPS = "/lab/own/backups"
KILLED_SHARE = 0.25
MOST_VOLUMES = 4
LARGEST_MIB = 16
DRBD_METADATA = 40 * 1024


class Impossible(Exception):
    """The operation does not apply to the current state."""


def provided(condition: object) -> None:
    if not condition:
        raise Impossible


class Model:
    def __init__(self, seed: int, thin: bool) -> None:
        self.chance = random.Random(seed)
        self.seed = seed
        self.thin = thin
        found = lab.topology()
        self.volumes = {f"red/{name}": lab.read(f"red/{name}") for name in found["luns"]["red"]["volumes"]}
        self.vms: dict[str, str] = {name: vm["luns"][0] for name, vm in found["vms"].items()}
        self.running: dict[str, bool] = {}
        self.snapshots: dict[str, bytearray] = {}  # at most one for each VM
        self.backups: dict[tuple[str, int], bytes] = {}  # compressed, because they outlive their VMs
        self.lines: dict[str, int] = {}  # how many each operation printed the last time
        self.counts: Counter[str] = Counter()
        self.operation = ""
        self.steps = 0
        self.killed = False

    def pick(self, names: list[str]) -> str:
        provided(names)
        return self.chance.choice(sorted(names))

    def unused(self, least_bytes: int = 0) -> str:
        used = self.vms.values()
        return self.pick([name for name, data in self.volumes.items() if name not in used and len(data) >= least_bytes])

    def disk(self, vm: str) -> bytearray:
        part = re.search(r"<slice .*size=.(\d+)", Path(f"/etc/twinsite/vm/{vm}.xml").read_text())
        return self.volumes[self.vms[vm]][: int(part[1]) if part else None]

    def set_running(self, vm: str, running: bool) -> None:
        if self.running.get(vm) != running:
            change = "-d target-role" if running else "-p target-role -v Stopped"
            sh(f"crm_resource -r vm_{vm} --meta {change}; crm_resource --wait")
        self.running[vm] = running

    def drop_snapshot(self, vm: str) -> None:
        if self.snapshots.pop(vm, None):
            sh(f"twinsite snapshot remove {vm} saved --yes")

    def run(self, arguments: str, overwrites: str = "") -> str:
        """May kill the command and repeat it. In between, only the volume OVERWRITES may have changed."""
        line = f"twinsite {arguments} --yes"
        kill, moment, delay = self.chance.random() < KILLED_SHARE, self.chance.random(), self.chance.random() / 4
        self.killed = False
        if kill:
            with subprocess.Popen(line.split(), stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as command:
                assert command.stdout
                said = [command.stdout.readline() for _ in range(1 + int(moment * self.lines.get(self.operation, 3)))]
                time.sleep(delay)
                command.kill()
                output = "".join(said) + command.stdout.read()
            self.killed = command.returncode == -9
            if not self.killed:
                require(command.returncode == 0, output)
                return output
            lab.say(f"  {line}: killed after {output.splitlines()[-1:]}")
            self.counts["killed"] += 1
            lab.wait_until(f"! pgrep -x twinsite && ! ssh {lab.PEER} pgrep -x twinsite")
            # A volume that is being added or removed may exist on only one node, and cannot synchronize.
            lab.compare({name: data for name, data in self.volumes.items() if name != overwrites}, wait=False)
        try:
            output = sh(line)
        except lab.Failure as failure:
            if not self.killed or not re.search("already (has a snapshot|exists)|there is no (VM|volume|disk)", str(failure)):
                raise
            return ""  # it had finished
        self.lines[self.operation] = len(output.splitlines()) - 1
        return output

    def overwrite(self, arguments: str, volume: str, data: bytearray, in_place: bool = False) -> None:
        """A copy to another volume zeroes the rest of it."""
        self.run(arguments, volume)
        old = self.volumes[volume]
        self.volumes[volume] = data + old[len(data):] if in_place else data.ljust(len(old), b"\0")

    def add(self) -> None:
        provided(len(self.volumes) < MOST_VOLUMES)
        name = f"red/v{self.seed}x{self.steps}"
        # Clones and moves need a volume that fits a VM. twinsite adds at least 3 MiB to the requested size.
        fitting = len(self.disk(self.pick(list(self.vms)))) // MIB - 3
        self.run(f"volume add {name} --size {self.chance.choice([fitting, self.chance.randint(5, 10)])}M")
        self.volumes[name] = bytearray(lab.size(name))

    def write(self) -> None:
        name = self.pick([*self.volumes, *self.vms.values()])
        for _ in range(3):
            length = 512 * self.chance.randint(1, 256)
            offset = 512 * self.chance.randint(1, (len(self.volumes[name]) - length) // 512)
            data = self.chance.randbytes(length)
            lab.write(name, offset, data)
            self.volumes[name][offset:offset + length] = data

    def discard(self) -> None:
        provided(self.thin)
        name = self.pick(list(self.vms.values()))
        offset = MIB * self.chance.randrange(len(self.volumes[name]) // MIB)
        sh(f"blkdiscard --force --offset {offset} --length {MIB} {lab.device(name)}")
        self.volumes[name][offset:offset + MIB] = bytes(MIB)

    def grow(self) -> None:
        name = self.pick([name for name, data in self.volumes.items() if len(data) < LARGEST_MIB * MIB])
        for vm in [vm for vm, volume in self.vms.items() if volume == name and not self.thin]:
            self.drop_snapshot(vm)
        old = len(self.volumes[name])
        self.run(f"volume grow {name} --size {old // MIB + 3}M")
        added = lab.read(name)[old:]
        require(len(added) >= 2 * MIB, f"{name} has not grown")
        # A killed command may leave DRBD's former metadata, which must then be equal on both nodes.
        self.volumes[name] += added[:DRBD_METADATA if self.killed else 0].ljust(len(added), b"\0")

    def snapshot(self) -> None:
        vm = self.pick(list(self.vms))
        self.drop_snapshot(vm)
        self.run(f"snapshot create {vm} saved")
        self.snapshots[vm] = self.disk(vm)

    def rollback(self) -> None:
        vm = self.pick([vm for vm, data in self.snapshots.items() if data != self.disk(vm)])
        self.set_running(vm, False)
        self.overwrite(f"snapshot rollback {vm} saved", self.vms[vm], self.snapshots[vm], in_place=True)

    def clone(self) -> None:
        provided(len(self.vms) < 2)
        vm, name = self.pick(list(self.vms)), f"c{self.seed}x{self.steps}"
        to = self.unused(len(self.disk(vm)))
        self.overwrite(f"clone {vm} {name} --to {to}", to, self.disk(vm))
        self.vms[name] = to

    def move(self) -> None:
        vm = self.pick(list(self.vms))
        to = self.unused(len(self.disk(vm)))
        self.drop_snapshot(vm)
        self.set_running(vm, True)
        self.overwrite(f"move disk {vm} --to {to} --wait 120", to, self.disk(vm))
        self.vms[vm] = to

    def backup(self) -> None:
        vm = self.pick(list(self.vms))
        self.run(f"backup {vm} --to {BACKUPS} --keep 3")
        number = json.loads(sh(f"twinsite --output json restore {vm} --from {BACKUPS} --to /tmp/disk --yes"))["backup"]
        require(Path("/tmp/disk").read_bytes() == self.disk(vm), f"backup {number} of {vm} differs from the model")
        Path("/tmp/disk").unlink()
        self.backups = {key: data for key, data in self.backups.items() if key[0] != vm or key[1] > number - 3}
        self.backups[vm, number] = zlib.compress(self.disk(vm), 1)

    def restore(self) -> None:
        provided(self.backups)
        vm, number = self.chance.choice(sorted(self.backups))
        data = bytearray(zlib.decompress(self.backups[vm, number]))
        arguments = f"restore vm:{vm} --from {BACKUPS} --backup {number}"
        if vm in self.vms and self.chance.random() < 0.5:
            self.set_running(vm, False)
            self.overwrite(arguments, self.vms[vm], data, in_place=True)
        else:
            to = self.unused(len(data))
            self.overwrite(f"{arguments} --to {to}", to, data)

    def remove(self) -> None:
        if len(self.vms) > 1:
            vm = self.pick(list(self.vms))
            self.drop_snapshot(vm)
            self.run(f"vm remove {vm} --confirm {vm}")
            del self.vms[vm]
        else:
            name = self.unused()
            disk = Path(lab.entry(name)["nodes"][lab.PEER]).name
            self.run(f"volume remove {name} --confirm {name} --delete-data", name)
            require(not re.search(rf"{disk}\b", "".join(lab.both("lvs"))), f"{name} or a snapshot of it remains")
            del self.volumes[name]

    def step(self) -> None:
        weights: dict[Callable[[], None], int] = {
            self.write: 14, self.discard: 2, self.backup: 5, self.restore: 4, self.snapshot: 3, self.rollback: 5,
            self.add: 2, self.grow: 1, self.clone: 2, self.move: 2, self.remove: 2,
        }  # fmt: skip
        while True:
            before = self.chance.getstate()
            [operation] = self.chance.choices(list(weights), list(weights.values()))
            self.operation = operation.__name__
            try:
                operation()
            except Impossible:
                continue
            except BaseException:
                self.chance.setstate(before)  # a continued run repeats this operation
                raise
            self.counts[self.operation] += 1
            self.steps += 1
            return lab.compare(self.volumes)
