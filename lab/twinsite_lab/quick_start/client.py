"""A client outside the guest that commits numbered rows over TCP and remembers which were acknowledged."""

import contextlib
import itertools
import subprocess
import threading
import time
from dataclasses import dataclass

from ..process import run
from .image import Image

INTERVAL = 0.2  # seconds between commits


@dataclass(frozen=True)
class Commit:
    number: int
    time: float
    connection: int


def longest_pause(commits: list[Commit], start: float, end: float) -> float:
    """The longest time without an acknowledged commit, including pauses that overlap START or END."""
    previous = max((commit.time for commit in commits if commit.time <= start), default=start)
    times = [previous, *(commit.time for commit in commits if start < commit.time <= end), end]
    return max(later - earlier for earlier, later in itertools.pairwise(times))


class Client:
    def __init__(self, image: Image, port: int) -> None:
        self.image = image
        self.database = f"host=127.0.0.1 port={port} user=postgres dbname=postgres sslmode=disable gssencmode=disable"
        self.commits: list[Commit] = []
        self.numbers = itertools.count(1)  # never reused: an unacknowledged row may have been committed
        self.session: subprocess.Popen[str] | None = None
        self.stopping = threading.Event()
        self.thread = threading.Thread(target=self.write, daemon=True)

    def __enter__(self) -> "Client":
        self.thread.start()
        return self

    def __exit__(self, *_: object) -> None:
        self.stopping.set()
        self.reconnect()
        self.thread.join(30)

    def psql(self, connect_timeout: int) -> list[str]:
        options = ["--no-psqlrc", "--tuples-only", "--no-align", "--set=ON_ERROR_STOP=1"]
        return [*self.image.client("psql"), *options, f"{self.database} connect_timeout={connect_timeout}"]

    def write(self) -> None:
        for connection in itertools.count():
            if self.stopping.wait(0.5):
                return
            with contextlib.suppress(BrokenPipeError), subprocess.Popen(
                self.psql(5), stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True
            ) as session:
                self.session = session
                while not self.stopping.is_set() and self.commit(session, connection):
                    time.sleep(INTERVAL)

    def commit(self, session: "subprocess.Popen[str]", connection: int) -> bool:
        assert session.stdin and session.stdout
        number = next(self.numbers)
        print(f"insert into numbers values ({number});", file=session.stdin, flush=True)
        acknowledged = session.stdout.readline().strip() == "INSERT 0 1"
        if acknowledged:
            self.commits.append(Commit(number, time.monotonic(), connection))
        return acknowledged

    def reconnect(self) -> None:
        """Abandons the connection. After a power failure nothing closes it, and the lab's gateway hides keepalives."""
        if self.session:
            self.session.kill()

    def committed_since(self, moment: float) -> bool:
        return bool(self.commits) and self.commits[-1].time > moment

    def lost_rows(self) -> set[int]:
        acknowledged = {commit.number for commit in self.commits.copy()}
        return acknowledged - self.stored_rows()

    def stored_rows(self) -> set[int]:
        return set(map(int, run(*self.psql(60), input="select n from numbers;", timeout=180).stdout.split()))

    def corruption(self) -> str:
        """What pg_amcheck reports about all tables and indexes; empty if they are intact."""
        done = run(*self.image.client("pg_amcheck"), "--heapallindexed", self.database, timeout=600, check=False)
        report: str = (done.stdout + done.stderr).strip()
        return report or ("" if done.returncode == 0 else f"pg_amcheck exited with status {done.returncode}")
