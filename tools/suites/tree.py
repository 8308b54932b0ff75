"""Identifies the source tree that results belong to. As a program, prints its digest."""

import hashlib
import os
import subprocess
import sys
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[1] / "lint"))
from source_files import all_files  # noqa: E402


def digest() -> str:
    """Of the names, contents and execute bits of all files that are not ignored, committed or not."""
    total = hashlib.sha256()
    for file in all_files():
        if file.is_symlink() or file.is_file():
            content = os.fsencode(file.readlink()) if file.is_symlink() else file.read_bytes()
            total.update(b"%s\0%o %d\0%s" % (os.fsencode(file), file.lstat().st_mode & 0o170100, len(content), content))
    return total.hexdigest()[:12]


def git(*words: str) -> str:
    """Empty outside a repository."""
    if not Path(".git").exists():
        return ""
    return subprocess.run(["git", *words], capture_output=True, text=True, timeout=120).stdout.strip()


def commit() -> str:
    return git("rev-parse", "--verify", "--quiet", "HEAD")


def is_modified() -> bool:
    return bool(git("status", "--porcelain"))


def describe(tree: str) -> str:
    origin = f" (commit {commit()[:8]}{' with local changes' * is_modified()})" if commit() else ""
    return f"tree {tree}{origin}"


if __name__ == "__main__":
    print(digest())
