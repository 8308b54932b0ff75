"""The installed agents and real initiators on one node of lab/node-run, for tests and benchmarks of volume grants."""

import os
import re
import subprocess
import time
from collections.abc import Callable
from pathlib import Path

IQN = "iqn.2026-11.example:red"
KEY = Path("/etc/twinsite/grant.key")
Result = subprocess.CompletedProcess[str]


def attempt(*argv: str, env: dict[str, str] | None = None) -> Result:
    return subprocess.run(argv, env=env, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, timeout=150, check=False)


def expect(result: Result, code: int = 0, text: str = "") -> str:
    assert result.returncode == code and text in result.stdout, result
    return result.stdout


def run(*argv: str) -> str:
    return expect(attempt(*argv))


def wait_until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline, "timed out"
        time.sleep(0.1)


def agent(name: str, action: str, parameters: dict[str, str], depth: int = 0) -> Result:
    given = {"CRM_meta_timeout": "120000", "CRM_meta_interval": "10000", **parameters}
    env = {"OCF_ROOT": "/usr/lib/ocf", "OCF_RESOURCE_INSTANCE": name, "OCF_CHECK_LEVEL": str(depth), **os.environ}
    env.update({f"OCF_RESKEY_{key}": value for key, value in given.items()})
    return attempt(f"/usr/lib/ocf/resource.d/twinsite/{name}", action, env=env)


def prepare(volumes: int) -> dict[str, str]:
    """Divides /dev/ubda into volumes of 2 MiB, and returns the parameters of a target without grants."""
    KEY.parent.mkdir(exist_ok=True)
    KEY.touch(0o600)
    KEY.write_text(os.urandom(32).hex() + "\n")
    run("modprobe", "dm-mod")
    tables = ";".join(f"v{n},,,,0 4096 linear /dev/ubda {n * 4096}" for n in range(volumes))
    run("dmsetup", "--noudevsync", "create", "--concise", tables)
    run("dmsetup", "mknodes")
    luns = " ".join(f"{n}=/dev/mapper/v{n}" for n in range(volumes))
    return {"implementation": "lio", "iqn": IQN, "portals": "127.0.0.1", "luns": luns}


def disk_xml(lun: int) -> str:
    return f"""<disk type='network'><driver name='qemu' type='raw'/><target dev='vda' bus='virtio'/>
        <source protocol='iscsi' name='{IQN}/{lun}'><host name='127.0.0.1'/></source></disk>"""


def domain_xml(name: str, disks: str) -> str:
    return f"""<domain type='qemu' xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0'><name>{name}</name>
        <memory unit='MiB'>16</memory><os><type arch='x86_64' machine='pc'>hvm</type></os>
        <devices>{disks}<controller type='usb' model='none'/><memballoon model='none'/></devices>
        <qemu:capabilities><qemu:del capability='cpu-unavailable-features'/></qemu:capabilities></domain>"""


def acquire(xml: str, *options: str) -> Result:
    """Leaves the result in /run/granted.xml."""
    Path("/run/plain.xml").write_text(xml)
    Path("/run/granted.xml").unlink(missing_ok=True)
    return attempt("twinsite", "grant", "acquire", "/run/plain.xml", "--to", "/run/granted.xml", "--target", IQN, "--yes",
                   *options)


def initiator_in(xml: str) -> str:
    return str(re.findall(r"<iqn name=.([^'\"]+)", xml)[0])


def start_libvirt() -> dict[str, str]:
    """Returns the parameters of a VM on LUN 1 without grants."""
    with open("/etc/libvirt/qemu.conf", "a") as settings:
        settings.write('user="root"\ngroup="root"\nsecurity_driver="none"\ncgroup_controllers=[]\nnamespaces=[]\n'
                       'remember_owner=0\nstdio_handler="file"\n')
    subprocess.run(["libvirtd", "--daemon"], check=True, timeout=60)
    run("virsh", "domcapabilities", "--virttype", "qemu")
    Path("/run/rot.xml").write_text(domain_xml("rot", disk_xml(1)))
    return {"config": "/run/rot.xml", "force_stop": "true"}
