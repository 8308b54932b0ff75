"""Runs in the root that ./run prepares. Both sides write the same fully allocated qcow2 image, in turns."""
import json
import os
import statistics
import subprocess
import sys
import time

TARGET = "iscsi://10.77.2.101/iqn.2026-11.com.example:red/2"


def timed(*argv: str, check: bool = True) -> float:
    start = time.monotonic()
    subprocess.run(argv, check=check, stdout=subprocess.DEVNULL)
    return time.monotonic() - start


def erase_volume() -> None:
    size = os.path.getsize("volume")
    os.truncate("volume", 0)
    os.truncate("volume", size)


def add_vm() -> tuple[float, float, float]:
    """Seconds for the import and for the whole command, and the peak MiB of its largest process."""
    argv = "twinsite --progress json vm add db --like rot --lun red/db --image image.qcow2 --yes".split()
    start = time.monotonic()
    steps = []
    with subprocess.Popen(argv, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as command:
        for line in command.stderr or []:
            event = json.loads(line)
            if event.get("activity") in ("copy the image", "imported 100%"):
                steps.append(time.monotonic())
        usage = os.wait4(command.pid, 0)[2]
    total = time.monotonic() - start
    timed("qemu-img", "compare", "image.qcow2", "volume")
    timed("twinsite", "vm", "remove", "db", "--confirm", "db", "--yes")
    return steps[-1] - steps[0], total, usage.ru_maxrss / 1024


def main() -> None:
    mib, rounds = map(int, sys.argv[1:])
    timed("qemu-img", "create", "-f", "qcow2", "image.qcow2", f"{mib}M")
    timed("qemu-img", "bench", "-w", "--pattern=90", "-s", "1M", "-c", str(mib), "image.qcow2")
    # Exits with 1, because nothing starts in a simulated cluster.
    timed("twinsite", "volume", "add", "red/db", "--size-mib", "64", "--yes", check=False)
    plain, ours = [], []
    for _ in range(rounds):
        erase_volume()
        plain.append(timed("qemu-img", "convert", "-n", "-O", "raw", "image.qcow2", TARGET))
        erase_volume()
        ours.append(add_vm())
    imports, totals, peaks = zip(*ours)
    print(f"{mib} MiB, medians of {rounds} rounds")
    for name, seconds in ("qemu-img convert", plain), ("import step of vm add", imports), ("all of vm add", totals):
        median = statistics.median(seconds)
        print(f"{name:24}{median:7.2f} s   ratio {median / statistics.median(plain):.2f}")
    print(f"peak memory of the largest process: {max(peaks):.0f} MiB")


if __name__ == "__main__":
    main()
