"""What a primary and its blocked clients see when the primary becomes a replica."""

import unittest

from harness.resp import RespError
from harness.suite import FreshClusterTest, slotmesh_only
from harness.waits import retry_unless, wait_until
from tests.test_rdb import FilesTest

SECONDS = 30
XREAD = ("XREAD", "BLOCK", 0, "STREAMS", "{a}stream", "$")
ENTRY = [[b"{a}stream", [[b"1-1", [b"f", b"v"]]]]]


def block(test, node, command, *before):
    """A connection that has sent the commands `before`, and is now blocked in `command`."""
    blocked = int(node.info("clients")["blocked_clients"])
    connection = node.connect()
    test.addCleanup(connection.close)
    for words in before:
        connection.call(*words)
    connection.send(*command)
    node.await_field("clients", "blocked_clients", str(blocked + 1))
    return connection


@slotmesh_only("Redis 7.0 ends every wait when the role changes")
class FailoverCommandTest(FilesTest):
    directives = {"repl-diskless-sync-delay": "0"}

    def setUp(self):
        self.old, self.new = (self.node(f"{self._testMethodName}/{name}") for name in "ab")
        self.old.start()
        self.new.start()
        self.new.call("REPLICAOF", "127.0.0.1", self.old.port)
        self.old.call("SET", "copied", "1")
        wait_until(lambda: self.old.call("WAIT", 1, 100) == 1, SECONDS, "the replica is online")
        self.new.await_link()

    def force_failover(self):
        self.old.call("FAILOVER", "TO", "127.0.0.1", self.new.port, "FORCE", "TIMEOUT", 10)
        self.old.await_field("replication", "master_failover_state", "failover-in-progress")

    def test_force_leaves_one_primary_when_the_replica_lacks_writes(self):
        self.new.process.pause()
        # More than the sockets hold, so the end of it never reaches the replica.
        with self.old.connect() as connection:
            connection.pipeline([("SET", "large", b"x" * 1_000_000)] * 40 + [("SET", "lost", "1")])
        self.force_failover()
        self.new.process.resume()
        self.old.await_field("replication", "master_failover_state", "no-failover")
        self.assertEqual([node.info("replication")["role"] for node in (self.old, self.new)],
                         ["slave", "master"])
        self.old.await_link()
        self.assertEqual(self.old.call("MGET", "copied", "lost"), [b"1", None])

    def test_blocked_clients_outlast_a_failover_that_is_aborted(self):
        popper = block(self, self.old, ("BLPOP", "list", 0))
        self.new.process.pause()
        self.addCleanup(self.new.process.resume)
        self.old.call("SET", "unacknowledged", "1")
        self.force_failover()
        self.old.call("FAILOVER", "ABORT")
        self.old.call("RPUSH", "list", "x")
        self.assertEqual(popper.read(), [b"list", b"x"])

    def test_reads_are_not_redirected_to_a_replica_that_has_yet_to_take_over(self):
        self.new.process.pause()
        self.addCleanup(self.new.process.resume)
        self.old.call("SET", "unacknowledged", "1")
        self.force_failover()
        reader = block(self, self.old, ("GET", "copied"), ("CLIENT", "CAPA", "redirect"))
        self.old.call("FAILOVER", "ABORT")
        self.assertEqual(reader.read(), b"1")

    def test_writers_are_sent_away_and_readonly_readers_stay(self):
        plain = block(self, self.old, ("BLPOP", "list", 0))
        redirected = block(self, self.old, ("BLPOP", "list", 0), ("CLIENT", "CAPA", "redirect"))
        reader = block(self, self.old, XREAD, ("READONLY",))
        self.old.call("FAILOVER")
        self.assertEqual(plain.read().code, "UNBLOCKED")
        self.assertEqual(str(redirected.read()), f"REDIRECT 127.0.0.1:{self.new.port}")
        self.new.call("XADD", "{a}stream", "1-1", "f", "v")
        self.assertEqual(reader.read(), ENTRY)


