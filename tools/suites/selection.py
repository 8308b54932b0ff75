"""The suites, and their division into shards and slices. Pure."""

import re
from dataclasses import dataclass

SHARD_MINUTES = 50  # leaves time for the build within an hour
SLICE_MINUTES = 10
MARGIN = 1.25  # for machines that are slower than the estimates


@dataclass(frozen=True)
class Suite:
    name: str
    pattern: str = ""  # matched against "LABELS NAME" of each CTest test
    jobs: int = 1  # 0: one for each core
    default: bool = False  # runs without --all
    commands: tuple[str, ...] = ()  # run instead of CTest, because they need other builds or packages


# In order of execution. A test belongs to the last suite that matches it, so no test is left without one.
SUITES = [
    Suite("unit", ".", 0, default=True),
    Suite("host", "host ", 3, default=True),
    Suite("conformance", "host .*Ocf", 2),
    Suite("quick-start", "quick-start ", default=True),
    Suite("storage-kinds", r"contract contract\.storage_kinds", default=True),
    Suite("truth", "host .*Truth", 0),
    Suite("truth-sample", "host .*Truth.*(apc_rpdu2|eaton_g3|netio_json)", 2, default=True),
    Suite("cluster", "cluster "),
    Suite("scenarios", "scenarios "),
    Suite("qemu-hosts", r"scenarios (host\.xen|cluster\.stock_hosts|cluster\.xen_cluster)"),
    Suite("moves", "moves "),
    Suite("vmware", commands=("./run vmware",)),
    Suite("sanitize", commands=("./run sanitize",)),
    Suite("fuzz", commands=("./run fuzz",)),
    Suite("packages", commands=("./run package bookworm && ./run autopkgtest", "./run package trixie")),
    Suite("upgrades", "upgrade", commands=("./run upgrade", "./run upgrade-release", "./run upgrade-release 0.1.0")),
    Suite("campaign", commands=("./run campaign",)),
]

# Estimates for two idle cores. The summary of a run has the actual times.
MINUTES = {name: minutes for minutes, names in {
    1: "etcd_for_systemd",
    2: "truth-sample mirror_surroundings systemd_majority systemd_arbitrated multipath_host",
    3: "frozen_guest",
    5: "restored_vms",
    7: "storage_network_daemon demonstration",
    8: "systemd vip_takeover",
    10: "automation conformance takeover fencing storage_thin policies one_writer nfs_agents",
    12: "restores storage_thick target_moves volumes cold_start",
    15: "storage_kinds truth weekly recovery tpm_reservations site_actions",
    20: "unit host quick_start minimal_qemu load remote power xen vmware mirror losses",
    25: "console by_hand_pcs by_hand_crm life_cycle isolation fuzz",
    30: "networks_backups safety multipath package campaign",
    35: "disk_moves",
    45: "drbd_9 two_hosts stock_hosts long_outage one_fault sanitize upgrade upgrade-release "
        "vm_migration datastore_images",
    50: "planned_work",
    55: "second_fault",
    60: "arbitrated",
    70: "deploy",
    75: "xen_cluster",
}.items() for name in names.split()}
UNKNOWN_MINUTES = 30


@dataclass(frozen=True)
class Piece:
    """Runs without a break: all tests of a parallel suite, or one of any other."""

    suite: Suite
    names: tuple[str, ...]

    @property
    def title(self) -> str:
        return self.names[0] if self.suite.jobs == 1 and self.names else self.suite.name

    @property
    def minutes(self) -> int:
        return MINUTES.get(self.title.split()[1] if self.suite.commands else self.title.split(".")[-1], UNKNOWN_MINUTES)


def all_pieces(labels: dict[str, str]) -> list[Piece]:
    """LABELS are those of each CTest test. A suite without tests has one empty piece."""
    owners = {name: [suite for suite in SUITES if suite.pattern and re.match(suite.pattern, f"{label} {name}")][-1]
              for name, label in labels.items()}
    pieces = []
    for suite in SUITES:
        names = suite.commands or tuple(name for name, owner in owners.items() if owner is suite)
        pieces += [Piece(suite, (name,)) for name in names] if suite.jobs == 1 and names else [Piece(suite, names)]
    return pieces


def minutes_of(pieces: list[Piece]) -> int:
    return sum(piece.minutes for piece in pieces)


def fits(piece: Piece, seconds: float) -> bool:
    return piece.minutes * 60 * MARGIN <= seconds


def divide(pieces: list[Piece], count: int) -> list[list[Piece]]:
    """Into parts of similar duration, which are the same on every machine."""
    parts: list[list[Piece]] = [[] for _ in range(count)]
    for piece in sorted(pieces, key=lambda each: (-each.minutes, each.title)):
        min(parts, key=minutes_of).append(piece)
    return [sorted(part, key=pieces.index) for part in parts]


def fewest_parts(pieces: list[Piece], limit: int) -> int:
    """A piece that takes longer than LIMIT gets a part of its own."""
    return next((count for count in range(1, len(pieces))
                 if all(len(part) == 1 or minutes_of(part) <= limit for part in divide(pieces, count))), len(pieces))


def slices(pieces: list[Piece]) -> list[list[Piece]]:
    """What CI adds to the default suites in rotation."""
    eligible = [each for each in pieces if each.minutes <= SLICE_MINUTES
                and not (each.suite.default or each.suite.commands or each.suite.name == "qemu-hosts")]
    return divide(eligible, fewest_parts(eligible, SLICE_MINUTES))
