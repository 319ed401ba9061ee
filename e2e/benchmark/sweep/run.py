"""Measures each workload on all servers in alternating short rounds, and reports the ratios.

Each server is a cluster of one node. The servers share one core, and the load generator has
another. The CPU time of a pipeline's end marker counts towards the pipeline's requests.
"""

import argparse
import contextlib
import dataclasses
import json
import os
import re
import statistics
import time

from benchmark.contenders import OURS, contenders, cpu_seconds, formed, module_options, pinned
from benchmark.pipelined_load import Load
from benchmark.sweep.subject import PIPELINE, Subject, requests_per_pipeline
from benchmark.sweep.tables import WORKLOADS
from benchmark.sweep.workload import Workload
from harness.settings import Settings

_CLIENTS = 4
_RATIO_GOAL = 0.9
# After the last reply, a server gets this long to finish deferred work and to fall idle.
_SETTLE_SECONDS = 0.001


@dataclasses.dataclass(frozen=True)
class Result:
    name: str
    cpu_us: dict[str, list[float]]  # By server, the CPU time a request in each round.

    def ratio(self) -> float | None:
        """slotmesh's time over that of the better peer, or None if no peer ran the workload.

        Each round gives a ratio of its own, which cancels slow changes of the machine's speed.
        """
        ours = self.cpu_us[OURS]
        ratios = [statistics.median(a / b for a, b in zip(ours, theirs, strict=True))
                  for name, theirs in self.cpu_us.items() if name != OURS]
        return max(ratios, default=None)


def _cpu_us_per_pipeline(subject: Subject, load: Load, seconds: float) -> float:
    before = cpu_seconds(subject.node)
    pipelines = load.run(seconds)
    time.sleep(_SETTLE_SECONDS)
    return (cpu_seconds(subject.node) - before) / pipelines * 1e6


def measure(workload: Workload, subjects: list[Subject], rounds: int, seconds: float) -> Result:
    """Measures the servers that support the workload. An additional first round warms them up."""
    with contextlib.ExitStack() as stack:
        turns = [(subject, stack.enter_context(subject.prepared(workload, _CLIENTS)))
                 for subject in subjects if subject.supports(workload)]
        cpu_us: dict[str, list[float]] = {subject.name: [] for subject, _ in turns}
        for _ in range(1 + rounds):
            for subject, load in turns:
                pipeline_us = _cpu_us_per_pipeline(subject, load, seconds)
                cpu_us[subject.name].append(pipeline_us / requests_per_pipeline(workload))
    return Result(workload.name, {name: figures[1:] for name, figures in cpu_us.items()})


def text(results: list[Result], servers: list[str]) -> str:
    """One line for each workload, the worst first, and a summary."""
    lines = [
        f"CPU us a request, {_CLIENTS} clients in pipelines of {PIPELINE}, over the better peer",
        f"{'ratio':>6}{''.join(f'{name:>10}' for name in servers)}  workload",
    ]
    for result in sorted(results, key=lambda result: -(result.ratio() or 0)):
        ratio = result.ratio()
        cells = (f"{statistics.median(result.cpu_us[name]):.2f}" if name in result.cpu_us else "-"
                 for name in servers)
        lines.append(f"{'-' if ratio is None else f'{ratio:.2f}':>6}"
                     f"{''.join(f'{cell:>10}' for cell in cells)}  {result.name}")
    if ratios := [ratio for result in results if (ratio := result.ratio()) is not None]:
        above = sum(ratio > _RATIO_GOAL for ratio in ratios)
        lines.append(f"{above} of {len(ratios)} workloads are above {_RATIO_GOAL}; "
                     f"the geometric mean is {statistics.geometric_mean(ratios):.2f}")
    return "\n".join(lines)


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    """Measures the workloads whose names match --filter."""
    chosen = [one for one in WORKLOADS if re.search(options.filter, one.name, re.IGNORECASE)]
    if not chosen:
        raise SystemExit(f"no workload's name matches {options.filter}")
    launcher = pinned(options.server_core)
    results = []
    with contextlib.ExitStack() as stack:
        subjects = []
        for name, own in contenders(settings, not options.no_peer, options.baseline).items():
            modules = module_options(options, name, folder)
            cluster = stack.enter_context(
                formed(own, folder, 1, launcher=launcher, options=modules))
            subjects.append(Subject(name, cluster.nodes[0]))
        os.sched_setaffinity(0, {options.client_core})
        for workload in chosen:
            results.append(measure(workload, subjects, options.rounds, options.seconds))
            if len(results) % 50 == 0:
                print(f"measured {len(results)} of {len(chosen)} workloads", flush=True)
    if options.json:
        with open(options.json, "w", encoding="utf-8") as file:
            json.dump({result.name: result.cpu_us for result in results}, file, indent=1)
    return text(results, [subject.name for subject in subjects])
