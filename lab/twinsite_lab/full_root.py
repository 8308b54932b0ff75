"""A copy of the nodes' root filesystem with the packages of the optional features.

Other labs keep the plain root. They start none of these daemons, and show that twinsite works without the packages.
"""

import hashlib
import shutil
from pathlib import Path

from . import root
from .cache import link, locked
from .layout import CACHE
from .process import run

PACKAGES = ["curl", "fuse3", "mdadm", "multipath-tools", "nfs-kernel-server", "openvswitch-switch", "ovmf", "sg3-utils",
            "sqlite3", "swtpm", "swtpm-tools"]


def key(suite: str | None = None) -> str:
    return f"{root.key(suite)}-{hashlib.sha256(' '.join(sorted(PACKAGES)).encode()).hexdigest()[:8]}"


def copy_with_packages(tree: Path, copy: Path, packages: list[str]) -> None:
    run("cp", "-a", "--no-target-directory", tree, copy, timeout=1800)
    for name in ("hosts", "resolv.conf"):
        shutil.copyfile(Path("/etc") / name, copy / "etc" / name)
    policy = copy / "usr/sbin/policy-rc.d"  # start no services
    policy.write_text("#!/bin/sh\nexit 101\n")
    policy.chmod(0o755)
    apt = ["unshare", "--mount", "--pid", "--fork", "--kill-child", f"--root={copy}", "--mount-proc",
           "env", "DEBIAN_FRONTEND=noninteractive", "INITRD=No", "apt-get", "-qq", "-o", "Acquire::Languages=none"]  # fmt: skip
    run(*apt, "update", timeout=1800)
    run(*apt, "install", "--no-install-recommends", "-o", "Dpkg::Options::=--force-unsafe-io", *packages, timeout=3600)
    run(*apt, "clean")
    shutil.rmtree(copy / "var/lib/apt/lists")


def ensure(suite: str | None = None) -> Path:
    plain = root.ensure(suite)
    full: Path = CACHE / f"root-{key(suite)}"
    with locked(full.name):
        if not full.exists():
            print("lab: installing the optional packages in a copy of the nodes' root filesystem (once)", flush=True)
            partial = full.with_suffix(".part")
            run("rm", "-rf", "--one-file-system", partial, timeout=300)
            copy_with_packages(plain, partial, PACKAGES)
            (partial / "usr/sbin/policy-rc.d").unlink()
            for enabled in partial.glob("etc/systemd/system/*/openvswitch-switch.service"):
                enabled.unlink()  # the step that needs it starts it
            shutil.copyfile(plain / "etc/hosts", partial / "etc/hosts")
            partial.rename(full)
    if suite in (None, root.machine_suite()):
        link("root-full", full)
    return full
