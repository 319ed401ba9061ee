"""docs/reference/tool.md."""

import re
from collections.abc import Iterator

from page_parts import Row, code, link_to_heading, prose, table

_INTRODUCTION = """\
# The `slotmesh` tool

```
slotmesh [OPTIONS] SUBCOMMAND [ARGUMENTS]
```

`slotmesh SUBCOMMAND --help` prints the same facts as this page. Every subcommand that changes
something accepts `--yes`. This page lists that option only where the subcommand asks a question."""

# What --help prints after its list of subcommands.
_FOOTER = re.compile(r"\nSubcommands:\n.*?\n\n+(.*?)\n\nExit codes:\n(.*)", re.DOTALL)
_PLACEHOLDERS = {int: "N", float: "NUMBER", str: "TEXT", list: "TEXT..."}
_UNBOUNDED = 10**6  # A bound from here on only keeps nonsense out.


def _is_positional(option: Row) -> bool:
    return not option["names"][0].startswith("-")


def _term(option: Row) -> str:
    if _is_positional(option):
        name = "|".join(option["choices"]) or option["names"][0].upper()
        return name + ("..." if isinstance(option["value"], list) else "")
    value = "|".join(option["choices"]) or _PLACEHOLDERS.get(type(option["value"]), "")
    return f"{', '.join(option['names'])} {value}".rstrip()


def _meaning(option: Row) -> str:
    facts = [prose(option["help"])]
    if option["range"]:
        low, high = option["range"]
        facts.append(f"From {low:g} to {high:g}." if high < _UNBOUNDED else f"At least {low:g}.")
    if option["shows_default"] and option["value"] not in ("", []):
        value = option["value"]
        facts.append(f"Default: `{value:g}`." if type(value) is float else f"Default: `{value}`.")
    facts += [f"{key.capitalize()} {code(option[key])}." for key in ("needs", "excludes")
              if option[key]]
    return " ".join(facts)


def _options(command: Row) -> list[str]:
    # An option without a value to store is accepted and ignored.
    options = [option for option in command["options"] if option["value"] is not None]
    rows = [(code(_term(option)), _meaning(option)) for option in options if option["help"]]
    return [table(["Argument", "Meaning"], rows)] if rows else []


def _usage(name: str, command: Row) -> str:
    words = [
        _term(option) if option["required"] else f"[{_term(option)}]"
        for option in command["options"] if option["required"] or _is_positional(option)
    ]
    return f"```\n{' '.join(['slotmesh', name, *words])}\n```"


def _sections(parent: Row, path: tuple[str, ...] = ()) -> Iterator[str]:
    for command in parent["subcommands"]:
        words = (*path, command["name"])
        yield f"{'#' * (len(words) + 2)} {' '.join(words)}"
        yield prose(command["summary"])
        if command["runs"]:
            yield _usage(" ".join(words), command)
            yield from _options(command)
        yield from _sections(command, words)


def blocks(tool: Row) -> list[str]:
    ((remarks, exit_codes),) = _FOOTER.findall(tool["help"])
    overview = [(link_to_heading(command["name"]), prose(command["summary"]))
                for command in tool["subcommands"]]
    return [
        _INTRODUCTION,
        table(["Subcommand", "Purpose"], overview),
        "## Options of all subcommands",
        *_options(tool),
        re.sub(r"SLOTMESH_\w+|--[\w-]+", r"`\g<0>`", remarks),
        "## Exit codes",
        table(["Code", "Meaning"], re.findall(r"(\d+) +(.*)", exit_codes)),
        "## Subcommands",
        *_sections(tool),
    ]
