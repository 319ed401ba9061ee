"""Commands that modules finish later, and members that lack a module, in a cluster."""

import json
import os
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from harness.modules import module
from harness.node import Node
from harness.resp import Connection
from harness.single_port import SinglePortCluster
from harness.slot_moves import await_move, begin_move, newest_move
from harness.slots import hash_slot
from harness.suite import E2eTest, cases, expand_cases, slotmesh_only
from harness.synced_shard import form_shard
from harness.waits import wait_until


class ShardAndSpareTest(E2eTest):
    """A primary with all slots, its replica, and a primary without slots."""

    options: dict[str, object] = {}

    def setUp(self) -> None:
        options = {"enable-module-command": "yes", "enable-debug-command": "yes", **self.options}
        self.cluster = SinglePortCluster(self.settings, self.path(self._testMethodName), 3, options)
        self.addCleanup(self.cluster.close)
        self.cluster.start()
        form_shard(self.cluster, 2)
        self.primary, self.replica, self.spare = self.cluster.nodes
        self.cluster.await_replica(self.primary)

    def connect(self, node: Node) -> Connection:
        connection = node.connect()
        self.addCleanup(connection.close)
        return connection

    def shown(self, command: str) -> Any:
        return json.loads(self.cluster.slotmesh(command, "-o", "json"))

    def findings(self) -> dict[str, str]:
        return {one["state"]: str(one) for one in self.shown("check")["findings"]}


