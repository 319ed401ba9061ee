"""A load generator for several flows of pipelines, each at its own rate, in a child process.

As in benchmark.paced_load, a latency counts from the time at which the pipeline was due. This
generator also speaks TLS, never blocks in a send, and outlives its server. It takes errors and
redirections as replies.
"""

import dataclasses
import gc
import itertools
import math
import multiprocessing
import re
import select
import socket
import ssl
import time
from collections.abc import Mapping, Sequence
from multiprocessing.connection import Connection

from benchmark.paced_load import Sample
from benchmark.pipelined_load import MARKER, MARKER_REQUEST
from harness.process import die_with_parent

COUNTER = "{a}counter"  # In slot 15495, which never moves.
COUNTER_START = 10**12  # No other integer reply has 13 digits.
_COUNTER_REPLY = re.compile(rb":(\d{13})\r\n")
_TAIL_BYTES = 128  # Holds the replies from the counter's to the marker.
_WOULD_BLOCK = (BlockingIOError, ssl.SSLWantReadError, ssl.SSLWantWriteError)


@dataclasses.dataclass(frozen=True)
class Flow:
    pipelines: Sequence[Sequence[bytes]]  # Each is in parts, so that all can share their values.
    rate: float  # Pipelines a second. Infinity keeps all clients busy.
    clients: int = 1  # Each has at most one pipeline under way.


@dataclasses.dataclass
class Record:
    answered: list[Sample] = dataclasses.field(default_factory=list)
    unanswered: list[float] = dataclasses.field(default_factory=list)  # The due times.
    acknowledged: int = 0  # The counter's highest value in an answered pipeline.
    first_disconnect: float = math.inf

    def waits(self, begin: float, end: float) -> list[float]:
        """The seconds that pipelines have waited between these two times."""
        samples = self.answered + [(due, math.inf) for due in self.unanswered]
        return [min(due + latency, end) - max(due, begin)
                for due, latency in samples if due <= end and due + latency >= begin]


class _Client:
    def __init__(self, port: int, tls: ssl.SSLContext | None, record: Record) -> None:
        plain = socket.create_connection(("127.0.0.1", port))
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self._socket = tls.wrap_socket(plain, server_hostname="127.0.0.1") if tls else plain
        self._socket.setblocking(False)
        self.fileno = self._socket.fileno
        self._record = record
        self._tail = b""
        self.unsent = memoryview(b"")
        self.due: float | None = None  # Of the pipeline under way.
        self.connected = True

    def advance(self, readable: bool) -> None:
        try:
            if readable:
                self._receive()
            while self.unsent:
                self.unsent = self.unsent[self._socket.send(self.unsent):]
        except _WOULD_BLOCK:
            pass
        except OSError:
            self.connected = False
            self._record.first_disconnect = min(self._record.first_disconnect, time.monotonic())

    def _receive(self) -> None:
        data = self._socket.recv(1 << 16)
        if not data:
            raise ConnectionError("the server closed the connection")
        self._tail = (self._tail + data[-_TAIL_BYTES:])[-_TAIL_BYTES:]
        if self.due is not None and self._tail.endswith(MARKER + b"\r\n"):
            self._record.answered.append((self.due, time.monotonic() - self.due))
            if counter := _COUNTER_REPLY.search(self._tail):
                self._record.acknowledged = max(self._record.acknowledged, int(counter[1]))
            self.due, self._tail = None, b""


class _Sender:
    def __init__(self, port: int, tls: ssl.SSLContext | None, flow: Flow) -> None:
        self._record = Record()
        self._pipelines = itertools.cycle(flow.pipelines)
        self._interval = 1 / flow.rate
        self.clients = [_Client(port, tls, self._record) for _ in range(flow.clients)]
        self.due = 0.0

    def send_due(self) -> float:
        """Returns the time of the next send, which is infinity while all clients are busy."""
        for client in self.clients:
            if client.due is None:
                if self.due > time.monotonic():
                    return self.due
                client.due = self.due
                client.unsent = memoryview(b"".join((*next(self._pipelines), MARKER_REQUEST)))
                client.advance(readable=False)
                self.due += self._interval
        return math.inf

    def finish(self) -> Record:
        unsent = math.ceil((time.monotonic() - self.due) / self._interval) if self._interval else 0
        self._record.unanswered = [client.due for client in self.clients if client.due is not None]
        self._record.unanswered += [self.due + i * self._interval for i in range(unsent)]
        return self._record


def _generate(
    port: int, tls: ssl.SSLContext | None, flows: Mapping[str, Flow], parent: Connection
) -> None:
    die_with_parent()
    gc.disable()  # A collection would count as latency.
    senders = {name: _Sender(port, tls, flow) for name, flow in flows.items()}
    clients = [client for sender in senders.values() for client in sender.clients]
    for sender in senders.values():
        sender.due = time.monotonic()
    parent.send("connected")
    while True:
        wait = min(sender.send_due() for sender in senders.values()) - time.monotonic()
        busy = [client for client in clients if client.connected and client.due is not None]
        readable, writable, _ = select.select(
            [*busy, parent], [client for client in busy if client.unsent], [], min(max(wait, 0), 1))
        for client in busy:
            if client in readable or client in writable:
                client.advance(client in readable)
        if parent in readable:
            parent.recv()
            parent.send({name: sender.finish() for name, sender in senders.items()})
            return


class Generator:
    """Sends the flows until finish() or close(). It forks, so no other thread may be running."""

    def __init__(self, port: int, tls: ssl.SSLContext | None, flows: Mapping[str, Flow]) -> None:
        self._pipe, other_end = multiprocessing.Pipe()
        self._child = multiprocessing.get_context("fork").Process(
            target=_generate, args=(port, tls, flows, other_end))
        self._child.start()
        other_end.close()
        self._pipe.recv()

    def finish(self) -> dict[str, Record]:
        self._pipe.send("finish")
        return self._pipe.recv()

    def close(self) -> None:
        self._child.kill()
        self._child.join()
        self._pipe.close()
