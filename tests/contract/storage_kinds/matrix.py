"""matrix.py TWINSITE [PATTERN]: runs every disk command on every kind of storage, and compares the manual's table.

PATTERN selects the cells whose "KIND: COMMAND" it matches.
"""

import json
import re
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from cell import COMMANDS

HERE = Path(__file__).resolve().parent
CHECKOUT = HERE.parents[2]
KINDS = ["floating", "multipath", "datastore", "converged", "three replicas"]
NO_ROOT = 125


def run_cell(kind, title):
    binds = ["--bind", f"{CHECKOUT}=/checkout", "--bind", f"{sys.argv[1]}=/usr/bin/twinsite"]
    script = Path("/checkout", HERE.relative_to(CHECKOUT), "cell.py")
    reaper = ["sh", "-c", '"$@"; exit', "sh"]  # as the first process, it collects the orphans of killed commands
    words = [CHECKOUT / "tests/support/in-root", *binds, *reaper, "python3", "-B", script, kind, title]
    done = subprocess.run(words, capture_output=True, text=True, timeout=900)
    if done.returncode == NO_ROOT:
        sys.exit(NO_ROOT)
    return json.loads(done.stdout) if done.returncode == 0 else {"failure": done.stderr}


def documented():
    """Whether each command works on each kind, according to the manual."""
    section = (CHECKOUT / "docs/admin/storage-kinds.md").read_text().split("## Commands")[1].split("\n## ")[0]
    rows = [[cell.strip().replace("`", "") for cell in line.split("|")[1:-1]] for line in re.findall(r"(?m)^\|.*", section)]
    return {(kind, row[0]): cell == "yes" for row in rows[2:] for kind, cell in zip(rows[0][1:], row[1:], strict=True)}


def main():
    pattern = sys.argv[2] if len(sys.argv) > 2 else ""
    cells = [(kind, title) for title in COMMANDS for kind in KINDS if re.search(pattern, f"{kind}: {title}")]
    manual = documented()
    failures = [f"the manual lists {cell}, which is not tested" for cell in manual if cell[1] not in COMMANDS]
    with ThreadPoolExecutor(2) as pool:
        for cell, result in zip(cells, pool.map(lambda each: run_cell(*each), cells), strict=True):
            if "failure" in result:
                failures.append(f"{cell} has failed")
                outcome = "FAILED\n" + result["failure"]
            else:
                outcome = "works: " + ", ".join(result["rules"]) if result["works"] else "refused: " + result["reason"]
                if manual.get(cell) != result["works"]:
                    failures.append(f"{cell}: the manual disagrees")
            print(f"{cell[1]:38}{cell[0]:16}{outcome}", flush=True)
    sys.exit("\n".join(failures) or None)


if __name__ == "__main__":
    main()
