"""slotmesh restore of RDB files, into clusters of another shape and beside live keys."""

import os
import time
from pathlib import Path

from harness.cluster import Cluster
from harness.contents import contents
from harness.node import Node
from harness.process import attempt, json_in, run
from harness.shifted_clock import ShiftedClock
from harness.single_port import SinglePortCluster, SinglePortTest
from harness.slots import hash_slot
from harness.waits import wait_until
from tests.test_import_file import DEBUG, rdb, select, string
from tests.test_rdb import LIBRARY, fill

DAY_MS = 86_400_000


class RestoreTest(SinglePortTest):
    options = DEBUG

    def setUp(self):
        self.home = Path(self.path(self._testMethodName))
        self.home.mkdir()
        self.node = self.cluster.nodes[0]
        self.cluster.slotmesh("call", "--primaries", "FLUSHALL")
        self.node.call("FUNCTION", "FLUSH")

    def restore(self, *words, to=None, code=0, environment=None):
        got, output = attempt(self.settings.cli_binary, "restore", *words, "-o", "json",
                              "--node", to or self.node.address, environment=environment)
        self.assertEqual(got, code, output)
        return json_in(output)

    def write(self, name, *records):
        (self.home / name).write_bytes(rdb(*records))
        return self.home / name

    def call(self, command, key, *words):
        owner = self.cluster.node_of(self.cluster.owners()[hash_slot(key)])
        return owner.call(command, key, *words)

    def held(self, nodes=None):
        return {key: value for node in nodes or self.cluster.nodes
                for key, value in contents(node).items()}

    def standalone(self):
        node = Node(self.settings, self.home, {"enable-debug-command": "yes"}, cluster=False)
        self.addCleanup(node.release)
        node.start()
        return node

    def back_up(self, cluster):
        folder = self.home / "backup"
        folder.mkdir()
        for node in cluster.nodes:
            run(["redis-cli", "-p", node.port, "--rdb", folder / f"{node.port}.rdb"])
        return folder

    def test_all_types_go_from_one_server_through_three_shards_to_two_and_back(self):
        first = self.standalone()
        with first.connect() as connection:
            fill(connection)
        first.call("SAVE")
        wanted = contents(first)
        report = self.restore(f"{first.folder}/dump.rdb")
        self.assertEqual((report["restored"], report["libraries"]), (len(wanted), 1))
        backup = self.back_up(self.cluster)
        smaller = self.form_cluster(Cluster(self.settings, self.home, 2, DEBUG))
        last = self.standalone()
        for nodes in (smaller.nodes, [last]):
            self.restore(backup, to=nodes[0].address)
            self.assertEqual(self.held(nodes), wanted)
            self.assertEqual(nodes[-1].call("FCALL", "one", 0), 1)

    def test_a_part_returns_beside_live_keys_and_overwrites_only_if_asked(self):
        library = b"\xf5" + bytes([0x40, len(LIBRARY)]) + LIBRARY.encode()
        file = self.write("one.rdb", library, *map(string, (b"cart:1", b"cart:2", b"user:1")),
                          select(3), string(b"cart:3"))
        self.call("SET", "cart:2", "live")
        part = (file, "--match", "cart:*", "--match", "none", "--database", 0)
        self.assertRegex(self.restore(*part, code=1)["error"], r"1 of the 2 keys.*cart:2")
        planned = self.restore(*part, "--replace", "--dry-run")
        self.assertEqual((planned["restored"], planned["existing"]), (2, 1))
        self.assertEqual(list(self.held()), [("db0", b"cart:2")])
        self.assertEqual(self.call("GET", "cart:2"), b"live")
        self.restore(*part, "--replace")
        self.assertEqual(set(self.held()), {("db0", b"cart:1"), ("db0", b"cart:2")})
        self.assertEqual(self.call("GET", "cart:2"), b"v")
        self.assertEqual(self.node.call("FUNCTION", "LIST"), [])

    def test_shift_gives_keys_and_fields_the_time_that_they_had_left(self):
        old = self.standalone()
        old.call("SET", "short", 1, "PX", DAY_MS)
        old.call("SET", "long", 1, "PX", 9 * DAY_MS)
        old.call("HSET", "hash", "short", 1, "lasting", 2)
        old.call("HPEXPIRE", "hash", DAY_MS, "FIELDS", 1, "short")
        deadlines = [old.call("PEXPIRETIME", "short"),
                     *old.call("HPEXPIRETIME", "hash", "FIELDS", 1, "short")]
        old.call("SAVE")
        file = f"{old.folder}/dump.rdb"
        clock = ShiftedClock(str(self.home))
        clock.shift(2 * DAY_MS // 1000)
        report = self.restore(file, environment=clock.environment)
        self.assertEqual((report["restored"], report["expired"]), (2, 1))
        self.assertEqual(self.call("PEXPIRETIME", "long"), old.call("PEXPIRETIME", "long"))
        report = self.restore(file, "--replace", "--expiries", "shift",
                              environment=clock.environment)
        self.assertEqual(report["restored"], 3)
        age_ms = (time.time() - os.stat(file).st_mtime + 2) * 1000
        field, lasting = self.call("HPEXPIRETIME", "hash", "FIELDS", 2, "short", "lasting")
        shifted = (self.call("PEXPIRETIME", "short"), field)
        for before, after in zip(deadlines, shifted, strict=True):
            self.assertAlmostEqual(after - before, 2 * DAY_MS, delta=age_ms)
        self.assertEqual(lasting, -1)

    def test_a_damaged_file_or_a_slot_in_two_files_changes_nothing(self):
        good = self.write("a.rdb", string(b"{tag}a"), string(b"other"))
        twin = self.write("b.rdb", string(b"{tag}b"))
        cut = self.home / "c.rdb"
        cut.write_bytes(rdb(string(b"third"))[:-12])
        empty = self.home / "empty"
        empty.mkdir()
        for words, code, cause in (
            ((good, twin), 1, f"both have keys of slot {hash_slot('tag')}"),
            ((good, cut, "--replace"), 1, "c.rdb is truncated or damaged"),
            ((good, self.home / "missing.rdb"), 2, "missing.rdb"),
            ((good, empty), 2, "no file named *.rdb"),
            ((good, "--expiries", "shift"), 1, "does not say when it was saved"),
            ((self.write("d.rdb", string(b"a"), select(20), string(b"b")), "--replace"), 1,
             "has no database 20"),
        ):
            self.assertIn(cause, self.restore(*words, code=code)["error"])
            self.assertEqual(self.held(), {})

    def test_the_single_port_gets_the_shared_databases_and_the_ordinary_port_gets_all(self):
        old = self.form_cluster(SinglePortCluster(self.settings, self.home, 2))
        old.slotmesh("users", "set", "shop", "on", ">shop", "~*", "+@all")
        old.database("create", 5, "--user", "shop", "--isolated")
        with old.nodes[0].connect_single() as connection:
            connection.call("AUTH", "shop", "shop")
            connection.pipeline([("SELECT", 5), ("SET", "private", 1)])
        old.nodes[0].call_single("SET", "whole", 1, database=5)
        old.nodes[0].call("SET", "b", 1)
        backup = self.back_up(old)
        report = self.restore(backup, to=f"{self.node.host}:{self.node.single_port}")
        self.assertEqual((report["restored"], report["other_databases"]), (1, 2))
        report = self.restore(backup, "--replace")
        self.assertEqual((report["restored"], report["new_databases"]), (3, 1))
        self.assertEqual(self.call("GET", "b"), b"1")
        self.assertEqual(self.node.call_single("KEYS", "*", database=5), [b"whole"])
        self.assertEqual(self.node.call_single("DBSIZE"), 0)
        self.cluster.database("delete", 5, "--yes")
        self.cluster.database("delete", 5, "--user", "shop", "--yes")

    def test_no_key_is_lost_while_slots_move(self):
        file = self.write("many.rdb", *(string(b"key:%d" % number) for number in range(60_000)))
        source, target, _ = self.cluster.nodes
        source.call("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", 0, 2000, "NODE", target.node_id())
        self.assertEqual(self.restore(file)["restored"], 60_000)
        wait_until(lambda: self.cluster.owners()[0] == target.port, 30, "the move has ended")
        wait_until(lambda: sum(node.call("DBSIZE") for node in self.cluster.nodes) == 60_000, 30,
                   "each key is there once")
