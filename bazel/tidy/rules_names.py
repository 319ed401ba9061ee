"""File-local names that clash when bazel/groups.bzl compiles the sources of a folder together.

The compiler reports most clashes, but two functions of one name silently become overloads. The rule
covers the whole folder, because a new source moves the boundaries between its groups.
"""

import collections
import re
from collections.abc import Iterator

from cxx_scan import Declaration, outside_parentheses, without_template_arguments
from source_groups import group_of
from sources import Finding, Source

_TYPE = re.compile(r"(?:class|struct|union|enum(?: class)?|concept) (\w+)(?:$| final| =| :)")
_ALIAS = re.compile(r"(?:using|namespace) (\w+) =")
_NO_NAME = re.compile(r"(?:using|namespace|static_assert|template|class|struct|enum|[A-Z_]+\()")
_NAME = re.compile(r"[\s*&](\w+) ?(?:$|[(\[=])")
_UNQUALIFIED_WORD = re.compile(r"(?<![\w.])(?<!->)(?<!::)[A-Za-z]\w*")


def declared_name(declaration: Declaration) -> str | None:
    """None for a member's definition, an operator, a test case or a using-declaration."""
    head = declaration.head
    if match := _TYPE.match(head) or _ALIAS.match(head):
        return match.group(1)
    if _NO_NAME.match(head) or "operator" in head.split("(")[0]:
        return None
    head = without_template_arguments(outside_parentheses(head).split("=")[0].strip())
    match = _NAME.search(head.split(")")[0])
    return match.group(1) if match else None


class Names:
    """The names of one file."""

    def __init__(self, source: Source) -> None:
        scan = source.scan
        self.source = source
        # The first declaration of each name at namespace level.
        self.declared: dict[str, Declaration] = {}
        for declaration in scan.declarations:
            if name := declared_name(declaration):
                self.declared.setdefault(name, declaration)
        defined = {function.name.rpartition("::")[2] for function in scan.functions}
        self.mentioned = set(_UNQUALIFIED_WORD.findall(source.code)) - defined

    def repeats_alias(self, name: str, alias: Declaration) -> bool:
        """C++ allows the same alias twice."""
        own = self.declared.get(name)
        return own is not None and own.head == alias.head and bool(_ALIAS.match(own.head))


def check_all(sources: list[Source]) -> Iterator[Finding]:
    in_headers: set[str] = set()
    together = collections.defaultdict(list)
    for source in sources:
        if source.suffix == ".h":
            in_headers.update(Names(source).declared)
        elif source.suffix == ".cc":
            together[group_of(source.path, source.code)].append(Names(source))
    for files in together.values():
        yield from _check_together(files, in_headers)


def _check_together(files: list[Names], in_headers: set[str]) -> Iterator[Finding]:
    # A file claims the names that it declares, and those that it may take from a header.
    claims = collections.defaultdict(list)
    for file in files:
        for name in file.declared.keys() | (file.mentioned & in_headers):
            claims[name].append(file)
    for file in files:
        for name, declaration in file.declared.items():
            others = [
                other.source.name
                for other in claims[name]
                if other is not file and not other.repeats_alias(name, declaration)
            ]
            if declaration.is_local and others:
                text = f"`{name}` clashes with the name in {others[0]}, which may share its group"
                yield file.source.finding(declaration.line, "local-name", text)
