"""Guests that boot an admin's own image. Their counter's slice becomes their second disk, and brings the program
that counts (docs/admin/rehearse.md)."""

import copy
import errno
import os
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

from .layout import SOURCE, STATE, LabError
from .process import run

MIB = 1024 * 1024
FIRST_IMAGE = 64 * MIB  # after the counters' slices; lab/rehearsal/miniature.cpp makes the room
PROGRAM = "/var/tmp/twinsite-counter"
FIRST_LINE = f"dd if=/dev/vdb of={PROGRAM} bs=4k skip=1 count=4 && chmod 700 {PROGRAM} && exec {PROGRAM}\n"
QEMU = "http://libvirt.org/schemas/domain/qemu/1.0"


@dataclass
class RealGuests:
    image: Path
    names: list
    memory_mib: int

    def size(self):
        return -(-self.image.stat().st_size // MIB) * MIB

    def offset(self, layout, name):
        disk = layout.vms[name]["luns"][0]
        before = [other for other in self.names if layout.vms[other]["luns"][0] == disk].index(name)
        offset = FIRST_IMAGE + before * self.size()
        if offset + self.size() >= layout.volumes[disk].size_mib * MIB:
            raise LabError(f"{disk} has no room for the image of {name}")
        return offset

    def install(self, disk, offset):
        """Holes stay holes."""
        with open(self.image, "rb", 0) as image:
            at = 0
            while True:
                try:
                    at = image.seek(at, os.SEEK_DATA)
                except OSError as error:
                    if error.errno == errno.ENXIO:
                        return
                    raise
                disk.seek(offset + at)
                at += disk.write(image.read(MIB))

    def adapt(self, text, layout, name):
        """TEXT: the domain of the tiny guest."""
        ElementTree.register_namespace("qemu", QEMU)
        domain = ElementTree.fromstring(text)
        devices = domain.find("devices")
        counter, serial = devices.find("disk"), devices.find("serial")
        if counter.get("type") == "block":  # qemu opens the device twice
            ElementTree.SubElement(counter, "shareable")
        system, console = copy.deepcopy(counter), copy.deepcopy(serial)
        system.find("source/slices/slice").attrib.update(offset=str(self.offset(layout, name)), size=str(self.size()))
        console.find("source").set("path", serial.find("source").get("path").removesuffix(".log") + ".console")
        counter.find("target").set("dev", "vdb")
        serial.find("target").set("port", "1")
        devices.insert(list(devices).index(counter), system)
        devices.insert(list(devices).index(serial), console)
        return ElementTree.tostring(domain, "unicode")


def counter_disk():
    """A line for the shell, the counter's sector, and from 4 KiB on the program."""
    compiled, program = STATE / "guest" / "linux-counter.o", STATE / "guest" / "linux-counter"
    run("as", "--64", "-o", compiled, SOURCE / "guest" / "linux-counter.S")
    run("ld", "-m", "elf_x86_64", "--strip-all", "-o", program, compiled)
    return FIRST_LINE.encode().ljust(4096, b"\0") + program.read_bytes()
