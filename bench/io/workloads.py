"""One fio run, with the CPU time and the disk flushes that it causes."""

import json
import os
import time
from dataclasses import dataclass
from pathlib import Path

from stacks import LUN_MIB, PRIMARY, SECONDARY, on

from twinsite_lab.layout import LabError

WORKLOADS = {  # the unit, and fio's options
    "4k-depth-1": ("IOPS", "--rw=randwrite --bs=4k --ioengine=psync"),
    "4k-depth-32": ("IOPS", "--rw=randwrite --bs=4k --ioengine=libaio --iodepth=32"),
    "1m": ("MiB/s", "--rw=write --bs=1m --ioengine=psync"),
    "fsync": ("ms", "--rw=randwrite --bs=4k --ioengine=psync --fsync=1"),
}


@dataclass
class Sample:
    value: float
    cores: float  # busy on this machine


def busy_seconds() -> float:
    user, nice, system, _, _, irq, softirq = map(int, Path("/proc/stat").read_text().split()[1:8])
    return (user + nice + system + irq + softirq) / os.sysconf("SC_CLK_TCK")


def flush_count(node: str, disk: str) -> int:
    return int(on(node, f"cat /sys/block/{Path(disk).name}/stat").split()[15])


def allocate(device: str) -> None:
    """The lab's disks are sparse files, whose first write is slower."""
    on(PRIMARY, f"dd if=/dev/zero of={device} bs=1M count={LUN_MIB // 2} oflag=direct conv=fsync")


def measure(node: str, device: str, workload: str, seconds: float, mirrored_disk: str = "") -> Sample:
    """Raises LabError unless each fsync flushes MIRRORED_DISK in both sites."""
    unit, options = WORKLOADS[workload]
    copies = (PRIMARY, SECONDARY) if mirrored_disk and workload == "fsync" else ()
    before = {copy: flush_count(copy, mirrored_disk) for copy in copies}
    began, busy = time.monotonic(), busy_seconds()
    output = on(node, f"fio --name={workload} --filename={device} --allow_file_create=0 --size={LUN_MIB // 2}m --direct=1 "
                      f"--thread --max-jobs=4 --time_based --runtime={seconds * 1000:.0f}ms --output-format=json {options}")
    cores = (busy_seconds() - busy) / (time.monotonic() - began)
    writes = json.loads(output[output.index("{"):])["jobs"][0]["write"]
    for copy in copies:
        flushes = flush_count(copy, mirrored_disk) - before[copy]
        if flushes < writes["total_ios"] - 1:  # fio does not flush after its last write
            raise LabError(f"{writes['total_ios']} writes with fsync to {device} caused only {flushes} flushes on {copy}")
    on(node, f"sync {device}")  # so that the next run does not pay for this one
    return Sample({"IOPS": writes["iops"], "MiB/s": writes["bw_bytes"] / 2**20, "ms": 1000 / writes["iops"]}[unit], cores)
