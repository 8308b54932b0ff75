"""ssh, LVM, DRBD and libvirt for the simulated nodes; the name of the link selects the program.

Logical volumes are loop devices on files, and a snapshot is a copy. Connected replicas are one file, of which
/dev/drbdN is the data area.
"""

import fcntl
import os
import sys
import time

FIRST = "rz1-a"
NODE = os.uname().nodename
EARLIER = b"earlier owner's "
DRBD_9 = os.path.exists("/state/drbd-9")  # the LUN "main" then has three replicas
EXTENT_BYTES = 4 << 20
REAL_PATH = "/usr/sbin:/usr/bin:/sbin"


def run(*words, check=True):
    import subprocess

    environment = {**os.environ, "PATH": REAL_PATH}
    done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, env=environment, timeout=60)
    assert done.returncode == 0 or not check, f"{words}: {done.stderr}"
    return done.stdout.strip()


def read(path):
    if not os.path.exists(path):
        return ""
    with open(path) as file:
        return file.read()


def append(path, line):
    with open(path, "a") as file:
        file.write(line + "\n")


def attach(file, device, limit=0):
    """The loop device is released when the root ends, because its holder does."""
    import subprocess

    loop = run("losetup", "--find", "--show", f"--sizelimit={limit}", file)
    with open(loop) as holder:
        quiet = subprocess.DEVNULL
        subprocess.Popen(["sleep", "3600"], stdin=holder, stdout=quiet, stderr=quiet, start_new_session=True)
    run("losetup", "--detach", loop)
    run("cp", "-a", "--remove-destination", loop, device)


