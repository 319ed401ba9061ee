"""A client that counts up through failovers: what it was told, and when."""

import bisect
import collections
import itertools
import threading
import time

from harness.resp import RespError

KEY = "{w}:counter"


class CountingClient(threading.Thread):
    """Adds 1 again and again at whoever takes it, as a client that follows redirects does, and
    notes when each was acknowledged."""

    def __init__(self, nodes, key=KEY, pause_seconds=0.0):
        super().__init__(daemon=True)
        self.key = key
        self.pause_seconds = pause_seconds
        self.errors = collections.Counter()  # By their code, except MOVED.
        self.by_address = {node.address: node for node in nodes}
        self.at = nodes[0]
        self.acknowledged = []  # Times.
        self.values = []
        self.served_by = None  # Who acknowledged last.
        self.unknown = 0  # Connections that broke behind a request.
        self.ending = threading.Event()

    def run(self):
        connections = {}
        others = itertools.cycle(self.by_address.values())
        while not self.ending.wait(self.pause_seconds):
            try:
                if self.at.address not in connections:
                    connections[self.at.address] = self.at.connect(timeout=10)
                self.one(connections[self.at.address])
            except OSError:
                if self.at.address in connections:
                    self.unknown += 1
                    connections.pop(self.at.address).close()
                else:
                    self.at = next(others)
        for connection in connections.values():
            connection.close()

    def one(self, connection):
        reply = connection.try_call("INCR", self.key)
        if not isinstance(reply, RespError):
            self.acknowledged.append(time.monotonic())
            self.values.append(reply)
            self.served_by = self.at
        elif reply.code == "MOVED":
            self.at = self.by_address[str(reply).split()[2]]
        else:
            self.errors[reply.code] += 1

    def lost(self):
        """The acknowledged increments that a later reply lacks."""
        return sum(max(before + 1 - after, 0) for before, after in itertools.pairwise(self.values))

    def stop(self):
        self.ending.set()
        self.join(20)

    def longest_gap(self, since):
        first = max(bisect.bisect_left(self.acknowledged, since) - 1, 0)
        times = self.acknowledged[first:]
        return max(after - before for before, after in itertools.pairwise(times))
