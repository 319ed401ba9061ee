"""The cluster of one sequence, its acknowledged writes, and the faults that it can suffer."""

import contextlib
import itertools
import os
import shutil
import time
from collections.abc import Callable

from harness.cluster import Cluster
from harness.node import HostNode, Node
from harness.on_call import Operator
from harness.process import attempt
from harness.resp import RespError
from harness.settings import Settings
from harness.slots import tag_of_each_slot
from harness.waits import node_timeout, wait_until

# Long enough for a few commands to run before the members notice a death.
NODE_TIMEOUT_MS = int(node_timeout(2000))
OPTIONS = {
    "appendonly": "yes",
    "appendfsync": "always",
    "write-safety": "synced",
    "min-in-sync": 1,
    "cluster-node-timeout": NODE_TIMEOUT_MS,
    "cluster-allow-replica-migration": "no",
}
_TAGS = tag_of_each_slot()
_KEYS_MAX = 1000


class Site:
    """Three synced shards with a replica each. Faults hit the shard of `primary`.

    `required` has the acknowledged keys of which a copy has survived all injected faults.
    """

    def __init__(self, settings: Settings, folder: str) -> None:
        self.settings, self.folder = settings, folder
        self.operator = Operator(settings, folder)
        self.nodes: list[Node] = []
        self.frozen: set[Node] = set()
        self.lost: set[Node] = set()
        self.required: set[bytes] = set()
        self._last_seen: dict[Node, set[bytes]] = {}
        self._numbers = itertools.count()

    def form(self) -> None:
        self.cluster = Cluster.of(self.settings, [self.fresh() for _ in range(6)])
        self.cluster.form(1)
        owners = self.cluster.owners()
        self.slots = (0, 8000, 16000)
        primaries = [self.cluster.node_of(owners[slot]) for slot in self.slots]
        self.primary, self.other, self.third = primaries
        self.replicas = [self.cluster.replica_of(self.primary)]
        self.other_replica = self.cluster.replica_of(self.other)
        for node, slot in zip(primaries, self.slots, strict=True):
            self.write(node, slot)

    def close(self) -> None:
        for node in self.nodes:
            node.release()

    def fresh(self) -> Node:
        node = HostNode(self.settings, self.folder, "127.0.0.1", OPTIONS)
        self.nodes.append(node)
        node.start()
        return node

    def awake(self) -> list[Node]:
        return [node for node in self.nodes if node.is_running() and node not in self.frozen]

    def tool(self, *words: object, node: Node | None = None) -> tuple[int, str]:
        return attempt(self.settings.cli_binary, *words, "--node", (node or self.other).address)

    def members(self, observer: Node | None = None) -> dict[int, list[str]]:
        """The words of each line of CLUSTER NODES, by client port."""
        text = (observer or self.other).call("CLUSTER", "NODES").decode()
        lines = [line.split() for line in text.splitlines()]
        return {int(words[1].split("@")[0].rpartition(":")[2]): words for words in lines}

    def id_of(self, node: Node) -> str:
        """Also for a node that does not answer. All zeros if it is no member."""
        return self.members().get(node.port, ["0" * 40])[0]

    def write(self, node: Node, slot: int) -> None:
        """Only an acknowledged key is required later."""
        with contextlib.suppress(RespError, OSError), node.connect(timeout=10) as connection:
            for _ in range(3):
                key = f"{{{_TAGS[slot]}}}{next(self._numbers)}".encode()
                connection.call("SET", key, "1")
                self.required.add(key)

    def keys_on(self, node: Node) -> set[bytes]:
        """For a stopped node, the keys that it had when it stopped."""
        if node in self.awake():
            self._last_seen[node] = wait_until(lambda: [{
                key for slot in self.slots
                for key in node.call("CLUSTER", "GETKEYSINSLOT", slot, _KEYS_MAX)
            }], 10, f"{node} lists its keys")[0]
        return self._last_seen.get(node, set())

    def note_survivors(self) -> None:
        """Call after a fault that may have taken the last copy of some keys."""
        kept = [self.keys_on(node) for node in self.nodes if node not in self.lost]
        self.required &= set().union(*kept)

    def kill(self, node: Node) -> None:
        self.keys_on(node)
        self.frozen.discard(node)
        node.kill()

    def lose(self, node: Node) -> None:
        self.kill(node)
        self.lost.add(node)
        self.note_survivors()

    def empty(self, node: Node) -> None:
        if node in self.lost:
            return
        self.kill(node)
        shutil.rmtree(os.path.join(node.folder, "appendonlydir"), ignore_errors=True)
        node.start()
        self.note_survivors()

    def freeze(self, node: Node) -> None:
        if node in self.awake():
            self.keys_on(node)
            node.process.pause()
            self.frozen.add(node)

    def revive(self, node: Node) -> bool:
        """Starts or thaws the node. False if it runs already, or is lost for good."""
        if node in self.lost or node in self.awake():
            return False
        if node in self.frozen:
            self.frozen.remove(node)
            node.process.resume()
        else:
            node.start()
        return True


def _second_replica(site: Site) -> Node:
    node = site.fresh()
    code, output = site.tool("add-node", node.address, "--replica-of", site.primary.address)
    assert code == 0, output
    site.replicas.append(node)
    return node


def _stale_replica(site: Site) -> None:
    stale = _second_replica(site)
    stale.call("CONFIG", "SET", "masterauth", "wrong")
    stale.call("CLIENT", "KILL", "TYPE", "master")
    site.write(site.primary, site.slots[0])


def _no_replica(site: Site) -> None:
    code, output = site.tool("remove-node", site.replicas[0].address)
    assert code == 0, output
    wait_until(lambda: site.replicas[0].call("DBSIZE") == 0, 10, "it has dropped its copy")


def _unfilled_replica(site: Site) -> None:
    """The only replica comes from another shard, and waits for its full sync."""
    _no_replica(site)
    site.primary.call("CONFIG", "SET", "repl-diskless-sync-delay", 600)
    site.other_replica.call("CLUSTER", "REPLICATE", site.primary.node_id())
    site.replicas.insert(0, site.other_replica)


def _foreign_member(site: Site) -> None:
    """A member of another formed cluster stands among the nodes that commands may name."""
    foreign = [site.fresh(), site.fresh()]
    Cluster.of(site.settings, foreign).form()
    site.replicas.append(foreign[0])


def await_detection() -> None:
    time.sleep(1.5 * NODE_TIMEOUT_MS / 1000)


# The shapes of the shard before any fault.
SHAPES: dict[str, Callable[[Site], object]] = {
    "one replica": lambda site: None,
    "two replicas": _second_replica,
    "a stale replica": _stale_replica,
    "a removed replica": _no_replica,
    "an unfilled replica": _unfilled_replica,
    "a foreign node": _foreign_member,
}
FAULTS: dict[str, Callable[[Site, Node], None]] = {
    "kill": Site.kill,
    "lose": Site.lose,
    "freeze": Site.freeze,
    "empty": Site.empty,
}
