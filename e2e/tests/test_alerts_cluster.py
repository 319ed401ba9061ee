"""The cluster's alerts fire when their cause happens, and a full cache raises no alert."""

import functools
import os
import time
import unittest

from harness.cluster import Cluster
from harness.recording import await_value, value
from harness.shifted_clock import ShiftedClock
from harness.single_port import SinglePortCluster
from harness.slot_moves import await_move, begin_move, newest_move
from harness.slots import hash_slot
from harness.suite import slotmesh_only
from harness.synced_shard import form_shard
from harness.waits import node_timeout, wait_until
from tests.test_alerts import (
    MEGABYTE, VALUE, AlertTest, await_no_lag, causes, limit_memory, numbered, read, write,
)


@slotmesh_only("metrics")
class ClusterAlertsTest(AlertTest):
    OUTAGE = ("SlotmeshNodeDown", "SlotmeshNodeFailed", "SlotmeshClusterNotOk", "SlotmeshNoLeader",
              "SlotmeshAllNodesDown")

    def await_leader(self, nodes):
        def leader():
            # A leader that has just resumed does not know yet that it was replaced.
            leaders = [node for node in nodes if value(node, "slotmesh_ledger_leader")]
            return leaders[0] if len(leaders) == 1 else None

        return wait_until(leader, 30, f"one of {nodes} leads the ledger")

    @causes("SlotmeshDatabaseNearlyFull")
    def test_a_whole_database_fills_with_keys_that_cannot_be_evicted(self):
        cluster = self.form_cluster(SinglePortCluster(self.settings, self.path("databases")))
        queue, cache, _ = cluster.nodes
        recording = self.record(queue, cache)
        recording.silent("SlotmeshDatabaseNearlyFull")
        for number, (node, policy) in enumerate([(queue, "noeviction"), (cache, "allkeys-lru")]):
            cluster.create_database(number, node, "--maxmemory=1mb", "--maxmemory-policy", policy)
            with node.connect_single(number) as connection:
                connection.pipeline([("SET", key, VALUE) for key in numbered("k", 400)])
        recording.passes(6)
        recording.fires("SlotmeshDatabaseNearlyFull", queue)

    @causes(*OUTAGE)
    def test_the_nodes_die_one_after_another(self):
        first, second, third = nodes = self.formed().nodes
        recording = self.record(*nodes)
        recording.silent(*self.OUTAGE)

        first.kill()
        for node in (second, third):
            await_value(node, "slotmesh_cluster_nodes", 1, health="failed")
        self.await_leader([second, third])
        recording.passes(1)
        recording.fires("SlotmeshNodeDown", first)
        recording.fires("SlotmeshNodeFailed")
        recording.fires("SlotmeshClusterNotOk", second, third)
        recording.silent("SlotmeshNoLeader")

        second.kill()
        await_value(third, "slotmesh_ledger_leader", 0)
        recording.passes(2)
        recording.fires("SlotmeshNoLeader")
        recording.silent("SlotmeshAllNodesDown")

        third.kill()
        recording.passes(2)
        recording.fires("SlotmeshNodeDown", *nodes)
        recording.fires("SlotmeshAllNodesDown")

        recording.targets = []  # Kubernetes removes dead pods from service discovery.
        recording.passes(10)
        recording.fires("SlotmeshAllNodesDown")

    @causes("SlotmeshSlotsUnassigned")
    def test_a_slot_has_no_owner(self):
        cluster = self.members(1)
        form_shard(cluster, 1)
        (node,) = cluster.nodes
        recording = self.record(node)
        recording.never_fired()

        node.call("CLUSTER", "DELSLOTS", 7)
        recording.passes(2)
        recording.fires("SlotmeshSlotsUnassigned", node)

        node.call("CLUSTER", "ADDSLOTS", 7)
        recording.passes(1)
        recording.silent("SlotmeshSlotsUnassigned")

    @causes("SlotmeshCheckFails")
    def test_a_primary_restarts_without_its_data_file(self):
        cluster = self.members(1, {"save": "3600 1"})
        form_shard(cluster, 1)
        (node,) = cluster.nodes
        wait_until(lambda: not write(node, ["key"]), 30, "writes are accepted")
        recording = self.record(node)
        recording.passes(6)
        recording.never_fired()

        node.stop()
        os.remove(f"{node.folder}/dump.rdb")
        node.start()
        await_value(node, "slotmesh_cluster_findings", 1, state="data-missing")
        recording.passes(6)
        recording.fires("SlotmeshCheckFails", state="data-missing")

        cluster.slotmesh("accept-empty")
        await_value(node, "slotmesh_cluster_findings", 0, severity="error")
        recording.passes(1)
        recording.silent("SlotmeshCheckFails")

    @causes("SlotmeshClockSkew")
    def test_the_clock_of_a_member_jumps(self):
        clock = ShiftedClock(self.path("clock"))
        options = {"cluster-node-timeout": node_timeout(2000)}
        nodes = [self.server(options, start=False, cluster=True) for _ in range(2)]
        nodes[1].environment = clock.environment
        cluster = Cluster.of(self.settings, nodes)
        cluster.start()
        form_shard(cluster, 1)
        recording = self.record(*nodes)
        recording.passes(6)
        recording.silent("SlotmeshClockSkew")

        clock.shift(3600)
        await_value(nodes[0], "slotmesh_cluster_findings", 1, state="clock-skew")
        recording.passes(6)
        recording.fires("SlotmeshClockSkew")

    @causes("SlotmeshFilesMissing")
    def test_the_rdb_file_of_a_member_is_deleted(self) -> None:
        node = self.server({"cluster-node-timeout": node_timeout(500), "save": "3600 1"},
                           cluster=True)
        node.call("SAVE")
        recording = self.record(node)
        recording.passes(2)
        recording.silent("SlotmeshFilesMissing")

        os.remove(os.path.join(node.folder, "dump.rdb"))
        await_value(node, "slotmesh_cluster_findings", 1, state="files-missing")
        recording.passes(2)
        recording.fires("SlotmeshFilesMissing")

    @causes("SlotmeshElections")
    def test_each_leader_stalls(self):
        nodes = self.formed(timeout=500).nodes
        recording = self.record(*nodes)
        recording.silent("SlotmeshElections")

        def elections():
            return sum(value(node, "slotmesh_ledger_elections_total") for node in nodes)

        before = elections()
        for _ in range(20):
            if elections() - before > 5:
                break
            leader = self.await_leader(nodes)
            leader.process.pause()
            try:
                self.await_leader([node for node in nodes if node is not leader])
            finally:
                leader.process.resume()
        recording.passes(9)
        recording.fires("SlotmeshElections")

    @causes("SlotmeshStrangersOnTheBus", "SlotmeshMapsDiffer")
    def test_a_member_restarts_with_a_wrong_secret(self):
        cluster = self.formed(options={"cluster-secret": "of-this-test"})
        first, second, stray = cluster.nodes
        recording = self.record(first, second)
        recording.targets.append(stray)
        recording.passes(3)
        recording.silent("SlotmeshStrangersOnTheBus", "SlotmeshMapsDiffer")

        stray.kill()
        stray.options["cluster-secret"] = "mistyped"
        stray.start()
        for node in cluster.nodes:
            wait_until(functools.partial(value, node, "slotmesh_bus_refused_total",
                                         reason="unauthenticated"), 30, f"{node} refuses a caller")
        slot = cluster.slots_of(first)[0]
        wait_until(lambda: first.call("CLUSTER", "DELSLOTS", slot), 30, "the map changes")
        recording.passes(3)
        recording.fires("SlotmeshStrangersOnTheBus", *cluster.nodes)
        recording.fires("SlotmeshMapsDiffer")


