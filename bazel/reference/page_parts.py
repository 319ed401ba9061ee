"""What the pages of reference share: pieces of Markdown, and the check of written notes."""

import re
from collections.abc import Iterable, Sequence
from typing import Any

Row = dict[str, Any]  # One object of the JSON or YAML tables.


def code(text: str) -> str:
    return f"`{text}`" if text else ""


def codes(texts: Iterable[str]) -> str:
    return ", ".join(map(code, texts))


def prose(text: str) -> str:
    """A program's plain text as a sentence, with none of its characters read as Markdown."""
    escaped = re.sub(r"[\\*<\[~$]|(?<!\w)_", r"\\\g<0>", text)
    return escaped if not escaped or escaped.endswith(".") else f"{escaped}."


def anchor(heading: str) -> str:
    return re.sub(r"[^\w-]", "", heading.lower().replace(" ", "-"))


def link_to_heading(heading: str) -> str:
    return f"[{heading}](#{anchor(heading)})"


def table(titles: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    def line(cells: Sequence[str]) -> str:
        return "| " + " | ".join(cell.replace("|", "\\|") for cell in cells) + " |"

    return "\n".join([line(titles), "|---" * len(titles) + "|", *map(line, rows)])


def check_notes(file: str, noted: Iterable[str], needed: Iterable[str]) -> None:
    """Raises ValueError unless `file` has a note for exactly the names that need one."""
    have, want = set(noted), set(needed)
    if have != want:
        raise ValueError(f"{file}: add {sorted(want - have)}, remove {sorted(have - want)}")
