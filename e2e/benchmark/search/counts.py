"""Counts at all nodes of three shards with replicas, while slots move and primaries change."""

import argparse
import collections
import concurrent.futures
import contextlib
import itertools
import threading
import time

from benchmark.measure import fill
from benchmark.search.corpus import CREATE, TAGS, Corpus, search
from harness.cluster import FORM_SECONDS, Cluster
from harness.node import Node
from harness.resp import RespError
from harness.settings import Settings
from harness.slots import hash_slot
from harness.waits import wait_until

_SHARDS = 3
_ANSWERS_MIN = 10_000
_RECONNECT_SECONDS = 0.05
_PAUSE_SECONDS = 0.001


def _primaries(cluster: Cluster) -> list[Node]:
    return [cluster.node_of(port) for port in sorted(set(cluster.owners().values()))]


def _await_replicas(cluster: Cluster) -> None:
    cluster.wait_healthy()
    wait_until(lambda: all(node.call("DBSIZE") == cluster.replica_of(node).call("DBSIZE")
                           for node in _primaries(cluster)), FORM_SECONDS, "replicas have all keys")
    for node in _primaries(cluster):
        cluster.replica_of(node).await_link()


def _fill(cluster: Cluster, documents: int) -> None:
    owners, writes = cluster.owners(), Corpus().writes(range(documents))
    while batch := list(itertools.islice(writes, 10_000)):
        by_port = collections.defaultdict(list)
        for write in batch:
            by_port[owners[hash_slot(write[1])]].append(write)
        for port, own in by_port.items():
            fill(port, iter(own))
    _await_replicas(cluster)


def _disturb(cluster: Cluster) -> None:
    """Moves slots atomically and key by key, hands a shard over, and kills a primary."""
    first, second, third = _primaries(cluster)
    cluster.reshard(first, second, 500)
    cluster.reshard(second, first, 500)
    cluster.redis_cli("--cluster", "reshard", first.address, "--cluster-from", second.node_id(),
                      "--cluster-to", third.node_id(), "--cluster-slots", 20, "--cluster-yes")
    _await_replicas(cluster)
    successor = cluster.replica_of(first)
    successor.call("CLUSTER", "FAILOVER")
    successor.await_field("replication", "role", "master")
    _await_replicas(cluster)
    successor = cluster.replica_of(third)
    third.kill()
    successor.await_field("replication", "role", "master")
    third.start()
    _await_replicas(cluster)


def _ask(node: Node, documents: int, outcomes: list[str], done: threading.Event) -> None:
    tags = itertools.cycle(range(TAGS))
    while not done.wait(_RECONNECT_SECONDS):
        # A killed node refuses connections.
        with contextlib.suppress(ConnectionError), node.connect() as connection:
            while not done.wait(_PAUSE_SECONDS):
                tag = next(tags)
                reply = connection.try_call(*search(f"@tag:{{t{tag}}}", "LIMIT", 0, 0))
                right = reply == [len(range(tag, documents, TAGS))]
                outcomes.append(f"error {reply}" if isinstance(reply, RespError)
                                else "right" if right else "wrong")


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    outcomes: list[str] = []
    done = threading.Event()
    with (contextlib.closing(Cluster(settings, folder, 2 * _SHARDS)) as cluster,
          concurrent.futures.ThreadPoolExecutor(len(cluster.nodes)) as pool):
        cluster.start()
        cluster.form(replicas=1)
        cluster.nodes[0].call(*CREATE)
        _fill(cluster, options.keys)
        askers = [pool.submit(_ask, node, options.keys, outcomes, done) for node in cluster.nodes]
        rounds, begin = 0, time.monotonic()
        try:
            while (outcomes.count("right") + outcomes.count("wrong") < _ANSWERS_MIN
                   and not any(asker.done() for asker in askers)):
                _disturb(cluster)
                rounds += 1
        finally:
            done.set()
        for asker in askers:
            asker.result()
    counts = {"wrong": 0, **collections.Counter(outcomes)}
    return "\n".join([f"\ncounts during {3 * rounds} reshards and {2 * rounds} failovers, "
                      f"in {time.monotonic() - begin:.0f} s",
                      *(f"{count:7} {outcome}" for outcome, count in counts.items())])
