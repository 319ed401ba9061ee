"""The README's comparison with Valkey and Redis, as a table and a chart.

For requests, each pair of cores runs a server and its load generator, all at the same time. Each
server is a cluster of one node, because shards share nothing. For files and copies, one server and
its replica may use all cores. The three programs take turns in each round.
"""

import argparse
import contextlib
import os
import random
import re
import shutil
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from benchmark import chart, measure, persistence, replication
from benchmark.comparison import Comparison
from benchmark.contenders import OURS, contenders, cpu_seconds, formed, pinned
from harness import holes
from harness.node import Node
from harness.process import run as run_program
from harness.settings import REDIS_PACKAGE, VALKEY_PACKAGE, Settings

_CLIENTS = 50
# By the depth of the pipelines, a guess of one server's requests a second.
_RATES = {1: 50_000, 16: 400_000, 100: 600_000}
_KEYS_PER_SERVER = 100_000
_FILE_KEYS = 1_000_000
_DELETED_BYTES = 500_000_000
_RETURN_SECONDS = 60

# Nodes, each with the core of its load generator.
_Loaded = list[tuple[Node, int]]


def core_pairs(cores: list[int]) -> list[tuple[int, int]]:
    """A server's core and its generator's. An odd core stays free, unless it is alone."""
    return list(zip(cores[::2], cores[1::2], strict=False)) or [(cores[0], cores[0])]


def _generate(loaded: _Loaded, command: str, depth: int, requests: int) -> tuple[float, float]:
    """Sends each node so many requests. Returns the CPU and wall microseconds a request."""
    nodes = [node for node, _ in loaded]
    words = ["-q", "-t", command, "-P", depth, "-c", _CLIENTS, "-r", _KEYS_PER_SERVER]
    generators = [[*pinned(core), "redis-benchmark", "-p", node.port, "-n", requests, *words]
                  for node, core in loaded]
    cpu, begin = cpu_seconds(*nodes), time.monotonic()
    with ThreadPoolExecutor(len(nodes)) as pool:
        list(pool.map(run_program, generators))
    millions = requests * len(nodes) / 1e6
    return (cpu_seconds(*nodes) - cpu) / millions, (time.monotonic() - begin) / millions


class _Headline:
    def __init__(self, options: argparse.Namespace, settings: Settings, folder: str) -> None:
        self._options = options
        self._folder = folder
        self._servers = contenders(settings, not options.no_peer)
        self.cores = sorted(os.sched_getaffinity(0))
        self.table = Comparison("less is better")

    def _node(self, stack: contextlib.ExitStack, name: str, launcher: list[str]) -> Node:
        cluster = formed(self._servers[name], self._folder, 1, launcher=launcher)
        node: Node = stack.enter_context(cluster).nodes[0]
        return node

    def measure_requests(self) -> None:
        with contextlib.ExitStack() as stack:
            sides = {name: [(self._node(stack, name, pinned(core)), other)
                            for core, other in core_pairs(self.cores)] for name in self._servers}
            for loaded in sides.values():
                _generate(loaded, "set", 100, 5 * _KEYS_PER_SERVER)
            for depth, rate in _RATES.items():
                unit = _CLIENTS * depth
                requests = max(1, round(rate * self._options.seconds / unit)) * unit
                how = "no pipelining" if depth == 1 else f"pipelines of {depth}"
                for name, loaded in [*sides.items()] * self._options.rounds:
                    for command in ("GET", "SET"):
                        cpu, wall = _generate(loaded, command, depth, requests)
                        self.table.add(f"CPU of {command}, {how} (µs)", name, cpu)
                    self.table.add(f"A million SETs, {how} (s)", name, wall)

    def measure_files(self) -> None:
        keys = round(_FILE_KEYS * self._options.size)
        noise = random.Random(1).randbytes(1 << 20)
        cores = ",".join(map(str, self.cores))
        for name, own in self._servers.items():
            binary = own.node_binary if name == OURS else own.redis_binary
            with contextlib.ExitStack() as stack:
                primary, replica = (
                    measure.Server(f"{name}-{role}", binary, cores, self._folder,
                                   arguments=["--repl-diskless-sync-delay", 0])
                    for role in ("primary", "replica"))
                stack.callback(primary.release)
                stack.callback(replica.release)
                primary.start()
                persistence.write_keys(primary.port, range(keys), noise)
                for _ in range(self._options.rounds):
                    replica.start()
                    seconds = {"Saving": persistence.background_save_seconds(primary),
                               "Loading": persistence.load_seconds(primary),
                               "Replicating": replication.copy_seconds(primary, replica)}
                    replica.stop()
                    for what, figure in seconds.items():
                        self.table.add(f"{what} {keys:,} keys (s)", name, figure)

    def measure_memory(self) -> None:
        """Has one round, because these figures hardly vary."""
        size = self._options.size
        with contextlib.ExitStack() as stack:
            nodes = {name: self._node(stack, name, []) for name in self._servers}

            def add_resident(row: str, name: str) -> None:
                resident = int(nodes[name].info("memory")["used_memory_rss"])
                self.table.add(f"Memory {row} (MB)", name, resident / 1e6)

            for name, node in nodes.items():
                add_resident("of an empty node", name)
                count = holes.fill(node, "strings", round(_DELETED_BYTES * size))
                add_resident(f"of {count:,} keys", name)
            # slotmesh loses its keys last, so that it has no more than the stated time.
            for node in reversed(nodes.values()):
                holes.delete_three_of_four(node, count)
            wait = _RETURN_SECONDS * min(size, 1)
            time.sleep(wait)
            for name in nodes:
                add_resident(f"{wait:g} s after deleting 3 of 4", name)


def _notes(options: argparse.Namespace, cores: list[int]) -> list[str]:
    model = re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text(encoding="utf-8"))
    peers = " and ".join(one.replace("-server=", " ").title()
                         for one in (VALKEY_PACKAGE, REDIS_PACKAGE))
    return [
        f"{len(cores)} cores of {model[1] if model else os.uname().machine}, "
        f"{time.strftime('%B %Y')}. {peers} from conda-forge. Medians of {options.rounds} rounds.",
        f"Each pair of cores has one server and {_CLIENTS} clients. Values have 3 bytes in "
        "requests, and 100 bytes otherwise.",
    ]


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    """Writes comparison.txt and comparison.svg into --output."""
    if shutil.which("redis-benchmark") is None:
        raise SystemExit("--compare needs redis-benchmark, from Debian's package redis-tools")
    text_file, chart_file = (Path(options.output, f"comparison.{end}") for end in ("txt", "svg"))
    try:
        text_file.parent.mkdir(parents=True, exist_ok=True)
        text_file.touch()
    except OSError as error:
        raise SystemExit(f"cannot write {text_file}: {error.strerror}") from None
    headline = _Headline(options, settings, folder)
    for what, step in (("requests", headline.measure_requests), ("files", headline.measure_files),
                       ("memory", headline.measure_memory)):
        print(f"measuring {what}", flush=True)
        step()
    notes = _notes(options, headline.cores)
    text = "\n".join([headline.table.text(), "", *notes, ""])
    text_file.write_text(text, encoding="utf-8")
    title = "slotmesh beside Valkey and Redis: shorter is better"
    chart_file.write_text(chart.svg(title, headline.table.medians(), notes), encoding="utf-8")
    return f"{text}\nWrote {text_file} and {chart_file}."
