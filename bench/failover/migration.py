"""A slow live migration between two hosts that take no part in the measured failure."""

from twinsite_lab import cli, remote, slow
from twinsite_lab.layout import STATE, LabError, Node

from timeline import until

KBIT = 50  # a boot-sector guest then needs two minutes, far longer than any recovery


class SlowMigration:
    def __init__(self, guest: str, source: Node, destination: Node) -> None:
        self.guest = guest
        self.source = source
        self.destination = destination
        self.boots_before = self.boots()

    def boots(self) -> int:
        return sum(log.read_bytes().count(b"boot") for log in STATE.glob(f"serial/*/{self.guest}.log"))

    def order(self, words: str) -> str:
        return str(remote.call(self.source, f"crm_resource --resource vm_{self.guest} {words}").stdout.strip())

    def is_transferring(self) -> bool:
        sockets = "ss -tnH state established '( sport >= :32768 and dport >= :49152 and dport <= :49215 )'"
        return bool(remote.call(self.source, sockets).stdout.strip())

    def begin(self) -> None:
        slow.limit_migrations(self.source, KBIT)
        self.order(f"--move --node {self.destination.name}")
        until(180, f"the memory of {self.guest} is being transferred", self.is_transferring)

    def release(self) -> None:
        """Lets it finish at once. If it has yielded, it is not tried again."""
        slow.limit_migrations(self.source, 0)
        self.order("--clear")

    def undo(self) -> None:
        """Raises LabError if the guest was restarted."""
        if self.order("--locate --quiet") != self.source.name:
            self.order(f"--move --node {self.source.name}")
            until(180, f"{self.guest} is back", lambda: self.order("--locate --quiet") == self.source.name)
            cli.wait_until_settled(self.source, 180)
            self.order("--clear")
        if self.boots() != self.boots_before:
            raise LabError(f"the migrating guest {self.guest} was restarted")
