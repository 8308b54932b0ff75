"""Where this machine gets its Debian from. As a program it prints that, for packaging/clean-root."""

import subprocess
from pathlib import Path

USUAL = "http://deb.debian.org/debian"
MIRROR_LIST = "mirror+file:"  # apt-transport-mirror(1): Debian's cloud images have one


def choose(uris, read=lambda path: Path(path).read_text()):
    """The first of apt's URIS that is Debian's main archive on a server."""
    for uri in uris:
        uri = uri.rstrip("/")
        if uri.startswith(MIRROR_LIST):
            uri = next((word for word in read(uri.removeprefix(MIRROR_LIST)).split() if "://" in word), "").rstrip("/")
        if uri.startswith(("http://", "https://")) and uri.endswith("/debian"):
            return uri
    return USUAL


def mirror():
    """apt knows all the places and forms in which sources are written down."""
    listed = subprocess.run(["apt-get", "indextargets", "--no-release-info", "--format", "$(REPO_URI)", "Component: main"],
                            capture_output=True, text=True, timeout=60)  # fmt: skip
    return choose(listed.stdout.split())


def apt_options():
    """Of this machine's, what a new root needs to use the same mirror: a proxy, or that it is a snapshot."""
    names = ("Acquire::Check-Valid-Until", "Acquire::http::Proxy", "Acquire::https::Proxy")
    dumped = subprocess.run(["apt-config", "dump", *names], capture_output=True, text=True, timeout=60)
    return [line.rstrip(";") for line in dumped.stdout.splitlines() if line.partition(" ")[0] in names]


if __name__ == "__main__":
    print(mirror(), *apt_options(), sep="\n")