def extend(file, size, filler=EARLIER):
    with open(file, "ab") as data:
        data.write(filler * ((size - data.tell()) // len(filler)))


def peers_of(name):
    return 2 if DRBD_9 and os.path.basename(name).startswith("main") else 1


def metadata_bytes(name):
    return (9 + peers_of(name)) * 4096


def create_metadata(disk):
    offset = int(run("blockdev", "--getsize64", disk)) - metadata_bytes(disk)
    run("blkdiscard", "--force", "--zeroout", f"--offset={offset}", disk)
    with open(disk, "r+b") as data:  # the signature of DRBD 8.4, which wipefs looks for
        data.seek(-4096 + 60, os.SEEK_END)
        data.write(bytes.fromhex("8374026b"))


def volumes_in(path):
    """The number and the logical volume of each minor in a DRBD resource file."""
    common, *hosts = read(path).split("\n    on ")
    own = next((host for host in hosts if host.startswith(NODE)), "")

    def after(prefix, text):
        return [rest.split()[0].rstrip(";") for rest in text.split(prefix)[1:]]

    columns = after("device /dev/drbd", common + own), after(" volume ", common) or ["0"], after("disk /dev/vg0/", own)
    return {minor: (number, name) for minor, number, name in zip(*columns, strict=False)}


def export(lun, minor, number, name):
    file = f"/lvm/{FIRST}/{name}"
    target = ["tgtadm", "--mode=logicalunit", f"--tid={1 + (lun == 'other')}", f"--lun={number}"]
    run(*target, "--op=delete", check=False)
    attach(file, f"/dev/drbd{minor}", os.path.getsize(file) - metadata_bytes(name))
    if number != "0":
        run(*target, "--op=new", f"--backing-store=/dev/drbd{minor}", "--bsoflags=direct")


def connect(name):
    """There is no initial synchronization, so the replicas must be equal already. From now on they are one file."""
    files = [f"/lvm/{node}/{name}" for node in (FIRST, NODE)]
    run("cmp", f"--bytes={os.path.getsize(files[0]) - metadata_bytes(name)}", *files)
    run("ln", "--force", *files, check=not os.path.samefile(*files))
    attach(files[1], f"/dev/vg0/{name}")


def adjust(lun):
    wanted = volumes_in(f"/etc/drbd.d/{lun}.res")
    running = read(f"/state/{NODE}/{lun}").split()
    for minor, (number, name) in wanted.items():
        if minor not in running and NODE == FIRST:
            export(lun, minor, number, name)
        elif minor not in running:
            connect(name)
    with open(f"/state/{NODE}/{lun}", "w") as file:
        file.write(" ".join(wanted))


def drbdadm(words):
    verb, (lun, _, volume) = words[-2], words[-1].partition("/")
    running = read(f"/state/{NODE}/{lun}").split()
    lines = 1 if volume else len(running)
    if DRBD_9 and volume and verb in ("status", "cstate", "role"):
        sys.exit(f"{verb} operates on whole resources, but you specified a specific volume!")
    elif "--config-file" in words:
        wanted = volumes_in(words[words.index("--config-file") + 1])
        for minor in sorted(set(wanted) - set(running)):
            print(f"drbdsetup-84 new-minor {lun} {minor} 9")
        for minor in sorted(set(running) - set(wanted)):
            print(f"drbdsetup-84 del-minor {minor}")
    elif verb == "adjust" and "--dry-run" not in words:
        adjust(lun)
    elif verb == "role":
        both = "allow-two-primaries" in read(f"/etc/drbd.d/{lun}.res")
        roles = "Primary/Primary" if both else "Primary/Secondary" if NODE == FIRST else "Secondary/Primary"
        print(roles.partition("/")[0] + "\n" if DRBD_9 else f"{roles}\n" * lines, end="")
    elif verb == "dstate":
        print(f"UpToDate{'/UpToDate' * peers_of(lun)}\n" * lines, end="")
    elif verb == "get-gi":
        print("ABCD000000000000:0:0:0:1:1:0:1:0:0:0\n" * lines, end="")
    elif verb == "resize":
        for minor, (number, name) in volumes_in(f"/etc/drbd.d/{lun}.res").items():
            if not volume or number == volume:
                export(lun, minor, number, name)


def option(words, name):
    values = [word.partition("=")[2] for word in words if word.startswith(name + "=")]
    return values + [words[i + 1] for i, word in enumerate(words) if word == name]


def size_in(words):
    size = option(words, "--size")[0]
    return -(-(int(size[:-1]) << {"b": 0, "m": 20}[size[-1]]) // EXTENT_BYTES) * EXTENT_BYTES


def lvcreate(words):
    name = option(words, "--name")[0]
    file = f"/lvm/{NODE}/{name}"
    assert not os.path.exists(f"/dev/vg0/{name}"), f"{name} exists"
    assert not os.path.exists("/state/full"), "insufficient free space"
    if "--snapshot" in words:
        run("sync", "--file-system", "/server", check=False)
        run("cp", f"/lvm/{FIRST}/{words[-1].removeprefix('vg0/')}", file)
        append(file + ".room", str(size_in(words)))
    else:
        extend(file, size_in(words))
    append(file + ".tags", "\n".join(option(words, "--addtag")))
    attach(file, f"/dev/vg0/{name}")


def lvextend(words):
    disk = next(word for word in words if word.startswith("/dev/vg0/"))
    file = f"/lvm/{NODE}/{os.path.basename(disk)}"
    if os.path.exists(file + ".room"):
        append(file + ".room", str(size_in(words)))
        return
    zeroed = "/dev/pv:zeroed" in words and os.path.exists(f"/state/{NODE}/zeroed")
    extend(file, size_in(words), b"\0" if zeroed else EARLIER)
    run("losetup", "--set-capacity", disk)
    create_metadata(disk)


def lvremove(words):
    selected = option(words, "--select")[0].split('"')[1]
    for name in os.listdir("/dev/vg0"):
        file = f"/lvm/{NODE}/{name}"
        if selected in (name, f"/dev/vg0/{name}", *read(file + ".tags").split()):
            if name.endswith("+zeroing") and not read(file).strip("\0"):
                append(f"/state/{NODE}/zeroed", name)
            run("rm", "-f", f"/dev/vg0/{name}", file, file + ".tags", file + ".room")


def lvchange(words):
    path = f"/lvm/{NODE}/{os.path.basename(words[-1])}.tags"
    tags = {*read(path).split(), *option(words, "--addtag")} - {*option(words, "--deltag")}
    with open(path, "w") as file:
        file.write("\n".join(sorted(tags)) + "\n")


def lvs(words):
    if "--segments" in words:
        print("linear 1 /dev/pv:" + ("zeroed" if words[-1].endswith("+zeroing") else "used"))
        return
    for name in sorted(os.listdir("/dev/vg0")):
        file = f"/lvm/{NODE}/{name}"
        room = read(file + ".room").split()
        fields = {
            "LV_PATH": f"/dev/vg0/{name}",
            "LV_FULL_NAME": f"vg0/{name}",
            "LV_NAME": name,
            "VG_NAME": "vg0",
            "VG_EXTENT_SIZE": EXTENT_BYTES,
            "VG_FREE": 0 if os.path.exists("/state/full") else 1 << 36,
            "SEGTYPE": "linear",
            "LV_SIZE": room[-1] if room else os.path.getsize(file),
            "LV_ATTR": "sri-a-s---" if room else "-wi-ao----",
            "LV_TAGS": ",".join(read(file + ".tags").split()),
        }
        if room:
            fields |= {"ORIGIN": name.split("+")[0], "CHUNK_SIZE": 4096, "DATA_PERCENT": 0}
        print("|".join(f"LVM2_{key}={value}" for key, value in fields.items()))


def drbdmeta(words):
    disk = next(word for word in words if word.startswith("/dev/vg0/"))
    with open(disk, "r+b") as data:
        data.seek(-4096, os.SEEK_END)
        block = data.read(4096)
        if "create-md" in words:
            assert not DRBD_9 or words[-1] == str(peers_of(disk)), "each peer needs a bitmap"
            create_metadata(disk)
        elif block[60:64] != bytes.fromhex("8374026b"):
            sys.exit("No valid meta data found")
        elif "set-gi" in words:
            data.seek(-4096 + 8, os.SEEK_END)
            data.write(bytes.fromhex(words[-1].split(":")[0].zfill(16)))
        else:
            print(f"{int.from_bytes(block[8:16]) or 4:016X}:0:0:0:1:1:0:0:0:1:0")


def ssh(words):
    node, *command = words[words.index("--") + 1:]
    os.execvp("nsenter", ["nsenter", "--target", read(f"/state/{node}/pid"), "--uts", "--mount", "--root", "--wd", *command])


def virsh(words):
    guest = read(f"/state/{NODE}/guest")
    if words[0] == "list":
        print("stray" if guest else "")
    elif words[0] == "dumpxml":
        print(guest)
    elif os.path.exists("/run/libvirt/libvirt-sock"):
        os.execv("/usr/bin/virsh", ["virsh", *words])


def answer(name, words):
    """For the programs that only report."""
    if name == "cat" and words[0].startswith("/sys/block/drbd"):
        print(run("blockdev", "--getsz", "/dev/" + words[0].split("/")[3]))
    elif name == "stat" and "--file-system" in words:
        print("nfs", run("stat", *words).partition(" ")[2])
    elif name == "dmsetup" and words[0] == "create":  # the snapshot is a writable copy already
        run("cp", "-a", words[-1].split()[3], "/dev/mapper/" + words[1])
    elif name == "dmsetup" and words[0] == "table":
        print("0 999999999 linear")
    elif name == "vgs" and "pv_name" in words:
        print("/dev/vg0/" + min(os.listdir("/dev/vg0")))  # any device that exists
    elif name == "systemctl" and words[0] == "show":
        print("LoadState=loaded ActiveState=active UnitFileState=enabled")
    elif name == "ip" and "route" in words:
        print("192.0.2.1 dev lo")
    elif name == "modinfo" or words in (["--version"], ["-v"]):
        print("version 9.9.9" if name != "modinfo" else "9.3.3" if DRBD_9 else "8.4.11")
    elif name == "corosync-cmapctl":
        if not words[0].startswith("totem."):
            sys.exit(1)
        print("totem.cluster_name (str) = metro")
    elif name in PASSED_ON:
        os.execvp("env", ["env", "PATH=" + REAL_PATH, name, *words])


PASSED_ON = ["cat", "stat", "ip", "qemu-img", "qemu-nbd", "ln", "rm"]
SIMULATED = [drbdadm, drbdmeta, lvchange, lvcreate, lvextend, lvremove, lvs, ssh, virsh]
ANSWERED = """corosync corosync-cfgtool corosync-cmapctl crm_node dmsetup drbdsetup fence_netpdu lvmconfig modinfo multipathd
    ping systemctl twinsite-multipath udevadm vgs"""
NAMES = [*PASSED_ON, *(each.__name__ for each in SIMULATED), *ANSWERED.split()]


def count_call(name, words):
    """Kills the command under test at the call whose number is in /state/kill-at."""
    with open("/state/calls", "a+") as calls:
        fcntl.flock(calls, fcntl.LOCK_EX)
        calls.write(f"{NODE} {name} {' '.join(words)!r}\n")
        calls.seek(0)
        number, _, victim = read("/state/kill-at").partition(" ")
        if str(len(calls.readlines())) == number:
            os.kill(int(victim), 9)
            time.sleep(0.05)


def main():
    name, words = os.path.basename(sys.argv[0]), sys.argv[1:]
    if name != "ssh":
        count_call(name, words)
    simulated = {each.__name__: each for each in SIMULATED}
    if name in simulated and words != ["--version"]:
        simulated[name](words)
    else:
        answer(name, words)
