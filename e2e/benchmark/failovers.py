"""For how long nobody takes writes when a shard's primary changes, and what synced writes cost."""

import argparse
import itertools
import os
import statistics
import threading
import time

from harness.cluster import Cluster
from harness.counting_client import CountingClient
from harness.node import Node
from harness.resp import Connection
from harness.settings import Settings
from harness.synced_shard import form_shard
from harness.waits import wait_until

_TIMEOUT_MS = 500
_QUIET_SECONDS = 0.5
_SERVES_SECONDS = 30
_MODES = ("async", "synced")


class Pulse:
    """Writes to all nodes all the time, and notes when a write was acknowledged."""

    def __init__(self, nodes: list[Node]) -> None:
        self.times: list[float] = []
        self._ending = threading.Event()
        self._threads = [threading.Thread(target=self._run, args=(node,)) for node in nodes]
        for thread in self._threads:
            thread.start()

    def _run(self, node: Node) -> None:
        while not self._ending.is_set():
            try:
                with Connection(node.port, node.host, timeout=1) as connection:
                    while not self._ending.wait(0.005):
                        if connection.try_call("SET", "{w}:pulse", "1") == "OK":
                            self.times.append(time.monotonic())
            except OSError:
                self._ending.wait(0.01)

    def outage_since(self, begin: float) -> float:
        """The longest time without an acknowledgement since then, in seconds."""
        times = [begin, *sorted(at for at in self.times if at > begin)]
        return max(after - before for before, after in itertools.pairwise(times))

    def stop(self) -> None:
        self._ending.set()
        for thread in self._threads:
            thread.join()


def _await_copies(nodes: list[Node]) -> Node:
    """The primary, once all nodes are in sync."""

    def whole() -> Node | None:
        for node in nodes:
            if node.info("replication").get("in_sync_copies") == str(len(nodes)):
                return node
        return None

    return wait_until(whole, _SERVES_SECONDS, "all nodes are in sync")


def _kills(nodes: list[Node], rounds: int) -> list[float]:
    """Seconds without writes after each kill -9 of the primary."""
    pulse = Pulse(nodes)
    outages = []
    try:
        for _ in range(rounds):
            primary = _await_copies(nodes)
            time.sleep(_QUIET_SECONDS)
            begin = time.monotonic()
            primary.kill()
            time.sleep(3 * _TIMEOUT_MS / 1000)
            back = time.monotonic()
            primary.start()
            wait_until(lambda back=back: pulse.times and pulse.times[-1] > back, _SERVES_SECONDS,
                       "writes go on")
            outages.append(pulse.outage_since(begin))
    finally:
        pulse.stop()
    return outages


def _handovers(nodes: list[Node], rounds: int) -> list[float]:
    """Seconds without writes at each CLUSTER FAILOVER."""
    primary = _await_copies(nodes)
    client = CountingClient([primary, *(node for node in nodes if node is not primary)])
    client.start()
    pauses = []
    try:
        wait_until(lambda: client.values, _SERVES_SECONDS, "writes flow")
        for _ in range(rounds):
            primary = _await_copies(nodes)
            successor = next(node for node in nodes if node is not primary)
            begin = time.monotonic()
            successor.call("CLUSTER", "FAILOVER")
            wait_until(lambda node=successor: client.served_by is node, _SERVES_SECONDS,
                       "the client follows")
            _await_copies(nodes)
            pauses.append(client.longest_gap(begin))
    finally:
        client.stop()
    return pauses


def _write_rates(nodes: list[Node]) -> str:
    with _await_copies(nodes).connect() as connection:
        begin = time.monotonic()
        for _ in range(20):
            connection.pipeline([("INCR", "{w}:n")] * 500)
        piped = time.monotonic() - begin
        begin = time.monotonic()
        for _ in range(500):
            connection.call("INCR", "{w}:n")
        single = time.monotonic() - begin
    return f"{10000 / piped:.0f} writes/s in pipelines of 500, {single * 2:.2f} ms alone"


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    """All of them, one line a figure."""
    lines = [f"a primary and two replicas, node timeout {_TIMEOUT_MS} ms; seconds without writes"]
    for mode in _MODES:
        cluster = Cluster(settings, os.path.join(folder, mode), 3, {
            "cluster-node-timeout": str(_TIMEOUT_MS),
            "write-safety": mode,
        })
        try:
            cluster.start()
            form_shard(cluster, 3)
            lines.append(f"{mode}: {_write_rates(cluster.nodes)}")
            for what, measure in (("kill -9", _kills), ("CLUSTER FAILOVER", _handovers)):
                times = measure(cluster.nodes, options.rounds)
                lines.append(f"{mode}, {what}: {statistics.median(times):.2f} (median), "
                             f"{min(times):.2f} to {max(times):.2f}")
        finally:
            cluster.close()
        print(f"measured {mode}", flush=True)
    return "\n".join(["", *lines])
