"""NUT's dummy-ups, upsd and upsmon with the manual's configuration, and Pacemaker's scheduler on a CIB file.

The test takes the place of twinsite-ups.path. Nothing can power off: twinsite refuses a shutdown with a CIB file.
"""

import os
import re
import shutil
import socket
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from xml.etree import ElementTree

HOOK = "/usr/libexec/twinsite/nut-hook"
UPS = "ups@127.0.0.1"
NODES = ("rz1-a", "rz1-b", "rz2-a", "rz2-b")
CIB = Path("/tmp/cib.xml")


def run(*words: str, status: int | None = 0) -> str:
    done = subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=120)
    assert status in (None, done.returncode), done
    return done.stdout


def write(path: str, text: str, mode: int = 0o644) -> None:
    Path(path).parent.mkdir(parents=True, exist_ok=True)
    Path(path).write_text(text)
    Path(path).chmod(mode)


def wait_for(what: str, condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline, f"timed out waiting for {what}"
        time.sleep(0.2)


def unit_setting(unit: str, key: str) -> str:
    return re.findall(f"^{key}=(.*)", Path("/source/share/systemd", unit).read_text(), re.MULTILINE)[0]


def let_pacemaker_act(*options: str) -> str:
    text = run("crm_simulate", "-x", str(CIB), "-S", "-q", "true", "-O", "/tmp/next.xml", *options)
    cib = ElementTree.parse("/tmp/next.xml")
    cib.getroot().set("have-quorum", "1")
    cib.write(CIB)
    return text.partition("Transition Summary")[2].partition("Executing")[0]


def start_cluster() -> None:
    write("/etc/twinsite/topology.json", Path("/source/tests/support/two-sites.json").read_text())
    nodes = "".join(f'<node id="{number}" uname="{name}"/>' for number, name in enumerate(NODES, 1))
    CIB.write_text(run("cibadmin", "--empty").replace("<nodes/>", f"<nodes>{nodes}</nodes>"))
    run("twinsite", "apply", "--yes")
    for node in ("rz1-a", "rz2-a"):
        for lun in ("red", "blue"):
            run("crm_attribute", "--node", node, "--name", f"master-mirror_{lun}", "--update", "10000")
    let_pacemaker_act(*(f"--node-up={node}" for node in NODES))
    let_pacemaker_act()


def start_nut() -> subprocess.Popen[bytes]:
    """Returns upsd. All three end with the root's process namespace."""
    manual = re.findall(r"^    ((?:NOTIFY|SHUTDOWN).*)", Path("/source/docs/admin/power.md").read_text(), re.MULTILINE)
    notifications = [line for line in manual if line.startswith("NOTIFY")]
    shutdown = manual[-1].partition(";")[0] + ' >/tmp/critical 2>&1; touch /tmp/halted"'
    assert shutdown.startswith(f'SHUTDOWNCMD "{HOOK} shutdown >'), shutdown
    own = [f"MONITOR {UPS} 1 test test primary", "POLLFREQ 1", "POLLFREQALERT 1", "FINALDELAY 0", shutdown, ""]
    write("/etc/nut/upsmon.conf", "\n".join(notifications + own))
    write("/etc/nut/ups.conf", "pollinterval = 1\n[ups]\ndriver = dummy-ups\nport = ups.dev\n")
    write("/etc/nut/ups.dev", "ups.status: OL\n")
    write("/etc/nut/upsd.conf", "LISTEN 127.0.0.1\n")
    write("/etc/nut/upsd.users", "[test]\npassword = test\nactions = SET\nupsmon primary\n")
    Path("/run/nut").mkdir()
    shutil.chown("/run/nut", "nobody")
    subprocess.Popen(["dummy-ups", "-F", "-u", "nobody", "-a", "ups"])
    wait_for("the driver", Path("/run/nut/dummy-ups-ups").exists)
    server = subprocess.Popen(["upsd", "-F", "-u", "nobody"])
    wait_for("upsd", lambda: "OL" in run("upsc", UPS, "ups.status", status=None).split())
    subprocess.Popen(["upsmon", "-F", "-u", "nobody"])
    return server


def set_status(status: str) -> None:
    run("upsrw", "-s", f"ups.status={status}", "-u", "test", "-p", "test", UPS)


def react_to(status: str) -> str:
    trigger = Path(unit_setting("twinsite-ups.path", "PathExists"))
    assert not trigger.exists()
    set_status(status)
    wait_for("upsmon's notification", trigger.exists)
    print(run(*unit_setting("twinsite-ups.service", "ExecStart").split()))
    actions = let_pacemaker_act() + let_pacemaker_act()
    print(actions)
    assert not re.search(r"(Stop|Move|Restart) +(vm|mirror)_|Fence", actions)
    return actions


def prepare() -> None:
    assert socket.gethostname() == "in-root" and os.getpid() == 1, "start this test with tests/contract/nut/run"
    socket.sethostname("rz1-a")
    programs = [f"/nut{prefix}/{name}" for name in ("lib/nut", "libexec/nut", "bin", "sbin") for prefix in ("", "/usr")]
    os.environ["PATH"] = ":".join(["/stubs", "/twinsite-bin", *programs, os.environ["PATH"]])
    os.environ["LD_LIBRARY_PATH"] = str(next(Path("/nut").rglob("libupsclient.so.*")).parent)
    os.environ["CIB_file"] = str(CIB)
    for program in ("ssh", "systemctl", "systemd-run"):
        write(f"/stubs/{program}", "#!/bin/sh\nexit 255\n", 0o755)
    write("/stubs/wall", "#!/bin/sh\nexec cat\n", 0o755)
    write(HOOK, Path("/source/share/nut/nut-hook").read_text(), 0o755)


def main() -> None:
    prepare()
    start_cluster()
    server = start_nut()
    for settings, message in (("DELAY=1m", "must be a number of seconds"), ("DELAY=0", "specify the site's UPS")):
        write("/etc/default/twinsite-ups", settings + "\n")
        assert message in run(HOOK, "react", status=2)
    assert "Unknown UPS" in run("twinsite", "ups", "other@127.0.0.1", "--yes", status=1)
    write("/etc/default/twinsite-ups", f"UPS={UPS}\nDELAY=0\n")

    for status, source, target in (("OB DISCHRG", "rz1", "rz2"), ("OL CHRG", "rz2", "rz1")):
        actions = react_to(status)
        assert re.search(rf"Promote +mirror_red.* {target}-a", actions)
        assert set(re.findall(rf"Migrate +vm_(\w+) +\( *{source}-. -> {target}-.", actions)) == {"rot", "rosa"}
    assert not re.search("twinsite-(drain|on-battery)", CIB.read_text())

    before = CIB.read_text()
    set_status("OB LB")
    wait_for("upsmon's shutdown", Path("/tmp/halted").exists)
    output = Path("/tmp/critical").read_text()
    assert "The battery of rz1 is low: shutting down the site" in output and "unset CIB_file" in output, output

    server.terminate()
    server.wait(timeout=30)
    assert "is unknown" in run("twinsite", "ups", UPS, "--yes", status=1)
    assert CIB.read_text() == before


if __name__ == "__main__":
    main()
