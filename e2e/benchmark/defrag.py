"""Memory that returns after deletes, and what that costs, with each server's default settings.

Each server is a cluster of one node on one core. It gets 700 MB times --size of each kind of key
that matches --filter, and loses three of four keys. The peers get only strings.
"""

import argparse
import collections
import itertools
import os
import re
import statistics
import time

from benchmark.comparison import Comparison
from benchmark.contenders import contenders, cpu_seconds, formed, pinned
from benchmark.latency import percentiles
from harness import holes
from harness.node import Node
from harness.settings import Settings

_BYTES = 700_000_000
_SECONDS_MAX = 60
_RATIO_GOAL = 1.3
_SAMPLE_SECONDS = 0.5
_SAMPLES = 8


def _gets_ms(node: Node) -> list[float]:
    """Probes at intervals, because a closed loop would count each stall only once."""
    times, end = [], time.perf_counter() + _SAMPLE_SECONDS
    with node.connect() as connection:
        while (begin := time.perf_counter()) < end:
            connection.call("GET", "missing")
            times.append((time.perf_counter() - begin) * 1000)
            time.sleep(0.0002)
    return times


def _cpu_percent(node: Node) -> float:
    before = cpu_seconds(node)
    time.sleep(_SAMPLE_SECONDS)
    return (cpu_seconds(node) - before) / _SAMPLE_SECONDS * 100


def _costs(node: Node) -> dict[str, float]:
    """Alternates between the default and `no`, which cancels the machine's own stalls."""
    modes = {"with activedefrag no": "no",
             "by default": node.call("CONFIG", "GET", "activedefrag")[1]}
    times, percents = collections.defaultdict(list), collections.defaultdict(list)
    for name, mode in [*modes.items()] * _SAMPLES:
        node.call("CONFIG", "SET", "activedefrag", mode)
        time.sleep(0.1)  # The mode takes effect at the next tick.
        times[name].extend(_gets_ms(node))
        percents[name].append(_cpu_percent(node))
    return {**{f"p99.9 of GET {name}, ms": percentiles(times[name])[99.9] for name in modes},
            **{f"% of a core {name}": statistics.mean(percents[name]) for name in modes}}


def _return(node: Node) -> dict[str, float]:
    begin, first = time.monotonic(), holes.resident_to_used(node)
    while holes.resident_to_used(node) > _RATIO_GOAL and time.monotonic() < begin + _SECONDS_MAX:
        time.sleep(0.5)
    return {"resident to used, at once": first,
            f"seconds until {_RATIO_GOAL}, at most {_SECONDS_MAX}": time.monotonic() - begin,
            "resident to used, then": holes.resident_to_used(node)}


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    kinds = [kind for kind in holes.KINDS if re.search(options.filter, kind)]
    if not kinds:
        raise SystemExit(f"--filter matches none of: {', '.join(holes.KINDS)}")
    os.sched_setaffinity(0, {options.client_core})
    tables = {kind: Comparison(kind) for kind in kinds}
    for kind, table in tables.items():
        servers = contenders(settings, kind == "strings" and not options.no_peer)
        turns = itertools.product(range(options.rounds), (_costs, _return), servers.items())
        for _, measure, (name, own) in turns:
            with formed(own, folder, 1, launcher=pinned(options.server_core)) as cluster:
                [node] = cluster.nodes
                count = holes.fill(node, kind, round(_BYTES * options.size))
                holes.delete_three_of_four(node, count)
                for row, figure in measure(node).items():
                    table.add(row, name, figure)
        print(f"measured {kind}", flush=True)
    return "\n".join(table.text() for table in tables.values())