@slotmesh_only("metrics")
class MoveAlertsTest(AlertTest):
    def setUp(self):
        self.cluster = self.formed(timeout=5000)
        self.source, self.target, _ = self.cluster.nodes
        self.slots = self.cluster.slots_of(self.source)

    def begin_held_move(self):
        """Starts a move that waits just before its fence."""
        self.source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 1)
        begin_move(self.slots[0], self.source, self.target)
        self.await_state("waiting-to-pause")

    def await_state(self, state):
        wait_until(lambda: newest_move(self.source)["state"] == state, 30, f"the move is {state}")

    @causes("SlotmeshMigrationsAborted")
    def test_moves_abort(self):
        recording = self.record(*self.cluster.nodes)
        for number in range(4):
            recording.silent("SlotmeshMigrationsAborted")
            self.begin_held_move()
            self.source.call("FLUSHALL")
            self.assertEqual(await_move(self.source)["state"], "failed")
            recording.passes(14 if number == 0 else 0.25)
        recording.fires("SlotmeshMigrationsAborted", self.source)

    @causes("SlotmeshLongFence")
    def test_the_target_stalls_during_the_fence(self):
        recording = self.record(*self.cluster.nodes)
        self.begin_held_move()
        recording.passes(1)
        recording.silent("SlotmeshLongFence")

        self.target.process.pause()
        try:
            self.source.call("DEBUG", "SLOTMIGRATION", "PREVENT-PAUSE", 0)
            self.await_state("fenced")
            time.sleep(0.1)  # The length of the stall.
        finally:
            self.target.process.resume()
        await_move(self.source)
        recording.passes(1)
        recording.fires("SlotmeshLongFence")

    def test_maps_that_change_between_the_scrapes_of_two_nodes_are_no_alert(self):
        recording = self.record(self.target, self.source)

        def move():
            begin_move(self.slots.pop(), self.source, self.target)
            await_move(self.source)
            self.await_voters(self.cluster.nodes)

        for _ in range(5):
            recording.passes(0.5, between=move)
        recording.never_fired("SlotmeshMapsDiffer")
        recording.verify()


