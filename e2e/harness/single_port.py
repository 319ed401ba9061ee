"""Clusters whose nodes listen on a single port, and connections to it.

The methods of Node (call, connect, info) still use the ordinary port.
"""

import json
from typing import Any, ClassVar

from harness.cluster import Cluster
from harness.node import Node, fields
from harness.ports import SINGLE_PORT_OFFSET
from harness.process import run
from harness.resp import Connection
from harness.settings import Settings
from harness.suite import E2eTest, slotmesh_only
from harness.waits import SLOWNESS, retry_unless, wait_until

Options = dict[str, object]
SETTLE_SECONDS = 30


class SinglePortNode(Node):
    """A cluster node with the directive `single-port`."""

    def __init__(self, settings: Settings, folder: str, options: Options | None = None) -> None:
        super().__init__(settings, folder, options)
        self.single_port: int = self.port + SINGLE_PORT_OFFSET
        self.options.setdefault("single-port", self.single_port)

    def connect_single(
        self, database: int = 0, protocol: int = 2, timeout: float = 60.0
    ) -> Connection:
        """A connection to the single port that has selected the whole database `database`."""
        connection = Connection(self.single_port, self.host, timeout * SLOWNESS, protocol)
        if database != 0:
            connection.call("SELECT", database)
        return connection

    def call_single(self, *arguments: object, database: int = 0) -> Any:
        """Runs one command on a new connection to the single port. Raises error replies."""
        with self.connect_single(database) as connection:
            return connection.call(*arguments)

    def info_single(self, *sections: str) -> dict[str, str]:
        """The fields of INFO as a client of the single port sees them."""
        return dict(fields(self.call_single("INFO", *sections)))

    def is_primary(self) -> bool:
        return bool(self.info("replication")["role"] == "master")


class SinglePortCluster(Cluster):
    """A cluster of SinglePortNodes, with the commands of `slotmesh database`."""

    nodes: list[SinglePortNode]

    def __init__(
        self, settings: Settings, folder: str, size: int = 3, options: Options | None = None
    ) -> None:
        super().__init__(settings, folder, size, options, lambda _, *rest: SinglePortNode(*rest))

    def running(self) -> list[SinglePortNode]:
        return [node for node in self.nodes if node.is_running()]

    def primaries(self) -> list[SinglePortNode]:
        """The running nodes that are primaries now."""
        return [node for node in self.running() if node.is_primary()]

    def await_replica(self, primary: Node) -> Node:
        """Waits until the only replica of `primary` is connected and in sync, and returns it."""

        # After a hand-over, the former primary counts as in sync before it has connected.
        def in_sync() -> Node | None:
            replica = self.replica_of(primary)
            connected = replica.info("replication").get("master_link_status") == "up"
            copies = primary.info("replication").get("in_sync_copies")
            return replica if connected and copies == "2" else None

        found: Node = wait_until(in_sync, SETTLE_SECONDS, f"{primary} has a replica in sync")
        return found

    def database(self, *arguments: object, check: bool = True) -> str:
        """Runs `slotmesh database ARGUMENTS` against a running node, and returns its output."""
        words = [self.settings.cli_binary, "database", *arguments]
        return str(run([*words, "--node", self.running()[0].address], check=check))

    def create_database(self, number: int, on: Node, *options: object) -> None:
        self.database("create", number, "--on", on.address, *options)

    def move_database(self, number: int, to: Node, *options: object) -> None:
        """Returns when the move has ended."""
        self.database("move", number, "--to", to.address, *options)

    def databases(self) -> list[dict[str, Any]]:
        """The rows of `slotmesh database list`."""
        return list(json.loads(self.database("list", "-o", "json"))["databases"])

    def owner_of(self, number: int, user: str = "") -> SinglePortNode:
        """The primary of the database's shard. Waits while no running node is listed as that."""

        def owner() -> SinglePortNode | None:
            rows = {(row["number"], row.get("user", "")): row for row in self.databases()}
            retry_unless((number, user) in rows, rows)
            address = rows[number, user]["address"]
            return next((node for node in self.primaries() if node.address == address), None)

        found: SinglePortNode = wait_until(owner, SETTLE_SECONDS, f"database {number} has an owner")
        return found


@slotmesh_only("other servers have no single port")
class SinglePortTest(E2eTest):
    """A class whose tests share a formed SinglePortCluster. The first nodes are the primaries."""

    primaries = 3
    replicas = 0  # Of each primary.
    options: ClassVar[Options] = {}
    settings: Settings
    folder: str
    cluster: SinglePortCluster

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        size = cls.primaries * (1 + cls.replicas)
        cls.cluster = SinglePortCluster(cls.settings, cls.folder, size, cls.options)
        cls.addClassCleanup(cls.cluster.close)
        cls.cluster.start()
        cls.cluster.form(cls.replicas)

    def connect(self, node: SinglePortNode, database: int = 0, protocol: int = 2) -> Connection:
        """A connection to the node's single port. It stays open until the test ends."""
        connection = node.connect_single(database, protocol)
        self.addCleanup(connection.close)
        return connection