@slotmesh_only("Redis 7.0 has no CLUSTER REPLICATE NO ONE and redirects nobody")
class ShardTest(FreshClusterTest):
    primaries = 1
    replicas = 1
    options = {"appendonly": "yes", "appendfsync": "always"}

    def setUp(self):
        super().setUp()
        self.primary = self.cluster.node_of(self.cluster.owners()[0])
        self.replica = self.cluster.replica_of(self.primary)
        self.primary.call("SET", "key", "value")
        wait_until(lambda: self.replica.call("DBSIZE") == 1, SECONDS, "the replica has the key")

    def health_of_replica(self):
        with self.primary.connect(protocol=3) as connection:
            shards = connection.call("CLUSTER", "SHARDS")
        healths = [node[b"health"] for node in shards[0][b"nodes"] if node[b"role"] == b"replica"]
        retry_unless(len(shards) == 1 and healths, shards)
        return healths[0]

    def test_a_failover_redirects_writers_and_keeps_readonly_readers(self):
        popper = block(self, self.primary, ("BLPOP", "{a}list", 0))
        reader = block(self, self.primary, XREAD, ("READONLY",))
        self.replica.call("CLUSTER", "FAILOVER")
        self.assertEqual(str(popper.read()), f"MOVED 15495 127.0.0.1:{self.replica.port}")
        self.primary.await_link()
        self.replica.call("XADD", "{a}stream", "1-1", "f", "v")
        self.assertEqual(reader.read(), ENTRY)

    def test_a_key_of_another_type_does_not_end_a_wait_when_the_map_changes(self):
        popper = block(self, self.primary, ("BLPOP", "{a}list", 0))
        self.primary.call("SET", "{a}list", "text")
        self.replica.call("CLUSTER", "REPLICATE", "NO", "ONE")
        wait_until(lambda: len(self.primary.call("CLUSTER", "SHARDS")) == 2, SECONDS,
                   "the primary has the new map")
        self.primary.call("DEL", "{a}list")
        self.primary.call("RPUSH", "{a}list", "job")
        self.assertEqual(popper.read(), [b"{a}list", b"job"])

    def test_replicate_no_one_makes_a_replica_an_empty_primary(self):
        self.assertEqual(self.replica.call("CLUSTER", "REPLICATE", "NO", "ONE"), "OK")
        self.assertEqual(self.replica.info("replication")["role"], "master")
        self.assertNotEqual(*(node.call("CLUSTER", "MYSHARDID") for node in self.cluster.nodes))
        self.assertEqual(self.replica.info("keyspace"), {})
        self.replica.kill()
        self.replica.start()
        self.assertEqual(self.replica.info("keyspace"), {})

    def test_replicate_no_one_leaves_a_primary_as_it_is(self):
        self.assertEqual(self.primary.call("CLUSTER", "REPLICATE", "NO", "ONE"), "OK")
        self.assertEqual(self.primary.call("GET", "key"), b"value")

    def test_a_refused_reset_leaves_the_primary_its_slots(self):
        self.primary.call("FLUSHALL")
        with self.assertRaisesRegex(RespError, "replicas"):
            self.primary.call("CLUSTER", "RESET")
        self.assertEqual(self.primary.cluster_info()["cluster_slots_assigned"], "16384")

    def test_a_replica_without_a_copy_is_shown_as_loading(self):
        self.primary.call("CONFIG", "SET", "repl-diskless-sync-delay", 3600)
        self.replica.call("CLUSTER", "REPLICATE", "NO", "ONE")
        self.replica.call("CLUSTER", "REPLICATE", self.primary.node_id())
        wait_until(lambda: len(self.primary.call("CLUSTER", "SHARDS")) == 1, SECONDS, "one shard")
        wait_until(lambda: self.health_of_replica() == b"loading", SECONDS, "it is loading")
        self.primary.call("CONFIG", "SET", "repl-diskless-sync-delay", 0)
        wait_until(lambda: self.health_of_replica() == b"online", SECONDS, "it is online")


if __name__ == "__main__":
    unittest.main()
