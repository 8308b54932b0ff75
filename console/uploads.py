#!/usr/bin/python3 -I
"""Keeps the files that are uploaded in the web console.

usage: uploads list                 print them as JSON
       uploads receive NAME BYTES   read the file from standard input, and print the bytes received so far after each part
       uploads remove NAME
"""

import fcntl
import json
import os
import select
import signal
import sys
import tempfile
from contextlib import suppress
from pathlib import Path

DIRECTORY = Path("/var/lib/cockpit-twinsite/uploads")
PARTIAL = ".partial-"
PART_BYTES = 1 << 20
FLUSH_BYTES = 32 << 20
RESERVE_BYTES = 2 << 30
IDLE_S = 120


def path_of(name: str) -> Path:
    if not 0 < len(os.fsencode(name)) <= 128 or not name.isprintable() or "/" in name or name[0] in ".- " or name[-1] == " ":
        raise ValueError("the name must have 1 to 128 bytes, no slash, and no dot, hyphen or space at its start")
    return DIRECTORY / name


def remove_abandoned() -> None:
    """A transfer holds the lock on its file for as long as it lives."""
    for path in DIRECTORY.glob(f"{PARTIAL}*"):
        with suppress(BlockingIOError, FileNotFoundError), open(path, "rb") as file:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            path.unlink()


def list_files() -> None:
    remove_abandoned()
    paths = sorted(path for path in DIRECTORY.glob("*") if not path.name.startswith(".") and path.is_file())
    print(json.dumps([{"name": path.name, "path": str(path), "bytes": path.stat().st_size} for path in paths]))


def check_room(size: int) -> None:
    """The cluster's own state and logs are usually on the same file system."""
    space = os.statvfs(DIRECTORY)
    room = max(0, space.f_bavail * space.f_frsize - min(RESERVE_BYTES, space.f_blocks * space.f_frsize // 10))
    if size > room:
        raise ValueError(f"the file has {size >> 20} MiB, but {DIRECTORY} has room for only {room >> 20} MiB")


def copy_input(descriptor: int, size: int) -> None:
    done = flushed = 0
    while done < size:
        if not select.select([0], [], [], IDLE_S)[0]:
            raise TimeoutError(f"no data has arrived for {IDLE_S} seconds")
        part = os.read(0, min(PART_BYTES, size - done))
        if not part:
            raise ValueError("the upload was interrupted")
        while part:
            written = os.write(descriptor, part)
            done, part = done + written, part[written:]
        if done - flushed >= FLUSH_BYTES or done == size:  # the host's memory belongs to its guests
            os.fdatasync(descriptor)
            os.posix_fadvise(descriptor, 0, done, os.POSIX_FADV_DONTNEED)
            flushed = done
            check_room(0 if done == size else 1)
        print(done, flush=True)


def receive(name: str, size: int) -> None:
    path = path_of(name)
    if size <= 0:
        raise ValueError("the file is empty")
    DIRECTORY.mkdir(mode=0o755, parents=True, exist_ok=True)
    remove_abandoned()
    if path.exists():
        raise ValueError(f"{name} already exists; delete or rename it first")
    check_room(size)
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda *_: sys.exit("the upload was interrupted"))
    with tempfile.NamedTemporaryFile(dir=DIRECTORY, prefix=PARTIAL) as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        copy_input(file.fileno(), size)
        os.link(file.name, path)


def main() -> None:
    match sys.argv[1:]:
        case ["list"]:
            list_files()
        case ["receive", name, size]:
            receive(name, int(size))
        case ["remove", name]:
            path_of(name).unlink()
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    try:
        main()
    except (OSError, ValueError) as error:
        sys.exit(str(error))
