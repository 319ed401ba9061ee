"""A strict cluster client. It follows MOVED, and hides no other error by a retry."""

import random
from collections.abc import Callable
from typing import Any

from harness.resp import Connection, RespError
from harness.slots import hash_slot
from kube.login import Address, Login

_REDIRECTS_MAX = 1000


class Client:
    """Belongs to one thread. `seeds` returns the ready endpoints of the client service."""

    def __init__(self, seeds: Callable[[], list[Address]], login: Login, timeout: float) -> None:
        self._seeds, self._login, self._timeout = seeds, login, timeout
        self._connections: dict[Address, Connection] = {}
        self._ranges: list[Any] = []  # The last reply to CLUSTER SLOTS.

    def close(self) -> None:
        """The next call starts again from the seeds."""
        for connection in self._connections.values():
            connection.close()
        self._connections, self._ranges = {}, []

    def call(self, command: str, key: str, *arguments: object) -> Any:
        """Raises OSError or RespError."""
        try:
            return self._follow(self._owner(hash_slot(key)), command, key, *arguments)
        except (OSError, RespError):
            self.close()
            raise

    def _owner(self, slot: int) -> Address:
        if not self._ranges:
            if not (seeds := self._seeds()):
                raise ConnectionError("the service has no ready endpoint")
            self._ranges = self._ask(random.choice(seeds), "CLUSTER", "SLOTS")
        for first, last, primary, *_ in self._ranges:
            if first <= slot <= last:
                return primary[0].decode(), primary[1]
        raise ConnectionError(f"slot {slot} has no owner")

    def _follow(self, address: Address, *words: object) -> Any:
        for _ in range(_REDIRECTS_MAX):
            try:
                return self._ask(address, *words)
            except RespError as error:
                if error.code != "MOVED":
                    raise RespError(f"{error} (from {address[0]})") from None
                host, _, port = str(error).split()[2].rpartition(":")
            # That pod may restart before its name is the target of a redirection again.
            self._connections.pop(address).close()
            address = (host, int(port))
            self._ranges = self._ask(address, "CLUSTER", "SLOTS")
        raise ConnectionError("the redirections do not end")

    def _ask(self, address: Address, *words: object) -> Any:
        if address not in self._connections:
            self._connections[address] = self._login.connect(address, self._timeout)
        return self._connections[address].call(*words)
