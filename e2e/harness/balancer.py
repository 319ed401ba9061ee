"""One address for several servers: a TCP load balancer on loopback, without health checks."""

import asyncio
import collections
import contextlib
import itertools
import threading
from collections.abc import Callable

from harness.ports import lease_port
from harness.wire_log import Conversation, WireLog

_HOST = "127.0.0.1"
_READ_BYTES = 1 << 16


class Balancer:
    """Gives each new connection to the next of `ports` that accepts it, until close().

    It passes bytes on unchanged, and closes each side when the other one closes. It runs in a
    thread of its own, which reports all traffic to `log`.
    """

    def __init__(self, ports: list[int], log: WireLog) -> None:
        self.ports = ports  # May be replaced at any time. Open connections stay.
        self._turns = itertools.count()
        self._log = log
        self._lease = lease_port()
        self.port: int = self._lease.port
        self._loop = asyncio.new_event_loop()
        self._server = self._loop.run_until_complete(
            asyncio.start_server(self._serve, _HOST, self.port)
        )
        self._thread = threading.Thread(target=self._loop.run_forever, daemon=True)
        self._thread.start()

    def close(self) -> None:
        asyncio.run_coroutine_threadsafe(self._end_connections(), self._loop).result()
        self._loop.call_soon_threadsafe(self._loop.stop)
        self._thread.join()
        self._loop.close()
        self._lease.release()

    async def _end_connections(self) -> None:
        self._server.close()
        tasks = asyncio.all_tasks() - {asyncio.current_task()}
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)

    async def _serve(self, requests: asyncio.StreamReader, client: asyncio.StreamWriter) -> None:
        ports = collections.deque(self.ports)
        ports.rotate(-next(self._turns))
        with contextlib.closing(client):
            for port in ports:
                try:
                    replies, server = await asyncio.open_connection(_HOST, port)
                except OSError:
                    continue
                with contextlib.closing(server):
                    await _join(self._log.open(port), (requests, server), (replies, client))
                return


_Direction = tuple[asyncio.StreamReader, asyncio.StreamWriter]


async def _join(conversation: Conversation, upward: _Direction, downward: _Direction) -> None:
    up = asyncio.create_task(_copy(*upward, conversation.on_requests))
    down = asyncio.create_task(_copy(*downward, conversation.on_replies))
    await asyncio.wait((up, down), return_when=asyncio.FIRST_COMPLETED)
    conversation.on_end(by_server=down.done())
    up.cancel()
    down.cancel()


async def _copy(
    source: asyncio.StreamReader, sink: asyncio.StreamWriter, observe: Callable[[bytes], None]
) -> None:
    """Returns when `source` ends. If `sink` has ended, the opposite direction notices that."""
    with contextlib.suppress(OSError):
        while data := await source.read(_READ_BYTES):
            observe(data)
            sink.write(data)
            with contextlib.suppress(OSError):
                await sink.drain()
