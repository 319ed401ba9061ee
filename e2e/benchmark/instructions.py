"""Counts the engine thread's instructions with Valgrind's Callgrind, beside the last release.

Unlike times, the counts hardly depend on the machine's other load.
"""

import argparse
import concurrent.futures
import itertools
import re
import shutil
import subprocess
import tempfile
from collections.abc import Callable, Mapping
from pathlib import Path

from benchmark.contenders import contenders, formed
from benchmark.sweep.subject import Subject, requests_per_pipeline
from benchmark.sweep.tables import WORKLOADS
from benchmark.sweep.workload import Workload
from harness import process
from harness.node import Node
from harness.settings import ROOT, Settings

# A workload that needs more than this multiple of the baseline's instructions fails the check.
RATIO_MAX = 1.05
# The names are those of the sweep.
NAMES = (
    "GET (16384 strings of 16 bytes, embstr)",
    "SET (16384 strings of 16 bytes, embstr)",
    "GET (string of 4 kB, raw)",
    "SET NX PX 30000 + DEL (string of 16 bytes, embstr)",
    "MGET <other> <other> (string of 16 bytes, embstr)",
    "INCR (counter, int)",
    "HSET (hash of 10, listpack)",
    "HGETALL (hash of 10, listpack)",
    "HGET (hash of 1000, hashtable)",
    "LPUSH + RPOP (list of 1000, quicklist)",
    "SISMEMBER (set of 1000, hashtable)",
    "ZADD -1 new + ZPOPMIN (zset of 1000, skiplist)",
    "ZRANGE 0 9 WITHSCORES (zset of 1000, skiplist)",
    "XADD MAXLEN <size> * field (stream of 1000)",
    "MULTI + SET + GET + EXEC (string of 16 bytes, embstr)",
    "FCALL rate_limit 1 (Lua)",
    "PUBLISH after HELLO 3; SUBSCRIBE",
    "JSON.GET (JSON of 177 bytes)",
    "BF.ADD (Bloom filter of 1000)",
    "TS.ADD 7.5 + TS.ADD 8.5 (time series of 1000)",
)
_SINGLE = "GET without pipelining"
_LIMITED = "GET under limits that it does not reach"
_RUNS = 5
_PIPELINES = 150
_SINGLE_REQUESTS = 1000
# This work depends on the time of a request, which Valgrind multiplies.
_OPTIONS = {"hz": 1, "load-sampling": "no", "slowlog-log-slower-than": 10_000_000}


class _Counter:
    """Counts for a node that runs under Callgrind, and writes its profiles to `profile`."""

    def __init__(self, node: Node, profile: str) -> None:
        self._subject = Subject("slotmesh", node)
        self._profile = profile
        self._dumps = itertools.count(1)

    def _during(self, work: Callable[[], object]) -> int:
        # The first run allocates buffers, and the node's periodic work falls into some of the runs.
        return min(self._once(work) for _ in range(_RUNS))

    def _once(self, work: Callable[[], object]) -> int:
        control = ["vgdb", f"--pid={self._subject.node.process.pid}"]
        process.run([*control, "zero"])
        work()
        process.run([*control, "dump"])
        engine = Path(f"{self._profile}.{next(self._dumps)}-01").read_text(encoding="utf-8")
        return int(re.findall(r"^totals: (\d+)", engine, re.MULTILINE)[0])

    def pipelined(self, workload: Workload) -> float:
        with self._subject.prepared(workload, clients=1) as load:
            count = self._during(lambda: [load.run(0) for _ in range(_PIPELINES)])
        return count / _PIPELINES / requests_per_pipeline(workload)

    def single(self) -> float:
        with self._subject.node.connect() as connection:
            connection.call("SET", "key", "value")
            return self._during(
                lambda: [connection.call("GET", "key") for _ in range(_SINGLE_REQUESTS)]
            ) / _SINGLE_REQUESTS

    def count_all(self) -> dict[str, float]:
        """The instructions of one request, for the workloads whose commands the node has."""
        by_name = {workload.name: workload for workload in WORKLOADS}
        counts = {name: self.pipelined(by_name[name]) for name in NAMES
                  if self._subject.supports(by_name[name])}
        counts[_SINGLE] = self.single()
        node = self._subject.node
        if node.call("CONFIG", "GET", "user-limits"):
            node.call("CONFIG", "SET", "user-limits", "default cpu=100%,requests=100000000")
            counts[_LIMITED] = self.pipelined(by_name[NAMES[0]])
        return counts


def _count(settings: Settings, folder: str) -> dict[str, float]:
    profile = f"{tempfile.mkdtemp(dir=folder)}/profile"
    launcher = ["valgrind", "--tool=callgrind", "--separate-threads=yes", "--fair-sched=yes",
                f"--callgrind-out-file={profile}"]
    with formed(settings, folder, 1, launcher=launcher, options=_OPTIONS) as cluster:
        (node,) = cluster.nodes
        # Valgrind makes each command so slow that the slices would end. A baseline may lack them.
        if node.call("CONFIG", "GET", "pipeline-slice-us"):
            node.call("CONFIG", "SET", "pipeline-slice-us", 0)
        return _Counter(node, profile).count_all()


def _server_of_last_release() -> str:
    """Builds the release, unless the user's cache has it."""
    lines = Path(ROOT, "e2e", "releases.txt").read_text(encoding="utf-8").splitlines()
    commit = next(line for line in lines if not line.startswith("#"))
    print(f"The baseline is release {commit}.", flush=True)
    folder = subprocess.check_output([Path(ROOT, "e2e", "build_release"), commit], text=True)
    return f"{folder.strip()}/slotmesh-node"


def judge(ours: Mapping[str, float], baseline: Mapping[str, float]) -> tuple[str, int]:
    """Returns the table, and the exit code."""
    ratios = {name: count / baseline[name] for name, count in ours.items() if name in baseline}
    lines = [f"{'ratio':>6}{'slotmesh':>10}{'baseline':>10}  instructions a request"]
    for name, count in ours.items():
        lines.append(f"{ratios[name]:6.2f}{count:10.0f}{baseline[name]:10.0f}  {name}"
                     if name in ratios else f"{'-':>6}{count:10.0f}{'-':>10}  {name}")
    above = [name for name, ratio in ratios.items() if ratio > RATIO_MAX]
    lines.append(f"{len(above)} of {len(ratios)} workloads are above {RATIO_MAX}")
    return "\n".join([*lines, *above]), 1 if above or not ratios else 0


def run(options: argparse.Namespace, settings: Settings, folder: str) -> int:
    """Returns the exit code, which is 1 if a workload has become more expensive."""
    if not shutil.which("valgrind"):
        raise SystemExit("this benchmark needs Debian's package valgrind")
    builds = contenders(settings, False, options.baseline or _server_of_last_release())
    with concurrent.futures.ThreadPoolExecutor() as pool:
        text, code = judge(*pool.map(lambda build: _count(build, folder), builds.values()))
    print(text)
    return code
