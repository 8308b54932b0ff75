"""What needs the lab: sixteen nodes, and migrations."""
import contextlib
import json
import os
import re
import subprocess
import sys
import tempfile
import time
from pathlib import Path

TOP = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(TOP / "lab"), str(TOP / "bench/failover")]
import timeline  # noqa: E402
from twinsite_lab import cli, power, remote  # noqa: E402
from twinsite_lab.layout import STATE, current  # noqa: E402

GUESTS_OF_A_SITE, REST_S, OBSERVER = 2, 60, "rz1-a"


def topology(nodes, token_ms):
    whole = json.loads((TOP / "lab/config/topology.json").read_text())
    whole["corosync"] = {"token_ms": token_ms}
    models, whole["vms"] = whole["vms"], {}
    for number, (site, model) in enumerate((("rz1", "rot"), ("rz2", "blau"))):
        whole["nodes"][site + "-a"]["roles"] = ["storage"]
        for host in range(2, nodes // 2):
            last = 50 + 10 * number + host
            whole["nodes"][f"{site}-{chr(ord('a') + host)}"] = {
                **whole["nodes"][site + "-b"], "power": [{"pdu": "pdu-" + site, "outlet": str(host + 2)}],
                "addresses": {"cluster": [f"10.77.1.{last}", f"10.77.2.{last}"], "storage": f"10.77.2.{last}"}}  # fmt: skip
        for name in (f"{model}{guest}" for guest in range(GUESTS_OF_A_SITE)):
            whole["vms"][name] = {**models[model], "config": f"/etc/twinsite/vm/{name}.xml"}
    return whole


def corosync_said(pattern):
    logs = STATE.glob("node/*/var/log/corosync/corosync.log")
    return sum(len(re.findall(pattern, log.read_text(errors="replace"))) for log in logs)


def corosync_steps(log, offset):
    """Where the seconds until the new membership went, by a node's debug log."""
    text = log.read_bytes()[offset:].decode(errors="replace")
    steps = re.findall(r"^\w{3} \d\d ([\d:]{8}).*\[TOTEM ?\] (?:\S+:\d+ )?(entering \w+ state.*)", text, re.MULTILINE)
    return "".join(f"\n  {at} {step}" for at, step in dict.fromkeys(steps))


def lose(layout, guests, what, nodes):
    theirs = [guest for guest, host in guests.hosts.items() if host in nodes]
    offsets = {node.name: timeline.log_of(node).stat().st_size for node in layout.nodes.values()}
    log = STATE / "node" / OBSERVER / "var/log/corosync/corosync.log"
    offset = log.stat().st_size
    since = time.time()
    cli.in_parallel(lambda name: power.switch(layout.node(name), "off"), nodes)
    timeline.until(600, "its guests write again", lambda: all(guests.hosts[each] not in nodes and guests.counts(each) for each in theirs))
    back = time.time() - since
    lines = list(timeline.lines_since(layout, offsets))
    noticed = min(at for at, line in lines if "state is now lost" in line) - since
    fenced = {found[1]: at - since for at, line in lines if (found := re.search(r"Peer (\S+) was terminated", line))}
    print(f"{what}: noticed after {noticed:.1f} s, {len(fenced)} fenced after {max(fenced.values()):.1f} s, {len(theirs)} guests wrote "
          f"again after {back:.1f} s; hosts fenced wrongly: {len(set(fenced) - set(nodes))}, I/O errors: {guests.errors}"
          + corosync_steps(log, offset), flush=True)  # fmt: skip


@contextlib.contextmanager
def lab(build, whole, *options):
    with tempfile.NamedTemporaryFile("w", suffix=".json") as file:
        json.dump(whole, file)
        file.flush()
        subprocess.run([TOP / "lab/lab", "up", "--build", build, "--topology", file.name, "--owner", str(os.getpid()), *options],
                       check=True, stdout=subprocess.DEVNULL)  # fmt: skip
    try:
        yield current(), timeline.Guests()
    finally:
        cli.down(quiet=True)


def many_nodes(build, nodes, token_ms):
    with lab(build, topology(nodes, token_ms)) as (layout, guests):
        observer = layout.node(OBSERVER)
        timeline.until(300, "all guests count", lambda: all(map(guests.counts, layout.vms)))
        in_force = remote.call(observer, "corosync-cmapctl runtime.config.totem.").stdout
        token, consensus = (re.search(rf"totem\.{name} .* = (\d+)", in_force)[1] for name in ("token", "consensus"))
        print(f"{len(layout.nodes)} nodes on {os.cpu_count()} cores; token {token} ms, consensus {consensus} ms")
        signs = ("Token has not been received", "A new membership")
        before = list(map(corosync_said, signs))
        time.sleep(REST_S)
        late, formed = (corosync_said(sign) - count for sign, count in zip(signs, before))
        print(f"{REST_S} s at rest: {late} late tokens, {formed} new memberships", flush=True)
        remote.call(observer, "corosync-cmapctl -s logging.debug str on")
        host = guests.hosts["blau0"]
        lose(layout, guests, "a host is lost", [host])
        cli.wait_until_settled(observer, 300)
        plain = [name for name in layout.nodes if name.startswith("rz2") and name not in (host, "rz2-a")]
        lose(layout, guests, "all other plain hosts of its site", plain)


def migrations(build):
    whole = json.loads((TOP / "lab/config/topology.json").read_text())
    whole["vms"] = {f"g{each}": {**whole["vms"]["rot"], "host": "rz1-b", "config": f"/etc/twinsite/vm/g{each}.xml"} for each in range(6)}
    with lab(build, whole, "--node-mib", "1024") as (layout, guests):
        observer = layout.node("rz2-b")
        print("migration-limit   there and back, s   longest pause, s")
        for limit in (1, 2, 6):
            remote.call(observer, f"crm_attribute --name migration-limit --update {limit}")
            took, since = 0, time.time()
            for standby, host in (("on", "rz1-a"), ("off", "rz1-b")):
                cli.wait_until_settled(observer, 120)
                began = time.time()
                remote.call(observer, f"crm_standby --node rz1-b --update {standby}")
                timeline.until(300, "all guests count on " + host, lambda: {guests.hosts.get(each) for each in layout.vms} == {host})
                took += time.time() - began
            pause = max(end - begin for begin, end in (guests.longest_pause(each, since) for each in layout.vms))
            print(f"{limit:15} {took:19.1f} {pause:18.1f}", flush=True)
