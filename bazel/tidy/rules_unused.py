"""C++ functions that nothing calls, and functions of the product that only tests call.

The rule compares names, without a compiler. A function counts as called if its name is used in a
file that includes its declaration, or in a header with a template. The rule therefore misses a
function that is recursive, or that shares its name with another function in those files.

Tests may be the only callers of a const method, because it merely observes an object. Any other
function that only tests call lets them pass through code that the product never runs.
"""

import ast
import collections
import os
import re
from collections.abc import Iterator, Sequence

from cxx_scan import Signature
from sources import Finding, Source, blank_prose

UNUSED = "unused-function"
TEST_ONLY = "test-only-function"

_INCLUDE = re.compile(r'^#include "([^"]+)"', re.MULTILINE)
_MACRO = re.compile(r"^#define ((?:\\\n|.)*)", re.MULTILINE)
# Any word but the name of an object's member.
_FREE_NAME = re.compile(r"(?<![\w.])(?<!->)\w+")
# A word that is called, or is qualified as in a pointer to a member.
_METHOD_NAME = re.compile(r"\b\w+(?=[(<])|(?<=::)\w+")
# The language or a library calls the functions with these names. A name in capitals is a macro.
_NO_VISIBLE_CALL = re.compile(r"operator|begin|end|Absl[A-Z]\w+|PrintTo|[A-Z]+_[A-Z_]+")


class _Callers:
    """Finds the files that may call a function."""

    def __init__(self, sources: Sequence[Source]) -> None:
        self._free_names: dict[str, set[str]] = collections.defaultdict(set)
        self._method_names: dict[str, set[str]] = collections.defaultdict(set)
        self._includers: dict[str, set[str]] = collections.defaultdict(set)
        for source in sources:
            self._index(source)
        # A template calls functions of its arguments, whose headers it need not include.
        self._templates = {path for path in self._free_names["template"] if path.endswith(".h")}

    def _index(self, source: Source) -> None:
        code = "\n".join([source.code, *map(blank_prose, _MACRO.findall(source.text))])
        declared = collections.Counter(function.name for function in source.scan.signatures)
        for pattern, files in ((_FREE_NAME, self._free_names), (_METHOD_NAME, self._method_names)):
            for name in collections.Counter(pattern.findall(code)) - declared:
                files[name].add(source.path)
        for header in _INCLUDE.findall(source.text):
            self._includers[header].add(source.path)
            self._includers[os.path.join(source.folder, header)].add(source.path)

    def of(self, source: Source) -> Iterator[tuple[Signature, set[str]]]:
        """Yields each function that `source` introduces, with the paths of its callers."""
        readers = self._readers(source.path) | self._templates
        for function in source.scan.signatures:
            if _needs_caller(source, function):
                yield function, self._users(function) & readers

    def _users(self, function: Signature) -> set[str]:
        if not function.classes or "friend" in function.before:
            return self._free_names[function.name]
        if "static" not in function.before:
            return self._method_names[function.name]
        return self._free_names[function.name] | self._method_names[function.name]

    def _readers(self, path: str) -> set[str]:
        """`path` and the files that include it, directly or not."""
        found, pending = {path}, [path]
        while pending:
            new = self._includers[pending.pop()] - found
            found |= new
            pending += new
        return found


def _needs_caller(source: Source, function: Signature) -> bool:
    """False if calls do not name the function, or if the rule checks another declaration of it."""
    is_constructor_or_destructor = function.name.lstrip("~") in function.classes[-1:]
    if not function.before or is_constructor_or_destructor:
        return False
    if _NO_VISIBLE_CALL.fullmatch(function.name):
        return False
    if function.owner or {"override", "final", "delete"}.intersection(function.after):
        return False
    # A header declares any other function of a source, or it is an entry point such as main().
    is_local = function.scope.is_local or "static" in function.before
    return source.suffix == ".h" or bool(function.classes) or is_local


def _listed_files(build: Source) -> Iterator[tuple[str, bool]]:
    """Yields each file that a target of `build` lists, and whether that target is for tests."""
    for call in ast.walk(ast.parse(build.text)):
        if isinstance(call, ast.Call):
            attributes = {keyword.arg: keyword.value for keyword in call.keywords}
            for_tests = "testonly" in attributes or ast.unparse(call.func).endswith("_test")
            lists = [attributes[name] for name in ("srcs", "hdrs") if name in attributes]
            for node in (node for files in lists for node in ast.walk(files)):
                if isinstance(node, ast.Constant):
                    yield os.path.join(build.folder, str(node.value)), for_tests


def _test_paths(sources: Sequence[Source]) -> set[str]:
    """The files that are test code by their names, or that only targets for tests list."""
    listed = {pair for s in sources if s.name == "BUILD" for pair in _listed_files(s)}
    by_target = {path for path, _ in listed if (path, False) not in listed}
    return by_target | {source.path for source in sources if source.is_test}


def check_all(sources: Sequence[Source]) -> Iterator[Finding]:
    tests = _test_paths(sources)
    callers = _Callers([s for s in sources if s.is_cxx or s.suffix in (".c", ".hpp", ".inc")])
    for source in (source for source in sources if source.is_cxx):
        for function, paths in callers.of(source):
            name = "::".join([*function.classes, function.name])
            if not paths:
                yield source.finding(function.line, UNUSED, f"nothing calls `{name}`", symbol=name)
            elif paths <= tests and source.path not in tests and "const" not in function.after:
                text = f"only tests call `{name}`: test what the product calls, or move it to them"
                yield source.finding(function.line, TEST_ONLY, text, symbol=name)
