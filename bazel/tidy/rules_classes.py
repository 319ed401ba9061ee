"""The length of a C++ class: the lines of its method definitions, summed over all files.

The limit on a file alone would let a class grow by spreading over several files. A nested class
counts by itself. allow.txt lists by name the longer classes that have only one job.
"""

import collections
from collections.abc import Iterator, Sequence

from cxx_scan import Signature
from rules_text import FILE_LINES_MAX
from sources import Finding, Source

RULE = "class-length"
CLASS_LINES_MAX = FILE_LINES_MAX


def check_all(sources: Sequence[Source]) -> Iterator[Finding]:
    classes = collections.defaultdict(list)
    for source in sources:
        for method in source.scan.signatures if source.is_cxx else ():
            if method.classes and method.lines:
                file = source.path if method.scope.is_local else None
                classes[file, method.scope.namespaces, method.classes].append((source, method))
    for methods in classes.values():
        yield from _check_class(methods)


def _check_class(methods: list[tuple[Source, Signature]]) -> Iterator[Finding]:
    lines = sum(method.lines for _, method in methods)
    if lines > CLASS_LINES_MAX:
        source, first = methods[0]
        name = "::".join(first.classes)
        files = len({source.path for source, _ in methods})
        text = (
            f"`{name}`: {lines} lines of methods in {files} files; "
            f"at most {CLASS_LINES_MAX}: extract a class with its own state"
        )
        yield source.finding(first.line, RULE, text, symbol=name)
