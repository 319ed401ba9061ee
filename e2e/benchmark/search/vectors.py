"""KNN at 95% recall beside hnswlib, and the times to link a graph and to restore it.

slotmesh's CPU includes the network, the query's text and the reply. hnswlib's is that of a function
call. It is compiled for this processor, and gets huge pages as slotmesh does.
"""

import argparse
import contextlib
import functools
import os
import subprocess
import time
from collections.abc import Callable, Iterator
from pathlib import Path

from benchmark.comparison import Comparison
from benchmark.contenders import OURS
from benchmark.measure import fill, poll_until
from benchmark.search import probes
from benchmark.search.corpus import INDEX, Command, search
from harness import process
from harness.node import Node
from harness.settings import Settings

_DIMENSIONS = 64
_LINKS = 16
_EF_CONSTRUCTION = 64
_QUERIES = 500
_COUNT = 10
_RECALL = 0.95
_EF_MAX = 4096
_CREATE = ("FT.CREATE", INDEX, "SCHEMA", "v", "VECTOR", "HNSW", 10, "TYPE", "FLOAT32", "DIM",
           _DIMENSIONS, "DISTANCE_METRIC", "L2", "M", _LINKS, "EF_CONSTRUCTION", _EF_CONSTRUCTION)
# Runs all queries with an ef. Returns the microseconds of CPU a query, and each one's documents.
_Searcher = Callable[[int], tuple[float, list[set[int]]]]


class _Hnswlib:
    """The process of hnswlib_peer.cc, which describes the protocol."""

    def __init__(self, folder: str, documents: int) -> None:
        if not os.path.isdir("/usr/include/hnswlib"):
            raise SystemExit("this benchmark needs Debian's package libhnswlib-dev")
        program = os.path.join(folder, "hnswlib_peer")
        process.run(["g++", "-std=c++23", "-O3", "-march=native", "-DNDEBUG", "-o", program,
                     Path(__file__).with_name("hnswlib_peer.cc")])
        numbers = (documents, _QUERIES, _DIMENSIONS, _COUNT, _LINKS, _EF_CONSTRUCTION)
        self._process = subprocess.Popen(
            [program, *map(str, numbers)], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
            env={"GLIBC_TUNABLES": "glibc.malloc.hugetlb=1"})
        assert self._process.stdin and self._process.stdout
        self._input, self._output = self._process.stdin, self._process.stdout

    def close(self) -> None:
        self._process.kill()
        self._process.communicate()

    def read_vectors(self, count: int) -> Iterator[bytes]:
        return (self._output.read(4 * _DIMENSIONS) for _ in range(count))

    def read_report(self) -> tuple[float, list[set[int]]]:
        micros = float(self._output.readline())
        return micros, [set(map(int, self._output.readline().split())) for _ in range(_QUERIES)]

    def search(self, ef: int) -> tuple[float, list[set[int]]]:
        self._input.write(b"%d\n" % ef)
        self._input.flush()
        return self.read_report()


def _knn(vector: bytes, ef: int) -> Command:
    return search(f"*=>[KNN {_COUNT} @v $v EF_RUNTIME {ef}]", "NOCONTENT", "PARAMS", 2, "v", vector)


def _search(node: Node, queries: list[bytes], ef: int) -> tuple[float, list[set[int]]]:
    micros, replies = probes.cost(node, [_knn(query, ef) for query in queries])
    return micros, [set(map(int, reply[1:])) for reply in replies]


def _least_ef(searcher: _Searcher, truth: list[set[int]]) -> int:
    def suffices(ef: int) -> bool:
        found = sum(len(true & own) for true, own in zip(truth, searcher(ef)[1], strict=True))
        return found >= _RECALL * _COUNT * _QUERIES

    low, high = _COUNT - 1, _COUNT
    while not suffices(high):
        low, high = high, 2 * high
        if high > _EF_MAX:
            raise SystemExit(f"the recall is below {_RECALL} even with ef {low}")
    while high - low > 1:
        middle = (low + high) // 2
        low, high = (low, middle) if suffices(middle) else (middle, high)
    return high


def _await_linked(node: Node, query: bytes) -> None:
    node.call(*_knn(query, _COUNT))  # It waits until all keys are indexed.
    poll_until(lambda: probes.index_figure(node, "unlinked_vectors") == 0, "all vectors are linked")


def _link(node: Node, query: bytes) -> tuple[float, list[str]]:
    """Creates the index. Returns its seconds of CPU, and lines for the report."""
    begin, cpu = time.monotonic(), probes.settled_cpu_seconds(node)
    node.call(*_CREATE)
    waits = probes.get_times(node, "during linking", lambda: _await_linked(node, query))
    return probes.settled_cpu_seconds(node) - cpu, [
        waits, f"a new index answers at full speed in {time.monotonic() - begin:.0f} s"]


def _restart(node: Node, query: bytes) -> str:
    begin = probes.restart(node)
    waits = probes.get_times(node, "meanwhile", lambda: _await_linked(node, query))
    return (f"after a restart, KNN answers at full speed in {time.monotonic() - begin:.1f} s; "
            f"{waits}")


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    table = Comparison(f"{options.keys:,} vectors of {_DIMENSIONS} floats, µs of CPU")
    with (contextlib.closing(_Hnswlib(folder, options.keys)) as peer,
          probes.standalone(settings, folder, probes.PATIENT) as node):
        vectors = enumerate(peer.read_vectors(options.keys))
        fill(node.port, (("HSET", number, "v", vector) for number, vector in vectors))
        queries = list(peer.read_vectors(_QUERIES))
        seconds, lines = _link(node, queries[0])
        table.add("adding a vector", OURS, seconds / options.keys * 1e6)
        micros, truth = peer.read_report()
        table.add("adding a vector", "hnswlib", micros)
        # The recall below is therefore that of a restored graph.
        lines += [_restart(node, queries[0]) for _ in range(options.rounds)]
        searchers: dict[str, _Searcher] = {OURS: functools.partial(_search, node, queries),
                                           "hnswlib": peer.search}
        efs = {name: _least_ef(searcher, truth) for name, searcher in searchers.items()}
        for name, ef in [*efs.items()] * options.rounds:
            table.add(f"KNN {_COUNT} at {_RECALL:.0%} recall", name, searchers[name](ef)[0])
            table.add("the ef for that", name, ef)
    return "\n".join([table.text(), *lines])
