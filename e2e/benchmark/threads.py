"""CPU time of each thread, with and without I/O threads, beside Valkey and Redis.

The servers take turns, and those that wait are stopped. With io-threads 1, the server has one core
and the load generator has another. The row `engine` uses that layout with io-threads 2. In the
other rows the two threads are apart, and the I/O thread has a third core. If there is no third
core, the I/O thread takes the load generator's, and the load generator shares the engine's.
"""

import argparse
import contextlib
import dataclasses
import json
import os
import resource
from collections.abc import Iterator

from benchmark import measure, thread_goals
from benchmark.contenders import peer_binary
from benchmark.measure import Server
from benchmark.thread_goals import (
    ALWAYS_ACTIVE,
    BARE,
    BASELINE,
    REDIS,
    REDIS_ONE_CORE,
    SINGLE,
    THREADED,
    THREADED_ONE_CORE,
    VALKEY,
    Cell,
    Goal,
    Speeds,
)
from benchmark.workloads import DATA, SMALL_HASH, WORKLOADS
from harness.settings import REDIS_PACKAGE, ROOT, VALKEY_PACKAGE
from harness.threads import Thread, io_threads, threads_of
from harness.waits import wait_until

_PACKAGES = {VALKEY: VALKEY_PACKAGE, REDIS: REDIS_PACKAGE, REDIS_ONE_CORE: REDIS_PACKAGE}
_BARE_BINARY = os.path.join(ROOT, "bazel-bin", "node", "net", "bare_server_bench")
_THREADS_APART = (THREADED, REDIS)
_WITH_IO_THREAD = (*_THREADS_APART, THREADED_ONE_CORE, REDIS_ONE_CORE, ALWAYS_ACTIVE)
# Calibration lengthens a run until it takes this share of --seconds.
_CALIBRATION_SHARE = 0.15
# The load generator measures whole milliseconds, so the first run must take several.
_CALIBRATION_REQUESTS = 1000


@dataclasses.dataclass(frozen=True)
class _Cores:
    engine: int
    io: int
    load: int

    def __str__(self) -> str:
        return f"engine on core {self.engine}, I/O thread on {self.io}, load on {self.load}"


def _physical_core(core: int) -> str:
    """A text that is the same for the hardware threads of one core."""
    path = f"/sys/devices/system/cpu/cpu{core}/topology/thread_siblings_list"
    with contextlib.suppress(OSError), open(path, encoding="ascii") as file:
        return file.read()
    return str(core)


def _threaded_cores(options: argparse.Namespace) -> _Cores:
    taken = {options.server_core, options.client_core}
    free = sorted(os.sched_getaffinity(0) - taken)
    if not free:
        return _Cores(options.server_core, options.client_core, options.server_core)
    busy = {_physical_core(core) for core in taken}
    io = min(free, key=lambda core: _physical_core(core) in busy)
    return _Cores(options.server_core, io, options.client_core)


def _binary(name: str, ours: str, options: argparse.Namespace) -> str:
    if name == BARE:
        if not os.path.exists(_BARE_BINARY):
            raise SystemExit("the bare rows need: bazel build //node/net:bare_server_bench")
        return _BARE_BINARY
    if name not in _PACKAGES:
        return os.path.realpath(options.baseline if name == BASELINE else ours)
    return peer_binary(_PACKAGES[name])


def _prepare(server: Server, tests: set[str], options: argparse.Namespace) -> None:
    """Starts, pins and fills the server, and leaves it stopped."""
    server.start()
    if server.name in _THREADS_APART:
        started = wait_until(lambda: io_threads(server.pid), 1, f"{server.name} has an I/O thread")
        for thread in started:
            os.sched_setaffinity(thread.id, {_threaded_cores(options).io})
    if server.name != BARE:
        for data in sorted({WORKLOADS[test].data for test in tests}):
            server.fill(DATA[data](options.keys))
    server.pause()


def _children_seconds() -> float:
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def _run(
    server: Server, cell: Cell, requests: int, options: argparse.Namespace
) -> dict[str, float]:
    """One run of the load generator. Times are in microseconds a request."""
    if server.name in _THREADS_APART:
        core = _threaded_cores(options).load
        options = argparse.Namespace(**{**vars(options), "client_core": core})
    server.resume()
    before = {thread.id: thread.cpu_ns for thread in threads_of(server.pid)}
    load = _children_seconds()
    figures = measure.run_once(server, WORKLOADS[cell[0]], cell[1], requests, options)
    after = threads_of(server.pid)
    server.pause()

    def microseconds(threads: Iterator[Thread]) -> float:
        return sum(one.cpu_ns - before.get(one.id, 0) for one in threads) / requests / 1000

    return {
        **figures,
        # In all three programs, the main thread executes the commands.
        "engine_us": microseconds(thread for thread in after if thread.id == server.pid),
        "io_us": microseconds(thread for thread in after if thread.is_io),
        "load_us": (_children_seconds() - load) / requests * 1e6,
    }


