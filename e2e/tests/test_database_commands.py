"""`slotmesh database`, and the commands that change the nodes of a cluster with whole databases."""

import json
import os
import shutil

from harness.process import attempt
from harness.resp import RespError
from harness.single_port import SinglePortNode, SinglePortTest
from harness.slot_moves import preload
from harness.waits import wait_until

MEBIBYTE = 1 << 20
VALUE = b"v" * 8192


class DatabaseCliTest(SinglePortTest):
    def cli(self, *words, code=0):
        """Runs slotmesh against the first node, and returns both of its outputs."""
        address = self.cluster.nodes[0].address
        status, text = attempt(self.settings.cli_binary, *words, "--node", address)
        self.assertEqual(status, code, text)
        return text

    def json(self, *words):
        return json.loads(self.cli(*words, "-o", "json"))

    def rows(self):
        return {(row["number"], row["user"]): row for row in self.cluster.databases()}

    def fill(self, number, mebibytes):
        with self.cluster.nodes[0].connect_single(number) as connection:
            for part in range(mebibytes):
                keys = (f"{part}:{index}" for index in range(MEBIBYTE // len(VALUE)))
                connection.call("MSET", *(word for key in keys for word in (key, VALUE)))

    def assert_filled(self, number, mebibytes):
        with self.cluster.nodes[0].connect_single(number) as connection:
            self.assertEqual(connection.call("DBSIZE"), mebibytes * MEBIBYTE // len(VALUE))
            self.assertEqual(connection.call("GET", f"{mebibytes - 1}:0"), VALUE)

    def hash_slots(self):
        counts = {row["address"]: row["slot_count"] for row in self.json("nodes")["nodes"]}
        return [counts[node.address] for node in self.cluster.nodes if node.address in counts]


class DatabaseCommandsTest(DatabaseCliTest):
    def tearDown(self):
        for number, user in self.rows():
            self.cli("database", "delete", number, *(["--user", user] if user else []), "--yes")

    def test_a_database_is_created_listed_moved_and_deleted(self):
        first, second, third = self.cluster.nodes
        created = self.json("database", "create", 5, "--on", second.address)
        self.assertEqual((created["number"], created["address"]), (5, second.address))
        self.assertIn("exists already", self.cli("database", "create", 5, code=1))
        self.fill(5, 2)
        row = self.rows()[5, ""]
        self.assertEqual(row["keys"], 256)
        self.assertTrue(2 * MEBIBYTE <= row["bytes"] < 3 * MEBIBYTE, row)

        self.assertIn(f"is on {third.address}",
                      self.cli("database", "move", 5, "--to", third.address))
        self.assertEqual(self.rows()[5, ""]["address"], third.address)
        self.assert_filled(5, 2)

        self.assertIn("--yes", self.cli("database", "delete", 5, code=2))
        self.assert_filled(5, 2)
        self.cli("database", "delete", 5, "--yes")
        self.assertEqual(self.rows(), {})
        for node in (first, second, third):
            self.assertEqual(node.call_single("DBSIZE", database=5), 0)

    def test_a_limit_takes_effect_and_can_be_changed(self):
        node = self.cluster.nodes[0]
        self.assertIn("not a value of maxmemory-policy",
                      self.cli("database", "create", 1, "--maxmemory-policy", "lru", code=2))
        self.cli("database", "create", 1, "--maxmemory", "1mb", "--maxmemory-policy", "noeviction")
        with self.assertRaisesRegex(RespError, "OOM"):
            self.fill(1, 3)
        evicting = ("database", "set", 1, "--maxmemory-policy", "allkeys-lru")
        self.assertIn("evicts", self.cli(*evicting, "--accept-data-loss"))
        changed = self.json(*evicting)
        self.assertEqual((changed["maxmemory"], changed["maxmemory_policy"]),
                         (MEBIBYTE, "allkeys-lru"))
        self.fill(1, 3)
        node.call_single("SET", "last", "key", database=1)

        def has_shrunk():
            size = self.rows()[1, ""]["bytes"]
            return size is not None and size < 2 * MEBIBYTE

        wait_until(has_shrunk, 10, "keys are evicted")
        self.cli("database", "set", 1, "--maxmemory", 0)
        node.call_single("FLUSHDB", database=1)
        self.fill(1, 3)
        self.assert_filled(1, 3)

    def test_every_node_knows_the_database_of_a_user_when_create_returns(self):
        for node in self.cluster.nodes:
            node.call("ACL", "SETUSER", "shop", "on", ">secret", "~*", "+@all")
        self.cluster.nodes[0].call_single("SET", "owner", "everybody")
        connections = [self.connect(node) for node in self.cluster.nodes]
        for connection in connections:
            connection.call("AUTH", "shop", "secret")
        self.cli("database", "create", 0, "--user", "shop")
        self.assertEqual([each.call("GET", "owner") for each in connections], [None] * 3)
        self.assertEqual({name: row["keys"] for name, row in self.rows().items()},
                         {(0, ""): 1, (0, "shop"): 0})

    def test_a_node_that_has_loaded_a_database_may_not_join(self):
        owner = self.cluster.nodes[0]
        self.cluster.create_database(2, owner)
        owner.call_single("SET", "key", "value", database=2)
        owner.call("SAVE")
        restored = SinglePortNode(self.settings, self.folder)
        self.addCleanup(restored.release)
        os.makedirs(restored.folder)
        shutil.copy(f"{owner.folder}/dump.rdb", restored.folder)
        restored.start()
        self.assertIn("holds 1 key, including keys of whole databases",
                      self.cli("add-node", restored.address, code=1))

    def test_new_databases_go_to_different_shards_and_never_show_as_slots(self):
        before = self.json("slots")
        for number in range(3):
            self.cli("database", "create", number)
        self.assertEqual(len({row["address"] for row in self.rows().values()}), 3)
        self.assertEqual(self.json("slots"), before)
        self.assertEqual(self.json("check")["findings"], [])
        self.assertEqual([row["database_count"] for row in self.json("nodes")["nodes"]], [1] * 3)


class DatabaseLayoutTest(DatabaseCliTest):
    def test_rebalance_weighs_bytes_and_remove_node_moves_databases(self):
        first, second, third = self.cluster.nodes
        sizes = {1: 48, 2: 4, 3: 2, 4: 2}
        for number, size in sizes.items():
            self.cluster.create_database(number, third)
            self.fill(number, size)
        self.assertIn("whole databases", self.cli("rebalance"))
        owners = {number: row["address"] for (number, _), row in self.rows().items()}
        self.assertEqual(owners[1], third.address)
        self.assertEqual({owners[2], owners[3]}, {first.address, second.address})
        self.assertEqual(owners[3], owners[4])
        self.assertEqual(sorted(self.hash_slots()), [5461, 5461, 5462])

        # The hash slots now weigh less than the large database, so its shard needs none of them.
        preload(self.cluster, per_slot=1, value_bytes=2000)
        hash_keys = sum(node.call("DBSIZE") for node in self.cluster.nodes)
        self.cli("rebalance")
        self.assertEqual(self.hash_slots()[2], 0)
        self.assertTrue(third.is_primary())
        self.assertIn("nothing to move", self.cli("rebalance"))
        self.assertEqual(self.json("check")["findings"], [])

        self.assertIn("moving database 1", self.cli("remove-node", third.address))
        self.assertNotIn(third.address, {row["address"] for row in self.rows().values()})
        for number, size in sizes.items():
            self.assert_filled(number, size)
        self.assertEqual(first.call("DBSIZE") + second.call("DBSIZE"), hash_keys)
