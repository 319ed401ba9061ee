"""CPU of writes that no index covers: beside an index, without one, and in the --baseline build.

The servers take short turns on one core. Each figure is the median of the turns' ratios. Each round
starts new processes, because their memory layout alone changes the result.
"""

import argparse
import collections
import contextlib
import os
import random
import statistics

from benchmark.contenders import BASELINE, contenders
from benchmark.pipelined_load import Load
from benchmark.search import probes
from benchmark.search.corpus import CREATE
from harness.node import Node, fields
from harness.resp import encode
from harness.settings import Settings

_COMMANDS = {"SET": "SET key:{} value", "HSET": "HSET hash:{} field value"}
_KEYS = 10_000
_PIPELINE = 100
_TURNS = 20
_TURN_SECONDS = 0.02
_INDEXED = "beside an index"
_PLAIN = "without an index"


def _cost(node: Node, pipelines: list[bytes]) -> float:
    with contextlib.closing(Load(node.port, [pipelines])) as load:
        load.send_once([b"".join(pipelines)])
        before = probes.settled_cpu_seconds(node)
        sent = load.run(_TURN_SECONDS)
        return (probes.settled_cpu_seconds(node) - before) / sent


def _take_turns(nodes: dict[str, Node], command: str) -> list[dict[str, float]]:
    requests = [encode(command.format(key).split()) for key in range(_KEYS)]
    pipelines = [b"".join(requests[at:at + _PIPELINE]) for at in range(0, _KEYS, _PIPELINE)]
    orders = [random.sample(list(nodes), len(nodes)) for _ in range(_TURNS)]
    turns = [{name: _cost(nodes[name], pipelines) for name in order} for order in orders]
    for node in nodes.values():
        if errors := fields(node.call("INFO", "errorstats")):
            raise SystemExit(f"{node} refused requests: {errors}")
    return turns


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    builds = {_INDEXED: settings, _PLAIN: settings}
    if options.baseline:
        builds["in the baseline"] = contenders(settings, False, options.baseline)[BASELINE]
    turns: dict[str, list[dict[str, float]]] = collections.defaultdict(list)
    for _ in range(options.rounds):
        with contextlib.ExitStack() as stack:
            nodes = {name: stack.enter_context(probes.standalone(build, folder, {}))
                     for name, build in builds.items()}
            for node in nodes.values():
                os.sched_setaffinity(node.process.pid, {options.server_core})
            nodes[_INDEXED].call(*CREATE)
            for name, command in _COMMANDS.items():
                turns[name] += _take_turns(nodes, command)
    *measured, base = builds
    return "".join(f"\nCPU of {name} {build}, to that {base}: "
                   f"{statistics.median(turn[build] / turn[base] for turn in turns[name]):.3f}"
                   for name in _COMMANDS for build in measured)
