"""Memory that returns after deletes, and what that costs, with each server's default settings.

Each server is a cluster of one node on one core. It gets 700 MB times --size of each kind of key
that matches --filter, and loses three of four keys. The peers get only strings.
"""

import argparse
import os
import re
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
_SAMPLE_SECONDS = 3


def _get_p999_ms(node: Node) -> float:
    """Probes at intervals, because a closed loop would count each stall only once."""
    times, end = [], time.perf_counter() + _SAMPLE_SECONDS
    with node.connect() as connection:
        while (begin := time.perf_counter()) < end:
            connection.call("GET", "missing")
            times.append((time.perf_counter() - begin) * 1000)
            time.sleep(0.0002)
    return float(percentiles(times)[99.9])


def _cpu_percent(node: Node) -> float:
    before = cpu_seconds(node)
    time.sleep(_SAMPLE_SECONDS)
    return (cpu_seconds(node) - before) / _SAMPLE_SECONDS * 100


def _measure(node: Node, kind: str, size: float) -> dict[str, float]:
    count = holes.fill(node, kind, round(_BYTES * size))
    figures = {"p99.9 of GET before the deletes, ms": _get_p999_ms(node),
               "% of a core before them": _cpu_percent(node)}
    holes.delete_three_of_four(node, count)
    begin = time.monotonic()
    figures["resident to used, at once"] = holes.resident_to_used(node)
    figures["% of a core after them"] = _cpu_percent(node)
    figures["p99.9 of GET after them, ms"] = _get_p999_ms(node)
    while holes.resident_to_used(node) > _RATIO_GOAL and time.monotonic() < begin + _SECONDS_MAX:
        time.sleep(0.5)
    figures[f"seconds until {_RATIO_GOAL}, at most {_SECONDS_MAX}"] = time.monotonic() - begin
    figures["resident to used, then"] = holes.resident_to_used(node)
    return figures


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    kinds = [kind for kind in holes.KINDS if re.search(options.filter, kind)]
    if not kinds:
        raise SystemExit(f"--filter matches none of: {', '.join(holes.KINDS)}")
    os.sched_setaffinity(0, {options.client_core})
    tables = {kind: Comparison(kind) for kind in kinds}
    for kind, table in tables.items():
        servers = contenders(settings, kind == "strings" and not options.no_peer)
        for name, own in [*servers.items()] * options.rounds:
            with formed(own, folder, 1, launcher=pinned(options.server_core)) as cluster:
                for row, figure in _measure(cluster.nodes[0], kind, options.size).items():
                    table.add(row, name, figure)
        print(f"measured {kind}", flush=True)
    return "\n".join(table.text() for table in tables.values())
