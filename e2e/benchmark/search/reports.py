"""What long aggregations cost a node's other clients: the time of lookups, and memory."""

import argparse
import concurrent.futures
import time

from benchmark.contenders import contenders
from benchmark.latency import percentiles
from benchmark.measure import fill
from benchmark.search import probes
from benchmark.search.corpus import CREATE, INDEX, Corpus, search
from harness.node import Node
from harness.pressure import MB, harm_to, limit_memory, memory_samples, repeating
from harness.resp import RespError
from harness.settings import Settings

_REPORT = ("FT.AGGREGATE", INDEX, "*", "LOAD", 1, "@text", "APPLY", 'split(@text, " ")', "AS", "w",
           "GROUPBY", 1, "@w", "REDUCE", "COUNT", 0, "AS", "c", "SORTBY", 2, "@c", "DESC", "MAX", 1)
# It needs a group for each document.
_LARGE_REPORT = ("FT.AGGREGATE", INDEX, "*", "GROUPBY", 1, "@number", "REDUCE", "SUM", 1, "@number",
                 "AS", "sum", "SORTBY", 2, "@sum", "DESC", "MAX", 2)
_LOOKUP = search("@tag:{t77}")
_REPORTS = 32
_ROOM_BYTES = 4 * MB
_PAUSE_SECONDS = 0.002
_REPLY_SECONDS = 600


def _ask(node: Node, command: tuple[object, ...]) -> object:
    with node.connect(timeout=_REPLY_SECONDS) as connection:
        return connection.try_call(*command)


def _lookups(node: Node, rounds: int) -> str:
    times: list[float] = []
    with (node.connect(timeout=_REPLY_SECONDS) as reader, node.connect() as writer,
          repeating(lambda: writer.call("HINCRBY", "doc:5", "number", 1), _PAUSE_SECONDS),
          concurrent.futures.ThreadPoolExecutor(1) as pool):
        reports = pool.submit(probes.cost, node, [_REPORT] * rounds)
        while not reports.done():
            begin = time.perf_counter()
            reader.call(*_LOOKUP)
            times.append((time.perf_counter() - begin) * 1000)
            time.sleep(_PAUSE_SECONDS)
        reports.result()
    ranks = percentiles(times)
    return (f"{len(times)} lookups beside a report and a writer, ms: median {ranks[50]:.1f}, "
            f"p99 {ranks[99]:.1f}, worst {max(times):.1f}")


def _memory(node: Node) -> str:
    node.call("MEMORY", "PURGE")
    limit_memory(node, "allkeys-lru", _ROOM_BYTES)
    budget = int(node.info("search").get("search_query_memory_limit", 0))
    with (node.connect() as writer, repeating(lambda: writer.call("SET", "a", 1), _PAUSE_SECONDS),
          memory_samples(node) as sizes, concurrent.futures.ThreadPoolExecutor(_REPORTS) as pool):
        replies = list(pool.map(lambda _: _ask(node, _LARGE_REPORT), range(_REPORTS)))
    failures = sum(isinstance(reply, RespError) for reply in replies)
    growth = max(sizes) - sizes[0]
    return (f"{_REPORTS} reports at once: the process grew by {growth / MB:.0f} MB, "
            f"with a budget of {budget / MB:.0f} MB; {failures} failed, and "
            f"{harm_to(node).evicted_keys} keys were evicted")


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    lines = []
    for name, own in contenders(settings, False, options.baseline).items():
        with probes.standalone(own, folder, probes.PATIENT) as node:
            node.call(*CREATE)
            fill(node.port, Corpus().writes(range(options.keys)))
            _ask(node, _LOOKUP)  # It waits until all documents are indexed.
            lines += [f"{name}: {_lookups(node, options.rounds)}", f"{name}: {_memory(node)}"]
    return "\n".join(lines)
