"""Time and memory of unusual but legal use: many watches, huge values, many idle connections.

The engine runs one command at a time, so every other client waits as long as these commands take.
"""

import argparse
import contextlib
import resource
import statistics
import time
from collections.abc import Callable

from benchmark.measure import Server
from harness.node import fields
from harness.resp import Connection

_WATCHED_KEYS = 40_000
_HASH_FIELDS = 5_000_000
_FIELDS_PER_SCRIPT = 100_000
_CONNECTIONS = 10_000
_SPARE_DESCRIPTORS = 200
# Redis and Valkey shrink the buffers of a connection after it has been idle for about 5 s.
_IDLE_SECONDS = 8
_SCRIPT_STRING_BYTES = 300_000_000
_SMALL_SCRIPTS = 10_000

# Figure -> server name -> one value a round.
Results = dict[str, dict[str, list[float]]]


def _milliseconds(connection: Connection, *command: str) -> float:
    begin = time.perf_counter()
    connection.call(*command)
    return (time.perf_counter() - begin) * 1000


def _watch(_: Server, connection: Connection) -> float:
    return _milliseconds(connection, "WATCH", *(f"key:{i}" for i in range(_WATCHED_KEYS)))


def _overwrite_hash(_: Server, connection: Connection) -> float:
    fill = "for i = ARGV[1] + 1, ARGV[1] + ARGV[2] do redis.call('HSET', KEYS[1], i, 'v') end"
    for first in range(0, _HASH_FIELDS, _FIELDS_PER_SCRIPT):
        connection.call("EVAL", fill, 1, "h", first, _FIELDS_PER_SCRIPT)
    return _milliseconds(connection, "SET", "h", "x")


def _idle_connections(server: Server, connection: Connection) -> float:
    connection.call("CONFIG", "SET", "maxclients", _CONNECTIONS + 10)
    before = server.used_memory()
    with contextlib.ExitStack() as connections:
        for _ in range(_CONNECTIONS):
            connections.enter_context(Connection(server.port)).call("PING")
        time.sleep(_IDLE_SECONDS)
        added = server.used_memory() - before
    return added / _CONNECTIONS / 1000


def _script_garbage(server: Server, connection: Connection) -> float:
    connection.call("EVAL", f"return #string.rep('x', {_SCRIPT_STRING_BYTES})", 0)
    server.fill(("EVAL", "return 1", 0) for _ in range(_SMALL_SCRIPTS))
    return int(fields(connection.call("INFO", "memory"))["used_memory_vm_eval"]) / 1e6


_FIGURES: dict[str, Callable[[Server, Connection], float]] = {
    f"WATCH of {_WATCHED_KEYS:,} keys, ms": _watch,
    f"SET over a hash of {_HASH_FIELDS:,} fields, ms": _overwrite_hash,
    f"each of {_CONNECTIONS:,} idle connections, kB": _idle_connections,
    f"Lua memory after a string of {_SCRIPT_STRING_BYTES // 10**6} MB, MB": _script_garbage,
}


def run(options: argparse.Namespace, servers: list[Server]) -> Results:
    """Measures the servers in turns, each figure on a fresh process."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    needed = _CONNECTIONS + _SPARE_DESCRIPTORS
    if hard < needed:
        raise SystemExit(f"this benchmark needs {needed} open files; ulimit -Hn allows {hard}")
    resource.setrlimit(resource.RLIMIT_NOFILE, (max(soft, needed), hard))
    results: Results = {figure: {server.name: [] for server in servers} for figure in _FIGURES}
    try:
        for figure, measure in _FIGURES.items():
            for server in servers * options.rounds:
                server.start()
                with Connection(server.port) as connection:
                    results[figure][server.name].append(measure(server, connection))
                server.stop()
    finally:
        for server in servers:
            server.release()
    return results


def text(results: Results) -> str:
    """One line for each figure and server: the median and the range of the rounds."""
    return "\n".join(
        f"{figure:44}{name:10}{statistics.median(values):9.2f}"
        f"  ({min(values):.2f} to {max(values):.2f})"
        for figure, by_server in results.items()
        for name, values in by_server.items()
    )
