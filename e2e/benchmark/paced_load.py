"""A load generator that sends pipelines at a fixed rate, whether or not the server keeps up.

A pipeline's latency counts from the time at which it was due. A stall of the server therefore
counts for every pipeline that it delays, and not only for those that were already sent.
"""

import collections
import gc
import itertools
import multiprocessing
import select
import socket
import time
from collections.abc import Sequence
from multiprocessing.connection import Connection
from pathlib import Path

from benchmark.pipelined_load import MARKER, MARKER_REQUEST
from harness.process import die_with_parent

_CLIENTS = 4
# Further pipelines wait in the generator. This bound keeps a send from blocking.
_UNANSWERED_MAX = 16
_SILENCE_SECONDS_MAX = 120

# When a pipeline was due, by time.monotonic(), and its latency in seconds.
Sample = tuple[float, float]


class _PacedClient:
    def __init__(self, port: int) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.unanswered: collections.deque[float] = collections.deque()  # The due times.
        self._tail = b""  # The last bytes received, since a read may end inside a marker.

    def fileno(self) -> int:
        return self.socket.fileno()

    def receive(self) -> list[Sample]:
        data = self.socket.recv(1 << 16)
        now = time.monotonic()
        if not data:
            raise ConnectionError("the server closed the connection")
        data = self._tail + data
        self._tail = data[1 - len(MARKER):]
        answered = (self.unanswered.popleft() for _ in range(data.count(MARKER)))
        return [(due, now - due) for due in answered]


def _generate(port: int, pipelines: Sequence[bytes], rate: float, parent: Connection) -> None:
    """Runs until the parent sends an end time. Then sends the parent all samples up to it."""
    die_with_parent()
    gc.disable()  # A collection would count as latency.
    # By default, the kernel may end each wait 50 us late.
    Path("/proc/self/timerslack_ns").write_text("1", encoding="ascii")
    clients = [_PacedClient(port) for _ in range(_CLIENTS)]
    requests = itertools.cycle(pipelines)
    samples: list[Sample] = []
    sent, due, end = 0, time.monotonic(), float("inf")
    while due < end or len(samples) < sent:
        client = clients[sent % _CLIENTS]
        may_send = due < end and len(client.unanswered) < _UNANSWERED_MAX
        wait = max(0.0, due - time.monotonic()) if may_send else _SILENCE_SECONDS_MAX
        readable = select.select([*clients, parent], [], [], wait)[0]
        if not readable and not may_send:
            raise TimeoutError("the server does not answer")
        for source in readable:
            if isinstance(source, _PacedClient):
                samples += source.receive()
            else:
                end = parent.recv()
        if may_send and time.monotonic() >= due:
            client.socket.sendall(next(requests) + MARKER_REQUEST)
            client.unanswered.append(due)
            sent += 1
            due += 1 / rate
    parent.send(samples)


class PacedLoad:
    """Sends `rate` pipelines a second from a child process, until finish() or close()."""

    def __init__(self, port: int, pipelines: Sequence[bytes], rate: float) -> None:
        self._pipe, other_end = multiprocessing.Pipe()
        self._child = multiprocessing.get_context("fork").Process(
            target=_generate, args=(port, pipelines, rate, other_end))
        self._child.start()
        other_end.close()

    def finish(self, begin: float) -> list[float]:
        """The latencies in seconds of the pipelines that were due from `begin` until now."""
        end = time.monotonic()
        self._pipe.send(end)
        return [latency for due, latency in self._pipe.recv() if begin <= due <= end]

    def close(self) -> None:
        self._child.kill()
        self._child.join()
        self._pipe.close()
