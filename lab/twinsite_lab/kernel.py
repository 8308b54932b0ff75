"""The nodes' kernel: one pinned user-mode Linux, from a newer Debian than this machine's, fetched once, then cached.

To raise it: take Filename and SHA256 of both packages from the suite's Packages file, the day of that as SNAPSHOT's, and
run the demonstration.

Since Linux 6.16 a node's processes are no longer traced: a seccomp filter hands their system calls to the kernel, and page
faults are mended in batches. A fork and exec costs a third of what it does under this Debian's 6.1
(docs/dev/decisions/0002).
"""

import hashlib
import os
import shutil
import subprocess
import urllib.request
from dataclasses import dataclass
from pathlib import Path

from .cache import locked
from .layout import CACHE, LabError
from .mirror import mirror

# With the C library it was linked with, which this machine's may be too old for.
PACKAGES = {
    "pool/main/u/user-mode-linux/user-mode-linux_7.2um1_amd64.deb":
        "f947c9244fd79d481299df2ad68961f6b3b7703bff38c4b0e726f861161da62c",
    "pool/main/g/glibc/libc6_2.43-7_amd64.deb":
        "5c71715c51103beb4fbba9fe9f8dff604af6610dfa71c70bff342f54a7860803",
}  # fmt: skip
LAYOUT = 1  # increment when fetch() unpacks them differently
SUITE = "forky"  # they are from there
KEYRING = "/usr/share/keyrings/debian-archive-keyring.gpg"
# Where they still are when the mirror has newer ones.
SNAPSHOT = "https://snapshot.debian.org/archive/debian/20261222T000000Z"
ENOUGH_MEMORY = 3 * 1024**3  # bytes
LOADER = "usr/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2"


@dataclass
class Kernel:
    folder: Path

    @property
    def program(self):
        return str(self.folder / "linux.uml")

    def command(self, index):
        """The start of the command line of node number `index`, bound to one CPU: kernel and processes hand over to each
        other at each system call, which is cheapest there. Each round over the CPUs begins one further: sites are alike,
        and their storage hosts, which work hardest, would share one."""
        cpus = sorted(os.sched_getaffinity(0))
        return ["taskset", "--cpu-list", str(cpus[sum(divmod(index, len(cpus))) % len(cpus)]), self.program, "seccomp=on"]

    @property
    def modules(self):
        return str(self.folder / "root/usr/lib/uml/modules")


def environment(folder):
    """For a node's process. It keeps the node's memory in /dev/shm, or in a file in FOLDER where that is too small or
    must not hold programs: an ordinary container has 64 MiB, mounted noexec."""
    if shutil.disk_usage("/dev/shm").total >= ENOUGH_MEMORY and not os.statvfs("/dev/shm").f_flag & os.ST_NOEXEC:
        return None
    folder.mkdir(parents=True, exist_ok=True)
    return {**os.environ, "TMPDIR": str(folder)}


def key():
    recipe = [*PACKAGES.values(), str(LAYOUT)]
    return hashlib.sha256("\n".join(recipe).encode()).hexdigest()[:12]


def ensure():
    """Returns the kernel, fetching it when this recipe's is not in the cache."""
    folder = CACHE / f"kernel-{key()}"
    if not folder.exists():
        with locked(folder.name):
            if not folder.exists():
                fetch(folder)
    return Kernel(folder)


def fetch(folder):
    print("lab: fetching the nodes' kernel (once)", flush=True)
    part = folder.with_suffix(".part")
    shutil.rmtree(part, ignore_errors=True)
    (part / "root").mkdir(parents=True)
    try:
        for file, checksum in PACKAGES.items():
            (part / Path(file).name).write_bytes(download(file, checksum))
    except LabError as error:
        print(f"lab: {error}\nlab: so it is today's of Debian {SUITE}, which was not tried", flush=True)
        fetch_latest(part)
    for package in part.glob("*.deb"):
        run(["dpkg-deb", "-x", package, "root"], part)
        package.unlink()
    program = part / "linux.uml"
    shutil.copy(part / "root/usr/bin/linux.uml", program)
    loader = folder / "root" / LOADER
    run(["patchelf", "--set-interpreter", loader, "--set-rpath", loader.parent, program], part)
    part.rename(folder)


def fetch_latest(part):
    """By an apt of its own: neither the machine's lists nor its packages are touched."""
    for own in ("state/lists/partial", "cache/archives/partial"):
        (part / own).mkdir(parents=True)
    (part / "sources.list").write_text(f"deb [signed-by={KEYRING}] {mirror()} {SUITE} main\n")
    (part / "state/status").touch()
    apt = ["apt-get", "-qq", *(word for setting in (
        f"Dir::Etc::SourceList={part}/sources.list", "Dir::Etc::SourceParts=-", f"Dir::State={part}/state",
        f"Dir::State::Status={part}/state/status", f"Dir::Cache={part}/cache", "APT::Sandbox::User=root",
        "Acquire::Languages=none", "Acquire::IndexTargets::deb::Contents-deb::DefaultEnabled=false",
        ) for word in ("-o", setting))]  # fmt: skip
    run([*apt, "update"], part)
    run([*apt, "download", *(Path(file).name.partition("_")[0] for file in PACKAGES)], part)
    shutil.rmtree(part / "state")
    shutil.rmtree(part / "cache")


def download(file, checksum):
    tried = []
    for source in (mirror(), SNAPSHOT):
        url = f"{source.rstrip('/')}/{file}"
        try:
            with urllib.request.urlopen(url, timeout=60) as answer:
                content = answer.read()
        except OSError as error:
            tried.append(f"{url}: {error}")
            continue
        if hashlib.sha256(content).hexdigest() == checksum:
            return content
        tried.append(f"{url} is not the file that is expected")
    raise LabError("the nodes' kernel cannot be fetched:\n" + "\n".join(tried))


def run(command, folder):
    done = subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=600)
    if done.returncode != 0:
        raise LabError(f"{command[0]} failed with {done.returncode} while fetching the nodes' kernel:\n{done.stdout[-2000:]}")
