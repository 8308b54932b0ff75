"""What the test of `vm import` needs: a root with virt-v2v, and the Debian guest as a VMware disk.

As a program, it builds whatever the cache lacks and prints the two paths.
"""

import shutil
import struct
import sys
from contextlib import redirect_stdout
from pathlib import Path

from . import root
from .full_root import copy_with_packages
from .layout import GUEST_ADDRESS, SOURCE
from .process import run
from .quick_start import image
from .quick_start.image import FILE_SYSTEM_MIB, MIB, SECTOR

CONVERTER_PACKAGES = ["virt-v2v", "nbdkit", "libnbd-bin", "ovmf"]
# virt-v2v requires a kernel, an initramfs and a boot loader that the package manager knows.
GUEST_PACKAGES = ["linux-image-cloud-amd64", "initramfs-tools", "grub2-common", "grub-efi-amd64-bin", "mtools"]
PREPARE = SOURCE / "guest" / "prepare-for-vmware"
FILE_SYSTEM_UUID = "7d0c6f52-3b1e-4a55-9c47-2f8e5a1b6d90"


def build_converter(guest_tree: Path, directory: Path) -> None:
    print("lab: installing virt-v2v in a copy of the nodes' root filesystem (once)", flush=True)
    copy_with_packages(root.ensure(), directory, CONVERTER_PACKAGES)
    # libguestfs boots the kernel of its host.
    for path in ("boot", "lib/modules"):
        run("cp", "-a", "--no-target-directory", guest_tree / path, directory / path, timeout=600)


def build_disk(tree: Path, converter: Path, directory: Path) -> None:
    """The disk has an EFI system partition as well, so that it boots with either firmware."""
    print("lab: building the Debian guest's VMware disk (once)", flush=True)
    system, raw = directory / "system", directory / "debian.raw"
    run("cp", "-a", tree, system, timeout=1800)
    run("cp", "-r", "--no-target-directory", image.OVERLAY, system)
    shutil.copy(PREPARE, system / "usr/local/sbin")
    run("chroot", system, f"/usr/local/sbin/{PREPARE.name}", f"{GUEST_ADDRESS}/24", FILE_SYSTEM_UUID, timeout=1800)
    efi, efi_offset = (system / "boot/efi.img").read_bytes(), (FILE_SYSTEM_MIB + 1) * MIB
    first_sector = bytearray(image.boot_sector((system / "boot/boot.img").read_bytes(), FILE_SYSTEM_MIB))
    struct.pack_into("<4xB3xII", first_sector, 462, 0xEF, efi_offset // SECTOR, len(efi) // SECTOR)
    with open(raw, "wb") as disk:
        disk.write(first_sector + (system / "boot/bios.img").read_bytes())
        disk.seek(efi_offset)
        disk.write(efi)
    run("mke2fs", "-q", "-F", "-t", "ext4", "-U", FILE_SYSTEM_UUID, "-E", f"offset={MIB},nodiscard,lazy_itable_init=0",
        "-d", system, raw, f"{FILE_SYSTEM_MIB}M", timeout=1800)  # fmt: skip
    libraries = converter / "usr/lib/x86_64-linux-gnu"
    run(libraries / "ld-linux-x86-64.so.2", "--library-path", libraries, converter / "usr/bin/qemu-img", "convert",
        "-f", "raw", "-O", "vmdk", "-o", "subformat=streamOptimized", raw, directory / "debian.vmdk", timeout=1800)  # fmt: skip
    raw.unlink()
    shutil.rmtree(system)


def ensure() -> tuple[Path, Path]:
    """Returns the root and the disk."""
    guest = image.ensure()
    tree = image.cached("vmware-tree", [guest.tree.name, *GUEST_PACKAGES],
                        lambda path: copy_with_packages(guest.tree, path, GUEST_PACKAGES))  # fmt: skip
    converter = image.cached("vmware-root", [root.key(), tree.name, *CONVERTER_PACKAGES],
                             lambda path: build_converter(tree, path))  # fmt: skip
    recipe = [tree.name, guest.qcow2.parent.name, PREPARE.read_text()]
    return converter, image.cached("vmware-disk", recipe, lambda path: build_disk(tree, converter, path)) / "debian.vmdk"


if __name__ == "__main__":
    with redirect_stdout(sys.stderr):
        paths = ensure()
    print(*paths, sep="\n")