def _calibrate(server: Server, cell: Cell, options: argparse.Namespace) -> int:
    """The number of requests that takes about --seconds. Each client sends whole pipelines."""
    unit = options.clients * cell[1]
    units = max(2, _CALIBRATION_REQUESTS // unit)
    while True:
        seconds = _run(server, cell, units * unit, options)["seconds"]
        if seconds >= options.seconds * _CALIBRATION_SHARE:
            return max(2, round(units * options.seconds / seconds)) * unit
        units *= 4


def _measure_speeds(
    goals: list[Goal], servers: dict[str, Server], options: argparse.Namespace
) -> Speeds:
    speeds: Speeds = {}
    for goal in goals:
        speeds.setdefault(goal.cell, {}).update({goal.ours: [], goal.theirs: []})
    for name, server in servers.items():
        if tests := {cell[0] for cell in speeds if name in speeds[cell]}:
            _prepare(server, tests, options)
    for cell, rounds in speeds.items():
        names = list(rounds)
        requests = {name: _calibrate(servers[name], cell, options) for name in names}
        for _ in range(options.rounds):
            for name in names:
                rounds[name].append(_run(servers[name], cell, requests[name], options))
            names.reverse()
        print(f"measured {cell[0]} at pipeline {cell[1]}", flush=True)
    return speeds


def _measure_hash(servers: dict[str, Server], options: argparse.Namespace) -> dict[str, float]:
    """The growth of used_memory for each hash."""
    sizes = measure.measure_memory(options, [servers[SINGLE], servers[VALKEY]], [SMALL_HASH])
    return {name: used for name, (used, _) in sizes[SMALL_HASH.what].items()}


def _rows(options: argparse.Namespace) -> list[str]:
    possible = [row for row in thread_goals.ROWS if row != BASELINE or options.baseline]
    rows = options.rows.split(",") if options.rows else possible
    if not set(rows) <= set(possible):
        known = ",".join(thread_goals.ROWS)
        raise SystemExit(f"--rows takes some of {known}; the row baseline needs --baseline")
    return rows


def run(options: argparse.Namespace, ours: str, folder: str) -> str:
    """Measures the rows that --rows names, and returns the report."""
    rows = _rows(options)
    goals = [goal for goal in thread_goals.GOALS if goal.row in rows]
    names = {name for goal in goals for name in (goal.ours, goal.theirs)}
    with_hash = thread_goals.HASH_ROW in rows
    with contextlib.ExitStack() as cleanup:
        servers = {}
        for name in sorted(names | ({SINGLE, VALKEY} if with_hash else set())):
            binary = _binary(name, ours, options)
            threads = ["--io-threads", 2 if name in _WITH_IO_THREAD else 1]
            if name == ALWAYS_ACTIVE:
                threads += ["--io-threads-always-active", "yes"]
            servers[name] = Server(name, binary, options.server_core, folder, arguments=threads)
            cleanup.callback(servers[name].release)
        hash_bytes = _measure_hash(servers, options) if with_hash else {}
        speeds = _measure_speeds(goals, servers, options)
    if options.json:
        cells = [{"test": cell[0], "pipeline": cell[1], **speeds[cell]} for cell in speeds]
        with open(options.json, "w", encoding="utf-8") as file:
            json.dump({"speed": cells, "hash_bytes": hash_bytes}, file, indent=1)
    setting = (
        f"\nmedian of {options.rounds} rounds, {options.keys} keys, {options.clients} clients,"
        f" peers {VALKEY_PACKAGE} and {REDIS_PACKAGE}\n"
        f"server on core {options.server_core}, load on {options.client_core}\n"
        f"threads apart: {_threaded_cores(options)}"
    )
    parts = [
        setting,
        thread_goals.measurements_text(speeds) if speeds else "",
        thread_goals.goals_text(goals, speeds, hash_bytes),
        thread_goals.estimate_text(speeds),
    ]
    return "\n\n".join(part for part in parts if part)
