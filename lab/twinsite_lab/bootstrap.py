"""The command that installs Debian in a directory."""

from pathlib import Path

from .mirror import apt_options, mirror
from .process import run

# The mounts and processes of a killed mmdebstrap would keep the next build from emptying the directory.
CONFINED = ["setpriv", "--pdeathsig", "KILL", "unshare", "--mount", "--pid", "--fork", "--kill-child"]


def mmdebstrap(suite: str, tree: Path, *options: str) -> list[str]:
    """Runs without namespaces in an unprivileged container, where mmdebstrap cannot mount either."""
    prefix = CONFINED if run(*CONFINED, "true", check=False).returncode == 0 else []
    return [*prefix, "mmdebstrap", "--mode=root", *options, *(f"--aptopt={option}" for option in apt_options()),
            suite, str(tree), f"deb {mirror()} {suite} main"]  # fmt: skip
