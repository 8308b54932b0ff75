"""The example playbook, and the commands that scripts and terminals rely on."""

import os
import re
import shlex
import subprocess

from .. import remote
from ..layout import SOURCE, STATE
from .lab import Lab, require

VM = "played"
SCREEN_LINES = 24


def play(lab: Lab, *options: str) -> int:
    """Returns the number of tasks that have changed something."""
    *ssh, login, _ = remote.command(lab.admin)
    user, address = login.split("@")
    variables = f"vm={VM} volume=rz2/{VM} size=16M memory=32M image=/root/{VM}.raw ansible_python_interpreter=/usr/bin/python3"
    done = subprocess.run(
        ["ansible-playbook", f"--inventory={address},", f"--user={user}", f"--extra-vars={variables}", *options,
         str(SOURCE.parent / "examples/playbook.yml")],
        env={**os.environ, "ANSIBLE_SSH_ARGS": shlex.join(ssh[1:]), "ANSIBLE_PIPELINING": "1", "LC_ALL": "C.UTF-8",
             "ANSIBLE_HOME": str(STATE / "ansible")},
        stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=900)
    print(done.stdout, flush=True)
    require(done.returncode == 0, "the playbook has failed")
    return int(re.findall(r"changed=(\d+)", done.stdout)[-1])


def playbook(lab: Lab) -> None:
    lab.output(f"truncate --size=1M /root/{VM}.raw")
    volumes = lab.query("volume list")
    require(play(lab, "--check") == 1 and lab.query("volume list") == volumes, "check mode is wrong")
    require(play(lab) == 2, "the first run has not created both")
    require(lab.query(f"vm show {VM}")["state"] == "running", "the VM is not running")
    require(play(lab) == 0 and play(lab, "--check") == 0, "a further run would change something")
    require(lab.query(f"volume grow rz2/{VM} --size '16 MiB' --dry-run")["would_change"] is False, "it would grow again")


def at_terminal(lab: Lab, line: str, answer: str = "") -> list[str]:
    """The lines that remain on the screen."""
    shown = lab.script(f"printf '{answer}\\n' | TERM=xterm script --quiet --return --command {shlex.quote(line)} /dev/null")
    lines = [re.sub(r"\x1b\[[?\d;]*\w", "", each.rpartition("\x1b[K")[2]) for each in
             re.sub(r"\x1b\[\?7h\s*\x1b\[K", "\x1b[K", shown).splitlines()]
    print(f"\n{line}", *lines, sep="\n", flush=True)
    return lines


def one_screen(lab: Lab) -> None:
    lab.run(f"twinsite vm stop {VM} --force --yes")
    at_terminal(lab, f"twinsite vm remove {VM} --confirm {VM} --delete-data --if-exists --ask", "yes")
    require(lab.query(f"vm remove {VM} --confirm {VM} --if-exists")["would_change"] is False, "the VM is still there")
    add = f"twinsite vm add {VM} --site rz2 --memory 32M --disk-size 16M --bridge br0 --image /root/{VM}.raw -y"
    require(len(at_terminal(lab, add)) <= SCREEN_LINES, "the output needs more than one screen")


def stop(lab: Lab) -> None:
    lab.run(f"twinsite vm stop {VM} --force --yes")


STEPS = (playbook, one_screen, stop)
