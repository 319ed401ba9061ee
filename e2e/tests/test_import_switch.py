"""The switch of an import or export, when a side is full, stale, silent or restricted."""

import os

from benchmark.contenders import formed
from harness.copies import COPY_SECONDS, READY
from harness.node import Node
from harness.rewriting_proxy import RewritingProxy
from harness.single_port import SinglePortTest
from harness.valkey import as_valkey
from harness.waits import wait_until
from tests.test_import_proof import SUCCESS, ProofCase


class SwitchTest(ProofCase):
    def end_with_late(self, commands: list[tuple], code: int, text: str) -> None:
        """Ends a verified import. The source gets the commands after its last changes are noted."""
        pending = []

        def rewrite(words: list[bytes]) -> list[bytes]:
            # The end copies every stream again.
            if words == [b"DUMP", b"stream"] and pending:
                with self.old.connect() as connection:
                    connection.pipeline(pending.pop())
            return words

        self.old.call("XADD", "stream", "*", "f", 1)
        proxy = RewritingProxy(self.old, rewrite)
        self.addCleanup(proxy.close)
        self.sides[0] = proxy.address
        tool = self.follow("--mirror", "--verify")
        pending.append(commands)
        self.end(tool, code, text)
        self.assertEqual(pending, [])

    def test_late_evictions_are_followed_and_hide_no_deletion(self) -> None:
        self.old.call("SET", "key", 1)
        self.old.call("CONFIG", "SET", "maxmemory-policy", "volatile-lru",
                      "maxmemory-eviction-tenacity", 100)
        evict = [("CONFIG", "SET", "maxmemory", 1), ("CONFIG", "SET", "maxmemory", 0)]
        for late, code, text, left in ((evict, 0, "Verified", 2),
                                       ([*evict, ("DEL", "key")], 1, "51 extra", 52)):
            for key in range(50):
                self.old.call("SET", key, 1, "EX", 5000)
            self.end_with_late(late, code, text)
            self.assertEqual(self.new.call("DBSIZE"), left)

    def test_a_late_pfcount_is_no_write(self) -> None:
        self.old.call("PFADD", "visitors", "a")
        self.end_with_late([("PFCOUNT", "visitors")], 0, "Verified")
        self.old.call("PFADD", "visitors", "b")
        self.expect(1, "1 differing", "compare")

    def test_a_replica_without_its_primary_is_no_proof(self) -> None:
        primary = self.started(Node(as_valkey(self.settings), self.home(),
                                    {"repl-diskless-sync-delay": 0}, cluster=False))
        self.old.call("REPLICAOF", primary.host, primary.port)
        self.old.await_link()
        tool = self.follow("--verify")
        primary.kill()
        self.old.await_link("down")
        cause = "master_link_status:down"
        self.end(tool, 1, cause)
        self.assertNotIn("copying", self.expect(1, cause, "import", "--once", "--verify"))
        self.assertNotIn(SUCCESS, self.expect(0, cause, "import", "--once"))

    def test_ready_is_withdrawn_while_either_side_is_silent(self) -> None:
        tool = self.follow("--verify", "--timeout", 100)

        def await_last(text: str) -> None:
            wait_until(lambda: text in tool.log().rstrip().rpartition("\n")[2], COPY_SECONDS, text)

        for node in (self.old, self.new):
            node.process.pause()
            await_last("waiting for")
            self.assertRegex(tool.log(), r"behind by [1-9][\d.]+ s$")
            node.process.resume()
            await_last(READY)
        self.end(tool, 0, "Verified")

    def test_an_export_follows_ask(self) -> None:
        with formed(as_valkey(self.settings), self.folder, 2) as cluster:
            slot = cluster.nodes[0].call("CLUSTER", "KEYSLOT", "b")
            owner = cluster.node_of(cluster.owners()[slot])
            [importer] = (node for node in cluster.nodes if node is not owner)
            owner.call("SET", "{b}stays", "old")
            importer.call("CLUSTER", "SETSLOT", slot, "IMPORTING", owner.node_id())
            owner.call("CLUSTER", "SETSLOT", slot, "MIGRATING", importer.node_id())
            importer.call("ACL", "SETUSER", "default", "-wait")
            self.new.call("MSET", "{b}stays", 1, "{b}1", 1, "{b}2", 2)
            self.sides[0] = owner.address
            self.expect(0, "Verified", "export", "--once", "--mirror", "--verify")
            self.assertEqual((owner.call("GET", "{b}stays"), importer.call("DBSIZE")), (b"1", 2))

    def test_values_above_a_hidden_limit_go_in_parts(self) -> None:
        for key, elements in (("short", 15), ("long", 120)):
            self.old.call("RPUSH", key, *(os.urandom(100_000) for _ in range(elements)))
        self.old.call("SET", "string", os.urandom(4 << 20))
        for node in (self.old, self.new):
            node.call("CONFIG", "SET", "proto-max-bulk-len", "1mb")
            node.call("ACL", "SETUSER", "default", "-config")
        self.expect(0, "Verified", "import", "--once", "--verify")
        self.old.call("FLUSHALL")
        self.assertIn("+config|get", self.expect(1, "proto-max-bulk-len", "export", "--once"))
        self.new.call("DEL", "string")
        self.expect(0, "Verified", "export", "--once", "--mirror", "--verify")


