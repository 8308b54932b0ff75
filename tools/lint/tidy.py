"""Runs clang-tidy, and caches clean results by content so that all checkouts of a user share them."""

import hashlib
import json
import os
import re
import shlex
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import cache
from pathlib import Path

import tidy_batch

CACHE = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "twinsite" / "clang-tidy"
TIMEOUT = 1800  # seconds per file
DIAGNOSTIC = re.compile(r"^(?=(?:[^\s:][^\n:]*:\d+:\d+: )?(?:error|warning): )", re.MULTILINE)
# By default the analyzer spends most of its time on paths inside the standard library, fmt and the JSON library.
ANALYZER_BUDGET = ["-Xclang", "-analyzer-config", "-Xclang", "max-nodes=10000"]


@dataclass
class Unit:
    file: Path
    flags: list[str]
    inputs: list[Path]  # empty if the file cannot be preprocessed


def compile_commands() -> dict[Path, list[str]]:
    """From a tree that is configured without precompiled headers or unity files, and never built."""
    subprocess.run(["cmake", "--preset", "lint"], check=True, stdout=subprocess.DEVNULL, timeout=TIMEOUT)
    commands = {}
    for entry in json.loads(Path("build/lint/compile_commands.json").read_text()):
        words = shlex.split(entry["command"])
        commands[Path(entry["file"]).resolve()] = [word for word in words[:words.index("-o")] if word != "-Werror"]
    return commands


def unit_of(file: Path, commands: dict[Path, list[str]]) -> Unit:
    """A file without a compile command, such as a header, gets that of the closest source."""
    location = str(file).replace("/include/twinsite/", "/lib/")
    closest = max(commands, key=lambda source: len(os.path.commonprefix([str(source), location])))
    compiler, *flags = commands[closest]
    rule = subprocess.run([compiler, *flags, "-M", str(file)], capture_output=True, text=True, timeout=TIMEOUT)
    names = re.findall(r"(?:\\ |[^\s\\])+", rule.stdout)[1:] if rule.returncode == 0 else []
    return Unit(file, flags + ANALYZER_BUDGET, [Path(name.replace("\\ ", " ")).resolve() for name in names])


@cache
def digest(file: Path) -> str:
    return hashlib.sha256(file.read_bytes()).hexdigest()


@cache
def version() -> str:
    text = subprocess.check_output([tidy_batch.PROGRAM, "--version"], text=True, timeout=TIMEOUT)
    return re.sub(r"Host CPU.*", "", text)


def settings_of(unit: Unit) -> list[Path]:
    """The closest first."""
    return [file for parent in unit.file.parents if parent.is_relative_to(Path.cwd()) for file in parent.glob(".clang-tidy")]


def stamp(unit: Unit, selected: set[Path]) -> Path:
    contents = [f"{file} {digest(file)} {file in selected}" for file in unit.inputs + settings_of(unit) if file.exists()]
    key = "\n".join([version(), digest(Path(__file__)), digest(Path(tidy_batch.__file__)), *unit.flags, *contents])
    key = re.sub(rf"(^|-I|\"){re.escape(str(Path.cwd()))}(?![^/\"\n])", r"\1.", key, flags=re.MULTILINE)
    return CACHE / hashlib.sha256(key.encode()).hexdigest()


def is_clean(unit: Unit, selected: set[Path]) -> bool:
    """Findings outside the selected files are ignored; compiler errors are not."""
    done = subprocess.run([tidy_batch.PROGRAM, "--quiet", "--header-filter=.*", str(unit.file), "--", *unit.flags],
                          capture_output=True, text=True, errors="replace", timeout=TIMEOUT)
    findings = DIAGNOSTIC.split(done.stdout)[1:]
    if done.returncode != 0 and not (done.returncode > 0 and findings):
        print(f"{unit.file}: clang-tidy exited with status {done.returncode}\n{done.stderr}", flush=True)
        return False
    findings = [text for text in findings if "clang-diagnostic-error" in text or Path(text.split(":")[0]).resolve() in selected]
    print("".join(findings), end="", flush=True)
    return all(": warning: " in text.splitlines()[0] for text in findings)


def in_batches(units: list[Unit]) -> list[list[Unit]]:
    """Batches are ordered by their first unit."""
    alike: dict[tuple[str, ...], list[Path]] = {}
    for unit in units:
        alike.setdefault((*unit.flags, *map(str, settings_of(unit))), []).append(unit.file)
    batches = [[unit for unit in units if unit.file in batch] for files in alike.values() for batch in tidy_batch.batches(files)]
    return sorted(batches, key=lambda batch: units.index(batch[0]))


def check(files: list[Path], keep_going: bool) -> bool:
    selected = {file.resolve() for file in files}
    commands = compile_commands()
    failed = threading.Event()
    reported: set[Path] = set()
    CACHE.mkdir(parents=True, exist_ok=True)

    def visit(batch: list[Unit]) -> None:
        if failed.is_set() and not keep_going:
            return
        members = [unit.file for unit in batch]
        suspects = set(members)
        if len(batch) > 1:
            suspects = selected & tidy_batch.files_with_errors(members, batch[0].flags, settings_of(batch[0]), TIMEOUT)
        for unit in batch:  # only a finding in the source on its own counts
            suspected = suspects & {unit.file, *unit.inputs}
            if suspected and (suspected <= reported or not is_clean(unit, selected)):
                reported.update(suspected)
                failed.set()
            elif unit.inputs:
                stamp(unit, selected).touch()

    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        units = list(pool.map(lambda file: unit_of(file, commands), (file for file in selected if file.suffix == ".cpp")))
        covered = {file for unit in units for file in [unit.file, *unit.inputs]}
        units += pool.map(lambda file: unit_of(file, commands), selected - covered)
        pending = [unit for unit in units if not stamp(unit, selected).exists()]
        print(f"clang-tidy: {len(pending)} to check, {len(units) - len(pending)} cached", flush=True)
        # The most recent edit is the most likely to fail.
        pending.sort(key=lambda unit: -max(file.stat().st_mtime for file in selected & {unit.file, *unit.inputs}))
        list(pool.map(visit, in_batches(pending)))
    return not failed.is_set()
