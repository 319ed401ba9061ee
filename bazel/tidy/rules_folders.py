"""The size of a folder, the place of fakes and simulators, and the layers in ARCHITECTURE.md."""

import collections
import re
from collections.abc import Iterator, Sequence

from rules_include import LAYERS
from sources import Finding, Source

RULE = "folder"
FOLDER_FILES_MAX = 75
_LAYERS_PAGE = "ARCHITECTURE.md"
# The page has one row for all families.
_FAMILIES = "node/commands/"
_TEST_SUPPORT_NAME = re.compile(r"fake_.*|test_.*|.*_(?:sim|fixture|testing)\.(?:h|cc)")
_FIRST_CELL = re.compile(r"^\|([^|]*)\|", re.MULTILINE)


def check_all(sources: Sequence[Source]) -> Iterator[Finding]:
    folders = collections.defaultdict(list)
    for source in sources:
        if source.path == _LAYERS_PAGE:
            yield from _check_page(source)
        if not source.is_cxx or source.is_test or source.path.startswith("bazel/"):
            continue
        folders[source.folder].append(source)
        if _TEST_SUPPORT_NAME.fullmatch(source.name):
            yield source.finding(0, RULE, "code for tests belongs in a folder `testing`")
    for folder, files in folders.items():
        if len(files) > FOLDER_FILES_MAX:
            text = f"{folder} has {len(files)} production files; at most {FOLDER_FILES_MAX}"
            yield files[0].finding(0, RULE, text)


def _check_page(page: Source) -> Iterator[Finding]:
    named = re.findall(r"`([^`]+)`", " ".join(_FIRST_CELL.findall(page.text)))
    if named != [layer for layer in LAYERS if not layer.startswith(_FAMILIES)]:
        yield page.finding(0, RULE, "the table of layers differs from bazel/tidy/rules_include.py")
