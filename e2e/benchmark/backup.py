"""A full backup, a restore and the continuous recording, each beside the work that it resembles.

The data and the load are those of benchmark.tails. The tool runs on the load generator's core,
and so do the threads that spool and upload.
"""

import argparse
import collections
import contextlib
import os
import shutil
import statistics
import subprocess
import time
from collections.abc import Callable

from benchmark.contenders import formed, pinned
from benchmark.latency import percentiles
from benchmark.measure import poll_until
from benchmark.paced_load import PacedLoad
from benchmark.pipelined_load import Load
from benchmark.tails import WARM_UP_SECONDS, Bench, Pair, full_sync, save
from harness.node import Node
from harness.settings import Settings
from harness.slots import SLOT_COUNT
from harness.threads import threads_of

Figures = dict[str, float]
_TURNS = 200  # Short turns let a node and its reference meet the same noise.
_TURN_SECONDS = 0.05
_AGE_SECONDS = 25  # More than two default upload intervals.


def _timed(work: Callable[[], object]) -> float:
    begin = time.monotonic()
    work()
    return time.monotonic() - begin


def _engine_seconds(node: Node) -> float:
    with open(f"/proc/{node.process.pid}/schedstat", encoding="ascii") as file:
        return int(file.read().split()[0]) / 1e9


def _cpu_seconds(*nodes: Node) -> float:
    """Of all threads of these nodes since their start."""
    ticks = 0
    for node in nodes:
        with open(f"/proc/{node.process.pid}/stat", encoding="ascii") as file:
            ticks += sum(map(int, file.read().rpartition(")")[2].split()[11:13]))
    return ticks / os.sysconf("SC_CLK_TCK")


def _children_seconds() -> float:
    times = os.times()
    return times.children_user + times.children_system


def _engine_cost(node: Node, load: Load) -> float:
    before = _engine_seconds(node)
    pipelines = load.run(_TURN_SECONDS)
    return (_engine_seconds(node) - before) / pipelines


def _worst_age(node: Node) -> int:
    """Writes so little that only the upload interval ends a segment."""
    ages = []
    for _ in range(10 * _AGE_SECONDS):
        node.call("SET", "key:000000000000", "x")
        ages.append(int(node.info("persistence")["backup_restorable_age_seconds"]))
        time.sleep(0.1)
    return max(ages)


