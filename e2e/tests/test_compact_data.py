"""The compact layouts of records and ids save memory, and nothing else shows them."""

import unittest

from benchmark.measure import fill
from benchmark.shapes import SHAPES
from harness.contents import contents
from harness.node import Node
from harness.pressure import limit_memory
from harness.resp import RespError
from harness.suite import E2eTest, FreshClusterTest, slotmesh_only
from harness.valkey import as_valkey, needs_valkey
from harness.waits import wait_until

OPTIONS = {"enable-debug-command": "yes", "repl-diskless-sync-delay": 0}
COLLECTIONS = [shape for shape in SHAPES if shape.takes_many]
READS = {"list": ("LRANGE", 0, -1), "set": ("SMEMBERS",), "hash": ("HGETALL",),
         "zset": ("ZRANGE", 0, -1, "WITHSCORES")}
NAMES = [f"a_rather_long_field_name_{number}" for number in range(8)]
RECORDS = 200
ROOM_BYTES = 300_000
# The entry and eight small numbers. With its own names, a record would take five times as much.
SHARING_BYTES_MAX = 64


def fill_records(node: Node) -> None:
    fill(node.port, (("HSET", f"{{r}}{number}", name, number)
                     for number in range(RECORDS) for name in NAMES))


def count_sharing(node: Node) -> int:
    with node.connect() as client:
        if node.info("cluster")["cluster_enabled"] == "1":
            client.call("READONLY")
        sizes = client.pipeline([("MEMORY", "USAGE", f"{{r}}{n}") for n in range(RECORDS)])
    return sum(size <= SHARING_BYTES_MAX for size in sizes)


def shared_bytes(node: Node) -> int:
    return int(node.info("memory")["mem_shared_field_names"])


@slotmesh_only("its own layouts")
class CompactDataTest(E2eTest):
    def start(self, settings=None, **options) -> Node:
        node = Node(settings or self.settings, self.path(self._testMethodName),
                    {**OPTIONS, **options}, cluster=False)
        self.addCleanup(node.release)
        node.start()
        return node

    @needs_valkey
    def test_encodings_orders_and_payloads_are_those_of_valkey(self) -> None:
        nodes = ours, valkey = self.start(), self.start(as_valkey(self.settings))
        for one_by_one in (False, True):
            for node in nodes:
                node.call("FLUSHALL")
                for shape in COLLECTIONS:
                    fill(node.port, shape.commands(3 if shape.keys < 1000 else 40, one_by_one))
            self.assertEqual(contents(ours), contents(valkey))
            with ours.connect() as here, valkey.connect() as there:
                for key in there.call("KEYS", "*"):
                    encoding = there.call("OBJECT", "ENCODING", key)
                    self.assertEqual(here.call("OBJECT", "ENCODING", key), encoding, key)
                    if encoding != b"hashtable":
                        name, *words = READS[there.call("TYPE", key)]
                        read = (name, key, *words)
                        self.assertEqual(here.call(*read), there.call(*read), key)
                    there.call("RESTORE", key, 0, here.call("DUMP", key), "REPLACE")
                    self.assertEqual(there.call("OBJECT", "ENCODING", key), encoding, key)
            self.assertEqual(contents(ours), contents(valkey))

    def test_names_are_counted_and_freed_after_a_background_flush(self) -> None:
        node = self.start()
        node.call("HSET", "lone", "name", "value")
        fixed_bytes = shared_bytes(node)
        fill_records(node)
        self.assertGreater(count_sharing(node), RECORDS * 3 // 4)
        self.assertGreater(shared_bytes(node), fixed_bytes + len("".join(NAMES)))
        node.call("DEBUG", "RELOAD")
        self.assertGreater(count_sharing(node), RECORDS * 3 // 4)
        node.call("FLUSHALL", "ASYNC")
        wait_until(lambda: shared_bytes(node) == fixed_bytes, 20, "the names are freed")

    def test_the_names_of_deleted_hashes_cost_no_other_key(self) -> None:
        node = self.start(**{"load-sampling": "no"})
        node.call("DEBUG", "POPULATE", 10_000, "key", 100)
        names = [f"{number:064}x"[1:] for number in range(100)]
        record = ("HSET", "passing", *(word for name in names for word in (name, 1)))
        with node.connect() as client:
            for _ in range(5):  # The node allocates its buffers.
                client.pipeline([record, ("DEL", "passing")])
            limit_memory(node, "allkeys-lru", ROOM_BYTES)
            for _ in range(6000):
                # A slow pipeline yields, and the cron would free the names between the two.
                client.pipeline([("MULTI",), ("DEL", "passing"), record, ("EXEC",)])
        self.assertGreater(shared_bytes(node), ROOM_BYTES)
        self.assertEqual(node.info("stats")["evicted_keys"], "0")

    def test_a_snapshot_keeps_the_names_of_flushed_hashes_also_in_its_child(self) -> None:
        # A write to a huge value that is not saved yet makes the snapshot fork.
        for huge_bytes, forks in ((1, "0"), (40 << 20, "1")):
            node = self.start(save="")
            fill_records(node)
            node.call("HSET", "huge", "field", bytes(huge_bytes))
            digest = node.call("DEBUG", "DIGEST")
            with node.connect() as client:
                client.pipeline([("BGSAVE",), ("HDEL", "{r}199", NAMES[3]), ("HSET", "huge", 1, 1),
                                 ("FLUSHDB", "ASYNC")])
            node.await_idle()
            self.assertEqual(node.info("stats")["total_forks"], forks)
            node.call("DEBUG", "RELOAD", "NOSAVE")
            self.assertEqual(node.call("DEBUG", "DIGEST"), digest)

    def test_a_rollback_restores_order_and_sharing(self) -> None:
        node = self.start()
        fill_records(node)
        before = node.call("HGETALL", "{r}199"), count_sharing(node)
        script = """redis.rollback_on_error()
            redis.call('HDEL', KEYS[1], ARGV[1]) redis.call('HSET', KEYS[1], 'other', 1)
            return {err = 'FAILED on purpose'}"""
        with self.assertRaisesRegex(RespError, "on purpose"):
            node.call("EVAL", script, 1, "{r}199", NAMES[2])
        self.assertEqual((node.call("HGETALL", "{r}199"), count_sharing(node)), before)


@slotmesh_only("its own layouts")
class CompactDataInAClusterTest(FreshClusterTest):
    primaries = 2
    replicas = 1
    options = OPTIONS

    def test_the_target_of_a_move_and_its_replica_share_names_too(self) -> None:
        slot = self.cluster.nodes[0].call("CLUSTER", "KEYSLOT", "{r}")
        primaries = [node for node in self.cluster.nodes if self.cluster.slots_of(node)]
        source, target = sorted(primaries, key=lambda node: slot not in self.cluster.slots_of(node))
        fill_records(source)
        digest = source.call("DEBUG", "DIGEST")
        self.cluster.slotmesh("reshard", "--to", target.node_id(), "--slot-range", slot, "--yes")
        self.cluster.wait_healthy()
        for node in (target, self.cluster.replica_of(target)):
            wait_until(lambda node=node: node.call("DEBUG", "DIGEST") == digest, 20, "it has all")
            self.assertGreater(count_sharing(node), RECORDS * 3 // 4)


if __name__ == "__main__":
    unittest.main()
