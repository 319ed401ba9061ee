"""Finds the files of the manual by following its links, so that no link breaks in a package."""

import re
from pathlib import Path

from release import ROOT, PackageError

# The pages name the chart only in commands.
_STARTS = (ROOT / "README.md", ROOT / "admin/kubernetes/chart")
_CODE = re.compile(r"```.*?```|`[^`]*`", re.DOTALL)
# The path of a link that has no scheme, without its fragment.
_LINK = re.compile(r"\]\(([^):#\s]+)[#)]")


def _linked_from(page: Path) -> list[Path]:
    targets = []
    for link in _LINK.findall(_CODE.sub("", page.read_text(encoding="utf-8"))):
        target = (page.parent / link).resolve()
        if not target.exists() or ROOT not in target.parents:
            raise PackageError(f"{page} links to {link}, which is not in the sources")
        targets.append(target)
    return targets


def with_linked_files() -> list[Path]:
    """The README and every file that links lead to. A link to a folder adds all of its files."""
    found = set()
    waiting = list(_STARTS)
    while waiting:
        path = waiting.pop()
        if path in found:
            continue
        found.add(path)
        if path.is_dir():
            waiting += path.iterdir()
        elif path.suffix == ".md":
            waiting += _linked_from(path)
    return sorted(path for path in found if path.is_file())
