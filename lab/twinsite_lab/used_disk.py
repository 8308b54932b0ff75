"""Disks that have been used before. Blank ones hide whatever assumes zeros."""

import random
import struct
import zlib
from pathlib import Path

MIB = 1024 * 1024
MOST_MIB = 256  # the rest of a larger disk stays sparse


def lvm_label() -> bytes:
    """The second sector of a physical volume."""
    body = struct.pack("<I8s32s3Q", 32, b"LVM2 001", b"guest".ljust(32, b"0"), 4 * MIB, MIB, 0).ljust(492, b"\0")
    checksum = zlib.crc32(body, 0xF597A6CF ^ 0xFFFFFFFF) ^ 0xFFFFFFFF
    return b"LABELONE" + struct.pack("<QI", 1, checksum) + body


def ext2_superblock() -> bytes:
    return (struct.pack("<II", 1024, 4096).ljust(56, b"\0") + b"\x53\xef").ljust(1024, b"\0")


def soil(path: Path) -> None:
    """Random data that differs between disks, with signatures wherever a logical volume can start.

    The first MiB stays empty, as if the administrator had erased the partition table."""
    chance = random.Random(path.name)
    starts = [b"", bytes(512) + lvm_label(), bytes(1024) + ext2_superblock()]
    with open(path, "r+b") as disk:
        disk.seek(MIB)
        for _ in range(1, min(MOST_MIB, path.stat().st_size // MIB)):
            start = chance.choice(starts)
            disk.write(start + chance.randbytes(MIB - len(start)))
