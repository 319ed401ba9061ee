"""A client that follows redirects, and repeats a request until the cluster serves it."""

import collections
import functools
import itertools
import time
from collections.abc import Container
from typing import Any

from harness.machines import Endpoint
from harness.resp import Connection, RespError
from harness.waits import PATIENCE
from soak.account import UNDONE, Call

# The errors of a failover or a move. Any other error fails the test.
_TEMPORARY = {"CLUSTERDOWN", "LOADING", "MASTERDOWN", "NOREPLICAS", "TRYAGAIN"}
_SECONDS = 20 * PATIENCE
_RETRY_SECONDS = 0.05


class StartOver(Exception):
    """The request of a sequence that must stay on one node has met a failover or a move."""


class Client:
    """Belongs to one thread. Its requests must be idempotent."""

    def __init__(self, endpoints: list[Endpoint], removed: Container[str],
                 database: int = 0) -> None:
        """It avoids the addresses in `removed`, as a client does that follows the topology."""
        self._removed = removed
        self.retries: collections.Counter[str] = collections.Counter()  # By their cause.
        self._endpoints = {endpoint.address: endpoint for endpoint in endpoints}
        self._database = database
        self._routes: dict[str, str] = collections.defaultdict(
            itertools.cycle(self._endpoints).__next__)
        self._connections: dict[str, Connection] = {}

    def disconnect(self) -> None:
        while self._connections:
            self._connections.popitem()[1].close()

    def route(self, tag: str) -> Call:
        """Sends commands to the node that has last served this hash tag."""
        return functools.partial(self._call, tag)

    def pin(self, tag: str) -> Call:
        """Like route(), but raises StartOver instead of repeating a request."""
        return functools.partial(self._call, tag, repeats=False)

    def _call(self, tag: str, *words: object, repeats: bool = True) -> Any:
        deadline = time.monotonic() + _SECONDS
        importer = ""
        while True:
            address, asking, importer = importer or self._routes[tag], bool(importer), ""
            try:
                return self._send(address, asking, words)
            except (RespError, OSError) as error:
                cause = error.code if isinstance(error, RespError) else "closed"
                if cause == UNDONE:
                    raise
                # On the single port, a cursor ends when its database moves.
                if not repeats and "Cursor not found" in str(error):
                    cause = "cursor lost"
                expected = cause in {"MOVED", "ASK", "closed", "cursor lost", *_TEMPORARY}
                if not expected or time.monotonic() > deadline:
                    raise AssertionError(f"{address} fails {words[:2]}: {error}") from error
                self.retries[cause] += 1
                if cause == "MOVED":
                    self._routes[tag] = str(error).split()[2]
                elif cause == "ASK":
                    importer = str(error).split()[2]
                else:
                    del self._routes[tag]
                    time.sleep(_RETRY_SECONDS)
                if not repeats:
                    raise StartOver from error

    def _send(self, address: str, asking: bool, words: tuple[object, ...]) -> Any:
        if address in self._removed:
            raise ConnectionError("the node is no member")
        if address not in self._connections:
            connection = self._endpoints[address].connect(_SECONDS)
            connection.call("SELECT", self._database)
            self._connections[address] = connection
        try:
            if asking:
                self._connections[address].call("ASKING")
            return self._connections[address].call(*words)
        except OSError:
            self._connections.pop(address).close()
            raise
