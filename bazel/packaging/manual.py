"""Generates the manual pages from the programs' --help, so that the two cannot disagree."""

import re
import time
from pathlib import Path

from release import Release

# A line of a list: a term, and perhaps its description after at least two spaces.
_ITEM = re.compile(r"  (\S.*?)(?:  +(.*))?")
_MANUAL = "The manual starts at share/doc/slotmesh/docs/README.md under the prefix, such as /usr."


def _help(release: Release, program: Path, *words: str) -> str:
    # The defaults in the text must not name the builder's home folder.
    return release.run(program, *words, "--help", HOME="~", XDG_STATE_HOME="")


def _escape(text: str) -> str:
    return "\\&" + text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq")


def _roff(text: str) -> list[str]:
    lines = []
    for line in text.strip().splitlines():
        if line.startswith(("  # ", "  slotmesh ", "  SLOTMESH_")):
            lines += [".br", _escape(line)]
        elif item := _ITEM.fullmatch(line):
            lines += [".TP", f"\\fB{_escape(item[1])}\\fR"]
            lines += [_escape(item[2])] if item[2] else []
        elif line.startswith("Usage:") or line.lstrip().startswith("slotmesh-node "):
            lines += [".br", _escape(line.strip())]
        elif line:
            lines.append(_escape(line.strip()))
        elif lines[-1] != ".PP":
            lines.append(".PP")
    return lines


def _subcommands(release: Release, *words: str) -> list[str]:
    """A section for each subcommand below `words`."""
    text = _help(release, release.cli, *words)
    listed = "".join(re.findall(r"[Cc]ommands:\n((?:.+\n)+)", text))
    lines = []
    for name in re.findall(r"^  (\S+)", listed, re.M):
        own = _help(release, release.cli, *words, name).partition("Run 'slotmesh help'")[0]
        lines += [f".SS {_escape(' '.join((*words, name)))}", *_roff(own)]
        lines += _subcommands(release, *words, name)
    return lines


def _page(release: Release, name: str, summary: str, body: list[str], other: str) -> str:
    date = time.strftime("%Y-%m-%d", time.gmtime(release.time))
    head = [f'.TH {name.upper()} 1 {date} "slotmesh {release.version}"', ".nh", ".ad l"]
    head += [".SH NAME", f"{name} \\- {summary}", ".SH DESCRIPTION"]
    see_also = [".SH SEE ALSO", f".BR {other} (1)", ".PP", _MANUAL]
    return "\n".join([*head, *body, *see_also, ""])


def pages(release: Release) -> dict[str, str]:
    """The text of each page by the program's name."""
    tool = [*_roff(_help(release, release.cli)), ".SH SUBCOMMANDS", *_subcommands(release)]
    node = _roff(_help(release, release.node))
    return {
        "slotmesh": _page(release, "slotmesh", "administer a cluster", tool, "slotmesh-node"),
        "slotmesh-node": _page(release, "slotmesh-node", "in-memory data server", node, "slotmesh"),
    }
