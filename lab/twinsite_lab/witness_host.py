"""A stock Debian host at the third site, with ssh and systemd, on which `twinsite deploy` installs etcd."""

import hashlib
import shutil
from pathlib import Path

from . import programs, root, small_node
from .layout import STATE, Layout
from .process import run
from .quick_start.image import cached

PACKAGES = ["etcd-server", "curl"]
MEMORY_MIB = 900  # half of it is the root file system
# The shared root file system has these, but a witness would not.
MASKED = "corosync corosync-qdevice pacemaker libvirtd libvirt-guests tgt rtslib-fb-targetctl iscsid open-iscsi".split()

COMMAND = """\
set -e
rm -f /etc/apt/sources.list.d/*
echo 'deb [trusted=yes] file:/srv/packages ./' >/etc/apt/sources.list
cp -r /lab/own/packages /srv/
install -D -m 600 /lab/state/ssh/authorized_keys /root/.ssh/authorized_keys
install -m 600 /lab/state/ssh/host /etc/ssh/ssh_host_ed25519_key
mkdir -p /run/sshd
/usr/sbin/sshd -o UsePAM=no
touch /lab/own/serves
sleep infinity
"""


def download(directory: Path) -> None:
    run("env", "--chdir", directory, "apt-get", "download", *PACKAGES, timeout=600)
    with open(directory / "Packages", "w") as index:
        for package in sorted(directory.glob("*.deb")):
            content = package.read_bytes()
            index.write(run("dpkg-deb", "--field", package).stdout)
            index.write(f"Filename: ./{package.name}\nSize: {len(content)}\nSHA256: {hashlib.sha256(content).hexdigest()}\n\n")


def repository() -> Path:
    """Replaces Debian's archive, which the lab's networks cannot reach."""
    return cached("witness-packages", [root.machine_suite(), *PACKAGES], download)


def start(layout: Layout, name: str, mac: str, address: str) -> None:
    own = STATE / "node" / name
    shutil.copytree(repository(), own / "packages")
    (own / "systemd").touch()
    units = programs.stage("none") / "etc/systemd/system"
    units.mkdir(parents=True)
    for unit in MASKED:
        (units / f"{unit}.service").symlink_to("/dev/null")
    small_node.start(layout, name, mac, [address], COMMAND, MEMORY_MIB)