class SwitchOfDatabasesTest(SinglePortTest, ProofCase):
    """The second node has database 0, and no hash slots."""

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        first, owner, _ = cls.cluster.nodes
        cls.cluster.create_database(0, owner)
        cls.cluster.reshard(owner, first, len(cls.cluster.slots_of(owner)))

    def test_an_ordinary_port_warns_that_it_leaves_out_whole_databases(self) -> None:
        node = self.cluster.nodes[0]
        self.sides[2] = node.address
        node.call_single("SET", "key", 1)
        self.expect(0, "are left out", "export", "--once")
        self.expect(0, "are left out", "compare")
        node.call_single("FLUSHDB")
        self.assertNotIn("Warning", self.expect(0, "No difference", "compare"))

    def test_an_export_tells_a_flush_from_an_owner_that_restarts_empty(self) -> None:
        relay, owner, _ = self.cluster.nodes
        self.sides[2] = f"{relay.host}:{relay.single_port}"
        fill = ("MSET", *range(200))
        relay.call_single(*fill)
        tool = self.follow("--mirror", "--verify", command="export")
        relay.call_single("FLUSHDB")
        wait_until(lambda: self.old.call("DBSIZE") == 0, COPY_SECONDS, "the flush is copied")
        relay.call_single(*fill)
        wait_until(lambda: self.old.call("DBSIZE") == 100, COPY_SECONDS, "the keys are copied")
        owner.kill()
        owner.start()
        self.cluster.wait_healthy()
        self.end(tool, 1, "owner has restarted")
        self.assertEqual(self.old.call("DBSIZE"), 100)


class SwitchWithReplicasTest(SinglePortTest, ProofCase):
    primaries = 2
    replicas = 1

    def test_the_shard_of_a_replica_that_lacks_the_data_is_named(self) -> None:
        other, primary = self.cluster.nodes[:2]
        self.cluster.create_database(0, primary)
        self.cluster.await_replica(other)
        replica = self.cluster.await_replica(primary)
        self.old.call("MSET", *range(40))
        self.old.call("SAVE")
        shards = {other.address: primary.address,
                  f"{primary.host}:{primary.single_port}": "database 0"}
        for port in shards:
            self.sides[2] = port
            self.assertNotIn("Warning", self.expect(0, SUCCESS, "import", "--once"))
        replica.kill()
        for (port, shard), source in zip(shards.items(),
                                         (self.old.address, f"{self.old.folder}/dump.rdb"),
                                         strict=True):
            self.sides = [source, "--node", port]
            says = self.expect(0, f"the shard of {shard} has not", "import", "--once", "--replace")
            self.assertEqual(says.count("Warning"), 1, says)
        self.assertEqual(primary.call_single("DBSIZE"), 20)
