"""The alerts that apply to every server fire when their cause happens to real nodes.

harness/recording.py explains how minutes pass in seconds.
"""

import functools
import os
import unittest

from harness.cluster import Cluster
from harness.node import Node
from harness.preloads import build_preload
from harness.recording import Recording, await_value, value
from harness.resp import RespError
from harness.suite import E2eTest, slotmesh_only
from harness.synced_shard import form_shard
from harness.tls import DAY, issue_certificate
from harness.waits import node_timeout, wait_until

MEGABYTE = 1 << 20
VALUE = "v" * 4000
OPTIONS = {"enable-debug-command": "yes", "repl-diskless-sync-delay": "0"}


def causes(*alerts):
    """Marks a test that expects these alerts to fire, and to be silent at another time."""

    def mark(function):
        @functools.wraps(function)
        def test(self):
            function(self)
            self.assertEqual(self.recording.expected_firing, set(alerts))
            self.assertLessEqual(set(alerts), self.recording.expected_silent)
            self.recording.verify()

        test.alerts = alerts
        return test

    return mark


def limit_memory(node, room):
    """Sets maxmemory to `room` bytes above the current use."""
    node.call("CONFIG", "SET", "maxmemory", int(node.info("memory")["used_memory"]) + room)


def write(node, keys, *words):
    """Sets the keys. Returns the error replies."""
    replies = []
    with node.connect() as connection:
        for start in range(0, len(keys), 20):
            batch = keys[start:start + 20]
            replies += connection.pipeline([("SET", key, VALUE, *words) for key in batch])
    return [reply for reply in replies if isinstance(reply, RespError)]


def read(node, keys):
    with node.connect() as connection:
        connection.pipeline([("STRLEN", key) for key in keys])


def numbered(prefix, count):
    return [f"{prefix}:{number}" for number in range(count)]


def await_no_lag(primary):
    """Waits until the primary's metrics show one replica, which has acknowledged everything."""
    await_value(primary, "slotmesh_replicas", 1, state="online")
    await_value(primary, "slotmesh_replica_lag_bytes", 0)


class AlertTest(E2eTest):
    def server(self, options=None, start=True, cluster=False):
        folder = self.path(self._testMethodName)
        node = Node(self.settings, folder, {**OPTIONS, **(options or {})}, cluster)
        self.addCleanup(node.release)
        if start:
            node.start()
        return node

    def members(self, size, options=None, timeout=1000):
        """Started nodes that are no cluster yet."""
        options = {**OPTIONS, "cluster-node-timeout": node_timeout(timeout), **(options or {})}
        cluster = Cluster(self.settings, self.path(self._testMethodName), size, options)
        self.addCleanup(cluster.close)
        cluster.start()
        return cluster

    def formed(self, size=3, options=None, timeout=1000, replicas=0):
        cluster = self.members(size, options, timeout)
        cluster.form(replicas)
        self.await_voters(cluster.nodes)
        return cluster

    def await_voters(self, nodes):
        """Waits until the ledger has its final voters, and every node has the newest map."""

        def settled():
            voters = sum(value(node, "slotmesh_ledger_voter") for node in nodes)
            maps = {value(node, "slotmesh_cluster_map_sequence") for node in nodes}
            return voters == min(len(nodes), 5) and len(maps) == 1

        wait_until(settled, 30, "the voters are chosen")

    def record(self, *nodes, **options):
        """Starts a recording with two minutes of the current state."""
        self.recording = Recording(self.path(self._testMethodName), nodes, **options)
        self.recording.passes(2)
        return self.recording


