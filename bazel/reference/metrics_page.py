"""docs/reference/metrics.md."""

import re

from page_parts import Row, check_notes, code, codes, prose, table

_INTRODUCTION = """\
# Metrics and alerts

Every node serves `/metrics` in Prometheus's text format, by default on its client port + 30000.
[Monitoring](../operating/monitoring.md) explains how to scrape it and how to load the
[alerts](#alerts).

## Metrics

A metric with labels has a series only for what exists, such as a command that was called. Only a
node in cluster mode has the metrics of the cluster, its shard, the ledger, migrations and the
bus."""

_ALERTS = """\
## Alerts

[alerts.yml](../../admin/monitoring/alerts.yml) holds these rules. The column "After" says how long
the condition must last. In a cluster, start with `slotmesh check`, which names the cause and the
next command."""

_FAMILY = re.compile(r"^# HELP (\S+) (.+)\n# TYPE \1 (\w+)\n((?:[^#].*\n)+)", re.MULTILINE)
_LABEL = re.compile(r'(\w+)="(?:\\.|[^"\\])*"')


def _metrics(text: str) -> str:
    families = sorted(_FAMILY.findall(text))
    if len(families) != text.count("# TYPE "):
        raise ValueError("a metric has no help")
    rows = []
    for name, meaning, kind, samples in families:
        labels = [label for label in dict.fromkeys(_LABEL.findall(samples)) if label != "le"]
        rows.append([code(name), kind, codes(labels), prose(meaning)])
    return table(["Metric", "Type", "Labels", "Meaning"], rows)


def _alerts(rules: list[Row], meanings: dict[str, str]) -> list[str]:
    found = []
    for severity in sorted({rule["labels"]["severity"] for rule in rules}):
        rows = [
            [code(rule["alert"]), rule.get("for", ""), meanings[rule["alert"]],
             prose(rule["annotations"]["description"])]
            for rule in rules if rule["labels"]["severity"] == severity
        ]
        titles = ["Alert", "After", "Meaning", "What to do"]
        found += [f"### {severity.capitalize()}", table(titles, sorted(rows))]
    return found


def blocks(metrics: str, alerts: Row, meanings: dict[str, str]) -> list[str]:
    """`metrics` is the text of /metrics, and `alerts` is the content of the rule file."""
    rules = [rule for group in alerts["groups"] for rule in group["rules"] if "alert" in rule]
    check_notes("meanings.yml, alerts", meanings, (rule["alert"] for rule in rules))
    return [
        _INTRODUCTION,
        _metrics(metrics),
        _ALERTS,
        *_alerts(rules, meanings),
    ]
