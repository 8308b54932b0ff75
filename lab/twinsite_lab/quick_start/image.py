"""The Debian guest: a bootable qcow2 image with PostgreSQL, built from packages and cached."""

import os
import shutil
import struct
from dataclasses import dataclass
from pathlib import Path

from .. import root
from ..bootstrap import mmdebstrap
from ..cache import cached
from ..layout import GUEST_ADDRESS, SOURCE
from ..process import run

OVERLAY = SOURCE / "guest" / "debian"
PACKAGES = "postgresql qemu-guest-agent cloud-init openssh-client busybox-static kmod mount grub-pc-bin".split()
EXCLUDED = [
    "/usr/share/doc/*", "/usr/share/locale/*", "/usr/share/i18n/*", "/usr/lib/postgresql/*/lib/bitcode/*",
    "/usr/lib/*/libLLVM*", "/usr/lib/*/libz3*",
]  # fmt: skip
NO_DEFAULT_DATABASE = """mkdir -p "$1/etc/postgresql-common/createcluster.d"
    echo create_main_cluster=false >"$1/etc/postgresql-common/createcluster.d/lab.conf" """
# Unpacked instead of installed: the package would pull in udev and build an initramfs with it.
UNPACK_KERNEL = r"""set -e; cd "$(mktemp -d)"; export APT_CONFIG="$MMDEBSTRAP_APT_CONFIG"
    apt-get -qq download "$(apt-cache depends linux-image-cloud-amd64 | grep -o 'linux-image-[0-9].*' | head -n 1)"
    dpkg-deb --fsys-tarfile ./*.deb | tar -x --keep-directory-symlink -C "$1"; rm -r "$PWD"
    cd "$1"/lib/modules/*/kernel
    rm -rf drivers/net/ethernet drivers/infiniband drivers/md net/netfilter fs/xfs fs/btrfs fs/nfs* fs/smb"""
SECTOR = 512
MIB = 1024 * 1024
FILE_SYSTEM_MIB = 900


@dataclass(frozen=True)
class Image:
    qcow2: Path
    tree: Path  # the guest's packages, which include PostgreSQL's client programs

    def client(self, name: str) -> list[str]:
        """The start of a command line that runs a PostgreSQL client on this machine."""
        program = next(self.tree.glob(f"usr/lib/postgresql/*/bin/{name}"))
        return ["chroot", str(self.tree), f"/{program.relative_to(self.tree)}"]


def ensure() -> Image:
    """Returns the image, building whatever the cache lacks."""
    tree = cached("guest-tree", [root.machine_suite(), *PACKAGES, *EXCLUDED, NO_DEFAULT_DATABASE, UNPACK_KERNEL], install)
    sources = [Path(__file__), *sorted(path for path in OVERLAY.rglob("*") if path.is_file())]
    recipe = [tree.name, GUEST_ADDRESS, *(path.read_text() for path in sources)]
    return Image(cached("guest-image", recipe, lambda directory: assemble(tree, directory)) / "debian.qcow2", tree)


def install(tree: Path) -> None:
    print("lab: installing the Debian guest's packages (a few minutes, once)", flush=True)
    run(*mmdebstrap(root.machine_suite(), tree, "--variant=apt", f"--include={','.join(PACKAGES)}",
                    *(f"--dpkgopt=path-exclude={pattern}" for pattern in EXCLUDED),
                    f"--essential-hook={NO_DEFAULT_DATABASE}", f"--customize-hook={UNPACK_KERNEL}"), timeout=1800)  # fmt: skip


def boot_sector(loader: bytes, size_mib: int) -> bytes:
    """GRUB's first stage and a partition table with one bootable Linux partition that starts at 1 MiB."""
    partition = struct.pack("<B3xB3xII", 0x80, 0x83, MIB // SECTOR, size_mib * MIB // SECTOR)
    return loader[:440].ljust(446, b"\0") + partition.ljust(64, b"\0") + b"\x55\xaa"


def write_disk(raw: Path, system: Path, loader: bytes, size_mib: int) -> None:
    """SYSTEM has the rest of GRUB in /boot/core.img."""
    raw.write_bytes(boot_sector(loader, size_mib) + (system / "boot/core.img").read_bytes())
    os.truncate(raw, (size_mib + 1) * MIB)
    run("mke2fs", "-q", "-F", "-t", "ext4", "-E", f"offset={MIB},nodiscard,lazy_itable_init=0", "-d", system, raw, f"{size_mib}M",
        timeout=600)  # fmt: skip


def assemble(tree: Path, directory: Path) -> None:
    """Needs neither mounts nor loop devices, so that it works in a container."""
    print("lab: building the Debian guest's image (once)", flush=True)
    system, raw = directory / "system", directory / "debian.raw"
    run("cp", "-a", tree, system, timeout=600)
    run("cp", "-r", "--no-target-directory", OVERLAY, system)
    run("chroot", system, "/usr/local/sbin/prepare-image", f"{GUEST_ADDRESS}/24", timeout=600)
    write_disk(raw, system, (system / "boot/boot.img").read_bytes(), FILE_SYSTEM_MIB)
    libraries = root.ensure() / "usr/lib/x86_64-linux-gnu"  # qemu-img is installed for the nodes only
    run(libraries / "ld-linux-x86-64.so.2", "--library-path", libraries, root.ensure() / "usr/bin/qemu-img",
        "convert", "-f", "raw", "-O", "qcow2", raw, directory / "debian.qcow2", timeout=600)  # fmt: skip
    raw.unlink()
    shutil.rmtree(system)
