"""What a qemu host needs to boot Xen."""

from pathlib import Path

from .. import files
from ..process import run

XEN_OPTIONS = "console=com1 com1=115200 dom0_mem=1024M,max:1024M spec-ctrl=no xpti=no bootscrub=off"


def configure(tree: Path) -> None:
    # The emulated CPU lacks this feature. Unless a CPU model matches, libvirt's Xen driver does not start.
    run("sed", "-i", "/vme/d", tree / "usr/share/libvirt/cpu_map/x86_486.xml")
    with open(tree / "etc/default/xen", "a") as settings:
        print('XENCONSOLED_ARGS="--log=guest --log-dir=/var/log/twinsite-guests"', file=settings)
    files.write(tree / "etc/systemd/system/xen.service.d/lab.conf", "[Unit]\nRequiresMountsFor=/var/log/twinsite-guests\n")


def boot_commands(tree: Path, kernel: str) -> str:
    """For GRUB. Xen and dom0 both drop the first word of their options."""
    xen = next(tree.glob("boot/xen-*.gz")).relative_to(tree)
    path, _, options = kernel.partition(" ")
    return (f"multiboot2 /{xen} xen {XEN_OPTIONS}\nmodule2 {path} linux {options} console=hvc0\n"
            "module2 --nounzip /initrd.img\nboot\n")
