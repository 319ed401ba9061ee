"""Links in pages lead to files of the repository, and to anchors that GitHub makes for them.

The rule does not follow links that have a scheme, such as https.
"""

import os
import re
import urllib.parse
from collections.abc import Iterator, Sequence

from sources import Finding, Source, line_of

RULE = "link"

# A fence ends at a line with at least as many of the same characters.
_FENCED = r"^[ \t]*(?P<fence>(?P<mark>[`~])(?P=mark){2,})[^`\n]*\n.*?^[ \t]*(?P=fence)(?P=mark)*$"
_HIDDEN = re.compile(rf"{_FENCED}|<!--.*?-->", re.MULTILINE | re.DOTALL)
# A code span may continue on the next line, but not in the next paragraph.
_CODE_SPAN = re.compile(r"(?<!`)(`+)(?!`)((?:[^\n]|\n(?!\n))+?)(?<!`)\1(?!`)")
_LINK = re.compile(
    r"(?<!\\)\]\(\s*<(?P<bracketed>[^>\n]*)>"
    r"|(?<!\\)\]\(\s*(?P<inline>(?:[^\s()]|\([^\s()]*\))*)"
    r"|^ {0,3}\[[^\]^\n]+\]:[ \t]+(?P<defined>\S+)"
    r"|\b(?:href|src)=\"(?P<html>[^\"]*)\"",
    re.MULTILINE,
)
_EXTERNAL = re.compile(r"[A-Za-z][A-Za-z0-9+.-]*:|//")
_HEADING = re.compile(
    r"^ {0,3}#{1,6}[ \t]+(.*?)(?:[ \t]+#+)?[ \t]*$|^(\w.*)\n(?:=+|-+)[ \t]*$", re.MULTILINE
)
_HTML_ANCHOR = re.compile(r"<\w+ [^>]*?\b(?:id|name)=\"([^\"]+)\"")
# The parts of a heading that GitHub does not show: link targets, tags and marks of emphasis.
_MARKUP = re.compile(r"\]\([^)]*\)|</?[A-Za-z][^>]*>|(?<!\w)_+|_+(?!\w)")
_LINES = re.compile(r"L\d+(-L\d+)?")


def _without(pattern: re.Pattern[str], text: str) -> str:
    """Removes the matches, and keeps all other text on its line."""
    return pattern.sub(lambda match: "\n" * match[0].count("\n"), text)


def _slug(heading: str) -> str:
    # Splitting yields prose, then the backticks and the text of a code span, and so on.
    parts = _CODE_SPAN.split(heading)
    parts[::3] = [_MARKUP.sub("", prose) for prose in parts[::3]]
    return re.sub(r"[^\w -]", "", "".join(parts).lower()).replace(" ", "-")


def anchors_of(page: str) -> set[str]:
    """The anchors of a page. A repeated heading gets the suffix -1, then -2, and so on."""
    text = _without(_HIDDEN, page)
    found: set[str] = set()
    for match in _HEADING.finditer(text):
        anchor = slug = _slug(match[1] or match[2] or "")
        repeats = 0
        while anchor in found:
            repeats += 1
            anchor = f"{slug}-{repeats}"
        found.add(anchor)
    return found | set(_HTML_ANCHOR.findall(_without(_CODE_SPAN, text)))


def _links(page: str) -> Iterator[tuple[int, str]]:
    """Yields the line and the target of each link within the repository."""
    text = _without(_CODE_SPAN, _without(_HIDDEN, page))
    for match in _LINK.finditer(text):
        target = "".join(group for group in match.groups() if group)
        if not _EXTERNAL.match(target):
            yield line_of(text, match.start()), target


def _complaint(root: str, page: Source, target: str, anchors: dict[str, set[str]]) -> str | None:
    name, _, anchor = map(urllib.parse.unquote, target.partition("#"))
    path = os.path.normpath(os.path.join(page.folder, name).lstrip("/")) if name else page.path
    if not target or path.split("/")[0] == ".." or not os.path.exists(os.path.join(root, path)):
        return "leads to no file of the repository"
    if os.path.isdir(os.path.join(root, path)):
        path = os.path.normpath(os.path.join(path, "README.md"))
    elif path not in anchors and _LINES.fullmatch(anchor):
        return None
    return f"names no anchor of {path}" if anchor and anchor not in anchors.get(path, ()) else None


def check_all(root: str, sources: Sequence[Source]) -> Iterator[Finding]:
    """Findings over the whole tree, because a change to one page can break a link in another."""
    pages = [source for source in sources if source.suffix == ".md"]
    anchors = {page.path: anchors_of(page.text) for page in pages}
    for page in pages:
        for line, target in _links(page.text):
            if complaint := _complaint(root, page, target, anchors):
                yield page.finding(line, RULE, f"`{target}` {complaint}")
