"""One writer for each shard of a cluster, and what a change of the cluster has cost them."""

import collections
import time
from collections.abc import Sequence

from harness.counting_client import CountingClient
from harness.machines import Endpoint
from harness.node import Node
from harness.slots import tag_of_each_slot
from harness.waits import wait_until

_WRITE_SECONDS = 30
_PAUSE_SECONDS = 0.01


class ShardWriters:
    """Writes during a `with` block. Each shard acknowledges a write before and after the block."""

    def __init__(self, nodes: Sequence[Node | Endpoint]) -> None:
        tags = tag_of_each_slot()
        slots = {primary[2]: first for first, _, primary, *_ in nodes[0].call("CLUSTER", "SLOTS")}
        self._clients = [CountingClient(nodes, f"{{{tags[slot]}}}:counter", _PAUSE_SECONDS)
                         for slot in slots.values()]

    def __enter__(self) -> "ShardWriters":
        for client in self._clients:
            client.start()
        self.await_writes()
        return self

    def __exit__(self, error: object, *unused: object) -> None:
        try:
            if error is None:
                self.await_writes()
        finally:
            for client in self._clients:
                client.stop()

    def await_writes(self) -> None:
        """Waits until each shard has acknowledged a write that was sent after this call."""
        since = time.monotonic()

        def has_written(client: CountingClient) -> bool:
            return len(client.acknowledged) >= 2 and client.acknowledged[-2] > since

        wait_until(lambda: all(map(has_written, self._clients)), _WRITE_SECONDS,
                   "each shard acknowledges writes")

    def acknowledged(self) -> int:
        return sum(len(client.values) for client in self._clients)

    def lost(self) -> int:
        return sum(client.lost() for client in self._clients)

    def errors(self) -> collections.Counter[str]:
        """Counts the error replies other than MOVED by their code, such as CLUSTERDOWN."""
        return sum((client.errors for client in self._clients), collections.Counter())

    def longest_pause(self, since: float = 0) -> float:
        """The most seconds between two acknowledgements of a shard, from that monotonic time on."""
        return max(client.longest_gap(since) for client in self._clients)
