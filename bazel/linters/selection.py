"""Decides which files are new and which language each is written in. Needs no git history."""

import enum
import os
import re
from pathlib import Path, PurePosixPath

from reachability import reachable

# The output of `git ls-tree -r --name-only 537e48f`. Never add a line to it.
OLD_FILES = "bazel/linters/old_files.txt"

_SKIPPED_FOLDERS = {".git", "dist", "node_modules", "__pycache__"}
_TEST_FOLDERS = ("e2e/differential/", "e2e/harness/", "e2e/promises/", "e2e/tests/")
_INCLUDE = re.compile(rb'^[ \t]*#[ \t]*include[ \t]*["<]([^">\n]+)[">]', re.MULTILINE)
# bazel-bin holds the generated headers.
INCLUDE_FOLDERS = (".", "bazel-bin", "modules/sdk")


class Language(enum.Enum):
    C = enum.auto()
    CXX = enum.auto()
    HEADER = enum.auto()
    PYTHON = enum.auto()
    JAVASCRIPT = enum.auto()
    SHELL = enum.auto()
    WORKFLOW = enum.auto()


_BY_SUFFIX = {
    ".c": Language.C,
    ".cc": Language.CXX,
    ".h": Language.HEADER,
    ".py": Language.PYTHON,
    ".js": Language.JAVASCRIPT,
    ".cjs": Language.JAVASCRIPT,
    ".mjs": Language.JAVASCRIPT,
    ".sh": Language.SHELL,
    ".bash": Language.SHELL,
}
_BY_SHEBANG = (
    (re.compile(rb"#!.*\bpython"), Language.PYTHON),
    (re.compile(rb"#!.*\bnode(js)?\b"), Language.JAVASCRIPT),
    (re.compile(rb"#!.*\b(ba|da|k)?sh\b"), Language.SHELL),
)


def new_files(root: Path) -> list[str]:
    """The sorted paths under `root` that OLD_FILES lacks, without links and installed packages."""
    found = set()
    for folder, folders, names in os.walk(root):
        folders[:] = [name for name in folders if name not in _SKIPPED_FOLDERS]
        paths = (Path(folder, name) for name in names)
        found |= {str(p.relative_to(root)) for p in paths if p.is_file() and not p.is_symlink()}
    return sorted(found - set((root / OLD_FILES).read_text(encoding="utf-8").splitlines()))


def language_of(root: Path, path: str) -> Language | None:
    """The suffix decides, else the shebang line. None if no linter reads the file."""
    if path.startswith(".github/workflows/") and path.endswith((".yml", ".yaml")):
        return Language.WORKFLOW
    if language := _BY_SUFFIX.get(PurePosixPath(path).suffix):
        return language
    with open(root / path, "rb") as file:
        line = file.readline(200)
    return next((language for pattern, language in _BY_SHEBANG if pattern.match(line)), None)


def is_test(path: str) -> bool:
    """True for test cases and for the code that only they use."""
    stem = PurePosixPath(path).stem
    return stem.startswith("test_") or stem.endswith("_test") or path.startswith(_TEST_FOLDERS)


class Includes:
    """Follows #include lines through the project's headers. It ignores #if, so it finds at least
    the headers that a compiler reads."""

    def __init__(self, root: Path) -> None:
        self._root = root
        self._direct: dict[str, list[str]] = {}

    def closure(self, path: str) -> set[str]:
        """`path` and every project header that it includes, directly or not."""
        return reachable([path], self._included_by)

    def _included_by(self, path: str) -> list[str]:
        if path not in self._direct:
            candidates = [
                os.path.normpath(os.path.join(folder, os.fsdecode(name)))
                for name in _INCLUDE.findall((self._root / path).read_bytes())
                for folder in (os.path.dirname(path), *INCLUDE_FOLDERS)
            ]
            self._direct[path] = [name for name in candidates if (self._root / name).is_file()]
        return self._direct[path]
