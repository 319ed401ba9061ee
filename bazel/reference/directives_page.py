"""docs/reference/directives.md."""

from page_parts import Row, check_notes, code, codes, table
from written_notes import Notes

_NOTES = "directive_notes.yml"
_UNBOUNDED = 2**31 - 1  # A bound from here on is only the limit of a C++ type.
_UNITS = (("gb", 2**30), ("mb", 2**20), ("kb", 2**10))

_INTRODUCTION = """\
# Directives

A node reads directives from its configuration file, and then from its command line:

```
slotmesh-node my.conf --maxmemory 2gb
slotmesh-node --check-config my.conf      # only checks them
```

A file may also `include` other files. A size is a number of bytes, or has a unit such as `kb`, `mb`
or `gb`. An upper bound is not shown if it is 2147483647 or higher.

The column "At run time" says whether `CONFIG SET` changes a directive:

| At run time | Meaning |
|---|---|
| yes | On any port. On the single port, the change reaches all running nodes. |
| per node | Only on a node's ordinary port, because the value describes that node. |
| protected | As "per node", and only if `enable-protected-configs` allows it. |
| at start | The node reads it only at start, from its file or from the cluster's settings. |
| no | The node reads it only at start, from its file. |

[`slotmesh config set`](../operating/shared.md#settings) takes the directives with "yes" or
"at start".\
"""

_SHARED = """\
## As in Redis and Valkey

These directives have the meaning and the units that Redis and Valkey document.
[Differences](../differences.md) lists the exceptions. A name in parentheses is an alias."""

_INERT = """\
## Without effect

A node accepts these {count} directives, so that existing files and tools keep working. They change
nothing. The node logs a warning when one of them is changed."""


def _bound(number: int, values: Row) -> str:
    if values["octal"]:
        return f"{number:o}"
    for unit, size in _UNITS if values["bytes"] and number > 0 else ():
        if number % size == 0:
            return f"{number // size}{unit}"
    return str(number)


def _numbers(values: Row) -> str:
    if values["percent"]:
        return "a size, or a percentage such as `10%`"
    low, high = _bound(values["min"], values), _bound(values["max"], values)
    bounds = f"{low} to {high}" if values["max"] < _UNBOUNDED else f"{low} or more"
    if values["bytes"]:
        return "a size" if bounds == "0 or more" else f"a size, {bounds}"
    if values["octal"]:
        return f"{bounds}, octal"
    return "an integer" if values["min"] <= -_UNBOUNDED else bounds


def _values(row: Row, note: Row) -> str:
    values = row["values"]
    if values["kind"] == "number":
        return _numbers(values)
    if values["kind"] == "choice":
        return codes(values["names"])
    return note["values"] if values["kind"] == "special" else "text"


def _default(row: Row, note: Row) -> str:
    if "default" in note:
        return note["default"]
    if not row["default"]:
        return "none"
    return codes(line.strip('"') for line in row["default_lines"] or [row["default"]])


def _at_run_time(row: Row) -> str:
    if row["only_at_start"]:
        return "at start" if row["shareable"] else "no"
    if row["protected"]:
        return "protected"
    return "per node" if row["of_one_node"] else "yes"


def _name(row: Row, notes: Notes) -> str:
    alias = f" ({code(row['alias'])})" if row["alias"] else ""
    return code(row["name"]) + alias + notes.link(row["name"])


def blocks(directives: list[Row], descriptions: dict[str, Row], notes: Notes) -> list[str]:
    rows = sorted(directives, key=lambda row: row["name"])
    live = {row["name"]: row for row in rows if row["has_effect"]}
    check_notes(_NOTES, descriptions, descriptions.keys() & live.keys())
    check_notes(
        f"{_NOTES}, values",
        (name for name, note in descriptions.items() if "values" in note),
        (name for name, row in live.items() if row["values"]["kind"] == "special"),
    )
    own, shared = [], []
    for name, row in live.items():
        note = descriptions.get(name, {})
        cells = [_name(row, notes), _default(row, note), _values(row, note), _at_run_time(row)]
        if "meaning" in note:
            own.append([*cells, note["meaning"]])
        else:
            shared.append(cells)
    inert = [[_name(row, notes), _default(row, {})] for row in rows if not row["has_effect"]]
    titles = ["Directive", "Default", "Values", "At run time"]
    return [
        _INTRODUCTION,
        "## Only in slotmesh",
        table([*titles, "Meaning"], own),
        _SHARED,
        table(titles, shared),
        _INERT.format(count=len(inert)),
        table(["Directive", "Default"], inert),
    ]
