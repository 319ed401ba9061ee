"""Uneven data and traffic, and the base class of the tests that look at them."""

import collections
import contextlib
import threading
from collections.abc import Iterable, Iterator, Sequence

from harness.cluster import Cluster
from harness.node import Node
from harness.resp import Connection, RespError
from harness.shared_config import SharedConfigTest
from harness.slots import hash_slot

Command = Sequence[object]  # Its second word is its key.
_BATCH = 1000


def by_owner(cluster: Cluster, commands: Iterable[Command]) -> dict[Node, list[Command]]:
    owners = cluster.owners(next(node for node in cluster.nodes if node.is_running()))
    nodes = {node.port: node for node in cluster.nodes}
    routed = collections.defaultdict(list)
    for command in commands:
        routed[nodes[owners[hash_slot(command[1])]]].append(command)
    return routed


def send_all(cluster: Cluster, commands: Iterable[Command]) -> None:
    """Sends each command to the owner of its key."""
    for node, own in by_owner(cluster, commands).items():
        with node.connect() as connection:
            for start in range(0, len(own), _BATCH):
                replies = connection.pipeline(own[start:start + _BATCH])
                assert not any(isinstance(reply, RespError) for reply in replies), replies[:3]


def keys_of(cluster: Cluster, node: Node, count: int, prefix: str = "key:") -> list[str]:
    """Names whose slots the node owns."""
    owners = cluster.owners()
    names = (f"{prefix}{number}" for number in range(100 * count))
    own = (name for name in names if owners[hash_slot(name)] == node.port)
    return [next(own) for _ in range(count)]


@contextlib.contextmanager
def repeated(cluster: Cluster, commands: Sequence[Command], pause: float = 0.02) -> Iterator[None]:
    """Sends the commands again and again, and follows their slots when they move."""
    stop = threading.Event()

    def repeat(connections: dict[Node, Connection]) -> None:
        routed = by_owner(cluster, commands)
        while not stop.wait(pause):
            replies = [one for node in routed for one in connections[node].pipeline(routed[node])]
            if any(isinstance(reply, RespError) for reply in replies):
                routed = by_owner(cluster, commands)

    with contextlib.ExitStack() as stack:
        running = (node for node in cluster.nodes if node.is_running())
        thread = threading.Thread(
            target=repeat, args=({node: stack.enter_context(node.connect()) for node in running},))
        thread.start()
        stack.callback(thread.join)
        stack.callback(stop.set)
        yield


class SkewedTest(SharedConfigTest):
    def fill(self, node: Node, count: int, size: int, prefix: str = "key:") -> list[str]:
        """Gives one node `count` strings of `size` bytes, and returns their names."""
        names = keys_of(self.cluster, node, count, prefix)
        send_all(self.cluster, (("SET", name, "x" * size) for name in names))
        return names

    def narrow(self, *words: object, code: int = 0) -> str:
        """Runs the tool, whose text must be printable and fit 80 columns."""
        output = self.tool(*words, code=code)
        unfit = [line for line in output.splitlines() if len(line) > 80 or not line.isprintable()]
        self.assertEqual(unfit, [])
        return output
