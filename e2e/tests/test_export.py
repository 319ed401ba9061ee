"""slotmesh export: whole databases move out to a standalone Redis or Valkey under writes."""

import dataclasses
import os

from harness.node import Node
from harness.process import attempt
from harness.settings import REDIS_PACKAGE, conda_folder, valkey_binary
from harness.single_port import SinglePortTest
from harness.waits import wait_until
from harness.watched import ToolProcess
from tests.test_rdb import fill

EXPORT_SECONDS = 60
YEAR_2100_MS = 4_102_444_800_123


def strings_of(node: Node) -> dict[int, dict[bytes, bytes | None]]:
    """The keys of each database that has any. A value that is no string is None."""
    held = {}
    with node.connect() as connection:
        for database in node.info("keyspace"):
            number = int(database.removeprefix("db"))
            connection.call("SELECT", number)
            if keys := connection.call("KEYS", "*"):
                held[number] = dict(zip(keys, connection.call("MGET", *keys), strict=True))
    return held


class ExportCase(SinglePortTest):
    def setUp(self):
        self.node = self.cluster.nodes[0]
        self.node.call_single("FLUSHALL")

    def call(self, number, *words):
        return self.node.call_single(*words, database=number)

    def start_target(self, program="redis-server", options=None):
        peer = dataclasses.replace(self.settings, kind="redis", redis_binary=program)
        target = Node(peer, self.path(self._testMethodName), options, cluster=False)
        self.addCleanup(target.release)
        target.start()
        return target

    def words(self, address, *options):
        single_port = f"{self.node.host}:{self.node.single_port}"
        return [self.settings.cli_binary, "export", address, "--node", single_port, *options]

    def follow(self, target, *options):
        tool = ToolProcess(self.words(target.address, *options), target.folder, "export.log")
        tool.start()
        self.addCleanup(tool.stop)
        tool.wait_ready(lambda: "following" in tool.log(), EXPORT_SECONDS, "all is copied once")
        return tool

    def await_strings(self, target, expected):
        wait_until(lambda: strings_of(target) == expected, EXPORT_SECONDS, f"it has {expected}")


