"""Messages to a subscriber on another node: CPU time of all nodes, and latency on a quiet link.

PUBLISH reaches a subscriber on another primary, and SPUBLISH one on the publisher's replica. All
nodes share one core. The publishers and the subscriber have another.
"""

import argparse
import contextlib
import dataclasses
import os
import socket
import time
from collections.abc import Iterator

from benchmark.comparison import Comparison
from benchmark.contenders import contenders, cpu_seconds, formed, pinned
from benchmark.latency import percentiles
from benchmark.pipelined_load import Load
from harness.cluster import Cluster
from harness.node import Node
from harness.resp import encode
from harness.settings import Settings
from harness.slots import hash_slot

_CHANNEL = "channel"
_PAYLOAD = "m" * 100
_CLIENTS = 4
_PIPELINE = 32
# The publishers pause while more messages are undelivered, so that no server has to drop any.
_UNDELIVERED_MAX = 1024
# After the last delivery, the nodes without a subscriber get this long to catch up.
_SETTLE_SECONDS = 0.02
_QUIET_MESSAGES = 200
_QUIET_PAUSE_SECONDS = 0.005
_SILENCE_SECONDS_MAX = 60


@dataclasses.dataclass(frozen=True)
class _Case:
    sharded: bool
    primaries: int
    replicas: int  # Of each primary.

    def word(self, name: str) -> str:
        """The name of a command or of a reply, in its sharded form if that applies."""
        return f"s{name}" if self.sharded else name

    def __str__(self) -> str:
        return f"{self.word('publish').upper()}, {self.primaries * (1 + self.replicas)} nodes"


_CASES = (_Case(False, 2, 0), _Case(False, 3, 1), _Case(True, 1, 1), _Case(True, 3, 1))


class _Subscriber:
    """Counts messages by their bytes, since all are equal."""

    def __init__(self, case: _Case, node: Node) -> None:
        with contextlib.ExitStack() as stack:
            self._socket = stack.enter_context(
                socket.create_connection((node.host, node.port), _SILENCE_SECONDS_MAX))
            self._socket.sendall(encode([case.word("subscribe"), _CHANNEL]))
            with self._socket.makefile("rb") as lines:
                while (line := lines.readline()) != b":1\r\n":
                    if not line or line.startswith(b"-"):
                        raise AssertionError(f"{node} refused the subscription: {line!r}")
            stack.pop_all()
        self._message_bytes = len(encode([case.word("message"), _CHANNEL, _PAYLOAD]))
        self._buffer = bytearray(1 << 20)
        self._undelivered_bytes = 0

    def close(self) -> None:
        self._socket.close()

    def receive(self, published: int, undelivered_max: int = 0) -> None:
        """Expects `published` more messages, and reads until at most so many are undelivered."""
        self._undelivered_bytes += published * self._message_bytes
        while self._undelivered_bytes > undelivered_max * self._message_bytes:
            count = self._socket.recv_into(self._buffer)
            if count == 0:
                raise ConnectionError("the server closed the subscriber's connection")
            self._undelivered_bytes -= count


@dataclasses.dataclass(frozen=True)
class _Route:
    cluster: Cluster
    source: Node
    subscriber: _Subscriber
    request: bytes

    def cpu_us(self, seconds: float) -> float:
        """CPU time of all nodes for each message."""
        pipelines = [[self.request * _PIPELINE]] * _CLIENTS
        with contextlib.closing(Load(self.source.port, pipelines)) as load:
            before, end, total = cpu_seconds(*self.cluster.nodes), time.monotonic() + seconds, 0
            while time.monotonic() < end:
                published = load.run(0) * _PIPELINE
                self.subscriber.receive(published, _UNDELIVERED_MAX)
                total += published
            self.subscriber.receive(0)
            time.sleep(_SETTLE_SECONDS)
            return (cpu_seconds(*self.cluster.nodes) - before) / total * 1e6

    def quiet_latencies_us(self) -> list[float]:
        """For single messages, the time from the request until the subscriber has the message."""
        latencies = []
        with self.source.connect() as connection:
            for _ in range(_QUIET_MESSAGES):
                time.sleep(_QUIET_PAUSE_SECONDS)
                begin = time.perf_counter()
                connection.send_raw(self.request)
                self.subscriber.receive(1)
                latencies.append((time.perf_counter() - begin) * 1e6)
                connection.read()
        return latencies


@contextlib.contextmanager
def _route(case: _Case, settings: Settings, folder: str, core: int) -> Iterator[_Route]:
    with formed(settings, folder, case.primaries, case.replicas, pinned(core)) as cluster:
        owners = cluster.owners()
        source = cluster.node_of(owners[hash_slot(_CHANNEL)])
        if case.sharded:
            target = cluster.replica_of(source)
        else:
            target = cluster.node_of(next(port for port in owners.values() if port != source.port))
        request = encode([case.word("publish"), _CHANNEL, _PAYLOAD])
        with contextlib.closing(_Subscriber(case, target)) as subscriber:
            yield _Route(cluster, source, subscriber, request)


def run(options: argparse.Namespace, settings: Settings, folder: str) -> str:
    """The medians over the rounds. The servers take turns in each round."""
    table = Comparison(f"messages of {len(_PAYLOAD)} bytes, in us")
    servers = contenders(settings, not options.no_peer)
    os.sched_setaffinity(0, {options.client_core})
    for case in _CASES:
        with contextlib.ExitStack() as stack:
            routes = {name: stack.enter_context(_route(case, own, folder, options.server_core))
                      for name, own in servers.items()}
            for _ in range(options.rounds):
                for name, route in routes.items():
                    table.add(f"{case}: CPU a message", name, route.cpu_us(options.seconds))
                    quiet = percentiles(route.quiet_latencies_us())
                    for percent in (50, 99):
                        table.add(f"{case}: p{percent} on a quiet link", name, quiet[percent])
        print(f"measured {case}", flush=True)
    return table.text()
