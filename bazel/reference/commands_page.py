"""docs/reference/commands.md."""

import collections

from page_parts import Row, code, link_to_heading, prose, table
from written_notes import Notes

_INTRODUCTION = """\
# Commands

slotmesh implements the commands of Valkey 9.1 and Redis 8.8. [Differences](../differences.md) lists
where it departs from them. `COMMAND INFO` and `COMMAND DOCS` give a command's flags, keys, ACL
categories and complexity. In the syntax, `[a]` is optional, `<a | b>` is a choice, and `...`
repeats what precedes it.

The column "Single port" says what a command concerns for a client of the
[single port](../concepts/single-port.md):"""

# The keys are those of PlaceName() in print_tables.cc.
_PLACES = {
    "database": "It uses the selected database, and runs on the node that owns it.",
    "owner": "It concerns the node that owns the selected database, or the client's node if that "
             "database does not exist.",
    "every node": "It runs on the client's node. If it succeeds, all other nodes repeat it.",
    "cluster": "It runs on the client's node, which involves the other nodes.",
    "any node": "The client's node answers, and every node would give the same result.",
    "this node": "It concerns the connection or the client's node.",
    "transaction": "It runs where the queued commands and the watched keys require.",
    "refused": "The single port refuses it.",
    "only there": "Only the single port has it.",
}
_HEADINGS = {"bf": "Bloom filter", "cf": "Cuckoo filter", "cms": "Count-min sketch",
             "hyperloglog": "HyperLogLog", "json": "JSON", "pubsub": "Pub/Sub",
             "tdigest": "T-digest", "timeseries": "Time series", "topk": "Top-K"}


def syntax(argument: Row) -> str:
    """An argument as the manuals of Redis and Valkey write it."""
    token = argument["token"]
    parts = [syntax(inner) for inner in argument["arguments"]]
    if argument["type"] == "pure-token":
        value, token = token or '""', ""
    elif argument["type"] == "oneof":
        value = " | ".join(parts)
        if token or argument["multiple"] or not argument["optional"]:
            value = f"<{value}>"
    else:
        value = " ".join(parts) or argument["name"]
    text = f"{token} {value}".lstrip()
    if argument["multiple"] and argument["type"] == "oneof":
        text += " ..."
    elif argument["multiple"]:
        text += f" [{text if argument['multiple_token'] else value} ...]"
    return f"[{text}]" if argument["optional"] else text


def _name(command: Row) -> str:
    return command["name"].upper().replace("|", " ")


def _cells(command: Row, notes: Notes) -> list[str]:
    words = [_name(command), *map(syntax, command["arguments"])]
    summary = prose(command["summary"]) + (" Deprecated." if command["deprecated"] else "")
    return [code(" ".join(words)), summary + notes.link(_name(command)), command["place"]]


def blocks(commands: list[Row], notes: Notes) -> list[str]:
    groups = collections.defaultdict(list)
    for command in sorted(commands, key=lambda command: command["name"].split("|")):
        group = command["group"]
        heading = _HEADINGS.get(group, group.replace("-", " ").replace("_", " ").capitalize())
        groups[heading].append(command)
    places = {command["place"] for command in commands}
    legend = [(place, _PLACES[place]) for place in sorted(places, key=list(_PLACES).index)]
    found = [
        _INTRODUCTION,
        table(["Single port", "Meaning"], legend),
        "Groups: " + ", ".join(map(link_to_heading, sorted(groups))) + ".",
    ]
    for heading, members in sorted(groups.items()):
        rows = [_cells(command, notes) for command in members]
        found += [f"## {heading}", table(["Command", "Summary", "Single port"], rows)]
    return found
