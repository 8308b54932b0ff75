"""Overwrites and verifies the start of a block device at queue depth 32, pass after pass."""

import json
import secrets
import threading
from concurrent.futures import Future

from .. import remote
from ..layout import Node
from .lab import RECOVERY, require, wait_for

SIZE = 4 * 1024 * 1024
# Bursts instead of a rate, which would leave the queue empty. The lab's nodes cannot sustain a full queue.
OPTIONS = (f"--name=load --thread --ioengine=libaio --direct=1 --rw=randwrite --bs=4k --size={SIZE} --allow_file_create=0 "
           "--iodepth=32 --iodepth_batch_submit=32 --thinktime=300ms --thinktime_blocks=32 --thinktime_blocks_type=issue "
           "--verify=pattern --verify_fatal=1 --verify_state_save=0 --disk_util=0 --clocksource=clock_gettime")


def command(device: str) -> str:
    """Each block holds its offset and a pattern that is unique to the pass, so that a lost or a late write is found."""
    return f"fio --max-jobs=2 --output-format=json {OPTIONS} --filename={device} --verify_pattern=0x{secrets.token_hex(8)}%o"


class Fio:
    def __init__(self, node: Node, device: str) -> None:
        self.node = node
        self.device = device
        self.writes = 0
        self.longest = 0.0  # seconds that a request took
        self.stopping = threading.Event()
        self.result: Future[None] = Future()

    def __enter__(self) -> "Fio":
        threading.Thread(target=self.repeat, daemon=True).start()
        return self

    def __exit__(self, failure: object, *_: object) -> None:
        self.stopping.set()
        if not failure:
            self.result.result()
            print(f"fio verified {self.writes} writes; the longest request took {self.longest:.1f} s", flush=True)

    def repeat(self) -> None:
        try:
            while not (self.writes and self.stopping.is_set()):
                self.run_pass()
            self.result.set_result(None)
        except Exception as error:  # raised again in the main thread
            self.result.set_exception(error)

    def run_pass(self) -> None:
        output = remote.call(self.node, command(self.device), timeout=RECOVERY).stdout
        job = json.loads(output[output.index("{"):])["jobs"][0]
        require(job["error"] == 0 and job["write"]["io_bytes"] == job["read"]["io_bytes"] == SIZE, f"fio failed: {output}")
        self.writes += job["write"]["total_ios"]
        self.longest = max(self.longest, *(job[direction]["lat_ns"]["max"] / 1e9 for direction in ("read", "write")))

    def completed_writes(self) -> int:
        if self.result.done():
            self.result.result()
        return int(remote.call(self.node, f"cat /sys/class/block/$(basename $(realpath {self.device}))/stat").stdout.split()[4])

    def wait_for_writes(self, timeout: float = 120) -> None:
        before = self.completed_writes()
        wait_for("fio to write", lambda: self.completed_writes() > before, timeout, interval=0.5)
