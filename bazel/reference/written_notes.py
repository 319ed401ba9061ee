"""Links from a generated page to the page of the same name in docs/reference/notes.

A page of notes has one section for each name, under a heading such as "## `CLUSTER RESET`".
"""

import re

from page_parts import anchor


class Notes:
    """The names that have a section in `text`, which is the page of notes called `page`."""

    def __init__(self, page: str, text: str) -> None:
        self._path = f"notes/{page}"
        self._names = {name.strip("`") for name in re.findall(r"^## (.*)", text, re.MULTILINE)}
        self._unlinked = set(self._names)

    def link(self, name: str) -> str:
        """What the generated page appends to its text on `name`. Empty if that has no notes."""
        self._unlinked.discard(name)
        return f" ([notes]({self._path}#{anchor(name)}))" if name in self._names else ""

    def check_all_linked(self) -> None:
        """Raises ValueError if a section is about a name that the generated page lacks."""
        if self._unlinked:
            raise ValueError(f"{self._path}: {sorted(self._unlinked)} do not exist")
