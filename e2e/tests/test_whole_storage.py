"""Whole databases in files, full copies and moves, and the commands that span several of them."""

import os
import shutil
import threading

from harness.node import Node
from harness.resp import RespError
from harness.single_port import SETTLE_SECONDS, SinglePortCluster, SinglePortTest
from harness.slot_moves import BIG_KEY
from harness.suite import E2eTest, slotmesh_only
from harness.valkey import as_valkey, needs_valkey
from harness.waits import text_if_present, wait_until

FIRST_INDEX = 16384
ALL_DATABASES = 17408


def keys_of(connection):
    """The selected database as {key: (DUMP payload, expiry)}."""
    keys = connection.call("KEYS", "*")
    values = connection.pipeline([("DUMP", key) for key in keys])
    expiries = connection.pipeline([("PEXPIRETIME", key) for key in keys])
    return dict(zip(keys, zip(values, expiries, strict=True), strict=True))


def fill(connection, prefix):
    """Keys of several types and hash slots."""
    connection.call("MSET", *(word for i in range(50) for word in (f"{prefix}{i}", i)))
    connection.call("RPUSH", f"{prefix}:list", "a", "b", "c")
    connection.call("SET", f"{prefix}:timed", "v", "EX", 10000)


def served(node, database):
    """The keys of a whole database, once the cluster serves it."""

    def attempt():
        try:
            with node.connect_single(database) as connection:
                return [keys_of(connection)]
        except (RespError, OSError):
            return None

    return wait_until(attempt, SETTLE_SECONDS, f"database {database} is served")[0]


def digest(node):
    return node.call("DEBUG", "DIGEST")


@slotmesh_only("other servers have no whole databases")
class WholeFilesTest(E2eTest):
    """Clusters of one node."""

    def cluster(self, options=None, dump=None):
        cluster = SinglePortCluster(self.settings, self.folder, 1, options)
        self.addCleanup(cluster.close)
        if dump is not None:
            self.copy_dump(dump, cluster.nodes[0])
        cluster.start()
        cluster.form()
        return cluster, cluster.nodes[0]

    def copy_dump(self, source, target):
        os.makedirs(target.folder, exist_ok=True)
        shutil.copy(os.path.join(source.folder, "dump.rdb"), target.folder)

    def saved_node(self):
        """A node whose dump.rdb has the whole database 5 and an ordinary key."""
        cluster, node = self.cluster()
        cluster.create_database(5, node, "--maxmemory", "64mb", "--maxmemory-policy", "allkeys-lfu")
        with node.connect_single(5) as connection:
            fill(connection, "k")
        node.call("SET", "ordinary", "v")
        node.call("SAVE")
        return cluster, node

    def assert_loads_by_index(self, settings):
        _, node = self.saved_node()
        server = Node(settings, self.folder, {"databases": ALL_DATABASES}, cluster=False)
        self.addCleanup(server.release)
        self.copy_dump(node, server)
        server.start()
        with server.connect() as connection:
            self.assertEqual(connection.call("KEYS", "*"), [b"ordinary"])
            connection.call("SELECT", FIRST_INDEX)
            self.assertCountEqual(connection.call("KEYS", "*"), served(node, 5))
            self.assertEqual(connection.call("LRANGE", "k:list", 0, -1), [b"a", b"b", b"c"])

    def test_a_restart_and_a_new_cluster_restore_the_database_from_the_rdb_file(self):
        cluster, node = self.saved_node()
        before = served(node, 5)
        node.kill()
        node.start()
        self.assertEqual(served(node, 5), before)

        restored, new_node = self.cluster(dump=node)
        wait_until(restored.databases, SETTLE_SECONDS, "the new cluster has the database")
        self.assertEqual(served(new_node, 5), before)
        self.assertEqual(new_node.call("GET", "ordinary"), b"v")
        fields = ("number", "user", "maxmemory", "maxmemory_policy")
        old, new = ([[row[name] for name in fields] for row in one.databases()]
                    for one in (cluster, restored))
        self.assertEqual(new, old)

    def test_a_restart_replays_base_and_commands_of_the_append_only_file(self):
        for preamble in ("yes", "no"):
            with self.subTest(preamble=preamble):
                options = {
                    "appendonly": "yes",
                    "appendfsync": "always",
                    "aof-use-rdb-preamble": preamble,
                    "propagation-error-behavior": "panic",
                }
                cluster, node = self.cluster(options)
                for number in (1, 2, 3):
                    cluster.create_database(number, node)
                    with node.connect_single(number) as connection:
                        fill(connection, f"db{number}-")
                node.call("SET", "ordinary", "v")
                node.call("BGREWRITEAOF")
                node.await_idle()
                node.call_single("MOVE", "db1-:timed", 2, database=1)
                node.call_single("COPY", "db1-:list", "copy", "DB", 2, database=1)
                node.call_single("COPY", "db1-:list", "copy", "DB", 1, database=1)
                node.call_single("FLUSHDB", database=3)
                node.call_single("SWAPDB", 2, 3, database=1)
                node.call("FLUSHALL")
                before = [served(node, number) for number in (1, 2, 3)]
                self.assertEqual([len(keys) for keys in before], [52, 0, 54])
                node.kill()
                node.start()
                self.assertEqual([served(node, number) for number in (1, 2, 3)], before)
                self.assertEqual(node.call("DBSIZE"), 0)

    @needs_valkey
    def test_valkey_loads_the_file(self):
        self.assert_loads_by_index(as_valkey(self.settings))

    def test_a_server_alone_loads_the_file(self):
        self.assert_loads_by_index(self.settings)

    def test_a_replica_outside_the_cluster_stops_before_a_database_that_it_lacks(self):
        _, node = self.cluster()
        log = self.path("outsider.log")
        options = {"replicaof": f"{node.host} {node.port}", "logfile": log}
        outsider = Node(self.settings, self.folder, options, cluster=False)
        self.addCleanup(outsider.release)
        outsider.start()
        node.call("SET", "ordinary", "v")
        wait_until(lambda: outsider.call("EXISTS", "ordinary"), SETTLE_SECONDS, "it follows")
        node.call_single("SET", "whole", "v")
        wait_until(lambda: f"'databases {ALL_DATABASES}'" in text_if_present(log), SETTLE_SECONDS,
                   "the log names the directive")
        self.assertEqual(outsider.call("KEYS", "*"), [b"ordinary"])


