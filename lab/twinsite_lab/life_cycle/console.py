"""Uses the guest's serial console and display from a node in the other site."""

import contextlib
import os
import select
import struct
import subprocess
import time
from collections.abc import Iterator

from .. import remote
from .control import PAGE
from .lab import Lab, documented, require

TIMEOUT = 120  # seconds


class Stream:
    def __init__(self, process: "subprocess.Popen[bytes]") -> None:
        assert process.stdin and process.stdout
        self.send = process.stdin.write
        self.output = process.stdout.fileno()
        self.deadline = time.monotonic() + TIMEOUT
        self.received = b""

    def read(self, count: int) -> bytes:
        end = len(self.received) + count
        while len(self.received) < end:
            ready = select.select([self.output], [], [], max(0, self.deadline - time.monotonic()))[0]
            data = os.read(self.output, end - len(self.received)) if ready else b""
            require(bool(data), f"the console sent nothing after {self.received[-500:]!r}")
            self.received += data
        return self.received[-count:]

    def skip_to(self, text: bytes) -> None:
        while not self.received.endswith(text):
            self.read(1)


@contextlib.contextmanager
def attached(lab: Lab, start: str, terminal: bool) -> Iterator[Stream]:
    line = documented(PAGE, start)
    print(f"\nrz2-b# {line}", flush=True)
    ssh, *words = remote.command(lab.layout.node("rz2-b"), line)
    argv = [ssh, "-tt" if terminal else "-T", *words]
    with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0) as process:
        try:
            yield Stream(process)
            process.communicate(timeout=TIMEOUT)
            require(process.returncode == 0, f'"{line}" exited with status {process.returncode}')
        finally:
            process.kill()


def serial(lab: Lab) -> None:
    with attached(lab, "twinsite vm console db", terminal=True) as console:
        console.skip_to(b"Escape character")
        # The guest has no getty.
        lab.in_guest("PS1='ready> ' setsid sh -c 'sleep 2; exec sh -i' </dev/ttyS0 >/dev/ttyS0 2>&1 &")
        console.skip_to(b"ready> ")
        console.send(b"echo answer=$((6 * 7)); exit\r")
        console.skip_to(b"answer=42")
        console.send(b"\x1d")  # Ctrl-]
    print("A shell in the guest has answered on the serial console.", flush=True)


def display(lab: Lab) -> None:
    """The handshake of RFC 6143, and one update of the screen."""
    with attached(lab, "twinsite vm console db --vnc --stdio", terminal=False) as vnc:
        vnc.send(vnc.read(12))
        require(vnc.read(2) == b"\1\1", "the VNC server requires authentication")
        vnc.send(b"\1")
        vnc.read(4)
        vnc.send(b"\1")
        width, height, bits, length = struct.unpack(">HHB15xI", vnc.read(24))
        name = vnc.read(length).decode()
        require(name == "QEMU (db)", f"this is the display of {name}")
        vnc.send(struct.pack(">BBHHHH", 3, 0, 0, 0, width, height))
        sizes = (struct.unpack(">4xHH4x", vnc.read(12)) for _ in range(struct.unpack(">2xH", vnc.read(4))[0]))
        pixels = b"".join(vnc.read(columns * rows * bits // 8) for columns, rows in sizes)
        require(any(pixels), "the screen is blank")
        for node in (lab.host(), lab.layout.node("rz2-b")):
            listeners = remote.call(node, "ss -Hltnp").stdout
            require("qemu" not in listeners and '"twinsite"' not in listeners, f"{node.name} has an open port:\n{listeners}")
    print(f"Received a screen of {width}x{height} pixels, with no open VNC port.", flush=True)


def run(lab: Lab) -> None:
    serial(lab)
    display(lab)
