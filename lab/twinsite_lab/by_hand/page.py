"""The `sh` blocks of the page, each with its first line, which says where it runs."""

import re
from pathlib import Path

PATH = Path(__file__).resolve().parents[3] / "docs/admin/by-hand.md"
TOOLS = ("pcs", "crm")
SITE_FAILOVER = "On rz1-a, after rz2 has failed"


def blocks(tool: str) -> list[tuple[str, str]]:
    found = re.findall(r"^```sh\n# (.*?)\n(.*?)^```$", PATH.read_text(), re.MULTILINE | re.DOTALL)
    return [(place, text) for place, text in found if place == f"With {tool}" or not place.startswith("With ")]