class _Round:
    def __init__(self, options: argparse.Namespace, settings: Settings, folder: str,
                 bench: Bench) -> None:
        self._options = options
        self._settings = settings
        self._folder = folder
        self._bench = bench
        self._target = os.path.join(folder, "backups")
        self.figures: Figures = {}

    def _tool(self, node: Node, *words: str) -> float:
        """Returns the tool's peak resident memory in MB."""
        report = os.path.join(self._folder, "peak")
        # A forked child would count this process's memory, so another program forks the tool.
        subprocess.run(["/usr/bin/time", "-f", "%M", "-o", report, self._settings.cli_binary,
                        "--node", node.address, *words], stdout=subprocess.DEVNULL, check=True)
        with open(report, encoding="ascii") as file:
            return int(file.read()) / 1024

    def _back_up(self, pair: Pair) -> None:
        self.figures["backup: memory of the tool, MB"] = self._tool(
            pair.source, "backup", "now", "--to", self._target)

    def _tail(self, pair: Pair, rate: float, work: Callable[[], object]) -> float:
        with contextlib.closing(PacedLoad(pair.source.port, self._bench.pipelines, rate)) as load:
            time.sleep(WARM_UP_SECONDS)
            begin = time.monotonic()
            work()
            return float(percentiles(load.finish(begin))[99.9]) * 1000

    def _cpu_ratio(self, node: Node, reference: Node) -> float:
        """The engine's CPU time for a pipeline, to that of the reference."""
        with (contextlib.closing(Load(node.port, [self._bench.pipelines])) as own,
              contextlib.closing(Load(reference.port, [self._bench.pipelines])) as other):
            return statistics.median(_engine_cost(node, own) / _engine_cost(reference, other)
                                     for _ in range(_TURNS))

    def _recording(self, node: Node, reference: Node) -> None:
        target = self._target + "-continuous"
        alone = self._cpu_ratio(node, reference)
        self._tool(node, "backup", "start", "--to", target)
        for thread in threads_of(node.process.pid):
            if thread.id != node.process.pid:
                os.sched_setaffinity(thread.id, {self._options.client_core})
        recording = self._cpu_ratio(node, reference)
        self.figures["recording: greatest age of the last restorable moment, s"] = _worst_age(node)
        for thread in threads_of(node.process.pid):
            os.sched_setaffinity(thread.id, {self._options.server_core})
        self._tool(node, "backup", "stop")
        shutil.rmtree(target)
        # The node goes on building its replication stream, as one with a replica does.
        streaming = self._cpu_ratio(node, reference)
        self.figures["recording: engine CPU, to that with a stream"] = recording / streaming
        self.figures["recording: engine CPU, to that without a stream"] = recording / alone

    def measure_backup(self, rate: float) -> None:
        with self._bench.pair("slotmesh", self._settings) as pair:
            for name, work in (("at rest", lambda: time.sleep(self._options.seconds)),
                               ("in a backup", lambda: self._back_up(pair)),
                               ("in a BGSAVE", lambda: save(pair))):
                self.figures[f"p99.9 at half load {name}, ms"] = self._tail(pair, rate, work)
            shutil.rmtree(self._target)
            with self._bench.pair("slotmesh", self._settings) as reference:
                self._recording(pair.source, reference.source)
            backup = self.figures["backup: seconds"] = _timed(lambda: self._back_up(pair))
            self.figures["backup: to a full sync"] = backup / _timed(lambda: full_sync(pair))

    def _load_and_move(self) -> tuple[float, float]:
        """Returns the seconds on the clock, and those of CPU time."""
        with self._bench.pair("slotmesh", self._settings) as pair:
            pair.source.call("SAVE")
            pair.source.kill()
            loading = _timed(pair.source.start)
            poll_until(lambda: pair.source.cluster_info()["cluster_state"] == "ok", "it serves")
            pair.source.call("CONFIG", "RESETSTAT")  # It has replied LOADING.
            begin, idle = time.monotonic(), _cpu_seconds(pair.empty)
            pair.source.call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 0, SLOT_COUNT - 1,
                             "NODE", pair.empty.node_id())
            poll_until(lambda: pair.empty.call("CLUSTER", "SLOTS")[0][2][1] == pair.empty.port,
                       "the slots have moved")
            return loading + time.monotonic() - begin, _cpu_seconds(pair.source, pair.empty) - idle

    def measure_restore(self) -> None:
        launcher = pinned(self._options.server_core)
        with formed(self._settings, self._folder, 1, 0, launcher) as cluster:
            begin, before = time.monotonic(), _cpu_seconds(*cluster.nodes) + _children_seconds()
            self.figures["restore: memory of the tool, MB"] = self._tool(
                cluster.nodes[0], "restore", self._target, "--work-dir", self._folder)
            restore = self.figures["restore: seconds"] = time.monotonic() - begin
            cpu = _cpu_seconds(*cluster.nodes) + _children_seconds() - before
            if cluster.nodes[0].call("DBSIZE") != self._options.keys:
                raise AssertionError("the restore lacks keys")
        shutil.rmtree(self._target)
        seconds, cpu_seconds = self._load_and_move()
        self.figures["restore: to loading and moving"] = restore / seconds
        self.figures["restore: CPU, to that of loading and moving"] = cpu / cpu_seconds


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    bench = Bench(options, folder)
    os.sched_setaffinity(0, {options.client_core})
    rate = bench.peak_rate("slotmesh", settings) / 2
    rows: dict[str, list[float]] = collections.defaultdict(list)
    for _ in range(options.rounds):
        one = _Round(options, settings, folder, bench)
        one.measure_backup(rate)
        one.measure_restore()
        for row, figure in one.figures.items():
            rows[row].append(figure)
    return "\n".join(f"{row}: median {statistics.median(figures):.2f}, from {min(figures):.2f} to "
                     f"{max(figures):.2f}" for row, figures in rows.items())
