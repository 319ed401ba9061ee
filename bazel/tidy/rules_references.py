"""Comments and pages name only files, symbols and numbered rules that exist.

The rule compares words, without a compiler: a qualified name exists if some file has both of its
words in its code. outside_names.txt lists other projects' names and those in examples.
"""

import collections
import fnmatch
import os
import re
from collections.abc import Iterator, Sequence

from sources import Finding, Source, is_python, is_shell, line_of

RULE = "reference"
OUTSIDE_NAMES = "bazel/tidy/outside_names.txt"
_SAFETY_PAGE = "docs/internals/safety.md"
_STYLE_PAGE = "docs/internals/style.md"

_STRING = r'"(?:\\.|[^"\\\n])*"'
_C_TOKENS = re.compile(
    r'R"(?P<end>[^()\\\s]{0,16})\(.*?\)(?P=end)"|(?P<prose>//[^\n]*|/\*.*?\*/)'
    rf"|{_STRING}|'(?:\\.[^'\n]*|[^'\\\n])'",
    re.DOTALL,
)
# A docstring is a triple-quoted text that opens the file or follows a line that ends in a colon.
_PYTHON_TOKENS = re.compile(
    r'(?P<prose>(?:\A(?:\#![^\n]*\n)?|:\n\s*)r?""".*?"""|\#[^\n]*)'
    rf"|\"\"\".*?\"\"\"|'''.*?'''|{_STRING}|'(?:\\.|[^'\\\n])*'",
    re.DOTALL,
)
_HASH_TOKENS = re.compile(r"(?P<prose>(?<!\S)#(?:[ \t][^\n]*)?$)", re.MULTILINE)

_WORD = re.compile(r"[A-Za-z_]\w*")
_FILE = re.compile(
    r"(?<![\w./*<>{}$@~:-])(?:\.\.?/)*\w[\w./-]*\.(?:h|cc|c|inc|py|md|bzl|proto|sh|js|script)"
    r"(?![\w(*-]|\.\w)"
)
_CONSTANT = re.compile(r"\bk[A-Z][a-z0-9]\w*(?![\w*])")
_MEMBER = re.compile(r"\b([A-Z]\w*)::~?(\w+)(?![\w*])")
# A citation may continue on the next line of its comment.
_GAP = r"(?:[ \t]*\n[ \t]*(?://|#)?[ \t]*|[ \t]+)"
_NUMBERS = rf"(\d+(?:(?:,|,?{_GAP}(?:and|or|to)){_GAP}\d+)*)\b"
_SAFETY = re.compile(rf"(?<![\w-])SAFETY{_GAP}{_NUMBERS}")
_STYLE = re.compile(rf"\b[Ss]tyle{_GAP}rules?{_GAP}{_NUMBERS}")
_FORMER_PAGE = re.compile(rf"\b(?:STYLE|DESIGN){_GAP}(?:(?:section|rule)s?{_GAP})?\d+")
_NUMBERED = re.compile(r"^(?:\|\s*|#+\s+(?:Rule |SAFETY )?|\*\*)?(\d+)(?:[.:]|\s*\|)", re.MULTILINE)
_STYLE_SECTION = re.compile(r"^(#+) Style rules\n(.*?)(?=^(?!\1#)#+ |\Z)", re.MULTILINE | re.DOTALL)


def _tokens(source: Source) -> re.Pattern[str] | None:
    if source.suffix in (".h", ".cc", ".c", ".inc", ".proto", ".js"):
        return _C_TOKENS
    if is_python(source) or source.suffix == ".bzl":
        return _PYTHON_TOKENS
    if is_shell(source) or source.suffix in (".script", ".service", ".toml"):
        return _HASH_TOKENS
    names = ("BUILD", "WORKSPACE", ".bazelrc", ".clang-tidy", "allow.txt", "packages.txt")
    return _HASH_TOKENS if source.name in names else None


def _split(source: Source) -> tuple[str, str]:
    """Returns the prose of a file, with each line at its own number, and its code."""
    if source.suffix == ".md":
        return source.text, ""
    tokens = _tokens(source)
    prose, code, end = [], [], 0
    for match in tokens.finditer(source.text) if tokens else ():
        if match["prose"]:
            code.append(source.text[end : match.start()])
            prose += ["\n" * code[-1].count("\n") or " ", match["prose"]]
            end = match.end()
    return "".join(prose), " ".join([*code, source.text[end:] if tokens else ""])


