"""Watches all nodes for a second instance of a guest while events are in progress."""

import threading

from .. import instances
from ..instances import Instance
from ..layout import LabError, Layout, slowdown

INTERVAL = 2  # seconds


class Census:
    def __init__(self, layout: Layout) -> None:
        self.layout = layout
        self.second_instances: set[Instance] = set()
        self.running: list[Instance] = []  # oldest first
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.watch, daemon=True)

    def __enter__(self) -> "Census":
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stopping.set()
        self.thread.join(120)

    def watch(self) -> None:
        while not self.stopping.wait(INTERVAL * slowdown()):
            seen: set[Instance] = set()
            for node in self.layout.nodes.values():
                try:
                    seen |= instances.on_node(node)
                except LabError:
                    continue  # it is booting; after each event, every node must answer
            self.record(seen)

    def record(self, seen: set[Instance]) -> None:
        """The nodes are queried in turn, so only processes seen in two consecutive rounds certainly overlapped."""
        survivors = [instance for instance in self.running if instance in seen]
        for guest in {instance.guest for instance in survivors}:
            self.second_instances |= instances.unexplained([each for each in survivors if each.guest == guest])
        self.running = survivors + sorted(seen.difference(survivors), key=lambda instance: instance.incoming)
