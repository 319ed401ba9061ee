"""Slow, hanging, failing and full disks delay changes of the cluster, and stop no shard."""

import os
import time

from harness.cluster import Cluster
from harness.disks import FaultyDisk, fill_disk, small_disk
from harness.on_call import Operator
from harness.pressure import repeating
from harness.recording import await_value, value
from harness.resp import RespError
from harness.skewed import keys_of
from harness.slot_moves import await_move, begin_move
from harness.slots import hash_slot
from harness.suite import slotmesh_only
from harness.waits import node_timeout, wait_until
from tests.test_alerts import AlertTest, causes


class ClusterDiskTest(AlertTest):
    def setUp(self):
        self.own = self.path(self._testMethodName)
        options = {"appendonly": "no", "save": "", "repl-diskless-sync-delay": 0,
                   "cluster-node-timeout": node_timeout(2000)}
        self.cluster = Cluster(self.settings, self.own, 6, options)
        self.addCleanup(self.cluster.close)
        self.nodes = self.cluster.nodes
        self.operator = Operator(self.settings, self.own)

    def form(self):
        """Returns the primaries."""
        self.cluster.start()
        self.cluster.form(replicas=1)
        self.await_voters(self.nodes)
        self.await_no_finding()
        return [node for node in self.nodes if node.call("ROLE")[0] == b"master"]

    def await_no_finding(self):
        wait_until(lambda: not self.operator.findings(self.nodes[0]), 30, "check is content", 0.2)

    def leader(self):
        return next((node for node in self.nodes if value(node, "slotmesh_ledger_leader")), None)

    def add_entry(self, node):
        node.call("CONFIG", "SET", "cluster-announce-human-nodename", f"at-{time.monotonic_ns()}")

    def writing(self, primaries):
        """Any error of a write fails the block."""
        keys = [(node, keys_of(self.cluster, node, 1)[0]) for node in primaries]
        return repeating(lambda: [node.call("INCR", key) for node, key in keys], 0.02)


@slotmesh_only("its ledger")
class SlowDiskTest(ClusterDiskTest):
    @causes("SlotmeshDiskSlow")
    def test_syncs_of_two_seconds_cause_no_error_through_a_restart_and_a_move(self):
        disk = FaultyDisk(f"{self.own}/faults", *self.nodes)
        first, second, _ = primaries = self.form()
        recording = self.record(first)
        recording.silent("SlotmeshDiskSlow")
        replica = next(node for node in self.nodes if node not in (*primaries, self.leader()))
        moved = keys_of(self.cluster, first, 2)[1]
        first.call("SET", moved, "value")
        with disk.slow(2000), self.writing(primaries):
            replica.kill()
            replica.start()
            begin_move(hash_slot(moved), first, second)
            self.assertEqual(await_move(first)["state"], "success")
            replica.await_field("replication", "master_link_status", "up")
            self.operator.await_state(first, "disk-slow")
            self.assertGreaterEqual(value(first, "slotmesh_ledger_sync_seconds"), 2)
            self.assertIn("The disk is slow", first.process.log())
            recording.passes(6)
            recording.fires("SlotmeshDiskSlow")
        self.assertEqual(second.call("GET", moved), b"value")
        self.await_no_finding()

    def test_a_file_is_marked_as_outdated_while_the_disk_hangs(self):
        node = self.nodes[0]
        disk = FaultyDisk(f"{self.own}/faults", node)
        self.assertIn(node, self.form())
        (key,) = keys_of(self.cluster, node, 1)
        node.call("SAVE")
        with disk.hanging():
            self.assertEqual(node.call("INCR", key), 1)
            self.assertTrue(os.path.exists(f"{node.folder}/dump.rdb.outdated"))
            wait_until(disk.has_hung, 10, "a sync hangs")
            self.assertEqual(node.call("INCR", key), 2)
        wait_until(lambda: disk.has_synced("dump.rdb.outdated"), 10, "the mark is synced")
        node.call("SAVE")
        wait_until(lambda: not os.path.exists(f"{node.folder}/dump.rdb.outdated"), 10,
                   "the save removes the mark")

    def test_a_leader_whose_disk_hangs_gives_way_and_keeps_its_shard(self):
        disks = {node: FaultyDisk(f"{self.own}/faults{node.port}", node) for node in self.nodes}
        primaries = self.form()
        leader = self.leader()
        with disks[leader].hanging(), self.writing(primaries):
            self.add_entry(leader)
            await_value(leader, "slotmesh_ledger_voter", 0)
            self.assertNotIn(self.leader(), (leader, None))
            self.assertIn(leader.address, self.operator.await_state(leader, "disk-slow")["text"])
        self.await_no_finding()


@slotmesh_only("its ledger")
class UnwritableDiskTest(ClusterDiskTest):
    def fill_all(self):
        """Returns the primaries, and the files that fill the disks."""
        for node in self.nodes:
            node.options["dir"] = f"{node.folder}/small"  # The log stays on the large disk.
            self.enterContext(small_disk(node.options["dir"], 8 << 20))
        primaries = self.form()
        self.record(primaries[0]).silent("SlotmeshDiskNearlyFull")
        return primaries, [fill_disk(node.options["dir"]) for node in self.nodes]

    @causes("SlotmeshDiskNearlyFull")
    def test_full_disks_are_reported_and_allow_failovers(self):
        (primary, *others), _ = self.fill_all()
        self.operator.await_state(primary, "disk-nearly-full")
        self.recording.passes(6)
        self.recording.fires("SlotmeshDiskNearlyFull")
        replica = self.cluster.replica_of(primary)
        with self.writing(others):
            primary.call("FUNCTION", "LOAD", library("small", 10_000))
            replica.call("CLUSTER", "FAILOVER")
            replica.await_field("replication", "role", "master")

    def test_a_library_that_does_not_fit_is_refused_and_stops_no_failover(self):
        (primary, *others), ballast = self.fill_all()
        replica = self.cluster.replica_of(primary)
        with self.writing(others):
            with self.assertRaisesRegex(RespError, "were not changed"):
                primary.call("FUNCTION", "LOAD", library("large", 700_000))
            self.operator.await_state(primary, "disk-failing")
            replica.call("CLUSTER", "FAILOVER")
            replica.await_field("replication", "role", "master")
            for path in ballast:
                os.unlink(path)
            self.await_no_finding()
            replica.call("FUNCTION", "LOAD", library("large", 700_000))
        primary.kill()
        primary.start()
        self.await_no_finding()
        self.assertNotIn("damaged", primary.process.log())

    @causes("SlotmeshDiskFailing")
    def test_after_a_failed_sync_a_member_serves_without_a_vote_until_its_restart(self):
        node = self.nodes[1]
        disk = FaultyDisk(f"{self.own}/faults", node)
        primaries = self.form()
        recording = self.record(self.nodes[0])
        recording.silent("SlotmeshDiskFailing")
        with self.writing(primaries):
            with disk.failing():
                self.add_entry(node)
                self.operator.await_state(self.nodes[0], "disk-failing")
            await_value(node, "slotmesh_ledger_voter", 0)
        recording.passes(2)
        recording.fires("SlotmeshDiskFailing")
        self.assertIn("until it is restarted", node.process.log())
        node.stop()
        node.start()
        self.await_no_finding()


def library(name, size):
    return f"#!lua name={name}\nredis.register_function('{name}', function() end) --{'x' * size}"