@slotmesh_only("metrics")
class HealthyCacheTest(AlertTest):
    def use(self, node, tag, number, words=()):
        """Clients read popular keys often. They also look up and store more rare keys than fit."""
        popular = numbered(f"{{{tag}}}popular", 20)
        for batch in range(8):
            rare = numbered(f"{{{tag}}}rare:{number}:{batch}", 80)
            self.assertEqual(write(node, popular, *words), [])
            read(node, popular * 15 + rare)
            self.assertEqual(write(node, rare, *words), [])

    def check_full(self, node):
        self.assertGreater(value(node, "slotmesh_evicted_keys_total"), 0)
        limit = value(node, "slotmesh_memory_max_bytes")
        self.assertGreater(value(node, "slotmesh_memory_counted_bytes"), 0.9 * limit)

    def test_full_single_servers_raise_no_alert(self):
        caches = {
            self.server({"maxmemory-policy": "allkeys-lfu", "appendonly": "yes"}): (),
            self.server({"maxmemory-policy": "volatile-ttl", "save": "3600 1"}): ("EX", 3600),
        }
        for node in caches:
            limit_memory(node, 2 * MEGABYTE)
        recording = self.record(*caches)
        for number in range(4):
            for node, words in caches.items():
                self.use(node, "tag", number, words)
            recording.passes(8)
        for node in caches:
            self.check_full(node)
        recording.never_fired()
        recording.verify()

    def test_a_full_cluster_with_replicas_raises_no_alert(self):
        options = {"maxmemory-policy": "allkeys-lru", "repl-ping-replica-period": 3600,
                   "repl-backlog-size": "64kb"}
        cluster = self.formed(6, options, timeout=10_000, replicas=1)
        owners = cluster.owners()
        tags = {cluster.node_of(owners[hash_slot(tag)]): tag for tag in "abc"}
        self.assertEqual(len(tags), 3)
        for primary in tags:
            await_value(primary, "slotmesh_shard_in_sync_copies", 2)
            await_no_lag(primary)
        self.await_voters(cluster.nodes)
        for node in cluster.nodes:
            limit_memory(node, 2 * MEGABYTE)
        recording = self.record(*cluster.nodes)
        for number in range(3):
            for primary, tag in tags.items():
                self.use(primary, tag, number)
            # A full primary may evict at any time, and its replica acknowledges once a second.
            recording.passes(10, zero="slotmesh_replica_lag_bytes")
        for primary in tags:
            self.check_full(primary)
        recording.never_fired()
        recording.verify()

        owned = {node: value(node, "slotmesh_cluster_slots_owned") for node in cluster.nodes}
        ports = list(owners.values())
        self.assertEqual(owned, {node: ports.count(node.port) for node in cluster.nodes})


if __name__ == "__main__":
    unittest.main()
