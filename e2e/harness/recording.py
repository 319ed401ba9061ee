"""Real scrapes of real nodes, replayed through Prometheus's rule engine on a stretched time axis.

Alerts wait for minutes, and a test has seconds. A Recording scrapes the nodes once for each phase
of a test, and lets that scrape stand for minutes. Gauges keep the scraped value during the phase.
Counters rise evenly from the previous scrape to this one. `promtool test rules` then evaluates the
unchanged rule file against these series.
"""

import dataclasses
import itertools
import json
import os
import re
import typing

from harness import metrics
from harness.node import Node
from harness.process import run
from harness.settings import ROOT
from harness.waits import wait_until

MONITORING = os.path.join(ROOT, "admin", "monitoring")
RULES = os.path.join(MONITORING, "alerts.yml")
# No rule may depend on the word "slotmesh" in a job's name.
JOB = "sessions"

_STATE_SECONDS = 30
_COUNTER = re.compile(r"\w+_(total|bucket|count|sum)\{")


def read_rules() -> str:
    with open(RULES, encoding="utf-8") as file:
        return file.read()


def alert_names() -> list[str]:
    return re.findall(r"^\s*- alert: (\w+)$", read_rules(), re.MULTILINE)


def value(node: Node, name: str, **labels: str) -> float:
    """The sum of a node's current samples with this name and these labels."""
    return metrics.total(metrics.fetch(node.metrics_address), name, **labels)


def await_value(node: Node, name: str, number: float, **labels: str) -> None:
    wait_until(lambda: value(node, name, **labels) == number, _STATE_SECONDS,
               f"{name} {labels} is {number} on {node}")


def _series(name: str, labels: dict[str, str]) -> str:
    return name + "{" + ",".join(f'{key}="{text}"' for key, text in labels.items()) + "}"


def _scrape(node: Node, job: str) -> dict[str, float]:
    """The series that Prometheus would store for one scrape, including `up`."""
    target = {"job": job, "instance": node.metrics_address}
    if not node.is_running():
        return {_series("up", target): 0}
    page = metrics.samples(metrics.fetch(node.metrics_address))
    found = {_series(name, {**labels, **target}): number for name, labels, number in page}
    return {**found, _series("up", target): 1}


def _scrape_at_zero(node: Node, job: str, gauge: str) -> dict[str, float]:
    def scrape() -> dict[str, float] | None:
        samples = _scrape(node, job)
        raised = any(number for series, number in samples.items() if series.startswith(gauge + "{"))
        return None if raised else samples

    return wait_until(scrape, _STATE_SECONDS, f"{gauge} is 0 on {node}")


@dataclasses.dataclass
class _Phase:
    steps: int
    samples: dict[str, float]


class Recording:
    """A time line of scrapes and of expectations. verify() checks the expectations.

    `targets` are the nodes that Prometheus scrapes. A test may change the list between phases.
    `step_seconds` is the interval of both scrapes and rule evaluations.
    """

    def __init__(self, folder: str, targets: list[Node], job: str = JOB,
                 step_seconds: int = 15) -> None:
        self.targets = list(targets)
        self.expected_firing: set[str] = set()
        self.expected_silent: set[str] = set()
        self._folder = folder
        self._job = job
        self._step_seconds = step_seconds
        self._phases: list[_Phase] = []
        self._checks: list[dict[str, typing.Any]] = []

    def passes(self, minutes: float, between: typing.Callable[[], object] = lambda: None,
               zero: str = "") -> None:
        """Scrapes all targets, and lets the result last. Calls `between` after each target.

        `zero` names a gauge that may rise for a moment at any time. Such a moment must not stand
        for minutes, so each target is scraped when that gauge is zero.
        """
        samples: dict[str, float] = {}
        for node in self.targets:
            samples.update(_scrape_at_zero(node, self._job, zero) if zero
                           else _scrape(node, self._job))
            between()
        self._phases.append(_Phase(max(1, round(minutes * 60 / self._step_seconds)), samples))

    def fires(self, alert: str, *nodes: Node, **labels: str) -> None:
        """Expects the alert now, for exactly these nodes. Without nodes, expects it for the job."""
        self.expected_firing.add(alert)
        places = [{"instance": node.metrics_address} for node in nodes] or [{}]
        common = {"alertname": alert, "job": self._job, **labels}
        self._expect(
            f'group by (instance, {", ".join(common)}) '
            f'(ALERTS{{alertname="{alert}", alertstate="firing"}})',
            [_series("", {**common, **place}) for place in places])

    def silent(self, *alerts: str) -> None:
        """Expects that none of these alerts fires now."""
        self.expected_silent.update(alerts)
        self._expect(f'ALERTS{{alertname=~"{"|".join(alerts)}", alertstate="firing"}}', [])

    def never_fired(self, alerts: str = ".+") -> None:
        """Expects that no alert whose name matches the pattern has fired so far."""
        firing = f'ALERTS{{alertname=~"{alerts}", alertstate="firing"}}'
        self._expect(f"count_over_time({firing}[1y])", [])

    def has_result(self, query: str) -> None:
        """Expects that the query returns at least one series now."""
        self._expect(f"group({query})", ["{}"])

    def _expect(self, query: str, series: list[str]) -> None:
        now = (sum(phase.steps for phase in self._phases) - 1) * self._step_seconds
        self._checks.append({
            "expr": query,
            "eval_time": f"{now}s",
            "exp_samples": [{"labels": labels, "value": 1} for labels in series],
        })

    def _values(self, series: str) -> str:
        """One series in promtool's notation, in which `_` is a step without a sample."""
        words = []
        before = None
        for phase in self._phases:
            now = phase.samples.get(series)
            if now is None:
                words += ["_" if before is None else "stale"] + ["_"] * (phase.steps - 1)
            elif before is not None and before < now and _COUNTER.match(series):
                rise = (now - before) / phase.steps
                words += [f"{now - rise * left:f}" for left in reversed(range(phase.steps))]
            else:
                words += [f"{now:f}"] * phase.steps
            before = now
        return " ".join(words)

    def verify(self) -> None:
        """Replays the time line. Raises with promtool's report if an expectation is not met."""
        queries = read_rules() + " ".join(check["expr"] for check in self._checks)
        used = set(re.findall(r"\w+", queries))
        scraped = set(itertools.chain.from_iterable(phase.samples for phase in self._phases))
        interval = f"{self._step_seconds}s"
        test = {
            "interval": interval,
            "input_series": [{"series": series, "values": self._values(series)}
                             for series in sorted(scraped) if series.partition("{")[0] in used],
            "promql_expr_test": self._checks,
        }
        os.makedirs(self._folder, exist_ok=True)
        path = os.path.join(self._folder, "replay.yml")
        with open(path, "w", encoding="utf-8") as file:  # JSON is YAML.
            json.dump({"rule_files": [RULES], "evaluation_interval": interval, "tests": [test]},
                      file, indent=1)
        run(["promtool", "test", "rules", path])
