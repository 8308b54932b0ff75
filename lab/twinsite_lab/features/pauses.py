"""Measures how long boot-sector guests go without an acknowledged write."""

import threading
import time
from collections.abc import Iterable

from ..layout import STATE

INTERVAL = 0.1  # seconds


def printed(guest: str) -> int:
    return sum(file.stat().st_size for file in STATE.glob(f"serial/*/{guest}.log"))


class Pauses:
    def __init__(self, guests: Iterable[str]) -> None:
        self.longest = dict.fromkeys(guests, 0.0)
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.watch, daemon=True)

    def __enter__(self) -> "Pauses":
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stopping.set()
        self.thread.join(10)

    def watch(self) -> None:
        last = {guest: (printed(guest), time.monotonic()) for guest in self.longest}
        while not self.stopping.wait(INTERVAL):
            now = time.monotonic()
            for guest, (size, since) in last.items():
                self.longest[guest] = max(self.longest[guest], now - since)
                if printed(guest) != size:
                    last[guest] = (printed(guest), now)
