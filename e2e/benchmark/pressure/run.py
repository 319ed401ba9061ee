"""Runs slotmesh and Valkey through the selected cases, and lists those in which slotmesh is behind.

Both servers get the same rate, which is a share of the slower one's peak rate in that case. No
process is pinned, because I/O threads and forked children are part of the comparison.
"""

import argparse
import contextlib
import os
import time
import traceback
from collections.abc import Iterator

from benchmark.contenders import OURS, contenders, module_options
from benchmark.pressure.cases import Case, select
from benchmark.pressure.data import DataSets
from benchmark.pressure.shard import Shard
from benchmark.pressure.trial import Trial
from benchmark.pressure.verdicts import Outcome, compare, lasting, summary
from benchmark.pressure.workload import Workload
from harness.resp import RespError
from harness.settings import Settings
from harness.tls import Certificates

# At the peak rate itself, the queue of a paced load grows without any event.
_PEAK_SHARES = {"half": 0.5, "full": 0.9}


class _Search:
    def __init__(self, options: argparse.Namespace, settings: Settings, folder: str) -> None:
        self._options = options
        self._folder = folder
        self._servers = contenders(settings, with_peers=True)
        self._certificates = Certificates(os.path.join(folder, "tls"))

    def _trials(
        self, case: Case, workload: Workload, cleanup: contextlib.ExitStack
    ) -> Iterator[Trial]:
        """slotmesh's trial, then Valkey's. In a large case, each ends before the next is loaded."""
        servers = OURS, case.peer
        modules = {name: module_options(self._options, name, self._folder) for name in servers}
        data = DataSets(self._servers[case.peer], modules[case.peer],
                        os.path.join(self._folder, case.peer))
        stacks = [cleanup.enter_context(contextlib.ExitStack()) for _ in servers]
        # Valkey serves only 2 s after its start, so it starts before slotmesh is loaded.
        shards = [
            Shard(case, self._servers[name], self._folder, self._certificates, stack, modules[name])
            for name, stack in zip(servers, stacks, strict=True)
        ]
        for shard, stack in zip(shards, stacks, strict=True):
            shard.load(data.files(case))
            yield Trial(shard, workload, self._options.seconds)
            if case.large_keys:
                stack.close()

    def measure(self, case: Case) -> tuple[float, list[Outcome]]:
        """Returns the writes a second, and the outcomes of slotmesh and Valkey."""
        workload = Workload(case, self._options.seed)
        with contextlib.ExitStack() as cleanup:
            peaks = {trial: trial.peak_rate() for trial in self._trials(case, workload, cleanup)}
            rate = min(peaks.values()) * _PEAK_SHARES[case.load]
            if case.large_keys:
                outcomes = [trial.run(rate) for trial in self._trials(case, workload, cleanup)]
            else:
                # Valkey's trial comes first and ends its nodes. After the peak load, its I/O thread
                # can keep spinning, and would take a core from slotmesh.
                outcomes = [trial.run(rate) for trial in reversed(peaks)][::-1]
        return rate * workload.writes_per_pipeline, outcomes


def _report(search: _Search, case: Case, rounds: int) -> tuple[list[str], bool]:
    """Runs and prints one case. Returns its findings, and whether one has lasted in all rounds.

    A further round follows only while a finding lasts.
    """
    print(case.name, flush=True)
    begin = time.monotonic()
    try:
        rate, outcomes = search.measure(case)
        pairs = [outcomes]
        while (lasts := lasting(case, pairs)) and len(pairs) < rounds:
            pairs.append(search.measure(case)[1])
        lines, findings = compare(case, *map(summary, zip(*pairs, strict=True)))
        findings += [f"in each of {rounds} rounds: {measure.value}" for measure in lasts]
        lines.insert(0, f"{case.keys} keys, {rate:.0f} writes a second, "
                        f"measured in {time.monotonic() - begin:.0f} s")
    except (AssertionError, EOFError, OSError, RespError) as error:
        lines, findings = traceback.format_exc().splitlines(), [f"not measured: {error!r}"]
        lasts = []
    print("".join(f"    {line}\n" for line in lines), flush=True)
    return findings, bool(lasts)


def run(options: argparse.Namespace, settings: Settings, folder: str) -> int:
    """Returns the exit code, which is 1 if any case has a finding."""
    cases = select(options.filter, options.seed, options.size)
    if not cases:
        print(f"no case matches {options.filter}")
        return 2
    if options.list:
        print("\n".join(case.name for case in cases))
        return 0
    lacking = [case for case in cases if case.needs_module and not options.redis_module]
    for case in lacking:
        print(f"{case.name} is left out, because it needs --redis-module")
        cases.remove(case)
    if not cases:
        return 2
    search = _Search(options, settings, folder)
    reports = {case.name: _report(search, case, options.rounds) for case in cases}
    behind = {name: findings for name, (findings, _) in reports.items() if findings}
    print(f"slotmesh is behind in {len(behind)} of {len(cases)} cases, and in "
          f"{sum(lasts for _, lasts in reports.values())} by more than a tenth in each round "
          f"(seed {options.seed}, size {options.size:g})")
    for name, findings in behind.items():
        print(name, *findings, sep="\n    ")
    return 1 if behind else 0
