"""A large cluster of real processes beside Valkey's: forming, idling and a mass failover.

Both servers have the same node timeout. One cluster runs at a time, on all cores.
"""

import argparse
import contextlib
import os
import statistics
import tempfile
import time
from collections.abc import Callable, Iterator

from benchmark.comparison import Comparison
from benchmark.contenders import OURS, VALKEY, contenders, cpu_seconds
from benchmark.idle import SETTLE_SECONDS
from harness.large_cluster import LargeCluster, bus_frames
from harness.process import private_bytes
from harness.settings import Settings

_NODE_TIMEOUT_MS = 5000
_IDLE_SECONDS = 10


@contextlib.contextmanager
def _started(settings: Settings, folder: str, size: int) -> Iterator[LargeCluster]:
    options = {"cluster-node-timeout": _NODE_TIMEOUT_MS}
    cluster = LargeCluster(settings, tempfile.mkdtemp(dir=folder), size, options)
    with contextlib.closing(cluster):
        cluster.start()
        yield cluster


def _timed(action: Callable[..., object], *arguments: object) -> float:
    begin = time.monotonic()
    action(*arguments)
    return time.monotonic() - begin


def _idle(cluster: LargeCluster, name: str, table: Comparison, own: Comparison) -> None:
    leader = cluster.leader() if name == OURS else None
    time.sleep(SETTLE_SECONDS)
    frames = bus_frames(leader) if leader else 0
    before = {node: cpu_seconds(node) for node in cluster.nodes}
    time.sleep(_IDLE_SECONDS)
    used = {node: cpu_seconds(node) - cpu for node, cpu in before.items()}
    if leader:
        own.add("CPU of the leader for a frame, us", name,
                used[leader] / (bus_frames(leader) - frames) * 1e6)
    percents = [seconds / _IDLE_SECONDS * 100 for seconds in used.values()]
    table.add("idle, % of a core, mean", name, statistics.mean(percents))
    table.add("idle, % of a core, busiest node", name, max(percents))
    memory = statistics.mean(private_bytes(node.process.pid) for node in cluster.nodes)
    table.add("private memory, MB, mean", name, memory / 1e6)


def _replace_a_third(cluster: LargeCluster, with_leader: bool) -> float:
    cluster.write_everywhere()
    return _timed(cluster.replace, cluster.a_third(with_leader))


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    """The medians of --rounds. Each round forms slotmesh's cluster once with each tool."""
    servers = contenders(settings, with_peers=True)
    cli = os.path.join(os.path.dirname(servers[VALKEY].redis_binary), "valkey-cli")
    table = Comparison(f"a cluster of {options.nodes} nodes")
    own = Comparison("slotmesh alone")
    for _ in range(options.rounds):
        for name in (OURS,) if options.no_peer else (OURS, VALKEY):
            with _started(servers[name], folder, options.nodes) as cluster:
                formed = _timed(cluster.create, cli)
                _idle(cluster, name, table, own)
                replaced = _replace_a_third(cluster, with_leader=False)
            table.add("forming with valkey-cli, s", name, formed)
            table.add("replacing a third of the primaries, s", name, replaced)
            if name == OURS:
                with _started(settings, folder, options.nodes) as cluster:
                    formed = _timed(cluster.create)
                    cluster.write_everywhere()
                    backups = tempfile.mkdtemp(dir=folder)
                    for what, action in cluster.operations(cluster.nodes[-1], backups).items():
                        own.add(f"{what}, s", name, _timed(action))
                    replaced = _replace_a_third(cluster, with_leader=True)
            table.add("forming with the server's own tool, s", name, formed)
            table.add("replacing a third, with slotmesh's leader, s", name, replaced)
    return f"{table.text()}\n{own.text()}"
