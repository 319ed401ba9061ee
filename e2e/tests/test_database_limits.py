"""Whole databases have memory limits of their own: a noeviction queue beside an LRU cache."""

import random
import re

from differential.commands import FAMILIES, MODULE_FAMILIES, Generator
from differential.values import Values
from harness import metrics
from harness.modules import module
from harness.resp import RespError
from harness.single_port import SETTLE_SECONDS, SinglePortTest
from harness.waits import wait_until

MIB = 1 << 20
LIMIT = 2 * MIB
VALUE = b"v" * 4000
# Writes whose values add up to twice the limit.
OVERFLOW = 2 * LIMIT // len(VALUE)
DATA_FAMILIES = (
    "bitmaps", "hashes", "hyperloglogs", "keys", "lists", "places", "sets", "sorted_sets",
    "streams", "strings",
)
# These would leave the database, reset its count, or create other databases.
BEYOND_KEYS = {b"SELECT", b"MOVE", b"COPY", b"SWAPDB", b"FLUSHDB", b"FLUSHALL"}
# Collections change to their large forms after a few elements.
EARLY_CONVERSION = {
    "list-max-listpack-size": 2, "list-compress-depth": 1, "hash-max-listpack-entries": 2,
    "set-max-listpack-entries": 2, "zset-max-listpack-entries": 2, "stream-node-max-entries": 2,
}


def codes(replies):
    return {reply.code for reply in replies if isinstance(reply, RespError)}


def fill_cache(connection, prefix="page", count=OVERFLOW):
    return connection.pipeline([("SET", f"{prefix}:{i}", VALUE) for i in range(count)])


def fill_queue(connection):
    """Pushes jobs until the limit refuses them. Returns the replies."""
    return connection.pipeline([("RPUSH", "jobs", VALUE)] * OVERFLOW)


def gauge(node, name, number):
    page = metrics.fetch(node.metrics_address)
    return metrics.total(page, f"slotmesh_whole_database_{name}", database=str(number))


