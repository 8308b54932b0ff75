"""A boot-sector guest that `twinsite vm add` creates, and what its serial output proves (lab/guest/counter.S)."""

import collections
import itertools
import re
from xml.etree import ElementTree

from .. import files
from ..layout import STATE
from ..real_guest import QEMU
from .lab import Lab, require, wait_for


def acknowledged(log: str) -> list[int]:
    """A migration can split a line between two hosts' logs, so a number counts only next to its predecessor or successor."""
    numbers = list(map(int, re.findall(r"^(\d+)\.$", log, re.MULTILINE)))
    starts = {index for index, (first, second) in enumerate(itertools.pairwise(numbers)) if second == first + 1}
    return [number for index, number in enumerate(numbers) if index in starts or index - 1 in starts]


def repeated(logs: list[str]) -> list[int]:
    """A number is acknowledged twice if its write was lost or overwritten by an older one, or if the guest ran twice."""
    counts = collections.Counter(number for log in logs for number in acknowledged(log))
    return sorted(number for number, count in counts.items() if count > 1)


class Counter:
    def __init__(self, lab: Lab, name: str) -> None:
        self.lab = lab
        self.name = name

    def domain(self) -> ElementTree.Element:
        """Its disk is the image /root/NAME.raw."""
        disk = {"DISK_TYPE": "file", "SOURCE": f"file='/root/{self.name}.raw'>", "OFFSET": 0, "SIZE": 0}
        ElementTree.register_namespace("qemu", QEMU)
        domain = ElementTree.fromstring(files.domain_xml(self.name, files.SMALL_GUEST_MIB, disk))
        for source in domain.iterfind("devices/disk/source"):
            del source[:]
        return domain

    def create(self, volume: str, bridge: str = "") -> None:
        image = f"/root/{self.name}.raw"
        domain = self.domain()
        for devices in domain.iterfind("devices") if bridge else ():
            devices.append(ElementTree.fromstring(
                f"<interface type='bridge'><source bridge='{bridge}'/><model type='virtio'/><rom enabled='no'/></interface>"))
        (STATE / f"{self.name}.xml").write_text(ElementTree.tostring(domain, "unicode"))
        self.lab.output(f"/lab/source/journal make >{image}")
        self.lab.run(f"twinsite vm add {self.name} --config /lab/state/{self.name}.xml --lun {volume} --disk-size 16M "
                     f"--image {image} --yes")

    def logs(self) -> list[str]:
        return [file.read_text(errors="replace") for file in STATE.glob(f"serial/*/{self.name}.log")]

    def boots(self) -> int:
        return sum(log.count("boot") for log in self.logs())

    def latest(self) -> int:
        return max((number for log in self.logs() for number in acknowledged(log)), default=0)

    def wait_for_writes(self, timeout: float = 120) -> None:
        before = self.latest()
        wait_for(f"{self.name} to write", lambda: self.latest() > before + 2, timeout, interval=0.5)

    def verify(self) -> None:
        self.wait_for_writes()
        require(not any("error" in log for log in self.logs()), f"{self.name} saw an I/O error")
        twice = repeated(self.logs())
        require(not twice, f"{self.name} acknowledged these writes twice: {twice[:10]}")
