"""The hosts' disks: Debian as its installer leaves it, and then the quick start's `apt install`."""

import re
import shutil
from pathlib import Path

from .. import addresses, files, witness
from ..bootstrap import mmdebstrap
from ..cache import cached
from ..layout import ALL_NETWORKS, STATE, XEN_HOSTS, Layout, Node, fabrics
from ..node import own_disk
from ..process import run
from ..quick_start import image, page
from . import dom0

BASE = "linux-image-amd64 systemd-sysv udev dbus apparmor openssh-server grub-pc-bin jq".split()
# Of the KVM hosts: what gets in a cluster's way, and what the pages of the optional features add.
FEATURES = "mdadm firewalld open-iscsi multipath-tools nfs-kernel-server sqlite3".split()
# Recommended packages for desktops and clouds, and a time service that would find no server.
UNWANTED = "qemu-system-gui virt-viewer python3-boto3 python3-azure python3-googleapi systemd-timesyncd"
# No test needs them, and they are slow under emulation.
MASKED = "apt-daily.timer apt-daily-upgrade.timer man-db.timer exim4 openhpid openntpd pcsd pcsd-ruby".split()
# Without random addresses, the emulator translates a library only once.
KERNEL_OPTIONS = "console=ttyS0 quiet net.ifnames=0 mitigations=off no_timer_check cryptomgr.notests tsc=reliable norandmaps"
FILE_SYSTEM_MIB = 6144
# An initramfs with all drivers takes many minutes to regenerate under emulation.
SETTINGS = {
    "etc/apt/preferences.d/lab": f"Package: {UNWANTED}\nPin: release *\nPin-Priority: -1\n",
    "etc/initramfs-tools/conf.d/lab": "MODULES=list\nCOMPRESSLEVEL=1\n",
    "usr/share/initramfs-tools/modules.d/lab": "virtio_pci\nvirtio_blk\ncrc32c_generic\next4\n",
}
FSTAB = """\
/dev/vda1 / ext4 errors=remount-ro 0 0
state /lab/state 9p trans=virtio,msize=131072 0 0
source /lab/source 9p trans=virtio,ro 0 0
/lab/state/serial/{name} /var/log/twinsite-guests none bind,x-systemd.requires-mounts-for=/lab/state 0 0
"""
NETWORK_UNIT = """\
[Unit]
DefaultDependencies=no
Wants=network.target network-online.target sys-subsystem-net-devices-eth{last}.device
After=sys-subsystem-net-devices-eth{last}.device
Before=network.target network-online.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=ip -batch /etc/lab-network
[Install]
WantedBy=multi-user.target
"""


def install_line(manual: Path = page.PATH) -> str:
    return next(line.strip() for line in re.sub(r" *\\\n *", " ", manual.read_text()).splitlines() if "apt install" in line)


def bootstrap(tree: Path, suite: str, packages: list[str]) -> None:
    print(f"lab: installing Debian {suite} for the qemu hosts (several minutes, once)", flush=True)
    settings = tree.with_suffix(".settings")
    for name, text in SETTINGS.items():
        files.write(settings / name, text)
    run(*mmdebstrap(suite, tree, "--variant=important", f"--include={','.join(packages)}",
                    f"--setup-hook=sync-in {settings} /", "--dpkgopt=force-unsafe-io",
                    "--dpkgopt=path-exclude=/usr/share/locale/*", "--skip=cleanup/apt/lists",
                    '--aptopt=APT::Install-Recommends "true"'), timeout=3600)  # fmt: skip
    shutil.rmtree(settings)


def ensure(suite: str, with_xen: bool) -> Path:
    """Everything but twinsite."""
    packages = BASE + (install_line(page.PATH.with_name("xen.md")).split()[2:] if with_xen else FEATURES)
    packages += [word for word in install_line().split()[2:] if "/" not in word]
    return cached(f"qemu-host-{suite}", [*packages, repr(SETTINGS)], lambda tree: bootstrap(tree, suite, packages))


