"""FalkorDB and RediSearch, as their packages have them, keep their data in a cluster."""

import os
import threading
import unittest
from typing import Any

from harness.cluster import Cluster
from harness.node import Node
from harness.resp import Connection, RespError
from harness.settings import E2E, Settings
from harness.slot_moves import await_move, begin_move
from harness.slots import hash_slot
from harness.suite import E2eTest, slotmesh_only
from harness.waits import wait_until

FALKORDB = os.path.join(E2E, "clients/node_modules/@falkordblite/linux-x64/bin/falkordb.so")
REDISEARCH = "/usr/lib/redis/modules/redisearch.so"
SLOT = hash_slot("{a}")
FIRST_RECORDS = 1000
WAITS = "not performing GC"  # RediSearch logs this while the server is loading.


class Graph:
    """Records are the nodes of one graph. A save splits it into temporary keys of 300 nodes."""

    loadmodule = (FALKORDB, "VKEY_MAX_ENTITY_COUNT", "300", "THREAD_COUNT", "2")
    own_keys = (b"{a}", b"telemetry{a}", b"telemetry{{a}}")

    def create(self, connection: Connection, count: int) -> None:
        query = f"UNWIND range(0, {count - 1}) AS n CREATE (:P {{n: n}})"
        connection.call("GRAPH.QUERY", "{a}", query)

    def add(self, connection: Connection, number: int) -> None:
        connection.call("GRAPH.QUERY", "{a}", f"CREATE (:P {{n: {number}}})")

    def read(self, connection: Connection) -> list[int]:
        rows = connection.call("GRAPH.RO_QUERY", "{a}", "MATCH (p:P) RETURN collect(p.n)")[1]
        return [int(number) for number in rows[0][0].strip(b"[]").split(b",")]

    def is_stray(self, key: bytes) -> bool:
        return key not in self.own_keys


class Index:
    """Records are the documents of one index, whose terms are keys too."""

    loadmodule = (REDISEARCH,)

    def create(self, connection: Connection, count: int) -> None:
        connection.call("FT.CREATE", "{a}", "SCHEMA", "text", "TEXT", "n", "NUMERIC")
        for number in range(count):
            self.add(connection, number)

    def add(self, connection: Connection, number: int) -> None:
        fields = ("text", f"common word{number % 50}", "n", number)
        connection.call("FT.ADD", "{a}", f"{{a}}{number}", 1, "FIELDS", *fields)

    def read(self, connection: Connection) -> list[int]:
        query = ("common @n:[0 +inf]", "NOCONTENT", "LIMIT", 0, 1_000_000)
        return [int(name[3:]) for name in connection.call("FT.SEARCH", "{a}", *query)[1:]]

    def is_stray(self, key: bytes) -> bool:
        return b"{a}" not in key


class ModuleNode(Node):
    def __init__(self, settings: Settings, folder: str, data: Graph | Index) -> None:
        super().__init__(settings, folder)
        self._loadmodule = data.loadmodule

    def command(self) -> list[str]:
        words = ["--enable-debug-command", "yes", "--loadmodule", *self._loadmodule]
        return [*super().command(), *words]


class Writer(threading.Thread):
    """Adds records without a pause, and follows redirections. Any other error ends it."""

    def __init__(self, data: Graph | Index, cluster: Cluster, node: Node) -> None:
        super().__init__(daemon=True)
        self.records = FIRST_RECORDS
        self.error: Exception | None = None
        self._data, self._cluster, self._node = data, cluster, node
        self._ending = threading.Event()

    def run(self) -> None:
        while self.error is None and not self._ending.is_set():
            try:
                with self._node.connect() as connection:
                    while not self._ending.is_set():
                        self._data.add(connection, self.records)
                        self.records += 1
            except (RespError, OSError) as error:
                if not str(error).startswith("MOVED"):
                    self.error = error
                else:
                    self._node = self._cluster.node_of(int(str(error).rpartition(":")[2]))

    def await_progress(self) -> None:
        goal = self.records + 20
        wait_until(lambda: self.records >= goal or self.error, 10, "more records are written")
        assert self.error is None, self.error

    def stop(self) -> None:
        self._ending.set()
        self.join()


