"""Indexing and querying tags, numbers and text, beside --redis-module or --baseline."""

import argparse
import contextlib
import itertools
import os
import time

from benchmark.comparison import Comparison
from benchmark.contenders import BASELINE, OURS, REDIS, contenders, module_options
from benchmark.measure import fill, poll_until
from benchmark.search import probes
from benchmark.search.corpus import CREATE, INDEX, QUERIES, Corpus, search
from harness.node import Node
from harness.settings import Settings

_QUERIES_A_ROUND = 100
_WRITES_A_ROUND = 5000
_COUNT = search("@tag:{none}", "LIMIT", 0, 0)
_LONG_QUERIES = [
    search("ba*|de*|fi*|go*|ku*"),
    search("*", "SORTBY", "text", "LIMIT", 9000, 10),
    ("FT.AGGREGATE", INDEX, "*", "GROUPBY", 1, "@tag", "REDUCE", "AVG", 1, "@number"),
]


def _used_memory(node: Node) -> int:
    return int(node.info("memory")["used_memory"])


def _build(node: Node, documents: int) -> dict[str, float]:
    memory, cpu = _used_memory(node), probes.settled_cpu_seconds(node)
    node.call(*CREATE)
    poll_until(lambda: probes.index_figure(node, "num_docs") == documents, "the index is built")
    return {"indexing an existing key": (probes.settled_cpu_seconds(node) - cpu) / documents * 1e6,
            "bytes of index a document": (_used_memory(node) - memory) / documents}


def _compare(options: argparse.Namespace, nodes: dict[str, Node]) -> str:
    corpus = Corpus()
    table = Comparison(f"{options.keys:,} documents, µs of CPU")
    for server, node in nodes.items():
        fill(node.port, corpus.writes(range(options.keys)))
        for row, figure in _build(node, options.keys).items():
            table.add(row, server, figure)
    matches: dict[str, dict[str, int]] = {name: {} for name in QUERIES}
    for _, name, server in itertools.product(range(options.rounds), QUERIES, nodes):
        micros, replies = probes.cost(nodes[server], list(corpus.queries(name, _QUERIES_A_ROUND)))
        table.add(name, server, micros)
        matches[name][server] = sum(reply[0] for reply in replies)
    for row, turn in itertools.product(("a new key", "a changed key"), range(options.rounds)):
        first = options.keys + turn * _WRITES_A_ROUND
        numbers = range(first, first + _WRITES_A_ROUND)
        # The other order draws other contents. The query waits until all writes are indexed.
        commands = [*corpus.writes(numbers if row == "a new key" else numbers[::-1]), _COUNT]
        for server, node in nodes.items():
            table.add(f"HSET of {row}", server, probes.cost(node, commands)[0])
    return "\n".join([table.text(), *(f"different numbers of matches for {name}: {sums}"
                                      for name, sums in matches.items()
                                      if len(set(sums.values())) > 1)])


def _waits(node: Node) -> list[str]:
    lines = [
        probes.get_times(node, "at rest", lambda: time.sleep(2)),
        probes.get_times(node, "during long queries", lambda: probes.cost(node, _LONG_QUERIES * 3)),
        probes.get_times(node, "during a drop and a build",
                         lambda: probes.cost(node, [("FT.DROPINDEX", INDEX), CREATE, _COUNT])),
    ]
    begin = probes.restart(node)
    node.call(*_COUNT)
    return [*lines, f"after a restart, queries answer in {time.monotonic() - begin:.1f} s "
                    f"({probes.settled_cpu_seconds(node):.1f} s of CPU)"]


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    servers = contenders(settings, bool(options.redis_module), options.baseline)
    with contextlib.ExitStack() as stack:
        nodes = {name: stack.enter_context(probes.standalone(
                     own, folder, {**module_options(options, name, folder), **probes.PATIENT}))
                 for name, own in servers.items() if name in (OURS, REDIS, BASELINE)}
        table = _compare(options, nodes)
        # On the server's core, the probe would wait for the kernel's scheduler.
        os.sched_setaffinity(nodes[OURS].process.pid, {options.server_core})
        stack.callback(os.sched_setaffinity, 0, os.sched_getaffinity(0))
        os.sched_setaffinity(0, {options.client_core})
        lines = [table, *_waits(nodes[OURS])]
    return "\n".join(lines)