def install_twinsite(tree: Path, packages: Path) -> None:
    """Runs on this machine, because dpkg is slow under emulation."""
    shutil.copytree(packages, tree / "tmp/packages")
    for name in ("hosts", "resolv.conf"):
        shutil.copyfile(Path("/etc") / name, tree / "etc" / name)
    files.write(tree / "usr/sbin/policy-rc.d", "#!/bin/sh\nexit 101\n", 0o755)
    print(f"lab: {install_line()}", flush=True)
    run("unshare", "--mount", "--pid", "--fork", "--kill-child", f"--root={tree}", "--wd=/tmp/packages", "--mount-proc",
        "env", "DEBIAN_FRONTEND=noninteractive", "bash", "-ec", f"apt-get update; {install_line()} --yes", timeout=1800)
    shutil.rmtree(tree / "tmp/packages")
    (tree / "usr/sbin/policy-rc.d").unlink()
    for name in ("etc/resolv.conf", "etc/apt/sources.list"):
        files.write(tree / name, "")
    shutil.rmtree(tree / "var/lib/apt/lists")
    (tree / "var/lib/apt/lists").mkdir()


def network_commands(layout: Layout, node: Node) -> str:
    lines = [f"link set eth{number} name {name}0 up" for number, name in enumerate(ALL_NETWORKS + fabrics())]
    lines += ["link add br0 up type bridge", "link set guests0 master br0", f"address add {node.management}/24 dev management0"]
    return "\n".join([*lines, addresses.commands(layout, node, witness.address_of(layout))])


def configure(tree: Path, layout: Layout, node: Node) -> None:
    """As Debian's installer does, this resolves the host's own name to a loopback address."""
    identity = files.host_identity(node).hex
    others = "".join(f"{each.cluster} {each.name}\n" for each in layout.nodes.values() if each is not node)
    for name, text in {
        "etc/hostname": f"{node.name}\n",
        "etc/hosts": f"127.0.0.1 localhost\n127.0.1.1 {node.name}\n{others}",
        "etc/machine-id": f"{identity}\n",
        "etc/iscsi/initiatorname.iscsi": f"InitiatorName=iqn.1993-08.org.debian:01:{identity[:12]}\n",
        "etc/fstab": FSTAB.format(name=node.name),
        "etc/lab-network": network_commands(layout, node),
        "etc/systemd/system/lab-network.service": NETWORK_UNIT.format(last=len(ALL_NETWORKS + fabrics()) - 1),
        "etc/ssh/sshd_config.d/lab.conf": "UsePAM no\nKexAlgorithms curve25519-sha256\n",  # the defaults take seconds
        "root/.ssh/known_hosts": f"* {(STATE / 'ssh/host.pub').read_text()}",
    }.items():
        files.write(tree / name, text)
    for source, name in {"id": "root/.ssh/id_ed25519", "authorized_keys": "root/.ssh/authorized_keys",
                         "host": "etc/ssh/ssh_host_ed25519_key", "host.pub": "etc/ssh/ssh_host_ed25519_key.pub"}.items():
        shutil.copy(STATE / "ssh" / source, tree / name)
    (STATE / "serial" / node.name).mkdir(parents=True, exist_ok=True)
    run("chroot", tree, "systemctl", "enable", "lab-network")


def make_disks(layout: Layout, suite: str, packages: Path) -> None:
    tree = STATE / "tree"
    run("cp", "-a", "--no-target-directory", ensure(suite, XEN_HOSTS.exists()), tree, timeout=1800)
    install_twinsite(tree, packages)
    run("chroot", tree, "systemctl", "mask", *MASKED)
    kernel = f"/vmlinuz root=/dev/vda1 ro {KERNEL_OPTIONS}"
    commands = f"linux {kernel}\ninitrd /initrd.img\nboot\n"
    if XEN_HOSTS.exists():
        dom0.configure(tree)
        commands = dom0.boot_commands(tree, kernel)
    files.write(tree / "boot/lab.cfg", commands)
    run("chroot", tree, "grub-mkimage", "--format=i386-pc", "--prefix=(hd0,msdos1)/boot", "--config=/boot/lab.cfg",
        "--output=/boot/core.img", "biosdisk", "part_msdos", "ext2", "linux", "multiboot2", "gzio")  # fmt: skip
    loader = (tree / "usr/lib/grub/i386-pc/boot.img").read_bytes()
    for node in layout.nodes.values():
        configure(tree, layout, node)
        image.write_disk(own_disk(node), tree, loader, FILE_SYSTEM_MIB)
    run("rm", "-rf", "--one-file-system", tree, timeout=600)
