"""A cluster client that writes new keys to one hash slot, and records the outcomes."""

import itertools
import threading
import time

from harness.resp import Connection, RespError

from fault_search.history import History, Write

_WRITES_PER_TIMEOUT = 10


class Writer(threading.Thread):
    """Follows MOVED. After any other failure, it asks the next of `addresses`.

    It reaches every host, so it fails only while no node takes writes for its slot.
    """

    def __init__(self, tag: str, addresses: list[str], node_timeout: float) -> None:
        super().__init__(daemon=True)
        self.tag = tag
        self.history = History()
        self._addresses = itertools.cycle(addresses)
        self._node_timeout = node_timeout
        self._connections: dict[str, Connection] = {}
        self._ending = threading.Event()

    def run(self) -> None:
        address = next(self._addresses)
        keys = (f"{{{self.tag}}}:{number}" for number in itertools.count())
        while not self._ending.wait(self._node_timeout / _WRITES_PER_TIMEOUT):
            address = self._write(address, next(keys))
        for connection in self._connections.values():
            connection.close()

    def stop(self) -> None:
        self._ending.set()
        self.join()

    def _write(self, address: str, key: str) -> str:
        """Returns the address for the next write."""
        history = self.history
        reply = self._call(address, "SET", key, key)
        if reply == "OK":
            history.writes.append(Write(key, time.monotonic(), address))
            return address
        if isinstance(reply, RespError) and reply.code == "MOVED":
            return str(reply).split()[-1]
        history.last_failure = f"{address}: {reply}"
        if isinstance(reply, RespError) and [address] == [w.address for w in history.writes[-1:]]:
            history.refusals.append((time.monotonic(), history.last_failure))
        if connection := self._connections.pop(address, None):
            connection.close()
        return next(self._addresses)

    def _call(self, address: str, *command: str) -> object:
        """The reply, or the OSError that prevented it."""
        try:
            if address not in self._connections:
                host, _, port = address.rpartition(":")
                self._connections[address] = Connection(int(port), host, self._node_timeout / 2)
            return self._connections[address].try_call(*command)
        except OSError as error:
            return error