class ExportTest(ExportCase):
    """Databases 0, 1 and 2 are on three shards, and database 3 shares the shard of database 1."""

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        for number, shard in enumerate((0, 1, 2, 1)):
            cls.cluster.create_database(number, cls.cluster.nodes[shard])

    def test_all_types_and_libraries_reach_an_older_redis(self):
        fill(self.connect(self.node))
        target = self.start_target()
        tool = self.follow(target)
        self.call(0, "XACK", "stream:0", "group", "1-1")
        self.assertEqual(tool.stop(), 0, tool.log())
        self.assertEqual(sorted(target.call("KEYS", "*")), sorted(self.call(0, "KEYS", "*")))
        for question in (("LRANGE", "list:1", 0, -1), ("XPENDING", "stream:0", "group")):
            self.assertEqual(target.call(*question), self.call(0, *question), question)
        self.assertGreater(target.call("TTL", "expires:1"), 0)
        self.assertEqual(len(target.call("FUNCTION", "LIST")), 1)
        self.assertEqual(strings_of(target)[9], {b"elsewhere": b"1"})

    def test_changes_on_every_shard_and_in_new_databases_are_followed(self):
        for number in range(3):
            self.call(number, "MSET", "goes", 1, f"key {number}", "old")
        target = self.start_target()
        tool = self.follow(target)
        for number in (0, 1, 2, 5):
            self.call(number, "SET", f"key {number}", "new")
            self.call(number, "DEL", "goes")
        self.await_strings(target, {n: {b"key %d" % n: b"new"} for n in (0, 1, 2, 5)})
        numbers = (0, 1, 2, 5, 6)
        for number in numbers:
            self.call(number, "SET", f"key {number}", "last")
        self.assertEqual(tool.stop(), 0, tool.log())
        self.assertEqual(strings_of(target), {n: {b"key %d" % n: b"last"} for n in numbers})

    def test_a_database_may_move_or_be_flushed(self):
        for number in (1, 2, 3):
            self.call(number, "SET", "key", number)
        target = self.start_target()
        tool = self.follow(target)
        self.call(3, "FLUSHDB")
        for shard in (0, 2):
            self.cluster.move_database(2, self.cluster.nodes[shard])
            self.call(2, "SET", "key", f"on {shard}")
            self.await_strings(target, {1: {b"key": b"1"}, 2: {b"key": b"on %d" % shard}})
        self.assertEqual(tool.stop(), 0, tool.log())

    def test_a_user_exports_only_its_own_databases(self):
        for node in self.cluster.nodes:
            node.call("ACL", "SETUSER", "shop", "on", ">word", "~*", "+@all")
        self.cluster.create_database(1, self.cluster.nodes[1], "--user", "shop")
        self.call(1, "SET", "shared", 1)
        self.connect(self.node).pipeline([("AUTH", "shop", "word"), ("SELECT", 1),
                                          ("SET", "own", 1)])
        target = self.start_target()
        code, says = attempt(*self.words(target.address, "--once", "--user", "shop",
                                         "--password", "word"))
        self.assertEqual(code, 0, says)
        self.assertEqual(strings_of(target), {1: {b"own": b"1"}})

    def test_keys_of_the_target_need_replace_and_stay(self):
        for number in (1, 3):
            self.call(number, "SET", "key", number)
        target = self.start_target()
        with target.connect() as connection:
            connection.pipeline([("SELECT", 1), ("SET", "own", 1)])
            connection.pipeline([("SELECT", 7), ("SET", "own", 7)])
        code, says = attempt(*self.words(target.address, "--once"))
        self.assertEqual(code, 1, says)
        self.assertIn("the destination has 2 keys already", says)
        tool = self.follow(target, "--replace")
        self.call(3, "SET", "own", 3)
        self.await_strings(target, {1: {b"key": b"1", b"own": b"1"},
                                    3: {b"key": b"3", b"own": b"3"}, 7: {b"own": b"7"}})
        self.call(1, "FLUSHDB")
        self.assertEqual(tool.stop(), 0, tool.log())
        self.assertEqual(strings_of(target)[1], {b"own": b"1"})

    def test_expiries_of_fields_reach_the_servers_that_have_them(self):
        self.call(1, "HSET", "hash", "a", 1, "b", "x" * 100, "c", 3)
        self.call(1, "HPEXPIREAT", "hash", YEAR_2100_MS + 5, "FIELDS", 1, "a")
        self.call(1, "HPEXPIREAT", "hash", YEAR_2100_MS, "FIELDS", 1, "b")
        redis8 = os.path.join(conda_folder(REDIS_PACKAGE), "bin", "redis-server")
        if valkey_binary() is None or not os.path.exists(redis8):
            self.skipTest("Valkey or Redis 8 is not installed (e2e/install_valkey)")
        for program in (valkey_binary(), redis8):
            target = self.start_target(program)
            code, says = attempt(*self.words(target.address, "--once"))
            self.assertEqual(code, 0, says)
            with target.connect() as connection:
                connection.call("SELECT", 1)
                for question in (("HPEXPIRETIME", "hash", "FIELDS", 3, "a", "b", "c"),
                                 ("HMGET", "hash", "a", "b", "c")):
                    self.assertEqual(connection.call(*question), self.call(1, *question))

    def test_errors_name_their_cause(self):
        self.call(2, "ARSET", "odd one", 5, "element")
        target = self.start_target()
        small = self.start_target(options={"databases": 2})
        other = self.cluster.nodes[1]
        for words, cause in (
            (self.words(target.address), '"odd one": it cannot load a value of the type array'),
            (self.words(small.address), "the destination has no database 2"),
            (self.words(f"{other.host}:{other.single_port}", "--replace"), "the same cluster"),
        ):
            with self.subTest(cause):
                code, says = attempt(*words, "--once")
                self.assertNotEqual(code, 0, says)
                self.assertIn(cause, says)


class ExportFailoverTest(ExportCase):
    primaries = 2
    replicas = 1

    def test_the_primary_of_a_database_may_die(self):
        primary = self.cluster.nodes[1]
        self.cluster.create_database(1, primary)
        self.cluster.await_replica(primary)
        with self.node.connect_single(1) as connection:
            connection.call("CLIENT", "WRITE-SAFETY", "synced")
            connection.call("MSET", "goes", 1, "stays", 1)
        target = self.start_target()
        tool = self.follow(target)
        primary.kill()
        self.cluster.owner_of(1)
        self.call(1, "RENAME", "goes", "new")
        self.assertEqual(tool.stop(), 0, tool.log())
        self.assertEqual(strings_of(target), {1: {b"stays": b"1", b"new": b"1"}})
