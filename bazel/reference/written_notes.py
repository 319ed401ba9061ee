"""The limits and rare cases that the pages show at the name which they concern.

Each file in the folder `notes` has one subject, and any of the maps in `KINDS`:

    tool:
      backup start:
        - A note is one paragraph of Markdown. Its links are relative to docs/reference.
    commands:
      CLUSTER RESET:
        - Several files may have notes on one name.

A subcommand shows its notes in its own section. A row of a table links to a section below that
table, whose anchor has the form `notes-on-cluster-reset`.
"""

from collections.abc import Iterable, Iterator

from page_parts import Row, anchor, code

KINDS = ("commands", "directives", "findings", "metrics", "tool")


def _heading(name: str) -> str:
    return f"Notes on {code(name)}"


class Notes:
    """The notes of one page. Raises ValueError for a malformed file."""

    def __init__(self, files: dict[str, Row], kind: str) -> None:
        self._texts: dict[str, list[str]] = {}
        self._unused: dict[str, str] = {}  # Where each name stands, until the page shows it.
        for file, maps in sorted(files.items()):
            if unknown := maps.keys() - KINDS:
                raise ValueError(f"{file}: {sorted(unknown)} is none of {', '.join(KINDS)}")
            for name, texts in maps.get(kind, {}).items():
                # YAML reads an unquoted sentence with a colon as a map.
                if not isinstance(texts, list) or not all(isinstance(text, str) for text in texts):
                    raise ValueError(f"{file}, {kind}: '{name}' needs a list of strings")
                self._texts.setdefault(name, []).extend(" ".join(text.split()) for text in texts)
                self._unused[name] = f"{file}, {kind}"

    def link(self, name: str) -> str:
        """What a row appends to one of its cells. Empty if `name` has no notes."""
        return f" ([notes](#{anchor(_heading(name))}))" if name in self._texts else ""

    def bullets(self, name: str) -> Iterator[str]:
        if name in self._texts:
            self._unused.pop(name, None)
            yield "\n".join(f"- {text}" for text in self._texts[name])

    def sections(self, names: Iterable[str], level: int = 3) -> Iterator[str]:
        for name in names:
            for bullets in self.bullets(name):
                yield f"{'#' * level} {_heading(name)}"
                yield bullets

    def check_all_shown(self) -> None:
        """Raises ValueError if the finished page lacks a name that has notes."""
        if self._unused:
            raise ValueError("; ".join(
                f"{place}: '{name}' does not exist" for name, place in self._unused.items()))
