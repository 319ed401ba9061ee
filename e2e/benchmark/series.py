"""`e2e/bench --series`: bytes of used_memory for a time series, and for each of its samples."""

import argparse
import itertools
import random
from collections.abc import Callable, Iterator

from benchmark.comparison import Comparison
from benchmark.contenders import contenders, formed, module_options
from benchmark.measure import fill
from benchmark.sweep.workload import Command
from harness.pressure import used_memory
from harness.settings import Settings

_START_MS = 1_800_000_000_000
_LONG_SERIES = 20
_BATCH = 1000
_Values = Callable[[random.Random], Iterator[float]]


def _counter(chance: random.Random) -> Iterator[float]:
    return itertools.accumulate(iter(lambda: chance.randrange(50), None))


def _gauge(chance: random.Random) -> Iterator[float]:
    return iter(lambda: round(chance.gauss(50, 10), 2), None)


def _random_walk(chance: random.Random) -> Iterator[float]:
    tenths = itertools.accumulate(iter(lambda: chance.randint(-1, 1), None), initial=200)
    return (value / 10 for value in tenths)


def _short_series(count: int) -> Iterator[Command]:
    for i in range(count):
        yield "TS.ADD", f"{{s}}{i:07d}", _START_MS, 1.5, "LABELS", "sensor", i, "area", i % 100


def _long_series(values_of: _Values) -> Callable[[int], Iterator[Command]]:
    """Each series has one sample a second."""
    def commands(count: int) -> Iterator[Command]:
        for number in range(_LONG_SERIES):
            key, values = f"{{s}}{number}", values_of(random.Random(number))
            yield "TS.CREATE", key
            for first in range(0, count // _LONG_SERIES, _BATCH):
                times = range(first, min(first + _BATCH, count // _LONG_SERIES))
                samples: list[Command] = [(key, _START_MS + 1000 * time, next(values))
                                          for time in times]
                yield "TS.MADD", *itertools.chain(*samples)
    return commands


# The function that makes the commands, and the number of series or samples at --size 1. All keys
# have one slot, so that the tables of 16,384 slots do not count.
_KINDS = {
    "series with one sample and two labels": (_short_series, 50_000),
    "sample of a counter": (_long_series(_counter), 2_000_000),
    "sample of a gauge in hundredths": (_long_series(_gauge), 2_000_000),
    "sample of a random walk in tenths": (_long_series(_random_walk), 2_000_000),
}


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    """Leaves out the peers that have no module for time series."""
    comparison = Comparison("bytes")
    for name, own in contenders(settings, not options.no_peer, options.baseline).items():
        for title, (make, full_count) in _KINDS.items():
            with formed(own, folder, 1, options=module_options(options, name, folder)) as cluster:
                (node,) = cluster.nodes
                if node.call("COMMAND", "INFO", "TS.ADD") == [None]:
                    break
                count = max(_LONG_SERIES, round(full_count * options.size))
                before = used_memory(node)
                fill(node.port, make(count))
                comparison.add(title, name, (used_memory(node) - before) / count)
    return comparison.text()
