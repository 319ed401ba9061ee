"""Reads an exceptions.txt. Each such file describes its rules and their attributes."""

import dataclasses
import re
from collections.abc import Collection
from pathlib import Path


@dataclasses.dataclass(eq=False)
class Row:
    """A line `RULE PATTERN  # reason`, with the indented attributes below it."""

    rule: str
    pattern: re.Pattern[bytes]
    reason: str
    peer: re.Pattern[bytes] = re.compile(rb"(?!)")  # The default matches nothing.
    ours: re.Pattern[bytes] = re.compile(rb"(?!)")
    tests: list[str] = dataclasses.field(default_factory=list)

    def __repr__(self) -> str:
        return f"{self.rule} {self.pattern.pattern.decode()}"


def read_rows(path: Path, rules: Collection[str]) -> list[Row]:
    """Raises ValueError for a malformed line, and for a rule that is not in `rules`."""
    rows: list[Row] = []
    for number, line in enumerate(path.read_text(encoding="utf-8").splitlines(), 1):
        if not line or line.startswith("#"):
            continue
        word, _, rest = line.lstrip().partition(" ")
        pattern, _, reason = rest.partition("  # ")
        if word in rules and pattern and reason:
            rows.append(Row(word, _compiled(pattern), reason))
        elif rows and word == "test":
            rows[-1].tests.append(rest)
        elif rows and word in ("peer", "ours", "both"):
            if word != "ours":
                rows[-1].peer = _compiled(rest)
            if word != "peer":
                rows[-1].ours = _compiled(rest)
        else:
            raise ValueError(f"{path}:{number}: want `RULE PATTERN  # reason` or an attribute")
    return rows


def _compiled(pattern: str) -> re.Pattern[bytes]:
    return re.compile(pattern.encode(), re.DOTALL)
