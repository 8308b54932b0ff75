"""Lists the public interface of the programs in /programs, whose source is in /source. Runs in tests/support/in-root.

With a list of an earlier release as the argument, reports the entries that no longer exist.
"""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from xml.etree import ElementTree

SOURCE = Path("/source")
FILES = Path(__file__).parent / "0.1.0"
AGENTS = {name: ["meta-data"] for name in ("vm", "mirror", "iscsi-target", "vip", "iscsi-initiator", "nfs-server", "nfs-mount")}
AGENTS |= {name: ["--action=metadata"] for name in ("fence_netpdu", "fence_arbiter")}
# Not in the help, but called by other nodes and by the shell completion.
HIDDEN_COMMANDS = ["on-node", "busy", "load-history", "names", "unfinished", "copies", "end-lease", "end-disk-move"]
JSON_COMMANDS = [
    "check", "check --live", "explain", "import", "plan", "apply", "status", "inventory", "resolve", "go-live rz1",
    "whatif --fail link", "whatif --fail node:rz1-a", "whatif --fail site:rz1", "move lun red --to rz2",
    "move vm rot --to rz2 --with-lun", "drain node rz1-b", "undrain site rz1",
    "vm list", "lun list", "node list", "volume list",
]


def run(*words, stderr=subprocess.DEVNULL):
    return subprocess.run(words, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=stderr, text=True, timeout=120).stdout


def commands(*command):
    text, name = run(*command, "--help"), " ".join(command)
    if not re.search(rf"(?i)^usage: +{name}(\s|$)", text, re.MULTILINE):
        return
    yield f"command {name}"
    for spellings in re.findall(r"^  (-[\w-]+(?:, ?-[\w-]+)*)", text, re.MULTILINE):
        yield from (f"option {name} {option}" for option in re.findall(r"[\w-]+", spellings) if option not in ("-h", "--help"))
    for child in re.findall(r"^  ([a-z][a-z-]+)  ", text, re.MULTILINE):
        yield from commands(*command, child) if command[0] == "twinsite" else [f"command {name} {child}"]


def is_hidden_alias(entry):
    """An option that the help no longer shows must not be rejected in the way that an unknown option is."""
    if not entry.startswith("option twinsite "):
        return False
    *command, option = entry.split()[1:]
    unknown, known = (run(*command, word, stderr=subprocess.STDOUT) for word in ("--no-such-option", option))
    before, found, _ = unknown.partition("--no-such-option")
    return bool(found) and not known.startswith(before + option)


def agents():
    for agent, arguments in AGENTS.items():
        metadata = ElementTree.fromstring(run(agent, *arguments))
        for kind in ("parameter", "action"):
            yield from (f"{kind} {agent} {each.get('name')}" for each in metadata.iter(kind))
        for each in metadata.iter("getopt"):
            yield from (f"option {agent} {option}" for option in re.findall(r"(?<!\S)-[\w-]+", each.get("mixed")))


def topology_keys(schema, path=""):
    if isinstance(schema, dict):
        yield from (f"topology-value {path} {value}" for value in schema.get("enum", []) if value != "")
        for key, child in schema.get("properties", {}).items():
            yield f"topology-key {path}.{key}"
            yield from topology_keys(child, f"{path}.{key}")
        yield from topology_keys(schema.get("additionalProperties"), path + ".*")
        yield from topology_keys(schema.get("items"), path + "[]")
        for child in schema.get("oneOf", []) + schema.get("anyOf", []):
            yield from topology_keys(child, path)


def key_paths(value, path=""):
    if isinstance(value, dict):
        for key, child in value.items():
            yield f"{path}.{key}"
            yield from key_paths(child, f"{path}.{key}")
    elif isinstance(value, list):
        for child in value:
            yield from key_paths(child, path + "[]")


def outputs():
    """On a simulated cluster that release 0.1.0 has configured."""
    os.makedirs("/etc/twinsite", exist_ok=True)
    shutil.copy(FILES / "topology.json", "/etc/twinsite")
    cib = os.environ["CIB_file"] = "/tmp/cib.xml"
    nodes = [f"--node-up={node.get('uname')}" for node in ElementTree.parse(FILES / "cib.xml").iter("node")]
    run("crm_simulate", "-x", FILES / "cib.xml", "-S", "-q", "true", *nodes, "-O", cib)
    run("crm_simulate", "-x", cib, "-S", "-O", cib)
    run("cibadmin", "--modify", "--xml-text", '<cib have-quorum="1"/>')
    for command in JSON_COMMANDS:
        document = json.loads(run("twinsite", "--output", "json", *command.split()))
        yield from (f"json {command.split()[0]} {path}" for path in key_paths(document))
        if command == "explain":
            yield from (f"finding {finding['code']}" for finding in document["findings"])
    for name, labels in re.findall(r"^(\w+)(.*)", run("twinsite", "--output", "prometheus", "status"), re.MULTILINE):
        yield f"metric {name}"
        yield from (f"metric-label {name} {label}" for label in re.findall(r'(\w+)="', labels))
    for kind in ("cib", "pcs", "crmsh", "drbd", "corosync"):
        if run("twinsite", "render", "--format", kind):
            yield f"render-format {kind}"


def literals():
    """Some JSON keys and metrics appear only on a live cluster, so all of them are also collected from the source."""
    for directory in ("cli", "lib", "twinsited", "agents/alert"):
        for file in (SOURCE / directory).rglob("*.cpp"):
            text = file.read_text()
            if (directory in ("cli", "agents/alert") or "operations" in file.parts) and re.search(r"Json|nlohmann", text):
                keys = re.findall(r'(?:\{|\},\s+)\{"([a-z_]+)",(?!\s+"-)|\["([a-z_]+)"\] =', text)
                yield from (f"json-key {first or second}" for first, second in keys)
            yield from (f"json-key {key}" for key in re.findall(r'\b(?:result|append)\(\s*"([a-z_]+)",', text))
            yield from (f"metric {name}" for name in re.findall(r'"(ha_cluster_\w+)"', text))
            yield from (f"metric ha_cluster_twinsite_{name}" for name in re.findall(r'Family ?\w*\(\s*out,\s+"(\w+)"', text))


def main():
    os.environ["PATH"] = "/programs:" + os.environ["PATH"]
    schema = json.loads((SOURCE / "share/topology.schema.json").read_text())
    present = {*commands("twinsite"), *commands("twinsited"), *agents(), *topology_keys(schema), *outputs(), *literals()}
    present.update(entry for name in HIDDEN_COMMANDS for entry in commands("twinsite", name))
    if len(sys.argv) == 1:
        print("\n".join(sorted(present)))
        return 0
    released = Path(sys.argv[1]).read_text().splitlines()
    missing = [entry for entry in released if entry not in present and not is_hidden_alias(entry)]
    print(*missing, f"{len(missing)} of {len(released)} released entries are missing", sep="\n")
    return 1 if missing or not released else 0


if __name__ == "__main__":
    sys.exit(main())
