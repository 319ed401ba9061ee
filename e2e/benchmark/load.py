"""The cost of load sampling, and how well `rebalance --by` evens out four skewed shards.

The keys' sizes follow a Pareto distribution and their requests Zipf's law. One shard has three
times the keys of the others.
"""

import argparse
import contextlib
import os
import random
import statistics
import time
from typing import Any

from benchmark.contenders import cpu_seconds, formed, pinned
from benchmark.pipelined_load import Load
from harness.cluster import Cluster
from harness.process import json_in
from harness.resp import encode
from harness.settings import Settings
from harness.skewed import keys_of, repeated, send_all

_TURNS = 40  # For each round. Short turns let both sides meet the same noise.
_TURN_SECONDS = 0.1
_SETTLE_SECONDS = 30  # The rates reflect about the last 20 seconds.
_FIELDS = {"memory": "bytes", "cpu": "cpu_micros_per_second"}


def _sampling_cost(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    with formed(settings, folder, 1, 0, pinned(options.server_core)) as cluster:
        node = cluster.nodes[0]
        names = [f"key:{number}" for number in range(100_000)]
        send_all(cluster, (("SET", name, "x" * 100) for name in names))
        pipelines = [b"".join(encode(["GET", name]) for name in random.sample(names, 100))
                     for _ in range(1000)]
        ratios = []
        with contextlib.closing(Load(node.port, [pipelines[i::20] for i in range(20)])) as load:
            for _ in range(options.rounds * _TURNS):
                cost = {}
                for sampling in random.sample(["yes", "no"], 2):
                    node.call("CONFIG", "SET", "load-sampling", sampling)
                    load.run(2.5 * _TURN_SECONDS)  # The sampler adapts its pace every 100 ms.
                    before = cpu_seconds(node)
                    count = load.run(_TURN_SECONDS)
                    cost[sampling] = (cpu_seconds(node) - before) / count
                ratios.append(cost["yes"] / cost["no"])
    low, median, high = statistics.quantiles(ratios)
    return (f"CPU of a pipelined GET, with sampling to without: median {median:.3f}, "
            f"quartiles {low:.3f} and {high:.3f}")


def _ask(cluster: Cluster, *words: object) -> Any:
    return json_in(cluster.slotmesh(*words, "-o", "json"))


def _least_bytes(slots: list[dict[str, Any]], field: str, level: float) -> float:
    """The bytes that must move until no shard has more than `level`, if slots could be split."""
    least = 0.0
    for node in {slot["node"] for slot in slots}:
        own = [slot for slot in slots if slot["node"] == node and slot[field] > 0]
        excess = sum(slot[field] for slot in own) - level
        for slot in sorted(own, key=lambda one: one["bytes"] / one[field]):
            least += slot["bytes"] * max(0.0, min(1.0, excess / slot[field]))
            excess -= slot[field]
    return least


def _rebalance(settings: Settings, folder: str, by: str, seed: int) -> str:
    field, draw = _FIELDS[by], random.Random(seed)
    with formed(settings, folder, 4) as cluster, contextlib.ExitStack() as stack:
        names = [name for index, node in enumerate(cluster.nodes)
                 for name in keys_of(cluster, node, 60_000 if index == 0 else 20_000)]
        draw.shuffle(names)
        send_all(cluster, (("SET", name, "x" * min(int(200 * draw.paretovariate(1.3)), 10_000_000))
                           for name in names))
        if by == "cpu":
            asked = draw.choices(names, [1 / rank for rank in range(1, len(names) + 1)], k=20_000)
            stack.enter_context(repeated(cluster, [("STRLEN", name) for name in asked], pause=0))
            time.sleep(_SETTLE_SECONDS)
        before = _ask(cluster, "load", "--count", 16384)
        owners = cluster.owners()
        planned = _ask(cluster, "rebalance", "--by", by)["shards"]
        cluster.wait_healthy()
        time.sleep(_SETTLE_SECONDS if by == "cpu" else 0)
        after = _ask(cluster, "load")
        changed = {slot for slot, port in cluster.owners().items() if port != owners[slot]}
        ranges = len(cluster.nodes[0].call("CLUSTER", "SLOTS"))
    start, end = ([shard[field] for shard in one["shards"]] for one in (before, after))
    level = max(one["after"] / one["share"] for one in planned) * statistics.mean(start)
    moved = sum(slot["bytes"] for slot in before["slots"] if slot["slot"] in changed)
    return (f"by {by}: the busiest shard goes from {max(start) / statistics.mean(start):.2f} to "
            f"{max(end) / statistics.mean(end):.2f} of the mean; {moved / 1e6:.1f} MB move, "
            f"{moved / _least_bytes(before['slots'], field, level):.2f} of the least; "
            f"{ranges} ranges")


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    lines = [_rebalance(settings, folder, by, seed)
             for by in _FIELDS for seed in range(options.rounds)]
    os.sched_setaffinity(0, {options.client_core})
    return "\n".join([*lines, _sampling_cost(options, settings, folder)])