@slotmesh_only("metrics")
class DiskAlertsTest(AlertTest):
    @causes("SlotmeshSaveFailing", "SlotmeshWritesRefused")
    def test_a_save_fails(self):
        node = self.server({"save": "3600 1"})
        recording = self.record(node)
        recording.never_fired()

        os.mkdir(f"{node.folder}/dump.rdb")
        node.call("BGSAVE")
        self.assertEqual(node.await_idle()["rdb_last_bgsave_status"], "err")
        self.assertEqual(write(node, ["key"])[0].code, "MISCONF")
        recording.passes(2)
        recording.fires("SlotmeshSaveFailing", node)
        recording.fires("SlotmeshWritesRefused", node, reason="disk")

        node.call("CONFIG", "SET", "stop-writes-on-bgsave-error", "no")
        wait_until(lambda: not write(node, ["key"]), 10, "writes are accepted")
        recording.passes(1)
        recording.fires("SlotmeshSaveFailing", node)
        recording.silent("SlotmeshWritesRefused")

        os.rmdir(f"{node.folder}/dump.rdb")
        node.call("BGSAVE")
        node.await_idle()
        recording.passes(1)
        recording.silent("SlotmeshSaveFailing")

    @causes("SlotmeshAofWriteFailing", "SlotmeshWritesRefused")
    def test_the_disk_of_the_append_only_file_fails(self):
        library = build_preload("failing_disk", self.folder)
        node = self.server({"appendonly": "yes"}, start=False)
        disk = f"{node.folder}/disk"
        os.makedirs(disk)
        node.environment = {**os.environ, "LD_PRELOAD": library, "FAILING_DISK": disk}
        node.start()
        recording = self.record(node)
        recording.never_fired()

        with open(f"{disk}/fail", "wb"):
            wait_until(lambda: write(node, ["key"]), 10, "writes are refused")
        recording.passes(1)
        recording.fires("SlotmeshAofWriteFailing", node)
        recording.fires("SlotmeshWritesRefused", node, reason="disk")

        os.remove(f"{disk}/fail")
        wait_until(lambda: not write(node, ["key"]), 30, "writes are accepted")
        recording.passes(1)
        recording.silent("SlotmeshAofWriteFailing", "SlotmeshWritesRefused")

    @causes("SlotmeshAofRewriteFailing")
    def test_a_rewrite_fails(self):
        node = self.server({"appendonly": "yes"})
        node.await_idle()
        recording = self.record(node)
        recording.never_fired()

        folder = f"{node.folder}/appendonlydir"
        os.rename(folder, f"{folder}.away")
        with open(folder, "wb"), node.connect() as connection:
            connection.try_call("BGREWRITEAOF")
        self.assertEqual(node.await_idle()["aof_last_bgrewrite_status"], "err")
        recording.passes(6)
        recording.fires("SlotmeshAofRewriteFailing", node)

        os.remove(folder)
        os.rename(f"{folder}.away", folder)
        node.call("BGREWRITEAOF")
        node.await_idle()
        recording.passes(1)
        recording.silent("SlotmeshAofRewriteFailing")