@slotmesh_only("its slot moves and leases")
class BlockedClientsTest(ShardAndSpareTest):
    options = {"loadmodule": module("later")}

    def block(self, node: Node, *words: object, connection: Connection | None = None) -> Connection:
        connection = connection or self.connect(node)
        before = node.call("later.count")
        connection.send(*words)
        wait_until(lambda: node.call("later.count") > before, 10, "the command waits")
        return connection

    def await_held(self, connection: Connection) -> Connection:
        """Repeats a write of the module until the move makes it wait."""
        before = self.primary.info("clients")["blocked_clients"]

        def held() -> bool:
            connection.send("later.put", "{k}held", 1)
            while self.primary.info("clients")["blocked_clients"] == before:
                if connection.read_available():
                    return False
            return True

        wait_until(held, 10, "new commands of the module wait")
        return connection

    def test_the_copy_of_a_move_waits_for_a_write_that_is_replicated_but_not_applied(self) -> None:
        writer = self.block(self.primary, "later.early", "k", 1)
        begin_move(hash_slot("k"), self.primary, self.spare)
        self.await_held(self.connect(self.primary))
        self.primary.call("later.go")
        self.assertEqual(writer.read(), "OK")
        self.assertEqual(await_move(self.primary)["state"], "success")
        self.assertEqual(self.spare.call("GET", "k"), b"1")

    def test_the_fence_of_a_move_waits_for_the_writes_that_have_begun(self) -> None:
        self.primary.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
        begin_move(hash_slot("k"), self.primary, self.spare)
        wait_until(lambda: newest_move(self.primary)["state"] == "waiting-to-pause", 10, "copied")
        ways = ("set", "bare")
        writers = [self.block(self.primary, f"later.{way}", "{k}" + way, 1) for way in ways]
        self.primary.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0)
        held = self.await_held(self.connect(self.primary))
        self.assertEqual(self.primary.call("SET", "{k}plain", 1), "OK", "other writes go on")
        self.primary.call("later.go")
        self.assertEqual([writer.read() for writer in writers], ["OK", "OK"])
        self.assertEqual(await_move(self.primary)["state"], "success")
        self.assertEqual(held.read().code, "MOVED")
        self.assertEqual(self.spare.call("MGET", "{k}set", "{k}bare", "{k}plain"), [b"1"] * 3)
        self.assertEqual(self.primary.call("DBSIZE"), 0)

    def test_a_write_that_the_move_could_not_foresee_is_not_acknowledged(self) -> None:
        lost = self.block(self.primary, "later.any", "k", 1)
        kept = self.block(self.primary, "later.any", "other", 1)
        begin_move(hash_slot("k"), self.primary, self.spare)
        self.assertEqual(await_move(self.primary)["state"], "success")
        self.primary.call("later.go")
        self.assertIn("its write may be lost", str(lost.read()))
        self.assertEqual(kept.read(), "OK")

    def test_a_write_to_a_slot_that_has_moved_key_by_key_is_not_acknowledged(self) -> None:
        lost = self.block(self.primary, "later.set", "k", 1)
        slot, target = hash_slot("k"), self.spare.node_id()
        self.spare.call("CLUSTER", "SETSLOT", slot, "IMPORTING", self.primary.node_id())
        self.primary.call("CLUSTER", "SETSLOT", slot, "MIGRATING", target)
        for node in (self.spare, self.primary):
            node.call("CLUSTER", "SETSLOT", slot, "NODE", target)
        self.primary.call("later.go")
        self.assertIn("its write may be lost", str(lost.read()))

    def test_a_whole_database_moves_with_all_writes_of_modules(self) -> None:
        self.cluster.create_database(1, self.primary)
        self.primary.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
        with (
            self.primary.connect_single(1) as writer,
            self.primary.connect_single(1) as held,
            ThreadPoolExecutor() as pool,
        ):
            writer.call("SET", "first", 1)
            move = pool.submit(self.cluster.move_database, 1, self.spare)
            wait_until(lambda: [row["keys"] for row in self.shown("status")["migrations"]] == [1],
                       10, "copied")
            writer.call("later.keyless", "unnamed", 1)
            self.block(self.primary, "later.set", "k", 1, connection=writer)
            self.primary.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0)
            self.await_held(held)
            self.primary.call("later.go")
            self.assertEqual((writer.read(), held.read()), ("OK", "OK"))
            move.result()
        self.assertEqual(self.spare.call_single("MGET", "k", "unnamed", database=1), [b"1"] * 2)

    def test_reads_are_answered_on_a_replica_and_without_a_majority(self) -> None:
        with self.primary.connect() as connection:
            connection.pipeline([("SET", "k", "v"), ("WAIT", 1, 0)])
        reader = self.connect(self.replica)
        reader.call("READONLY")
        self.block(self.replica, "later.get", "k", connection=reader)
        self.replica.call("later.go")
        self.assertEqual(reader.read(), b"v")
        self.assertEqual(reader.call("later.cache", "k", "v"), "OK")

        reader = self.block(self.primary, "later.get", "k")
        writer = self.block(self.primary, "later.set", "k", "v")
        self.replica.kill()
        self.spare.kill()
        wait_until(lambda: self.primary.cluster_info()["cluster_state"] == "fail", 10, "it is down")
        self.primary.call("later.go")
        self.assertEqual(reader.read(), b"v")
        self.assertRaises(OSError, writer.read)

    def test_a_hand_over_fails_a_write_that_takes_long_and_lets_a_read_finish(self) -> None:
        self.primary.call("SET", "read", "v")
        reader = self.block(self.primary, "later.get", "read")
        writer = self.block(self.primary, "later.set", "k", 1)
        self.cluster.slotmesh("failover", self.replica.address)
        self.assertEqual(writer.read().code, "UNBLOCKED")
        self.primary.call("later.go")
        self.assertEqual(reader.read(), b"v")
        self.assertEqual(writer.call("PING"), "PONG")


@slotmesh_only("its diagnosis")
class MissingModuleInAsyncModeTest(ShardAndSpareTest):
    def test_a_replica_keeps_the_other_writes(self) -> None:
        self.primary.call("MODULE", "LOAD", module("later"))
        writer = self.connect(self.primary)
        writer.call("later.put", "k", 1)
        writer.call("SET", "{k}after", 1)
        self.assertEqual(writer.call("WAIT", 1, 0), 1)
        self.assertEqual(self.replica.call("KEYS", "*"), [b"{k}after"])
        self.assertIn("modules-differ", self.findings())