class _Index:
    """The files, words and rule numbers that exist in a tree."""

    def __init__(self, sources: Sequence[Source], codes: Sequence[str]) -> None:
        self._path_ends: set[str] = set()
        self._files_with: dict[str, set[str]] = collections.defaultdict(set)
        for source, code in zip(sources, codes, strict=True):
            parts = source.path.split("/")
            self._path_ends.update("/".join(parts[start:]) for start in range(len(parts)))
            # The style test's own tests hold names that must stay unknown.
            if source.folder != "bazel/tidy":
                for word in set(_WORD.findall(code)):
                    self._files_with[word].add(source.path)
        texts = {source.path: source.text for source in sources}
        self.safety_rules = set(_NUMBERED.findall(texts.get(_SAFETY_PAGE, "")))
        section = _STYLE_SECTION.search(texts.get(_STYLE_PAGE, ""))
        self.style_rules = set(_NUMBERED.findall(section[2] if section else ""))

    def has_file(self, name: str, folder: str) -> bool:
        """`name` is the end of a path, or is relative to `folder`. x.pb.h stands for x.proto."""
        name = re.sub(r"(\.grpc)?\.pb\.(h|cc)$", ".proto", name).removeprefix("./")
        return not self._path_ends.isdisjoint((name, os.path.normpath(os.path.join(folder, name))))

    def has_word(self, word: str) -> bool:
        return word in self._files_with

    def has_member(self, owner: str, member: str) -> bool:
        return bool(self._files_with.get(owner, set()) & self._files_with.get(member, set()))


def _unknown(prose: str, folder: str, index: _Index) -> Iterator[tuple[int, str, str]]:
    """Yields the offset, the name and the complaint for each reference that leads nowhere."""
    for match in _FILE.finditer(prose):
        if not index.has_file(match[0], folder):
            yield match.start(), match[0], "is no file of the repository"
    for match in _CONSTANT.finditer(prose):
        if not index.has_word(match[0]):
            yield match.start(), match[0], "is in no code"
    for match in _MEMBER.finditer(prose):
        if not index.has_member(match[1], match[2]):
            yield match.start(), match[0], "is in no code"
    for pattern, label, known, page in (
        (_SAFETY, "SAFETY", index.safety_rules, _SAFETY_PAGE),
        (_STYLE, "style rule", index.style_rules, _STYLE_PAGE),
    ):
        for match in pattern.finditer(prose):
            for number in sorted(set(re.findall(r"\d+", match[1])) - known):
                yield match.start(), f"{label} {number}", f"is not in {page}"
    for match in _FORMER_PAGE.finditer(prose):
        advice = f"names no page: cite a style rule of {_STYLE_PAGE}, or state the reason"
        yield match.start(), " ".join(match[0].split()), advice


def _outside_names(sources: Sequence[Source]) -> dict[str, int]:
    """Maps each pattern of OUTSIDE_NAMES to its line."""
    text = next((source.text for source in sources if source.path == OUTSIDE_NAMES), "")
    return {
        pattern: number
        for number, line in enumerate(text.splitlines(), 1)
        for pattern in line.partition("#")[0].split()
    }


def check_all(sources: Sequence[Source]) -> Iterator[Finding]:
    """Findings over the whole tree, because a change to one file can break a comment in another."""
    halves = [_split(source) for source in sources]
    index = _Index(sources, [code for _, code in halves])
    outside = _outside_names(sources)
    unused = dict(outside)
    for source, (prose, _) in zip(sources, halves, strict=True):
        for offset, name, complaint in _unknown(prose, source.folder, index):
            pattern = next((p for p in outside if fnmatch.fnmatchcase(name, p)), None)
            if pattern is None:
                yield source.finding(line_of(prose, offset), RULE, f"`{name}` {complaint}")
            else:
                unused.pop(pattern, None)
    for pattern, number in unused.items():
        yield Finding(OUTSIDE_NAMES, number, RULE, f"nothing needs `{pattern}`")