@slotmesh_only("metrics")
class ServerAlertsTest(AlertTest):
    @causes("SlotmeshMemoryNearlyFull", "SlotmeshOutOfMemory")
    def test_memory_fills_with_keys_that_cannot_be_evicted(self):
        policies = ("noeviction", "volatile-lru")  # No key has a time to live.
        nodes = [self.server({"maxmemory-policy": policy}) for policy in policies]
        for node in nodes:
            limit_memory(node, 8 * MEGABYTE)
        recording = self.record(*nodes)
        recording.passes(6)
        recording.never_fired()

        for node in nodes:
            limit = value(node, "slotmesh_memory_max_bytes")
            # Not by the metric: a page that was sent counts until the node next asks its allocator.
            while int(node.info("memory")["used_memory"]) < 0.93 * limit:
                self.assertEqual(write(node, numbered(node.call("DBSIZE"), 20)), [])
        recording.passes(6)
        recording.fires("SlotmeshMemoryNearlyFull", *nodes)
        recording.silent("SlotmeshOutOfMemory")

        for node in nodes:
            self.assertEqual(write(node, numbered("more", 1000))[0].code, "OOM")
        recording.passes(0.25)
        recording.fires("SlotmeshOutOfMemory", *nodes)

        for node in nodes:
            node.call("FLUSHALL", "SYNC")
        recording.passes(6)
        recording.silent("SlotmeshMemoryNearlyFull", "SlotmeshOutOfMemory")

    @causes("SlotmeshEvictingKeys")
    def test_a_cache_evicts_keys_before_they_are_read(self):
        node = self.server({"maxmemory-policy": "allkeys-lru"})
        limit_memory(node, MEGABYTE)
        recording = self.record(node)
        keys = numbered("key", 3000)

        write(node, keys)
        read(node, keys[-20:] * 100)
        recording.passes(16)
        recording.never_fired()

        write(node, keys)
        read(node, keys)
        recording.passes(16)
        recording.fires("SlotmeshEvictingKeys", node)

        recording.passes(6)
        recording.silent("SlotmeshEvictingKeys")

    @causes("SlotmeshConnectionsRejected")
    def test_a_client_exceeds_maxclients(self):
        node = self.server()
        recording = self.record(node)
        recording.never_fired()
        with node.connect() as only:
            only.call("CONFIG", "SET", "maxclients", 1)
            with self.assertRaises((RespError, OSError)):
                node.call("PING")
        recording.passes(0.25)
        recording.fires("SlotmeshConnectionsRejected", node)
        recording.passes(6)
        recording.silent("SlotmeshConnectionsRejected")

    @causes("SlotmeshSlowCommands")
    def test_commands_are_slow(self):
        node = self.server()
        node.call("DEBUG", "SLEEP", 0)
        read(node, ["key"])
        recording = self.record(node)

        node.call("DEBUG", "SLEEP", 0.03)
        read(node, ["key"] * 2000)
        recording.passes(12)
        recording.never_fired()

        for _ in range(5):
            node.call("DEBUG", "SLEEP", 0.03)
        read(node, ["key"] * 50)
        recording.passes(16)
        recording.fires("SlotmeshSlowCommands", node)

        recording.passes(6)
        recording.silent("SlotmeshSlowCommands")

    @causes("SlotmeshBackupBehind")
    def test_the_target_of_a_backup_is_away(self):
        target = self.path("backups")
        node = self.server({"backup-target": target, "backup-upload-interval": 100})
        node.await_field("persistence", "backup_state", "recording")
        recording = self.record(node)
        recording.never_fired()

        os.rename(target, target + ".away")
        os.symlink(os.devnull, target)
        await_value(node, "slotmesh_backup_failing", 1)
        recording.passes(6)
        recording.fires("SlotmeshBackupBehind", node)

        os.remove(target)
        os.rename(target + ".away", target)
        await_value(node, "slotmesh_backup_failing", 0)
        recording.passes(1)
        recording.silent("SlotmeshBackupBehind")

    @causes("SlotmeshCertificateExpiresSoon", "SlotmeshCertificateExpiresNow")
    def test_a_certificate_expires(self):
        folder = self.path("certificates")
        os.mkdir(folder)

        def issue(name, days):
            return issue_certificate(os.path.join(folder, name), int(days * DAY))

        def load(files):
            node.call("CONFIG", "SET", *(word for pair in files.items() for word in pair))

        lasting = issue("lasting", 90)
        authority = {"tls-ca-cert-file": lasting["tls-cert-file"]}
        node = self.server({**lasting, **authority, "tls-replication": "yes"})
        recording = self.record(node)
        recording.never_fired()

        load({"tls-ca-cert-file": issue("authority", 10)["tls-cert-file"]})
        recording.passes(1)
        recording.fires("SlotmeshCertificateExpiresSoon", node, certificate="ca")
        recording.silent("SlotmeshCertificateExpiresNow")

        load({**issue("short", 0.5), **authority})
        recording.passes(1)
        recording.fires("SlotmeshCertificateExpiresNow", node, certificate="server")
        recording.silent("SlotmeshCertificateExpiresSoon")

        load(issue("expired", -1))
        left = value(node, "slotmesh_tls_certificate_expires_in_seconds", certificate="server")
        self.assertAlmostEqual(left, -86400, delta=600)
        recording.passes(1)
        recording.fires("SlotmeshCertificateExpiresNow", node, certificate="server")

        load(lasting)
        recording.passes(1)
        recording.silent("SlotmeshCertificateExpiresNow")

    @causes("SlotmeshNodeDown", "SlotmeshAllNodesDown")
    def test_a_dead_server_is_reported_for_longer_than_any_range_in_the_rules(self):
        node = self.server()
        other_program = self.server(start=False)  # A target of the job that never was slotmesh.
        recording = self.record(node, other_program, step_seconds=240)
        recording.passes(10)
        recording.never_fired()

        node.kill()
        recording.passes(25 * 60)
        recording.fires("SlotmeshNodeDown", node)
        recording.fires("SlotmeshAllNodesDown")

        node.start()
        recording.passes(4)
        recording.silent("SlotmeshNodeDown", "SlotmeshAllNodesDown")

    @causes("SlotmeshNodeDown")
    def test_a_node_never_starts_in_a_job_named_slotmesh(self):
        node = self.server(start=False)
        recording = self.record(node, job="slotmesh-eu")
        recording.fires("SlotmeshNodeDown", node)
        node.start()
        recording.passes(1)
        recording.silent("SlotmeshNodeDown")


