"""What module commands cost beside native ones, and what clients feel of a busy module lock."""

import os
import statistics
import time

from benchmark.latency import percentiles, probe
from benchmark.measure import one_by_one, run_once
from benchmark.workloads import DATA, WORKLOADS, Workload
from harness.modules import module
from harness.resp import Connection

MODULES = [module("gets"), module("locks")]

_PIPELINE = 100
_CALIBRATION = 1000000
_THREADS = 100
_TURNS = 10000  # Of each thread.
_GET = WORKLOADS["get"]
_COMMANDS = {
    "GET": _GET,
    "key functions": Workload(["gets.key", *_GET.command[1:]], _GET.data),
    "RM_Call": Workload(["gets.call", *_GET.command[1:]], _GET.data),
}


def _costs(server, options):
    """{what: [microseconds of CPU per request, one a round]}"""
    costs = {what: [] for what in _COMMANDS}
    first = run_once(server, _GET, _PIPELINE, _CALIBRATION, options)
    requests = int(max(_CALIBRATION, first["rps"] * options.seconds))
    for number in range(options.rounds):
        turns = list(_COMMANDS.items())
        for what, workload in turns if number % 2 == 0 else reversed(turns):
            cost = run_once(server, workload, _PIPELINE, requests, options)["cpu_us"]
            costs[what].append(cost)
    return costs


def _contended(server, options):
    """Round trips of a client while threads take the lock, and for how long they do."""
    with Connection(server.port, timeout=60) as connection:
        connection.call("locks.run", _THREADS, _TURNS)
        begin = time.monotonic()
        next_look = begin

        def more():
            nonlocal next_look
            if time.monotonic() < next_look:
                return True
            next_look = time.monotonic() + 0.1
            return connection.call("locks.left") > 0

        times = probe(server.port, options.keys, more)
        seconds = time.monotonic() - begin
        if connection.call("locks.taken") != _THREADS * _TURNS:
            raise AssertionError("the lock was not taken as often as it was to be")
    return {"times": percentiles(times), "seconds": seconds}


def _measure(server, options):
    server.start()
    server.fill(DATA[_GET.data](options.keys))
    costs = _costs(server, options)
    os.sched_setaffinity(0, {int(options.client_core)})
    return {"costs": costs, "lock": _contended(server, options)}


def run(options, servers):
    """{server name: its figures}"""
    return one_by_one(servers, lambda server: _measure(server, options))


def text(results):
    """A line per figure and server."""
    return "\n".join(_text(name, figures) for name, figures in results.items())


def _text(name, results):
    lines = ["", f"{name}: CPU per request at pipeline {_PIPELINE}, in microseconds and over GET's"]
    costs = results["costs"]
    for what, rounds in costs.items():
        ratios = [mine / plain for mine, plain in zip(rounds, costs["GET"])]
        lines.append(
            f"{what:16}{statistics.median(rounds):>8.3f}{statistics.median(ratios):>8.2f} x"
            f"  ({min(ratios):.2f} to {max(ratios):.2f})"
        )
    lock = results["lock"]
    numbers = "".join(f"  p{p:g} {us:.0f}" for p, us in lock["times"].items())
    lines.append(
        f"round trips while {_THREADS} threads take the lock {_TURNS} times each"
        f" ({lock['seconds']:.1f} s), in microseconds:{numbers}"
    )
    return "\n".join(lines)
