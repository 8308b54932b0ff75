"""Checks compatible sources as one file, because clang-tidy spends most of its time in the headers that they share."""

import bisect
import itertools
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "cmake" / "unity"))
import unity_groups  # noqa: E402

# From version 22 on, the checks skip system headers, on which earlier versions spend most of their time.
PROGRAM = shutil.which("clang-tidy-22") or "clang-tidy"
SEPARATOR = "\n#undef TWINSITE_NEXT_SOURCE\n"  # resets the check for duplicate includes
LOCATION = re.compile(r"^([^\s:][^\n:]*):(\d+):\d+: error: ", re.MULTILINE)


def batches(files: list[Path]) -> list[list[Path]]:
    """Each file is in exactly one batch."""
    sources = sorted(file for file in files if file.suffix == ".cpp")
    groups = [[source.path for source in group] for group in unity_groups.group(Path.cwd(), sources)]
    return groups + [[file] for file in files if not any(file in group for group in groups)]


def files_with_errors(batch: list[Path], flags: list[str], settings: list[Path], timeout: int) -> set[Path]:
    """Sources and headers. If the combined file does not compile, that is every source."""
    texts = [file.read_text() + SEPARATOR for file in batch]
    last_lines = list(itertools.accumulate(text.count("\n") for text in texts))
    with tempfile.TemporaryDirectory() as scratch:
        directory = Path(scratch)
        for file in reversed(settings):  # nested as in the project, so that they inherit from each other
            directory /= "level"
            directory.mkdir()
            shutil.copy(file, directory)
        combined = directory / "batch.cpp"
        combined.write_text("".join(texts))  # the analyzer and some checks would ignore included sources
        done = subprocess.run([PROGRAM, "--quiet", "--header-filter=.*", str(combined), "--", *flags],
                              capture_output=True, text=True, errors="replace", timeout=timeout)
    found = {batch[bisect.bisect_left(last_lines, int(line))] if name == str(combined) else Path(name).resolve()
             for name, line in LOCATION.findall(done.stdout)}
    if "clang-diagnostic-error" in done.stdout or done.returncode < 0 or (done.returncode and not found):
        return set(batch)
    return found
