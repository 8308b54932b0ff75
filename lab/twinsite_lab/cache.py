"""Locking for the cache directory, which all checkouts on a machine share."""

import fcntl
import hashlib
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import TextIO

from .layout import CACHE, LabError
from .process import run

TIMEOUT = 3600.0  # seconds; longer than any entry is allowed to take to build


def try_lock(file: TextIO) -> bool:
    try:
        fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True


@contextmanager
def locked(name: str) -> Iterator[None]:
    """Holds an exclusive lock on the cache entry NAME. Not reentrant; released if the process dies.

    Check for the entry inside the block: another process may have created it during the wait.
    """
    CACHE.mkdir(parents=True, exist_ok=True)
    deadline = time.monotonic() + TIMEOUT
    with open(CACHE / f"{name}.lock", "a") as file:
        if not try_lock(file):
            print(f"lab: waiting for another process to create {CACHE / name}", file=sys.stderr, flush=True)
        while not try_lock(file):
            if time.monotonic() >= deadline:
                raise LabError(f"timed out after {TIMEOUT:.0f} s waiting for the lock {file.name}")
            time.sleep(0.2)
        yield


def link(name: str, entry: Path) -> None:
    """Points the symbolic link NAME at ENTRY. It is replaced atomically, because running tests follow it."""
    path = CACHE / name
    if not path.is_symlink() or path.readlink().name != entry.name:
        with locked(name):
            new = path.with_suffix(".part")
            new.unlink(missing_ok=True)
            new.symlink_to(entry.name)
            new.replace(path)


def cached(name: str, recipe: list[str], build: Callable[[Path], None]) -> Path:
    directory: Path = CACHE / f"{name}-{hashlib.sha256(repr(recipe).encode()).hexdigest()[:12]}"
    with locked(name):
        if not directory.exists():
            partial = directory.with_suffix(".part")
            run("rm", "-rf", "--one-file-system", partial, timeout=300)
            partial.mkdir(parents=True)
            build(partial)
            partial.rename(directory)
    return directory
