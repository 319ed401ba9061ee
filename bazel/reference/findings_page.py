"""docs/reference/findings.md."""

from page_parts import check_notes, code, table
from written_notes import Notes

_INTRODUCTION = """\
# Findings

`slotmesh check` reports each state of the cluster as a finding, with its cause, its consequence and
the next command. [Outages](../operating/outages.md) has the remedy for each.

A finding's name never changes. It appears as `state` in `slotmesh check -o json` and in the metric
`slotmesh_cluster_findings`. `CLUSTER INFO` and `/healthz` name the errors and warnings.

| Severity | Meaning |
|---|---|
| `error` | Clients get errors, or a member is lost. `check` exits with 1. |
| `warning` | The cluster serves, but is at risk. |
| `info` | No action is needed. |

The severity of a state can depend on the circumstances. `check` lists findings of one severity in
the order of this table, so that a state precedes those whose remedy depends on it."""


def blocks(names: list[str], meanings: dict[str, str], notes: Notes) -> list[str]:
    check_notes("meanings.yml, findings", meanings, names)
    rows = [(code(name), meanings[name] + notes.link(name)) for name in names]
    return [_INTRODUCTION, table(["Finding", "Meaning"], rows)]
