"""The Xen hosts' root filesystem and boot files, and their guest's disk. Built once, then cached."""

import gzip
import lzma
import shutil
import sys
import tempfile
from pathlib import Path

from .. import full_root
from ..cache import cached
from ..layout import SOURCE
from ..process import run

FILES = SOURCE / "xen"
PACKAGES = ["xen-system-amd64", "libvirt-daemon-driver-xen", "grub-xen-host", "qemu-system-xen"]
UNUSED = ["*/share/doc", "*/share/locale", "*/kernel/sound", "*/drivers/gpu", "*/drivers/media", "*/net/wireless",
          "*/net/ethernet"]  # fmt: skip
KERNEL_OPTIONS = "console=hvc0 quiet mitigations=off cryptomgr.notests"
GUEST_FILE_SYSTEM_MIB = 80  # xen/guest-init writes its records behind it


def unpack_packages(base: Path, root: Path) -> None:
    """The copy consists of hard links, which tar replaces and never writes to. No maintainer script runs."""
    print("lab: unpacking Xen over a copy of the nodes' root filesystem (once)", file=sys.stderr, flush=True)
    run("cp", "-al", "--no-target-directory", base, root, timeout=600)
    plan = run("apt-get", "--simulate", "--no-install-recommends", "-o", f"Dir::State::status={base}/var/lib/dpkg/status",
               "-o", "Dir::Cache::pkgcache=", "install", *PACKAGES, timeout=300).stdout  # fmt: skip
    names = [line.split()[1] for line in plan.splitlines() if line.startswith("Inst ")]
    # The cloud kernel cannot be dom0.
    names += [word for word in run("apt-cache", "depends", "linux-image-amd64", timeout=300).stdout.split()[1:]
              if word.startswith("linux-image-")][:1]  # fmt: skip
    with tempfile.TemporaryDirectory() as directory:
        run("env", "-C", directory, "apt-get", "-qq", "download", *names, timeout=1800)
        for package in Path(directory).glob("*.deb"):
            run("bash", "-o", "pipefail", "-c", 'dpkg-deb --fsys-tarfile "$0" | tar -x --keep-directory-symlink "$@"',
                package, "-C", root, *(f"--exclude={pattern}" for pattern in UNUSED), timeout=600)  # fmt: skip
    run("chroot", root, "depmod", kernel_version(root), timeout=600)
    # Decompression would be slow under emulation.
    kernel = (root / f"boot/vmlinuz-{kernel_version(root)}").read_bytes()
    (root / "boot/vmlinux").write_bytes(lzma.LZMADecompressor().decompress(kernel[kernel.index(b"\xfd7zXZ\0"):]))
    (root / "boot/xen").write_bytes(gzip.decompress(next(root.glob("boot/xen-*.gz")).read_bytes()))


def kernel_version(root: Path) -> str:
    return next(root.glob("boot/vmlinuz-*")).name.removeprefix("vmlinuz-")


def write_initrd(root: Path, init: Path, modules: list[str], file: Path) -> None:
    """/modules has MODULES and their dependencies, sorted in the order in which they must be loaded."""
    listed = run("chroot", root, "modprobe", "--set-version", kernel_version(root), "--show-depends", "--all", *modules).stdout
    paths = dict.fromkeys(line.split()[1] for line in listed.splitlines() if line.startswith("insmod "))
    with tempfile.TemporaryDirectory() as directory:
        tree = Path(directory)
        for name in ("bin", "dev", "modules", "proc", "sbin"):
            (tree / name).mkdir()
        shutil.copy(root / "bin/busybox", tree / "bin")
        shutil.copy(init, tree / "init")
        for number, path in enumerate(paths):
            data = (root / path.lstrip("/")).read_bytes()
            (tree / f"modules/{number:02}.ko").write_bytes(lzma.decompress(data) if path.endswith(".xz") else data)
        members = "\n".join(str(path.relative_to(tree)) for path in sorted(tree.rglob("*")))
        run("env", "-C", tree, root / "bin/busybox", "cpio", "-o", "-H", "newc", "-F", file, input=members)


def build_boot_files(root: Path, directory: Path) -> None:
    write_initrd(root, FILES / "host-init", ["virtio_pci", "9pnet_virtio", "9p", "overlay"], directory / "initrd")
    boot = directory / "guest/boot"
    (boot / "grub").mkdir(parents=True)
    write_initrd(root, FILES / "guest-init", ["xen-blkfront", "xen-netfront"], boot / "initrd")
    shutil.copy(root / f"boot/vmlinuz-{kernel_version(root)}", boot / "vmlinuz")
    (boot / "grub/grub.cfg").write_text(f"linux /boot/vmlinuz {KERNEL_OPTIONS}\ninitrd /boot/initrd\nboot\n")
    run("mke2fs", "-q", "-t", "ext4", "-b", "4096", "-O", "^has_journal", "-d", boot.parent, directory / "guest.raw",
        f"{GUEST_FILE_SYSTEM_MIB}M", timeout=300)  # fmt: skip
    (boot / "initrd").rename(directory / "guest-initrd")
    shutil.rmtree(boot.parent)


def ensure() -> tuple[Path, Path]:
    """Returns the root, and the directory with the initrds and the guest's disk."""
    base = full_root.ensure()
    root = cached("xen-root", [base.name, *PACKAGES, *UNUSED], lambda path: unpack_packages(base, path))
    sources = [path.read_text() for path in (Path(__file__), FILES / "host-init", FILES / "guest-init")]
    return root, cached("xen-boot", [root.name, *sources], lambda path: build_boot_files(root, path))
