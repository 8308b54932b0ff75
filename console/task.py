#!/usr/bin/python3 -I
"""Runs twinsite commands for the web console, detached from the session, because Cockpit ends a page's processes with the page.

usage: task start TITLE ARGUMENT...    run "twinsite ARGUMENT..." and print the task's ID
       task cancel ID                  interrupt a running task
       task follow                     print the recent tasks as one line of JSON, and again after each change
"""

import fcntl
import json
import os
import select
import signal
import subprocess
import sys
import tempfile
import time
from contextlib import suppress
from pathlib import Path
from typing import Any

DIRECTORY = Path("/run/cockpit-twinsite")
VERSION = 1
KEPT_TASKS = 20
KEPT_EVENTS = 200

Task = dict[str, Any]


def save(task: Task) -> None:
    new = DIRECTORY / f"{task['id']}.new"
    new.write_text(json.dumps(task))
    new.replace(new.with_suffix(".json"))


def load(file: Path) -> Task:
    """A task's process holds the lock on its log for as long as it lives."""
    with open(file.with_suffix(".log"), errors="replace") as log:
        try:
            fcntl.flock(log, fcntl.LOCK_SH | fcntl.LOCK_NB)
            alive = False
        except BlockingIOError:
            alive = True
        task: Task = json.loads(file.read_text())
        if task.get("version") != VERSION:
            raise ValueError(f"{file} has an unsupported format version")
        if task["state"] == "running" and not alive:
            task.update(state="interrupted", error=f"The command was interrupted; its outcome is unknown. {log.read(2000)}")
        return task


def recent_tasks() -> list[Task]:
    tasks = []
    for file in sorted(DIRECTORY.glob("*.json"), reverse=True):
        with suppress(FileNotFoundError):  # pruned by another process
            tasks.append(load(file))
    return tasks


def prune() -> None:
    for task in [task for task in recent_tasks() if task["state"] != "running"][KEPT_TASKS - 1:]:
        for file in sorted(DIRECTORY.glob(f"{task['id']}.*")):
            file.unlink(missing_ok=True)


def start(title: str, arguments: list[str]) -> None:
    DIRECTORY.mkdir(mode=0o700, exist_ok=True)
    prune()
    name = f"{time.time_ns()}-{os.getpid()}"
    command = [os.path.abspath(__file__), "run", name]
    if Path("/run/systemd/system").is_dir():  # logind may kill the session's control group at logout
        command = ["systemd-run", "--scope", "--quiet", "--collect", f"--unit=twinsite-task-{name}", *command]
    with open(DIRECTORY / f"{name}.log", "x") as log:
        fcntl.flock(log, fcntl.LOCK_EX)
        save({"version": VERSION, "id": name, "title": title, "args": arguments, "user": os.environ.get("SUDO_USER", "root"),
              "started": int(time.time()), "state": "running", "events": [], "transfer": None, "findings": [], "error": ""})
        subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd="/", start_new_session=True)
    print(name)


def parse_object(text: str) -> dict[str, Any]:
    try:
        value = json.loads(text)
    except ValueError:
        return {}
    return value if isinstance(value, dict) else {}


def run(name: str) -> None:
    task = load(DIRECTORY / f"{name}.json")
    command = ["twinsite", "--output", "json", "--progress", "json", *task["args"]]
    with tempfile.TemporaryFile("w+", errors="replace", dir=DIRECTORY) as output:
        with subprocess.Popen(command, stdout=output, stderr=subprocess.PIPE, errors="replace") as process:
            def terminate(*_: object) -> None:
                task["cancelled"] = True
                process.terminate()

            signal.signal(signal.SIGUSR1, terminate)
            task["pid"] = os.getpid()
            with suppress(OSError):
                save(task)
            for line in process.stderr or ():
                event = parse_object(line) or {"warning": line.rstrip()}
                task["transfer"] = event if "transfer" in event else None
                if not event.keys() & {"transfer", "error"}:
                    task["events"] = [*task["events"], event][-KEPT_EVENTS:]
                with suppress(OSError):  # a full file system must not interrupt the command
                    save(task)
        output.seek(0)
        result = parse_object(output.read())
    task.update(transfer=None, findings=result.get("findings", []))
    if "error" in result:
        task.update(state="failed", error=result["error"]["message"], code=result["error"].get("code", ""))
    elif "steps" in result and process.returncode in (0, 1):
        task.update(state="incomplete" if process.returncode else "ok")
    elif task.get("cancelled"):
        task.update(state="cancelled", error="What Pacemaker has begun continues. To finish the change, repeat it on this host.")
    else:
        task.update(state="interrupted", error=f"twinsite ended with status {process.returncode}; its outcome is unknown.")
    save(task)


def cancel(name: str) -> None:
    task: Task = next((each for each in recent_tasks() if each["id"] == name), {})
    if task.get("state") != "running" or "pid" not in task:
        raise ValueError("the task is not running")
    os.kill(task["pid"], signal.SIGUSR1)


def follow() -> None:
    """Ends when standard input is closed."""
    shown, seen, running = None, None, False
    while True:
        files = set(DIRECTORY.glob("*.json"))
        if running or files != seen:
            tasks = recent_tasks()
            if tasks != shown:
                print(json.dumps(tasks), flush=True)
            shown, seen, running = tasks, files, any(task["state"] == "running" for task in tasks)
        if select.select([sys.stdin], [], [], 0.5)[0]:
            return


def main() -> None:
    match sys.argv[1:]:
        case ["start", title, *arguments] if arguments:
            start(title, arguments)
        case ["run", name]:
            run(name)
        case ["cancel", name]:
            cancel(name)
        case ["follow"]:
            follow()
        case _:
            sys.exit(__doc__)


if __name__ == "__main__":
    try:
        main()
    except (OSError, ValueError) as error:
        sys.exit(f"task: {error}")
