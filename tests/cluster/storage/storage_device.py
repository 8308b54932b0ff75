"""Direct I/O without starting a process, which is slow in the lab. As a program, it prints the digest of each "PATH BYTES"."""

import hashlib
import mmap
import os
import sys

BUFFER = memoryview(mmap.mmap(-1, 1024 * 1024))


def read(path: str, length: int) -> bytearray:
    data = bytearray()
    with open(os.open(path, os.O_RDONLY | os.O_DIRECT), "rb", 0) as disk:
        while len(data) < length and (count := disk.readinto(BUFFER[:length - len(data)])):
            data += BUFFER[:count]
    return data


def write(path: str, offset: int, data: bytes) -> None:
    with open(os.open(path, os.O_WRONLY | os.O_DIRECT), "wb", 0) as disk, mmap.mmap(-1, len(data)) as aligned:
        aligned.write(data)
        disk.seek(offset)
        if disk.write(aligned) != len(data):
            raise OSError(f"short write to {path}")


def digest(path: str, length: int) -> str:
    result = hashlib.sha1()
    with open(os.open(path, os.O_RDONLY | os.O_DIRECT), "rb", 0) as disk:
        while count := disk.readinto(BUFFER[:length]):
            result.update(BUFFER[:count])
            length -= count
    return result.hexdigest()


if __name__ == "__main__":
    for name, size in map(str.split, sys.stdin):
        print(digest(name, int(size)), flush=True)