@slotmesh_only("the peers skip what they cannot run")
@expand_cases
class MissingModuleTest(ShardAndSpareTest):
    options = {"write-safety": "synced", "min-in-sync": 1}

    def test_a_replica_stops_at_a_command_that_it_lacks_until_the_module_is_loaded(self) -> None:
        for node in (self.primary, self.spare):
            node.call("MODULE", "LOAD", module("later"))
        writer = self.connect(self.primary)
        writer.pipeline([("SET", "{k}before", 1), ("WAIT", 1, 0)])
        writer.pipeline([("MULTI",), ("INCR", "{k}n"), ("later.put", "k", 1), ("EXEC",)])
        writer.call("later.put", "{k}alone", 1)
        self.primary.await_field("replication", "in_sync_copies", "1", 10)
        self.assertEqual(writer.call("WAIT", 1, 1), 0)
        self.assertEqual(self.replica.call("KEYS", "*"), [b"{k}before"])
        finding = self.findings()["modules-differ"]
        self.assertIn(f"'later' is missing on {self.replica.address}", finding)
        self.replica.call("MODULE", "LOAD", module("later"))
        self.assertEqual(writer.call("WAIT", 1, 0), 1)
        self.assertEqual(self.primary.info("stats")["sync_full"], "1")
        self.replica.call("MODULE", "LOAD", module("gets"))
        said = self.cluster.slotmesh("failover", self.replica.address)
        self.assertIn(f"gets is not loaded on {self.primary.address}", said)
        self.assertEqual(self.replica.call("MGET", "k", "{k}n", "{k}alone"), [b"1"] * 3)

    @cases("restore", "move")
    def test_a_replica_is_not_in_sync_if_it_cannot_load_the_value_of_a(self, way: str) -> None:
        for node in (self.primary, self.spare):
            node.call("MODULE", "LOAD", module("recorder"))
        slot = hash_slot("k")
        begin_move(slot, self.primary, self.spare)
        self.assertEqual(await_move(self.primary)["state"], "success")
        self.cluster.wait_healthy()
        self.spare.call("recorder.set", "k")
        if way == "move":
            begin_move(slot, self.spare, self.primary)
        else:
            self.primary.call("RESTORE", "other", 0, self.spare.call("DUMP", "k"))
        self.primary.await_field("replication", "in_sync_copies", "1", 10)
        # The replica answers LOADING during each of its attempts to load a full copy.
        wait_until(lambda: self.replica.call("MODULE", "LOAD", module("recorder")), 10,
                   "the replica has the module")
        wait_until(lambda: self.replica.call("DBSIZE") == 1, 30, "the replica has the value")


@slotmesh_only("its whole databases and its bus")
class ClusterWideTest(ShardAndSpareTest):
    options = {"loadmodule": module("moves")}

    def test_check_warns_if_a_module_follows_the_keys_of_separate_users(self) -> None:
        self.cluster.create_database(1, self.primary)
        self.assertNotIn("databases-exposed", self.findings())
        for node in self.cluster.nodes:
            node.call("ACL", "SETUSER", "shop", "on", "nopass")
        self.cluster.create_database(0, self.primary, "--user", "shop")
        wait_until(lambda: "databases-exposed" in self.findings(), 10, "check warns")

    def test_the_flush_event_of_a_whole_database_has_that_database_selected(self) -> None:
        self.primary.call("MODULE", "LOAD", module("recorder"))
        self.cluster.create_database(1, self.primary)
        self.primary.call_single("FLUSHDB", "SYNC", database=1)
        with open(os.path.join(self.primary.folder, "events.log"), encoding="ascii") as log:
            self.assertIn("flush start of 16384 | db=16384", log.read())

    def test_large_messages_and_bursts_arrive_in_order(self) -> None:
        receiver = self.spare.node_id()
        for count, size in ((1, 9_000_000), (30_000, 1000)):
            self.assertEqual(self.primary.call("moves.flood", receiver, count, size), 0)
        wait_until(lambda: self.spare.call("moves.flooded") == [30_001, 39_000_000], 20, "arrived")
