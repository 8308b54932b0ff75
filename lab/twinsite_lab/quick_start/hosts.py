"""The hosts as the administrator of the quick start sees them."""

import base64
import contextlib
import json
import shlex
import shutil
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

from .. import files, pdu, remote
from ..layout import STATE, LabError, Layout, Node, device_of, slowdown
from .image import Image
from .page import Page

COMMAND_TIMEOUT = 1200  # seconds
FAILBACK_TIMEOUT = 600  # seconds; `init` sets a delay of 120


def wait_for(what: str, condition: Callable[[], object], timeout: float, interval: float = 3) -> None:
    timeout, interval = timeout * slowdown(), interval * slowdown()
    deadline = time.monotonic() + timeout
    while True:
        cause = ""
        try:
            if condition():
                return
        except LabError as error:
            cause = f": {error}"
        if time.monotonic() > deadline:
            raise LabError(f"timed out after {timeout:.0f} s waiting for {what}{cause}")
        time.sleep(interval)


class Hosts:
    def __init__(self, layout: Layout, page: Page) -> None:
        self.layout = layout
        self.page = page
        self.admin: Node = next(iter(layout.nodes.values()))

    def provide_prerequisites(self, image: Image | None) -> None:
        """What the page lists under "Requirements". The bridge and the ssh login are set up at boot."""
        for node in self.layout.nodes.values():
            remote.call(node, "systemctl is-system-running --wait", timeout=300, check=False)
            if pool := self.layout.topology["nodes"][node.name].get("pool"):
                remote.call(node, shlex.join(["vgcreate", pool, device_of(0)]))
        secret = pdu.secret_of(*next(iter(self.layout.topology["pdus"].items())))
        remote.call(self.admin, "umask 077 && cat >pdu.secret", input=secret + "\n")
        if image:
            self.provide_image(image)

    def provide_image(self, image: Image) -> None:
        shutil.copyfile(image.qcow2, STATE / "debian.qcow2")
        remote.call(self.admin, "ln -sf /lab/state/debian.qcow2 . && cp /lab/state/ssh/id.pub .ssh/id_ed25519.pub")

    def type(self, start: str) -> None:
        """Runs the page's next command, which begins with START, and shows its output."""
        self.run(self.page.take(start))

    def run(self, line: str) -> None:
        print(f"\n{self.admin.name}# {line}", flush=True)
        began = time.monotonic()
        try:
            done = subprocess.run(remote.command(self.admin, line), stdin=subprocess.DEVNULL, timeout=COMMAND_TIMEOUT)
        except subprocess.TimeoutExpired:
            raise LabError(f'"{line}" did not finish within {COMMAND_TIMEOUT} s') from None
        if done.returncode != 0:
            raise LabError(f'"{line}" exited with status {done.returncode}')
        print(f"({time.monotonic() - began:.0f} s)", flush=True)

    def status(self) -> ElementTree.Element:
        return ElementTree.fromstring(remote.call(self.admin, "crm_mon -1 --output-as=xml").stdout)

    def location(self, resource: str) -> Node:
        found = self.status().findall(f"./resources//resource[@id='{resource}'][@role='Started']/node")
        if len(found) != 1:
            raise LabError(f"{resource} is active on {len(found)} nodes")
        node: Node = self.layout.node(found[0].get("name"))
        return node

    def online(self) -> set[str]:
        return {node.attrib["name"] for node in self.status().iterfind("./nodes/node[@online='true'][@pending='false']")}

    def mirrors_in_sync(self) -> bool:
        states = remote.call(self.admin, "drbdadm dstate all").stdout.split()
        return bool(states) and all("/" in line and set(line.split("/")) == {"UpToDate"} for line in states)

    def settle(self) -> None:
        remote.call(self.admin, "crm_resource --wait --timeout=600s", timeout=660)

    def wait_for_failback(self) -> None:
        """After a repair, Pacemaker is idle during the failback delay, and moves LUNs and VMs when it ends."""
        def delays() -> list[ElementTree.Element]:
            return [each for each in self.status().iterfind("./node_attributes/node/attribute")
                    if each.attrib["name"].startswith("mirror-failback-")
                    or (each.attrib["name"] == "twinsite-readiness" and each.get("value") != "ready")]

        self.settle()
        wait_for("the failback delay to end", lambda: not delays(), FAILBACK_TIMEOUT)
        self.settle()

    def boot_ids(self) -> list[str]:
        return [remote.call(node, "cat /proc/sys/kernel/random/boot_id").stdout for node in self.layout.nodes.values()]

    def run_in_guest(self, guest: str, program: str, *words: str) -> str:
        """Runs PROGRAM through the guest agent and returns its output."""
        host = self.location(f"vm_{guest}")
        result: dict[str, Any] = {}

        def ask(command: str, arguments: dict[str, object]) -> dict[str, Any]:
            request = json.dumps({"execute": command, "arguments": arguments})
            line = shlex.join(["virsh", "qemu-agent-command", "--timeout", "50", guest, request])
            result.update(json.loads(remote.call(host, line).stdout)["return"])
            return result

        pid = ask("guest-exec", {"path": program, "arg": words, "capture-output": True})["pid"]
        wait_for(program, lambda: ask("guest-exec-status", {"pid": pid})["exited"], 600, interval=5)
        if result.get("exitcode") != 0:
            raise LabError(f"{program} failed: {base64.b64decode(result.get('err-data', '')).decode()[-1000:]}")
        return base64.b64decode(result.get("out-data", "")).decode()

    def keep_logs(self, directory: Path) -> None:
        shutil.copytree(STATE / "console", directory / "console", dirs_exist_ok=True)
        for node in self.layout.nodes.values():
            with contextlib.suppress(LabError):
                line = "crm_mon -1rfA; drbdadm status; cat /var/log/libvirt/qemu/*.log /var/log/pacemaker/pacemaker.log"
                files.write(directory / f"{node.name}.log", remote.call(node, line, check=False).stdout)
