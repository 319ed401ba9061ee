"""The cost of a GET on the single port, relayed and local, beside a GET on the ordinary port.

One node of a cluster of two has the same keys twice: in a hash slot and in a whole database. Both
nodes run on the server core, and each figure counts the CPU of both.
"""

import argparse
import dataclasses
import itertools
import os
import statistics

from benchmark import measure
from benchmark.workloads import DATA, Workload
from harness.settings import Settings
from harness.single_port import SinglePortCluster, SinglePortNode
from harness.slots import hash_slot
from harness.threads import threads_of

_DIRECT = "direct"
_CALIBRATION_REQUESTS = 20000
# The highest ratios to a direct GET that meet the goals.
_GOALS = {("relayed", "cpu_us"): 1.6, ("relayed", "p50_us"): 2.0, ("local", "cpu_us"): 1.0}
_FIGURES = {"cpu_us": "CPU", "p50_us": "median latency"}

_Rounds = list[dict[str, float]]


@dataclasses.dataclass(frozen=True)
class _Route:
    """A way to the keys. measure.run_once takes it for a server."""

    name: str
    port: int
    nodes: list[SinglePortNode]

    def cpu_seconds(self) -> float:
        threads = [thread for node in self.nodes for thread in threads_of(node.process.pid)]
        return sum(thread.cpu_ns for thread in threads) / 1e9


def _store_keys(cluster: SinglePortCluster, owner: SinglePortNode, count: int) -> Workload:
    """Returns the GET that finds the keys on either port."""
    slots = set(cluster.slots_of(owner))
    tag = next(f"{{{number}}}" for number in itertools.count() if hash_slot(str(number)) in slots)
    cluster.create_database(0, owner)
    for port in (owner.port, owner.single_port):
        commands = DATA["strings"](count)
        measure.fill(port, ((name, tag + key, value) for name, key, value in commands))
    return Workload(["GET", f"{tag}key:__rand_int__"], "strings")


def _measure(options: argparse.Namespace, cluster: SinglePortCluster) -> dict[str, _Rounds]:
    owner, relay = cluster.nodes
    workload = _store_keys(cluster, owner, options.keys)
    for node in cluster.nodes:
        for thread in threads_of(node.process.pid):
            os.sched_setaffinity(thread.id, {options.server_core})
    ports = {_DIRECT: owner.port, "local": owner.single_port, "relayed": relay.single_port}
    routes = [_Route(name, port, cluster.nodes) for name, port in ports.items()]

    def once(route: _Route, requests: int) -> dict[str, float]:
        hits = int(owner.info("stats")["keyspace_hits"])
        figures: dict[str, float] = measure.run_once(route, workload, 1, requests, options)
        if int(owner.info("stats")["keyspace_hits"]) - hits < requests:
            raise AssertionError(f"some {route.name} GETs did not find their keys at {owner}")
        return figures

    slowest = min(once(route, _CALIBRATION_REQUESTS)["rps"] for route in routes)
    requests = max(_CALIBRATION_REQUESTS, int(slowest * options.seconds))
    results: dict[str, _Rounds] = {name: [] for name in ports}
    for number in range(options.rounds):
        for route in routes if number % 2 == 0 else reversed(routes):
            results[route.name].append(once(route, requests))
    return results


def _line(results: dict[str, _Rounds], name: str, figure: str) -> str:
    values = [row[figure] for row in results[name]]
    line = f"{name + ' GET, ' + _FIGURES[figure]:30}{statistics.median(values):>9.2f} us"
    if name == _DIRECT:
        return line
    ratios = [value / row[figure] for value, row in zip(values, results[_DIRECT], strict=True)]
    line += f"{statistics.median(ratios):>8.2f} x direct ({min(ratios):.2f} to {max(ratios):.2f})"
    goal = _GOALS.get((name, figure))
    return f"{line}, goal {goal}" if goal else line


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    """One line a figure. A ratio is the median of the ratios within each round."""
    cluster = SinglePortCluster(settings, folder, 2)
    try:
        cluster.start()
        cluster.form()
        results = _measure(options, cluster)
    finally:
        cluster.close()
    head = f"{options.rounds} rounds, {options.keys} keys, {options.clients} clients, no pipelining"
    lines = [_line(results, name, figure) for figure in _FIGURES for name in results]
    return "\n".join([head, *lines])
