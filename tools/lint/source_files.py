"""Selects the files that the static checks apply to."""

import os
import re
import subprocess
from pathlib import Path

EXEMPT = Path("tools/lint/exempt.txt")
SUFFIXES = {".cpp": "c++", ".hpp": "c++", ".py": "python", ".sh": "shell", ".js": "javascript", ".jsx": "javascript"}
GENERATED = re.compile(r"build|node_modules|\.git|\.cache|obj-.*|debian/(tmp|\.debhelper|.*twinsite.*|fence-agents-netpdu)")


def all_files() -> list[Path]:
    """Tracked and untracked files below the current directory. Needs neither history nor a repository."""
    if Path(".git").exists():
        listed = subprocess.run(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
                                capture_output=True, text=True, timeout=120)
        if listed.returncode == 0:
            return sorted({Path(name) for name in listed.stdout.split("\0") if name})
    files: list[Path] = []
    for directory, children, names in os.walk("."):
        children[:] = [child for child in children if not GENERATED.fullmatch(str(Path(directory, child)))]
        files += (Path(directory, name) for name in names)
    return sorted(files)


def language(file: Path) -> str | None:
    if file.is_symlink() or not file.is_file():
        return None
    if file.suffix in SUFFIXES:
        return SUFFIXES[file.suffix]
    with open(file, "rb") as content:
        first_line = content.readline(200)
    if re.match(rb"#!.*\bpython", first_line):
        return "python"
    return "shell" if re.match(rb"(#!.*\b|# shellcheck shell=)(ba|da)?sh\b", first_line) else None


def select(wanted: str, include_exempt: bool = False) -> list[Path]:
    exempt = set() if include_exempt else set(EXEMPT.read_text().splitlines())
    return [file for file in all_files() if str(file) not in exempt and language(file) == wanted]
