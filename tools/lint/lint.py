"""Runs the static checks, fastest first, on every source file that tools/lint/exempt.txt does not list."""

import argparse
import subprocess
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path

import tidy
from source_files import select

Check = Callable[[list[Path]], bool]


def passes(command: list[str], files: list[Path]) -> bool:
    return subprocess.run([*command, "--", *files], timeout=900).returncode == 0


def types_are_correct(files: list[Path]) -> bool:
    """One run per directory, because scripts in different directories may have the same module name."""
    directories = sorted({file.parent for file in files})
    return all([passes(["mypy"], [file for file in files if file.parent == directory]) for directory in directories])


def console_types_are_correct(_files: list[Path]) -> bool:
    return subprocess.run(["node_modules/.bin/tsc", "--project", "console"], timeout=900).returncode == 0


def main() -> int:
    parser = argparse.ArgumentParser(prog="./run lint", description=__doc__)
    parser.add_argument("--all", action="store_true", help="check the exempt C++ files too")
    parser.add_argument("--quick", action="store_true", help="skip clang-tidy")
    parser.add_argument("--fail-fast", action="store_true", help="stop as soon as the result is known to be a failure")
    options = parser.parse_args()
    cxx, python, javascript = select("c++", options.all), select("python"), select("javascript")
    checks: list[tuple[str, Check, list[Path]]] = [
        ("clang-format", partial(passes, ["clang-format", "--dry-run", "-Werror"]), cxx),
        ("flake8", partial(passes, ["flake8"]), python),
        ("shellcheck", partial(passes, ["shellcheck", "--external-sources", "--format=gcc"]), select("shell")),
        ("mypy", types_are_correct, [file for file in python if file.parts[0] != "tests"]),
        ("eslint", partial(passes, ["node_modules/.bin/eslint", "--max-warnings=0"]), javascript),
        ("tsc", console_types_are_correct, [file for file in javascript if file.parts[0] == "console"]),
    ]
    if not options.quick:
        checks.append(("clang-tidy", partial(tidy.check, keep_going=not options.fail_fast), cxx))
    failed = []
    for name, check, files in checks:
        print(f"{name}: {len(files)} files", flush=True)
        if files and not check(files):
            failed.append(name)
            if options.fail_fast:
                break
    print(f"Static checks FAILED: {', '.join(failed)}" if failed else "Static checks passed")
    return 1 if failed else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (OSError, subprocess.SubprocessError) as error:
        sys.exit(f"Static checks FAILED: {error}")
