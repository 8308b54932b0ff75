"""The nodes' root filesystems: a Debian of this machine's suite, or of another, built once, then cached."""

import hashlib
import shutil
import subprocess
import sys
from pathlib import Path

from .bootstrap import mmdebstrap
from .cache import link, locked
from .layout import CACHE, LabError

PACKAGES = """
pacemaker corosync corosync-qdevice corosync-qnetd pacemaker-cli-utils pcs crmsh sbd
libvirt-daemon-system libvirt-daemon-driver-qemu libvirt-clients qemu-system-x86 qemu-block-extra qemu-utils
drbd-utils tgt targetcli-fb dbus open-iscsi libiscsi-bin lvm2 thin-provisioning-tools fio
resource-agents fence-agents snmp snmpd libxml2-utils
kmod iproute2 ethtool iputils-ping iputils-arping procps psmisc openssh-server tini iptables tcpdump strace bc jq python3
libsnmp40 libnl-route-3-200 libqb100 libcurl4 libmicrohttpd12 libasan8 libubsan1
busybox-static qemu-guest-agent openssl virtinst gnutls-bin restic e2fsprogs fdisk
""".split()

# Per suite: libzip, the fmt of the programs built under the sanitizers, and the parts of libvirt that became packages.
PARTS_OF_LIBVIRT = ["libvirt-daemon-lock", "libvirt-daemon-plugin-lockd", "libvirt-daemon-driver-interface"]
BESIDES = {"bookworm": ["libfmt9", "libzip4"], "trixie": ["libfmt10", "libzip5", *PARTS_OF_LIBVIRT]}

# What the nodes must not start or keep from the build.
CUSTOMISE = [
    'rm -f "$1"/etc/ssh/ssh_host_* "$1"/etc/corosync/corosync.conf "$1"/etc/machine-id',
    'mkdir -p "$1"/lab "$1"/run/sshd',
    # The stub that a node's kernel starts; everything else comes from the checkout (lab/node/init). hostfs takes its path
    # only by the older system call, which newer versions of mount(8) have to be told.
    r"""printf '#!/bin/sh\nexport LIBMOUNT_FORCE_MOUNT2=always\nmount -t hostfs -o "$lab_source" none /mnt && exec /bin/sh /mnt/init\n' > "$1"/sbin/lab-init"""
    '; chmod 755 "$1"/sbin/lab-init',
    # For remote nodes. Its package does not go with pacemaker's.
    r"""set -e; cd "$(mktemp -d)"; APT_CONFIG="$MMDEBSTRAP_APT_CONFIG" apt-get -qq download pacemaker-remote
    dpkg-deb -x ./*.deb .; cp usr/sbin/pacemaker-remoted "$1/usr/sbin/"
    cp "$(find . -name pacemaker_remote.service)" "$1/lib/systemd/system/"; rm -r "$PWD" """,
    # A kernel for guests that run a real Linux (tests/host/vm/linux-guest), not installed as the root's own. After
    # Debian 13 the image and its modules are packages of their own.
    r"""set -e; cd "$(mktemp -d)"; export APT_CONFIG="$MMDEBSTRAP_APT_CONFIG"
    kernel=$(apt-cache depends linux-image-cloud-amd64 | sed -n 's/^ *Depends: linux-image/linux-image/p' | head -n 1)
    apt-get -qq download "$kernel" $(apt-cache depends "$kernel" | grep -E -o 'linux-(binary|modules)-.*')
    for package in *.deb; do dpkg-deb -x "$package" .; done
    to="$1/usr/share/twinsite-guest"; mkdir -p "$to/modules"
    cp "$(find . -type f -name 'vmlinuz*' | head -n 1)" "$to/vmlinuz"
    cd "$(find . -type d -path '*/kernel/drivers')"
    find . -type f '(' -path './virtio/*' -o -path './misc/pvpanic/*' -o -name 'virtio_console.*' -o -name 'button.*' \
        -o -name 'evdev.*' ')' -exec cp -t "$to/modules" {} + # what is missing is built in
    find "$to/modules" -name '*.xz' -exec unxz {} +
    rm -rf "$OLDPWD" """,
]


def machine_suite():
    """The suite this machine runs: what is built here runs there."""
    for line in Path("/etc/os-release").read_text().splitlines():
        name, _, value = line.partition("=")
        if name == "VERSION_CODENAME":
            return value.strip('"')
    return "bookworm"


def packages(suite):
    if suite in BESIDES:
        return PACKAGES + BESIDES[suite]
    # In the next Debian libsnmp has another number, and comes with snmp; pivot_root has left util-linux.
    return [name for name in PACKAGES + PARTS_OF_LIBVIRT if name != "libsnmp40"] + ["libzip5", "util-linux-extra"]


def key(suite=None):
    suite = suite or machine_suite()
    return suite + "-" + hashlib.sha256("\n".join([*sorted(packages(suite)), *CUSTOMISE]).encode()).hexdigest()[:12]


def ensure(suite=None):
    """Returns the root's directory, building it when there is none for this package list."""
    suite = suite or machine_suite()
    root = CACHE / f"root-{key(suite)}"
    if not root.exists():
        with locked(root.name):
            if not root.exists():
                build(root, suite)
    if suite == machine_suite():
        link("root", root)
    return root


def build(root, suite):
    names = packages(suite)
    print(f"lab: building the nodes' root filesystem, Debian {suite} (a few minutes, {len(names)} packages, once)", flush=True)
    CACHE.mkdir(parents=True, exist_ok=True)
    part = root.with_suffix(".part")
    shutil.rmtree(part, ignore_errors=True)
    log = CACHE / f"root-{suite}.log"
    hooks = [f"--customize-hook={hook}" for hook in CUSTOMISE]
    command = mmdebstrap(suite, part, "--variant=minbase", f"--include={','.join(names)}", *hooks)
    with open(log, "w") as output:
        done = subprocess.run(command, stdout=output, stderr=subprocess.STDOUT, timeout=1800)
    if done.returncode != 0:
        sys.stderr.write("".join(log.read_text().splitlines(keepends=True)[-15:]))
        raise LabError(f"mmdebstrap failed with {done.returncode}; the whole of it is in {log}")
    part.rename(root)
