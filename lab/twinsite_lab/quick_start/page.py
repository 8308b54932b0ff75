"""The commands that the quick start prints in its `sh` blocks."""

import re

from ..layout import INSTALLED, SOURCE, LabError

PATH = SOURCE / "quick-start.md" if INSTALLED else SOURCE.parent / "docs/admin/quick-start.md"


class Page:
    def __init__(self, text: str) -> None:
        blocks = "".join(re.findall(r"^```sh\n(.*?)^```$", text, re.MULTILINE | re.DOTALL))
        self.remaining: list[str] = [line for line in re.sub(r" *\\\n *", " ", blocks).splitlines() if line.strip()]

    def take(self, start: str) -> str:
        """The next command, which must begin with START: the scenario can neither skip nor reorder one."""
        if not self.remaining or not self.remaining[0].startswith(start):
            found = self.remaining[0] if self.remaining else "the end of the page"
            raise LabError(f'expected "{start}" in the quick start, found: {found}')
        return self.remaining.pop(0)
