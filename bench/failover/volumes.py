"""A LUN with many volumes, each with a writer, on the cluster that `init` and `deploy` configure."""

import argparse
import json
import re
import statistics
import subprocess
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any
from xml.etree import ElementTree

import resync
import usual
from twinsite_lab import cli, power
from twinsite_lab.features.counter import Counter
from twinsite_lab.features.lab import Lab, documented, wait_for
from twinsite_lab.layout import SOURCE, STATE, Node, current
from twinsite_lab.life_cycle import cluster
from twinsite_lab.life_cycle.scenario import boot
from twinsite_lab.quick_start.hosts import Hosts
from twinsite_lab.quick_start.page import Page
from writers import Writers

LUN = "rz1"
SERVERS = ("rz1-a", "rz2-a")
ACTIONS = re.compile(rf"(\S+)_{LUN} (start|stop|promote|demote) \(call .*execution time ([\d.]+)(m?s)")
IDLE_WINDOW = 30  # seconds
# CPU ticks of the finished agents and of twinsite's own processes, and the latter's memory in KiB.
USAGE = """
ticks=$(awk '{print $16 + $17}' /proc/$(pidof pacemaker-execd)/stat) kib=0
for exe in $(find /proc/[0-9]*/exe -lname '*twinsite*' 2>/dev/null); do
    ticks=$((ticks + $(awk '{print $14 + $15 + $16 + $17}' ${exe%exe}stat || echo 0)))
    kib=$((kib + $(awk '/^Pss:/ {n += $2} END {print n + 0}' ${exe%exe}smaps || echo 0)))
done
echo $ticks $kib
"""
AIMS = (
    ("LUN move", "twinsite 100", "twinsite 1", 2),
    ("host failure", "twinsite 100", "twinsite 1", 1.25),
    ("vm add", "twinsite 100", "twinsite 1", 1.5),
    ("LUN move", "twinsite 40", "usual 40", 0.05),
)
Figures = dict[str, float]


class Bench:
    def __init__(self) -> None:
        hosts = Hosts(current(), Page(""))
        hosts.admin = hosts.layout.node("rz2-b")
        self.lab = Lab(hosts, None)  # type: ignore[arg-type]
        self.stock_agents = False

    def topology(self) -> Any:
        return json.loads(self.lab.output(f"cat {cluster.TOPOLOGY}"))

    def grow(self, count: int) -> float:
        """All but the last volume are added to the topology. Returns the time that `vm add` takes for that one."""
        topology = self.topology()
        volumes = topology["luns"][LUN]["volumes"]
        for number in range(len(volumes), count):
            volumes[f"v{number}"] = {"number": number, "size_mib": 4, "device": f"/dev/drbd{number + 100}",
                                     "nodes": dict.fromkeys(SERVERS, f"/dev/vg0/{LUN}_v{number}")}
        if topology != self.topology():
            self.lab.script(f"cat >{cluster.TOPOLOGY} <<'END'\n{json.dumps(topology, indent=2)}\nEND\ntwinsite deploy --yes")
        name = f"v{count}"
        (STATE / "vm.xml").write_text(ElementTree.tostring(Counter(self.lab, name).domain(), "unicode"))
        began = time.monotonic()
        self.lab.script(f"twinsite vm add {name} --config /lab/state/vm.xml --lun {LUN}/{name} --disk-size 4M --no-start --yes")
        return time.monotonic() - began

    def reconfigure(self, cib: Callable[[], str], on_servers: str) -> None:
        """While all resources are stopped."""
        self.lab.script("crm_attribute --name stop-all-resources --update true")
        self.settle()
        for name in SERVERS:
            self.lab.script(on_servers, self.lab.node(name))
        self.lab.script(f"cibadmin --replace --scope configuration --xml-pipe <<'END'\n{cib()}\nEND\n"
                        "crm_resource --refresh\ncrm_attribute --name stop-all-resources --delete")
        self.settle()

    @contextmanager
    def with_stock_agents(self, restore: bool) -> Iterator[None]:
        saved = ElementTree.Element("cib")

        def stock() -> str:
            cib = self.lab.output("cibadmin --query")
            saved.extend(ElementTree.fromstring(cib).findall("configuration"))
            return usual.with_stock_luns(cib, LUN, SERVERS)

        script = "cp -aT /etc/drbd.d /root/drbd.d; mkdir -p /etc/target; rm -f /run/udev/rules.d/65-drbd.rules\n"
        for file in (f"/etc/drbd.d/{lun}.res" for lun in self.topology()["luns"]):
            text = re.sub(r"    handlers \{.*?\}", usual.HANDLERS, self.lab.output(f"cat {file}", self.server()), flags=re.S)
            script += f"cat >{file} <<'END'\n{text}\nEND\n"
        self.reconfigure(stock, script)
        self.stock_agents = True
        yield
        if restore:
            self.reconfigure(lambda: ElementTree.tostring(saved[0], "unicode"), "cp -aT /root/drbd.d /etc/drbd.d")
            self.stock_agents = False

    def start_writers(self) -> Writers:
        lun = self.topology()["luns"][LUN]
        devices = {each["number"]: each["device"] for name, each in lun["volumes"].items() if name != "reserved"}
        writers = Writers(self.lab, self.lab.node("rz1-b"), devices)
        writers.start(iqn=lun["target"]["iqn"], address=lun["address"]["ip"], user=lun["target"]["chap_user"],
                      secret=lun["target"]["chap_secret_file"], grants=str(not self.stock_agents).lower())
        return writers

    def server(self) -> Node:
        return self.lab.hosts.location(f"address_{LUN}")

    def settle(self) -> None:
        self.lab.script("crm_resource --wait --timeout=1100s")

    def is_redundant(self) -> bool:
        text = self.lab.output("cat /proc/drbd", self.lab.node(SERVERS[0]))
        in_sync = 0 < text.count("UpToDate/UpToDate") == text.count(" cs:")
        return in_sync and "twinsite-mirror-fence" not in self.lab.output("cibadmin --query --scope constraints")

    def log(self, name: str) -> str:
        return self.lab.output("grep -a 'execution time' /var/log/pacemaker/pacemaker.log || true", self.lab.node(name))

    def pause(self, writers: Writers, strike: Callable[[Node, str], None]) -> Figures:
        """The longest write, and the time of the LUN's actions. STRIKE gets the server and the name of its peer."""
        old = self.server()
        new = next(name for name in SERVERS if name != old.name)
        before, logs = writers.counts(), {name: len(self.log(name)) for name in SERVERS}
        strike(old, new)
        time.sleep(12)  # polling would compete with the failover
        wait_for("the LUN to move", lambda: self.server().name == new, 2400, 4)
        writers.await_writes(writers.counts())
        figures = {"pause": max(each for durations in writers.since(before) for each in durations)}
        for name in SERVERS if strike == self.move else (new,):
            for agent, action, number, unit in ACTIONS.findall(self.log(name)[logs[name]:]):
                key = f"{agent} {action}"
                figures[key] = figures.get(key, 0) + float(number) / (1000 if unit == "ms" else 1)
        self.lab.reconnect()
        self.lab.wait_for_nodes()
        wait_for("redundancy", self.is_redundant, 600)
        self.settle()
        print(" ".join(f"{key}={value:.2f}" for key, value in figures.items()), flush=True)
        return figures

    def move(self, _old: Node, new: str) -> None:
        self.lab.output(f"crm_resource --resource mirror_{LUN}-clone --move --promoted --node {new}")

    def fail(self, old: Node, _new: str) -> None:
        power.switch(old, "off")

    def idle_cost(self) -> Figures:
        first = self.lab.script(USAGE, self.server()).split()
        time.sleep(IDLE_WINDOW)
        ticks, kib = map(int, self.lab.script(USAGE, self.server()).split())
        return {"idle % of a core": (ticks - int(first[0])) / IDLE_WINDOW, "idle MiB": kib / 1024}

    def measure(self, rounds: int, with_failure: bool) -> Figures:
        figures: Figures = {}
        writers = self.start_writers()
        events: dict[str, Callable[[Node, str], None]] = {"LUN move": self.move}
        if with_failure:
            events["host failure"] = self.fail
        for event, strike in events.items():
            samples = [self.pause(writers, strike) for _ in range(rounds)]
            for key in dict.fromkeys(key for sample in samples for key in sample):
                figures[event if key == "pause" else f"{event}: {key}"] = statistics.median(each.get(key, 0) for each in samples)
            if strike == self.move and not self.stock_agents:
                self.lab.output(f"crm_resource --resource mirror_{LUN}-clone --clear")
                self.settle()
        writers.stop_and_verify(self.server())
        return figures


