"""What the steps work with."""

import contextlib
from collections.abc import Iterator
from pathlib import Path

from ..features.counter import Counter
from ..features.lab import RECOVERY, Lab, require
from ..features.pauses import Pauses
from ..life_cycle.cluster import TOPOLOGY
from ..quick_start.hosts import Hosts
from ..quick_start.image import Image
from ..stepwise import LabCommand


class Drbd9Lab(Lab):
    def __init__(self, hosts: Hosts, image: Image, modules: Path, lab_command: LabCommand) -> None:
        super().__init__(hosts, image)
        self.modules = modules
        self.lab_command = lab_command

    def device(self, volume: str) -> str:
        lun, name = volume.split("/")
        return self.output(f"jq -r .luns.{lun}.volumes.{name}.device {TOPOLOGY}")

    def require_no_resync(self, volume: str) -> None:
        """The replicas of a new volume are equal from the start."""
        minor = self.device(volume).removeprefix("/dev/")
        require(f" {minor} " in self.output("dmesg"), f"the kernel's log lacks {minor}")
        for node in self.layout.nodes.values():
            resyncs = self.output(f"dmesg | grep ' {minor} .*uuid_compare.*set-bitmap' || true", node)
            require(not resyncs, f"{volume} was resynchronized in full: {resyncs}")

    @contextlib.contextmanager
    def writing(self, title: str, name: str) -> Iterator[None]:
        """The guest NAME must neither restart nor lose a write."""
        guest = Counter(self, name)
        guest.wait_for_writes(RECOVERY)
        boots = guest.boots()
        with Pauses([name]) as pauses:
            yield
            guest.verify()
        require(guest.boots() == boots, f"{name} was restarted")
        print(f"\nRESULT {title}: no write lost, no restart, longest pause {pauses.longest[name]:.1f} s", flush=True)
