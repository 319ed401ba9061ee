"""The base class of the tests that have a model."""

from collections.abc import Callable
from typing import Any

from harness.backups import QUICK, BackupTest
from harness.node import Node
from harness.resp import Connection
from harness.single_port import Options
from harness.suite import slotmesh_only
from harness.waits import node_timeout
from search_model.client import Client
from search_model.model import LONG_TIMEOUT_MS, Model

# A busy machine causes neither a failover nor a timeout.
STEADY: Options = {**QUICK, "cluster-node-timeout": node_timeout(10_000),
                   "search-timeout": LONG_TIMEOUT_MS, "repl-diskless-sync-delay": 0}


def _connect(node: Node) -> Connection:
    return node.connect(timeout=60)


@slotmesh_only("its built-in search")
class SearchTest(BackupTest):
    def client(self, nodes: list[Node], connect: Callable[[Any], Connection] = _connect) -> Client:
        client = Client(nodes, connect)
        self.addCleanup(client.close)
        return client

    def model(self, nodes: list[Node], connect: Callable[[Any], Connection] = _connect) -> Model:
        """Half of the documents precede their index. The first node must be a primary."""
        model = Model(self.client(nodes, connect), self._testMethodName)
        model.fill(150)
        model.create_indexes(nodes[0])
        model.fill(150)
        return model

    def form_synced(self, shards: int, options: Options) -> list[Node]:
        """Each shard has a replica with all acknowledged writes. The primaries come first."""
        nodes = self.form(2 * shards, 1, {**options, "write-safety": "synced", "min-in-sync": 1})
        for primary in nodes[:shards]:
            primary.await_field("replication", "in_sync_copies", "2")
        return nodes

    def reshard(self, source: Node, target: Node, slots: int) -> None:
        self.tool("reshard", "--from", source.address, "--to", target.address, "--slots", slots,
                  "--yes")

    def open_slot(self, slot: int) -> tuple[Node, Node]:
        """Begins a key-by-key move to another primary. Returns the source and the target."""
        owners = self.cluster.wait_agreed(self.nodes)
        source = self.cluster.node_of(owners[slot])
        target = self.cluster.node_of(next(port for port in owners.values() if port != source.port))
        target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", source.node_id())
        source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", target.node_id())
        return source, target

    def migrate(self, source: Node, target: Node, keys: list[bytes], *options: str) -> None:
        source.call("MIGRATE", target.host, target.port, "", 0, LONG_TIMEOUT_MS, "REPLACE",
                    *options, "KEYS", *keys)

    def finish_move(self, slot: int, source: Node, target: Node) -> None:
        while keys := source.call("CLUSTER", "GETKEYSINSLOT", slot, 1):
            self.migrate(source, target, keys)
        for node in (target, source):
            node.call("CLUSTER", "SETSLOT", slot, "NODE", target.node_id())
