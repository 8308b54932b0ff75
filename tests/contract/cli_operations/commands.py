"""The contract of every changing command, on four mock nodes. The rows run in order, on one cluster."""

import fcntl
import json
import re
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any, NamedTuple


class Row(NamedTuple):
    command: str
    arguments: str = ""
    locks: bool = True
    # If set, it must fail with this text. The mocks cannot execute these commands; other tests do.
    error: str = ""
    setup: str = ""


TOPOLOGY = Path("/etc/twinsite/topology.json")
LOAD = r"""mkdir -p /var/lib/twinsite/load; hour=$(($(date +%s) / 3600))
    printf 'hour %s\n3600\t60\t1\tcpu\trot\t\n' $hour >/var/lib/twinsite/load/$(printf %03d $((hour % 168)))"""
CROWD = f"""jq '.vms["rot", "rosa"] += {{host: "rz1-a", memory_mib: 100}}' {TOPOLOGY} >/new; cp /new {TOPOLOGY}"""
DISK = """echo "<domain><name>rot</name><devices><disk type='network' device='disk'><target dev='vda'/>
    <source protocol='iscsi' name='iqn.2026-11.com.example:red/0'><host name='10.77.2.101'/></source>
    </disk></devices></domain>" >/etc/twinsite/vm/rot.xml"""
ROWS = [
    Row("drain", "node rz1-b"),
    Row("undrain", "node rz1-b --wait 5"),
    Row("maintain", "--each true --nodes rz2-b --wait 5"),
    Row("volume add", "red/data --size 100M"),
    Row("volume grow", "red/data --size 1M", error="cannot be shrunk"),
    Row("volume remove", "red/data --confirm red/data --delete-data"),
    Row("lun add", "green --home rz3 --size 1G", error="rz3"),
    Row("lun grow", "blue --size 1M", error="cannot be shrunk"),
    Row("lun remove", "red --confirm red", error="rot"),
    Row("deploy", setup=f"echo >>{TOPOLOGY}"),
    Row("sync", setup=CROWD),
    Row("apply"),
    Row("balance", "--min-hours 0", setup=LOAD),
    Row("vm remove", "cyan --confirm cyan"),
    Row("vm add", "new --config /missing.xml --lun blue", error="missing.xml"),
    Row("vm fix", "rot", setup=DISK),
    Row("snapshot create", "rosa", locks=False, error="has no disk"),
    Row("snapshot remove", "rot old", error="there is no snapshot"),
    Row("snapshot rollback", "rot old", error="there is no snapshot"),
    Row("backup", "rosa --to /tmp", locks=False, error="has no disk"),
    Row("restore", "rot --from /tmp", error="/tmp/vm-rot"),
    Row("clone", "rosa copy --to blue", error="has no disk"),
    Row("move", "disk rosa --to blue", error="it has none"),
    Row("certificate renew", error="manages no certificates"),
    Row("node add", "rz1-c like=nobody", error="like=NODE"),
    Row("node replace", "nobody", error="nobody"),
    Row("node remove", "rz1-b rz2-b --confirm rz1-b,rz2-b", setup="ln -s /bin/true /programs/crm_node"),
    Row("move", "lun blue --to rz1 --allow-restarts"),
    Row("history", "--dismiss", setup=f"(echo twinsite sync --yes; cat {TOPOLOGY}) >{TOPOLOGY}.unfinished"),
    Row("init", "--site a --topology /new.json", locks=False, error="--site"),
    Row("go-live", "rz1", locks=False, error="it is not dead"),
    Row("resolve", "red --keep rz3", locks=False, error="there is no site"),
    Row("grant recover", "red", locks=False, error="that issues grants"),
    Row("grant acquire", "/missing.xml --to /tmp/new.xml", locks=False, error="missing.xml"),
    Row("alert test", locks=False, error="has no recipient"),
    Row("report", "/etc/passwd", locks=False, error="already exists"),
]


def twinsite(line: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(["twinsite", *line.split()], stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=120)


def as_json(line: str) -> tuple[int, Any]:
    done = twinsite(line + " --json --progress json")
    document = json.loads(re.sub(r"\b[0-9A-F]{16}:", "", done.stdout))  # without random DRBD generation IDs
    events = [json.loads(event) for event in done.stderr.splitlines()]
    document["started"] = [(event["node"], event["step"]) for event in events if "step" in event]
    return done.returncode, document


def changing_commands(path: str = "") -> Iterator[str]:
    text = twinsite(path + " --help").stdout
    if "\n  --yes " in text:
        assert "\n  --dry-run " in text and "\n  --wait " in text, path
        yield path.strip()
    for child in re.findall(r"^  ([a-z][a-z-]+) ", text, re.MULTILINE):
        yield from changing_commands(f"{path} {child}")


def state() -> list[str]:
    return [Path(file).read_text() for file in (str(TOPOLOGY), "/cib.xml", "/log")]


def check(row: Row) -> None:
    line = f"{row.command} {row.arguments}"
    subprocess.run(["bash", "-ec", row.setup], check=True)
    before = state()
    with open("/nodes/rz2-a/twinsite/topology.json.lock" if row.command != "history" else f"{TOPOLOGY}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        locked_code, locked = as_json(line + " --yes")
    assert ("another twinsite command" in locked["error"]["message"]) == row.locks, locked
    assert locked_code == 1 or not row.locks, locked_code
    code, preview = as_json(line + " --dry-run")
    text = twinsite(line)
    assert state() == before and preview["applied"] is False and not preview["started"], preview
    if row.error:
        assert row.error in text.stderr and preview["error"]["message"] in text.stderr, text.stderr
        assert code == text.returncode != 0, (code, text.returncode)
        return
    assert (code, text.returncode) == (0, 0 if row.command == "balance" else 1), (code, text)
    assert text.stdout.count("[DESTRUCTIVE]") == sum(step["destructive"] for step in preview["steps"]), text.stdout
    code, done = as_json(line + " --yes")
    assert code == 0 and done["applied"] is True, (code, done.get("error"), done.get("findings"))
    assert done["steps"] == [step | {"state": "done"} for step in preview["steps"]], (done["steps"], preview["steps"])
    assert done["started"] == [(step["node"], step["step"]) for step in preview["steps"]], done["started"]


def main() -> int:
    failures = [f"{command} has no row" for command in set(changing_commands()) - {row.command for row in ROWS}]
    for row in ROWS:
        try:
            check(row)
        except (AssertionError, KeyError, ValueError) as problem:
            failures.append(f"{row.command} {row.arguments}: {problem!r}")
    print(*failures, sep="\n")
    return 1 if failures else 0


if __name__ == "__main__":
    raise SystemExit(main())
