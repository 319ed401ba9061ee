"""A load generator that sends encoded pipelines, and never parses a reply.

Each pipeline ends with an ECHO of a marker. A client sends its next pipeline when the bytes that it
has received end with that marker.
"""

import itertools
import select
import socket
import time
from collections.abc import Sequence

from harness.resp import encode

MARKER = b"end of the pipeline"
MARKER_REQUEST: bytes = encode(["ECHO", MARKER])
_MARKER_REPLY = MARKER + b"\r\n"
_BUFFER_BYTES = 1 << 20
_SILENCE_MS_MAX = 120_000


class _Client:
    def __init__(self, port: int, pipelines: Sequence[bytes]) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port))
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket.setblocking(False)
        self.pipelines = itertools.cycle([memoryview(one + MARKER_REQUEST) for one in pipelines])
        self.unsent = memoryview(b"")
        self.tail = b""  # The last bytes received, since a read may end inside the marker.


class Load:
    """One connection for each list of pipelines. A connection repeats its list in order."""

    def __init__(self, port: int, pipelines: Sequence[Sequence[bytes]]) -> None:
        clients = [_Client(port, own) for own in pipelines]
        self._clients = {client.socket.fileno(): client for client in clients}
        self._buffer = memoryview(bytearray(_BUFFER_BYTES))
        self._poll = select.poll()
        for descriptor in self._clients:
            self._poll.register(descriptor, select.POLLIN)

    def close(self) -> None:
        for client in self._clients.values():
            client.socket.close()

    def send_once(self, requests: Sequence[bytes]) -> None:
        """Sends each connection its element of `requests`, and waits for all replies."""
        self._exchange([memoryview(own + MARKER_REQUEST) for own in requests], 0.0)

    def run(self, seconds: float) -> int:
        """Keeps all connections busy for `seconds`, and waits for the last replies.

        Returns the number of pipelines. Each connection sends at least one.
        """
        first = [next(client.pipelines) for client in self._clients.values()]
        return self._exchange(first, time.monotonic() + seconds)

    def _exchange(self, first: Sequence[memoryview], end: float) -> int:
        for client, pipeline in zip(self._clients.values(), first, strict=True):
            self._send(client, pipeline)
        sent = waiting = len(first)
        while waiting:
            events = self._poll.poll(_SILENCE_MS_MAX)
            if not events:
                raise TimeoutError("the server does not answer")
            for descriptor, event in events:
                client = self._clients[descriptor]
                if event == select.POLLOUT:
                    self._send(client, client.unsent)
                elif self._receive(client):
                    if time.monotonic() < end:
                        self._send(client, next(client.pipelines))
                        sent += 1
                    else:
                        waiting -= 1
        return sent

    def _send(self, client: _Client, data: memoryview) -> None:
        rest = data[client.socket.send(data):]
        if rest or client.unsent:
            self._poll.modify(client.socket, select.POLLIN | (select.POLLOUT if rest else 0))
            client.unsent = rest

    def _receive(self, client: _Client) -> bool:
        """Reads once. Returns true if the pipeline's last reply has arrived."""
        count = client.socket.recv_into(self._buffer)
        if count == 0:
            raise ConnectionError("the server closed the connection")
        length = len(_MARKER_REPLY)
        client.tail = (client.tail + self._buffer[max(0, count - length):count])[-length:]
        return client.tail == _MARKER_REPLY