@slotmesh_only("metrics")
class ReplicationAlertsTest(AlertTest):
    def pair(self):
        primary, replica = self.server({"repl-ping-replica-period": 3600}), self.server()
        replica.call("REPLICAOF", primary.host, primary.port)
        await_no_lag(primary)
        await_value(replica, "slotmesh_replication_link_up", 1)
        return primary, replica

    @causes("SlotmeshReplicaLinkDown", "SlotmeshWritesRefused")
    def test_a_replica_cannot_log_in_to_its_primary(self):
        primary, replica = self.pair()
        for node in (primary, replica):
            node.call("CONFIG", "SET", "min-replicas-to-write", 1)
        recording = self.record(primary, replica)
        recording.passes(6)
        recording.never_fired()

        replica.call("CONFIG", "SET", "masteruser", "mistyped", "masterauth", "password")
        primary.call("CLIENT", "KILL", "TYPE", "replica")
        wait_until(lambda: write(primary, ["key"]), 10, "writes are refused")
        await_value(replica, "slotmesh_replication_link_up", 0)
        recording.passes(6)
        recording.fires("SlotmeshReplicaLinkDown", replica)
        recording.fires("SlotmeshWritesRefused", primary, reason="min-replicas-to-write")

        replica.call("CONFIG", "SET", "masteruser", "", "masterauth", "")
        wait_until(lambda: not write(primary, ["key"]), 10, "writes are accepted")
        await_value(replica, "slotmesh_replication_link_up", 1)
        recording.passes(1)
        recording.silent("SlotmeshReplicaLinkDown", "SlotmeshWritesRefused")

    @causes("SlotmeshReplicaLagging")
    def test_a_connected_replica_falls_behind(self):
        primary, replica = self.pair()
        recording = self.record(primary, replica)
        write(primary, ["early"])
        await_no_lag(primary)
        recording.passes(4)
        recording.never_fired()

        replica.call("CLIENT", "PAUSE", 600_000, "WRITE")
        write(primary, ["late"])
        self.assertGreater(value(primary, "slotmesh_replica_lag_bytes"), len(VALUE))
        recording.passes(4)
        recording.fires("SlotmeshReplicaLagging", primary, replica=replica.address)

        replica.call("CLIENT", "UNPAUSE")
        await_no_lag(primary)
        recording.passes(1)
        recording.silent("SlotmeshReplicaLagging")

    @causes("SlotmeshFullSyncsRepeat")
    def test_a_replica_takes_one_full_sync_after_another(self):
        primary, replica = self.pair()
        recording = self.record(primary)
        for syncs in (2, 3):
            recording.passes(3)
            recording.silent("SlotmeshFullSyncsRepeat")
            replica.call("REPLICAOF", "NO", "ONE")
            replica.call("REPLICAOF", *primary.address.rsplit(":", 1))
            await_value(replica, "slotmesh_full_syncs_in_a_row", syncs)
            await_value(replica, "slotmesh_replication_link_up", 1)
        recording.passes(3)
        recording.fires("SlotmeshFullSyncsRepeat", primary)

    @causes("SlotmeshCopiesOutOfSync", "SlotmeshWritesRefused")
    def test_a_synced_shard_loses_its_replica(self):
        cluster = self.members(3, {"write-safety": "synced"})
        form_shard(cluster, 2)
        primary, replica, _ = cluster.nodes
        self.await_voters(cluster.nodes)
        await_value(primary, "slotmesh_shard_in_sync_copies", 2)
        recording = self.record(*cluster.nodes)
        recording.passes(6)
        recording.silent("SlotmeshCopiesOutOfSync", "SlotmeshWritesRefused")

        replica.kill()
        await_value(primary, "slotmesh_shard_in_sync_copies", 1)
        wait_until(lambda: [error.code for error in write(primary, ["key"])] == ["NOREPLICAS"], 10,
                   "writes stop")
        recording.passes(6)
        recording.fires("SlotmeshCopiesOutOfSync", primary)
        recording.fires("SlotmeshWritesRefused", primary, reason="min-in-sync")

        replica.start()
        await_value(primary, "slotmesh_shard_in_sync_copies", 2)
        recording.passes(1)
        recording.silent("SlotmeshCopiesOutOfSync", "SlotmeshWritesRefused")


if __name__ == "__main__":
    unittest.main()
