"""Finds the end-to-end tests for changed files: by Python's imports, and by e2e/subjects.txt."""

import ast
import collections
import fnmatch
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

from reachability import reachable

SUBJECTS = "e2e/subjects.txt"
_IMPORTED_FOLDERS = "differential fault_search harness kube peer_data promises tests".split()


class Subjects(NamedTuple):
    ignored: list[str]  # Patterns of the paths to which no row applies.
    rows: list[tuple[list[str], list[str]]]  # Patterns, and the tests of the paths that they match.


def matches(path: str, patterns: Iterable[str]) -> bool:
    return any(fnmatch.fnmatchcase(path, pattern) for pattern in patterns)


def read_subjects(root: Path) -> Subjects:
    lines = (root / SUBJECTS).read_text(encoding="utf-8").splitlines()
    text = "\n".join(line for line in lines if line and not line.startswith("#"))
    subjects = Subjects([], [])
    for row in text.replace("\n ", " ").splitlines():
        if row.startswith("ignore "):
            subjects.ignored.extend(row.split()[1:])
        else:
            patterns, tests = row.split(":")
            subjects.rows.append((patterns.split(), tests.split()))
    return subjects


def all_modules(root: Path) -> set[str]:
    return {path.stem for path in root.glob("e2e/tests/test_*.py")}


def _imports(file: Path) -> Iterable[str]:
    """The names that the file may import as modules."""
    try:
        tree = ast.parse(file.read_bytes())
    except SyntaxError:
        return  # The tests that import the file report the error.
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            yield from (alias.name for alias in node.names)
        elif isinstance(node, ast.ImportFrom) and node.module:
            yield node.module
            yield from (f"{node.module}.{alias.name}" for alias in node.names)


def _module_name(path: str) -> str:
    """e2e/run puts e2e/ and e2e/tests/ on the module path."""
    name = path.removeprefix("e2e/").removeprefix("tests/").removesuffix(".py")
    return name.replace("/", ".")


def _importers(root: Path, paths: list[str]) -> set[str]:
    """The modules with these paths, and all that import them, directly or not."""
    importers = collections.defaultdict(set)
    for folder in _IMPORTED_FOLDERS:
        for file in root.glob(f"e2e/{folder}/*.py"):
            for name in _imports(file):
                importers[name].add(_module_name(str(file.relative_to(root))))
    return reachable(map(_module_name, paths), lambda name: importers[name])


def tests(root: Path, changed: list[str]) -> set[str]:
    """Names of modules and classes. A path that no row matches selects all modules."""
    modules = all_modules(root)
    python = [path for path in changed if path.startswith("e2e/") and path.endswith(".py")]
    found = _importers(root, python) & modules if python else set()
    subjects = read_subjects(root)
    for path in changed:
        if not matches(path, subjects.ignored):
            rows = [names for patterns, names in subjects.rows if matches(path, patterns)]
            found |= set().union(*rows) if rows else modules
    return {name for name in found if "." not in name or name.partition(".")[0] not in found}