class DatabaseLimitsTest(SinglePortTest):
    primaries = 2
    replicas = 1
    options = {"enable-debug-command": "yes"}

    def create(self, number, policy, limit=LIMIT):
        """Creates a database on the first primary. Returns a connection that is relayed to it."""
        owner, other = self.cluster.primaries()
        self.cluster.create_database(
            number, owner, "--maxmemory", limit, "--maxmemory-policy", policy
        )
        self.addCleanup(self.cluster.database, "delete", number, "--yes")
        return self.connect(other, number)

    def assert_nearly_full(self, number):
        used = gauge(self.cluster.owner_of(number), "bytes", number)
        self.assertAlmostEqual(used, LIMIT, delta=LIMIT / 50)

    def test_a_queue_refuses_writes_while_the_cache_beside_it_evicts(self):
        queue, cache = self.create(1, "noeviction"), self.create(2, "allkeys-lru")
        queue.pipeline([("SET", f"small:{i}", i) for i in range(1000)])
        self.assertEqual(codes(fill_queue(queue)), {"OOM"})
        jobs = queue.call("LLEN", "jobs")
        self.assertAlmostEqual(jobs * len(VALUE), LIMIT * 0.9, delta=LIMIT * 0.1)

        self.assertEqual(codes(fill_cache(cache)), set())
        self.assertAlmostEqual(cache.call("DBSIZE") * len(VALUE), LIMIT * 0.9, delta=LIMIT * 0.1)
        self.assert_nearly_full(1)
        self.assert_nearly_full(2)
        self.assertEqual((queue.call("DBSIZE"), queue.call("LLEN", "jobs")), (1001, jobs))

        script = "return redis.call('RPUSH', 'jobs', 'x')"
        self.assertIn("OOM", str(queue.try_call("EVAL", script, 0)))
        self.assertEqual(queue.try_call("EVAL", "#!lua\n" + script, 0).code, "OOM")
        transaction = queue.pipeline([("MULTI",), ("RPUSH", "jobs", "x"), ("EXEC",)])
        self.assertIn("OOM", str(transaction[-1]))

        queue.call("LPOP", "jobs", 10)
        self.assertEqual(queue.call("RPUSH", "jobs", VALUE), jobs - 9)

    def test_the_limits_hold_after_a_move_and_a_failover(self):
        queue, cache = self.create(3, "noeviction"), self.create(4, "allkeys-lfu")
        fill_queue(queue)
        fill_cache(cache)
        jobs = queue.call("LLEN", "jobs")

        def check(prefix):
            # A copy may pack the list differently, so a few more jobs may fit.
            self.assertEqual(codes(fill_queue(queue)), {"OOM"})
            self.assertTrue(jobs <= queue.call("LLEN", "jobs") <= jobs * 1.05)
            self.assertEqual(codes(fill_cache(cache, prefix)), set())
            self.assert_nearly_full(3)
            self.assert_nearly_full(4)

        target = self.cluster.primaries()[1]
        self.cluster.move_database(3, target)
        self.cluster.move_database(4, target)
        check("moved")

        replica = self.cluster.replica_of(target)
        wait_until(
            lambda: replica.call("DEBUG", "DIGEST") == target.call("DEBUG", "DIGEST"),
            SETTLE_SECONDS,
            "the replica has the same keys",
        )
        replica.call("CLUSTER", "FAILOVER")
        wait_until(
            lambda: replica.is_primary() and not target.is_primary(), SETTLE_SECONDS, "the failover"
        )
        check("promoted")

    def test_a_lowered_limit_evicts_without_a_command(self):
        cache = self.create(5, "allkeys-random", limit=10 * LIMIT)
        fill_cache(cache)
        self.assertEqual(cache.call("DBSIZE"), OVERFLOW)
        self.cluster.database("set", 5, "--maxmemory", LIMIT, "--accept-data-loss")
        owner = self.cluster.owner_of(5)
        wait_until(lambda: gauge(owner, "bytes", 5) <= LIMIT, SETTLE_SECONDS, "the cache shrinks")
        self.assert_nearly_full(5)

    def test_a_full_node_evicts_from_the_cache_and_never_from_the_queue(self):
        queue, cache = self.create(6, "noeviction", limit=0), self.create(7, "allkeys-lru", limit=0)
        self.assertEqual(codes(fill_cache(queue, "job")), set())
        self.assertEqual(codes(fill_cache(cache)), set())
        owner = self.cluster.owner_of(6)
        self.addCleanup(owner.call, "CONFIG", "SET", "maxmemory-policy", "noeviction")
        self.addCleanup(owner.call, "CONFIG", "SET", "maxmemory", 0)
        owner.call("CONFIG", "SET", "maxmemory-policy", "allkeys-lru", "maxmemory", 1)
        wait_until(lambda: cache.call("DBSIZE") == 0, SETTLE_SECONDS, "the cache is empty")
        wait_until(
            lambda: codes([queue.try_call("SET", "job:0", VALUE)]) == {"OOM"},
            SETTLE_SECONDS,
            "the node refuses writes",
        )
        self.assertEqual(queue.call("DBSIZE"), OVERFLOW)

    def test_commands_that_name_other_keys_work_with_slot_statistics(self):
        client = self.create(8, "noeviction")
        owner = self.cluster.owner_of(8)
        owner.call("CONFIG", "SET", "cluster-slot-stats-enabled", "yes")
        self.addCleanup(owner.call, "CONFIG", "SET", "cluster-slot-stats-enabled", "no")
        client.call("RPUSH", "ids", 1, 2)
        client.call("MSET", "rank:1", 20, "rank:2", 10, "name:1", "one", "name:2", "two")
        self.assertEqual(
            client.call("SORT", "ids", "BY", "rank:*", "GET", "name:*"), [b"two", b"one"]
        )
        self.assertEqual(len(client.call("SCAN", 0, "COUNT", 100)[1]), 5)
        busiest = owner.call("CLUSTER", "SLOT-STATS", "ORDERBY", "network-bytes-in", "LIMIT", 1)
        usage = busiest[0][1]
        self.assertEqual(usage[usage.index(b"network-bytes-in") + 1], 0)


class ByteCountTest(SinglePortTest):
    """The running count of a database's bytes equals the sum over its keys."""

    primaries = 1
    options = {"enable-debug-command": "yes", "enable-module-command": "yes", **EARLY_CONVERSION}

    def setUp(self):
        self.node = self.cluster.nodes[0]
        self.client = self.connect(self.node)
        self.client.call("FLUSHDB")
        # An empty database starts its count again, which would hide an error.
        self.client.call("SET", "anchor", VALUE)

    def assert_exact(self, after):
        keys = self.client.call("KEYS", "*")
        entries = sum(self.client.pipeline([("MEMORY", "USAGE", key) for key in keys]))
        table = re.search(rb"table bytes: (\d+)", self.client.call("DEBUG", "HTSTATS", 0))
        # DEBUG HTSTATS also counts the table's header and the pointer to it.
        expected = entries + int(table.group(1)) - 72
        labels = int(self.node.info("search")["search_used_memory_indexes"])
        self.assertEqual(gauge(self.node, "bytes", 0), expected + labels, after)

    def test_after_random_commands_of_every_family(self):
        names = {name for family in DATA_FAMILIES for name in FAMILIES[family]} - BEYOND_KEYS
        names = names.union(*MODULE_FAMILIES.values())
        for seed, family in enumerate([*DATA_FAMILIES, *MODULE_FAMILIES]):
            commands = Generator(Values(random.Random(seed)), family, names)
            for _ in range(5):
                self.client.pipeline([commands.next() for _ in range(400)])
                self.assert_exact(family)

    def test_after_a_module_replaces_its_own_value(self):
        self.node.call("MODULE", "LOAD", module("blobs"))
        for size in (MIB, 1000, 2 * MIB):
            self.client.call("blobs.make", "blob", size)
            self.assert_exact("a module's write")
        self.client.call("DEL", "blob")
        self.assert_exact("the deletion")