class RealModuleTest(E2eTest):
    def form(self, data: Graph | Index) -> list[Node]:
        """Three primaries, the first with all records, and a node that is to be its replica."""
        self.data = data
        nodes: list[Node] = [ModuleNode(self.settings, self.folder, data) for _ in range(4)]
        self.cluster = Cluster.of(self.settings, nodes)
        self.addCleanup(self.cluster.close)
        self.cluster.start()
        nodes[0].call("CLUSTER", "ADDSLOTSRANGE", 2, 16383)
        for slot, node in enumerate(nodes[1:3]):
            node.call("CLUSTER", "ADDSLOTS", slot)
        for node in nodes[1:]:
            node.call("CLUSTER", "MEET", nodes[0].host, nodes[0].port)
        self.cluster.wait_healthy()
        with nodes[0].connect() as connection:
            data.create(connection, FIRST_RECORDS)
        return nodes

    def assert_records(self, node: Node, count: int) -> None:
        with node.connect() as connection:
            connection.call("READONLY")
            self.assertEqual(sorted(self.data.read(connection)), list(range(count)), node)
        self.assertEqual(list(filter(self.data.is_stray, node.call("KEYS", "*"))), [], node)

    def assert_shard(self, primary: Node, replica: Node, count: int) -> None:
        def offset(node: Node) -> Any:
            info = node.info("replication")
            return info.get("master_link_status", "up") == "up" and info["master_repl_offset"]

        wait_until(lambda: offset(replica) == offset(primary), 20, "the replica has caught up")
        for node in (primary, replica):
            self.assert_records(node, count)

    def keep_data_through_all_events(self, data: Graph | Index) -> None:
        first, second, third, replica = self.form(data)

        first.call("BGSAVE")
        wait_until(lambda: first.await_idle()["rdb_saves"] == "1", 10, "it has saved")
        first.kill()
        first.start()
        self.cluster.wait_healthy()
        self.assert_records(first, FIRST_RECORDS)

        wait_until(lambda: replica.call("CLUSTER", "REPLICATE", first.node_id()), 10, "it follows")
        self.assert_shard(first, replica, FIRST_RECORDS)

        writer = Writer(data, self.cluster, first)
        writer.start()
        self.addCleanup(writer.stop)
        for source, target in ((first, second), (second, third), (third, first)):
            writer.await_progress()
            begin_move(SLOT, source, target)
            move = await_move(source)
            self.assertEqual(move["state"], "success", move)
            self.cluster.wait_healthy()
        writer.await_progress()
        self.cluster.slotmesh("failover", replica.address)
        writer.await_progress()
        writer.stop()
        self.assert_shard(replica, first, writer.records)

        replica.kill()
        wait_until(lambda: first.info()["role"] == "master", 20, "the other node has taken over")
        self.cluster.wait_healthy(nodes=[first, second, third])
        self.assert_records(first, writer.records)


@slotmesh_only("its slot moves")
@unittest.skipUnless(os.path.exists(FALKORDB), "./test installs FalkorDB with npm, on x86-64")
class FalkorDbTest(RealModuleTest):
    def test_a_graph_outlives_a_restart_a_full_sync_three_moves_and_failovers(self) -> None:
        self.keep_data_through_all_events(Graph())


@slotmesh_only("its slot moves")
@unittest.skipUnless(os.path.exists(REDISEARCH), "./test installs redis-redisearch on Debian 12")
class RediSearchTest(RealModuleTest):
    def test_an_index_outlives_a_restart_a_full_sync_three_moves_and_failovers(self) -> None:
        self.keep_data_through_all_events(Index())

    def test_its_collector_outlives_slow_and_cancelled_moves(self) -> None:
        source, target, *_ = self.form(Index())
        for cancels in (True, False, True, False):
            source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
            before = target.process.log().count(WAITS)
            begin_move(SLOT, source, target)
            wait_until(lambda node=target, n=before: node.process.log().count(WAITS) > n,
                       5, "the collector of the staged index has waited")
            if cancels:
                source.call("CLUSTER", "CANCELSLOTMIGRATIONS")
            source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0)
            self.assertEqual(await_move(source)["state"], "cancelled" if cancels else "success")
            self.cluster.wait_healthy()
            source, target = (source, target) if cancels else (target, source)
        self.assert_records(source, FIRST_RECORDS)
