"""While DRBD suspends I/O, an initiator that abandons its session gets no second one."""

import os
import subprocess
import time
from pathlib import Path

from grant_node import IQN, agent, attempt, expect, run, wait_until

TARGET = {"implementation": "lio", "iqn": IQN, "portals": "127.0.0.1", "luns": "0=/dev/drbd7"}
SESSIONS = Path(f"/sys/kernel/config/target/iscsi/{IQN}/fabric_statistics/iscsi_instance/sessions")
DEGRADED = 190


def writer(*commands):
    words = [word for command in commands for word in ("-c", command)]
    return subprocess.Popen(["qemu-io", "-f", "raw", "-t", "none", *words, f"iscsi://127.0.0.1/{IQN}/0"], stdout=subprocess.PIPE,
                            env={**os.environ, "LIBISCSI_TCP_USER_TIMEOUT": "5000"}, text=True)


def admits():
    return attempt("iscsi-ls", "iscsi://127.0.0.1").returncode == 0


run("modprobe", "drbd", "usermode_helper=/bin/true")
run("drbdmeta", "--force", "7", "v08", "/dev/ubda", "internal", "create-md")
for line in ("new-resource red", "new-minor red 7 0", "attach 7 /dev/ubda /dev/ubda internal", "primary 7 --force"):
    run("drbdsetup", *line.split())
expect(agent("iscsi-target", "start", TARGET))

# The first fills its TCP window and gives up after 5 s. The second keeps its session.
burst = [f"aio_write -P 1 {number * 256}k 256k" for number in range(64)]
writers = [writer("sleep 4000", *burst, "aio_flush", "write -P 2 0 16M", "read -P 2 0 16M"),
           writer("sleep 4000", "write -P 3 32M 4k", "read -P 3 32M 4k")]
wait_until(lambda: int(SESSIONS.read_text()) == 2)
run("drbdsetup", "suspend-io", "7")
time.sleep(12)
assert int(SESSIONS.read_text()) == 2 and not admits(), SESSIONS.read_text()
expect(agent("iscsi-target", "monitor", TARGET, 10), DEGRADED, "new logins are refused")

# The next monitor replaces a gate that was killed while it was closed.
os.kill(int(Path(f"/run/twinsite/iscsi-target/{IQN}.gate").read_text().split()[0]), 9)
run("drbdsetup", "resume-io", "7")
expect(agent("iscsi-target", "monitor", TARGET), DEGRADED, "new logins are refused")
for each in writers:
    output = each.communicate(timeout=60)[0]
    assert each.returncode == 0 and "failed" not in output, output
wait_until(admits)
expect(agent("iscsi-target", "monitor", TARGET, 10))

run("drbdsetup", "suspend-io", "7")
wait_until(lambda: not admits())
expect(agent("iscsi-target", "reload-agent", TARGET))
expect(agent("iscsi-target", "stop", TARGET))
run("drbdsetup", "resume-io", "7")
expect(agent("iscsi-target", "start", TARGET))
expect(agent("iscsi-target", "monitor", TARGET, 10))
expect(agent("iscsi-target", "stop", TARGET))
wait_until(lambda: attempt("pgrep", "--runstates", "S,R,D", "drbdsetup|iscsi-target").returncode == 1)
print("all checks passed")
