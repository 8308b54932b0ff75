"""Every generated topology that "twinsite check" accepts is accepted by drbdadm, Corosync, Pacemaker and the agents.

The test runs in the cached Debian root, with private files, a private host name and only a loopback interface.
"""
import argparse
import collections
import functools
import json
import os
import socket
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree

from generator import Generator, Object

SKIPPED = 77
TWINSITE = ("/programs/twinsite", "--topology", "topology.json")
DRBD_GLOBAL = "global { usage-count no; disable-ip-verification; }\n"  # this host has none of the addresses
calls: collections.Counter[str] = collections.Counter()


class Rejected(Exception):
    pass


def run(*argv: str, text: str = "", environment: dict[str, str] | None = None, codes: tuple[int, ...] = (0,)) -> str:
    calls[Path(argv[0]).name] += 1
    done = subprocess.run(argv, input=text, env=os.environ | (environment or {}), capture_output=True, text=True,
                          errors="replace", timeout=120, check=False)
    if done.returncode not in codes:
        raise Rejected(f"{' '.join(argv)} exited with {done.returncode}: {(done.stderr or done.stdout)[-600:]}")
    return done.stdout


def write(name: str, text: str) -> None:
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).write_text(text)


def passes_check(topology: Object) -> bool:
    socket.sethostname("workstation")
    write("topology.json", json.dumps(topology))
    findings = json.loads(run(*TWINSITE, "--output", "json", "check", codes=(0, 1)))["findings"]
    return all(finding["severity"] != "error" for finding in findings)


def verify_drbd(topology: Object) -> None:
    run(*TWINSITE, "render", "--format", "drbd", "--output-dir", ".")
    write("drbd.conf", DRBD_GLOBAL + "".join(Path(f"{lun}.res").read_text() for lun in topology["luns"]))
    drbdadm = "drbdadm" if topology["drbd"] == 9 else "/lib/drbd/drbdadm-84"
    # The fence handler reads the dump. Unlike "dump", "sh-dev" fails if the configuration is inconsistent.
    write("dump.conf", run(drbdadm, "-c", "drbd.conf", "dump", "all"))
    devices = run(drbdadm, "-c", "dump.conf", "sh-dev", *topology["luns"]).split()
    expected = [disk["device"] for lun in topology["luns"].values() for disk in lun.get("volumes", {"": lun["mirror"]}).values()]
    if sorted(devices) != sorted(expected):
        raise Rejected(f"drbdadm sees {devices} instead of {expected}")


def verify_corosync(topology: Object) -> None:
    write(topology["corosync"]["key_file"], "k" * 256)
    write("/tmp/corosync.conf", run(*TWINSITE, "render", "--format", "corosync"))
    run("corosync", "-f", "-t", "-c", "/tmp/corosync.conf")


@functools.cache
def validate(agent: str, parameters: tuple[tuple[str, str], ...]) -> None:
    if agent == "fence_netpdu":
        lines = ["action=validate-all", "model_dir=/source/fencing/netpdu/models", *map("=".join, parameters), ""]
        run("/programs/fence_netpdu", text="\n".join(lines))
    else:
        run(f"/programs/{agent}", "validate-all", environment={f"OCF_RESKEY_{name}": value for name, value in parameters})


def verify_pacemaker() -> None:
    cib = ElementTree.fromstring(run(*TWINSITE, "render", "--format", "cib"))
    # crm_verify also warns about missing nodes, so all members are online.
    cib.set("have-quorum", "1")
    for node in cib.findall("configuration/nodes/node"):
        state = {"remote_node": "true"} if node.get("type") else {"in_ccm": "true", "crmd": "online", "join": "member"}
        ElementTree.SubElement(cib[-1], "node_state", state, id=node.attrib["id"], uname=node.attrib["uname"], expected="member")
    write("cib.xml", ElementTree.tostring(cib, "unicode"))
    run("crm_verify", "-VV", "--xml-file", "cib.xml")
    for resource in cib.iter("primitive"):
        if resource.get("provider") == "twinsite" or resource.get("type") == "fence_netpdu":
            pairs = [(pair.attrib["name"], pair.attrib["value"]) for pair in resource.findall("instance_attributes/nvpair")]
            validate(resource.attrib["type"], tuple(pair for pair in pairs if not pair[0].startswith("pcmk_")))


def write_hosts(hosts: dict[str, str], topology: Object) -> None:
    """Name resolution is not part of a topology: the names on a link get the family of its literal addresses."""
    members = [node["addresses"]["cluster"] for node in topology["nodes"].values() if not node["remote"]]
    for number, link in enumerate(zip(*members)):
        if literals := [address for address in link if address not in hosts]:
            network = f"fd00:{number}::" if ":" in literals[0] else f"10.0.{number}."
            hosts = hosts | {name: f"{network}{200 + i}" for i, name in enumerate(link) if name in hosts}
    write("/etc/hosts", "".join(f"{address} {name}\n" for name, address in hosts.items()))


def verify(generator: Generator, topology: Object) -> None:
    write_hosts(generator.hosts, topology)
    for secret in generator.secrets - {""}:
        write(secret, "long-enough-secret\n")
    socket.sethostname(next(iter(topology["nodes"])))
    verify_drbd(topology)
    verify_corosync(topology)
    verify_pacemaker()


def test(first_seed: int, count: int) -> int:
    os.chdir("/tmp")
    os.umask(0o077)
    write("/etc/nsswitch.conf", "passwd: files\ngroup: files\nhosts: files\n")
    accepted = failed = 0
    for seed in range(first_seed, first_seed + 20 * count):
        generator = Generator(seed)
        topology = generator.topology()
        try:
            if passes_check(topology):
                accepted += 1
                verify(generator, topology)
        except Rejected as reason:
            failed += 1
            print(f"seed {seed}: {reason}\n{json.dumps(topology)}", flush=True)
        if accepted == count:
            break
    print(f"check accepted {accepted} of {seed - first_seed + 1} topologies; {failed} failed; calls: {dict(calls)}")
    return int(failed > 0 or accepted < count)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("programs", type=Path, help="directory of the built programs")
    parser.add_argument("--count", type=int, default=12, help="number of accepted topologies to verify")
    parser.add_argument("--seed", type=int, default=1, help="first seed")
    options = parser.parse_args()
    if os.getpid() == 1 and socket.gethostname() == "in-root":
        return test(options.seed, options.count)
    script = Path(__file__).resolve()
    source = script.parents[3]
    in_root = str(source / "tests/support/in-root")
    if subprocess.run([in_root, "true"], check=False).returncode != 0:
        print("skipped: the cached root cannot be entered")
        return SKIPPED
    os.execv(in_root, [in_root, "--bind", f"{options.programs.resolve()}=/programs", "--bind", f"{source}=/source", "--",
                       "python3", "-B", f"/source/{script.relative_to(source)}", *sys.argv[1:]])


if __name__ == "__main__":
    sys.exit(main())
