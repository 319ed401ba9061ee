"""What clients feel, and what memory it takes, while a large module value is saved or sent.

The server holds one value of 360 MB and --keys strings of 600 bytes, about 1 GB by default. A
client sends a PING and a write to the value every millisecond. Each operation runs twice, because
reading the memory of a process stalls it: once for round trips, once for memory.
"""

import argparse
import contextlib
import dataclasses
import functools
import itertools
import random
import statistics
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor

from harness.cluster import Cluster
from harness.modules import module
from harness.node import Node
from harness.process import memory_of
from harness.settings import Settings
from harness.slot_moves import await_move, begin_move
from harness.slots import hash_slot
from harness.waits import wait_until

MODULES = [module("blobs")]

_KEY = "blob"
_VALUE_BYTES = 360_000_000
_STRING_BYTES = 600
_SECONDS_MAX = 120
_OPTIONS = {
    "loadmodule": MODULES[0],
    "enable-debug-command": "yes",
    "repl-diskless-sync-delay": "0",
    "cluster-node-timeout": "15000",
}

# Operation -> server name -> (longest round trip in ms, peak memory over memory before), by round.
Results = dict[str, dict[str, list[tuple[float, float]]]]
Operation = Callable[[], None]


def _beside(operation: Operation, nodes: list[Node], measures_memory: bool) -> float:
    """Runs it beside a client of each node. The longest round trip, or the first node's peak."""
    noise = random.Random(7)
    longest = 0.0
    with contextlib.ExitStack() as stack, ThreadPoolExecutor(1) as pool:
        connections = [stack.enter_context(node.connect()) for node in nodes]
        before = peak = memory_of(nodes[0].process.pid)
        running = pool.submit(operation)
        for turn in itertools.count():
            if running.done():
                break
            for connection in connections:
                for words in (("PING",), ("blobs.add", _KEY, noise.randrange(_VALUE_BYTES))):
                    begin = time.perf_counter()
                    connection.try_call(*words)  # A node that lacks the slot redirects.
                    longest = max(longest, time.perf_counter() - begin)
            if measures_memory and turn % 100 == 0:
                peak = max(peak, memory_of(nodes[0].process.pid))
            time.sleep(0.001)
        running.result()
    return peak / before if measures_memory else longest * 1000


def _snapshot(node: Node, command: str, field: str) -> None:
    node.call(command)
    wait_until(lambda: node.info("persistence")[field] == "0", _SECONDS_MAX, f"{command} has ended")


def _copy(primary: Node, replica: Node) -> None:
    replica.start()
    replica.call("REPLICAOF", primary.host, primary.port)
    replica.await_link(seconds=_SECONDS_MAX)
    replica.kill()


def _move(nodes: list[Node]) -> None:
    """Moves the value from the first node to the second, then swaps them for the next call."""
    source, target = nodes
    begin_move(hash_slot(_KEY), source, target)
    if (move := await_move(source))["state"] != "success":
        raise AssertionError(f"the move has failed: {move}")
    nodes.reverse()


def _operations(
    settings: Settings, folder: str, keys: int
) -> Iterator[tuple[str, Operation, list[Node]]]:
    """Sets up servers, and yields each operation with its name and the nodes that it involves."""
    with contextlib.ExitStack() as stack:
        options = {**_OPTIONS, "repl-diskless-load": "on-empty-db"}
        node = Node(settings, folder, _OPTIONS, cluster=False)
        replica = Node(settings, folder, options, cluster=False)
        stack.callback(node.release)
        stack.callback(replica.release)
        node.start()
        node.call("DEBUG", "POPULATE", keys, "key", _STRING_BYTES)
        node.call("blobs.make", _KEY, _VALUE_BYTES)
        snapshot = functools.partial(_snapshot, node)
        yield "save", lambda: snapshot("BGSAVE", "rdb_bgsave_in_progress"), [node]
        yield "rewrite", lambda: snapshot("BGREWRITEAOF", "aof_rewrite_in_progress"), [node]
        yield "full copy", lambda: _copy(node, replica), [node]
    with contextlib.closing(Cluster(settings, folder, 2, _OPTIONS)) as cluster:
        cluster.start()
        first, second = nodes = list(cluster.nodes)
        first.call("CLUSTER", "ADDSLOTSRANGE", 0, 8191)
        second.call("CLUSTER", "ADDSLOTSRANGE", 8192, 16383)
        second.call("CLUSTER", "MEET", first.host, first.port)
        cluster.wait_healthy()
        # The hash tags are in slots 3300 and 15495.
        for member, tag in ((first, "{b}"), (second, "{a}")):
            member.call("DEBUG", "POPULATE", keys, tag, _STRING_BYTES)
        if cluster.owners()[hash_slot(_KEY)] != first.port:
            nodes.reverse()
        nodes[0].call("blobs.make", _KEY, _VALUE_BYTES)
        yield "slot move", lambda: _move(nodes), nodes


def run(
    options: argparse.Namespace, settings: Settings, binaries: dict[str, str], folder: str
) -> Results:
    """Measures one server after the other."""
    results: Results = {}
    for name, binary in binaries.items():
        of_server = dataclasses.replace(settings, node_binary=binary)
        for what, operation, nodes in _operations(of_server, folder, options.keys):
            results.setdefault(what, {})[name] = [
                (_beside(operation, list(nodes), False), _beside(operation, list(nodes), True))
                for _ in range(options.rounds)
            ]
    return results


def text(results: Results) -> str:
    """One line for each operation and server: the median of the rounds, and the worst."""
    lines = [f"{'':22}{'longest round trip, ms':>24}{'peak memory, x':>18}"]
    for what, by_server in results.items():
        for name, rounds in by_server.items():
            waits, peaks = zip(*rounds, strict=True)
            lines.append(
                f"{what:12}{name:10}{statistics.median(waits):15.1f} ({max(waits):6.1f})"
                f"{statistics.median(peaks):11.2f} ({max(peaks):.2f})"
            )
    return "\n".join(lines)
