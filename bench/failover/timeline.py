"""Where the seconds of a guest's pause went: by what the guests print, and by the nodes' logs."""
import contextlib
import datetime
import re
import threading
import time
import zoneinfo

from twinsite_lab import files, remote
from twinsite_lab.layout import STATE, LabError

# Each moment of a pause counts once, for the first of these that was under way.
PHASES = ("notice", "fence", "first write", "promote", "stop", "export", "VM", "Pacemaker")
ACTION = re.compile(r"(\S+) (start|stop|promote|demote|migrate_to|migrate_from) \(call .*execution time ([\d.]+)(m?s)")


def until(seconds, what, holds):
    deadline = time.monotonic() + seconds
    while not holds():
        if time.monotonic() > deadline:
            raise LabError(f"after {seconds} s still not: {what}")
        time.sleep(0.25)


class Guests:
    """When each guest's writes were acknowledged, by this machine's clock."""

    def __init__(self):
        self.writes, self.hosts, self.errors, self.read = {}, {}, 0, {}
        threading.Thread(target=self.listen, daemon=True).start()

    def listen(self):
        with contextlib.suppress(FileNotFoundError):  # the lab ends
            while STATE.exists():
                for file in STATE.glob("serial/*/*.log"):
                    self.take(file)
                time.sleep(0.02)

    def take(self, file):
        known = self.read.get(file, 0)
        if file.stat().st_size > known:
            with open(file, "rb") as log:
                log.seek(known)
                text = log.read().rpartition(b"\n")[0]
            self.read[file] = known + len(text)
            self.errors += text.count(b" error")
            if b"." in text:
                self.writes.setdefault(file.stem, []).append(time.time())
                self.hosts[file.stem] = file.parent.name

    def counts(self, guest):
        return time.time() - self.writes.get(guest, [0])[-1] < 1

    def longest_pause(self, guest, since):
        """(from, until)"""
        times = [since, *(at for at in self.writes[guest] if at > since)]
        return max(zip(times, times[1:]), key=lambda gap: gap[1] - gap[0])


def log_of(node):
    return STATE / "node" / node.name / "var/log/pacemaker/pacemaker.log"


def lines_since(layout, offsets):
    """(time, text) of all nodes. Each writes the time of its own zone."""
    for node in layout.nodes.values():
        zone = zoneinfo.ZoneInfo(files.TIME_ZONES[node.number % len(files.TIME_ZONES)])
        for line in log_of(node).read_bytes()[offsets[node.name] :].decode(errors="replace").splitlines():
            if stamp := re.match(r"\w{3} \d\d [\d:]{8}\.\d{3}", line):
                local = datetime.datetime.strptime(f"{datetime.datetime.now(zone).year} {stamp[0]}", "%Y %b %d %H:%M:%S.%f")
                yield local.replace(tzinfo=zone).timestamp(), line


def launched(node, guest):
    """When libvirt began with the guest's process."""
    line = remote.call(node, f"grep -ao '[-0-9]* [0-9:.+]*: starting up libvirt' /var/log/libvirt/qemu/{guest}.log | tail -n 1").stdout
    return datetime.datetime.strptime(line.partition(": ")[0], "%Y-%m-%d %H:%M:%S.%f%z").timestamp()


def spans(lines, guest, lun, pause, launch):
    """(phase, from, until) of all that the guest has waited for. LAUNCH: None for one that was not restarted."""
    begin, end = pause
    first = lambda pattern: min((at for at, line in lines if re.search(pattern, line, re.I)), default=None)  # noqa: E731
    if noticed := first(r"state is now lost|Result of (monitor|asyncmon) operation for vm_.*: (not running|error)"):
        yield "notice", begin, noticed
    if (asked := first(r"Requesting fencing")) and (done := first(r"was terminated \(")):
        yield "fence", asked, done
    served = None
    for at, line in lines:
        if action := ACTION.search(line):
            resource, name, number, unit = action.groups()
            began = at - float(number) / (1000 if unit == "ms" else 1)
            if resource == "vm_" + guest:
                yield "VM", began, at
            elif resource.endswith("_" + lun) and began < end:
                phase = "stop" if name == "stop" else "promote" if resource.startswith("mirror_") else "export"
                yield phase, began, at
                served = max(served or at, at) if phase == "export" else served
    if launch or served:
        yield "first write", launch or served, end


def plans(lines: list[tuple[float, str]], pause: tuple[float, float]) -> tuple[int, list[str]]:
    """The number of scheduler runs during the pause, including discarded ones, and the causes of aborted transitions."""
    begin, end = pause
    during = sorted((at - begin, line) for at, line in lines if begin <= at <= end)
    aborts = [f"{at:.2f} s: {found[0]}" for at, line in during if (found := re.search(r"Transition \S+ aborted[^|]*", line))]
    return sum("Calculated transition" in line for _, line in during), aborts


def shares(all_spans, pause):
    """{phase: seconds}"""
    begin, end = pause
    edges = sorted({begin, end, *(min(max(at, begin), end) for _, *both in all_spans for at in both)})
    seconds = dict.fromkeys(PHASES, 0.0)
    for left, right in zip(edges, edges[1:]):
        under_way = [phase for phase, since, until in all_spans if since <= left and right <= until]
        seconds[min(under_way, key=PHASES.index, default="Pacemaker")] += right - left
    return seconds
