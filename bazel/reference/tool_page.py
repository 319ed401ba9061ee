"""docs/reference/tool.md."""

import re
import textwrap
from collections.abc import Iterator

from page_parts import Row, code, link_to_heading, prose, table
from written_notes import Notes

_INTRODUCTION = """\
# The `slotmesh` tool

```
slotmesh [OPTIONS] SUBCOMMAND [ARGUMENTS]
```

`slotmesh help SUBCOMMAND` prints a subcommand's arguments and examples. The
[notes](notes/tool.md) add limits and rare cases. Every subcommand that changes something accepts
`--yes`. This page lists that option only where the subcommand asks a question."""


def _meaning(option: Row) -> str:
    facts = [prose(option["help"])]
    if "|".join(option["choices"]) not in option["term"]:
        facts.append(f"One of {', '.join(map(code, option['choices']))}.")
    if option["bounds"]:
        facts.append(f"{option['bounds'].capitalize()}.")
    if option["default"]:
        facts.append(f"Default: {code(option['default'])}.")
    facts += [f"{key.capitalize()} {code(option[key])}." for key in ("needs", "excludes", "also")
              if option[key]]
    return " ".join(facts)


def _options(command: Row) -> list[str]:
    rows = [(code(option["term"]), _meaning(option))
            for option in command["options"] if option["help"] and not option["ignored"]]
    return [table(["Argument", "Meaning"], rows)] if rows else []


def _usage(name: str, command: Row) -> str:
    words = [
        option["term"] if option["required"] else f"[{option['term']}]"
        for option in command["options"] if option["required"] or option["positional"]
    ]
    examples = "".join(f"\n# {purpose}\nslotmesh {line}\n" for purpose, line in command["examples"])
    return f"```\n{' '.join(['slotmesh', name, *words])}\n{examples}```"


def _remarks(text: str) -> Iterator[str]:
    """A section for each list in the help's remarks."""
    for part in text.strip().split("\n\n"):
        heading, _, body = part.partition(":\n")
        rows = [(code(term), prose(rest)) for term, rest in re.findall(r"(\S+)  +(.*)", body)]
        yield f"## {heading}"
        if rows:
            yield table(["Value", "Meaning"], rows)
        else:
            yield re.sub(r"SLOTMESH_\w+", r"`\g<0>`", textwrap.dedent(body))


def _sections(parent: Row, notes: Notes, path: tuple[str, ...] = ()) -> Iterator[str]:
    for command in parent["subcommands"]:
        words = (*path, command["name"])
        yield f"{'#' * (len(words) + 2)} {' '.join(words)}"
        yield prose(command["summary"]) + notes.link(" ".join(words))
        if command["runs"]:
            yield _usage(" ".join(words), command)
            yield from _options(command)
        yield from _sections(command, notes, words)


def blocks(tool: Row, notes: Notes) -> list[str]:
    overview = [(command["group"], link_to_heading(command["name"]), prose(command["summary"]))
                for command in tool["subcommands"]]
    return [
        _INTRODUCTION,
        table(["Task", "Subcommand", "Purpose"], overview),
        "## Options of all subcommands",
        *_options(tool),
        *_remarks(tool["remarks"]),
        "## Subcommands",
        *_sections(tool, notes),
    ]
