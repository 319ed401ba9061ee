"""A big value moves with its slot, in parts: it arrives as it was, whatever happens meanwhile."""

import threading
import time
import unittest

from harness.cluster import Cluster
from harness.slot_moves import BIG_KEY, fill_big_hash, move_big_hash
from harness.slots import hash_slot
from harness.suite import ClusterTest, E2eTest, slotmesh_only
from harness.waits import node_timeout, wait_until

FIELDS = 300_000  # Some dozens of parts.
EXPIRING = 3000


class Writer:
    """Changes the value while it moves, and follows it."""

    def __init__(self, cluster):
        self.written = 0
        self._cluster = cluster
        self._over = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)

    def _run(self):
        connection = None
        while not self._over.is_set():
            if connection is None:
                port = self._cluster.owners()[hash_slot(BIG_KEY)]
                connection = self._cluster.node_of(port).connect(timeout=60)
            if connection.try_call("HSET", BIG_KEY, f"late:{self.written}", self.written) == 1:
                self.written += 1
                time.sleep(0.005)
            else:
                connection.close()
                connection = None
        if connection is not None:
            connection.close()

    def __enter__(self):
        self._thread.start()
        wait_until(lambda: self.written > 0, 60, "the writer is at work")
        return self

    def __exit__(self, *unused):
        self._over.set()
        self._thread.join(60)


def digest(node):
    with node.connect(timeout=60) as connection:
        connection.call("READONLY")
        return connection.call("DEBUG", "DIGEST-VALUE", BIG_KEY)


@slotmesh_only("values that move in parts")
class BigMoveTest(ClusterTest):
    options = {"enable-debug-command": "yes"}

    def setUp(self):
        self.flush()
        port = self.cluster.owners()[hash_slot(BIG_KEY)]
        self.source = self.cluster.node_of(port)
        self.target, self.other = (node for node in self.cluster.nodes if node is not self.source)
        fill_big_hash(self.source, FIELDS)

    def move(self):
        move_big_hash(self.cluster, self.source, self.target, self.other)

    def test_it_arrives_as_it_was(self):
        before = digest(self.source)
        self.move()
        self.assertEqual(digest(self.target), before)
        self.assertEqual(self.source.call("DBSIZE"), 0)

    def test_its_fields_may_expire_meanwhile(self):
        with self.source.connect(timeout=60) as connection:
            # Soon, and for as long as the move takes.
            connection.pipeline([("HPEXPIRE", BIG_KEY, 400 + i, "FIELDS", 1, f"field:{i:08}")
                                 for i in range(EXPIRING)])
        self.move()
        wait_until(lambda: self.target.call("HLEN", BIG_KEY) == FIELDS - EXPIRING, 60,
                   "all of them are gone")

    def test_it_may_be_written_to_meanwhile(self):
        with Writer(self.cluster) as writer:
            self.move()
            there = writer.written
            wait_until(lambda: writer.written > there, 60, "writes go on at the target")
        with self.target.connect(timeout=60) as connection:
            self.assertEqual(connection.call("HLEN", BIG_KEY), FIELDS + writer.written)
            late = [f"late:{i}" for i in range(writer.written)]
            self.assertEqual(connection.call("HMGET", BIG_KEY, *late),
                             [str(i).encode() for i in range(writer.written)])
            last = (f"field:{FIELDS - 1:08}", f"value:{FIELDS - 1:010}".encode())
            self.assertEqual(connection.call("HGET", BIG_KEY, last[0]), last[1])


@slotmesh_only("values that move in parts")
class BigMoveToCopiesTest(E2eTest):
    """The target has a file, which wants to be rewritten all the time, and a replica: both are to
    have the value before the move commits, and the replica stages it as the target does."""

    def setUp(self):
        self.cluster = Cluster(self.settings, self.path(self._testMethodName), 6, {
            "appendonly": "yes",
            "auto-aof-rewrite-min-size": "1mb",
            "enable-debug-command": "yes",
            # Filling and the digest of so much may take longer than the usual one.
            "cluster-node-timeout": node_timeout(30_000),
        })
        self.addCleanup(self.cluster.close)
        self.cluster.start()
        self.cluster.form(replicas=1)

    def test_it_is_at_the_target_and_its_replica(self):
        owners = self.cluster.owners()
        source = self.cluster.node_of(owners[hash_slot(BIG_KEY)])
        ports = sorted(set(owners.values()) - {source.port})
        target, other = (self.cluster.node_of(port) for port in ports)
        fill_big_hash(source, FIELDS)
        before = digest(source)
        copies = [self.cluster.replica_of(node) for node in (source, target)]
        wait_until(lambda: digest(copies[0]) == before, 60, "the source's replica has it")
        move_big_hash(self.cluster, source, target, other)
        wait_until(lambda: digest(copies[1]) == before, 60, "the target's replica has it")
        self.assertEqual(digest(target), before)
        self.assertEqual([source.call("DBSIZE"), copies[0].call("DBSIZE")], [0, 0])


if __name__ == "__main__":
    unittest.main()