class WholeCopiesTest(SinglePortTest):
    primaries = 2
    replicas = 1
    options = {
        "enable-debug-command": "yes",
        "propagation-error-behavior": "panic",
    }

    def setUp(self):
        self.first, self.second = self.cluster.nodes[:2]

    def create(self, number, node):
        self.cluster.create_database(number, node)
        return self.connect(node, number)

    def assert_replicas_agree(self):
        for primary in (self.first, self.second):
            replica = self.cluster.replica_of(primary)
            wait_until(
                lambda a=primary, b=replica: digest(a) == digest(b),
                SETTLE_SECONDS,
                f"{replica} has the keys of {primary}",
            )

    def test_a_full_copy_carries_whole_databases(self):
        connection = self.create(1, self.first)
        replica = self.cluster.replica_of(self.first)
        for load in ("disabled", "swapdb"):
            with self.subTest(load=load):
                fill(connection, load)
                copies = int(self.first.info("stats")["sync_full"])
                replica.call("CONFIG", "SET", "repl-diskless-load", load)
                self.first.call("DEBUG", "CHANGE-REPL-ID")
                self.first.call("CLIENT", "KILL", "TYPE", "replica")
                connection.call("RENAME", f"{load}0", f"{load}:renamed")
                wait_until(
                    lambda n=copies: int(self.first.info("stats")["sync_full"]) > n,
                    SETTLE_SECONDS,
                    "a full copy has begun",
                )
                self.assert_replicas_agree()

    def test_a_move_under_writes_carries_flushdb_and_loses_nothing(self):
        connection = self.create(2, self.first)
        other = self.create(3, self.first)
        fill(connection, "old")
        connection.call("HSET", BIG_KEY, *(word for i in range(50000) for word in (i, i)))
        # The source copies the keys, but does not fence until the test lets it.
        self.first.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
        self.addCleanup(self.first.call, "DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0)
        mover = threading.Thread(target=self.cluster.move_database, args=(2, self.second))
        mover.start()
        self.addCleanup(mover.join)
        replica = self.cluster.replica_of(self.second)
        offset = int(replica.info("replication")["master_repl_offset"])
        wait_until(
            lambda: int(replica.info("replication")["master_repl_offset"]) > offset + 100000,
            SETTLE_SECONDS,
            "the target stages keys",
        )
        connection.call("FLUSHDB")
        other.call("FLUSHDB")
        for node in (self.first, self.second):
            node.call("FLUSHALL")
        other.call("SET", "moved", "in")
        self.assertEqual(other.call("MOVE", "moved", 2), 1)
        count = connection.call("RPUSH", "log", 0)
        self.first.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0)
        while mover.is_alive():
            count = connection.call("RPUSH", "log", count)

        self.assertIs(self.cluster.owner_of(2), self.second)
        self.assertCountEqual(connection.call("KEYS", "*"), [b"moved", b"log"])
        self.assertEqual(connection.call("LRANGE", "log", 0, -1), [b"%d" % i for i in range(count)])
        self.assert_replicas_agree()

    def test_move_copy_and_swapdb_work_within_a_shard(self):
        one, two = self.create(4, self.second), self.create(5, self.second)
        relayed = self.connect(self.first, 4)
        fill(one, "k")
        before = keys_of(one)
        self.assertEqual(relayed.call("MOVE", "k:timed", 5), 1)
        self.assertEqual(relayed.call("COPY", "k:list", "k:list", "DB", 5), 1)
        self.assertEqual(relayed.call("COPY", "k:list", "k:list", "DB", 5), 0)
        arrived = {key: before[key] for key in (b"k:timed", b"k:list")}
        del before[b"k:timed"]
        self.assertEqual((keys_of(one), keys_of(two)), (before, arrived))
        relayed.call("SWAPDB", 4, 5)
        self.assertEqual((keys_of(one), keys_of(two)), (arrived, before))
        self.assert_replicas_agree()

    def test_move_copy_and_swapdb_refuse_a_database_on_another_shard(self):
        here, there = self.create(6, self.first), self.create(7, self.second)
        here.call("SET", "k", "v")
        for command in (("MOVE", "k", 7), ("COPY", "k", "k", "DB", 7), ("SWAPDB", 6, 7)):
            with self.assertRaisesRegex(RespError, "shard"):
                here.call(*command)
        self.assertEqual((here.call("DBSIZE"), there.call("DBSIZE")), (1, 0))

    def test_move_and_copy_respect_the_limit_of_their_target(self):
        source = self.create(10, self.first)
        limit = ("--maxmemory", "1mb", "--maxmemory-policy", "noeviction")
        self.cluster.create_database(11, self.first, *limit)
        source.call("MSET", "big", "v" * (2 << 20), "small", "v")
        self.assertEqual(source.call("MOVE", "big", 11), 1)
        for command in (("MOVE", "small", 11), ("COPY", "small", "small", "DB", 11)):
            with self.assertRaisesRegex(RespError, "^OOM"):
                source.call(*command)
        self.assertEqual(self.connect(self.first, 11).call("MOVE", "big", 10), 1)
        self.assertEqual(source.call("MOVE", "small", 11), 1)

    def test_flushall_empties_only_the_databases_of_its_port(self):
        connections = [self.create(8, self.first), self.create(9, self.second)]
        for connection in connections:
            connection.call("SET", "k", "v")
        self.first.call("SET", "b", "v")  # Slot 3300.
        self.first.call("FLUSHALL")
        self.assertEqual(self.first.call("DBSIZE"), 0)
        self.assertEqual([one.call("DBSIZE") for one in connections], [1, 1])
        self.assert_replicas_agree()

        self.first.call("SET", "b", "v")
        connections[0].call("FLUSHALL")
        self.assertEqual([one.call("DBSIZE") for one in connections], [0, 0])
        self.assertEqual(self.first.call("GET", "b"), b"v")
        self.assert_replicas_agree()