def lab_command(words: list[str]) -> None:
    subprocess.run([SOURCE / "lab", *words], check=True)


def deploy(arguments: argparse.Namespace) -> None:
    options = argparse.Namespace(policy="keep-home", packages=None, keep=False, reuse=False, update=False, build=arguments.build)
    boot(options, lab_command)
    hosts = Hosts(current(), Page(""))
    hosts.provide_prerequisites(None)
    hosts.run(documented("quick-start.md", "twinsite init") + " --link-mbit 10000")
    cluster.deploy(hosts)


def show(results: dict[str, Figures]) -> None:
    print(f"{'medians':<36}" + "".join(f"{column:>14}" for column in results))
    for row in sorted({row for figures in results.values() for row in figures}):
        print(f"{row:<36}" + "".join(f"{figures[row]:>14.2f}" if row in figures else " " * 14 for figures in results.values()))
    for row, column, reference, aim in AIMS:
        if row in results.get(column, {}) and row in results.get(reference, {}):
            print(f"{row}, {column} to {reference}: {results[column][row] / results[reference][row]:.3f} (aim {aim})")


def run(arguments: argparse.Namespace) -> None:
    """One LUN grows from one size to the next. At each size up to 40, the stock agents move it once."""
    counts = sorted(arguments.volumes)
    with_failure = "storage host" in (arguments.event or ["storage host"])
    with_stock = "usual" in (arguments.agents or ["usual"])
    results: dict[str, Figures] = {}
    try:
        deploy(arguments)
        bench = Bench()
        for count in counts:
            figures = results[f"twinsite {count}"] = {"vm add": bench.grow(count), **bench.idle_cost()}
            figures |= bench.measure(arguments.rounds or 3, with_failure)
            is_last = count == counts[-1]
            if is_last and not arguments.event:
                figures |= resync.measure(bench.lab, bench.start_writers, bench.server)
            if with_stock and count <= 40:
                with bench.with_stock_agents(restore=not is_last):
                    results[f"usual {count}"] = bench.measure(1, with_failure=False)
    finally:
        show(results)
        cli.down(quiet=True)
